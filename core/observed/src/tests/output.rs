//! What the evaluator is given, and what is taken of its result.

use std::collections::BTreeMap;

use bronzeward_words::canonical::Digest;
use bronzeward_words::observed::{FailureCode, ValueKind};
use serde_json::{Value as Json, json};

use super::scene::rows;
use super::*;
use crate::output::{part, payload};
use crate::value::Value;

// covers-part: OBS-NRM-3 (a payload with a number beyond 2^53-1, or too deep, fails its input)
#[test]
fn a_payload_that_the_evaluator_would_change_fails_and_texts_in_it_do_not_count() {
    let failure =
        |json: &str| payload(&format!("{{\"read_at\": 1e99, \"payload\": {json}}}")).err();
    let nested = |depth| format!("{}{}", "[".repeat(depth), "]".repeat(depth));
    for fine in [
        "9007199254740991",
        "-9007199254740991",
        "1e-400",
        r#""\" 1e99 \\""#,
        &nested(64),
    ] {
        assert_eq!(failure(fine), None, "{fine}");
    }
    for number in [
        "9007199254740992",
        "-9007199254740992",
        "1E+16",
        r#"["\\", 1e99]"#,
    ] {
        assert_eq!(failure(number), Some(FailureCode::InputNumber), "{number}");
    }
    assert_eq!(failure(&nested(65)), Some(FailureCode::InputDepth));
    assert_eq!(payload("\u{feff}{\"payload\": [4.0 ]}"), Ok("[4.0 ]"));
}

// covers-part: OBS-NRM-3 (rows, keys and numbers of a result fail their collection, each by its code)
#[test]
fn each_fault_of_a_collection_has_its_code() {
    use FailureCode::{Key, Number, Row};
    let good = json!({"key": "a", "name": "A", "values": {"n": 9_007_199_254_740_991_i64}});
    assert_eq!(rows(json!([good])).unwrap()["a"].name.as_deref(), Some("A"));
    assert_eq!(rows(json!([])), Ok(BTreeMap::new()));
    assert_eq!(rows(json!({})), Err(Row));
    for (row, code) in [
        (json!(["b", "B", {}]), Row),
        (json!({"key": "b"}), Row),
        (json!({"key": "b", "values": []}), Row),
        (json!({"key": "b", "values": {}, "more": 1}), Row),
        (json!({"key": "b", "name": 4, "values": {}}), Row),
        (json!({"values": {}}), Key),
        (json!({"key": "a", "values": {}}), Key),
        (json!({"key": " ", "values": {}}), Key),
        (json!({"key": 4, "values": {}}), Key),
        (json!({"key": "b\0", "values": {}}), Key),
        (json!({"key": "b".repeat(2049), "values": {}}), Key),
        (
            json!({"key": "b", "values": {"n": [-9_007_199_254_740_992_i64]}}),
            Number,
        ),
    ] {
        assert_eq!(rows(json!([good, row])), Err(code), "{row}");
    }
}

fn typed(rules: Without, kind: Option<ValueKind>, written: &str) -> Result<String, FailureCode> {
    let types = BTreeMap::from_iter(kind.map(|kind| ("v".to_owned(), kind)));
    let json = format!(
        r#"[{{"key": "a", "values": {{"v": {written}}}}}, {{"key": "b", "values": {{}}}}]"#
    );
    let rows = part(&rules, Some(&types), &json)?;
    assert!(
        rows["b"].values.is_empty(),
        "every type admits an absent value"
    );
    Ok(rows["a"].values["v"].json().unwrap().to_string())
}

// covers: OBS-NRM-4 (whole numbers are integers unless declared floats; nothing is converted; null is a value)
#[test]
fn a_value_keeps_its_type_and_nothing_is_converted() {
    use ValueKind::{Array, Boolean, Float, Integer, Null, Object, String};
    for (kind, written, kept) in [
        (None, "4.0", "4"),
        (None, "[4e0, 4.5]", "[4,4.5]"),
        (None, "null", "null"),
        (Some(Integer), "4.0", "4"),
        (Some(Float), "4", "4.0"),
        (Some(Null), "null", "null"),
        (Some(Object), r#"{"b": 1, "a": 2}"#, r#"{"a":2,"b":1}"#),
    ] {
        assert_eq!(typed(ALL, kind, written).as_deref(), Ok(kept));
    }
    let nulls = [Boolean, Integer, Float, String, Array, Object].map(|kind| (kind, "null"));
    let others = [
        (Integer, "\"4\""),
        (Integer, "4.5"),
        (Float, "\"4\""),
        (String, "4"),
        (Null, "0"),
    ];
    for (kind, written) in others.into_iter().chain(nulls) {
        assert_eq!(typed(ALL, Some(kind), written), Err(FailureCode::Type));
        assert_eq!(
            typed(without(Rule::TypesAgree), Some(kind), written).as_deref(),
            Ok(written)
        );
    }
}

// covers: OBS-SEC-2 (what looks like a secret or is named as one is withheld; its neighbours and its hash are kept)
#[test]
fn a_secret_is_withheld_by_its_looks_or_its_name_and_what_is_beside_it_stays() {
    let mut cases: Vec<(&str, Json)> = Vec::new();
    for secret in secrets() {
        cases.extend(
            [json!(secret), json!([{"a": secret}]), json!({secret: 1})].map(|it| ("v", it)),
        );
    }
    cases.push((
        "v",
        json!(format!("Authorization: Bearer {}", secrets()[3])),
    ));
    cases.push(("v", json!({"a": {"Secret": "lark"}})));
    let names =
        "password PASSWD secret Token private_key privateKey user-data kubeconfig talos_config";
    for name in names.split(' ') {
        cases.extend([json!("lark"), json!(["lark"]), json!({"a": 1})].map(|it| (name, it)));
    }
    for (name, secret) in cases {
        let hash = Digest::of(secret.to_string().as_bytes()).hex();
        let json = json!([{"key": "a", "values": {name: secret, "size": "small", "hash": hash}}]);
        let values = |rules| {
            part(&rules, None, &json.to_string()).unwrap()["a"]
                .values
                .clone()
        };
        let kept = values(ALL);
        assert_eq!(kept[name], Value::Withheld, "{name}: {secret}");
        assert_eq!(
            json!([kept["size"].json(), kept["hash"].json()]),
            json!(["small", hash])
        );
        assert_eq!(
            values(without(Rule::NoSecretInRow))[name].json(),
            Some(&secret)
        );
    }
}

#[test]
fn a_secret_as_a_key_fails_its_collection_and_as_a_name_is_left_out() {
    for secret in secrets() {
        assert_eq!(
            rows(json!([{"key": secret, "values": {}}])),
            Err(FailureCode::Key)
        );
        let named = rows(json!([{"key": "a", "name": secret, "values": {}}]));
        assert_eq!(named.unwrap()["a"].name, None);
    }
}

#[test]
fn what_only_resembles_a_secret_is_kept() {
    let values = json!({
        "token": 4, "secret": true, "password": null, "token_count": "4",
        "host": "worker.0123456789abcdef.example.test", "dns": "k8s.abcdefghijklmnopqrstuvwx.test",
        "certificate": "-----BEGIN CERTIFICATE-----\nMIIB", "id": "8f0c6f8e-3c1b-4e57-9a54-0d6a1f6f2b11",
    });
    let kept = rows(json!([{"key": "a", "values": values}])).unwrap();
    for (name, value) in &kept["a"].values {
        assert_eq!(value.json(), values.get(name), "{name}");
    }
}

#[test]
fn a_member_that_the_json_library_would_read_as_something_else_fails_its_collection() {
    let row = |size: &str| format!(r#"[{{"key": "k", "values": {{"size": {size}}}}}]"#);
    for name in ["$serde_json", "\\u0024serde_json", "$serde\\u005fjson"] {
        let size = format!(r#"{{"{name}::private::RawValue" : "\"large\""}}"#);
        assert_eq!(part(&ALL, None, &row(&size)), Err(FailureCode::Row));
        assert!(payload(&format!("{{\"payload\": {size}}}")).is_ok());
    }
    assert!(part(&ALL, None, &row(r#""$serde_json::private::RawValue""#)).is_ok());
}

#[test]
fn whole_numbers_inside_a_value_are_integers_on_both_sides() {
    assert_eq!(
        Value::present(json!([1.0, 2.5])),
        Value::Present(json!([1, 2.5]))
    );
    assert_eq!(Value::present(json!(1.0)).kind(), ValueKind::Float);
}

#[test]
fn a_host_name_with_the_first_letters_of_a_web_token_inside_is_no_secret() {
    assert!(!crate::secret::holds_secret("v1.keyJar.example.com"));
}
