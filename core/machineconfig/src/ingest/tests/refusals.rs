//! Texts and marks that an ingestion refuses.

use bronzeward_without::Without;
use bronzeward_words::rules::Enforced;

use super::Bench;
use crate::ingest::*;
use crate::renderer::toy::{nest, reference};
use crate::text::document::walk::tests::{alias, anchored, list, map, text};
use crate::text::document::{Content, Node};

#[test]
fn a_mapping_whose_parts_are_anchored_or_aliased_is_refused() {
    for member in [anchored("a", text("wren-phrase")), alias("b")] {
        let auth = map(vec![("password", member)]);
        let root = map(vec![
            ("b", anchored("b", text("other"))),
            ("auth", auth),
            ("c", text("d")),
        ]);
        let bench = Bench::new(Purpose::Base, root).marks(&["doc[0]/auth"]);
        assert_eq!(bench.rule(Enforced).as_deref(), Some("mark-anchored"));
    }
}

#[test]
fn what_has_no_kind_or_another_spelling_is_refused() {
    for node in [
        list(vec![text("a")]),
        Node::null(),
        Node::scalar("!!float", "1.10"),
        Node::scalar("!!int", "0o644"),
        Node::scalar("!!int", "010"),
        Node::scalar("!!bool", "True"),
        text(""),
        map(vec![("a", map(vec![("b", text("c"))]))]),
        map(vec![("a", reference("other/name"))]),
    ] {
        let bench = Bench::new(Purpose::Base, map(vec![("a", node)]))
            .declares("other/name")
            .marks(&["doc[0]/a"]);
        let rule = bench.rule(Enforced);
        assert!(
            matches!(rule.as_deref(), Some("mark-kind" | "unused-declaration")),
            "{rule:?}"
        );
    }
}

// covers: IC-ING-3 (authors mark secrets by path; a mark that finds no value refuses the text)
#[test]
fn a_mark_that_names_nothing_refuses_before_anything_is_minted() {
    let root = map(vec![(
        "files",
        list(vec![map(vec![("content", text("wren-text"))])]),
    )]);
    for mark in [
        "doc[1]/files",
        "doc[0]/files/1/content",
        "doc[0]/files/0/content|yaml/a",
    ] {
        let bench = Bench::new(Purpose::Base, root.clone()).marks(&[mark]);
        let refusal = bench.ingest(Enforced).err().expect("refused");
        assert_eq!(refusal.rule_name(), "mark-unaddressed", "{mark}");
        assert_eq!(refusal.sites[0].mark, Some(0));
        let dropped = Without::rules(&[Rule::MarkAddressed]);
        let extraction = bench.ingest(dropped).expect("the control ingests");
        assert!(
            extraction.generations.is_empty(),
            "the value stays in clear"
        );
    }
    let inner = Bench::new(Purpose::Base, root)
        .marks(&["doc[0]/files/0/content"])
        .ingest(Enforced);
    assert_eq!(inner.expect("ingests").generations.len(), 1);
}

#[test]
fn a_guard_hit_names_the_path_without_the_value_that_stands_in_it() {
    let root = map(vec![
        ("label", text("wren-20417-pull")),
        ("wren-20417-pull", text("x")),
    ]);
    let bench = Bench::new(Purpose::Fragment, root).marks(&["doc[0]/label"]);
    let refusal = bench.ingest(Enforced).err().expect("refused");
    assert_eq!(refusal.rule_name(), "guard-value");
    assert_eq!(
        refusal.sites[0].path.as_ref().map(|path| path.as_str()),
        Some("doc[0]/<redacted>")
    );
    assert!(!format!("{refusal:?}").contains("wren"));
}

// covers-part: IC-ING-6 (what is refused after parsing: keys, tags, patch directives)
#[test]
fn what_no_path_could_name_and_what_would_be_misread_is_refused() {
    let key = |key: Node| Node::mapping(vec![(key, text("x"))]);
    let twice = Node::mapping(vec![(text("a"), text("1")), (text("a"), text("2"))]);
    let directive = |value: &str| nest("sysctls", nest("$patch", text(value)));
    let mut beside = directive("delete");
    if let Some(Content::Mapping(entries)) = beside.child_mut(1).map(|node| &mut node.content) {
        entries.push((text("a"), text("b")));
    }
    let in_list = nest(
        "interfaces",
        list(vec![map(vec![
            ("interface", text("eth0")),
            ("$patch", text("delete")),
        ])]),
    );
    let shared = map(vec![
        ("a", anchored("d", nest("$patch", text("delete")))),
        ("b", alias("d")),
    ]);
    let cases = vec![
        (twice, Purpose::Base, "parse"),
        (key(list(vec![])), Purpose::Base, "parse"),
        (key(text("a|b")), Purpose::Base, "parse"),
        (
            key(Node::scalar("!!binary", "YQ==")),
            Purpose::Base,
            "parse",
        ),
        (nest("a", text("x\0y")), Purpose::Base, "parse"),
        (
            nest("a", Node::scalar("!vault", "x")),
            Purpose::Base,
            "local-tag",
        ),
        (
            nest("a", text("echo '!bwref x'")),
            Purpose::Base,
            "reserved-text",
        ),
        (
            list(vec![map(vec![("op", text("replace"))])]),
            Purpose::Fragment,
            "json-patch",
        ),
        (directive("Delete"), Purpose::Fragment, "patch-directive"),
        (directive("replace"), Purpose::Fragment, "patch-directive"),
        (directive("delete"), Purpose::Base, "patch-directive"),
        (beside, Purpose::Fragment, "patch-directive"),
        (in_list, Purpose::Fragment, "patch-directive"),
        (shared, Purpose::Fragment, "patch-directive"),
        (
            nest("a", reference("a/pass")),
            Purpose::Fragment,
            "undeclared",
        ),
    ];
    for (root, purpose, rule) in cases {
        assert_eq!(
            Bench::new(purpose, root).rule(Enforced).as_deref(),
            Some(rule)
        );
    }
    assert_eq!(
        Bench::new(Purpose::Fragment, directive("delete")).rule(Enforced),
        None
    );
    let document = map(vec![
        ("apiVersion", text("v1")),
        ("kind", text("K")),
        ("$patch", text("delete")),
    ]);
    assert_eq!(Bench::new(Purpose::Fragment, document).rule(Enforced), None);
}

#[test]
fn a_document_that_does_not_load_with_its_nodes_as_nulls_is_refused() {
    let root = map(vec![
        ("kind", text("HostnameConfig")),
        ("token", text("wren-token")),
    ]);
    let bench = Bench::new(Purpose::Base, root.clone()).marks(&["doc[0]/kind"]);
    assert_eq!(bench.rule(Enforced).as_deref(), Some("load-as-null"));
    assert_eq!(bench.rule(Without::rules(&[Rule::LoadsAsNull])), None);
    // A review names the mark at fault by its position, and no path.
    let review =
        Bench::new(Purpose::Review(SourceRole::Base), root).marks(&["doc[0]/token", "doc[0]/kind"]);
    let refusal = review.ingest(Enforced).err().expect("refused");
    assert_eq!(refusal.rule_name(), "load-as-null");
    assert_eq!(refusal.sites.len(), 1);
    assert_eq!(
        (refusal.sites[0].mark, &refusal.sites[0].path),
        (Some(1), &None)
    );
}
