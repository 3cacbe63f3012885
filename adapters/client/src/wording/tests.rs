//! The words for answers as a server gives them.

use bronzeward_api::bodies::plan::{PlanChange, WaitingFor};
use bronzeward_words::apps::{AppRefusal, CustodyStep};
use bronzeward_words::{Action, PreflightCause, TimelineKind, WaitingCondition};
use serde_json::{Value, from_value, json};

use super::*;

const AT: &str = "2026-01-31T00:00:00.000000Z";

fn change(path: &str, was: Option<&str>, now: &str) -> PlanChange {
    let hidden = |text: &str| text.contains("<redacted");
    let change = json!({
        "path": path, "document": "v1alpha1", "effect": "live", "source": null,
        "was": was, "now": now, "wasWithheld": was.map(hidden), "nowWithheld": hidden(now),
    });
    from_value(change).unwrap()
}

fn refused(code: &str, mut members: Value) -> Advice {
    members["type"] = format!("urn:bronzeward:problem:{code}").into();
    members["title"] = "A title".into();
    members["status"] = 409.into();
    members["instance"] = "req_a".into();
    problem(&from_value(members).unwrap())
}

#[test]
fn machines_are_grouped_only_where_all_that_a_reviewer_reads_is_equal() {
    let [one, other] = ["doc[0]/a/b", "doc[0]/c"].map(|path| change(path, Some("1"), "2"));
    let plans = [
        vec![one.clone()],
        vec![one.clone(), other.clone()],
        vec![other, change("doc[1]/a/b", Some("1"), "2")],
        vec![change("doc[0]/a/b", Some("0"), "2")],
        vec![change("doc[0]/a.b", Some("1"), "2")],
    ];
    let groups = group(plans.iter().map(Vec::as_slice).enumerate());
    let machines: Vec<_> = groups.into_iter().map(|group| group.machines).collect();
    assert_eq!(machines, [vec![1, 2], vec![0], vec![3], vec![4]]);
}

#[test]
fn a_withheld_value_names_its_versions_and_text_around_one_is_kept() {
    let path = "doc[0]/machine/files/0/a~1b";
    let secret = change(path, Some("<redacted:key@1>"), "<redacted:key@2#0>");
    assert_eq!(field(&secret), "machine.files[0].a/b");
    assert_eq!(was(&secret), "withheld (key, version 1)");
    assert_eq!(now(&secret), "withheld, changes (key, version 2)");
    let mixed = "<redacted:a@1> debug=true <redacted:b@1>";
    assert_eq!(now(&change(path, None, mixed)), mixed);
}

#[test]
fn a_refusal_says_all_that_it_names_as_text() {
    let members = json!({
        "detail": "An attempt's scope is refused by the rule scope-size at /scope.",
        "rule": "scope-size",
        "comparisons": [1, 6],
        "failed": [{"check": "gate-open", "why": "machine-frozen"}],
    });
    assert_eq!(
        refused("conflict", members).why,
        "A request's machine is refused by the rule scope-size at /scope. \
         Failed: changes to the machine are frozen."
    );
    let forbidden = refused("forbidden", json!({"roles": ["author", "publisher"]}));
    assert_eq!(forbidden.next, "Ask an author or a publisher.");
    let changed = json!({"detail": "Its terms.", "conflicts": ["revision", "paused"]});
    assert_eq!(
        refused("conflict", changed).why,
        "It has changed since it was shown; its action is paused."
    );
    let unavailable = refused("dependency-unavailable", json!({"reason": "evaluator"}));
    assert_eq!(unavailable.command.unwrap(), "bronzectl modules put DIR");
    assert_eq!(refused("of-a-newer-server", json!({})).why, "A title.");
}

#[test]
fn nothing_is_said_in_a_word_of_the_api_that_has_another() {
    let mut said: Vec<String> = PreflightCause::ALL.map(|one| cause(one).into()).into();
    said.extend(
        PROBLEMS
            .iter()
            .map(|words| [words.why, words.next].concat()),
    );
    for one in WaitingCondition::ALL {
        let waits: WaitingFor = from_value(json!({"condition": one, "since": AT})).unwrap();
        let advice = waiting(&waits, "worker-07", None);
        said.extend([advice.why, advice.next, condition(one).into()]);
    }
    for kind in TimelineKind::ALL {
        let happened = json!({"id": "1", "type": kind, "at": AT, "data": {"to": "unresolved"}});
        let names = matches!(
            kind,
            TimelineKind::EndpointChange | TimelineKind::NameChange
        );
        said.extend((!names).then(|| event(&from_value(happened).unwrap())));
    }
    said.extend(AppRefusal::ALL.map(|why| apps::refusal(why, None)));
    said.extend(CustodyStep::ALL.map(|step| apps::step(step).to_owned()));
    for action in Action::ALL.iter().map(|action| action.as_str()) {
        assert_ne!(act(action), action, "an act has no words");
        said.push(act(action));
    }
    for text in said {
        assert!(!API_WORDS.iter().any(|word| text.contains(word)), "{text}");
    }
}
