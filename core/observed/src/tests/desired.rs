//! A machine's properties, from the tree of its review to what a subscriber asks for.

use bronzeward_machineconfig::redact::values::documents;
use bronzeward_machineconfig::text::document::{Node, Stream};
use bronzeward_words::talos::MachineType;
use serde_json::{Value as Json, json};

use super::*;
use crate::desired::{kept, properties, wanted};

/// A text that begins with a tag, as `!!int 0x10`, is a scalar of that tag.
fn node(json: &Json) -> Node {
    match json {
        Json::Array(items) => Node::sequence(items.iter().map(node).collect()),
        Json::Object(members) => {
            let entries = members
                .iter()
                .map(|(key, to)| (Node::string(key), node(to)));
            Node::mapping(entries.collect())
        }
        _ => match json.as_str().unwrap().split_once(' ') {
            Some((tag, text)) if tag.starts_with("!!") => Node::scalar(tag, text),
            _ => Node::string(json.as_str().unwrap()),
        },
    }
}

fn stored(review: &Json) -> String {
    let roots = review.as_array().unwrap().iter().map(node).collect();
    kept(
        &documents(&Stream { documents: roots }),
        MachineType::Worker,
        "1.34.1",
    )
}

fn property(review: &Json, name: &str) -> Option<Json> {
    let stored = serde_json::from_str(&stored(review)).unwrap();
    properties(&stored, &[name.to_owned()].into()).remove(name)
}

#[test]
fn scalars_have_the_type_that_yaml_gives_them() {
    for (written, expected) in [
        ("4", Some(json!("4"))),
        ("!!int 0o644", Some(json!(420))),
        (
            "!!int -9007199254740993",
            Some(json!(-9_007_199_254_740_993_i64)),
        ),
        ("!!int 18446744073709551615", Some(json!(u64::MAX))),
        ("!!int 18446744073709551616", None),
        ("!!float 4.0", Some(json!(4.0))),
        ("!!float .inf", None),
        ("!!bool True", Some(json!(true))),
        ("!!null ~", Some(Json::Null)),
        ("!!timestamp 2026-01-01", Some(json!("2026-01-01"))),
    ] {
        assert_eq!(
            property(&json!([{"a": written}]), "doc[0]/a"),
            expected,
            "{written}"
        );
    }
}

// covers-part: OBS-CMP-5 (nothing that redaction touched is a property, nor what stands around it)
#[test]
fn what_redaction_touched_is_no_property_and_nothing_around_it_passes_for_whole() {
    let review = json!([{
        "token": "<redacted:schema>",
        "url": "https://lark:<redacted:value>@example.test",
        "embedded": "{\"lark\":\"\\u003credacted:lark/pass@1\\u003e\"}",
        "list": ["<redacted:lark/pass@1>", "second"],
        "keys": {"<redacted:lark/map@1#0>": "lark", "plain": "yes"},
        "whole": {"a/b": ["x"]},
    }]);
    for hidden in [
        "",
        "/token",
        "/url",
        "/embedded",
        "/list",
        "/list/0",
        "/keys",
        "/keys/<redacted>",
    ] {
        assert_eq!(
            property(&review, &format!("doc[0]{hidden}")),
            None,
            "{hidden}"
        );
    }
    assert_eq!(property(&review, "doc[0]/list/1"), Some(json!("second")));
    assert_eq!(property(&review, "doc[0]/keys/plain"), Some(json!("yes")));
    assert_eq!(property(&review, "doc[0]/whole/a~1b"), Some(json!(["x"])));
    assert!(!stored(&review).contains("lark"));
}

#[test]
fn a_document_is_named_by_its_number_or_by_a_kind_that_only_it_has() {
    let volume = |name| json!({"kind": "VolumeConfig", "name": name});
    let review =
        json!([{"machine": {}}, volume("a"), volume("b"), {"kind": "TimeConfig", "name": "c"}]);
    assert_eq!(property(&review, "doc[2]/name"), Some(json!("b")));
    assert_eq!(property(&review, "doc[TimeConfig]/name"), Some(json!("c")));
    for none in ["doc[VolumeConfig]/name", "doc[Other]/name", "doc[4]/name"] {
        assert_eq!(property(&review, none), None, "{none}");
    }
}

#[test]
fn a_machines_name_is_its_hostname_from_either_place() {
    let main = |hostname| json!({"machine": {"network": {"hostname": hostname}}});
    let own = |key: &str, value| json!({"kind": "HostnameConfig", key: value});
    let name = |review: Json| property(&review, "name");
    assert_eq!(
        name(json!([own("auto", "off"), main("a")])),
        Some(json!("a"))
    );
    assert_eq!(name(json!([{}, own("hostname", "b")])), Some(json!("b")));
    assert_eq!(name(json!([main("<redacted:value>")])), None);
    assert_eq!(name(json!([main("")])), None);
    assert_eq!(property(&json!([]), "machine_type"), Some(json!("worker")));
    assert_eq!(
        property(&json!([]), "kubernetes_version"),
        Some(json!("1.34.1"))
    );
}

#[test]
fn every_path_that_a_subscriber_selects_matches_or_compares_by_is_wanted() {
    let followed = "{ or = [{ property = \"machine.doc[1]/a.b\", exists = true }] }, { property";
    let modules = example()
        .replacing(RESIZE_FILE, "{ property", followed)
        .replacing(RESIZE_FILE, "smbios_uuid", "doc[HostnameConfig]/hostname")
        .modules();
    let expected = [SIZE, "doc[1]/a.b", "doc[HostnameConfig]/hostname"];
    assert_eq!(Vec::from_iter(wanted(&modules)), expected);
}
