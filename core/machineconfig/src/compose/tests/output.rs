//! What a composed configuration may not hold.

use std::collections::BTreeMap;

use bronzeward_without::Without;
use bronzeward_words::rules::{Enforced, Rule};

use super::{Bench, string};
use crate::renderer::toy::{nest, reference};
use crate::secret::{Scalar, Value, base64};
use crate::text::document::walk::tests::{map, text};

// covers: IC-CMP-5 (a release with copied secrets, unresolved tags or new cluster keys is refused)
#[test]
fn the_output_check_refuses_copies_keys_reserved_text_and_overrides_and_each_can_be_dropped() {
    let value = "wren-secret-phrase";
    let keyed = || {
        let members = BTreeMap::from([("login-name".to_string(), Scalar::Boolean(true))]);
        Value::Mapping(members)
    };
    let copy = |literal: &str| {
        Bench::new(map(vec![("x", text("1"))]))
            .fragment(map(vec![
                ("pass", reference("a/pass")),
                ("copy", text(literal)),
            ]))
            .holds("a/pass", string(value))
    };
    let stray = Bench::new(map(vec![("x", text("1"))]))
        .fragment(map(vec![
            ("pass", reference("a/pass")),
            ("copy", text("see YWJjZGVmZ2hpYQ== there")),
        ]))
        .holds("a/pass", string("YWJjZGVmZ2hpYR=="));
    let cases: Vec<(&str, Bench, Rule, &str)> = vec![
        (
            "an exact copy",
            copy(value),
            Rule::OutputCopies,
            "exact-copy",
        ),
        (
            "a copy inside a text",
            copy("x wren-secret-phrase y"),
            Rule::OutputCopies,
            "exact-copy",
        ),
        (
            "the placed form",
            copy(&base64(value)),
            Rule::OutputCopies,
            "exact-copy",
        ),
        (
            "the canonical form of base64",
            stray,
            Rule::OutputCopies,
            "exact-copy",
        ),
        (
            "a copy as a key",
            Bench::new(map(vec![("x", text("1"))]))
                .fragment(map(vec![("pass", reference("a/pass")), (value, text("y"))]))
                .holds("a/pass", string(value)),
            Rule::OutputCopies,
            "exact-copy",
        ),
        (
            "a mapping's key as a token",
            Bench::new(map(vec![("x", text("1"))]))
                .fragment(map(vec![
                    ("auth", reference("a/auth")),
                    ("copy", text("a login-name b")),
                ]))
                .holds("a/auth", keyed()),
            Rule::OutputKeyCopies,
            "exact-copy",
        ),
        (
            "reserved text in a value",
            Bench::new(map(vec![("x", text("1"))]))
                .fragment(nest("pass", reference("a/pass")))
                .holds("a/pass", string("x !bwref y")),
            Rule::OutputReservedText,
            "reserved-text",
        ),
        (
            "a base reference overridden",
            Bench::new(nest("machine/ca/key", reference("base/ca")))
                .holds("base/ca", string("wren-base-key"))
                .fragment(nest("machine/ca/key", text("mine"))),
            Rule::BaseOverride,
            "base-override",
        ),
    ];
    for (what, bench, rule, name) in cases {
        assert_eq!(bench.rule(Enforced).as_deref(), Some(name), "{what}");
        let without: &'static [Rule] = Box::leak(vec![rule].into_boxed_slice());
        assert_eq!(bench.rule(Without::rules(without)), None, "{what}: control");
    }
    // A key name inside a longer word is no copy, and neither is a short value's.
    let bench = Bench::new(map(vec![("login-names", text("1"))]))
        .fragment(nest("auth", reference("a/auth")))
        .holds("a/auth", keyed());
    assert_eq!(bench.rule(Enforced), None);
}
