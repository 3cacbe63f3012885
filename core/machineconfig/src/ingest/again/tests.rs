use super::*;
use crate::text::document::walk::tests::{list, map, text};

fn applied(base: Node, ran: Node, shows: Node) -> Node {
    let references = BTreeMap::new();
    let change = Change {
        references: &references,
    };
    let stream = |root: Node| Stream {
        documents: vec![root],
    };
    let result = change.documents(&stream(ran), &stream(shows), &stream(base));
    result.documents.into_iter().next().expect("a document")
}

fn says(one: &Node, other: &Node) -> bool {
    let references = BTreeMap::new();
    let change = Change {
        references: &references,
    };
    change.same(one, other)
}

#[test]
fn what_fragments_set_stays_out_of_the_base_and_what_changed_since_goes_in() {
    let image = |tag: &str| ("image", text(tag));
    let base = map(vec![image("v2"), ("mounts", list(vec![text("own")]))]);
    let with = |tag: &str, label: &str| {
        map(vec![
            image(tag),
            ("mounts", list(vec![text("own"), text("of a fragment")])),
            ("label", text(label)),
        ])
    };
    let upgraded = applied(base.clone(), with("v2", "a"), with("v4", "a"));
    let expected = map(vec![image("v4"), ("mounts", list(vec![text("own")]))]);
    assert!(says(&upgraded, &expected));
    let unchanged = applied(base.clone(), with("v2", "a"), with("v2", "a"));
    assert!(says(&unchanged, &base));
    let by_hand = applied(base, with("v2", "a"), with("v2", "b"));
    assert_eq!(by_hand.member("label").and_then(Node::text), Some("b"));
}

#[test]
fn what_a_fragment_deleted_is_gone_from_the_base_too() {
    let labels = |all: Vec<(&str, Node)>| map(vec![("labels", map(all)), ("a", text("1"))]);
    let base = labels(vec![("drop", text("x")), ("keep", text("y"))]);
    let left = labels(vec![("keep", text("y"))]);
    let again = applied(base, left.clone(), left.clone());
    assert!(says(&again, &left));
}

#[test]
fn list_entries_come_go_and_change_by_themselves() {
    let link = |name: &str, mtu: &str| map(vec![("interface", text(name)), ("mtu", text(mtu))]);
    let base = list(vec![link("eth0", "1500"), link("eth1", "1500")]);
    let ran = list(vec![
        link("eth0", "1500"),
        link("eth1", "1500"),
        link("wg0", "1420"),
    ]);
    let now = list(vec![
        link("eth0", "9000"),
        link("wg0", "1400"),
        link("eth2", "1500"),
    ]);
    let nest = |items: Node| map(vec![("links", items)]);
    let result = applied(nest(base), nest(ran), nest(now));
    let expected = list(vec![
        link("eth0", "9000"),
        link("wg0", "1400"),
        link("eth2", "1500"),
    ]);
    assert!(says(result.member("links").expect("links"), &expected));
}
