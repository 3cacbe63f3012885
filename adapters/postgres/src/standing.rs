//! What stands beside machines' rows, for their answers: a few statements for a whole page.

use std::collections::BTreeMap;

use bronzeward_core::drift::{Cause, TextDifference};
use bronzeward_core::plan::waiting::Unseen;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    DriftRecord, Find, FreezeRecord, Seen, SightingsOf, Standing, StandingReads,
};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{MachineId, ObservationId, ReleaseId};
use diesel::prelude::*;
use diesel::sql_types::{Array, Bool, Text, Timestamptz};

use crate::convert::{Out, id};
use crate::schema::{
    drift_record, machine, machine_state, observation, observation_start, release_machine,
    scope_freeze,
};
use crate::store::{Access, PgRows};
use crate::stored::raw::Decode;
use crate::stored::{Loaded, Stored, loaded};
use crate::text_difference::DifferenceColumns;
use crate::time::Stamp;

loaded!(DriftRecord in drift_record {
    opened: opened_revision,
    observation: observation_id,
    last_observation: last_observation_id,
    late_landing,
    at: opened_at,
} beside (cause: Option<Cause>));

loaded!(FreezeRecord in scope_freeze { act: act_id, by: (principal_id, role), at, reason });

/// Each machine's latest reading, by the index over beginnings, if it read no identity or was to
/// read a configuration and did not.
const UNSEEN: &str = "\
    SELECT m.id AS machine, o.id::text AS observation, o.recorded_at AS at,
           o.access_path IS NOT NULL AS accessed
      FROM unnest($1::text[]) AS m(id)
      JOIN LATERAL (
           SELECT o.* FROM observation_start s JOIN observation o ON o.id = s.id
            WHERE s.machine_id = m.id
            ORDER BY s.basis DESC LIMIT 1) o ON true
     WHERE o.talos_cluster_id IS NULL
        OR o.configuration_digest IS NULL AND o.unread->>'configuration' <> 'not-asked'";

/// The same way to each machine's latest reading of a configuration, up to the list of machines.
const LATEST_CONFIGURATIONS: &str = "\
    observation_start.id = ANY (ARRAY (
        SELECT (SELECT s.id::text FROM observation_start s JOIN observation o ON o.id = s.id
                 WHERE s.machine_id = m.id AND o.configuration_digest IS NOT NULL
                 ORDER BY s.basis DESC LIMIT 1)
          FROM unnest(";

#[derive(QueryableByName)]
struct UnseenRecord {
    #[diesel(sql_type = Text)]
    machine: String,
    #[diesel(sql_type = Text)]
    observation: String,
    #[diesel(sql_type = Timestamptz)]
    at: Stamp,
    #[diesel(sql_type = Bool)]
    accessed: bool,
}

impl<M: Access> StandingReads for PgRows<M> {
    async fn standings(&mut self, machines: &[MachineId]) -> Out<BTreeMap<MachineId, Standing>> {
        let of: Vec<String> = machines.iter().map(ToString::to_string).collect();

        let named = release_machine::release_id.nullable();
        let named = named
            .eq(machine_state::desired_release)
            .or(named.eq(machine_state::applied_release));
        let of_its_own = release_machine::machine_id.eq(machine_state::machine_id);
        let query = machine_state::table
            .inner_join(release_machine::table.on(of_its_own.and(named)))
            .filter(machine_state::machine_id.eq_any(of.clone()))
            .select((
                release_machine::machine_id,
                release_machine::release_id,
                release_machine::configuration_digest,
            ));
        let artifacts = self.ask(query)?;

        let latest = diesel::dsl::sql::<Bool>(LATEST_CONFIGURATIONS)
            .bind::<Array<Text>, _>(of.clone())
            .sql(") AS m(id)))");
        let query = observation_start::table
            .inner_join(observation::table.on(observation::id.eq(observation_start::id)))
            .filter(latest)
            .select((
                observation_start::machine_id,
                (
                    observation::id,
                    observation::configuration_digest.assume_not_null(),
                    observation::recorded_at,
                ),
                DifferenceColumns::COLUMNS,
            ));
        let shown = self.ask(query)?;

        let last = observation::id.eq(drift_record::last_observation_id);
        let query = drift_record::table
            .inner_join(observation::table.on(last))
            .filter(drift_record::machine_id.eq_any(of.clone()))
            .filter(drift_record::state.eq("open"))
            .select((
                drift_record::machine_id,
                (DriftRecord::COLUMNS, DifferenceColumns::COLUMNS),
            ));
        let open = self.tx.ask(query)?;

        let query = scope_freeze::table
            .inner_join(machine::table)
            .filter(machine::id.eq_any(of.clone()))
            .filter(machine::frozen)
            .distinct_on(scope_freeze::machine_id)
            .order((scope_freeze::machine_id, scope_freeze::revision.desc()))
            .select((scope_freeze::machine_id, FreezeRecord::COLUMNS));
        let freezes = self.ask(query)?;

        let query = diesel::sql_query(UNSEEN).bind::<Array<Text>, _>(of);
        let unseen: Vec<UnseenRecord> = self.load(query).await?;

        let mut found: BTreeMap<MachineId, Standing> = BTreeMap::new();
        let artifacts: Vec<(MachineId, ReleaseId, ConfigDigest)> = self.answer(artifacts).await?;
        for (machine, release, artifact) in artifacts {
            let standing = found.entry(machine).or_default();
            standing.artifacts.insert(release, artifact);
        }
        type Shown = (
            MachineId,
            (ObservationId, ConfigDigest, DbTime),
            DifferenceColumns,
        );
        let shown: Vec<Shown> = self.answer(shown).await?;
        for (machine, (observation, digest, at), how) in shown {
            let spelling_of = how.difference().and_then(TextDifference::spelling_of);
            let seen = Seen {
                observation,
                digest,
                spelling_of,
                at,
            };
            found.entry(machine).or_default().observed = Some(seen);
        }
        type Drifted = (String, (Loaded<DriftRecord>, Loaded<DifferenceColumns>));
        let open: Vec<Drifted> = self.tx.answer(open).await?;
        for (machine, (record, last)) in open {
            let last = DifferenceColumns::decode(last)?.difference();
            let drift = DriftRecord::decode((record, last.and_then(|last| last.cause)))?;
            found.entry(id(&machine)?).or_default().drift = Some(drift);
        }
        let freezes: Vec<(MachineId, FreezeRecord)> = self.answer(freezes).await?;
        for (machine, freeze) in freezes {
            found.entry(machine).or_default().freeze = Some(freeze);
        }
        for row in unseen {
            found.entry(id(&row.machine)?).or_default().unseen = Some(Unseen {
                observation: id(&row.observation)?,
                at: row.at.0,
                accessed: row.accessed,
            });
        }
        for (machine, sightings) in Find::find(self, &SightingsOf(machines.to_vec())).await? {
            if sightings.latest.is_some() {
                found.entry(machine).or_default().sightings = sightings;
            }
        }
        Ok(found)
    }
}
