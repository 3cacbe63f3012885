//! Each refusal of authoring and of resolution, with its rule and without.

use bronzeward_without::Without;
use bronzeward_words::rules::Rule;

use super::base;
use crate::compose::tests::*;

/// A composition that is refused, the rules that together refuse it, and the refusal's name.
type Refused = (Bench, &'static [Rule], &'static str);

fn refused_as_authored() -> Vec<Refused> {
    let mut entries = list(vec![text("a")]);
    entries.tag = "!bwref".into();
    let root = BTreeMap::from([("on".to_string(), Scalar::Boolean(true))]);
    let key = Node::mapping(vec![(reference("a/key"), text("x"))]);
    vec![
        (
            base().fragment(nest("a", reference("a/pass"))),
            &[Rule::NameDeclared],
            "undeclared",
        ),
        (
            base().holds("a/pass", string("x-unused-x")),
            &[Rule::DeclarationUsed],
            "unused-declaration",
        ),
        (
            base()
                .fragment(reference("a/root"))
                .holds("a/root", Value::Mapping(root)),
            &[Rule::TagPlace],
            "tag-place",
        ),
        (
            base().fragment(nest("a", entries)),
            &[Rule::TagPlace, Rule::NameDeclared],
            "tag-place",
        ),
        (
            base()
                .fragment(nest("a", key))
                .holds("a/key", string("wren-secret")),
            &[
                Rule::TagPlace,
                Rule::ShapeFaithful,
                Rule::OwnPrefixCarries,
                Rule::OutputCopies,
            ],
            "tag-place",
        ),
        (
            base().fragment(nest("a", Node::scalar("!other", "x"))),
            &[Rule::KnownTagsOnly],
            "local-tag",
        ),
        (
            base().fragment(nest("a", reference("A"))),
            &[Rule::NameGrammar, Rule::NameDeclared],
            "name-grammar",
        ),
        (
            base().fragment(nest("a", text("x !bwref y"))),
            &[Rule::ReservedText, Rule::OutputReservedText],
            "reserved-text",
        ),
    ]
}

fn refused_as_resolved() -> Vec<Refused> {
    let referring = || base().fragment(nest("a", reference("a/pass")));
    let pinned = |change: fn(&mut Pinned)| {
        let mut bench = referring().holds("a/pass", string("wren-secret"));
        bench.pins.values_mut().for_each(change);
        bench
    };
    let encoded = Some(Encoding::Base64);
    vec![
        (
            referring()
                .declares("a/pass", ReferenceKind::Integer, None)
                .pins("a/pass", string("wren-secret")),
            &[Rule::KindMatches],
            "kind-mismatch",
        ),
        (
            referring()
                .declares("a/pass", ReferenceKind::Integer, encoded)
                .pins("a/pass", Value::Scalar(Scalar::Integer(4711))),
            &[Rule::EncodingOnString],
            "encoding",
        ),
        (
            referring().declares("a/pass", ReferenceKind::String, None),
            &[Rule::ReferenceKnown, Rule::OwnPrefixCarries],
            "unknown-reference",
        ),
        (
            pinned(|pinned| pinned.cluster = ClusterId::from_bits(2)),
            &[Rule::ReferenceScope],
            "reference-scope",
        ),
        (
            pinned(|pinned| pinned.value = None),
            &[Rule::EveryPinDecodes, Rule::OwnPrefixCarries],
            "undecodable",
        ),
    ]
}

// covers: IC-REF-1 (references and declarations must agree in name, kind, place and cluster)
#[test]
fn each_refusal_of_authoring_and_resolution_can_be_dropped() {
    for (bench, dropped, name) in refused_as_authored()
        .into_iter()
        .chain(refused_as_resolved())
    {
        assert_eq!(bench.rule(Enforced).as_deref(), Some(name));
        assert_eq!(bench.rule(Without::rules(dropped)), None, "{name}: control");
        // Where several hide each other, the control drops none too many.
        for kept in dropped {
            let fewer: Vec<Rule> = dropped.iter().copied().filter(|one| one != kept).collect();
            let refusal = bench.rule(Without::rules(Box::leak(fewer.into_boxed_slice())));
            assert!(refusal.is_some(), "{name}: with {kept:?}");
        }
    }
}
