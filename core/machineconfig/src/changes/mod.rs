//! What a plan changes, by path: the list that an approver reads beside the diff.
//!
//! Both sides come redacted, and the older one went through `redact::paired`; so whatever is in
//! them may be shown.

pub mod cause;
pub mod difference;
pub mod effect;
pub mod empty;
pub mod matching;
pub mod reason;
pub mod values;

use std::fmt;

use crate::redact::TOKEN;
use crate::redact::paired::hides;
use crate::text::document::walk::key_token;
use crate::text::document::{Content, Node, Stream};
use crate::text::path::{Path, ShownPath};

pub use matching::Identity;

/// A leaf as a side shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leaf {
    pub text: String,
    /// The text is, or holds, what stands for a withheld value.
    pub withheld: bool,
}

/// One leaf that differs.
#[derive(Clone, PartialEq, Eq)]
pub struct Change {
    pub document: Identity,
    /// Where it stands, or stood if it has gone. Keys in it are redacted already.
    pub path: Path,
    pub was: Option<Leaf>,
    pub now: Option<Leaf>,
}

impl Change {
    /// The path as it is shown everywhere: a hidden key says no more than that.
    pub fn shown(&self) -> ShownPath {
        let tokens = self.path.tokens.iter().map(|token| match hides(token) {
            true => TOKEN.to_owned(),
            false => token.clone(),
        });
        ShownPath::stored(Path::new(self.path.document, tokens.collect()).written())
    }
}

impl fmt::Debug for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = |leaf: &Option<Leaf>| leaf.as_ref().map(|leaf| leaf.text.clone());
        let (was, now) = (text(&self.was), text(&self.now));
        write!(f, "{} {was:?} -> {now:?}", self.shown().as_str())
    }
}

/// Two sides, compared.
pub struct Compared {
    /// The older side in the newer one's order and form, so that a diff of the two texts
    /// shows nothing but what changes.
    pub before: Stream,
    pub changes: Vec<Change>,
}

/// Compares two redacted configurations. `loose`: the older one is as people wrote it.
pub fn compare(before: &Stream, after: &Stream, loose: bool) -> Compared {
    let mut walk = Walk {
        loose,
        changes: Vec::new(),
    };
    let partners = matching::documents(&before.documents, &after.documents);
    let mut documents = Vec::with_capacity(before.documents.len());
    for own in matching::order(&partners) {
        let root = &before.documents[own];
        let mut at = At {
            document: Identity::of(root),
            path: Path::new(partners[own].unwrap_or(own), Vec::new()),
        };
        documents.push(match partners[own] {
            Some(partner) => walk.pair(&mut at, root, &after.documents[partner]),
            None => walk.gone(&mut at, root),
        });
    }
    for (index, root) in after.documents.iter().enumerate() {
        if !partners.contains(&Some(index)) {
            let mut at = At {
                document: Identity::of(root),
                path: Path::new(index, Vec::new()),
            };
            walk.leaves(&mut at, root, false);
        }
    }
    Compared {
        before: Stream { documents },
        changes: walk.changes,
    }
}

struct At {
    document: Identity,
    path: Path,
}

impl At {
    fn below<T>(&mut self, token: String, act: impl FnOnce(&mut At) -> T) -> T {
        self.path.tokens.push(token);
        let done = act(self);
        self.path.tokens.pop();
        done
    }
}

struct Walk {
    loose: bool,
    changes: Vec<Change>,
}

impl Walk {
    /// Two nodes in one place; gives the older one as it is written beside the newer.
    fn pair(&mut self, at: &mut At, before: &Node, after: &Node) -> Node {
        let said = |node| matching::meaning(node, self.loose);
        if said(before) == said(after) {
            return after.clone();
        }
        match (&before.content, &after.content) {
            (Content::Mapping(old), Content::Mapping(new)) => {
                let partners = matching::members(old, new);
                let mut entries = Vec::with_capacity(old.len());
                for own in matching::order(&partners) {
                    let (key, value) = &old[own];
                    let value = at.below(key_token(key), |at| match partners[own] {
                        Some(partner) => self.pair(at, value, &new[partner].1),
                        None => self.gone(at, value),
                    });
                    if partners[own].is_some() || !(self.loose && matching::empty(&value)) {
                        entries.push((key.clone(), value));
                    }
                }
                for (index, (key, value)) in new.iter().enumerate() {
                    if !partners.contains(&Some(index)) {
                        at.below(key_token(key), |at| self.leaves(at, value, false));
                    }
                }
                made(before, Content::Mapping(entries))
            }
            (Content::Sequence(old), Content::Sequence(new)) => {
                let partners = matching::items(old, new, self.loose);
                let mut items = Vec::with_capacity(old.len());
                for (own, (item, partner)) in old.iter().zip(&partners).enumerate() {
                    let token = partner.unwrap_or(own).to_string();
                    items.push(at.below(token, |at| match partner {
                        Some(partner) => self.pair(at, item, &new[*partner]),
                        None => self.gone(at, item),
                    }));
                }
                for (index, item) in new.iter().enumerate() {
                    if !partners.contains(&Some(index)) {
                        at.below(index.to_string(), |at| self.leaves(at, item, false));
                    }
                }
                made(before, Content::Sequence(items))
            }
            _ => {
                if let (Some(was), Some(now)) = (leaf(before), leaf(after)) {
                    self.push(at, Some(was), Some(now));
                } else {
                    self.leaves(at, before, true);
                    self.leaves(at, after, false);
                }
                before.clone()
            }
        }
    }

    fn gone(&mut self, at: &mut At, node: &Node) -> Node {
        if !(self.loose && matching::empty(node)) {
            self.leaves(at, node, true);
        }
        node.clone()
    }

    /// Every leaf at and below a node that one side alone has.
    fn leaves(&mut self, at: &mut At, node: &Node, old: bool) {
        if let Some(leaf) = leaf(node) {
            match old {
                true => self.push(at, Some(leaf), None),
                false => self.push(at, None, Some(leaf)),
            }
            return;
        }
        match &node.content {
            Content::Scalar(_) | Content::Alias(_) => {}
            Content::Sequence(items) => {
                for (index, item) in items.iter().enumerate() {
                    at.below(index.to_string(), |at| self.leaves(at, item, old));
                }
            }
            Content::Mapping(entries) => {
                for (key, value) in entries {
                    at.below(key_token(key), |at| self.leaves(at, value, old));
                }
            }
        }
    }

    fn push(&mut self, at: &At, was: Option<Leaf>, now: Option<Leaf>) {
        self.changes.push(Change {
            document: at.document.clone(),
            path: at.path.clone(),
            was,
            now,
        });
    }
}

fn made(like: &Node, content: Content) -> Node {
    let mut node = Node::null();
    node.tag.clone_from(&like.tag);
    node.style = like.style;
    node.content = content;
    node
}

/// A node that has nothing below it, as text.
fn leaf(node: &Node) -> Option<Leaf> {
    let text = match &node.content {
        Content::Scalar(text) => text.clone(),
        Content::Alias(name) => format!("*{name}"),
        Content::Sequence(items) if items.is_empty() => "[]".to_owned(),
        Content::Mapping(entries) if entries.is_empty() => "{}".to_owned(),
        Content::Sequence(_) | Content::Mapping(_) => return None,
    };
    let withheld = hides(&text);
    Some(Leaf { text, withheld })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::document::walk::tests::{list, map, text};

    fn told(before: Vec<Node>, after: Vec<Node>, loose: bool) -> Vec<String> {
        let stream = |documents| Stream { documents };
        let compared = compare(&stream(before), &stream(after), loose);
        let of = |leaf: &Option<Leaf>| leaf.as_ref().map_or("-".to_owned(), |it| it.text.clone());
        let line = |it: &Change| {
            let (was, now) = (of(&it.was), of(&it.now));
            format!("{}: {} {was} {now}", it.document, it.shown().as_str())
        };
        compared.changes.iter().map(line).collect()
    }

    #[test]
    fn each_leaf_that_differs_is_named_with_what_it_was_and_is() {
        let before = map(vec![
            ("a", text("1")),
            ("b/c", text("2")),
            (
                "gone",
                map(vec![("x", text("3")), ("y", list(vec![text("4")]))]),
            ),
            ("same", text("5")),
        ]);
        let after = map(vec![
            ("same", text("5")),
            ("a", text("9")),
            ("came", list(vec![])),
        ]);
        let wanted = [
            "v1alpha1: doc[0]/a 1 9",
            "v1alpha1: doc[0]/b~1c 2 -",
            "v1alpha1: doc[0]/gone/x 3 -",
            "v1alpha1: doc[0]/gone/y/0 4 -",
            "v1alpha1: doc[0]/came - []",
        ];
        let mut found = told(vec![before], vec![after], false);
        found.sort_by_key(|line| wanted.iter().position(|wanted| line == wanted));
        assert_eq!(found, wanted);
    }

    #[test]
    fn documents_and_entries_that_moved_are_no_change() {
        let volume = |name: &str| map(vec![("kind", text("V")), ("name", text(name))]);
        let hosts = |ips: &[&str]| {
            let hosts = ips
                .iter()
                .map(|ip| map(vec![("ip", text(ip)), ("alias", text("a"))]));
            map(vec![("hosts", list(hosts.collect()))])
        };
        let before = vec![hosts(&["1", "2", "3"]), volume("a"), volume("b")];
        let after = vec![hosts(&["0", "1", "3"]), volume("b"), volume("c")];
        let wanted = [
            "v1alpha1: doc[0]/hosts/1/ip 2 -",
            "v1alpha1: doc[0]/hosts/1/alias a -",
            "v1alpha1: doc[0]/hosts/0/ip - 0",
            "v1alpha1: doc[0]/hosts/0/alias - a",
            "V a: doc[1]/kind V -",
            "V a: doc[1]/name a -",
            "V c: doc[2]/kind - V",
            "V c: doc[2]/name - c",
        ];
        let mut found = told(before, after, false);
        found.sort_by_key(|line| wanted.iter().position(|wanted| line == wanted));
        assert_eq!(found, wanted);
    }

    #[test]
    fn two_entries_in_another_order_are_a_change() {
        let of = |names: [&str; 2]| {
            let items = names.map(|name| map(vec![("name", text(name))]));
            map(vec![("l", list(items.to_vec()))])
        };
        assert_eq!(
            told(vec![of(["a", "b"])], vec![of(["b", "a"])], false).len(),
            2
        );
    }

    #[test]
    fn a_file_that_people_wrote_differs_by_what_it_says() {
        let written = map(vec![
            ("b", Node::scalar("!!int", "1")),
            ("none", Node::null()),
            ("a", text("x")),
        ]);
        let after = map(vec![("a", text("x")), ("b", text("1"))]);
        assert!(told(vec![written.clone()], vec![after.clone()], true).is_empty());
        assert_eq!(told(vec![written], vec![after], false).len(), 2);
    }

    #[test]
    fn the_older_side_is_written_in_the_order_of_the_newer() {
        let before = map(vec![
            ("b", text("1")),
            ("gone", text("2")),
            ("a", text("3")),
        ]);
        let after = map(vec![("a", text("3")), ("b", text("9"))]);
        let stream = |root| Stream {
            documents: vec![root],
        };
        let before = compare(&stream(before), &stream(after), false).before;
        let mut keys = Vec::new();
        crate::text::document::walk::every(&before.documents[0], &mut |visit| {
            keys.extend(
                visit
                    .tokens
                    .last()
                    .filter(|_| visit.part == crate::text::document::walk::Part::Value)
                    .cloned(),
            );
        });
        assert_eq!(keys, ["a", "b", "gone"]);
    }

    #[test]
    fn a_hidden_key_is_no_part_of_a_path() {
        let before = map(vec![("<redacted:t@1#0>", text("<redacted:t@1#0>"))]);
        let found = told(vec![before], vec![map(vec![("a", text("b"))])], false);
        assert_eq!(found[0], "v1alpha1: doc[0]/<redacted> <redacted:t@1#0> -");
    }
}
