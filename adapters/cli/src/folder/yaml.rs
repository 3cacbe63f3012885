//! What a YAML text means: tags, values and structure, without comments, quoting and anchors.

use std::collections::BTreeMap;
use std::path::Path;

use saphyr_parser::{Event, Parser, ScalarStyle, StrInput, Tag};

use crate::failure::Failure;

/// The renderer's own limit.
const DEEPEST: usize = 100;
/// What aliases may add to a text, in bytes.
const MOST_COPIED: usize = 1 << 20;
/// How a fault of the parser's own begins.
pub const NOT_YAML: &str = "this is not YAML";

#[derive(Clone)]
pub struct Node {
    pub line: usize,
    pub value: Value,
}

impl PartialEq for Node {
    fn eq(&self, other: &Self) -> bool {
        self.value == other.value
    }
}

#[derive(Clone, PartialEq)]
pub enum Value {
    Null,
    Text(String),
    /// A number or a boolean as it is spelled, since a field of text keeps the spelling.
    Bare(String),
    /// A tag, and its text.
    Tagged(String, String),
    List(Vec<Node>),
    Map(BTreeMap<String, Node>),
}

impl From<Value> for Node {
    fn from(value: Value) -> Self {
        Self { line: 1, value }
    }
}

/// A rule that a line breaks.
#[derive(Debug)]
pub struct Fault {
    pub line: usize,
    pub rule: String,
}

pub type Read<T> = Result<T, Fault>;

impl Fault {
    pub fn of(self, file: &Path) -> Failure {
        Failure::new(format!("{}:{}: {}.", file.display(), self.line, self.rule))
    }
}

fn fault<T>(line: usize, rule: impl Into<String>) -> Read<T> {
    Err(Fault {
        line,
        rule: rule.into(),
    })
}

static ABSENT: Node = Node {
    line: 1,
    value: Value::Null,
};
static NO_MEMBERS: BTreeMap<String, Node> = BTreeMap::new();

impl Node {
    pub fn refuse<T>(&self, rule: impl Into<String>) -> Read<T> {
        fault(self.line, rule)
    }

    /// A member; null where there is none.
    pub fn at(&self, key: &str) -> &Self {
        self.map()
            .ok()
            .and_then(|members| members.get(key))
            .unwrap_or(&ABSENT)
    }

    pub fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Text(text) | Value::Bare(text) => Some(text),
            _ => None,
        }
    }

    /// The text of a member that must be there.
    pub fn needed(&self, key: &str) -> Read<&str> {
        self.at(key)
            .text()
            .map_or_else(|| self.refuse(format!("`{key}` is missing")), Ok)
    }

    pub fn reference(&self) -> Option<&str> {
        match &self.value {
            Value::Tagged(tag, name) if tag == "!bwref" => Some(name),
            _ => None,
        }
    }

    pub fn list(&self) -> Read<&[Self]> {
        match &self.value {
            Value::Null => Ok(&[]),
            Value::List(items) => Ok(items),
            _ => self.refuse("a list belongs here, as [one, other]"),
        }
    }

    pub fn map(&self) -> Read<&BTreeMap<String, Self>> {
        match &self.value {
            Value::Null => Ok(&NO_MEMBERS),
            Value::Map(members) => Ok(members),
            _ => self.refuse("lines as `key: value` belong here"),
        }
    }

    /// Members or items, each under its step of a path.
    pub fn children(&self) -> Vec<(String, &Self)> {
        match &self.value {
            Value::List(items) => (0..).map(|at: usize| at.to_string()).zip(items).collect(),
            Value::Map(members) => members
                .iter()
                .map(|(key, node)| (key.replace('~', "~0").replace('/', "~1"), node))
                .collect(),
            _ => Vec::new(),
        }
    }

    /// This node and all below it, with their paths.
    pub fn places(&self, path: String) -> Vec<(String, &Self)> {
        let children = self.children().into_iter();
        let below = children.flat_map(|(step, node)| node.places(format!("{path}/{step}")));
        std::iter::once((path.clone(), self)).chain(below).collect()
    }

    /// What tells a document from the others; empty for the main one.
    pub fn identity(&self) -> String {
        Vec::from_iter(
            ["kind", "name"]
                .into_iter()
                .filter_map(|key| self.at(key).text()),
        )
        .join(" ")
    }

    /// In block style, which reads back as the same.
    pub fn written(&self) -> String {
        let indented = |node: &Self| node.written().replace('\n', "\n  ");
        match &self.value {
            Value::Null => "null".to_owned(),
            Value::Text(text) => quoted(text),
            Value::Bare(text) => text.clone(),
            Value::Tagged(tag, text) => format!("{tag} {}", quoted(text)),
            Value::List(items) if items.is_empty() => "[]".to_owned(),
            Value::Map(members) if members.is_empty() => "{}".to_owned(),
            Value::List(items) => {
                Vec::from_iter(items.iter().map(|item| format!("- {}", indented(item)))).join("\n")
            }
            Value::Map(members) => {
                let lines = members.iter().map(|(key, node)| {
                    let gap = if node.children().is_empty() {
                        " "
                    } else {
                        "\n  "
                    };
                    format!("{}:{gap}{}", quoted(key), indented(node))
                });
                Vec::from_iter(lines).join("\n")
            }
        }
    }
}

/// Every node of a text under the path that the server has for it.
pub fn places(documents: &[Node]) -> Vec<(String, &Node)> {
    let roots = documents.iter().enumerate();
    roots
        .flat_map(|(at, root)| root.places(format!("doc[{at}]")))
        .collect()
}

/// A text as a scalar, in quotes where it needs them.
pub fn quoted(text: &str) -> String {
    let simple = text.starts_with(|first: char| first.is_ascii_alphabetic() || first == '/')
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c));
    match simple && matches!(plain(text), Value::Text(_)) {
        true => text.to_owned(),
        false => serde_json::Value::from(text).to_string(),
    }
}

fn plain(text: &str) -> Value {
    let digits = text
        .trim_start_matches(['+', '-'])
        .replace('_', "")
        .to_ascii_lowercase();
    let based = [("0x", 16), ("0o", 8), ("0b", 2)]
        .into_iter()
        .any(|(prefix, radix)| {
            digits
                .strip_prefix(prefix)
                .is_some_and(|rest| u64::from_str_radix(rest, radix).is_ok())
        });
    let number =
        based || matches!(&*digits, ".inf" | ".nan") || digits.parse().is_ok_and(f64::is_finite);
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" | "false" | "False" | "FALSE" => Value::Bare(text.to_owned()),
        _ if number => Value::Bare(text.to_owned()),
        _ => Value::Text(text.to_owned()),
    }
}

fn scalar(text: String, style: ScalarStyle, tag: Option<&Tag>) -> Value {
    match tag {
        None if style == ScalarStyle::Plain => plain(&text),
        None => Value::Text(text),
        Some(tag) if !tag.is_yaml_core_schema() => Value::Tagged(tag.to_string(), text),
        Some(tag) => match tag.suffix.as_str() {
            "str" | "merge" => Value::Text(text),
            "int" | "bool" | "null" => plain(&text),
            other => Value::Tagged(format!("!!{other}"), text),
        },
    }
}

/// The documents of a text, without empty ones.
pub fn parse(text: &str) -> Read<Vec<Node>> {
    // The parser would take it for the end.
    if let Some(line) = text.lines().position(|line| line.contains('\0')) {
        return fault(line + 1, "this is no text in UTF-8");
    }
    // At the end of its input this parser gives a block of text a line break that Talos's does not.
    let whole = text.trim_end_matches(' ').strip_suffix('\n');
    let ended = format!("{}\n...\n", whole.unwrap_or(text));
    let mut reader = Reader {
        events: Parser::new_from_str(&ended),
        unbroken: whole.is_none().then(|| text.lines().count()),
        anchors: BTreeMap::new(),
        copied: 0,
    };
    let mut documents = reader.nodes(0)?;
    documents.retain(|root| root.value != Value::Null);
    Ok(documents)
}

struct Reader<'a> {
    events: Parser<'a, StrInput<'a>>,
    /// The last line, where no line break ends it.
    unbroken: Option<usize>,
    anchors: BTreeMap<usize, Node>,
    copied: usize,
}

impl Reader<'_> {
    /// Up to the end of the collection or the text.
    fn nodes(&mut self, depth: usize) -> Read<Vec<Node>> {
        let mut nodes = Vec::new();
        while let Some(event) = self.events.next() {
            let (event, span) = event.or_else(|error| {
                fault(
                    error.marker().line(),
                    format!("{NOT_YAML} ({})", error.info()),
                )
            })?;
            let line = span.start.line();
            let (anchor, value) = match event {
                _ if depth > DEEPEST => return fault(line, "it is nested too deeply"),
                Event::SequenceEnd | Event::MappingEnd | Event::StreamEnd => break,
                Event::Nothing
                | Event::StreamStart
                | Event::DocumentStart(_)
                | Event::DocumentEnd => continue,
                Event::SequenceStart(_, Some(tag)) | Event::MappingStart(_, Some(tag))
                    if !tag.is_yaml_core_schema() =>
                {
                    return fault(line, "a list or a mapping takes no tag");
                }
                Event::Scalar(text, style, anchor, tag) => {
                    let last = self.unbroken.is_some_and(|last| span.end.line() > last);
                    let text = text.strip_suffix('\n').filter(|_| last).unwrap_or(&text);
                    (anchor, scalar(text.to_owned(), style, tag.as_deref()))
                }
                Event::SequenceStart(anchor, _) => (anchor, Value::List(self.nodes(depth + 1)?)),
                Event::MappingStart(anchor, _) => (anchor, mapping(self.nodes(depth + 1)?)?),
                Event::Alias(anchor) => (0, self.copy(anchor, line)?),
            };
            let node = Node { line, value };
            if anchor != 0 {
                self.anchors.insert(anchor, node.clone());
            }
            nodes.push(node);
        }
        Ok(nodes)
    }

    fn copy(&mut self, anchor: usize, line: usize) -> Read<Value> {
        let Some(node) = self.anchors.get(&anchor) else {
            return fault(line, "an alias stands inside its own anchor");
        };
        self.copied += node.written().len();
        match self.copied > MOST_COPIED {
            true => fault(line, "aliases make the text too large"),
            false => Ok(node.value.clone()),
        }
    }
}

/// From keys and values in turn. A member has the line of its key.
fn mapping(nodes: Vec<Node>) -> Read<Value> {
    let (mut members, mut merged) = (BTreeMap::new(), Vec::new());
    let mut nodes = nodes.into_iter();
    while let (Some(key), Some(Node { value, .. })) = (nodes.next(), nodes.next()) {
        let name = match key.text() {
            Some(name) => name,
            None if key.value == Value::Null => "null",
            None => return key.refuse("a key must be a text"),
        };
        let node = Node {
            line: key.line,
            value,
        };
        if name == "<<" {
            merged.extend_from_slice(node.list().unwrap_or(std::slice::from_ref(&node)));
        } else if members.insert(name.to_owned(), node).is_some() {
            return key.refuse("this key stands twice");
        }
    }
    for other in &merged {
        for (key, node) in other.map()? {
            members.entry(key.clone()).or_insert_with(|| node.clone());
        }
    }
    Ok(Value::Map(members))
}
