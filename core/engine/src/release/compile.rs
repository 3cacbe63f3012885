//! Compiles each covered machine, and checks the Kubernetes versions over all of them.

use bronzeward_core::problem::Problem;
use bronzeward_core::release::{RendererRecord, kubernetes};
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::compose::{Input, Job, Kubernetes, Output, Report, Source};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::Platform;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::talos::{Contract, MachineType};

use super::pins::Pinnings;
use super::snapshot::{CoveredMachine, Snapshot, Text, fault};
use super::together::in_order;
use super::{Stop, Worker, refusal};
use crate::decide::{Undecided, decide};
use crate::ports::renderer::{Machinery, Renderer};
use crate::world::World;

/// What a machine is compiled for.
#[derive(Clone, Copy)]
pub(crate) struct Target {
    /// The minor that the node runs, or ran when it last answered.
    pub minor: Contract,
    /// Whether it ever answered: then it is installed.
    pub installed: bool,
}

impl Target {
    /// A node that was never seen counts as one of its cluster's contract.
    pub fn of(seen: Option<Contract>, cluster: Contract) -> Self {
        Self {
            minor: seen.unwrap_or(cluster),
            installed: seen.is_some(),
        }
    }
}

/// One machine's configuration on its way to its encryption. It has no Debug.
pub(crate) struct CompiledMachine {
    pub configuration: Plaintext,
    pub digest: ConfigDigest,
    pub machine_type: MachineType,
    pub report: Report,
    pub validated_at: DbTime,
    pub renderer: RendererRecord,
}

pub(crate) async fn machines<W: World>(
    worker: &Worker<W>,
    snapshot: &Snapshot,
    targets: &[Target],
    pinned: &Pinnings,
) -> Result<Vec<CompiledMachine>, Stop> {
    let of = snapshot.machines.iter().zip(targets);
    let work = of.map(|(machine, target)| one(worker, snapshot, pinned, machine, target));
    let compiled = in_order(work.collect()).await?;
    let versions = compiled
        .iter()
        .map(|one| one.renderer.kubernetes_version.clone());
    let too_old = kubernetes::too_old(&versions.collect::<Vec<_>>());
    match too_old.and_then(|position| snapshot.machines.get(position)) {
        None => Ok(compiled),
        Some(machine) => Err(Problem::validation("kubernetes")
            .say("A covered machine's Kubernetes version is more than three minors behind ")
            .say("another's: no API server serves both.")
            .naming("machine", machine.row.id)
            .naming("cause", "differs")
            .into()),
    }
}

/// The build knows which machinery it holds.
pub(crate) fn built(machinery: &Machinery) -> Result<String, Problem> {
    let checksum = machinery.checksum.clone().filter(|_| !machinery.replaced);
    checksum.ok_or_else(|| {
        Problem::internal(
            "This build does not record the machinery it was made with; it cannot publish.",
        )
    })
}

/// Compiled and validated by the machinery of the minor that the machine runs: another accepts
/// what the node refuses.
async fn one<W: World>(
    worker: &Worker<W>,
    snapshot: &Snapshot,
    pinned: &Pinnings,
    machine: &CoveredMachine,
    target: &Target,
) -> Result<CompiledMachine, Stop> {
    let own = worker.renderer.of(target.minor);
    let renderer = own.as_ref().unwrap_or(&worker.renderer);
    let machinery = renderer.describe().await.map_err(|_| silent())?;
    let checksum = built(&machinery)?;
    let input = input(snapshot, pinned, machine, target)?;
    let mut job = Job::new(worker.db.rules(), input);
    let db = worker.db.clone();
    let output = decide(&mut job, renderer, move || db.mint_bits()).await;
    let Output { outcome, report } = output.map_err(|undecided| match undecided {
        Undecided::Refused(refused) => {
            Stop::from(refusal::compiled(machine, &refused, &Report::default()))
        }
        Undecided::Unavailable(_) => silent().into(),
        Undecided::Unrecalled(_) | Undecided::Misanswered => fault(),
    })?;
    let compiled = outcome.map_err(|refused| refusal::compiled(machine, &refused, &report))?;
    // Without a v1alpha1 document there is no machine type, and no node boots.
    let Some(machine_type) = compiled.machine_type else {
        return Err(Problem::validation("incomplete")
            .say("A covered machine's configuration holds no v1alpha1 document.")
            .naming("machine", machine.row.id)
            .into());
    };
    let validated_at = worker.now().await?;
    Ok(CompiledMachine {
        configuration: compiled.configuration,
        digest: compiled.digest,
        machine_type,
        report,
        validated_at,
        renderer: RendererRecord {
            contract: machinery.contract,
            machinery_version: machinery.version,
            machinery_checksum: checksum,
            kubernetes_version: supported(machine, compiled.kubernetes)?,
        },
    })
}

fn input(
    snapshot: &Snapshot,
    pinned: &Pinnings,
    machine: &CoveredMachine,
    target: &Target,
) -> Result<Input, Stop> {
    let text = |position: usize| {
        let source = machine.source(position).ok_or_else(fault)?;
        snapshot.texts.get(&source).map(source_of).ok_or_else(fault)
    };
    let fragments = 1..=machine.fragments.len();
    Ok(Input {
        cluster: snapshot.cluster.id,
        mode: match target.installed {
            true => installed(machine.row.platform),
            false => machine.row.platform,
        },
        base: text(0)?,
        fragments: fragments.map(text).collect::<Result<Vec<_>, _>>()?,
        pins: pinned.pins.clone(),
    })
}

/// The mode that a running node is validated in. It needs no `machine.install`, as a cloud one never
/// does, and the machinery tells the two apart by nothing else.
pub(crate) const fn installed(platform: Platform) -> Platform {
    match platform {
        Platform::Metal => Platform::Cloud,
        platform => platform,
    }
}

fn source_of(text: &Text) -> Source {
    Source {
        text: text.text.clone(),
        digest: text.digest,
        declarations: text.declarations.clone(),
    }
}

fn supported(machine: &CoveredMachine, kubernetes: Kubernetes) -> Result<String, Problem> {
    let cause = match kubernetes {
        Kubernetes::Supported(version) => return Ok(version),
        Kubernetes::Outside => "outside",
        Kubernetes::Unreadable => "unreadable",
        Kubernetes::Hidden => "hidden",
    };
    Err(Problem::validation("kubernetes")
        .say("A covered machine's Kubernetes version is not one the machinery supports.")
        .naming("machine", machine.row.id)
        .naming("cause", cause))
}

pub(super) fn silent() -> Problem {
    Problem::internal("The renderer gave no answer. Nothing was committed.")
}
