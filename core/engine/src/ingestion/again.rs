//! A machine that is imported again: its fragments' part stays out of its base.

use bronzeward_core::problem::Problem;
use bronzeward_machineconfig::ingest::Extraction;
use bronzeward_machineconfig::ingest::again::{Again, Known};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::MachineId;

use super::{Ingester, refusal};
use crate::decide::decide;
use crate::ports::store::{StoreError, StoreReads};
use crate::world::World;

impl<W: World> Ingester<W> {
    /// The import of a node whose Applied release composed fragments, based on what was known of
    /// it; every other import as it is.
    pub(crate) async fn based(
        &self,
        machine: MachineId,
        extraction: Extraction,
    ) -> Result<Extraction, Problem> {
        let known = self.read(async |reads| known(reads, machine).await);
        let Some(known) = known.await? else {
            return Ok(extraction);
        };
        let mut again = Again::new(self.db.rules(), extraction, known);
        let decided = decide(&mut again, &*self.renderer, || self.db.mint_bits()).await;
        let based = decided.map_err(|why| refusal::undecided(&why))?;
        Ok(again.finish(based))
    }
}

async fn known<S: StoreReads>(
    reads: &mut S,
    machine: MachineId,
) -> Result<Option<Known>, StoreError> {
    let row = reads.read(machine).await?;
    let Some(applied) = row.and_then(|row| row.state.applied) else {
        return Ok(None);
    };
    let release = reads.planned_release(applied.release, machine).await?;
    let Some(covered) = release.and_then(|release| release.machine) else {
        return Ok(None);
    };
    if covered.facts.assignment.is_none() {
        return Ok(None);
    }
    let base = covered.facts.import_base;
    let Some(row) = reads.read(base).await? else {
        return Ok(None);
    };
    // What was sent is the release's own text; what was adopted is the import's.
    let sent = covered.facts.artifact_digest == ConfigDigest::from_bytes(applied.digest);
    let ran = match (sent, covered.review) {
        (true, Some(review)) => review,
        (true, None) => return Ok(None),
        (false, _) => row.canonical.clone(),
    };
    if !row.declarations.embedded.is_empty() {
        return Ok(None);
    }
    Ok(Some(Known {
        ran: Plaintext::new(ran),
        base: Plaintext::new(row.document),
        references: row.declarations.references,
    }))
}
