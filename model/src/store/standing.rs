//! What stands beside machines' rows, for their answers: a few statements for a whole page.

use std::collections::BTreeMap;

use bronzeward_core::node_observation::Unread;
use bronzeward_core::plan::waiting::Unseen;
use bronzeward_core::problem::Member;
use bronzeward_engine::ports::store::{
    DriftRecord, Find, FreezeRecord, Seen, SightingsOf, Standing, StandingReads,
};
use bronzeward_words::TimelineKind;
use bronzeward_words::id::MachineId;

use crate::pg::session::Session;
use crate::store::drift::{Drift, open_drift};
use crate::store::kept::Out;
use crate::store::node_observation::{latest, latest_configuration};
use crate::store::page::owned;

/// The reason that a freeze's entry tells.
fn reason(data: &Member) -> Option<String> {
    let Member::Object(members) = data else {
        return None;
    };
    match members.get("reason") {
        Some(Member::Text(reason)) => Some(reason.clone()),
        _ => None,
    }
}

impl StandingReads for Session {
    async fn standings(&mut self, machines: &[MachineId]) -> Out<BTreeMap<MachineId, Standing>> {
        let mut found: BTreeMap<MachineId, Standing> = BTreeMap::new();
        self.query("read artifacts", |tables, eye| {
            for machine in machines {
                let Some(state) = tables.machine.machine_states.get(eye, machine) else {
                    continue;
                };
                let applied = state.applied.map(|applied| applied.release);
                for release in [state.desired, applied].into_iter().flatten() {
                    let of = tables
                        .release
                        .release_machines
                        .get(eye, &(release, *machine));
                    if let Some(of) = of {
                        let standing = found.entry(*machine).or_default();
                        standing
                            .artifacts
                            .insert(release, of.new.configuration_digest);
                    }
                }
            }
        })
        .await?;
        self.query("read observed configurations", |tables, eye| {
            for machine in machines {
                let Some(observation) = latest_configuration(tables, eye, *machine) else {
                    continue;
                };
                found.entry(*machine).or_default().observed =
                    observation.digest().map(|digest| Seen {
                        observation: observation.started.id,
                        digest,
                        spelling_of: observation.difference().and_then(|it| it.spelling_of()),
                        at: observation.at,
                    });
            }
        })
        .await?;
        self.query("read open drift", |tables, eye| {
            for machine in machines {
                let Some(Drift {
                    drift: open,
                    opened_at,
                    ..
                }) = open_drift(tables, eye, *machine)
                else {
                    continue;
                };
                let last = tables
                    .node_observation
                    .observations
                    .get(eye, &open.last_observation);
                found.entry(*machine).or_default().drift = Some(DriftRecord {
                    opened: open.revision,
                    observation: open.observation,
                    last_observation: open.last_observation,
                    late_landing: open.late_landing,
                    cause: last.and_then(|last| last.difference()?.cause),
                    at: *opened_at,
                });
            }
        })
        .await?;
        self.query("read freezes", |tables, eye| {
            for machine in machines {
                let row = tables.machine.machines.get(eye, machine);
                if !row.is_some_and(|row| row.frozen) {
                    continue;
                }
                let timelines = &tables.timeline.timelines;
                let mut entries = owned(timelines, eye, *machine, 0, i64::MAX).rev();
                let entry = entries.find(|(_, entry)| entry.kind == TimelineKind::Freeze);
                let Some((act, by, entry)) =
                    entry.and_then(|(_, entry)| Some((entry.act?, entry.actor?, entry)))
                else {
                    continue;
                };
                found.entry(*machine).or_default().freeze = Some(FreezeRecord {
                    act,
                    by,
                    at: entry.at,
                    reason: reason(&entry.data),
                });
            }
        })
        .await?;
        self.query("read the latest readings", |tables, eye| {
            for machine in machines {
                let Some(latest) = latest(tables, eye, *machine) else {
                    continue;
                };
                let values = &latest.values;
                let configuration = values.configuration.cause();
                let shown = values.identity.value().is_some()
                    && configuration.is_none_or(|cause| cause == Unread::NotAsked);
                if !shown {
                    found.entry(*machine).or_default().unseen = Some(Unseen {
                        observation: latest.started.id,
                        at: latest.at,
                        accessed: values.access.value().is_some(),
                    });
                }
            }
        })
        .await?;
        for (machine, sightings) in Find::find(self, &SightingsOf(machines.to_vec())).await? {
            if sightings.latest.is_some() {
                found.entry(machine).or_default().sightings = sightings;
            }
        }
        Ok(found)
    }
}
