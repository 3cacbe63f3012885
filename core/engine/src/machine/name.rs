//! A machine's name: a person's to replace, and its node's host name where nobody gave one.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::machine::MachineIdentity;
use bronzeward_core::principal::Controller;
use bronzeward_core::problem::Problem;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::MachineId;
use bronzeward_words::name::MachineName;

use crate::ports::node::NodeObservation;
use crate::ports::store::{LockMode, MachineBy, Read, Set, Snapshot, Standing, StandingReads};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::rows::MachineRow;
use crate::timeline::Log;
use crate::tx::{Failure, Kind, transact};
use crate::world::{Db, World};

/// The unique index over the names of a cluster's machines.
pub(super) const TAKEN: &str = "machine_name_key";

/// Why a machine keeps going without a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Unnamed {
    Superseded,
    /// It has a name, another machine of the cluster has this one, or the node is another machine.
    NotIts,
}

impl crate::tx::Refusal for Unnamed {}

impl<W: World> Requests<'_, W> {
    /// Replaces a machine's name. Another machine of the cluster that has it is named.
    pub async fn rename_machine(
        &self,
        admitted: &Admitted,
        machine: MachineId,
        next: &MachineName,
        reason: Option<&str>,
        render: impl Fn(&MachineRow, &Standing) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let act = ActDraft::new(self.db.mint(), Action::MACHINE_RENAMED).on(machine);
        let rules = self.db.rules();
        let outcome = self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let (tx, row) = tx.hold_machine(&rules, machine).await?;
            let row = row.ok_or_else(|| Problem::not_found("No such machine."))?;
            let mut row = row.into_row();
            let epoch = installation.epoch;
            let mut acting = self.acting(tx.open(), admitted, epoch, &act).await?;
            acting.rows().set(machine, next.clone()).await?;
            let data = Data::NameChange {
                from: row.name.replace(next.clone()),
                to: next.clone(),
                reason: reason.map(str::to_owned),
            };
            (row.timeline, _) = acting.append(machine, acting.entry(&data)).await?;
            let standing = acting.rows().standings(&[machine]).await?.remove(&machine);
            Ok(acting.settle(render(&row, &standing.unwrap_or_default())))
        });
        match outcome.await {
            Err(NotDone::Unique(TAKEN)) => {
                let mut snapshot = self.snapshot().await?;
                let row = snapshot.read(machine).await.ok().flatten();
                snapshot.close().await;
                let row = row.ok_or_else(|| Problem::not_found("No such machine."))?;
                Err(self.name_taken(row.cluster, next).await?)
            }
            outcome => outcome.map_err(NotDone::refused),
        }
    }

    /// The refusal of a name that a machine of the cluster has, naming that machine.
    pub(super) async fn name_taken(
        &self,
        cluster: bronzeward_words::id::ClusterId,
        name: &MachineName,
    ) -> Result<Refused, Refused> {
        let mut snapshot = self.snapshot().await?;
        let found = snapshot.read(MachineBy::Name(cluster, name.clone())).await;
        snapshot.close().await;
        let words = "Another machine of the cluster has the name.";
        Ok(super::recorded(words, "machine", found.ok().flatten()))
    }
}

/// Gives a machine without a name the host name that its node showed. It has a transaction of its
/// own, so that a name that another machine takes meanwhile costs no reading; the next reading
/// tries again.
pub(crate) async fn take_hostname<W: World>(
    db: &Db<W>,
    machine: MachineId,
    seen: &NodeObservation,
) {
    let (Ok(identity), Some(name)) = (&seen.identity, &seen.hostname) else {
        return;
    };
    let taken = transact(db.store(), Kind::Job, async |tx| {
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        if !db.admits(installation.epoch) {
            return Err(Unnamed::Superseded.into());
        }
        let (tx, row) = tx.lock_machine(machine, LockMode::Update).await?;
        let row = row.ok_or(Unnamed::NotIts)?.into_row();
        let (mut open, at) = tx.open_at().await?;
        let recorded = MachineIdentity {
            key: row.key,
            talos_cluster: row.talos_cluster,
        };
        let free = row.name.is_none() && identity.mismatch(&recorded).is_none();
        let other = open
            .rows()
            .read(MachineBy::Name(row.cluster, name.clone()))
            .await?;
        if !free || other.is_some() {
            return Err(Unnamed::NotIts.into());
        }
        open.rows().set(machine, name.clone()).await?;
        let data = Data::NameChange {
            from: None,
            to: name.clone(),
            reason: None,
        };
        let process = db.process();
        let by = Controller::unowned(process.owner.clone(), process.epoch);
        Log::new(open.rows(), machine, &by, at)
            .append(&data)
            .await?;
        open.done(())
    });
    match taken.await {
        Ok(_) | Err(Failure::Refused(_)) => {}
        Err(_) => tracing::info!(
            event = "machine-unnamed",
            %machine,
            "a machine did not get its node's host name; its next reading tries again"
        ),
    }
}
