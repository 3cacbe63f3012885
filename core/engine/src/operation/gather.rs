//! Evidence for one plan: the access, a fresh reading, and the use-time check.
//!
//! The access is read once and serves the reading, the check and the request.

use bronzeward_core::machine::Endpoint;
use bronzeward_core::operation::preflight::ArtifactCheck;
use bronzeward_core::plan::Binding;
use bronzeward_core::plan::delivery::Mode;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::Purpose;
use bronzeward_words::rules::{Rule, Rules as _};

use super::{Controller, Stop, class};
use crate::node_observation::{Accessed, Refusal as NotObserved, Wanted};
use crate::operation::check::{Checked, record_check};
use crate::operation::scene::{Evidence, Owned};
use crate::ports::node::Asked;
use crate::release::artifact;
use crate::release::artifact::Artifact;
use crate::tx::Failure;
use crate::world::World;

/// What was gathered: the recorded evidence, and what a request would be made with. It lives
/// for one try, and has no Debug.
pub(crate) struct Gathered {
    pub evidence: Evidence,
    pub ready: Option<Ready>,
}

/// The access and the artifact's plaintext.
pub(crate) struct Ready {
    pub accessed: Accessed,
    pub artifact: Plaintext,
}

impl<W: World> Controller<W> {
    /// Gathers for a plan, or for the next attempt of its operation.
    pub(crate) async fn gather(
        &self,
        binding: &Binding,
        owned: Option<&Owned>,
    ) -> Result<Gathered, Stop> {
        let observer = &self.parts.observer;
        let accessed = observer.access(binding.cluster).await;
        let wanted = Wanted {
            id: self.parts.db.mint(),
            machine: binding.machine,
            purpose: Purpose::Evidence,
            plan: Some(binding.id),
            operation: owned.map(|owned| owned.operation),
            route: self.route(binding),
            fence: owned.map(|owned| owned.fence.clone()),
            asked: asked(binding),
        };
        let (started, _) = observer.begin(&wanted).await.map_err(not_observed)?;
        let (values, accessed) = match accessed {
            Ok(accessed) => {
                let values = observer.read(&started, &accessed, wanted.asked).await;
                (values, Some(accessed))
            }
            // A failed read is recorded as one that read nothing.
            Err(values) => (*values, None),
        };
        let observation = observer
            .complete(started, values, wanted.fence.as_ref())
            .await
            .map_err(not_observed)?;
        if let Some(accessed) = accessed.as_ref().filter(|_| binding.delivery.control_plane) {
            // Boxed, or every worker's gathering would have room for it.
            Box::pin(self.read_other_control_planes(binding, accessed)).await?;
        }
        let (artifact, opened) = match &accessed {
            Some(_) => self.open(binding).await,
            None => (ArtifactCheck::NotTried, None),
        };
        let checked = Checked {
            access: observation.values.access.clone(),
            artifact,
        };
        let of = owned.map(|owned| (owned.operation, &owned.fence));
        let check = record_check(&self.parts.db, binding, of, &checked).await?;
        Ok(Gathered {
            evidence: Evidence {
                observation,
                check,
                access: accessed.as_ref().map(|accessed| accessed.version.clone()),
            },
            ready: accessed
                .zip(opened)
                .map(|(accessed, artifact)| Ready { accessed, artifact }),
        })
    }

    /// Decrypts the bound artifact under the bound key version, as the executor.
    async fn open(&self, binding: &Binding) -> (ArtifactCheck, Option<Plaintext>) {
        let artifact = Artifact {
            release: binding.release,
            machine: binding.machine,
            key: &binding.key,
            digest: binding.artifact_digest,
        };
        let parts = &self.parts;
        artifact::open(&parts.db, &*parts.executor, &*parts.metadata, artifact).await
    }

    /// Where a plan's evidence is read and its request goes: its bound route, whatever the machine's
    /// endpoint is by now.
    fn route(&self, binding: &Binding) -> Option<Endpoint> {
        let rules = self.parts.db.rules();
        rules.when(Rule::BoundRouteDialled, binding.route)
    }

    /// A reading of an operation's machine, recorded for `purpose`. With
    /// a fence it is refused once the operation is another owner's.
    pub(crate) async fn observe_operation(
        &self,
        binding: &Binding,
        operation: bronzeward_words::id::OperationId,
        purpose: Purpose,
        fence: Option<&bronzeward_core::fence::Fence>,
    ) -> Result<(), Stop> {
        let wanted = Wanted {
            id: self.parts.db.mint(),
            machine: binding.machine,
            purpose,
            plan: Some(binding.id),
            operation: Some(operation),
            // A reboot may bring the node up at another address, and its identity is checked anyway.
            route: self
                .route(binding)
                .filter(|_| binding.delivery.mode != Mode::Staged),
            fence: fence.cloned(),
            asked: asked(binding),
        };
        let observed = self.parts.observer.observe(&wanted).await;
        observed.map(drop).map_err(not_observed)
    }
}

/// What the readings of a plan's node ask for.
fn asked(binding: &Binding) -> Asked {
    Asked {
        saved: binding.delivery.mode != Mode::NoReboot,
        etcd: binding.delivery.control_plane,
        ..Asked::EVERYTHING
    }
}

pub(crate) fn not_observed(failure: Failure<NotObserved>) -> Stop {
    match failure {
        Failure::Refused(NotObserved::Superseded) => Stop::Superseded,
        Failure::Refused(NotObserved::NotOwner) => Stop::Later("the operation is another owner's"),
        Failure::Refused(NotObserved::NoMachine) => Stop::Later("the machine is not there"),
        failure => Stop::Later(class(&failure)),
    }
}
