//! Texts, folders and comments, without a server.

use std::collections::BTreeMap;

use bronzeward_words::id::MachineId;
use serde_json::{Value, json};

use super::comment::Comment;
use super::manifest::Manifest;
use super::{files, yaml};

fn read(files: &[(&str, &[u8])]) -> Result<super::Folder, String> {
    let root = tempfile::tempdir().unwrap();
    for (name, bytes) in [("bronzeward.yaml", &b"cluster: prod"[..])]
        .iter()
        .chain(files)
    {
        let file = root.path().join(name);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, bytes).unwrap();
    }
    files::read(root.path()).map_err(|failure| failure.why)
}

#[test]
fn texts_are_equal_by_what_they_mean_and_are_written_so() {
    for (one, other, equal) in [
        (
            "a: x\nb: [1, 2]",
            "--- # why\n\"b\":\n- 1\n- 2\na: 'x'\n---\n",
            true,
        ),
        (
            "a: &m {k: v}\nb: {<<: *m, l: w}",
            "a: {k: v}\nb: {k: v, l: w}",
            true,
        ),
        ("a: |\n  x\n  y\n", "a: \"x\\ny\\n\"", true),
        ("a: [\n  x,\n  y\n]", "a: [x, y]", true),
        ("a: |\n  x", "a: x", true),
        ("a: |\n  x\n  ", "a: \"x\\n\"", true),
        ("a: |\n  x\n# end", "a: \"x\\n\"\n...\n", true),
        ("a: |\n", "a: ''", true),
        ("a:", "a: null", true),
        ("a: !!str 1", "a: '1'", true),
        ("a: 10.0.0.1", "a: '10.0.0.1'", true),
        ("a: 1", "a: '1'", false),
        ("a: true", "a: 'true'", false),
        ("a: 1.10", "a: 1.1", false),
        ("a: !bwref x", "a: x", false),
        ("a: [x, {y: [[z]]}]", "a: [{y: [[z]]}, x]", false),
        ("a: []", "a: {}", false),
    ] {
        let parsed = [one, other].map(|text| yaml::parse(text).unwrap());
        assert_eq!(parsed[0] == parsed[1], equal, "{one}");
        for documents in parsed {
            assert!(
                yaml::parse(&documents[0].written()).unwrap() == documents,
                "{one}"
            );
        }
    }
}

#[test]
fn a_folder_is_read_as_editors_save_it() {
    let text = "a: |\n  é\n---\nkind: B\n";
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let wide = Vec::from_iter(windows.encode_utf16().flat_map(u16::to_le_bytes));
    let folder = read(&[
        ("fragments/role/a.yml", windows.as_bytes()),
        ("fragments/site/b.YAML", &wide),
        ("fragments/role/a.yml~", b"["),
        ("fragments/role/.a.yml.swp", b"\0"),
        ("fragments/role/#a.yml#", b"["),
        ("fragments/role/a.yml.orig", b"["),
        ("fragments/.DS_Store", b"\0"),
        ("fragments/README.md", b"["),
    ])
    .unwrap();
    assert_eq!(
        Vec::from_iter(folder.fragments.values().map(|one| &one.text)),
        [text, text]
    );
}

#[test]
fn a_fault_in_a_folder_is_named_by_place_and_rule_and_never_by_its_value() {
    let (fragment, deep) = ("fragments/role/a.yaml", "- ".repeat(200));
    let doubled = (1..30).fold("k0: &k0 heron\n".to_owned(), |text, n| {
        format!("{text}k{n}: &k{n} [*k{0}, *k{0}]\n", n - 1)
    });
    for (file, text, said) in [
        (fragment, "a: b\nc: heron: d", "a.yaml:2: this is not YAML"),
        (
            fragment,
            "a: heron\na: heron",
            "a.yaml:2: this key stands twice",
        ),
        (fragment, "a: b\n\0c: heron", "a.yaml:2: this is no text"),
        (fragment, "- op: heron", "a.yaml:1: a list patch"),
        (fragment, "# heron", "it sets nothing"),
        (fragment, &deep, "nested too deeply"),
        (fragment, &doubled, "aliases make the text too large"),
        ("fragments/roles/a.yaml", "a: b", "the folder of its layer"),
        ("fragments/role/a.yaml.txt", "a: b", "is NAME.yaml"),
        ("fragments/role/b.yml", "a: b", "has the same name"),
        ("bronzeward.yml", "cluster: prod", "keep one"),
        ("bronzeward.yaml", "profiles:", "`cluster` is missing"),
        (
            "bronzeward.yaml",
            "cluster: prod\nheron: x",
            ":2: the keys here are",
        ),
        (
            "bronzeward.yaml",
            "cluster: prod\nprofiles:\n  p: heron",
            ":3: a list belongs here",
        ),
    ] {
        let why = read(&[("fragments/site/b.yaml", b"a: b"), (file, text.as_bytes())])
            .err()
            .unwrap();
        assert!(why.contains(said) && !why.contains("heron"), "{why}");
    }
}

#[test]
fn a_manifest_reads_back_and_keeps_its_comments_when_declarations_change() {
    let of = |text: &str| Manifest::read(&yaml::parse(text).unwrap()[0]).unwrap();
    let old = "cluster: 'a: b' # ours\nfragments:\n  f:\n    notSecret: ['a.b[0]'] # a demo\n    \
        references: {x/y: {kind: string, version: 2, encoding: base64}}\n    \
        embedded: {'doc[0]/a': json}\n# racks\nprofiles: {'null': [007]}\nmachines: {m: {profiles: [p]}}\n";
    let mut manifest = of(old);
    assert!(of(&manifest.written()) == manifest);
    assert_eq!(manifest.written_over(old), old);
    manifest.declare(
        &"g".parse().unwrap(),
        manifest.declared(&"f".parse().unwrap()),
    );
    let new = manifest.written_over(old);
    assert!(
        of(&new) == manifest
            && new.contains("# ours")
            && new.contains("# a demo")
            && new.contains("# racks"),
        "{new}"
    );
}

fn label(key: &str, now: &str) -> Value {
    json!({"path": format!("doc[0]/machine/nodeLabels/{key}"), "document": "v1alpha1", "now": now, "effect": "live"})
}

fn comment(machines: u128, changes: impl Fn(u128) -> Vec<Value>) -> String {
    let numbers = BTreeMap::from_iter((0..machines).map(|n| (MachineId::from_bits(n), n)));
    let machines = numbers
        .iter()
        .map(|(id, n)| json!({"machine": id, "changes": changes(*n), "withheld": false}));
    let result =
        serde_json::from_value(json!({"machines": Vec::from_iter(machines), "leftOut": []}))
            .unwrap();
    Comment::of_preview(
        "prod",
        &result,
        |id| format!("worker-{:03}", numbers[&id]),
        Vec::new(),
    )
    .markdown()
}

// covers: OPS-CLI-19 (the comment has its summary first and equal changes once, is folded above 12 lines, and holds 200 machines in under 60,000 characters)
#[test]
fn the_comment_for_200_machines_says_a_shared_change_once_and_counts_what_has_no_room() {
    let text = comment(200, |n| {
        vec![
            label("own", &format!("{n}{}\n", "é`".repeat(400)).repeat(3)),
            label("shared", "```"),
        ]
    });
    assert!(
        text.starts_with("**prod: 201 changes on 200 of 200 machines; no reboot, no restart**\n")
    );
    assert!(
        text.contains("\n````diff\n@@ 200 machines: worker-000, ") && text.contains("\n````\n")
    );
    assert_eq!(text.matches("nodeLabels.shared").count(), 1);
    assert!((50_000..60_000).contains(&text.chars().count()));
    let shown = text.matches("nodeLabels.own").count();
    assert!(text.contains(&format!(
        "</details>\n\n{} changes did not fit",
        200 - shown
    )));
    // The machines and the field have a line each.
    for (lines, folded) in [(12, false), (13, true)] {
        let text = comment(200, |_| vec![label("a", &vec!["b"; lines - 2].join("\n"))]);
        assert_eq!(text.contains("<details>"), folded, "{text}");
    }
}
