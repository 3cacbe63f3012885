//! The use-time check's record: the artifact was opened and the access read.

use bronzeward_core::fence::Fence;
use bronzeward_core::node_observation::{AccessVersion, Read};
use bronzeward_core::operation::preflight::{ArtifactCheck, UseTimeCheck};
use bronzeward_core::plan::Binding;
use bronzeward_core::principal::Controller;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::OperationId;

use crate::operation::scene::{Refused, unowned};
use crate::ports::store::{CheckRecord, Insert, LockMode};
use crate::timeline::Log;
use crate::tx::{Failure, Kind, transact};
use crate::world::{Db, World};

/// What a check found, before it is recorded.
#[derive(Clone, Debug)]
pub struct Checked {
    pub access: Read<AccessVersion>,
    pub artifact: ArtifactCheck,
}

/// Records a check for a plan, or for the retry of its operation. Whether it admits
/// anything is the commitment's and the attempt's to compare, so a process of any epoch
/// may record one.
pub async fn record_check<W: World>(
    db: &Db<W>,
    binding: &Binding,
    operation: Option<(OperationId, &Fence)>,
    checked: &Checked,
) -> Result<UseTimeCheck, Failure<Refused>> {
    let rules = db.rules();
    let controller = operation.map_or_else(|| unowned(db), |(_, fence)| Controller::owning(fence));
    let committed = transact(db.store(), Kind::Job, async |tx| {
        let (tx, _) = tx.lock_installation(LockMode::Share).await?;
        let (tx, machine) = tx.hold_machine(&rules, binding.machine).await?;
        let (mut open, at) = tx.open_at().await?;
        let machine = machine.ok_or(Refused::Gone)?;
        let data = Data::UseTimeCheck {
            plan: binding.id,
            access: checked.access.clone(),
            artifact: checked.artifact,
        };
        let log = Log::new(open.rows(), machine.id, &controller, at);
        let revision = log.about(binding.id).append(&data).await?;
        let check = UseTimeCheck {
            plan: binding.id,
            controller: controller.clone(),
            revision,
            at,
            access: checked.access.clone(),
            artifact: checked.artifact,
        };
        let of = operation.map(|(operation, _)| operation);
        open.rows()
            .insert(&CheckRecord::of(&check, binding, of))
            .await?;
        open.done(check)
    })
    .await?;
    Ok(committed.into_inner())
}
