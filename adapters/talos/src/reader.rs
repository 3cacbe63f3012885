//! The read-only client: one connection per observation.
//!
//! The generated clients that this module can name have no call that changes a node, and
//! the connection lets no other through. Values that a node sends are taken only in the
//! form that such a value has; anything else is malformed.

use std::future::Future;
use std::time::Duration;

use bronzeward_core::machine::{Endpoint, SmbiosUuid, TalosClusterId, TalosNodeId};
use bronzeward_core::node_observation::{Health, NodeIdentity, RunningVersion};
use bronzeward_engine::ports::node::{
    Asked, NodeCode, NodeConfiguration, NodeObservation, NodeReader, NotUsable, ReadLimits,
    Reading, TalosAccess, Unread, UnreadClass,
};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::name::MachineName;
use prost::Message;
use tokio::time::timeout;
use zeroize::Zeroizing;

use crate::connection::{Connection, MAX_MESSAGE_BYTES, Outcome, READ_CALLS, Refusal};
use crate::wire::read::cosi::resource::state_client::StateClient;
use crate::wire::read::cosi::resource::{GetRequest, GetResponse, Metadata};
use crate::wire::read::machine::machine_service_client::MachineServiceClient;
use crate::wire::read::machine::{HostnameResponse, VersionResponse};
use crate::wire::read::specs;
use crate::{access, classify, reach};

/// The read-only client. It holds nothing: each observation brings its own access.
#[derive(Clone, Copy, Debug, Default)]
pub struct ReadOnlyTalos;

impl NodeReader for ReadOnlyTalos {
    fn access(&self, talosconfig: &[u8]) -> Result<TalosAccess, NotUsable> {
        access::parse(talosconfig)
    }

    async fn observe(
        &self,
        access: &TalosAccess,
        endpoint: Endpoint,
        asked: Asked,
        limits: ReadLimits,
    ) -> NodeObservation {
        let connection = match reach::connect(access, endpoint, READ_CALLS, limits.connect).await {
            Ok(connection) => connection,
            Err(code) => return NodeObservation::unread(asked, classify::unread(code)),
        };
        Session {
            connection,
            call: limits.call,
            lost: None,
        }
        .observe(asked)
        .await
    }
}

/// Which resource is read: namespace, type and id, exactly as the node names them.
struct Resource {
    namespace: &'static str,
    kind: &'static str,
    id: &'static str,
}

const SYSTEM_INFORMATION: Resource = Resource {
    namespace: "hardware",
    kind: "SystemInformations.hardware.talos.dev",
    id: "systeminformation",
};
const IDENTITY: Resource = Resource {
    namespace: "cluster",
    kind: "Identities.cluster.talos.dev",
    id: "local",
};
const CLUSTER: Resource = Resource {
    namespace: "cluster",
    kind: "Infos.cluster.talos.dev",
    id: "current",
};
/// The configuration in force.
const CONFIGURATION: Resource = Resource {
    namespace: "config",
    kind: "MachineConfigs.config.talos.dev",
    id: "v1alpha1",
};
/// The one for the next boot. After a start from its own disk a node has none.
const SAVED: Resource = Resource {
    id: "persistent",
    ..CONFIGURATION
};
const STATUS: Resource = Resource {
    namespace: "runtime",
    kind: "MachineStatuses.runtime.talos.dev",
    id: "machine",
};

/// The years 1970 to 9999, in which a time has one text form.
const EARLIEST_SECONDS: i64 = 0;
const LATEST_SECONDS: i64 = 253_402_300_800;

pub(crate) const MALFORMED: Unread = Unread {
    class: UnreadClass::Malformed,
    code: NodeCode::MALFORMED,
};

pub(crate) struct Session {
    pub(crate) connection: Connection,
    call: Duration,
    /// Set by the first read that found the node unreachable.
    lost: Option<Unread>,
}

impl Session {
    async fn observe(mut self, asked: Asked) -> NodeObservation {
        NodeObservation {
            identity: self.identity().await,
            version: self.version().await,
            saved: if asked.saved {
                Some(self.saved().await)
            } else {
                None
            },
            configuration: if asked.configuration {
                Some(self.configuration().await)
            } else {
                None
            },
            health: if asked.health {
                Some(self.health().await)
            } else {
                None
            },
            etcd: if asked.etcd {
                Some(self.etcd().await)
            } else {
                None
            },
            // Last: nothing else is unread because this was.
            hostname: if asked.hostname {
                self.hostname().await
            } else {
                None
            },
        }
    }

    async fn identity(&mut self) -> Reading<NodeIdentity> {
        Ok(NodeIdentity {
            smbios_uuid: self.smbios_uuid().await?,
            node_id: self.node_id().await?,
            talos_cluster: self.cluster_id().await?,
        })
    }

    /// Absent, or present without a UUID: the node reports none.
    async fn smbios_uuid(&mut self) -> Reading<Option<SmbiosUuid>> {
        let spec: specs::SystemInformation = match self.read(&SYSTEM_INFORMATION).await {
            Ok((spec, _)) => spec,
            Err(unread) if unread.class == UnreadClass::Absent => return Ok(None),
            Err(unread) => return Err(unread),
        };
        if spec.uuid.is_empty() {
            return Ok(None);
        }
        SmbiosUuid::parse(&spec.uuid)
            .map(Some)
            .map_err(|_| MALFORMED)
    }

    async fn node_id(&mut self) -> Reading<TalosNodeId> {
        let (spec, _) = self.read::<specs::Identity>(&IDENTITY).await?;
        TalosNodeId::parse(&spec.node_id).map_err(|_| MALFORMED)
    }

    async fn cluster_id(&mut self) -> Reading<TalosClusterId> {
        let (spec, _) = self.read::<specs::ClusterInfo>(&CLUSTER).await?;
        TalosClusterId::parse(&spec.cluster_id).map_err(|_| MALFORMED)
    }

    async fn configuration(&mut self) -> Reading<NodeConfiguration> {
        let (spec, metadata) = self.read::<specs::MachineConfig>(&CONFIGURATION).await?;
        let bytes = spec.yaml_marshalled;
        let version = metadata.version.parse::<i64>().ok().filter(|it| *it > 0);
        let created = metadata.created.filter(|at| {
            let years = EARLIEST_SECONDS..LATEST_SECONDS;
            years.contains(&at.seconds) && (0..1_000_000_000).contains(&at.nanos)
        });
        let (Some(version), Some(created)) = (version, created) else {
            drop(Zeroizing::new(bytes));
            return Err(MALFORMED);
        };
        Ok(NodeConfiguration::new(
            bytes,
            version.to_string(),
            created.to_string(),
        ))
    }

    async fn saved(&mut self) -> Reading<ConfigDigest> {
        let (spec, _) = self.read::<specs::MachineConfig>(&SAVED).await?;
        Ok(ConfigDigest::of(&Zeroizing::new(spec.yaml_marshalled)))
    }

    async fn health(&mut self) -> Reading<Health> {
        use specs::machine_status::Stage;
        let (spec, _) = self.read::<specs::MachineStatus>(&STATUS).await?;
        let stage = Stage::try_from(spec.stage).map_err(|_| MALFORMED)?;
        Ok(Health {
            running: matches!(stage, Stage::Running),
            ready: spec.status.is_some_and(|status| status.ready),
        })
    }

    async fn version(&mut self) -> Reading<RunningVersion> {
        let mut client =
            MachineServiceClient::with_origin(self.connection.clone(), self.connection.origin());
        let answer = self.called(client.version(())).await?;
        running_version(&answer).ok_or(MALFORMED)
    }

    async fn hostname(&mut self) -> Option<MachineName> {
        let mut client =
            MachineServiceClient::with_origin(self.connection.clone(), self.connection.origin());
        let answer: HostnameResponse = self.called(client.hostname(())).await.ok()?;
        match answer.messages.as_slice() {
            [message] => MachineName::of_hostname(&message.hostname),
            _ => None,
        }
    }

    /// Reads one resource and checks that it is the one that was asked for.
    async fn read<S: Message + Default>(&mut self, wanted: &Resource) -> Reading<(S, Metadata)> {
        let mut client =
            StateClient::with_origin(self.connection.clone(), self.connection.origin())
                .max_decoding_message_size(MAX_MESSAGE_BYTES);
        let request = GetRequest {
            namespace: wanted.namespace.to_owned(),
            r#type: wanted.kind.to_owned(),
            id: wanted.id.to_owned(),
        };
        let answer: GetResponse = self.called(client.get(request)).await?;
        let resource = answer.resource.ok_or(MALFORMED)?;
        let metadata = resource.metadata.ok_or(MALFORMED)?;
        let spec = Zeroizing::new(resource.spec.ok_or(MALFORMED)?.proto_spec);
        let as_asked = metadata.namespace == wanted.namespace
            && metadata.r#type == wanted.kind
            && metadata.id == wanted.id;
        if !as_asked {
            return Err(MALFORMED);
        }
        let spec = S::decode(spec.as_slice()).map_err(|_| MALFORMED)?;
        Ok((spec, metadata))
    }

    /// Waits for a call within the deadline of a call.
    pub(crate) async fn called<T>(
        &mut self,
        call: impl Future<Output = Result<tonic::Response<T>, tonic::Status>>,
    ) -> Reading<T> {
        if let Some(lost) = self.lost {
            return Err(lost);
        }
        let forwarded = self.connection.is_forwarded();
        let limit = match forwarded {
            true => self.call.max(reach::FORWARDED_CALL),
            false => self.call,
        };
        let (mut unread, status) = match timeout(limit, call).await {
            Err(_) => (classify::unread(NodeCode::NO_ANSWER), None),
            Ok(result) => match self.connection.outcome(result) {
                Outcome::Answer(answer) => return Ok(answer),
                Outcome::Refusal(refusal) => (classify::unread_status(refusal.code), Some(refusal)),
                Outcome::Ours(code) => (classify::unread(code), None),
            },
        };
        if unread.class == UnreadClass::Unreachable {
            if forwarded {
                let status = status.as_ref().map(Refusal::text);
                unread = classify::unreachable_behind(unread.code, status);
            }
            self.lost = Some(unread);
        }
        Err(unread)
    }
}

/// One message, of the node itself, with a tag like `v1.13.6` or `v1.14.0-beta.1`.
fn running_version(answer: &VersionResponse) -> Option<RunningVersion> {
    let [message] = answer.messages.as_slice() else {
        return None;
    };
    if message
        .metadata
        .as_ref()
        .is_some_and(|it| !it.error.is_empty())
    {
        return None;
    }
    let tag = message.version.as_ref()?.tag.as_str();
    parse_tag(tag)
}

/// A version in the characters that versions have; core says which minor it is.
fn parse_tag(tag: &str) -> Option<RunningVersion> {
    let known = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'+');
    if tag.len() > 64 || !tag.bytes().all(known) {
        return None;
    }
    RunningVersion::parse(tag)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_running_version_has_a_minor_and_only_the_characters_of_versions() {
        for (tag, minor) in [
            ("v1.13.6", Some("v1.13")),
            ("v1.14.0-beta.1", Some("v1.14")),
            ("v1.13.6+build-5", Some("v1.13")),
            ("v1.13", None),
            ("", None),
            ("v1.13.6 ", None),
            ("v1.13.6\n", None),
            ("v1.13.6<b>", None),
        ] {
            let parsed = parse_tag(tag).map(|it| it.contract.to_string());
            assert_eq!(parsed.as_deref(), minor, "{tag}");
        }
        assert!(parse_tag(&format!("v1.13.6-{}", "x".repeat(64))).is_none());
    }
}
