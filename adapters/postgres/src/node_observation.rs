//! Observations and their beginnings.

use std::collections::BTreeMap;

use bronzeward_core::machine::{SmbiosUuid, TalosClusterId, TalosNodeId};
use bronzeward_core::node_observation::{
    AccessVersion, ConfigurationRead, Health, NodeIdentity, Observation, Read as Value,
    RunningVersion, Started, Unread, Values,
};
use bronzeward_core::operation::control_plane::Etcd;
use bronzeward_core::principal::Controller;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_engine::node_observation::unread;
use bronzeward_engine::ports::store::{
    AccessExpiryOf, DriftRead, Find, Insert, LastConfigurations, LastObservation, List,
    NodeObservationReads, NodeObservationWrites, ObservationsOf, ObservedAfter, Page, Paged, Read,
};
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::ObservationId;
use diesel::prelude::*;
use diesel::sql_types::{Array, BigInt, Bool, Text, Timestamptz};

use crate::convert::{Out, fault, id};
use crate::page::begin;
use crate::schema::{observation, observation_start};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::listed::insert_all;
use crate::stored::raw::{Decode, Encode, raws};
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Loaded, Stored, loaded, stored};
use crate::text_difference::DifferenceColumns;
use crate::time::Stamp;

/// How a stage that is not `running` is kept: the name a node gave it is the node's text.
const OTHER_STAGE: &str = "other";

texts!(Purpose);

spelled! {
    RunningVersion as String, |it| it.text.clone(), |text| Self::parse(&text);
    Health as (String, bool), |it| {
        (if it.running { "running" } else { OTHER_STAGE }.to_owned(), it.ready)
    }, |(stage, ready)| Some(Self { running: stage == "running", ready });
    ConfigurationRead as (ConfigDigest, String, String), |it| {
        (it.digest, it.resource_version.clone(), it.resource_created.clone())
    }, |(digest, resource_version, resource_created)| {
        Some(Self { digest, resource_version, resource_created, difference: None })
    };
}

stored!(Started in observation_start {
    id,
    machine: machine_id,
    purpose,
    basis,
    started_at,
    endpoint,
    plan: plan_id,
    operation: operation_id,
    publication_generation,
    assignment: (assignment_head_id, assignment_head_revision),
    baseline: baseline_revision,
} beside (controller: Controller));
loaded!(Controller in observation_start {
    owner: controller,
    generation: publication_generation,
    epoch,
});
/// An observation's own row: each value, or its cause in `unread`.
pub(crate) struct Completed {
    revision: TimelineRevision,
    at: DbTime,
    access: Option<AccessVersion>,
    access_expires: Option<DbTime>,
    smbios_uuid: Option<SmbiosUuid>,
    node: Option<(TalosNodeId, TalosClusterId)>,
    running_version: Option<RunningVersion>,
    configuration: Option<ConfigurationRead>,
    how: DifferenceColumns,
    health: Option<Health>,
    saved: Option<ConfigDigest>,
    etcd: Option<Etcd>,
    unread: BTreeMap<String, String>,
}

stored!(Completed in observation {
    revision,
    at: recorded_at,
    access: (access_path, access_version, access_created),
    access_expires,
    smbios_uuid,
    node: (talos_node_id, talos_cluster_id),
    running_version,
    configuration: (configuration_digest, configuration_version, configuration_created),
    how: [DifferenceColumns],
    health: (health_stage, health_ready),
    saved: saved_digest,
    etcd: (etcd_members, etcd_learner, etcd_alarm),
    unread,
});
fn value<T>(value: Option<T>, cause: Option<&String>) -> Out<Value<T>> {
    let unread = || Unread::parse(cause?).map(Value::Unread);
    value.map(Value::Value).or_else(unread).ok_or_else(fault)
}

/// [`value`] for what few readings ask for: the others hold no cause for it.
fn if_asked<T>(read: Option<T>, cause: Option<&String>) -> Out<Value<T>> {
    match read.is_some() || cause.is_some() {
        true => value(read, cause),
        false => Ok(Value::Unread(Unread::NotAsked)),
    }
}

/// As the index `observation_of_etcd` has it.
const ASKED_ETCD: &str = "(etcd_members IS NOT NULL OR unread ? 'etcd')";

type Joined = (Loaded<Started>, Loaded<Controller>, Loaded<Completed>);

impl Decode<Joined> for Observation {
    fn decode((started, controller, own): Joined) -> Out<Self> {
        let own = Completed::decode(own)?;
        let difference = own.how.difference();
        let configuration = own
            .configuration
            .map(|read| ConfigurationRead { difference, ..read });
        let identity = own.node.map(|(node_id, talos_cluster)| NodeIdentity {
            smbios_uuid: own.smbios_uuid,
            node_id,
            talos_cluster,
        });
        Ok(Self {
            started: Started::decode((started, Controller::decode(controller)?))?,
            revision: own.revision,
            at: own.at,
            values: Values {
                access: value(own.access, own.unread.get("access"))?,
                access_expires: own.access_expires,
                identity: value(identity, own.unread.get("identity"))?,
                running_version: value(own.running_version, own.unread.get("runningVersion"))?,
                configuration: value(configuration, own.unread.get("configuration"))?,
                health: value(own.health, own.unread.get("health"))?,
                saved: if_asked(own.saved, own.unread.get("saved"))?,
                etcd: if_asked(own.etcd, own.unread.get("etcd"))?,
            },
        })
    }
}

/// Diesel has no LATERAL join: the latest reading for drift is one probe of its own index per
/// machine, however many readings of other purposes there are.
const DRIFT_READS: &str = "
    SELECT m.id AS machine, greatest(o.created_at, r.started_at) AS last
      FROM machine m
      JOIN machine_state s ON s.machine_id = m.id
      JOIN operation o ON o.id = s.applied_operation
      LEFT JOIN LATERAL (
           SELECT started_at FROM observation_start
            WHERE machine_id = m.id AND purpose = 'drift'
            ORDER BY started_at DESC LIMIT 1) r ON true
     WHERE m.scope_state <> 'retired'
       AND greatest(o.created_at, r.started_at) <= $1
       AND NOT EXISTS (
           SELECT FROM operation h
            WHERE h.machine_id = m.id AND h.plan_id IS NOT NULL AND NOT h.retired
              AND h.state IN ('committed', 'sending', 'verifying', 'staged', 'unresolved'))
     ORDER BY last, m.id
     LIMIT $2";

/// One probe of the observations' index for each machine of the cluster.
const ACCESS_EXPIRES: &str = "
    SELECT o.access_expires AS expires
      FROM machine m
     CROSS JOIN LATERAL (
           SELECT id, access_expires, recorded_at FROM observation
            WHERE machine_id = m.id AND access_expires IS NOT NULL
            ORDER BY revision DESC LIMIT 1) o
     WHERE m.cluster_id = $1
     ORDER BY o.recorded_at DESC, o.id DESC
     LIMIT 1";

#[derive(QueryableByName)]
struct ExpiryRecord {
    #[diesel(sql_type = Timestamptz)]
    expires: Stamp,
}

#[derive(QueryableByName)]
struct DriftReadRecord {
    #[diesel(sql_type = Text)]
    machine: String,
    #[diesel(sql_type = Timestamptz)]
    last: Stamp,
}

/// One probe of the beginnings' index for each machine of the list that follows.
const LAST_CONFIGURATIONS: &str = "
    observation_start.id = ANY(ARRAY(
        SELECT (SELECT s.id::text FROM observation_start s JOIN observation o ON o.id = s.id
                 WHERE s.machine_id = m.id AND o.configuration_digest IS NOT NULL
                 ORDER BY s.basis DESC LIMIT 1)
          FROM unnest(";

/// The completed observations, or those whose beginning has this value.
macro_rules! observations {
    () => {
        observation_start::table
            .inner_join(observation::table.on(observation::id.eq(observation_start::id)))
            .select((Started::COLUMNS, Controller::COLUMNS, Completed::COLUMNS))
            .into_boxed()
    };
    ($column:ident = $value:expr) => {
        observations!().filter(observation_start::$column.eq($value.raw()))
    };
}

impl<M: Access> Read<ObservationId, Observation> for PgRows<M> {
    async fn read(&mut self, of: ObservationId) -> Out<Option<Observation>> {
        self.row(observations!(id = of)).await
    }
}

impl<M: Access> List<ObservationsOf, ObservationId, Observation> for PgRows<M> {
    async fn list(
        &mut self,
        of: &ObservationsOf,
        page: &Page<ObservationId>,
    ) -> Out<Paged<Observation>> {
        let query = observations!(machine_id = of.0);
        // In the order of their beginnings, which the machine's timeline numbers.
        self.page(begin(query, page, "observation_start", "basis"), page)
            .await
    }
}

impl<M: Access> Find<ObservedAfter, Observation> for PgRows<M> {
    async fn find(&mut self, ObservedAfter(of, basis): &ObservedAfter) -> Out<Vec<Observation>> {
        let later = observations!(machine_id = of).filter(observation_start::basis.gt(basis.0));
        self.rows(later.order(observation_start::basis)).await
    }
}

impl<M: Access> Read<LastObservation, Observation> for PgRows<M> {
    async fn read(&mut self, which: LastObservation) -> Out<Option<Observation>> {
        let query = match which {
            LastObservation::Any(of) => observations!(machine_id = of),
            LastObservation::OfConfiguration(of) => observations!(machine_id = of)
                .filter(observation::configuration_digest.is_not_null()),
            LastObservation::OfEtcd(of) => {
                observations!(machine_id = of).filter(diesel::dsl::sql::<Bool>(ASKED_ETCD))
            }
        };
        self.row(query.order(observation_start::basis.desc()).limit(1))
            .await
    }
}

impl<M: Access> Find<LastConfigurations, Observation> for PgRows<M> {
    async fn find(&mut self, of: &LastConfigurations) -> Out<Vec<Observation>> {
        let last = diesel::dsl::sql::<Bool>(LAST_CONFIGURATIONS)
            .bind::<Array<Text>, _>(raws(&of.0))
            .sql(") AS m(id)))");
        self.rows(observations!().filter(last)).await
    }
}

impl<M: Access> Read<AccessExpiryOf, DbTime> for PgRows<M> {
    async fn read(&mut self, AccessExpiryOf(of): AccessExpiryOf) -> Out<Option<DbTime>> {
        let query = diesel::sql_query(ACCESS_EXPIRES).bind::<Text, _>(of.to_string());
        let found: Option<ExpiryRecord> = self.optional(query).await?;
        Ok(found.map(|record| record.expires.0))
    }
}

impl<M: Access> NodeObservationReads for PgRows<M> {
    async fn drift_reads(&mut self, before: DbTime, limit: u16) -> Out<Vec<DriftRead>> {
        let query = diesel::sql_query(DRIFT_READS)
            .bind::<Timestamptz, _>(Stamp(before))
            .bind::<BigInt, _>(i64::from(limit));
        let rows: Vec<DriftReadRecord> = self.load(query).await?;
        rows.into_iter()
            .map(|row| {
                Ok(DriftRead {
                    machine: id(&row.machine)?,
                    last: row.last.0,
                })
            })
            .collect()
    }
}

impl Insert<Vec<Started>> for PgTx {
    async fn insert(&mut self, all: &Vec<Started>) -> Out<()> {
        insert_all!(self, observation_start for new in all => {
            [Started]: *new,
            controller: new.controller.owner,
            epoch: new.controller.epoch,
        })
    }
}

impl Completed {
    fn of(new: &Observation) -> Self {
        let values = &new.values;
        let identity = values.identity.value();
        let causes = unread(values)
            .into_iter()
            .map(|(what, cause)| (what, cause.as_str()).raw())
            .collect();
        Self {
            revision: new.revision,
            at: new.at,
            access: values.access.value().cloned(),
            access_expires: values.access_expires,
            smbios_uuid: identity.and_then(|it| it.smbios_uuid.clone()),
            node: identity.map(|it| (it.node_id.clone(), it.talos_cluster.clone())),
            running_version: values.running_version.value().cloned(),
            configuration: values.configuration.value().cloned(),
            health: values.health.value().copied(),
            how: DifferenceColumns::of(new.difference()),
            saved: values.saved.value().copied(),
            etcd: values.etcd.value().cloned(),
            unread: causes,
        }
    }
}

impl Insert<Vec<Observation>> for PgTx {
    async fn insert(&mut self, all: &Vec<Observation>) -> Out<()> {
        insert_all!(self, observation for new in all => {
            id: new.started.id,
            machine_id: new.started.machine,
            [Completed]: Completed::of(new),
        })
    }
}

impl NodeObservationWrites for PgTx {}
