//! What a GraphQL request asks for, and what of it is refused before anything is read.

use bronzeward_api::bodies::observed::GraphqlRequest;
use serde_json::{Value, json};

use crate::graphql::Planned;

async fn planned(query: &str, variables: Value) -> Result<Planned, Value> {
    let request = GraphqlRequest {
        query: query.to_owned(),
        variables: variables.as_object().cloned(),
        ..GraphqlRequest::default()
    };
    Planned::of(request).await.map_err(|refused| {
        assert_eq!(refused.data, Value::Null);
        refused.errors[0].clone()
    })
}

/// The limit that refuses a query; null where none does.
async fn limit(query: &str) -> Value {
    let refused = planned(query, Value::Null).await.err();
    refused.map_or(Value::Null, |error| {
        let limit = &error["extensions"]["limit"];
        assert!(limit.is_string(), "{error}");
        limit.clone()
    })
}

fn fields(names: std::ops::Range<usize>, first: usize) -> String {
    let field = |n| format!("f{n}: observedState(kind: resources, first: {first}) {{ items }} ");
    names.map(field).collect()
}

// covers-part: OBS-RD-4 (the kind is taken as a name, as a text and from a variable)
#[tokio::test]
async fn each_field_asks_for_its_view_and_is_answered_with_it() {
    let query = r#"query($kind: ObservedStateKind!, $key: String, $no: Boolean!) {
        observedState(kind: collections) { status }
        b: observedState(kind: "resources", name: "a&b=c", first: 3) { items }
        ...more
        skipped: observedState(kind: resources) @include(if: $no) { items }
    }
    fragment more on Query {
        c: observedState(kind: $kind, key: $key) { context }
        observedState(kind: collections) { page }
    }"#;
    let variables = json!({"kind": "decisions", "key": "k", "no": false});
    let planned = planned(query, variables).await.unwrap();
    let asked = planned.asked.iter().map(|(view, query)| {
        let filters: Vec<_> = query.filters().collect();
        format!("{view} {filters:?} {}", query.limit)
    });
    let asked: Vec<String> = asked.collect();
    let expected = [
        "collections [] 25",
        r#"resources [("name", "a&b=c")] 3"#,
        r#"decisions [("key", "k")] 25"#,
    ];
    assert_eq!(asked, expected);
    let exact = 9_007_199_254_740_993_i64;
    let view = |n| json!({"status": "available", "context": n, "items": [exact, n], "page": n});
    let answer = planned.answer([0, 1, 2].map(view)).await;
    let expected = json!({"data": {
        "observedState": {"status": "available", "page": 0},
        "b": {"items": [exact, 1]},
        "c": {"context": 2},
    }});
    assert_eq!(json!(answer), expected);
}

// covers-part: OBS-RD-4 (a ninth field and a 201st item are refused before anything is read)
#[tokio::test]
async fn aliases_and_fragments_count_towards_the_budget() {
    let (eight, ninth) = (fields(0..8, 1), fields(8..9, 1));
    assert_eq!(
        limit(&format!("{{{}}}", fields(0..8, 25))).await,
        Value::Null
    );
    assert_eq!(limit(&format!("{{{eight} {ninth}}}")).await, "fields");
    assert_eq!(
        limit(&format!("{{{eight} ... {{{ninth}}}}}")).await,
        "fields"
    );
    let spread = format!("{{{eight} ...f}} fragment f on Query {{{ninth}}}");
    assert_eq!(limit(&spread).await, "fields");
    let full = fields(0..2, 100);
    assert_eq!(limit(&format!("{{{full}}}")).await, Value::Null);
    assert_eq!(limit(&format!("{{{full} {ninth}}}")).await, "items");
    let copies = "{ observedState(kind: resources, first: 100) { a: items b: items c: items } }";
    assert_eq!(limit(copies).await, "items");
}

#[tokio::test]
async fn arguments_are_refused_as_the_parameters_of_the_views_route_are() {
    let long = format!(r#"kind: resources, key: "{}""#, "k".repeat(2049));
    for arguments in [
        r#"kind: collections, name: "a""#,
        "kind: resources, first: 0",
        "kind: resources, first: -1",
        "kind: resources, first: 101",
        &long,
    ] {
        let query = format!("{{ observedState({arguments}) {{ items }} }}");
        let error = planned(&query, Value::Null).await.err().unwrap();
        assert_eq!(error["extensions"]["code"], "invalid-request", "{error}");
    }
    for query in [
        "{ observedState(kind: inputs) { items } }",
        "{ observedState(kind: resources) { payload } }",
        "mutation { observedState(kind: resources) { items } }",
        "{",
    ] {
        let error = planned(query, Value::Null).await.err().unwrap();
        assert!(error["message"].is_string(), "{query}");
    }
}

#[tokio::test]
async fn a_query_that_would_take_the_stack_or_no_end_of_time_is_refused() {
    let nested = |depth: usize| {
        let (open, close) = ("[".repeat(depth), "]".repeat(depth));
        format!("{{ observedState(kind: {open}{close}) {{ items }} }}")
    };
    assert_eq!(limit(&nested(50_000)).await, "brackets");
    // The deepest that reaches the parser.
    assert!(planned(&nested(126), Value::Null).await.is_err());
    let doubling = (0..40).map(|n| format!("fragment f{n} on Query {{ ...f{0} ...f{0} }}", n + 1));
    let doubling: String = doubling.collect();
    let query = format!("{{ ...f0 }} {doubling} fragment f40 on Query {{ __typename }}");
    assert_eq!(limit(&query).await, "selections");
    assert_eq!(
        limit("{ ...f } fragment f on Query { ...f }").await,
        "selections"
    );
    assert_eq!(limit(&" ".repeat(200_000)).await, "bytes");
}

#[tokio::test]
async fn the_schema_is_the_published_one() {
    let of_type = "kind name ofType { ".repeat(9) + "name" + &" }".repeat(9);
    let query = format!(
        "{{ __schema {{ types {{ name fields {{ name type {{ ...t }}
            args {{ name type {{ ...t }} }} }} }} }} }} fragment t on __Type {{ {of_type} }}"
    );
    let answer = planned(&query, Value::Null).await.unwrap().answer([]).await;
    let typed = |of: &Value| {
        let (name, of) = (of["name"].as_str().unwrap(), &of["type"]);
        match of["name"].as_str() {
            Some(kind) => format!("{name}: {kind}"),
            None => format!("{name}: {}!", of["ofType"]["name"].as_str().unwrap()),
        }
    };
    let all = |list: &Value| {
        list.as_array()
            .unwrap()
            .iter()
            .map(typed)
            .collect::<Vec<_>>()
    };
    let types = answer.data["__schema"]["types"].as_array().unwrap();
    let fields = |name: &str| &types.iter().find(|one| one["name"] == name).unwrap()["fields"];
    assert_eq!(all(fields("Query")), ["observedState: ObservedState!"]);
    assert_eq!(
        all(&fields("Query")[0]["args"]).join(", "),
        "kind: ObservedStateKind!, producer: String, collection: String, name: String, \
         key: String, action: String, status: String, first: Int, after: String"
    );
    assert_eq!(
        all(fields("ObservedState")).join(", "),
        "status: String!, context: JSON!, items: JSON!, page: JSON!"
    );
}
