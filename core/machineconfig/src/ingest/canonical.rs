//! A configuration in the machinery's own encoding, with references in the place of values.
//!
//! Comparisons of what a machine runs read this form. Where no such text can be given without
//! a value in it, there is none.

use crate::ingest::guard;
use crate::ingest::telling::telling;
use crate::renderer::{Dialogue, Pause, Request, TextFormat};
use crate::secret::reference::Name;
use crate::secret::sanitized::Canonical;
use crate::secret::{Plaintext, Scalar, Value, canonical_base64};
use crate::text::document::{Content, Node, Stream};
use crate::text::path::Path;
use crate::text::source::Parsed;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::rules::{Rule, Rules};

use super::substitute::reference;
use super::targets::Target;
use super::{Input, extracted};

pub fn write<R: Rules>(
    dialogue: &mut Dialogue<'_>,
    rules: R,
    input: &Input,
    parsed: &Parsed,
    named: &[(Name, Target)],
) -> Result<Option<Canonical>, Pause> {
    // The machinery loads no reference, and an embedded document's text is its author's.
    let carried = !input.declarations.references.is_empty();
    if carried || !input.declarations.embedded.is_empty() {
        return Ok(None);
    }
    let request = Request::Compose {
        base: input.text.clone(),
        fragments: Vec::new(),
        to_validate: None,
    };
    let mut answers = dialogue.ask(vec![request])?;
    let Ok(encoded) = answers.pop().ok_or(Pause::Misanswered)?.text()? else {
        return Ok(None);
    };
    let Some(mut tree) = read(dialogue, &encoded)? else {
        return Ok(None);
    };
    let order = Order::of(&parsed.stream);
    for (name, target) in named {
        let path = Path::new(
            order.encoded(target.path.document),
            target.path.tokens.clone(),
        );
        if let Some(spot) = tree.find(&path)
            && let Some(node) = tree.node_mut(&spot)
        {
            node.replace(reference(name));
        }
    }
    let digest = ConfigDigest::of(encoded.expose().as_bytes());
    hidden(dialogue, rules, parsed, named, tree, digest)
}

/// The encoding of a text under review, after marks: what they took out of the text is a
/// reference there too. It was made of the same configuration, and its digest stays.
pub fn marked<R: Rules>(
    dialogue: &mut Dialogue<'_>,
    rules: R,
    input: &Input,
    parsed: &Parsed,
    named: &[(Name, Target)],
) -> Result<Option<Canonical>, Pause> {
    let Some(staged) = &input.before.encoding else {
        return Ok(None);
    };
    if rules.holds(Rule::MarkInEncoding, named.is_empty()) {
        return Ok(Some(staged.clone()));
    }
    let Some(mut tree) = read(dialogue, &Plaintext::new(staged.document.clone()))? else {
        return Ok(None);
    };
    let order = Order::of(&parsed.stream);
    for (name, target) in named {
        let tokens = &target.path.tokens;
        let path = Path::new(order.encoded(target.path.document), tokens.clone());
        let spot = tree.find(&path);
        match spot.and_then(|spot| tree.node_mut(&spot)) {
            Some(node) if is(&target.value, node) => node.replace(reference(name)),
            // The base of a machine that is imported again is not all that the machine shows:
            // its lists can be shorter.
            _ => {
                for root in &mut tree.stream.documents {
                    in_any_item(root, tokens, name, &target.value);
                }
            }
        }
    }
    hidden(dialogue, rules, parsed, named, tree, staged.digest)
}

fn read(dialogue: &mut Dialogue<'_>, text: &Plaintext) -> Result<Option<Parsed>, Pause> {
    let request = Request::Parse {
        format: TextFormat::Stream,
        text: text.clone(),
    };
    let mut answers = dialogue.ask(vec![request])?;
    let stream = answers.pop().ok_or(Pause::Misanswered)?.parsed()?;
    Ok(stream.ok().map(|stream| Parsed {
        stream: stream.as_ref().clone().without_empty(),
        embedded: Vec::new(),
        positions: Vec::new(),
    }))
}

/// The encoding with its references, if no value is left in it.
fn hidden<R: Rules>(
    dialogue: &mut Dialogue<'_>,
    rules: R,
    parsed: &Parsed,
    named: &[(Name, Target)],
    mut tree: Parsed,
    digest: ConfigDigest,
) -> Result<Option<Canonical>, Pause> {
    // An alias of the input is written out: its value stands at more places than its own,
    // and an ordinary word cannot be told from itself there.
    let words = named.iter().any(|(_, target)| {
        let mut strings = target.value.strings().into_iter();
        strings.any(|text| !telling(text.expose()))
    });
    if words && aliased(parsed) {
        return Ok(None);
    }
    for root in &mut tree.stream.documents {
        copies(root, named);
    }
    let found = guard::search(rules, &tree, &extracted(named));
    if !found.guard_value.is_empty() || !found.substring.is_empty() {
        return Ok(None);
    }
    let request = Request::Encode {
        format: TextFormat::Stream,
        stream: tree.stream,
    };
    let mut answers = dialogue.ask(vec![request])?;
    let written = answers.pop().ok_or(Pause::Misanswered)?.text()?.ok();
    Ok(written.map(|text: Plaintext| Canonical {
        document: text.expose().to_string(),
        digest,
    }))
}

/// Where the machinery's encoding has the documents of an input: the one without a kind comes
/// first, the others keep their order.
struct Order {
    first: Option<usize>,
}

impl Order {
    fn of(stream: &Stream) -> Order {
        let kindless = |root: &Node| root.member("kind").is_none();
        Order {
            first: stream.documents.iter().position(kindless),
        }
    }

    fn encoded(&self, document: usize) -> usize {
        match self.first {
            Some(first) if document == first => 0,
            Some(first) if document < first => document + 1,
            _ => document,
        }
    }
}

fn aliased(parsed: &Parsed) -> bool {
    let mut any = false;
    parsed.every(&mut |met| any |= matches!(met.node.content, Content::Alias(_)));
    any
}

fn copies(node: &mut Node, named: &[(Name, Target)]) {
    let own = node
        .text()
        .filter(|_| !node.is_reference())
        .and_then(|text| {
            let spelled = |(_, target): &&(Name, Target)| spells(&target.value, text);
            named.iter().find(spelled)
        });
    if let Some((name, _)) = own {
        node.replace(reference(name));
        return;
    }
    match &mut node.content {
        Content::Scalar(_) | Content::Alias(_) => {}
        Content::Sequence(items) => items.iter_mut().for_each(|item| copies(item, named)),
        // No key can be a reference: the guard refuses a value in one.
        Content::Mapping(entries) => entries
            .iter_mut()
            .for_each(|(_, value)| copies(value, named)),
    }
}

/// Puts the reference where the value stands at the same place of any item of a list.
fn in_any_item(node: &mut Node, tokens: &[String], name: &Name, value: &Value) {
    let Some((token, rest)) = tokens.split_first() else {
        if is(value, node) {
            node.replace(reference(name));
        }
        return;
    };
    match &mut node.content {
        Content::Scalar(_) | Content::Alias(_) => {}
        Content::Sequence(items) => {
            for item in items {
                in_any_item(item, rest, name, value);
            }
        }
        Content::Mapping(entries) => {
            let own = |entry: &&mut (Node, Node)| entry.0.text() == Some(token);
            if let Some((_, member)) = entries.iter_mut().find(own) {
                in_any_item(member, rest, name, value);
            }
        }
    }
}

/// Whether a scalar of the encoding is a value that can be told from an ordinary word.
fn spells(value: &Value, text: &str) -> bool {
    match value {
        Value::Scalar(scalar) => telling(&scalar.written()) && writes(scalar, text),
        Value::Mapping(_) => false,
    }
}

/// Whether a node of the encoding holds the value.
fn is(value: &Value, node: &Node) -> bool {
    let holds = |scalar: &Scalar, node: &Node| {
        let text = node.text().filter(|_| !node.is_reference());
        text.is_some_and(|text| writes(scalar, text))
    };
    match (value, &node.content) {
        (Value::Scalar(scalar), _) => holds(scalar, node),
        (Value::Mapping(members), Content::Mapping(entries)) => {
            members.len() == entries.len()
                && entries.iter().all(|(key, member)| {
                    let own = key.text().and_then(|key| members.get(key));
                    own.is_some_and(|scalar| holds(scalar, member))
                })
        }
        (Value::Mapping(_), _) => false,
    }
}

/// Whether the scalar is written as this text: byte fields are written anew.
fn writes(scalar: &Scalar, text: &str) -> bool {
    let written = scalar.written();
    written.as_str() == text || canonical_base64(&written).as_deref() == Some(text)
}
