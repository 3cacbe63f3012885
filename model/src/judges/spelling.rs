//! Texts that differ from Applied in their spelling alone.

use bronzeward_core::node_observation::Observation;
use bronzeward_words::digest::ConfigDigest;

use super::case::Case;
use super::{Verdict, violation};
use crate::change::Change;
use crate::ports::node::Nodes;

/// The configuration of which a reading says that it showed another spelling.
pub fn spelled(seen: &Observation) -> Option<ConfigDigest> {
    let difference = seen.values.configuration.value()?.difference?;
    difference.cause.is_none().then_some(difference.from)
}

/// Whether a reading showed this configuration. Its word is taken, since [`look`] holds it to what
/// was written on the node.
pub fn shows(seen: &Observation, configuration: ConfigDigest) -> bool {
    [seen.digest(), spelled(seen)].contains(&Some(configuration))
}

pub fn look(case: &Case<'_>, nodes: &Nodes) -> Verdict {
    for change in case.changes {
        if let Change::Observation(changed) = change
            && let Some(seen) = &changed.after
            && let Some((text, of)) = seen.digest().zip(spelled(seen))
            && !nodes.mean_the_same(text, of)
        {
            return violation(
                "another spelling means the same",
                format!("{}", seen.started.id),
            );
        }
    }
    Ok(())
}
