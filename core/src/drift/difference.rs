//! How the text that a node showed differs from Applied: in its spelling, or in what it means.

pub use bronzeward_machineconfig::changes::cause::Cause;
use bronzeward_words::digest::ConfigDigest;

use crate::node_observation::Observation;

/// What was found out while the text was at hand. It speaks of two texts, so it stays true when
/// Applied moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextDifference {
    /// The digest that Applied had.
    pub from: ConfigDigest,
    /// None where both texts mean the same.
    pub cause: Option<Cause>,
}

impl TextDifference {
    /// The configuration of which the text is another spelling.
    pub fn spelling_of(self) -> Option<ConfigDigest> {
        self.cause.is_none().then_some(self.from)
    }
}

impl Observation {
    pub fn difference(&self) -> Option<TextDifference> {
        self.values.configuration.value()?.difference
    }

    /// Whether the node ran this configuration, in whatever spelling. That a request has landed
    /// is shown by the bytes alone.
    pub fn runs(&self, configuration: ConfigDigest) -> bool {
        let spelled = self.difference().and_then(TextDifference::spelling_of);
        self.digest() == Some(configuration) || spelled == Some(configuration)
    }
}
