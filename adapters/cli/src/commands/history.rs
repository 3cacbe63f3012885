//! A machine's timeline and its readings.

use bronzeward_client::api::bodies::machine::{Machine, Observation};
use bronzeward_client::api::routes;
use bronzeward_client::wording;
use bronzeward_words::TimelineKind;

use super::common::{Listing, NEWEST, rows};
use crate::failure::Done;
use crate::session::Session;
use crate::value::{self, joined};

pub fn timeline(s: &Session, machine: &Machine, newest: bool, listing: &Listing) -> Done {
    listing.show(s, "entries", &["TIME", "BY", "WHAT"], &|| {
        // A limit keeps the newest entries, in either order.
        let mut entries = s.first(
            listing.bound(),
            routes::ReadTimeline::new(machine.id),
            &[NEWEST],
        )?;
        entries
            .retain(|entry| !s.out.for_people() || entry.kind != TimelineKind::ObservationStarted);
        if !newest {
            entries.reverse();
        }
        rows(entries, |entry| {
            Ok(vec![
                value::time(&entry.at),
                s.by(&entry.by),
                s.with_names(&wording::entry(entry)),
            ])
        })
    })
}

pub fn readings(s: &Session, recorded: &Machine, listing: &Listing) -> Done {
    let (machine, cluster) = (
        recorded.id,
        s.read(routes::ReadCluster::new(recorded.cluster))?,
    );
    listing.show(s, "readings", &["TIME", "READ", "TALOS", "SHOWED"], &|| {
        rows(
            s.first(
                listing.bound(),
                routes::ListObservations { machine },
                &[NEWEST],
            )?,
            |one| {
                Ok(vec![
                    value::time(&one.at),
                    wording::purpose(one.purpose).into(),
                    joined(&one.running_version),
                    showed(one, recorded, &cluster.talos_cluster_id),
                ])
            },
        )
    })
}

fn showed(reading: &Observation, machine: &Machine, cluster_id: &str) -> String {
    let identity = reading.identity.iter().flat_map(|it| {
        [
            (
                "UUID",
                &it.smbios_uuid,
                machine.hardware.smbios_uuid.as_deref(),
            ),
            (
                "node id",
                &it.talos_node_id,
                machine.hardware.talos_node_id.as_deref(),
            ),
            ("cluster id", &it.talos_cluster_id, Some(cluster_id)),
        ]
    });
    let strange = identity.filter_map(|(what, shown, recorded)| {
        let (shown, _) = shown
            .as_deref()
            .zip(recorded)
            .filter(|(shown, recorded)| shown != recorded)?;
        Some(format!("another {what}: {shown}"))
    });
    let health = reading.health.iter().map(|health| {
        format!(
            "{}, {}",
            health.stage,
            if health.ready { "ready" } else { "not ready" }
        )
    });
    let etcd = reading.etcd.iter().flat_map(|etcd| {
        [
            Some(wording::count(etcd.members.len(), "etcd member")),
            etcd.learner.then(|| "a learner".into()),
            etcd.alarm.then(|| "an alarm".into()),
        ]
    });
    let mut parts: Vec<_> = strange
        .chain(health)
        .chain(etcd.flatten())
        .chain(
            reading
                .unread
                .iter()
                .filter(|unread| unread.code != "not-asked")
                .map(|unread| wording::unread(&unread.code).to_string()),
        )
        .collect();
    parts.dedup();
    joined(parts)
}
