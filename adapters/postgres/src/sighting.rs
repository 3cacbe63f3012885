//! The readings that tell what became of machines: one statement for a whole page.

use std::collections::BTreeMap;

use bronzeward_core::machine::{Sighting, Sightings};
use bronzeward_core::node_observation::{NodeIdentity, Read, Unread};
use bronzeward_engine::ports::store::{Find, SightingsOf};
use bronzeward_words::id::MachineId;
use diesel::prelude::*;
use diesel::sql_types::{Array, Nullable, Text, Timestamptz};

use crate::convert::{Out, fault};
use crate::store::{Access, PgRows};
use crate::stored::raw::{Decode, raws};
use crate::time::Stamp;

/// `own` compares as `NodeIdentity::mismatch` does.
const SIGHTINGS: &str = "
    SELECT m.id::text AS machine, w.which, o.id::text AS observation, o.recorded_at AS at,
           o.smbios_uuid, o.talos_node_id, o.talos_cluster_id, o.unread->>'identity' AS cause
      FROM machine m
      JOIN cluster c ON c.id = m.cluster_id
     CROSS JOIN LATERAL (
           (SELECT 'latest' AS which, r.id
              FROM observation_start s JOIN observation r ON r.id = s.id
             WHERE s.machine_id = m.id
             ORDER BY s.basis DESC LIMIT 1)
           UNION ALL
           (SELECT 'own', r.id
              FROM observation_start s JOIN observation r ON r.id = s.id
             WHERE s.machine_id = m.id AND r.talos_cluster_id = c.talos_cluster_id
               AND (r.smbios_uuid = m.smbios_uuid
                    OR r.smbios_uuid IS NULL AND r.talos_node_id = m.talos_node_id)
             ORDER BY s.basis DESC LIMIT 1)
           UNION ALL
           (SELECT 'applied', (data->>'observation')::obs_id FROM timeline_event
             WHERE machine_id = m.id AND kind = 'applied-change'
             ORDER BY number DESC LIMIT 1)) w
      JOIN observation o ON o.id = w.id
     WHERE m.id = ANY($1)";

#[derive(QueryableByName)]
struct Record {
    #[diesel(sql_type = Text)]
    machine: String,
    #[diesel(sql_type = Text)]
    which: String,
    #[diesel(sql_type = Text)]
    observation: String,
    #[diesel(sql_type = Timestamptz)]
    at: Stamp,
    #[diesel(sql_type = Nullable<Text>)]
    smbios_uuid: Option<String>,
    #[diesel(sql_type = Nullable<Text>)]
    talos_node_id: Option<String>,
    #[diesel(sql_type = Nullable<Text>)]
    talos_cluster_id: Option<String>,
    #[diesel(sql_type = Nullable<Text>)]
    cause: Option<String>,
}

impl<M: Access> Find<SightingsOf, (MachineId, Sightings)> for PgRows<M> {
    async fn find(&mut self, SightingsOf(of): &SightingsOf) -> Out<Vec<(MachineId, Sightings)>> {
        let query = diesel::sql_query(SIGHTINGS).bind::<Array<Text>, _>(raws(of));
        let rows: Vec<Record> = self.load(query).await?;
        let mut found: BTreeMap<MachineId, Sightings> = BTreeMap::new();
        for row in rows {
            let identity = match row.talos_node_id.zip(row.talos_cluster_id) {
                Some((node, cluster)) => Read::Value(NodeIdentity {
                    smbios_uuid: Decode::decode(row.smbios_uuid)?,
                    node_id: Decode::decode(node)?,
                    talos_cluster: Decode::decode(cluster)?,
                }),
                None => Read::Unread(
                    row.cause
                        .as_deref()
                        .and_then(Unread::parse)
                        .ok_or_else(fault)?,
                ),
            };
            let sightings = found.entry(Decode::decode(row.machine)?).or_default();
            let place = match row.which.as_str() {
                "latest" => &mut sightings.latest,
                "own" => &mut sightings.own,
                _ => &mut sightings.applied,
            };
            *place = Some(Sighting {
                observation: Decode::decode(row.observation)?,
                at: row.at.0,
                identity,
            });
        }
        Ok(of
            .iter()
            .map(|id| (*id, found.remove(id).unwrap_or_default()))
            .collect())
    }
}
