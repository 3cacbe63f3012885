//! Validates an artifact again for a node that runs another Talos minor than its release knew, so
//! that an upgrade needs no new release of the whole cluster.

use bronzeward_core::problem::Problem;
use bronzeward_core::release::RendererRecord;
use bronzeward_core::time::DbTime;
use bronzeward_words::Platform;
use bronzeward_words::id::{MachineId, ReleaseId};
use bronzeward_words::rules::{Rule, Rules as _};
use bronzeward_words::talos::Contract;

use super::{PlanInput, Planner};
use crate::ports::renderer::{KubernetesCheck, RenderError, Renderer as _};
use crate::ports::store::{
    LastObservation, PlanReads as _, PlannedRelease, Read as _, Snapshot as _, Store as _,
};
use crate::recovery::look::Eyes;
use crate::release::artifact::{self, Artifact};
use crate::world::{Db, World};

/// The machinery that found the artifact valid, and when.
#[derive(Clone, Debug)]
pub(super) struct Validated {
    pub renderer: RendererRecord,
    at: DbTime,
}

impl Validated {
    /// The plan binds and shows this validation in place of the release's.
    pub fn replace(&self, release: &mut PlannedRelease) {
        release.renderer = self.renderer.clone();
        if let Some(machine) = &mut release.machine {
            machine.validated_at = self.at;
        }
    }
}

impl<W: World> Planner<'_, W> {
    /// None where the node was last seen to run `compiled_for`, or a minor without a renderer: the
    /// plan then binds the release's, and nothing is sent while the node runs another.
    pub(super) async fn validated_again(
        &self,
        input: &PlanInput,
        compiled_for: Contract,
    ) -> Result<Option<Validated>, Problem> {
        let (Some(eyes), Some(renderer), true) = (self.eyes, self.renderer, input.kind.sends())
        else {
            return Ok(None);
        };
        let db = self.requests.db;
        let unread = |_| Problem::dependency_unavailable("The database could not be read.");
        let mut reads = db.store().snapshot().await.map_err(unread)?;
        let last = reads
            .read(LastObservation::OfConfiguration(input.machine))
            .await;
        reads.close().await;
        let running = last
            .map_err(unread)?
            .and_then(|last| Some(last.values.running_version.value()?.contract));
        let other = running.filter(|running| *running != compiled_for);
        let Some(renderer) = other.and_then(|minor| renderer.of(minor)) else {
            return Ok(None);
        };
        Box::pin(validate(db, eyes, &renderer, input.release, input.machine))
            .await
            .map(Some)
    }
}

/// `renderer` is that minor's. Its messages are not passed on: they may quote a secret, and only a
/// publication knows where those are.
async fn validate<W: World>(
    db: &Db<W>,
    eyes: &Eyes<W>,
    renderer: &W::Renderer,
    release: ReleaseId,
    machine: MachineId,
) -> Result<Validated, Problem> {
    let unavailable = |what: &'static str| {
        Problem::dependency_unavailable("The node runs another Talos minor by now, and its ")
            .say("configuration could not be validated for it: ")
            .say(what)
            .naming("machine", machine)
    };
    let unread = || unavailable("the database could not be read.");
    let silent = || unavailable("the renderer gave no answer.");
    let planned = planned(db, release, machine).await.ok_or_else(unread)?;
    let covered = planned.machine.ok_or_else(unread)?;
    let (key, digest) = (&covered.facts.key, covered.facts.artifact_digest);
    let artifact = Artifact {
        release,
        machine,
        key,
        digest,
    };
    let (_, text) = artifact::open(db, &*eyes.executor, &*eyes.metadata, artifact).await;
    let text = text.ok_or_else(|| unavailable("the artifact could not be opened."))?;
    let machinery = renderer.describe().await.map_err(|_| silent())?;
    let platform = Platform::parse(&covered.platform).ok_or_else(unread)?;
    let valid = match renderer
        .validate(&text, crate::release::installed(platform))
        .await
    {
        Ok(said) => said.errors.is_empty() && said.kubernetes == KubernetesCheck::Supported,
        Err(RenderError::Refused(_)) => false,
        Err(RenderError::Unavailable(_)) => return Err(silent()),
    };
    if !db.rules().holds(Rule::UpgradeValidated, valid) {
        return Err(Problem::validation("running-minor")
            .say("The Talos minor that the node runs by now refuses this configuration or its ")
            .say("Kubernetes version. Publish a draft of the cluster: its refusal names the place.")
            .naming("machine", machine)
            .naming("minor", machinery.contract));
    }
    Ok(Validated {
        renderer: RendererRecord {
            machinery_checksum: crate::release::built(&machinery)?,
            contract: machinery.contract,
            machinery_version: machinery.version,
            kubernetes_version: planned.renderer.kubernetes_version,
        },
        at: db.store().clock().await.map_err(|_| unread())?,
    })
}

async fn planned<W: World>(
    db: &Db<W>,
    release: ReleaseId,
    machine: MachineId,
) -> Option<PlannedRelease> {
    let mut reads = db.store().snapshot().await.ok()?;
    let planned = reads.planned_release(release, machine).await;
    reads.close().await;
    planned.ok()?
}
