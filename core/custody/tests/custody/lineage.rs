//! What a start unpacks, beside a search through every chain of files.

use bronzeward_custody::{Piece, Plan, Span, is_long};
use bronzeward_without::Without;
use bronzeward_words::rules::Rule;
use proptest::prelude::*;
use proptest::test_runner::{Config, TestRunner};

fn span(level: u8, min: u64, max: u64) -> Span {
    Span { level, min, max }
}

/// The highest position that any chain from `position` reaches.
fn furthest(spans: &[Span], position: u64) -> u64 {
    let following = spans
        .iter()
        .filter(|next| next.min <= position + 1 && next.max > position);
    following
        .map(|next| furthest(spans, next.max))
        .max()
        .unwrap_or(position)
}

/// Whether a plan is a chain to the last transaction of the listing, and is refused exactly where
/// there is none.
fn agrees(rules: Without, spans: &[Span]) -> bool {
    let is_root = |span: &Span| span.level == Span::FULL || (span.level, span.min) == (0, 1);
    let roots = spans.iter().filter(|span| is_root(span));
    let reached = roots
        .map(|root| furthest(spans, root.max))
        .max()
        .unwrap_or(0);
    let last = spans.iter().map(|span| span.max).max().unwrap_or(0);
    let pieces: Vec<_> = spans.iter().copied().map(Piece::Database).collect();
    let Ok(plan) = Plan::of(&rules, &pieces, None) else {
        return reached < last;
    };
    let follows = |pair: &[Span]| pair[1].min <= pair[0].max + 1 && pair[1].max > pair[0].max;
    let chained = plan.files.first().is_none_or(is_root) && plan.files.windows(2).all(follows);
    let ends = plan.files.last().map_or(0, |file| file.max);
    chained && (ends, plan.position) == (last, last)
}

fn listings() -> impl Strategy<Value = Vec<Span>> {
    let file = prop_oneof![
        4 => (1..9u64).prop_map(|at| span(0, at, at)),
        3 => (1..4u8, 2..9u64, 1..4u64).prop_map(|(level, min, more)| span(level, min, min + more)),
        1 => (1..9u64).prop_map(|max| span(Span::FULL, 1, max)),
    ];
    prop::collection::vec(file, 0..10)
}

// covers: MOV-RES-1 (a start's files are a chain to the last stored change, and are refused exactly at a gap)
#[test]
fn a_plan_reaches_as_far_as_any_chain_and_refuses_exactly_at_a_gap() {
    let holds = |rules| {
        let config = Config {
            cases: 2000,
            failure_persistence: None,
            ..Config::default()
        };
        TestRunner::new(config).run(&listings(), |spans| {
            prop_assert!(agrees(rules, &spans));
            Ok(())
        })
    };
    holds(Without::nothing()).unwrap();
    assert!(holds(Without::rule(Rule::PlanOverlaps)).is_err());
    assert!(holds(Without::rule(Rule::PlanRefusesGap)).is_err());
}

#[test]
fn a_closed_lineage_must_reach_its_position_exactly_and_has_its_newest_archive() {
    let files = [span(0, 1, 1), span(1, 2, 31)].map(Piece::Database);
    let pieces = [&files[..], &[Piece::Archive(10), Piece::Archive(9)]].concat();
    let plan = |closed_at| Plan::of(&Without::nothing(), &pieces, Some(closed_at)).ok();
    assert_eq!(plan(31).unwrap().archive, Some(10));
    assert_eq!((plan(30), plan(32)), (None, None));
}

#[test]
fn a_name_is_read_in_its_one_spelling() {
    let full = "0009/0000000000000001-00000000000000ff.ltx";
    assert_eq!(Piece::parse(full), Some(Piece::Database(span(9, 1, 255))));
    assert_eq!(Piece::parse("files/00000012.age"), Some(Piece::Archive(12)));
    for other in [
        "9/1-ff.ltx",
        "files/12.age",
        "tried",
        "files/00000012.age.tmp",
    ] {
        assert_eq!(Piece::parse(other), None, "{other}");
    }
}

#[test]
fn a_file_is_superfluous_only_within_a_merged_or_a_later_full_one() {
    assert!(span(0, 5, 5).is_within(span(1, 2, 31)));
    assert!(span(9, 1, 40).is_within(span(9, 1, 41)));
    assert!(!span(0, 1, 1).is_within(span(1, 2, 31)));
    assert!(!span(1, 32, 61).is_within(span(9, 1, 40)));
    assert!(!span(9, 1, 40).is_within(span(9, 1, 40)));
}

#[test]
fn a_lineage_is_long_by_its_many_files_or_by_changes_beyond_half_its_database() {
    let of = |root_mib: u64, files: u64, each: u64| {
        let changes = (2..2 + files).map(|number| (span(0, number, number), each));
        is_long(&Vec::from_iter(
            changes.chain([(span(0, 1, 1), root_mib << 20)]),
        ))
    };
    assert!(!of(1, 99, 1) && of(1, 100, 1));
    assert!(!of(1, 16, 1 << 20) && of(1, 17, 1 << 20));
    assert!(!of(100, 50, 1 << 20) && of(100, 51, 1 << 20));
}
