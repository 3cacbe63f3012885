//! Hosts: the machines whose agents run apps, and giving one up.

use bronzeward_words::Action;
use bronzeward_words::apps::{AppAlert, CustodyKind, Restart};
use bronzeward_words::id::{AppId, HostId, MachineId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Acting, Page};
use crate::bodies::instruction::Instruction;
use crate::json::Checked;
use crate::routes::{ORDER, Parameter, endpoints};
use crate::value::Timestamp;

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EnrolHost {
    /// A DNS label that no other host has, unless that one is lost.
    pub name: String,
    /// A DNS label. The hosts of a region share one bucket.
    pub region: String,
    /// The same machine in the inventory; the power check is told it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine: Option<MachineId>,
}

impl Checked for EnrolHost {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Host {
    pub id: HostId,
    pub name: String,
    pub region: String,
    pub machine: Option<MachineId>,
    /// It is not lost and its card is fresh: an app may be sent to it.
    pub live: bool,
    /// When it was proved that its machine is off for good.
    pub lost_at: Option<Timestamp>,
    /// Null until its agent has run.
    pub card: Option<HostCard>,
    /// The database had lost it and learned of it from the control bucket.
    pub found: bool,
    /// Null where it was found.
    pub enrolled_by: Option<Acting>,
    pub created_at: Timestamp,
    /// The last reports that it is lost, newest first.
    pub instructions: Vec<Instruction>,
}

/// What its agent said last.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HostCard {
    pub at: Timestamp,
    pub version: String,
    pub protocol: u32,
    /// The `age` recipient of its key, which must be the deployment's.
    pub recipient: String,
    pub free_bytes: u64,
    /// Those that it looks after, as custodian, as target or for a chore.
    pub apps: Vec<AppId>,
    pub troubles: Vec<HostTrouble>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct HostTrouble {
    pub app: AppId,
    pub alert: AppAlert,
    pub say: String,
}

/// What is given up with a host.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Stakes {
    pub host: HostId,
    /// Those whose custodian it is.
    pub apps: Vec<Stake>,
    /// `sha256:` over the rest. A report that the host is lost brings it back.
    pub digest: String,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Stake {
    pub app: AppId,
    pub name: String,
    pub kind: CustodyKind,
    /// When the host became its custodian, where that is known.
    pub since: Option<Timestamp>,
    /// The tenures whose last writes may be gone.
    pub tenures: Vec<u64>,
    /// The region of its stored copy; null where nothing is stored.
    pub stored_in: Option<String>,
    /// Null where its settings are not known.
    pub restart: Option<Restart>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReportHostLost {
    /// The `digest` of the stakes that the person saw.
    pub stakes: String,
}

impl Checked for ReportHostLost {}

endpoints! { routes:
    /// Those that are lost too.
    ListHosts = Get "/api/v1/hosts" -> 200 Page<Host>,
        paged(&[Parameter::MachineName("name"), ORDER]);

    ReadHost { host: HostId } = Get "/api/v1/hosts/{host}" -> 200 Host;

    ReadStakes { host: HostId } = Get "/api/v1/hosts/{host}/stakes" -> 200 Stakes;

    EnrolHost = Post "/api/v1/hosts" (EnrolHost) -> 201 Host, does(Action::HOST_ENROLLED), located;

    /// The host is given up if the power check says that its machine is off.
    ReportHostLost { host: HostId }
        = Post "/api/v1/hosts/{host}/losses" (ReportHostLost) -> 202 Instruction,
        does(Action::HOST_REPORTED_LOST);
}
