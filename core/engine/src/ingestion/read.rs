//! Reading a machine's configuration for an ingestion.

use bronzeward_core::machine::{Endpoint, MachineIdentity};
use bronzeward_core::node_observation::{AccessVersion, IdentityMismatch};
use bronzeward_core::operation::job::Event;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_machineconfig::secret::Unresolved;
use bronzeward_words::id::{ClusterId, MachineId};
use bronzeward_words::rules::{Rule, Rules};

use super::{Ingester, Stop};
use crate::ingestion::commit::Owned;
use crate::machine::name::take_hostname;
use crate::ports::node::{
    Asked, NodeCode, NodeReader, NotUsable, ReadFailure, Unread, UnreadClass,
};
use crate::ports::provider::{Failure, IngestionSecrets};
use crate::ports::store::{Read, Snapshot, Store};
use crate::talos_access;
use crate::world::World;

/// Where a machine is reached and who it must be.
struct Target {
    cluster: ClusterId,
    named: bool,
    endpoint: Endpoint,
    identity: MachineIdentity,
}

impl<W: World> Ingester<W> {
    /// Reads the configuration of `machine`, after its identity on the same connection. The
    /// access version and the endpoint are recorded before the node is dialled.
    pub(crate) async fn read_machine(
        &self,
        owned: &Owned,
        machine: MachineId,
    ) -> Result<Unresolved, Stop> {
        let target = self.target(machine).await?;
        let unavailable = || {
            Problem::new(ProblemCode::TalosAccessUnavailable)
                .say("The cluster's Talos access is not available.")
                .naming("cluster", target.cluster)
        };
        let access = self.ingestion.read_talos_access(target.cluster).await;
        let access = access.map_err(|failure| unread_access(unavailable(), failure))?;
        let version = AccessVersion {
            path: access.version.path.clone(),
            version: i64::try_from(access.version.version).map_err(|_| unavailable())?,
            created: access.version.created.clone(),
        };
        let read = Event::TalosAccess {
            access: version,
            endpoint: target.endpoint,
        };
        let recorded = owned.record(&self.db, &read).await;
        recorded.map_err(|failure| Stop::of(&failure))?;
        let unusable = |why: NotUsable| {
            unavailable()
                .say(" Its member ")
                .name(format_args!("{} {}.", why.member, why.rule))
                .naming("member", why.member)
        };
        let usable = self
            .reader
            .access(access.talosconfig.expose().as_bytes())
            .map_err(unusable)?;
        talos_access::check(&self.db, target.cluster, &usable)
            .await
            .map_err(unusable)?;
        drop(access);
        let usable = match target.endpoint.direct {
            true => usable,
            false => talos_access::of_cluster(&self.db, target.cluster, usable).await,
        };
        let asked = Asked::CONFIGURATION.with_hostname(!target.named);
        let limits = self.settings.limits;
        let reading = self.reader.observe(&usable, target.endpoint, asked, limits);
        let seen = reading.await;
        drop(usable);
        talos_access::tell_read(target.cluster, &seen);
        match &seen.identity {
            Err(unread) => {
                return Err(unread_problem(machine, *unread, unread.of_identity()).into());
            }
            Ok(identity) => {
                if let Some(mismatch) = identity.mismatch(&target.identity)
                    && !self.db.rules().holds(Rule::IngestionIdentity, false)
                {
                    return Err(mismatched(machine, Some(mismatch)).into());
                }
            }
        }
        Box::pin(take_hostname(&self.db, machine, &seen)).await;
        match seen.configuration {
            Some(Ok(configuration)) => Ok(Unresolved::new(configuration.into_bytes())),
            Some(Err(unread)) => {
                Err(unread_problem(machine, unread, unread.of_configuration()).into())
            }
            None => Err(Problem::internal("The node's configuration was not asked for.").into()),
        }
    }

    /// The endpoint is the machine's current one.
    async fn target(&self, machine: MachineId) -> Result<Target, Stop> {
        let unreadable = |_| Stop::Left("the database is unavailable");
        let mut snapshot = self.db.store().snapshot().await.map_err(unreadable)?;
        let row = snapshot.read(machine).await;
        snapshot.close().await;
        let row = row.map_err(unreadable)?;
        let row = row.ok_or(Stop::Left("the machine is unknown"))?;
        Ok(Target {
            cluster: row.cluster,
            named: row.name.is_some(),
            endpoint: row.endpoint,
            identity: MachineIdentity {
                key: row.key,
                talos_cluster: row.talos_cluster,
            },
        })
    }
}

/// What is wrong at the provider, where the operator can mend it.
fn unread_access(problem: Problem, failure: Failure) -> Problem {
    let words = match failure {
        Failure::Absent => " OpenBao has no secret at access/talos/<cluster id>.",
        Failure::Integrity => " Its secret at OpenBao has no text in a member named talosconfig.",
        _ => " OpenBao did not give it.",
    };
    problem.say(words).naming("cause", failure.code())
}

fn unread_problem(machine: MachineId, unread: Unread, failure: ReadFailure) -> Problem {
    const ROLE: &str = "The certificate of the cluster's talosconfig needs the role os:admin: \
                        no other may read a configuration.";
    let denied = unread.class == UnreadClass::Denied;
    let words = match unread.code {
        _ if denied => ROLE,
        NodeCode::NOT_OF_CLUSTER => {
            "A node answers, but its certificate is not from the talosconfig's authority: it was \
             reset, it is another machine, or the talosconfig is not this cluster's."
        }
        NodeCode::ENDPOINT_UNREACHABLE => {
            "None of the cluster's Talos endpoints took the call. They are its talosEndpoints, \
             or else those of its talosconfig."
        }
        NodeCode::MACHINE_UNREACHABLE => {
            "A Talos endpoint of the cluster took the call, and the machine did not answer it."
        }
        _ => "The machine did not answer, or did not accept the cluster's Talos access.",
    };
    let problem = match failure {
        ReadFailure::AccessUnavailable => Problem::new(ProblemCode::TalosAccessUnavailable)
            .say(words)
            .naming("machine", machine),
        ReadFailure::IdentityUnread if denied => mismatched(machine, None)
            .say(" The talosconfig lacks the role os:admin, or a Talos endpoint is a worker."),
        ReadFailure::IdentityUnread => mismatched(machine, None),
    };
    problem.naming("cause", unread.code.as_str())
}

fn mismatched(machine: MachineId, how: Option<IdentityMismatch>) -> Problem {
    let differs = match how {
        None => "identity-unread",
        Some(IdentityMismatch::SmbiosUuidDiffers) => "smbios-uuid-differs",
        Some(IdentityMismatch::SmbiosUuidAbsent) => "smbios-uuid-absent",
        Some(IdentityMismatch::SmbiosUuidReported) => "smbios-uuid-reported",
        Some(IdentityMismatch::NodeIdDiffers) => "talos-node-id-differs",
        Some(IdentityMismatch::TalosClusterDiffers) => "talos-cluster-id-differs",
    };
    let words = match how {
        Some(IdentityMismatch::TalosClusterDiffers) => {
            "The node is of another Talos cluster than its cluster's record says. Until a \
             machine was imported, the record's talosClusterId can be replaced."
        }
        Some(_) => "The node is not the recorded machine.",
        None => "The node did not say who it is.",
    };
    Problem::new(ProblemCode::MachineIdentityMismatch)
        .say(words)
        .naming("machine", machine)
        .naming("mismatch", differs)
}
