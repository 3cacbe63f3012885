//! The record that a reading begins, made before the node is called.

use bronzeward_core::node_observation::Started;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_words::Purpose;
use bronzeward_words::id::ClusterId;

use super::{Admitting, Begun, Observer, Refusal, Wanted};
use crate::ports::store::{AssignmentOf, StoreTx};
use crate::rows::MachineRow;
use crate::timeline::Log;
use crate::tx::{Abort, Failure, Kind, OpenTx, transact};
use crate::world::World;

impl<W: World> Observer<W> {
    /// Records that a read begins. The *started* entry's revision is the read's basis.
    pub async fn begin(&self, wanted: &Wanted) -> Result<(Started, ClusterId), Failure<Refusal>> {
        let (started, begun) = self.begun(wanted).await?;
        Ok((started, begun.cluster))
    }

    pub(super) async fn begun(
        &self,
        wanted: &Wanted,
    ) -> Result<(Started, Begun), Failure<Refusal>> {
        let committed = transact(self.db.store(), Kind::Job, async |tx| {
            let (open, machine, at) = self.admitted(tx, &Admitting::wanted(wanted)).await?;
            self.record_start(open, wanted, &machine, at).await
        })
        .await?;
        Ok(committed.into_inner())
    }

    async fn record_start<T: StoreTx>(
        &self,
        mut open: OpenTx<T>,
        wanted: &Wanted,
        machine: &MachineRow,
        at: DbTime,
    ) -> Result<crate::tx::Ended<T, (Started, Begun)>, Abort<Refusal>> {
        let endpoint = wanted.route.unwrap_or(machine.endpoint);
        let controller = self.controller(wanted.fence.as_ref());
        let data = Data::ObservationStarted {
            observation: wanted.id,
            purpose: wanted.purpose,
            endpoint,
            plan: wanted.plan,
            operation: wanted.operation,
        };
        let log = Log::new(open.rows(), machine.id, &controller, at);
        let basis = log.about(wanted.plan).append(&data).await?;
        let assignment = open.rows().read(AssignmentOf(machine.id)).await?;
        let publication = wanted.purpose == Purpose::Publication;
        let started = Started {
            id: wanted.id,
            machine: machine.id,
            purpose: wanted.purpose,
            basis,
            started_at: at,
            endpoint,
            publication_generation: controller.generation.filter(|_| publication),
            controller,
            plan: wanted.plan,
            operation: wanted.operation,
            assignment,
            baseline: machine.state.applied.map(|applied| applied.baseline),
        };
        open.rows().insert(&started).await?;
        let begun = Begun {
            cluster: machine.cluster,
            asked: wanted.asked.with_hostname(machine.name.is_none()),
        };
        open.done((started, begun))
    }
}
