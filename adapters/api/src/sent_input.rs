//! An input as it was sent: strict like every body, but its payload may be of any depth and hold
//! any number, since those fail later, by name.
//!
//! Nothing here recurses, and no number is rounded.

use std::borrow::Cow;
use std::ops::Range;

use serde::de::IgnoredAny;

use crate::bodies::observed::Input;
use crate::json::{BodyError, Json, parse_body};

/// A refusal's place ends after so many steps.
const DEEPEST_PLACE: usize = 64;

/// No Debug: it holds what the caller sent.
pub struct SentInput {
    /// All but the payload, which is null here.
    pub envelope: Input,
    /// As it came.
    pub body: String,
    /// Equal for two bodies that differ only in spaces, in the order of members, or in the spelling
    /// of numbers and texts.
    pub canonical: String,
}

impl SentInput {
    /// A refusal's place names no member of the payload.
    pub fn read(bytes: Vec<u8>) -> Result<Self, BodyError> {
        let body = String::from_utf8(bytes).map_err(|error| malformed(error.as_bytes()))?;
        let text = body.strip_prefix('\u{feff}').unwrap_or(&body);
        if serde_json::from_str::<IgnoredAny>(text).is_err() {
            return Err(malformed(text.as_bytes()));
        }
        let Some(payload) = Reader::default().payload(text)? else {
            // What is wrong with it is said as of any other body.
            parse_body::<Input>(text.as_bytes())?;
            return Err(BodyError::new("/payload", "missing-member"));
        };
        let (before, after) = (&text[..payload.span.start], &text[payload.span.end..]);
        let envelope: Input = parse_body(format!("{before}null{after}").as_bytes())?;
        // Texts, numbers and a map of them always serialise.
        let mut canonical = serde_json::to_string(&envelope).unwrap_or_default();
        payload.write(&mut canonical);
        Ok(Self {
            envelope,
            body,
            canonical,
        })
    }
}

fn malformed(bytes: &[u8]) -> BodyError {
    let error = Json::read(bytes).err();
    let error = error.unwrap_or_else(|| BodyError::new("", "malformed-json"));
    let Some(inside) = error.pointer.strip_prefix("/payload/") else {
        return error;
    };
    let steps = inside.split('/').take(DEEPEST_PLACE);
    let steps = steps.map(|step| step.parse::<usize>().map_or("*", |_| step));
    let steps: Vec<&str> = steps.collect();
    BodyError::new(format!("/payload/{}", steps.join("/")), error.rule)
}

/// A value whose texts and numbers are in canonical spelling. Its parts are indexes of other nodes.
enum Node<'t> {
    Plain(Cow<'t, str>),
    Array(Vec<usize>),
    Object(Vec<(Cow<'t, str>, usize)>),
}

/// The last of its nodes is the payload itself.
struct Payload<'t> {
    span: Range<usize>,
    nodes: Vec<Node<'t>>,
}

impl Payload<'_> {
    fn write(&self, out: &mut String) {
        // What is being written, and how many of its parts are.
        let mut open = vec![(self.nodes.len() - 1, 0)];
        while let Some((node, done)) = open.pop() {
            let (brackets, next) = match &self.nodes[node] {
                Node::Plain(text) => {
                    out.push_str(text);
                    continue;
                }
                Node::Array(items) => (['[', ']'], items.get(done).map(|item| (None, *item))),
                Node::Object(members) => {
                    let next = members.get(done).map(|(name, part)| (Some(name), *part));
                    (['{', '}'], next)
                }
            };
            if done == 0 {
                out.push(brackets[0]);
            } else if next.is_some() {
                out.push(',');
            }
            let Some((name, part)) = next else {
                out.push(brackets[1]);
                continue;
            };
            if let Some(name) = name {
                out.push_str(name);
                out.push(':');
            }
            open.extend([(node, done + 1), (part, 0)]);
        }
    }
}

/// An array or object that has not ended, with the name of the member that is being read.
struct Open<'t> {
    node: Node<'t>,
    start: usize,
    name: Option<Cow<'t, str>>,
}

/// Goes through a text whose grammar is known to be JSON's.
#[derive(Default)]
struct Reader<'t> {
    nodes: Vec<Node<'t>>,
    open: Vec<Open<'t>>,
}

impl<'t> Reader<'t> {
    /// The first member `payload` of the outermost object. What stands around it is left to the
    /// reader of every other body.
    fn payload(mut self, text: &'t str) -> Result<Option<Payload<'t>>, BodyError> {
        let bytes = text.as_bytes();
        let mut at = 0;
        while let Some(byte) = bytes.get(at) {
            let mut start = at;
            at += 1;
            let node = match byte {
                b' ' | b'\t' | b'\n' | b'\r' | b',' | b':' => continue,
                b'[' | b'{' => {
                    let node = match byte {
                        b'[' => Node::Array(Vec::new()),
                        _ => Node::Object(Vec::new()),
                    };
                    let name = None;
                    self.open.push(Open { node, start, name });
                    continue;
                }
                b']' | b'}' => {
                    let Some(ended) = self.close()? else { break };
                    start = ended.start;
                    ended.node
                }
                b'"' => {
                    while let Some(byte) = bytes.get(at).filter(|byte| **byte != b'"') {
                        at += 1 + usize::from(*byte == b'\\');
                    }
                    at += 1;
                    Node::Plain(self.text(&text[start..at])?)
                }
                _ => {
                    let inner = |byte: &u8| byte.is_ascii_alphanumeric() || b"+-.".contains(byte);
                    while bytes.get(at).is_some_and(inner) {
                        at += 1;
                    }
                    let word = &text[start..at];
                    Node::Plain(number(word).map_or(Cow::Borrowed(word), Cow::Owned))
                }
            };
            if self.open.len() == 1 && self.is_in_payload() {
                self.nodes.push(node);
                let (span, nodes) = (start..at, self.nodes);
                return Ok(Some(Payload { span, nodes }));
            }
            self.add(node);
        }
        Ok(None)
    }

    fn is_in_payload(&self) -> bool {
        let outermost = self.open.first();
        outermost.is_some_and(|open| open.name.as_deref() == Some("\"payload\""))
    }

    /// Gives a value, or a member's name, to what is open.
    fn add(&mut self, node: Node<'t>) {
        let Some(open) = self.open.last_mut() else {
            return;
        };
        let index = self.nodes.len();
        match (&mut open.node, open.name.take(), node) {
            (Node::Object(_), None, Node::Plain(name)) => open.name = Some(name),
            (Node::Object(members), Some(name), node) => {
                members.push((name, index));
                self.nodes.push(node);
            }
            (Node::Array(items), _, node) => {
                items.push(index);
                self.nodes.push(node);
            }
            (Node::Object(_) | Node::Plain(_), _, _) => {}
        }
    }

    fn close(&mut self) -> Result<Option<Open<'t>>, BodyError> {
        if let Some(Node::Object(members)) = self.open.last_mut().map(|open| &mut open.node) {
            members.sort_unstable();
            if members.windows(2).any(|pair| pair[0].0 == pair[1].0) {
                self.refuse("repeated-member")?;
            }
        }
        Ok(self.open.pop())
    }

    fn text(&self, quoted: &'t str) -> Result<Cow<'t, str>, BodyError> {
        if !quoted.contains('\\') {
            return Ok(Cow::Borrowed(quoted));
        }
        match serde_json::from_str::<String>(quoted) {
            Ok(text) if !text.contains('\0') => {
                return Ok(serde_json::Value::String(text).to_string().into());
            }
            Ok(_) => self.refuse("nul")?,
            Err(_) => self.refuse("lone-surrogate")?,
        }
        Ok(Cow::Borrowed(quoted))
    }

    /// Refuses the place at which it stands, if that is in the payload.
    fn refuse(&self, rule: &'static str) -> Result<(), BodyError> {
        if !self.is_in_payload() {
            return Ok(());
        }
        let inside = self.open.iter().skip(1).take(DEEPEST_PLACE);
        let steps = inside.map(|open| match &open.node {
            Node::Array(items) => format!("/{}", items.len()),
            Node::Object(_) | Node::Plain(_) => "/*".to_owned(),
        });
        let steps: String = steps.collect();
        Err(BodyError::new(format!("/payload{steps}"), rule))
    }
}

/// A number as its digits without zeros at either end and a power of ten. None for a word, for a
/// number that is spelled so already, and for one whose exponent is itself beyond counting.
fn number(text: &str) -> Option<String> {
    let (sign, rest) = text.split_at(usize::from(text.starts_with('-')));
    let plain = !rest.ends_with('0') && rest.bytes().all(|byte| byte.is_ascii_digit());
    if plain || !rest.starts_with(|first: char| first.is_ascii_digit()) {
        return None;
    }
    let (digits, exponent) = rest.split_once(['e', 'E']).unwrap_or((rest, "0"));
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let digits = format!("{whole}{fraction}");
    let leading = digits.trim_end_matches('0');
    let shift = i64::try_from(whole.len()).ok()? - i64::try_from(leading.len()).ok()?;
    Some(match leading.trim_start_matches('0') {
        "" => "0".to_owned(),
        digits => match exponent.parse::<i64>().ok()?.checked_add(shift)? {
            0 => format!("{sign}{digits}"),
            exponent => format!("{sign}{digits}e{exponent}"),
        },
    })
}
