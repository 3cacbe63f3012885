//! The words for decisions and values as a server gives them.

use bronzeward_api::bodies::observed::Decision;
use bronzeward_words::Role;
use bronzeward_words::observed::*;
use serde_json::{Value as Json, from_value, json};

use super::*;
use crate::deciding::Verdict;
use crate::wording::API_WORDS;

fn id(prefix: &str, letter: &str) -> String {
    format!("{prefix}_{}a", letter.repeat(25))
}

fn decision(status: DecisionState, held: &[Hold]) -> Decision {
    let decision = json!({
        "id": id("dcn", "a"), "status": status, "revision": 4, "action": "m:actions/a.toml",
        "desired": {"type": "balancer", "id": "edge", "name": "edge"},
        "producer": "m:actions/p.toml", "collection": "c", "key": "k", "scope": "s",
        "configuration": id("ocf", "a"), "material": "sha256:1", "comparisons": [],
        "finality": {
            "producer": "m:actions/e.toml", "collection": "e",
            "settle_timeout": 1, "timeout": 2, "max_age": 3,
        },
        "mode": "approval", "effective_mode": "approval", "held": held,
        "approval": {"state": "none"}, "scope_closure": "not_asserted",
        "execution": {"status": "not_sent", "overdue": false, "missing": []},
    });
    from_value(decision).unwrap()
}

#[test]
fn outside_text_stays_on_one_line_and_hides_no_character() {
    assert_eq!(
        spelled("a\nWanted  b\u{1b}[2J\u{9b}\u{202e}\u{2028}"),
        r"a\nWanted  b\u{1b}[2J\u{9b}\u{202e}\u{2028}"
    );
    let ordinary = r#"Zoë's "सर्वर" C:\disk"#;
    assert_eq!(spelled(ordinary), ordinary);
}

#[test]
fn a_value_is_shown_with_all_digits_and_its_type() {
    let shown = |kind: &str, rounded: Json, exact: Option<&str>| {
        value(&from_value(json!({"kind": kind, "value": rounded, "exact_json": exact})).unwrap())
    };
    let exact = "9007199254740993";
    assert_eq!(shown("integer", json!(9e15), Some(exact)), exact);
    assert_eq!(shown("float", json!(4), Some("4.0")), "4.0");
    assert_eq!(
        shown("string", json!("absent"), Some("\"absent\"")),
        "\"absent\""
    );
    assert_eq!(shown("missing", Json::Null, None), "absent");
    assert_eq!(shown("withheld", Json::Null, None), "withheld");
}

#[test]
fn a_hold_that_takes_a_person_is_said_before_one_that_ends_by_itself() {
    let frozen = [Hold::Rollout, Hold::Frozen];
    let approved = standing(&decision(DecisionState::Approved, &frozen));
    assert_eq!(
        (approved.state, approved.needs),
        ("changes frozen", Needs::Role(Role::Approver))
    );
    let waits = |held: &[Hold]| decision(DecisionState::AwaitingApproval, held);
    assert!(Verdict::Approve.is_open(&waits(&frozen)));
    assert!(!Verdict::Approve.is_open(&waits(&[Hold::Evidence])));
    assert_eq!(standing(&waits(&[Hold::Evidence])).state, "no fresh report");
}

#[test]
fn an_approval_counts_as_arrived_only_if_it_is_ones_own_and_of_what_was_shown() {
    let [me, another] = ["a", "b"].map(|letter| id("idn", letter).parse().unwrap());
    let mut now = decision(DecisionState::Possible, &[]);
    (now.approval.state, now.approval.by) = (ApprovalState::Approved, Some(me));
    assert!(Verdict::Approve.stands(&now, "sha256:1", me));
    assert!(!Verdict::Approve.stands(&now, "sha256:2", me));
    assert!(!Verdict::Approve.stands(&now, "sha256:1", another));
    assert!(!Verdict::Reject.stands(&now, "sha256:1", me));
}

#[test]
fn nothing_about_decisions_is_said_in_a_word_of_the_api_that_has_another() {
    let mut said = Vec::new();
    said.extend(CollectionStatus::ALL.map(collection_status));
    said.extend(FailureCode::ALL.map(failure));
    said.extend(Normalization::ALL.map(normalization));
    said.extend(VertexStatus::ALL.map(vertex_status));
    said.extend(MatchState::ALL.map(|state| matching(state, None)));
    said.extend(MatchReason::ALL.map(|why| matching(MatchState::EvidenceUnavailable, Some(why))));
    said.extend(ComparisonReason::ALL.map(|why| comparison(ComparisonStatus::Unknown, Some(why))));
    said.extend(DecisionState::ALL.map(decision_state));
    said.extend(Statement::ALL.map(statement));
    said.extend(Hold::ALL.map(hold));
    said.extend(Conflict::ALL.map(conflict));
    said.extend(RunCheck::ALL.map(check));
    said.extend(InputLimit::ALL.map(limit));
    let states = DecisionState::ALL.map(|state| standing(&decision(state, &[])).advice);
    let advice = (states.into_iter())
        .chain(Hold::ALL.map(held))
        .chain(Unavailable::ALL.map(unavailable));
    let advice: Vec<_> = advice.map(|one| one.why + &one.next).collect();
    for text in said.into_iter().chain(advice.iter().map(String::as_str)) {
        assert!(!API_WORDS.iter().any(|word| text.contains(word)), "{text}");
    }
}
