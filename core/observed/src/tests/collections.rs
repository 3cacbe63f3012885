//! What inputs do to a collection's rows.

use std::collections::BTreeMap;

use bronzeward_words::observed::CollectionStatus;
use bronzeward_words::observed::Coverage::{self, Complete, Partial};
use proptest::prelude::*;
use proptest::test_runner::{Config, TestRunner};

use super::scene::{START, Scene, servers};
use super::*;

/// Each row with its size, the second of its read, and whether it is usable.
fn listed(scene: &Scene) -> Vec<(&str, &str, i64, bool)> {
    assert_eq!(scene.collection.rows, scene.rows.len() as i64);
    let each = scene.rows.values().map(|row| {
        let read = scene.collection.source_of(row);
        let size = row.values["size"].json().unwrap().as_str().unwrap();
        (
            &*row.key,
            size,
            read.place.read_at - START,
            scene.collection.is_usable(read),
        )
    });
    each.collect()
}

type Reading = (i64, Coverage, BTreeMap<&'static str, &'static str>);

/// What the readings leave, against the plainest account of it: those that were the newest when they
/// came, in the order of their times.
fn agrees(empty: &Scene, readings: &[Reading]) -> Result<(), TestCaseError> {
    let (mut scene, mut expected) = (empty.clone(), BTreeMap::new());
    for (arrival, (second, coverage, rows)) in readings.iter().enumerate() {
        scene.record(
            *coverage,
            START + second,
            servers(&Vec::from_iter(rows.clone())),
        );
        if readings[..arrival]
            .iter()
            .all(|(earlier, ..)| earlier <= second)
        {
            expected.retain(|_, _| *coverage == Partial);
            expected.extend(
                rows.iter()
                    .map(|(key, size)| (*key, (*key, *size, *second, true))),
            );
        }
    }
    prop_assert_eq!(listed(&scene), Vec::from_iter(expected.into_values()));
    // Where the newest of all is complete, the order of arrival leaves no trace.
    if let Some((second, Complete, rows)) = readings.iter().max_by_key(|(second, ..)| *second) {
        let newest = rows.iter().map(|(key, size)| (*key, *size, *second, true));
        prop_assert_eq!(listed(&scene), Vec::from_iter(newest));
    }
    Ok(())
}

// covers: OBS-COL-1 (in whatever order inputs come, the later read wins, and of equal ones the later input)
#[test]
fn inputs_in_any_order_leave_the_rows_of_the_newest_reads() {
    use prop::{collection, sample::select};
    let rows = collection::btree_map(select(vec!["a", "b", "c"]), select(vec!["s", "l"]), 0..3);
    let readings = collection::vec((0..5_i64, select(vec![Complete, Partial]), rows), 0..8);
    let run = |rules| {
        let config = Config {
            failure_persistence: None,
            ..Config::default()
        };
        let empty = Scene::new(rules);
        TestRunner::new(config).run(&readings, |readings| agrees(&empty, &readings))
    };
    run(ALL).unwrap();
    assert!(run(without(Rule::NewerReadStands)).is_err());
}

// covers: OBS-COL-2 (a complete list removes what it lacks; a partial one neither removes nor refreshes it)
#[test]
fn only_a_complete_list_removes_a_server() {
    let after = |rules, coverage| {
        let mut scene = Scene::new(rules);
        scene.post(Complete, servers(&[("a", "s"), ("b", "s")]));
        scene.post(coverage, servers(&[("a", "s")]));
        scene
    };
    let (a, b) = (("a", "s", 2, true), ("b", "s", 1, true));
    assert_eq!(listed(&after(ALL, Complete)), [a]);
    assert_eq!(listed(&after(ALL, Partial)), [a, b]);
    assert!(
        after(without(Rule::CompleteReplaces), Complete)
            .rows
            .contains_key("b")
    );
    assert_eq!(
        listed(&after(without(Rule::PartialKeepsOthers), Partial)),
        [a]
    );
}

#[test]
fn a_complete_list_writes_only_what_changed_and_an_empty_one_is_available() {
    let mut scene = Scene::new(ALL);
    assert_eq!(scene.collection.status(), CollectionStatus::NotReported);
    scene.post(Complete, servers(&[("a", "s"), ("b", "s")]));
    let written = scene
        .post(Complete, servers(&[("a", "s"), ("b", "l")]))
        .written;
    assert_eq!(Vec::from_iter(written.iter().map(|row| &row.key)), ["b"]);
    assert_eq!(scene.post(Complete, servers(&[])).gone, ["a", "b"]);
    assert_eq!(scene.collection.status(), CollectionStatus::Available);
}

// covers-part: OBS-COL-3 (after a failure or another recipe a row is usable only once it was read again)
#[test]
fn after_a_failure_or_another_recipe_only_what_was_read_again_is_usable() {
    let there_and_back: fn(&mut Scene) = |scene| {
        let own = scene.collection.recipe.clone();
        assert!(!scene.collection.follow(&scene.rules, own.as_deref()));
        scene.collection.follow(&scene.rules, Some("another"));
        scene.collection.follow(&scene.rules, own.as_deref());
        scene.now += 1;
    };
    for (event, status, rule) in [
        (
            there_and_back,
            CollectionStatus::ConfigurationInvalid,
            Rule::RecipeIsCurrent,
        ),
        (Scene::fail, CollectionStatus::Failed, Rule::FailureUnusable),
    ] {
        let after = |rules| {
            let mut scene = Scene::new(rules);
            scene.post(Complete, servers(&[("a", "s"), ("b", "s")]));
            event(&mut scene);
            scene
        };
        let mut scene = after(ALL);
        assert_eq!(
            (scene.collection.status(), scene.collection.authority_epoch),
            (status, 1)
        );
        assert_eq!(listed(&scene), [("a", "s", 1, false), ("b", "s", 1, false)]);
        scene.post(Partial, servers(&[("a", "s")]));
        assert_eq!(scene.collection.status(), CollectionStatus::Available);
        assert_eq!(listed(&scene), [("a", "s", 3, true), ("b", "s", 1, false)]);
        scene.post(Complete, servers(&[("a", "s"), ("b", "s")]));
        assert_eq!(listed(&scene), [("a", "s", 4, true), ("b", "s", 4, true)]);
        let mut dropped = after(without(rule));
        dropped.post(Partial, servers(&[("a", "s")]));
        assert_eq!(listed(&dropped)[1], ("b", "s", 1, true));
    }
}
