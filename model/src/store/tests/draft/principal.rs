//! Principals and tokens under their unique indexes and checks.

use super::*;

#[test]
fn who_ensures_the_same_human_waits_for_the_first_and_then_inserts_nothing() {
    let mut run = world(Without::nothing());
    let ensure = async |mut tx: Session, number: u128| {
        tx.insert(&NewHuman::of(id(number), "https://issuer", "bob"))
            .await?;
        Ok(tx)
    };
    let first = run.open(move |tx| ensure(tx, 2));
    let second = run.begin(move |tx| ensure(tx, 3));
    run.settle();
    assert!(!second.done());
    run.commit(first).expect("it commits");
    run.settle();
    let second = second.take().expect("it goes on");
    run.commit(second).expect("it commits");
    let found =
        run.all(async |mut tx: Session| tx.read(PrincipalBy::human("https://issuer", "bob")).await);
    assert_eq!(found.expect("it reads").expect("one stands").id, id(2));
}

#[test]
fn who_ensures_the_same_human_inserts_it_when_the_first_rolls_back() {
    let mut run = world(Without::nothing());
    let ensure = async |mut tx: Session, number: u128| {
        tx.insert(&NewHuman::of(id(number), "https://issuer", "bob"))
            .await?;
        Ok(tx)
    };
    let first = run.open(move |tx| ensure(tx, 2));
    let second = run.begin(move |tx| ensure(tx, 3));
    run.settle();
    run.rollback(first);
    run.settle();
    let second = second.take().expect("it goes on");
    run.commit(second).expect("it commits");
    let found =
        run.all(async |mut tx: Session| tx.read(PrincipalBy::human("https://issuer", "bob")).await);
    assert_eq!(found.expect("it reads").expect("one stands").id, id(3));
}

fn two_tokens(rules: Without) -> Result<(), StoreError> {
    let mut run = world(rules);
    run.all(async |mut tx: Session| {
        tx.insert(&NewServiceIdentity::of(id(5), "robot", id(1)))
            .await?;
        tx.send_commit().await
    })
    .expect("an identity");
    let insert = async |mut tx: Session, number: u128| {
        tx.insert_with(&token(number, 5), &START).await?;
        Ok(tx)
    };
    let first = run.open(move |tx| insert(tx, 1));
    let second = run.begin(move |tx| insert(tx, 2));
    run.settle();
    assert_eq!(second.done(), rules.drops(Rule::OneTokenPerIdentity));
    run.commit(first).expect("it commits");
    run.settle();
    let outcome: Result<Session, StoreError> = second.take();
    outcome.and_then(|tx| run.commit(tx))
}

#[test]
fn a_second_unrevoked_token_waits_and_is_refused_unless_its_index_is_dropped() {
    let refused = Err(StoreError::Unique("automation_token_unrevoked"));
    assert_eq!(two_tokens(Without::nothing()), refused);
    let dropped = Without::rules(&[Rule::OneTokenPerIdentity]);
    assert_eq!(two_tokens(dropped), Ok(()));
}

#[test]
fn a_revoked_token_makes_room_for_the_next() {
    let mut run = world(Without::nothing());
    let outcome = run.all(async |mut tx: Session| {
        tx.insert(&NewServiceIdentity::of(id(5), "robot", id(1)))
            .await?;
        tx.insert_with(&token(1, 5), &START).await?;
        assert_eq!(
            tx.save(id(1), &Guard::new(), RevokedAt(START)).await?,
            Written::Written
        );
        assert_eq!(
            tx.save(id(1), &Guard::new(), RevokedAt(START)).await?,
            Written::Stale
        );
        tx.insert_with(&token(2, 5), &START).await?;
        tx.find(&AllTokens).await
    });
    let listed: Vec<TokenId> = outcome
        .expect("both")
        .iter()
        .map(|token| token.id)
        .collect();
    assert_eq!(listed, [id(1), id(2)]);
}

#[test]
fn a_token_of_a_human_role_fails_the_schemas_check_unless_it_is_dropped() {
    let insert = |rules: Without| {
        let mut run = world(rules);
        run.all(async |mut tx: Session| {
            tx.insert(&NewServiceIdentity::of(id(5), "robot", id(1)))
                .await?;
            let mut token = token(1, 5);
            token.roles.insert(Role::Approver);
            tx.insert_with(&token, &START).await
        })
    };
    let refused = Err(StoreError::Integrity("automation_token_roles_check"));
    assert_eq!(insert(Without::nothing()), refused);
    let dropped = Without::rules(&[Rule::AutomationRolesCheck]);
    assert_eq!(insert(dropped), Ok(()));
}
