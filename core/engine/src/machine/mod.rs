//! Creating clusters and machines, and changing a cluster's Talos identity or a machine's
//! endpoint.
//!
//! How their members are written is in core's `machine.rs`.

mod cluster;
pub mod freeze;
pub mod name;
pub mod sighting;
pub(crate) mod successor;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::machine::{Endpoint, Forwarder, IdentityKey, TalosClusterId};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::timeline::Data;
use bronzeward_words::Platform;
use bronzeward_words::id::{ClusterId, MachineId};
use bronzeward_words::name::MachineName;
use bronzeward_words::rules::{Rule, Rules};

use crate::ports::store::{
    ClusterRow, EndpointChange, Insert, InsertWith, LockMode, MachineBy, MachineReads, NewCluster,
    NewMachine, Read, Set, Snapshot, Standing, StandingReads, Store,
};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, Settled};
use crate::rows::MachineRow;
use crate::world::World;

/// A cluster as a request describes it.
#[derive(Clone, Debug)]
pub struct ClusterInput {
    pub name: String,
    pub endpoint: String,
    pub contract: String,
    pub talos_cluster: TalosClusterId,
    pub forwarders: Vec<Forwarder>,
}

/// A machine as a request describes it.
#[derive(Clone, Debug)]
pub struct MachineInput {
    pub cluster: ClusterId,
    pub name: Option<MachineName>,
    pub key: IdentityKey,
    pub serial: Option<String>,
    pub platform: Platform,
    pub endpoint: Endpoint,
    /// None: directly, unless its cluster names forwarders.
    pub direct: Option<bool>,
}

/// An endpoint as a request describes it.
#[derive(Clone, Copy, Debug)]
pub struct NextEndpoint {
    pub at: Endpoint,
    /// None: as before.
    pub direct: Option<bool>,
}

impl From<Endpoint> for NextEndpoint {
    fn from(endpoint: Endpoint) -> Self {
        Self {
            at: endpoint,
            direct: Some(endpoint.direct),
        }
    }
}

impl<W: World> Requests<'_, W> {
    /// Records a cluster. A Talos cluster recorded already is 409, naming its record.
    pub async fn create_cluster(
        &self,
        admitted: &Admitted,
        input: &ClusterInput,
        render: impl Fn(&ClusterRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let id: ClusterId = self.db.mint();
        let act = self.db.mint();
        let outcome = self
            .run(admitted, Some(LockMode::Share), async |tx, installation| {
                let new = NewCluster {
                    id,
                    name: input.name.clone(),
                    endpoint: input.endpoint.clone(),
                    contract: input.contract.clone(),
                    talos_cluster: input.talos_cluster.clone(),
                    forwarders: input.forwarders.clone(),
                    by: admitted.actor,
                    epoch: installation.epoch,
                };
                let (mut acts, at) = tx.open().lock_acts(&self.db.rules()).await?;
                acts.rows().insert_with(&new, &at).await?;
                let rendered = render(&ClusterRow {
                    id,
                    name: new.name,
                    endpoint: new.endpoint,
                    contract: new.contract,
                    talos_cluster: new.talos_cluster,
                    forwarders: new.forwarders,
                    created_by: admitted.actor.principal,
                    created_at: at,
                });
                Ok(Settled {
                    acts,
                    rendered,
                    act: ActDraft::new(act, Action::CLUSTER_CREATED).on(id),
                })
            })
            .await;
        match outcome {
            Ok(answer) => Ok(answer),
            Err(NotDone::Unique(_)) => Err(self.recorded_cluster(&input.talos_cluster).await?),
            Err(not_done) => Err(not_done.refused()),
        }
    }

    /// Corrects which Talos cluster a record stands for, while nothing was imported into it.
    /// No other request writes meanwhile: an import would go on under the old identity.
    pub async fn replace_talos_cluster(
        &self,
        admitted: &Admitted,
        cluster: ClusterId,
        next: &TalosClusterId,
        render: impl Fn(&ClusterRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, act) = (self.db.rules(), self.db.mint());
        let outcome = self
            .run(admitted, Some(LockMode::Update), async |mut tx, _| {
                let row = tx.peek().read(cluster).await?;
                let row = row.ok_or_else(|| Problem::not_found("No such cluster."))?;
                let imported = tx.peek().imported_into(cluster).await?;
                if !rules.holds(Rule::ImportedClusterKept, !imported) {
                    let problem = Problem::conflict(
                        "A machine was imported into the cluster, or is being: its Talos cluster stays.",
                    );
                    return Err(problem.naming("cluster", cluster).into());
                }
                let (mut acts, _) = tx.open().lock_acts(&rules).await?;
                acts.rows().set(cluster, next.clone()).await?;
                let row = ClusterRow {
                    talos_cluster: next.clone(),
                    ..row
                };
                Ok(Settled {
                    acts,
                    rendered: render(&row),
                    act: ActDraft::new(act, Action::TALOS_CLUSTER_REPLACED).on(cluster),
                })
            })
            .await;
        match outcome {
            Err(NotDone::Unique(_)) => Err(self.recorded_cluster(next).await?),
            outcome => outcome.map_err(NotDone::refused),
        }
    }

    /// The refusal of a Talos cluster that has a record, naming it.
    async fn recorded_cluster(&self, talos: &TalosClusterId) -> Result<Refused, Refused> {
        let mut snapshot = self.snapshot().await?;
        let found = snapshot.read(talos.clone()).await;
        snapshot.close().await;
        let words = "The Talos cluster is recorded already.";
        Ok(recorded(words, "cluster", found.ok().flatten()))
    }

    /// Records a machine with its empty state. Its identity key recorded already is 409,
    /// naming its record, and so is its name; of two concurrent requests for one key or name the
    /// index refuses one.
    pub async fn create_machine(
        &self,
        admitted: &Admitted,
        input: &MachineInput,
        render: impl Fn(&MachineRow, &Standing) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let id: MachineId = self.db.mint();
        let act = self.db.mint();
        let outcome = self
            .run(
                admitted,
                Some(LockMode::Share),
                async |mut tx, installation| {
                    let cluster = tx.peek().read(input.cluster).await?;
                    let cluster = cluster.ok_or_else(|| {
                        Problem::not_found("No such cluster.").naming("cluster", input.cluster)
                    })?;
                    let new = NewMachine {
                        id,
                        cluster: input.cluster,
                        name: input.name.clone(),
                        key: input.key.clone(),
                        serial: input.serial.clone(),
                        platform: input.platform,
                        endpoint: Endpoint {
                            direct: input.direct.unwrap_or(cluster.forwarders.is_empty()),
                            ..input.endpoint
                        },
                        scope: ScopeState::at_inventory(installation.recovery_mode),
                        by: admitted.actor,
                        epoch: installation.epoch,
                    };
                    let (mut acts, at) = tx.open().lock_acts(&self.db.rules()).await?;
                    acts.rows().insert_with(&new, &at).await?;
                    let row = MachineRow {
                        id,
                        cluster: new.cluster,
                        name: new.name,
                        talos_cluster: cluster.talos_cluster,
                        key: new.key,
                        serial: new.serial,
                        platform: new.platform,
                        endpoint: new.endpoint,
                        frozen: false,
                        scope: new.scope,
                        timeline: bronzeward_core::revision::TimelineRevision(0),
                        created_at: at,
                        state: crate::rows::MachineStateRow::default(),
                    };
                    let rendered = render(&row, &Standing::default());
                    Ok(Settled {
                        acts,
                        rendered,
                        act: ActDraft::new(act, Action::MACHINE_CREATED)
                            .on(id)
                            .on(input.cluster),
                    })
                },
            )
            .await;
        match outcome {
            Ok(answer) => Ok(answer),
            Err(NotDone::Unique(name::TAKEN)) => match &input.name {
                Some(name) => Err(self.name_taken(input.cluster, name).await?),
                None => Err(Problem::internal("A name is taken that nobody gave.").into()),
            },
            Err(NotDone::Unique(_)) => {
                let mut snapshot = self.snapshot().await?;
                let found = snapshot.read(MachineBy::Key(input.key.clone())).await;
                snapshot.close().await;
                Err(recorded(
                    "The identity key is recorded already.",
                    "machine",
                    found.ok().flatten(),
                ))
            }
            Err(not_done) => Err(not_done.refused()),
        }
    }

    /// Replaces a machine's endpoint: record, timeline entry and act, all or none. Plans
    /// keep the route they bound.
    pub async fn change_endpoint(
        &self,
        admitted: &Admitted,
        machine: MachineId,
        next: NextEndpoint,
        reason: Option<&str>,
        render: impl Fn(&MachineRow, &Standing) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let act = ActDraft::new(self.db.mint(), Action::ENDPOINT_CHANGED).on(machine);
        let rules = self.db.rules();
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let (tx, row) = tx.hold_machine(&rules, machine).await?;
            let row = row.ok_or_else(|| Problem::not_found("No such machine."))?;
            let mut row = row.into_row();
            let epoch = installation.epoch;
            let mut acting = self.acting(tx.open(), admitted, epoch, &act).await?;
            let previous = row.endpoint;
            let direct = next.direct.unwrap_or(previous.direct);
            let next = Endpoint { direct, ..next.at };
            let data = Data::EndpointChange {
                from: previous,
                to: next,
                reason: reason.map(str::to_owned),
            };
            let (revision, _) = acting.append(machine, acting.entry(&data)).await?;
            let change = EndpointChange {
                machine,
                revision,
                previous,
                next,
                reason: reason.map(str::to_owned),
                by: admitted.actor,
                epoch,
                act: act.id,
                at: acting.decided.at,
            };
            acting.rows().insert(&change).await?;
            row.endpoint = next;
            row.timeline = revision;
            let standing = acting.rows().standings(&[machine]).await?.remove(&machine);
            Ok(acting.settle(render(&row, &standing.unwrap_or_default())))
        })
        .await
        .map_err(NotDone::refused)
    }

    /// One state of the database, for what a refusal names.
    pub(crate) async fn snapshot(&self) -> Result<crate::world::RawSnapshot<W>, Refused> {
        self.db
            .store()
            .snapshot()
            .await
            .map_err(|_| Problem::dependency_unavailable("The database could not be read.").into())
    }
}

/// 409 for a natural key that is recorded already.
fn recorded<K: bronzeward_words::id::Kind>(
    words: &'static str,
    member: &str,
    found: Option<bronzeward_words::id::Id<K>>,
) -> Refused {
    let problem = Problem::conflict(words);
    match found {
        Some(id) => problem.naming(member, id).into(),
        None => problem.into(),
    }
}
