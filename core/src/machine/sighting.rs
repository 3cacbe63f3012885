//! Who answers where a machine should: itself, itself after it was installed again, or another node.

use bronzeward_words::id::ObservationId;
use bronzeward_words::{Role, WaitingCondition};

use super::{MachineIdentity, TalosNodeId};
use crate::node_observation::{IdentityMismatch, NodeIdentity, Observation, Read, Unread};
use crate::plan::waiting::{Record, Waiting};
use crate::time::DbTime;

/// Who the node was at one reading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sighting {
    pub observation: ObservationId,
    pub at: DbTime,
    pub identity: Read<NodeIdentity>,
}

impl Sighting {
    pub fn of(observation: &Observation) -> Self {
        Self {
            observation: observation.started.id,
            at: observation.at,
            identity: observation.values.identity.clone(),
        }
    }

    fn node_id(&self) -> Option<&TalosNodeId> {
        self.identity.value().map(|identity| &identity.node_id)
    }

    fn waiting(&self, condition: WaitingCondition, role: Option<Role>) -> Waiting {
        Waiting {
            condition,
            since: self.at,
            record: Some(Record::Observation(self.observation)),
            role,
            why: None,
        }
    }
}

/// The readings that tell what became of a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sightings {
    /// The one that began last.
    pub latest: Option<Sighting>,
    /// The last that showed the recorded machine.
    pub own: Option<Sighting>,
    /// The one that proved its Applied.
    pub applied: Option<Sighting>,
}

impl Sightings {
    /// The reading that closes the machine's Applied. Talos makes a new node id when a machine's
    /// state is wiped, so what was proven under the old one is not known of this system.
    pub fn installed_again(&self) -> Option<&Sighting> {
        let (own, applied) = (self.own.as_ref()?, self.applied.as_ref()?);
        (own.node_id()? != applied.node_id()?).then_some(own)
    }

    /// What the machine waits for because of who answers.
    pub fn waiting(&self, recorded: &MachineIdentity) -> Option<Waiting> {
        let latest = self.latest.as_ref()?;
        let stranger = match &latest.identity {
            Read::Unread(cause) => {
                (*cause == Unread::NotOfCluster).then_some(WaitingCondition::NotOfCluster)
            }
            Read::Value(seen) => seen.mismatch(recorded).map(|how| match how {
                IdentityMismatch::TalosClusterDiffers => WaitingCondition::AnotherCluster,
                IdentityMismatch::SmbiosUuidDiffers
                | IdentityMismatch::SmbiosUuidAbsent
                | IdentityMismatch::SmbiosUuidReported
                | IdentityMismatch::NodeIdDiffers => WaitingCondition::AnotherMachine,
            }),
        };
        if let Some(condition) = stranger {
            return Some(latest.waiting(condition, None));
        }
        let closing = self.installed_again()?;
        Some(closing.waiting(WaitingCondition::InstalledAgain, Some(Role::Publisher)))
    }
}
