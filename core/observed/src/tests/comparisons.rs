//! Which row is a vertex's, and whether they agree.

use bronzeward_words::observed::Coverage::{Complete, Partial};
use bronzeward_words::observed::MatchState::*;
use bronzeward_words::observed::{
    ComparisonReason, ComparisonStatus, MatchReason, MatchState, VertexStatus,
};
use serde_json::{Value as Json, json};

use super::scene::{Scene, rows, servers, vertex};
use super::*;
use crate::modules::Compare;

#[track_caller]
fn matched(scene: &Scene) -> (MatchState, Option<MatchReason>) {
    let finding = scene.finding();
    assert_eq!(
        finding.status == VertexStatus::NotMatched,
        finding.state != Matched
    );
    assert_eq!(finding.comparisons.is_empty(), finding.state != Matched);
    (finding.state, finding.reason)
}

fn matching(scene: &mut Scene, property: &str, observed: &str) {
    let subscriber = scene.modules.subscribers.get_mut(RESIZE).unwrap();
    (subscriber.match_property, subscriber.match_observed) = (property.into(), observed.into());
}

// covers: OBS-CMP-1 (every outcome of matching and of comparing is reached, each for its reason)
#[test]
fn each_match_is_reached_and_the_first_that_applies_counts() {
    let mut scene = Scene::new(ALL);
    let unavailable = |reason| (EvidenceUnavailable, Some(reason));
    for unfit in [json!(null), json!(4.5), json!(true), json!(["u1"])] {
        let mut scene = scene.clone();
        scene.vertices[0]
            .properties
            .insert("smbios_uuid".into(), unfit);
        assert_eq!(matched(&scene), (InvalidMatch, None));
    }
    assert_eq!(matched(&scene), unavailable(MatchReason::Collection));
    scene.post(Partial, servers(&[("other", "small")]));
    assert_eq!(matched(&scene), unavailable(MatchReason::Unproven));
    let other = scene.findings().remove(1);
    assert_eq!(
        (other.state, other.subject, other.keys),
        (ObservedOnly, None, vec!["other".into()])
    );
    scene.post(Complete, servers(&[]));
    assert_eq!(matched(&scene), (DesiredOnly, None));
    scene.report("small");
    assert_eq!(
        (matched(&scene), scene.findings().len()),
        ((Matched, None), 1)
    );
    scene.fail();
    assert_eq!(matched(&scene), unavailable(MatchReason::Collection));
    scene.post(Partial, servers(&[]));
    assert_eq!(matched(&scene), unavailable(MatchReason::Unusable));
    scene.vertices.push(vertex(
        "machine",
        json!({"name": "twin", "smbios_uuid": "u1"}),
    ));
    assert_eq!(matched(&scene), (Ambiguous, None));
    scene.fail();
    assert_eq!(matched(&scene), unavailable(MatchReason::Collection));
}

#[test]
fn match_values_are_equal_exactly_with_their_type() {
    let mut scene = Scene::new(ALL);
    matching(&mut scene, "number", "id");
    scene.vertices[0]
        .properties
        .insert("number".into(), json!(4));
    let row = |key, id| json!({"key": key, "values": {"id": id}});
    scene.post(
        Complete,
        rows(json!([row("text", json!("4")), row("number", json!(4))])),
    );
    assert_eq!(scene.finding().keys, ["number"]);
    matching(&mut scene, "smbios_uuid", "key");
    scene.post(Complete, servers(&[("U1", "small"), ("u1 ", "small")]));
    assert_eq!(matched(&scene), (DesiredOnly, None));
}

// covers: OBS-CMP-2 (two servers of one name match no machine, and both keys are named)
#[test]
fn two_servers_of_one_name_match_no_machine() {
    let finding = |rules| {
        let mut scene = Scene::new(rules);
        matching(&mut scene, "name", "name");
        let row = |key| json!({"key": key, "name": "worker", "values": {"size": "large"}});
        scene.post(Complete, rows(json!([row("a"), row("b")])));
        assert_eq!(scene.findings().len(), 1);
        scene.finding()
    };
    let found = finding(ALL);
    assert_eq!(
        (found.state, found.status),
        (Ambiguous, VertexStatus::NotMatched)
    );
    assert_eq!(found.keys, ["a", "b"]);
    assert_eq!(
        finding(without(Rule::MatchIsSingle)).status,
        VertexStatus::Converged
    );
}

/// The vertex's status and the one comparison's reason, for what is desired and the row's values.
fn compared(
    rules: Without,
    desired: Option<Json>,
    values: Json,
) -> (VertexStatus, Option<ComparisonReason>) {
    let mut scene = Scene::new(rules);
    scene.vertices[0].properties.remove(SIZE);
    scene.vertices[0]
        .properties
        .extend(desired.map(|json| (SIZE.to_owned(), json)));
    scene.post(Complete, rows(json!([{"key": "u1", "values": values}])));
    let finding = scene.finding();
    (finding.status, finding.comparisons[0].reason)
}

// covers: OBS-CMP-1 (every outcome of matching and of comparing is reached, each for its reason)
#[test]
fn values_are_equal_differ_or_are_unknown_for_a_reason() {
    use ComparisonReason::{MissingDesired, MissingObserved, Type, Withheld};
    let (equal, differs) = (
        (VertexStatus::Converged, None),
        (VertexStatus::Difference, None),
    );
    let unknown = |reason| (VertexStatus::Unknown, Some(reason));
    for (desired, observed, expected) in [
        (json!(null), json!(null), equal),
        (json!(0.5), json!(5e-1), equal),
        (json!({"a": 1, "b": [2]}), json!({"b": [2], "a": 1}), equal),
        (json!("large"), json!("Large"), differs),
        (
            json!(9_007_199_254_740_993_i64),
            json!(9_007_199_254_740_991_i64),
            differs,
        ),
        (json!([1, 2]), json!([2, 1]), differs),
        (json!([1, 2]), json!([1]), differs),
        (json!({"a": 1}), json!({"a": 1, "b": null}), differs),
        (json!(4), json!("4"), unknown(Type)),
        (json!(4.0), json!(4), unknown(Type)),
        (json!("large"), json!(null), unknown(Type)),
        (
            json!({"a": 1, "b": [4]}),
            json!({"a": 2, "b": ["4"]}),
            unknown(Type),
        ),
        (json!("large"), json!(secrets()[4]), unknown(Withheld)),
    ] {
        let found = compared(ALL, Some(desired.clone()), json!({"size": observed}));
        assert_eq!(found, expected, "{desired} and {observed}");
    }
    assert_eq!(
        compared(ALL, None, json!({"size": null})),
        unknown(MissingDesired)
    );
    assert_eq!(
        compared(ALL, Some(json!(null)), json!({})),
        unknown(MissingObserved)
    );
    assert_eq!(
        compared(
            without(Rule::TypesAgree),
            Some(json!(4)),
            json!({"size": "4"})
        ),
        differs
    );
}

// covers: OBS-CMP-1 (every outcome of matching and of comparing is reached, each for its reason)
#[test]
fn one_difference_outweighs_what_is_unknown_and_that_outweighs_what_is_equal() {
    let mut scene = Scene::new(ALL);
    let [id, property, observed_property] = ["absent"; 3].map(str::to_owned);
    let subscriber = scene.modules.subscribers.get_mut(RESIZE).unwrap();
    subscriber.compare.insert(
        0,
        Compare {
            id,
            property,
            observed_property,
        },
    );
    scene.report("small");
    assert_eq!(scene.finding().status, VertexStatus::Difference);
    scene.report("large");
    let finding = scene.finding();
    assert_eq!(finding.comparisons[1].status, ComparisonStatus::Equal);
    assert_eq!(finding.status, VertexStatus::Unknown);
    scene.now -= 1;
    assert_eq!(
        scene.finding().comparisons[1].reason,
        Some(ComparisonReason::Ahead)
    );
}

// covers: OBS-CMP-3 (a row counts no more from the second in which its age is over, without any input)
#[test]
fn the_rows_of_a_collector_that_stopped_count_until_their_age_is_over() {
    let aged = |rules, seconds| {
        let mut scene = Scene::new(rules);
        scene.report("large");
        scene.now += seconds;
        let finding = scene.finding();
        (finding.status, finding.comparisons[0].reason)
    };
    assert_eq!(aged(ALL, 180), (VertexStatus::Converged, None));
    assert_eq!(
        aged(ALL, 181),
        (VertexStatus::Unknown, Some(ComparisonReason::Stale))
    );
    assert_eq!(
        aged(without(Rule::RowFresh), 181).0,
        VertexStatus::Converged
    );
}

// covers: OBS-CMP-4 (only a usable, fresh and complete read proves that something is not there)
#[test]
fn a_partial_list_proves_no_absence_and_renews_no_proof() {
    let unproven = (EvidenceUnavailable, Some(MatchReason::Unproven));
    let before: [fn(&mut Scene); 3] = [
        |_| {},
        |scene| {
            scene.post(Complete, servers(&[]));
            scene.now += 180;
        },
        |scene| {
            scene.post(Complete, servers(&[]));
            scene.fail();
        },
    ];
    for before in before {
        for (rules, expected) in [
            (ALL, unproven),
            (without(Rule::AbsenceProven), (DesiredOnly, None)),
        ] {
            let mut scene = Scene::new(rules);
            before(&mut scene);
            scene.post(Partial, servers(&[("other", "small")]));
            assert_eq!(matched(&scene), expected);
        }
    }
}
