//! What messages and reviews of a compilation show of its secrets.

use bronzeward_without::Without;
use bronzeward_words::rules::{Enforced, Rule};

use super::{Bench, string};
use crate::compose::*;
use crate::renderer::toy::{leaf, nest, reference};
use crate::secret::{Scalar, Value};
use crate::text::document::Node;
use crate::text::document::walk::tests::{map, text};

#[test]
fn a_compilation_with_an_undecodable_value_shows_no_path() {
    let mut bench = Bench::new(map(vec![("x", text("1"))]))
        .fragment(nest("some/path", reference("a/pass")))
        .holds("a/pass", string("wren-secret"));
    for pinned in bench.pins.values_mut() {
        pinned.value = None;
    }
    let refusal = bench.compile(Enforced).outcome.err().expect("refused");
    let path = refusal.sites[0].path.as_ref().map(|path| path.as_str());
    assert_eq!(path, Some("<redacted>"));
}

#[test]
fn a_validation_message_is_redacted_and_withheld_where_the_stand_in_passes() {
    let bench = Bench::new(map(vec![("x", text("1"))]))
        .fragment(nest("zone", reference("net/zone")))
        .holds("net/zone", string("wren not a zone"));
    let output = bench.compile(Enforced);
    let rule = output.outcome.as_ref().err().map(|one| one.rule_name());
    assert_eq!(rule.as_deref(), Some("invalid"));
    let shown = "\"<redacted:net/zone@1>\" is not a zone";
    assert_eq!(output.report.validate, View::Redacted(shown.into()));
    let zone = Bench::new(map(vec![("x", text("1"))]))
        .fragment(nest("zone", reference("net/zone")))
        .holds("net/zone", string("wren not"));
    // The stand-in's id took the blank.
    let output = zone.compile(Enforced);
    let rule = output.outcome.err().map(|one| one.rule_name());
    assert_eq!(rule.as_deref(), Some("invalid"));
    assert_eq!(output.report.validate, View::Withheld);
}

/// The review of a composition that is hidden by each means once.
fn means() -> Bench {
    let mut bench = Bench::new(map(vec![
        ("secret", text("own-of-the-base")),
        ("short", text("pw-20417-x")),
    ]))
    .fragment(map(vec![
        ("pass", reference("a/pass")),
        ("pin", reference("a/pin")),
        ("wipe", reference("a/wipe")),
    ]))
    .holds("a/pass", string("wren-secret-phrase"))
    .holds("a/pin", string("pw-20417-x"))
    .holds("a/wipe", Value::Scalar(Scalar::Boolean(true)));
    bench.toy.schema = vec!["secret"];
    bench
}

pub(super) fn shown<R: Rules>(bench: &Bench, rules: R) -> Option<Node> {
    match bench.compile(rules).report.review {
        Review::Shown(text) => {
            let stream = bench.toy.read(&Plaintext::new(text))?;
            stream.documents.first().cloned()
        }
        Review::Withheld | Review::NotComposed => None,
    }
}

// covers-part: OBS-CMP-5 (what any means of redaction hid is not among a review's values)
#[test]
fn the_values_of_a_review_have_a_gap_for_all_that_it_hides_and_a_withheld_one_has_none() {
    let bench = means().fragment(map(vec![("size", text("large"))]));
    let gap = "<redacted>";
    let expected = serde_json::json!({
        "secret": gap, "short": gap, "pass": gap, "pin": gap, "wipe": gap, "size": "large",
    });
    assert_eq!(bench.compile(Enforced).report.values, [expected]);
    let withheld = bench.compile(Without::rules(&[Rule::RedactByValue])).report;
    assert_eq!(
        (withheld.review, withheld.values),
        (Review::Withheld, Vec::new())
    );
}

#[test]
fn each_means_of_redaction_hides_what_the_others_do_not() {
    let bench = means();
    let whole = shown(&bench, Enforced).expect("a review");
    let read = |root: &Node, path: &str| leaf(root, path).and_then(Node::text).map(str::to_string);
    assert_eq!(read(&whole, "secret").as_deref(), Some("<redacted:schema>"));
    assert_eq!(read(&whole, "short").as_deref(), Some("<redacted:value>"));
    assert_eq!(read(&whole, "pass").as_deref(), Some("<redacted:a/pass@1>"));
    assert_eq!(read(&whole, "wipe").as_deref(), Some("<redacted:a/wipe@1>"));
    // A boolean has no form by which its value could be found.
    let path = shown(&bench, Without::rules(&[Rule::RedactByPath])).expect("a review");
    assert_eq!(read(&path, "wipe").as_deref(), Some("true"));
    let schema = shown(&bench, Without::rules(&[Rule::RedactBySchema])).expect("a review");
    assert_eq!(read(&schema, "secret").as_deref(), Some("own-of-the-base"));
    assert!(shown(&bench, Without::rules(&[Rule::RedactByValue])).is_none());
    let unchecked = Without::rules(&[Rule::RedactByValue, Rule::RenderingChecked]);
    let value = shown(&bench, unchecked).expect("a review");
    assert_eq!(read(&value, "short").as_deref(), Some("pw-20417-x"));
    // With a means missing, a rendering that still holds a value is not shown.
    let checked = Without::rules(&[Rule::RedactByPath, Rule::RedactByValue]);
    assert!(shown(&bench, checked).is_none());
}
