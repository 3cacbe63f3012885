//! A node's warnings about what it accepted, made fit for the timeline.

use bronzeward_core::operation::attempt::NodeWarnings;
use bronzeward_core::plan::Binding;
use bronzeward_machineconfig::redact::warning;
use bronzeward_machineconfig::secret::Plaintext;

use crate::ports::store::{Snapshot, Store, StoreReads};
use crate::world::{Db, World};

/// Without the artifact's redacted form they are counted, and none is shown.
pub(super) async fn redacted<W: World>(
    db: &Db<W>,
    binding: &Binding,
    artifact: &Plaintext,
    warnings: Vec<Plaintext>,
) -> Option<NodeWarnings> {
    if warnings.is_empty() {
        return None;
    }
    let mut texts = Vec::new();
    if let Ok(mut snapshot) = db.store().snapshot().await {
        if let Some(review) = review(&mut snapshot, binding).await {
            texts = warning::shown(db.rules(), &warnings, artifact, &review);
        }
        snapshot.close().await;
    }
    let count = u32::try_from(warnings.len()).unwrap_or(u32::MAX);
    Some(NodeWarnings { count, texts })
}

async fn review<S: StoreReads>(rows: &mut S, binding: &Binding) -> Option<String> {
    let release = rows.planned_release(binding.release, binding.machine).await;
    release.ok()??.machine?.review
}
