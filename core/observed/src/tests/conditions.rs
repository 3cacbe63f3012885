//! Which vertices the conditions of `match_on` select.

use serde_json::{Value as Json, json};

use super::scene::vertex;
use super::*;
use crate::vertex::{Vertices, select};

/// The names of the vertices of a type that the conditions select.
fn selected(all: &Vertices, kind: &str, conditions: &str) -> String {
    let modules = example()
        .with("cloud/assets/lb.csv", "name")
        .replacing(RESIZE_FILE, "\"machine\"", &format!("{kind:?}"))
        .replacing(
            RESIZE_FILE,
            "{ property = \"cluster\", value = \"prod\" }",
            conditions,
        )
        .modules();
    let found = select(&modules.subscribers[RESIZE], all).into_iter();
    let names: Vec<&str> = found.map(|vertex| &*vertex.subject.name).collect();
    names.join(" ")
}

fn vertices(types: Json) -> Vertices {
    let types = types.as_object().unwrap().iter();
    let each = types.map(|(kind, all)| {
        let all = all.as_array().unwrap().iter();
        (
            kind.clone(),
            all.map(|one| vertex(kind, one.clone())).collect(),
        )
    });
    each.collect()
}

// covers-part: OBS-DEF-5 (each operator of match_on selects the same from every type of vertex)
#[test]
fn each_operator_selects_what_it_says_from_each_type_and_from_no_other() {
    let some = json!([
        {"name": "text", "p": "eu-4"}, {"name": "digit", "p": "4"}, {"name": "four", "p": 4},
        {"name": "float", "p": 4.0}, {"name": "big", "p": 9_007_199_254_740_993_i64},
        {"name": "list", "p": ["eu", 4]}, {"name": "blank", "p": ""}, {"name": "null", "p": null},
        {"name": "absent"},
    ]);
    let all = vertices(json!({"machine": some, "cluster": some, "lb": some}));
    for (operator, expected) in [
        ("value = 4", "four"),
        ("value = 4.0", "float"),
        ("value = \"4\"", "digit"),
        ("value = [\"eu\", 4]", "list"),
        ("not = 4", "text digit float big list blank null absent"),
        ("contains = \"eu\"", "text list"),
        ("contains = \"4\"", "text digit"),
        ("contains = 4", "list"),
        (
            "excludes = \"eu\"",
            "digit four float big blank null absent",
        ),
        ("exists = true", "text digit four float big list blank null"),
        ("exists = false", "absent"),
        ("empty = true", "blank null absent"),
        ("empty = false", "text digit four float big list"),
        ("greater = 3.5", "four float big"),
        ("greater = 4", "big"),
        ("greater = 9007199254740992", "big"),
        ("lower = 5", "four float"),
        ("lower = 4", ""),
        ("lower = \"eu-10\"", "text digit blank"),
        ("regexp = '\\d$'", "text digit"),
        ("regexp = '^4'", "digit"),
    ] {
        for kind in all.keys() {
            let condition = format!("{{ property = \"p\", {operator} }}");
            assert_eq!(selected(&all, kind, &condition), expected, "{operator}");
        }
    }
}

#[test]
fn all_conditions_must_hold_and_of_those_in_or_one() {
    let all = vertices(json!({"lb": [
        {"name": "a", "x": 1, "y": 1}, {"name": "b", "x": 1, "y": 2},
        {"name": "c", "x": 1, "y": 3}, {"name": "d", "x": 2, "y": 1},
    ]}));
    let is = |property, value| format!("{{ property = \"{property}\", value = {value} }}");
    assert_eq!(selected(&all, "lb", ""), "a b c d");
    let either = format!(
        "{}, {{ or = [{}, {}] }}",
        is("x", 1),
        is("y", 1),
        is("y", 3)
    );
    assert_eq!(selected(&all, "lb", &either), "a c");
    let groups = format!(
        "{{ or = [[{}, {}], {}] }}",
        is("x", 1),
        is("y", 1),
        is("y", 2)
    );
    assert_eq!(selected(&all, "lb", &groups), "a b");
}

// covers-part: OBS-DEF-5 (a condition follows a property that names a vertex)
#[test]
fn a_condition_follows_a_property_to_the_one_vertex_that_it_names() {
    let all = vertices(json!({
        "cluster": [{"name": "prod", "contract": "v1.13"}, {"name": "test", "contract": "v1.9"}],
        "machine": [
            {"name": "a", "cluster": "prod", SIZE: "large"}, {"name": "b", "cluster": "test"},
            {"name": "c", "cluster": "gone"},
            {"id": "d1", "name": "d", "cluster": "prod"}, {"id": "d2", "name": "d", "cluster": "test"},
        ],
        "lb": [
            {"name": "to-a", "machine": "a"}, {"name": "to-either", "machine": "d"},
            {"name": "by-id", "machine": "d1"}, {"name": "own", "machine.cluster.contract": "v1.13"},
        ],
    }));
    let ask = |kind, property, operator| {
        selected(
            &all,
            kind,
            &format!("{{ property = \"{property}\", {operator} }}"),
        )
    };
    assert_eq!(
        ask("machine", "cluster.contract", "value = \"v1.9\""),
        "b d"
    );
    assert_eq!(
        ask("machine", "cluster.contract", "greater = \"v1.9\""),
        "a d"
    );
    assert_eq!(ask("machine", "cluster.contract", "exists = false"), "c");
    assert_eq!(
        ask("lb", "machine.cluster.contract", "value = \"v1.13\""),
        "to-a by-id own"
    );
    assert_eq!(
        ask("lb", &format!("machine.{SIZE}"), "exists = true"),
        "to-a"
    );
}
