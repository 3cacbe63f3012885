//! The older side of a diff, where the newer one hides what the older one shows.
//!
//! A value that became a reference is hidden on the older side too: at its own place, behind a key
//! that was renamed, in a list whose entries moved, in a block that a reference replaced. All else
//! that is old is shown.

use std::collections::{BTreeMap, BTreeSet};

use similar::{Algorithm, DiffTag, capture_diff_slices};

use super::{MARK, PAIRED};
use crate::changes::matching::{documents, items, members};
use crate::text::document::{Content, Node, Stream, walk};
use bronzeward_words::rules::{Rule, Rules};

/// The same inside an embedded JSON document, whose writer escapes the bracket.
const ESCAPED: &str = "\\u003credacted:";

/// Both sides are redacted configurations, parsed. Gives the base side to show, in its own
/// shape.
pub fn base_side<R: Rules>(rules: R, base: &Stream, output: &Stream) -> Stream {
    let mut side = base.clone();
    let pairing = Pairing {
        rules,
        fresh: fresh(base, output),
        moved: moved(base, output),
    };
    let partners = documents(&base.documents, &output.documents);
    for (root, partner) in side.documents.iter_mut().zip(partners) {
        let own = partner.map(|at| Beside::Own(&output.documents[at]));
        pairing.pair(root, None, own.unwrap_or(Beside::Nothing));
    }
    side
}

/// Whether a redaction token stands in a text, also one inside an embedded document.
pub fn hides(text: &str) -> bool {
    text.contains(MARK) || text.contains(ESCAPED)
}

/// Whether a text is a token, or several, and nothing else.
pub fn is_token(text: &str) -> bool {
    let mut rest = text;
    while let Some(inner) = rest.strip_prefix(MARK) {
        match inner.split_once('>') {
            Some((name, "")) => return !name.contains('<'),
            Some((_, next)) => rest = next,
            None => return false,
        }
    }
    false
}

fn any_hides(node: &Node) -> bool {
    let mut any = false;
    walk::every(node, &mut |visit| {
        any |= visit.node.text().is_some_and(hides);
    });
    any
}

/// Every scalar that hides something, with how often it stands there.
fn hidden(stream: &Stream) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    for root in &stream.documents {
        walk::every(root, &mut |visit| {
            if let Some(text) = visit.node.text().filter(|text| hides(text)) {
                *counts.entry(text.to_owned()).or_insert(0) += 1;
            }
        });
    }
    counts
}

/// What the output hides more often than the base: only that can stand for something that
/// the base shows.
fn fresh(base: &Stream, output: &Stream) -> BTreeSet<String> {
    let before = hidden(base);
    let more = hidden(output)
        .into_iter()
        .filter(|(text, count)| before.get(text).is_none_or(|before| before < count));
    more.map(|(text, _)| text).collect()
}

/// The names of members that hide something where the base has no member: a value may have
/// come there from another block, or from another document.
fn moved(base: &Stream, output: &Stream) -> BTreeSet<String> {
    let partners = documents(&output.documents, &base.documents);
    let mut names = BTreeSet::new();
    for (root, partner) in output.documents.iter().zip(partners) {
        let before = partner.map(|at| &base.documents[at]);
        walk::every(root, &mut |visit| {
            let (Some(text), Some(name)) = (visit.node.text(), visit.tokens.last()) else {
                return;
            };
            let there = |root| {
                let mut steps = visit.tokens.iter();
                steps.try_fold(root, |node, token| step(node, token))
            };
            if visit.part == walk::Part::Value && hides(text) && before.and_then(there).is_none() {
                names.insert(name.clone());
            }
        });
    }
    names
}

fn step<'a>(node: &'a Node, token: &str) -> Option<&'a Node> {
    match &node.content {
        Content::Sequence(items) => items.get(token.parse::<usize>().ok()?),
        _ => node.member(token),
    }
}

struct Pairing<R> {
    rules: R,
    fresh: BTreeSet<String>,
    moved: BTreeSet<String>,
}

/// What a node of the base is looked at beside.
#[derive(Clone, Copy)]
enum Beside<'a> {
    /// What stands in its place.
    Own(&'a Node),
    /// What came into the same block: the node may have become it.
    Near(&'a Node),
    Nothing,
}

impl<'a> Beside<'a> {
    fn node(self) -> Option<&'a Node> {
        match self {
            Beside::Own(node) | Beside::Near(node) => Some(node),
            Beside::Nothing => None,
        }
    }

    /// A part of it, as sure as the whole.
    fn part(self, part: &'a Node) -> Beside<'a> {
        match self {
            Beside::Own(_) => Beside::Own(part),
            _ => Beside::Near(part),
        }
    }
}

impl<R: Rules> Pairing<R> {
    fn pair(&self, node: &mut Node, name: Option<&str>, beside: Beside<'_>) {
        let whole = beside
            .node()
            .and_then(Node::text)
            .filter(|text| is_token(text));
        if whole.is_some_and(|token| self.stands_for(token, beside)) {
            return self.hide(node);
        }
        match &mut node.content {
            Content::Scalar(text) => {
                if let Some(shown) = self.text(text, name, beside) {
                    self.replace(node, &shown);
                }
            }
            Content::Alias(_) => {}
            Content::Sequence(list) => {
                let other = beside.node().map(|other| &other.content);
                let other = match other {
                    Some(Content::Sequence(other)) => other.as_slice(),
                    _ => &[],
                };
                let partners = items(list, other, false);
                let came = (0..other.len()).filter(|at| !partners.contains(&Some(*at)));
                let came: Vec<&Node> = came.map(|at| &other[at]).collect();
                for (item, partner) in list.iter_mut().zip(partners) {
                    match partner {
                        Some(at) => self.pair(item, name, beside.part(&other[at])),
                        None => self.gone(item, name, &came),
                    }
                }
            }
            Content::Mapping(block) => {
                let other = beside.node().map(|other| &other.content);
                let other = match other {
                    Some(Content::Mapping(other)) => other.as_slice(),
                    _ => &[],
                };
                self.block(block, other, beside);
            }
        }
    }

    fn block(&self, block: &mut [(Node, Node)], other: &[(Node, Node)], beside: Beside<'_>) {
        let partners = members(block, other);
        let came = (0..other.len()).filter(|at| !partners.contains(&Some(*at)));
        let came: Vec<&(Node, Node)> = came.map(|at| &other[at]).collect();
        // A reference to a whole block: its keys are values too.
        let mut keys = came.iter().filter_map(|(key, _)| key.text());
        let whole = keys.any(|key| self.fresh.contains(key));
        for ((key, value), partner) in block.iter_mut().zip(partners) {
            let name = walk::key_token(key);
            if let Some(at) = partner {
                self.pair(value, Some(&name), beside.part(&other[at].1));
            } else if whole {
                self.hide(key);
                self.hide(value);
            } else {
                let alike = came.iter().map(|(_, came)| came);
                let alike: Vec<&Node> = alike.filter(|came| related(value, came)).collect();
                self.gone(value, Some(&name), &alike);
            }
        }
    }

    /// A node without a partner may have become any of what came.
    fn gone(&self, node: &mut Node, name: Option<&str>, came: &[&Node]) {
        for came in came {
            self.pair(node, name, Beside::Near(came));
        }
        if came.is_empty() {
            self.pair(node, name, Beside::Nothing);
        }
    }

    fn stands_for(&self, hidden: &str, beside: Beside<'_>) -> bool {
        matches!(beside, Beside::Own(_)) || self.fresh.contains(hidden)
    }

    /// What a scalar is shown as, where that is not itself.
    fn text(&self, text: &str, name: Option<&str>, beside: Beside<'_>) -> Option<String> {
        if is_token(text) {
            return None;
        }
        let other = beside.node();
        if let Some(now) = other.and_then(Node::text).filter(|text| hides(text))
            && self.stands_for(now, beside)
        {
            return changed(text, now);
        }
        let hidden = match beside {
            Beside::Own(own) => own.text().is_none() && any_hides(own),
            _ => name.is_some_and(|name| self.moved.contains(name)),
        };
        hidden.then(|| PAIRED.to_owned())
    }

    fn hide(&self, node: &mut Node) {
        match &mut node.content {
            Content::Scalar(text) if is_token(text) => {}
            Content::Scalar(_) | Content::Alias(_) => self.replace(node, PAIRED),
            Content::Sequence(items) => items.iter_mut().for_each(|item| self.hide(item)),
            Content::Mapping(entries) => {
                for (key, value) in entries {
                    self.hide(key);
                    self.hide(value);
                }
            }
        }
    }

    fn replace(&self, node: &mut Node, shown: &str) {
        if self.rules.holds(Rule::PairedBase, false) {
            return;
        }
        let style = node.style;
        node.replace(Node::string(shown));
        if shown.contains('\n') {
            node.style = style;
        }
    }
}

/// Whether a member may have become another under a new key: blocks have a member in common.
fn related(old: &Node, new: &Node) -> bool {
    match (&old.content, &new.content) {
        (Content::Scalar(_), Content::Scalar(_)) | (Content::Sequence(_), Content::Sequence(_)) => {
            true
        }
        (Content::Mapping(old), Content::Mapping(new)) => {
            members(old, new).iter().any(Option::is_some)
        }
        _ => false,
    }
}

/// The older form of a text that now hides a part. Of several lines, those are hidden that
/// gave way to a line that hides something.
fn changed(text: &str, now: &str) -> Option<String> {
    let (old, new): (Vec<&str>, Vec<&str>) = (text.lines().collect(), now.lines().collect());
    if is_token(now) || old.len() < 2 || new.len() < 2 {
        return Some(PAIRED.to_owned());
    }
    let operations = capture_diff_slices(Algorithm::Myers, &old, &new);
    let mut inserts = operations.iter().filter(|one| one.tag() == DiffTag::Insert);
    let elsewhere = inserts.any(|one| new[one.new_range()].iter().any(|line| hides(line)));
    let mut shown: Vec<String> = old.iter().map(|line| (*line).to_owned()).collect();
    for operation in &operations {
        let range = operation.old_range();
        let hidden = match operation.tag() {
            DiffTag::Replace => gave_way(&old[range.clone()], &new[operation.new_range()]),
            tag => vec![tag == DiffTag::Delete && elsewhere; range.len()],
        };
        for (line, _) in shown[range]
            .iter_mut()
            .zip(hidden)
            .filter(|(_, hide)| *hide)
        {
            let indent = line.len() - line.trim_start().len();
            if !hides(line) {
                line.replace_range(indent.., PAIRED);
            }
        }
    }
    let mut shown = shown.join("\n");
    if text.ends_with('\n') {
        shown.push('\n');
    }
    (shown != text).then_some(shown)
}

/// Which of the old lines are hidden beside those that replaced them: the ones that begin as
/// a line with a token does, or all where none does.
fn gave_way(old: &[&str], new: &[&str]) -> Vec<bool> {
    let mut hidden = vec![false; old.len()];
    for line in new.iter().filter(|line| hides(line)) {
        let start = line.find(MARK).or_else(|| line.find(ESCAPED));
        let before = line[..start.unwrap_or_default()].trim();
        let alike = |old: &&str| !before.is_empty() && old.trim_start().starts_with(before);
        let all = !old.iter().any(alike);
        for (hidden, old) in hidden.iter_mut().zip(old) {
            *hidden |= all || alike(old);
        }
    }
    hidden
}

#[cfg(test)]
mod tests;
