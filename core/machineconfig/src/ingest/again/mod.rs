//! A machine that is imported again: what its fragments set stays theirs.
//!
//! A node shows its base and its fragments as one configuration. Taken as the new base, it would
//! hold every list entry that the fragments add a second time, and keep what they set when they
//! are taken off. So only what changed since the configuration was last known goes into the base.

use std::collections::BTreeMap;

use crate::changes::Identity;
use crate::changes::empty::EmptyMembers;
use crate::ingest::guard;
use crate::ingest::guard::Extracted;
use crate::redact::{MARK, reference_token};
use crate::renderer::{
    Answer, Decision, Dialogue, Pause, Progress, Request, TextFormat, Transcript,
};
use crate::secret::Plaintext;
use crate::secret::reference::{Declaration, Declarations, Name, Version};
use crate::secret::sanitized::Sanitized;
use crate::text::document::{Content, Node, Stream};
use crate::text::source::Parsed;
use bronzeward_words::rules::Rules;

use super::Extraction;

/// What is known of a machine before it is imported again.
pub struct Known {
    /// What it was last known to run: redacted, or with references.
    pub ran: Plaintext,
    /// The import base behind that, and its references.
    pub base: Plaintext,
    pub references: BTreeMap<Name, Declaration>,
}

/// The decision over one import.
pub struct Again<R: Rules> {
    rules: R,
    extraction: Extraction,
    known: Known,
    transcript: Transcript,
}

/// The base that an import becomes.
pub struct Based {
    document: String,
    references: BTreeMap<Name, Declaration>,
}

impl<R: Rules> Again<R> {
    pub fn new(rules: R, extraction: Extraction, known: Known) -> Again<R> {
        Again {
            rules,
            extraction,
            known,
            transcript: Transcript::default(),
        }
    }

    /// The import with its base; as it was where none could be made.
    pub fn finish(self, based: Option<Based>) -> Extraction {
        let Some(based) = based else {
            return self.extraction;
        };
        let Extraction {
            sanitized,
            mut generations,
            taken,
            values,
        } = self.extraction;
        generations.retain(|one| based.references.contains_key(&one.name));
        let declarations = Declarations {
            references: based.references,
            embedded: BTreeMap::new(),
        };
        let canonical = sanitized.canonical().cloned();
        Extraction {
            sanitized: Sanitized::new(based.document, declarations).with_canonical(canonical),
            generations,
            taken,
            values,
        }
    }
}

impl<R: Rules> Decision for Again<R> {
    type Output = Option<Based>;

    fn advance(&self) -> Progress<Self::Output> {
        run(self).into()
    }

    fn answer(&mut self, answers: Vec<Answer>) {
        self.transcript.answer(answers);
    }
}

fn run<R: Rules>(again: &Again<R>) -> Result<Option<Based>, Pause> {
    let Some(shown) = again.extraction.sanitized.canonical() else {
        return Ok(None);
    };
    let mut dialogue = Dialogue::new(&again.transcript);
    let texts = [
        again.known.ran.clone(),
        Plaintext::new(shown.document.clone()),
        again.known.base.clone(),
        Plaintext::new(again.extraction.sanitized.document().to_owned()),
    ];
    let requests = texts.map(|text| Request::Parse {
        format: TextFormat::Stream,
        text,
    });
    let mut streams = Vec::new();
    for answer in dialogue.ask(requests.to_vec())? {
        match answer.parsed()? {
            Ok(stream) => streams.push(stream.as_ref().clone().without_empty()),
            Err(_) => return Ok(None),
        }
    }
    let Ok([ran, shows, base, file]) = <[Stream; 4]>::try_from(streams) else {
        return Err(Pause::Misanswered);
    };
    let mut references = again.known.references.clone();
    references.extend(again.extraction.sanitized.declarations().references.clone());
    let change = Change {
        references: &references,
    };
    let stream = change.documents(&ran, &shows, &base);
    let stream = EmptyMembers::of(&file).added_to(&stream).unwrap_or(stream);
    let result = Parsed {
        stream,
        embedded: Vec::new(),
        positions: Vec::new(),
    };
    if leaks(again, &result) {
        return Ok(None);
    }
    let standing: Vec<Name> = result
        .references()
        .iter()
        .filter_map(|(spot, _)| Name::parse(result.node(spot)?.text()?))
        .collect();
    references.retain(|name, _| standing.contains(name));
    let request = Request::Encode {
        format: TextFormat::Stream,
        stream: result.stream,
    };
    let mut answers = dialogue.ask(vec![request])?;
    let text = answers.pop().ok_or(Pause::Misanswered)?.text()?;
    Ok(text.ok().map(|text| Based {
        document: text.expose().to_string(),
        references,
    }))
}

/// Whether the earlier base holds in clear what this import took out.
fn leaks<R: Rules>(again: &Again<R>, result: &Parsed) -> bool {
    let taken = again.extraction.taken.iter().zip(&again.extraction.values);
    let extracted: Vec<Extracted<'_>> = taken
        .map(|(one, value)| Extracted {
            name: &one.reference,
            value,
            mark: None,
        })
        .collect();
    let found = guard::search(again.rules, result, &extracted);
    !found.guard_value.is_empty() || !found.substring.is_empty()
}

struct Change<'a> {
    references: &'a BTreeMap<Name, Declaration>,
}

impl Change<'_> {
    fn documents(&self, ran: &Stream, shows: &Stream, base: &Stream) -> Stream {
        let find = |stream: &Stream, root: &Node| {
            let mut documents = stream.documents.iter();
            documents
                .find(|other| Identity::of(other) == Identity::of(root))
                .cloned()
        };
        let mut documents = Vec::new();
        for own in &base.documents {
            let changed = self.applied(
                Some(own),
                find(ran, own).as_ref(),
                find(shows, own).as_ref(),
            );
            documents.extend(changed);
        }
        for new in &shows.documents {
            if find(base, new).is_none() {
                let changed = self.applied(None, find(ran, new).as_ref(), Some(new));
                // A document of a fragment's, changed in one field, needs its identity.
                documents.extend(changed.map(|root| identified(root, new)));
            }
        }
        Stream { documents }
    }

    /// The base's node with the change from what ran to what the machine shows now.
    fn applied(
        &self,
        base: Option<&Node>,
        ran: Option<&Node>,
        shows: Option<&Node>,
    ) -> Option<Node> {
        let (ran, shows) = match (ran, shows) {
            // What a fragment deleted is gone from the machine too.
            (_, None) => return None,
            (None, Some(shows)) => return Some(shows.clone()),
            (Some(ran), Some(shows)) => (ran, shows),
        };
        // Of an equal mapping the base can still have members that a fragment deleted.
        if !matches!(shows.content, Content::Mapping(_)) && self.same(ran, shows) {
            return base.cloned();
        }
        match (&ran.content, &shows.content) {
            (Content::Mapping(_), Content::Mapping(entries)) => {
                self.mapping(base, ran, shows, entries)
            }
            (Content::Sequence(before), Content::Sequence(now)) => {
                let own = match base.map(|base| &base.content) {
                    Some(Content::Sequence(own)) => own.as_slice(),
                    _ => &[],
                };
                let mut list = shows.clone();
                let items = self.list(own, before, now);
                let none = items.is_empty() && base.is_none();
                list.content = Content::Sequence(items);
                (!none).then_some(list)
            }
            _ => Some(shows.clone()),
        }
    }

    fn mapping(
        &self,
        base: Option<&Node>,
        ran: &Node,
        shows: &Node,
        entries: &[(Node, Node)],
    ) -> Option<Node> {
        let own = match base.map(|base| &base.content) {
            Some(Content::Mapping(own)) => own.as_slice(),
            _ => &[],
        };
        let mut changed = Vec::new();
        for (key, value) in own {
            let name = key.text().unwrap_or_default();
            let value = self.applied(Some(value), ran.member(name), shows.member(name));
            changed.extend(value.map(|value| (key.clone(), value)));
        }
        for (key, value) in entries {
            let name = key.text().unwrap_or_default();
            if !own.iter().any(|(own, _)| own.text() == Some(name)) {
                let value = self.applied(None, ran.member(name), Some(value));
                changed.extend(value.map(|value| (key.clone(), value)));
            }
        }
        if changed.is_empty() && base.is_none() {
            return None;
        }
        let mut mapping = base.unwrap_or(shows).clone();
        mapping.content = Content::Mapping(changed);
        Some(mapping)
    }

    /// Entries that came are added and those that went are taken out; one that the machinery
    /// merges by its first member, as a network interface, is changed where it stands.
    fn list(&self, own: &[Node], ran: &[Node], shows: &[Node]) -> Vec<Node> {
        let mut gone: Vec<&Node> = ran.iter().collect();
        let mut came = Vec::new();
        for item in shows {
            match gone.iter().position(|other| self.same(other, item)) {
                Some(at) => drop(gone.remove(at)),
                None => came.push(item),
            }
        }
        let mut items = own.to_vec();
        for item in came {
            let before = gone.iter().position(|other| entry_of(other, item));
            let before = before.map(|at| gone.remove(at));
            let at = items.iter().position(|own| entry_of(own, item));
            let changed = self.applied(at.map(|at| &items[at]), before, Some(item));
            let changed = changed.map(|entry| identified(entry, item));
            match (at, changed) {
                (Some(at), Some(changed)) => items[at] = changed,
                (Some(at), None) => drop(items.remove(at)),
                (None, changed) => items.extend(changed),
            }
        }
        for item in gone {
            if let Some(at) = items.iter().position(|own| self.same(item, own)) {
                items.remove(at);
            }
        }
        items
    }

    /// Whether two nodes say the same. A redacted text names the references that it hides; what
    /// it hides otherwise is taken for unchanged.
    fn same(&self, ran: &Node, shows: &Node) -> bool {
        match (&ran.content, &shows.content) {
            (Content::Scalar(before), Content::Scalar(now)) => {
                let token = |node: &Node| {
                    let name = node.text().and_then(Name::parse)?;
                    let version = self.references.get(&name)?.version;
                    Some(reference_token(&Version { name, version }, None))
                };
                if shows.is_reference() && !ran.is_reference() {
                    return token(shows).as_deref() == Some(before.as_str())
                        || before.starts_with(MARK) && !before.contains('@');
                }
                before == now && ran.tag == shows.tag || ran.is_null() && shows.is_null()
            }
            (Content::Sequence(before), Content::Sequence(now)) => {
                before.len() == now.len() && before.iter().zip(now).all(|(a, b)| self.same(a, b))
            }
            (Content::Mapping(before), Content::Mapping(now)) => {
                before.len() == now.len()
                    && before.iter().all(|(key, value)| {
                        let other = key.text().and_then(|key| shows.member(key));
                        other.is_some_and(|other| self.same(value, other))
                    })
            }
            _ => false,
        }
    }
}

/// Whether two list entries are one by their first member.
fn entry_of(one: &Node, other: &Node) -> bool {
    let first = |node: &Node| match &node.content {
        Content::Mapping(entries) => entries.first().and_then(|(key, value)| {
            let text = value.text().filter(|text| !text.is_empty())?;
            Some((key.text()?.to_string(), text.to_string()))
        }),
        _ => None,
    };
    first(one).is_some() && first(one) == first(other)
}

/// A mapping with the members that say what it is about, as the whole one has them.
fn identified(mut node: Node, whole: &Node) -> Node {
    let (Content::Mapping(entries), Content::Mapping(all)) = (&mut node.content, &whole.content)
    else {
        return node;
    };
    let document = whole.member("kind").is_some();
    let named = all.iter().enumerate().filter(|(position, (key, _))| {
        let of_document = matches!(key.text(), Some("apiVersion" | "kind" | "name"));
        if document {
            of_document
        } else {
            *position == 0
        }
    });
    let mut missing: Vec<(Node, Node)> = named
        .map(|(_, entry)| entry.clone())
        .filter(|(key, _)| !entries.iter().any(|(own, _)| own.text() == key.text()))
        .collect();
    missing.append(entries);
    *entries = missing;
    node
}

#[cfg(test)]
mod tests;
