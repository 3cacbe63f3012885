use super::*;
use crate::text::document::walk::tests::{list, map, text};
use bronzeward_without::Without;
use bronzeward_words::rules::Enforced;

fn stream(root: Node) -> Stream {
    Stream {
        documents: vec![root],
    }
}

fn shown(base: Node, output: Node) -> String {
    let side = base_side(Enforced, &stream(base), &stream(output));
    let mut all = Vec::new();
    walk::every(&side.documents[0], &mut |visit| {
        all.extend(visit.node.text().map(str::to_owned));
    });
    all.join(" ")
}

const TOKEN: &str = "<redacted:t@1>";

#[test]
fn what_became_a_reference_is_hidden_wherever_it_stood() {
    let base = map(vec![
        ("wipe", Node::scalar("!!bool", "false")),
        ("disk", text("sda")),
    ]);
    let output = map(vec![("wipe", text(TOKEN)), ("disk", text("sdb"))]);
    assert_eq!(shown(base, output), "wipe <redacted:paired> disk sda");

    let renamed = shown(
        map(vec![("old", text("hunter")), ("same", text("a"))]),
        map(vec![("new", text(TOKEN)), ("same", text("b"))]),
    );
    assert_eq!(renamed, "old <redacted:paired> same a", "a renamed key");

    let entries = shown(
        map(vec![(
            "list",
            list(vec![text("a"), text("hunter"), text("b")]),
        )]),
        map(vec![(
            "list",
            list(vec![text("x"), text("a"), text(TOKEN), text("b")]),
        )]),
    );
    assert_eq!(entries, "list a <redacted:paired> b", "a list that moved");

    let block = shown(
        map(vec![("block", map(vec![("user", text("hunter"))]))]),
        map(vec![(
            "block",
            map(vec![("<redacted:t@1#0>", text("<redacted:t@1#0>"))]),
        )]),
    );
    assert_eq!(
        block, "block <redacted:paired> <redacted:paired>",
        "a block"
    );

    let host = |name: &str, password: &str| {
        map(vec![(
            name,
            map(vec![("user", text("u")), ("password", text(password))]),
        )])
    };
    let nested = shown(host("a.test", "hunter"), host("b.test", TOKEN));
    assert_eq!(nested, "a.test user u password <redacted:paired>");
}

#[test]
fn a_value_that_moved_to_another_block_is_hidden_by_its_name() {
    let one = |proxy: &str| map(vec![("proxy", text(proxy)), ("a", text("b"))]);
    let base = map(vec![("env", one("hunter"))]);
    let output = map(vec![("environment", map(vec![("x", one(TOKEN))]))]);
    assert_eq!(shown(base, output), "env proxy <redacted:paired> a b");
}

#[test]
fn all_else_that_is_old_is_shown_beside_a_new_reference() {
    let base = map(vec![
        ("sysctls", map(vec![("a", text("1")), ("b", text("2"))])),
        ("labels", map(vec![("gone", text("x"))])),
        ("hosts", list(vec![text("one"), text("two")])),
        ("token", text("<redacted:old@1>")),
    ]);
    let output = map(vec![
        ("sysctls", map(vec![("b", text("3"))])),
        ("hosts", list(vec![text("two")])),
        ("token", text(TOKEN)),
        ("auth", map(vec![("password", text("<redacted:p@1>"))])),
    ]);
    let all = "sysctls a 1 b 2 labels gone x hosts one two token <redacted:old@1>";
    assert_eq!(shown(base, output), all);
}

#[test]
fn of_a_long_text_the_line_is_hidden_that_gave_way_to_a_reference() {
    let base = map(vec![(
        "content",
        text("user = a\n  password = hunter\nport = 1\n"),
    )]);
    let now = "user = b\n  password = <redacted:t@1>\nport = 2\n";
    let side = shown(base, map(vec![("content", text(now))]));
    assert_eq!(side, "content user = a\n  <redacted:paired>\nport = 1\n");
    let base = map(vec![("content", text("key hunter\nport = 1\n"))]);
    let now = "password = <redacted:t@1>\nport = 1\n";
    let side = shown(base, map(vec![("content", text(now))]));
    assert_eq!(side, "content <redacted:paired>\nport = 1\n");
}

// covers: IC-RED-3 (a value that became a secret is hidden on the older side of a diff too)
// covers: OPS-API-3 (a plan shows old values beside new ones, but none that became a secret)
#[test]
fn old_values_are_seen_but_one_that_became_secret_and_without_the_rule_it_is_read_off() {
    let base = map(vec![
        ("wipe", Node::scalar("!!bool", "false")),
        ("disk", text("sda")),
    ]);
    let output = map(vec![("wipe", text(TOKEN)), ("disk", text("sdb"))]);
    let side = shown(base.clone(), output.clone());
    assert_eq!(side, "wipe <redacted:paired> disk sda");
    let dropped = base_side(
        Without::rules(&[Rule::PairedBase]),
        &stream(base),
        &stream(output),
    );
    let wipe = dropped.documents[0].at(&[1]).and_then(Node::text);
    assert_eq!(wipe, Some("false"));
}
