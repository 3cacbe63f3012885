//! Inputs on their way in: what is refused where, and which bodies are the same.

use proptest::prelude::*;
use serde_json::{Value, json};

use crate::SentInput;

const SUBMISSION: &str = "8f0c6f8e-3c1b-4e57-9a54-0d6a1f6f2b11";

fn with(payload: &str) -> String {
    format!(
        r#"{{"version":1,"producer":"cloud:actions/inventory.toml","submission_id":"{SUBMISSION}",
        "payload":{payload},"read_at":1796119200,"collections":{{"server":{{"coverage":"complete"}}}}}}"#
    )
}

fn canonical(body: &str) -> String {
    SentInput::read(body.into()).unwrap().canonical
}

fn refused(body: impl Into<Vec<u8>>) -> String {
    let error = SentInput::read(body.into()).err().unwrap();
    format!("{} {}", error.pointer, error.rule)
}

// covers-part: OBS-INP-4 (each malformed input is refused with its place and rule)
#[test]
fn a_malformed_envelope_is_refused_with_its_place() {
    let collections = r#"{"server":{"coverage":"complete"}}"#;
    for (old, new, expected) in [
        (r#""version":1"#, r#""version":2"#, "/version number-range"),
        (
            r#""version":1"#,
            r#""version":1,"hunter2":1"#,
            " unknown-member",
        ),
        (
            r#""version":1"#,
            r#""version":1,"version":1"#,
            "/version repeated-member",
        ),
        (
            r#""complete""#,
            r#""complete","hunter2":1"#,
            "/collections/* unknown-member",
        ),
        (
            "complete",
            "hunter2",
            "/collections/*/coverage not-of-the-enumeration",
        ),
        (collections, "{}", "/collections no-collection"),
        ("server", " ", "/collections/* collection-name-form"),
        (SUBMISSION, "hunter2", "/submission_id uuid-form"),
        ("1796119200", "1796119200.5", "/read_at not-a-whole-number"),
        ("1796119200", "-1", "/read_at number-range"),
        (r#""payload":7,"#, "", "/payload missing-member"),
        (
            r#""payload":7"#,
            r#""payload":7,"payload":7"#,
            "/payload repeated-member",
        ),
        ("cloud:", r"\u0000", "/producer nul"),
    ] {
        assert_eq!(refused(with("7").replace(old, new)), expected);
    }
    assert_eq!(refused(""), " body-missing");
    assert_eq!(refused(r#"["payload",1]"#), " wrong-type");
    assert_eq!(refused(with("7") + "7"), " malformed-json");
}

// covers-part: OBS-INP-4 (a member that is repeated deep in the payload is refused)
#[test]
fn a_malformed_payload_is_refused_with_a_place_that_has_none_of_its_names() {
    for (payload, expected) in [
        (
            r#"{"name":[1,{"title":1,"b":2,"title":1}]}"#,
            "/payload/*/1/* repeated-member",
        ),
        (r#"{"a":1,"\u0061":2}"#, "/payload/* repeated-member"),
        (r#"{"name":["\u0000"]}"#, "/payload/*/0 nul"),
        (r#""\ud800""#, "/payload lone-surrogate"),
        (r#"{"name":[1,tru]}"#, "/payload/*/1 malformed-json"),
        (r#"{"name":01}"#, "/payload/* malformed-json"),
    ] {
        assert_eq!(refused(with(payload)), expected);
    }
    let mut latin = with(r#"{"name":"?"}"#).into_bytes();
    *latin.iter_mut().find(|byte| **byte == b'?').unwrap() = 0xe9;
    assert_eq!(refused(latin), "/payload/* not-utf8");
    let deep = format!(r#"{}{{"a":1,"a":1}}{}"#, "[".repeat(9000), "]".repeat(9000));
    let place = "/0".repeat(64);
    assert_eq!(
        refused(with(&deep)),
        format!("/payload{place} repeated-member")
    );
}

#[test]
fn a_payload_of_any_depth_and_with_any_number_is_taken() {
    let arrays = "[".repeat(500_000) + &"]".repeat(500_000);
    let objects = r#"{"a":"#.repeat(150_000) + "1" + &"}".repeat(150_000);
    let numbers = "[9007199254740993,1e999,-1e-999,1e99999999999999999999]";
    for payload in [&arrays, &objects, numbers, "null"] {
        assert!(canonical(&with(payload)).ends_with(payload));
    }
}

// covers-part: OBS-INP-2 (order, spaces and the spelling of numbers are no other content)
#[test]
fn spellings_of_one_content_have_one_canonical_form_and_other_content_has_another() {
    let alike: &[&[&str]] = &[
        &["4", "4.0", "4e0", "0.4E+1", "400e-2"],
        &["40", "4e1", "40.00"],
        &["0", "-0", "0.0", "0e7"],
        &["-0.04", "-4e-2"],
        &["9007199254740992"],
        &["9007199254740993"],
        &[r#""4""#, r#""\u0034""#],
        &[r#""é/\"""#, r#""\u00e9\/\u0022""#],
        &[
            r#"{"a":[1,2],"b":{}}"#,
            "{ \"b\" : { },\r\n\"a\": [1.0, 2] }",
        ],
        &[r#"{"a":[2,1],"b":{}}"#],
        &[r#"{"a":[12],"b":{}}"#],
        &[r#"{"a":[1,2],"b":[]}"#],
    ];
    let mut seen = Vec::new();
    for spellings in alike {
        let first = canonical(&with(spellings[0]));
        for other in *spellings {
            assert_eq!(canonical(&with(other)), first, "{other}");
        }
        assert!(!seen.contains(&first), "{first}");
        seen.push(first);
    }
    let body = with("4");
    let upper = body.replace(SUBMISSION, &SUBMISSION.to_uppercase());
    for same in [
        format!("\u{feff}{body}\r\n"),
        body.replace(":1,", ":1.0,"),
        upper,
    ] {
        assert_eq!(canonical(&same), seen[0]);
        assert_eq!(SentInput::read(same.clone().into()).unwrap().body, same);
    }
    for (old, new) in [("1796119200", "1796119201"), ("complete", "partial")] {
        assert_ne!(canonical(&body.replace(old, new)), seen[0]);
    }
}

fn any_json() -> impl Strategy<Value = Value> {
    let text = "[^\\x00]{0,4}";
    let plain = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        (-2000..2000_i32).prop_map(|eighths| json!(f64::from(eighths) / 8.0)),
        text.prop_map(Value::from),
    ];
    plain.prop_recursive(4, 32, 4, move |part| {
        prop_oneof![
            prop::collection::vec(part.clone(), 0..4).prop_map(Value::from),
            prop::collection::btree_map(text, part, 0..4).prop_map(Value::from_iter),
        ]
    })
}

fn floats(value: Value) -> Value {
    match value {
        Value::Number(number) => json!(number.as_f64()),
        Value::Array(items) => items.into_iter().map(floats).collect(),
        Value::Object(members) => members.into_iter().map(|(k, v)| (k, floats(v))).collect(),
        other => other,
    }
}

proptest! {
    #[test]
    fn the_canonical_form_says_all_that_the_payload_says(payload in any_json()) {
        let form = canonical(&with(&format!("{payload:#}")));
        let (_, written) = form.split_once(r#""payload":null}"#).unwrap();
        prop_assert_eq!(floats(serde_json::from_str(written).unwrap()), payload);
    }
}
