//! The readings that tell what became of machines.

use bronzeward_core::machine::{MachineIdentity, Sighting, Sightings};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::problem::Member;
use bronzeward_engine::ports::store::{Find, SightingsOf};
use bronzeward_words::TimelineKind;
use bronzeward_words::id::{MachineId, ObservationId};

use crate::pg::session::Session;
use crate::pg::{Eye, Tables};
use crate::store::kept::Out;
use crate::store::node_observation::{completed, latest};
use crate::store::page::owned;

fn own(tables: &Tables, eye: Eye, of: MachineId) -> Option<&Observation> {
    let machine = tables.machine.machines.get(eye, &of)?;
    let cluster = tables.machine.clusters.get(eye, &machine.cluster)?;
    let recorded = MachineIdentity {
        key: machine.key.clone(),
        talos_cluster: cluster.talos_cluster.clone(),
    };
    completed(tables, eye, of, i64::MIN).rfind(|seen| seen.identity_mismatch(&recorded) == Ok(None))
}

fn applied(tables: &Tables, eye: Eye, of: MachineId) -> Option<&Observation> {
    let mut entries = owned(&tables.timeline.timelines, eye, of, 0, i64::MAX);
    let (_, entry) = entries.rfind(|(_, entry)| entry.kind == TimelineKind::AppliedChange)?;
    let Member::Object(members) = &entry.data else {
        return None;
    };
    let Member::Text(id) = members.get("observation")? else {
        return None;
    };
    tables
        .node_observation
        .observations
        .get(eye, &ObservationId::parse(id).ok()?)
}

impl Find<SightingsOf, (MachineId, Sightings)> for Session {
    async fn find(&mut self, SightingsOf(of): &SightingsOf) -> Out<Vec<(MachineId, Sightings)>> {
        self.query("read sightings", |tables, eye| {
            let sightings = |id| Sightings {
                latest: latest(tables, eye, id).map(Sighting::of),
                own: own(tables, eye, id).map(Sighting::of),
                applied: applied(tables, eye, id).map(Sighting::of),
            };
            of.iter().map(|id| (*id, sightings(*id))).collect()
        })
        .await
    }
}
