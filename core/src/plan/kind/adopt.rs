//! The plan kind `adopt`: it takes what a machine runs as Applied, and sends nothing.
//!
//! What must hold when it is carried out is in `plan/adopt`.

use super::Terms;
use crate::plan::{CreateFacts, CreateRefusal, ReleaseMachineFacts};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::ImportBaseRevisionId;
use bronzeward_words::rules::{Rule, Rules};

/// The configuration that the machine is expected to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Adopt {
    pub import_base: ImportBaseRevisionId,
    pub import_base_digest: ConfigDigest,
}

/// Its terms, and what the node must show to be adopted.
pub(super) fn terms<R: Rules>(
    rules: &R,
    facts: &CreateFacts<'_>,
    covered: &ReleaseMachineFacts,
) -> Result<(Terms, ConfigDigest), CreateRefusal> {
    // A new import base, as a file that was sent, is taken from where the machine is.
    let another = facts
        .applied_base
        .is_some_and(|base| base != covered.import_base);
    let reason = facts.applied.is_none()
        || facts.scope.open_drift.is_some()
        || another
        || facts.installed_again;
    if !rules.holds(Rule::AdoptNeedsReason, reason) {
        return Err(CreateRefusal::NothingToAdopt);
    }
    let terms = Terms::Adopt(Adopt {
        import_base: covered.import_base,
        import_base_digest: covered.import_base_digest,
    });
    Ok((terms, covered.import_base_digest))
}
