//! Members that a configuration has and leaves empty, as `files: []`.
//!
//! The machinery writes none of them, and until 1.14 a node takes their going for a change that
//! wants a reboot. So they are put back into what the machinery wrote.

use bronzeward_words::talos::Contract;

use super::matching::Identity;
use crate::text::document::{Content, Node, Stream, Style};
use crate::text::path::{Path, ShownPath};

/// A list or a mapping of the v1alpha1 document that a node does not change while it runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Member {
    parent: &'static [&'static str],
    name: &'static str,
    list: bool,
}

const fn list(parent: &'static [&'static str], name: &'static str) -> Member {
    Member {
        parent,
        name,
        list: true,
    }
}

const MEMBERS: [Member; 6] = [
    list(&["machine"], "files"),
    list(&["machine"], "disks"),
    list(&["machine", "udev"], "rules"),
    list(&["machine", "systemDiskEncryption", "state"], "options"),
    list(&["machine", "systemDiskEncryption", "ephemeral"], "options"),
    Member {
        parent: &["machine"],
        name: "env",
        list: false,
    },
];

/// The first minor to which an empty member and an absent one are the same.
const INDIFFERENT: Contract = Contract {
    major: 1,
    minor: 14,
};

/// The empty members of one configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EmptyMembers(Vec<Member>);

impl EmptyMembers {
    pub fn of(configuration: &Stream) -> Self {
        let main = configuration.documents.iter().find(|root| is_main(root));
        let empty = |member: &Member| {
            let node = main.and_then(|main| main.below(member.parent)?.member(member.name));
            node.is_some_and(|node| match &node.content {
                Content::Sequence(items) => items.is_empty(),
                Content::Mapping(entries) => entries.is_empty(),
                Content::Scalar(_) | Content::Alias(_) => false,
            })
        };
        Self(MEMBERS.into_iter().filter(empty).collect())
    }

    /// Those that `other` has too.
    #[must_use]
    pub fn shared_with(mut self, other: &Self) -> Self {
        self.0.retain(|member| other.0.contains(member));
        self
    }

    /// Where a node of this minor tells the two apart.
    pub fn differences(&self, other: &Self, minor: Option<Contract>) -> Vec<ShownPath> {
        if minor.is_some_and(|minor| minor >= INDIFFERENT) {
            return Vec::new();
        }
        let of_one = |member: &&Member| self.0.contains(member) != other.0.contains(member);
        let paths = MEMBERS.iter().filter(of_one).map(|member| {
            let tokens = member.parent.iter().chain([&member.name]);
            Path::new(0, tokens.map(|&token| token.to_owned()).collect())
        });
        paths.map(|path| ShownPath(path.written())).collect()
    }

    /// The configuration with those that it lacks; none where it lacks none. Each comes last in
    /// its mapping, so that nothing else changes its place.
    pub fn added_to(&self, configuration: &Stream) -> Option<Stream> {
        if self.0.is_empty() {
            return None;
        }
        let mut with = configuration.clone();
        let main = with.documents.iter_mut().find(|root| is_main(root))?;
        for member in &self.0 {
            let parent = main.below_mut(member.parent);
            if let Some(parent) = parent.filter(|parent| parent.member(member.name).is_none()) {
                let mut empty = match member.list {
                    true => Node::sequence(Vec::new()),
                    false => Node::mapping(Vec::new()),
                };
                empty.style = Style::Flow;
                parent.set_member(member.name, Some(empty));
            }
        }
        (with != *configuration).then_some(with)
    }
}

fn is_main(root: &Node) -> bool {
    !root.is_null() && Identity::of(root).kind.is_none()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::document::walk::tests::{list, map, text};

    fn machine(members: Vec<(&str, Node)>) -> Stream {
        Stream {
            documents: vec![map(vec![("machine", map(members))])],
        }
    }

    #[test]
    fn an_empty_member_comes_back_unless_a_fragment_filled_it_or_took_its_parent() {
        let base = EmptyMembers::of(&machine(vec![
            ("files", list(vec![])),
            ("env", map(vec![])),
            ("udev", map(vec![("rules", list(vec![]))])),
        ]));
        let composed = machine(vec![("env", map(vec![("A", text("b"))]))]);
        let with = base.added_to(&composed).expect("it lacks one");
        let gone = |minor| {
            let minor = Some(Contract { major: 1, minor });
            let paths = base.differences(&EmptyMembers::of(&with), minor);
            paths
                .iter()
                .map(|path| path.as_str().to_owned())
                .collect::<Vec<_>>()
        };
        assert_eq!(
            gone(13),
            ["doc[0]/machine/udev/rules", "doc[0]/machine/env"]
        );
        assert!(gone(14).is_empty());
        assert!(base.added_to(&with).is_none());
    }
}
