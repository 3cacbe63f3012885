//! Reads a cluster's control planes before one of them is changed.
//!
//! Each reading is recorded on its own machine. The checks, and whoever asks what a plan waits for,
//! take them from there.

use bronzeward_core::operation::control_plane::ControlPlane;
use bronzeward_core::plan::Binding;
use bronzeward_words::Purpose;
use futures::future::join_all;

use super::gather::not_observed;
use super::{Controller, Stop};
use crate::node_observation::{Accessed, Wanted};
use crate::plan::identity;
use crate::ports::node::Asked;
use crate::ports::store::{
    ControlPlaneReads, LastObservation, Snapshot, Store, StoreError, StoreReads,
};
use crate::world::World;

/// The control planes of the plan's cluster as they were last read; none for a worker's plan.
pub(crate) async fn recorded<S: StoreReads>(
    rows: &mut S,
    binding: &Binding,
) -> Result<Vec<ControlPlane>, StoreError> {
    let mut all = Vec::new();
    if !binding.delivery.control_plane {
        return Ok(all);
    }
    let mut machines = rows.control_planes(binding.cluster).await?;
    // Whatever has become of it since the plan was made.
    machines.insert(binding.machine);
    let machines = Vec::from_iter(machines);
    for machine in rows.find(&machines).await? {
        all.push(ControlPlane {
            machine: machine.id,
            identity: identity(&machine),
            reading: rows.read(LastObservation::OfEtcd(machine.id)).await?,
        });
    }
    Ok(all)
}

impl<W: World> Controller<W> {
    /// All at once, so that a silent one does not let the others' readings grow old.
    pub(super) async fn read_other_control_planes(
        &self,
        binding: &Binding,
        accessed: &Accessed,
    ) -> Result<(), Stop> {
        let unread = |_| Stop::Later("the control planes could not be listed");
        let mut snapshot = self.parts.db.store().snapshot().await.map_err(unread)?;
        let others = snapshot.control_planes(binding.cluster).await;
        snapshot.close().await;
        let mut others = others.map_err(unread)?;
        others.remove(&binding.machine);
        let observer = &self.parts.observer;
        let asked = Asked {
            etcd: true,
            ..Asked::EVERYTHING
        };
        let readings = others.into_iter().map(|machine| async move {
            let id = self.parts.db.mint();
            let wanted = Wanted::of_machine(id, machine, Purpose::Evidence, asked);
            let (started, _) = observer.begin(&wanted).await?;
            let values = observer.read(&started, accessed, asked).await;
            observer.complete(started, values, None).await.map(drop)
        });
        let mut readings = join_all(readings).await.into_iter();
        readings.try_for_each(|recorded| recorded.map_err(not_observed))
    }
}
