//! Members of mappings, reached by their keys. Aliases are not followed.

use super::{Content, Node};

impl Node {
    /// What stands under these keys, one below the other.
    pub fn below(&self, keys: &[&str]) -> Option<&Node> {
        keys.iter().try_fold(self, |node, key| node.member(key))
    }

    pub fn below_mut(&mut self, keys: &[&str]) -> Option<&mut Node> {
        keys.iter().try_fold(self, |node, key| {
            let Content::Mapping(entries) = &mut node.content else {
                return None;
            };
            let entry = entries.iter_mut().find(|(own, _)| own.text() == Some(key));
            entry.map(|(_, value)| value)
        })
    }

    /// Makes a value the last member of a mapping, or takes the member out.
    pub fn set_member(&mut self, name: &str, value: Option<Node>) {
        if let Content::Mapping(entries) = &mut self.content {
            entries.retain(|(key, _)| key.text() != Some(name));
            entries.extend(value.map(|value| (Node::string(name), value)));
        }
    }
}
