use super::*;
use bronzeward_without::Without;
use bronzeward_words::rules::Enforced;

fn text() -> TokenText {
    TokenText::issued(TokenId::from_bits(1), [7; 32])
}

fn stored() -> Token {
    Token {
        id: TokenId::from_bits(1),
        owner: PrincipalId::from_bits(1),
        digest: text().digest(),
        roles: [Role::Publisher].into(),
        expires_at: DbTime::from_seconds(100),
        epoch: EpochId::from_bits(1),
        revoked_at: None,
    }
}

const FINE: OwnerStanding = OwnerStanding {
    revoked: false,
    denied: false,
};

#[test]
fn a_token_reads_back_and_shows_nothing_of_its_secret() {
    let exposed = text().expose();
    let parsed = TokenText::parse(&exposed).unwrap();
    assert!(parsed.digest().is(&text().digest()));
    let shown = format!("{:?} {:?}", text(), stored());
    let secret = exposed.split_once('.').unwrap().1;
    assert!(!shown.contains(secret));
    for wrong in [
        "",
        "bwt_",
        "bwt_x.y",
        &exposed[..exposed.len() - 1],
        &exposed[4..],
    ] {
        assert!(TokenText::parse(wrong).is_none());
    }
}

#[test]
fn each_reason_refuses_a_token_alone() {
    let judge = |stored: &Token, owner, epoch: u128, now| {
        admit(
            &Enforced,
            &text(),
            stored,
            owner,
            EpochId::from_bits(epoch),
            DbTime::from_seconds(now),
        )
    };
    assert_eq!(judge(&stored(), FINE, 1, 99), Ok(()));
    let other = Token {
        digest: TokenText::issued(TokenId::from_bits(1), [8; 32]).digest(),
        ..stored()
    };
    assert_eq!(judge(&other, FINE, 1, 99), Err(TokenRefusal::Unknown));
    let rotated = Token {
        revoked_at: Some(DbTime::from_seconds(1)),
        ..stored()
    };
    let denied = OwnerStanding {
        denied: true,
        ..FINE
    };
    let revoked = OwnerStanding {
        revoked: true,
        ..FINE
    };
    assert_eq!(
        judge(&rotated, revoked, 2, 100),
        Err(TokenRefusal::IdentityRevoked)
    );
    for (stored, owner, epoch, now, refusal, rule) in [
        (
            rotated,
            FINE,
            1,
            99,
            TokenRefusal::Rotated,
            Rule::TokenNotRevoked,
        ),
        (
            stored(),
            FINE,
            2,
            99,
            TokenRefusal::EarlierEpoch,
            Rule::TokenEpoch,
        ),
        (
            stored(),
            FINE,
            1,
            100,
            TokenRefusal::Expired,
            Rule::TokenExpires,
        ),
        (
            stored(),
            denied,
            1,
            99,
            TokenRefusal::IdentityRevoked,
            Rule::DeniedSubjects,
        ),
    ] {
        assert_eq!(judge(&stored, owner, epoch, now), Err(refusal));
        let rules: &'static [Rule] = vec![rule].leak();
        let epoch = EpochId::from_bits(epoch);
        let now = DbTime::from_seconds(now);
        assert!(admit(&Without::rules(rules), &text(), &stored, owner, epoch, now).is_ok());
    }
}

#[test]
fn a_token_is_issued_for_automations_roles_and_for_at_most_ninety_days() {
    let publisher: Roles = [Role::Publisher].into();
    let approver: Roles = [Role::Publisher, Role::Approver].into();
    let none = Roles::new();
    let now = DbTime::from_seconds(0);
    let issue_for = |roles, days, owner, humans| {
        issue(
            &Enforced,
            &IssueFacts {
                roles,
                days,
                owner,
                humans,
                now,
            },
        )
    };
    let day = |days: i64| Ok(DbTime::from_seconds(days * 86_400));
    assert_eq!(issue_for(&publisher, None, FINE, FINE), day(30));
    assert_eq!(issue_for(&publisher, Some(90), FINE, FINE), day(90));
    for days in [0, 91, -1] {
        let refused = issue_for(&publisher, Some(days), FINE, FINE);
        assert_eq!(refused, Err(IssueRefusal::Expiry));
    }
    for roles in [&approver, &none] {
        let refused = issue_for(roles, None, FINE, FINE);
        assert_eq!(refused, Err(IssueRefusal::Roles));
    }
    let denied = OwnerStanding {
        denied: true,
        ..FINE
    };
    let revoked = OwnerStanding {
        revoked: true,
        ..FINE
    };
    assert_eq!(
        issue_for(&publisher, None, denied, FINE),
        Err(IssueRefusal::Denied)
    );
    assert_eq!(
        issue_for(&publisher, None, revoked, FINE),
        Err(IssueRefusal::IdentityRevoked)
    );
    assert_eq!(
        issue_for(&publisher, None, FINE, revoked),
        Err(IssueRefusal::HumanRevoked)
    );
    assert_eq!(
        issue_for(&publisher, None, FINE, denied),
        Err(IssueRefusal::HumanDenied)
    );
}
