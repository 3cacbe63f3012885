//! The record that a reading begins, made before the node is called.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::head::AssignmentAt;
use bronzeward_core::node_observation::Started;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{ClusterId, HeadId, MachineId};
use bronzeward_words::{HeadKind, Purpose};

use super::{Admitting, Begun, Machines, Observer, Refusal, Wanted, entry};
use crate::ports::store::{HeadsNamed, StoreError, StoreTx};
use crate::tx::{Failure, Kind, transact};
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
        let admitting = Admitting::wanted(wanted);
        let begun = self.all_begun(&admitting, std::slice::from_ref(wanted));
        begun.await?.pop().ok_or(Failure::Fault)
    }

    /// One reading for each machine that is admitted, in the order of `wanted`.
    pub(super) async fn all_begun(
        &self,
        admitting: &Admitting<'_>,
        wanted: &[Wanted],
    ) -> Result<Vec<(Started, Begun)>, Failure<Refusal>> {
        let committed = transact(self.db.store(), Kind::Job, async |tx| {
            let (mut open, machines, at) = self.admitted(tx, admitting).await?;
            let begun = self
                .record_starts(open.rows(), wanted, &machines, at)
                .await?;
            open.done(begun)
        })
        .await?;
        Ok(committed.into_inner())
    }

    async fn record_starts<T: StoreTx>(
        &self,
        rows: &mut T,
        wanted: &[Wanted],
        machines: &Machines,
        at: DbTime,
    ) -> Result<Vec<(Started, Begun)>, StoreError> {
        let mut entries = BTreeMap::new();
        for wanted in wanted {
            let machine = machines.get(&wanted.machine).ok_or(StoreError::Fault)?;
            let data = Data::ObservationStarted {
                observation: wanted.id,
                purpose: wanted.purpose,
                endpoint: wanted.route.unwrap_or(machine.endpoint),
                plan: wanted.plan,
                operation: wanted.operation,
            };
            let controller = self.controller(wanted.fence.as_ref());
            entries.insert(machine.id, entry(&data, &controller, wanted.plan, at));
        }
        let mut bases = rows.append_entries(&entries).await?;
        let assignments = assignments(rows, machines).await?;
        let (mut started, mut begun) = (Vec::new(), Vec::new());
        for wanted in wanted {
            let machine = machines.get(&wanted.machine).ok_or(StoreError::Fault)?;
            let controller = self.controller(wanted.fence.as_ref());
            let publication = wanted.purpose == Purpose::Publication;
            started.push(Started {
                id: wanted.id,
                machine: machine.id,
                purpose: wanted.purpose,
                basis: bases.remove(&machine.id).ok_or(StoreError::Fault)?,
                started_at: at,
                endpoint: wanted.route.unwrap_or(machine.endpoint),
                publication_generation: controller.generation.filter(|_| publication),
                controller,
                plan: wanted.plan,
                operation: wanted.operation,
                assignment: assignments.get(&machine.id).copied(),
                baseline: machine.state.applied.map(|applied| applied.baseline),
            });
            begun.push(Begun {
                cluster: machine.cluster,
                asked: wanted.asked.with_hostname(machine.name.is_none()),
            });
        }
        rows.insert(&started).await?;
        Ok(started.into_iter().zip(begun).collect())
    }
}

/// The assignment heads of the machines that ever had one.
async fn assignments<T: StoreTx>(
    rows: &mut T,
    machines: &Machines,
) -> Result<BTreeMap<MachineId, AssignmentAt>, StoreError> {
    let mut clusters: BTreeMap<ClusterId, BTreeSet<String>> = BTreeMap::new();
    for machine in machines.values() {
        let subjects = clusters.entry(machine.cluster).or_default();
        subjects.insert(machine.id.to_string());
    }
    let mut found = BTreeMap::new();
    for (cluster, subjects) in clusters {
        let named = HeadsNamed(cluster, HeadKind::Assignment, subjects);
        for row in rows.find(&named).await? {
            let (HeadId::Assignment(head), Ok(machine)) = (row.id, MachineId::parse(&row.subject))
            else {
                return Err(StoreError::Fault);
            };
            let revision = row.etag.revision;
            found.insert(machine, AssignmentAt { head, revision });
        }
    }
    Ok(found)
}
