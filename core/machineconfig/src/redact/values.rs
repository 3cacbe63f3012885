//! A redacted configuration as JSON, for comparing with what outside systems say.
//!
//! What redaction touched leaves a gap that is the same for all: nothing of its text stays, no
//! index shifts, and what stands around it is known not to be whole.

use serde_json::{Map, Number, Value as Json};

use super::{MARK, TOKEN as GAP};
use crate::ingest::guard::integer;
use crate::text::document::{BOOLEAN, Content, INTEGER, MERGE, NULL, Node, Stream};

const FLOAT: &str = "!!float";
/// What is deeper is a gap, so that readers of JSON take the rest.
const DEPTH: usize = 64;

/// Each document, with members in the order of their names.
pub fn documents(redacted: &Stream) -> Vec<Json> {
    let each = redacted.documents.iter().map(|root| {
        let mut json = value(root, 0);
        json.sort_all_objects();
        json
    });
    each.collect()
}

/// Whether a part of [`documents`] has no gap.
pub fn is_whole(json: &Json) -> bool {
    match json {
        Json::String(text) => text != GAP,
        Json::Array(items) => items.iter().all(is_whole),
        Json::Object(members) => members.values().all(is_whole),
        Json::Null | Json::Bool(_) | Json::Number(_) => true,
    }
}

fn value(node: &Node, depth: usize) -> Json {
    let known = match &node.content {
        Content::Scalar(text) => scalar(&node.tag, text),
        Content::Sequence(items) if depth < DEPTH => {
            Some(items.iter().map(|item| value(item, depth + 1)).collect())
        }
        Content::Mapping(entries) if depth < DEPTH => {
            let members = entries.iter().map(|(key, node)| match key.text() {
                Some(name) if !touched(name) && key.tag != MERGE => {
                    (name.to_owned(), value(node, depth + 1))
                }
                _ => (GAP.to_owned(), GAP.into()),
            });
            Some(members.collect::<Map<_, _>>().into())
        }
        // The machinery writes no alias.
        Content::Sequence(_) | Content::Mapping(_) | Content::Alias(_) => None,
    };
    known.unwrap_or_else(|| GAP.into())
}

/// An embedded document may have escaped a token's bracket.
fn touched(text: &str) -> bool {
    text.contains(MARK.trim_start_matches('<'))
}

fn scalar(tag: &str, text: &str) -> Option<Json> {
    match tag {
        _ if touched(text) => None,
        NULL => Some(Json::Null),
        BOOLEAN => text.to_ascii_lowercase().parse().ok().map(Json::Bool),
        INTEGER => Number::from_i128(integer(text)?).map(Json::Number),
        FLOAT => Number::from_f64(text.replace('_', "").parse().ok()?).map(Json::Number),
        _ => Some(text.into()),
    }
}
