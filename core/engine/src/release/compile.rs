//! Compiles each covered machine, and checks the Kubernetes versions over all of them.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_core::problem::Problem;
use bronzeward_core::release::{RendererRecord, kubernetes};
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::compose::{Compiled, Input, Job, Kubernetes, Output, Report, Source};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::Platform;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{FragmentRevisionId, MachineId, RevisionId};
use bronzeward_words::talos::{Contract, MachineType};

use super::pins::Pinnings;
use super::snapshot::{CoveredMachine, Snapshot, fault};
use super::together::in_order;
use super::{Stop, Worker, refusal};
use crate::decide::{Tree, Undecided, decide_with_trees};
use crate::ports::renderer::{Machinery, RenderError, Renderer};
use crate::world::World;

/// How many machines are under way at once: enough to keep the renderer's workers busy.
const AT_ONCE: usize = 8;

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

/// Which machinery compiles for a target.
#[derive(Clone)]
pub(crate) struct Built {
    pub contract: Contract,
    pub machinery_version: String,
    pub machinery_checksum: String,
}

/// What the machines of one publication or preview are compiled from.
pub(crate) struct Compiling<'a, W: World> {
    worker: &'a Worker<W>,
    snapshot: &'a Snapshot,
    pinned: &'a Pinnings,
}

/// The fragments that several machines of a minor have, as its machinery reads them.
type Shared = BTreeMap<(Contract, FragmentRevisionId), Tree>;

impl<'a, W: World> Compiling<'a, W> {
    pub fn new(worker: &'a Worker<W>, snapshot: &'a Snapshot, pinned: &'a Pinnings) -> Self {
        Self {
            worker,
            snapshot,
            pinned,
        }
    }

    pub async fn built(&self, target: &Target) -> Result<Built, Stop> {
        let own = self.worker.renderer.of(target.minor);
        let renderer = own.as_ref().unwrap_or(&self.worker.renderer);
        let machinery = renderer.describe().await.map_err(|_| silent())?;
        Ok(Built {
            machinery_checksum: built(&machinery)?,
            contract: machinery.contract,
            machinery_version: machinery.version,
        })
    }

    /// In the order given. The first refusal in that order is the one that is told.
    pub async fn machines(
        &self,
        machines: &[(&CoveredMachine, Target)],
    ) -> Result<Vec<CompiledMachine>, Stop> {
        let shared = self.shared(machines).await?;
        let mut work = Vec::with_capacity(machines.len());
        for (machine, target) in machines {
            work.push(self.one(machine, target, &shared));
        }
        let compiled = in_order(AT_ONCE, work).await?;
        let validated_at = self.worker.now().await?;
        let dated = compiled.into_iter().map(|one| CompiledMachine {
            configuration: one.configuration,
            digest: one.digest,
            machine_type: one.machine_type,
            report: one.report,
            validated_at,
            renderer: one.renderer,
        });
        Ok(dated.collect())
    }

    /// A fragment that is not read here is left to each machine, whose refusal names it.
    async fn shared(&self, machines: &[(&CoveredMachine, Target)]) -> Result<Shared, Stop> {
        let mut counts: BTreeMap<_, usize> = BTreeMap::new();
        for (machine, target) in machines {
            for fragment in &machine.fragments {
                *counts.entry((target.minor, *fragment)).or_default() += 1;
            }
        }
        counts.retain(|_, machines| *machines > 1);
        let mut shared = Shared::new();
        for (minor, fragment) in counts.into_keys() {
            let own = self.worker.renderer.of(minor);
            let renderer = own.as_ref().unwrap_or(&self.worker.renderer);
            let text = self.source(RevisionId::Fragment(fragment))?.text;
            match renderer.parse(&text).await {
                Ok(stream) => {
                    shared.insert((minor, fragment), (text, Arc::new(stream)));
                }
                Err(RenderError::Refused(_)) => {}
                Err(RenderError::Unavailable(_)) => return Err(silent().into()),
            }
        }
        Ok(shared)
    }

    /// Compiled and validated by the machinery of the minor that the machine runs: another accepts
    /// what the node refuses.
    async fn one(
        &self,
        machine: &CoveredMachine,
        target: &Target,
        shared: &Shared,
    ) -> Result<Validated, Stop> {
        let built = self.built(target).await?;
        let own = self.worker.renderer.of(target.minor);
        let renderer = own.as_ref().unwrap_or(&self.worker.renderer);
        let mut job = Job::new(self.worker.db.rules(), self.input(machine, target)?);
        let fragments = machine.fragments.iter();
        let trees = fragments.filter_map(|fragment| shared.get(&(target.minor, *fragment)));
        let trees: Vec<Tree> = trees.cloned().collect();
        let db = self.worker.db.clone();
        let output = decide_with_trees(&mut job, renderer, move || db.mint_bits(), &trees).await;
        let Output { outcome, report } = output.map_err(|undecided| match undecided {
            Undecided::Refused(refused) => {
                Stop::from(refusal::compiled(machine, &refused, &Report::default()))
            }
            Undecided::Unavailable(_) => silent().into(),
            Undecided::Unrecalled(_) | Undecided::Misanswered => fault(),
        })?;
        let compiled = outcome.map_err(|refused| refusal::compiled(machine, &refused, &report))?;
        Ok(Validated::of(machine, compiled, report, built)?)
    }

    fn input(&self, machine: &CoveredMachine, target: &Target) -> Result<Input, Stop> {
        let at = |position: usize| self.source(machine.source(position).ok_or_else(fault)?);
        let fragments = 1..=machine.fragments.len();
        Ok(Input {
            cluster: self.snapshot.cluster.id,
            mode: mode(machine, target),
            base: at(0)?,
            fragments: fragments.map(at).collect::<Result<Vec<_>, _>>()?,
            pins: self.pinned.pins.clone(),
        })
    }

    fn source(&self, revision: RevisionId) -> Result<Source, Stop> {
        let text = self.snapshot.texts.get(&revision).ok_or_else(fault)?;
        Ok(Source {
            text: text.text.clone(),
            digest: text.digest,
            declarations: text.declarations.clone(),
        })
    }
}

/// A compiled machine before the time is read, which is done once for many.
struct Validated {
    configuration: Plaintext,
    digest: ConfigDigest,
    machine_type: MachineType,
    report: Report,
    renderer: RendererRecord,
}

impl Validated {
    fn of(
        machine: &CoveredMachine,
        compiled: Compiled,
        report: Report,
        built: Built,
    ) -> Result<Self, Problem> {
        // Without a v1alpha1 document there is no machine type, and no node boots.
        let Some(machine_type) = compiled.machine_type else {
            return Err(Problem::validation("incomplete")
                .say("A covered machine's configuration holds no v1alpha1 document.")
                .naming("machine", machine.row.id));
        };
        Ok(Self {
            configuration: compiled.configuration,
            digest: compiled.digest,
            machine_type,
            report,
            renderer: RendererRecord {
                contract: built.contract,
                machinery_version: built.machinery_version,
                machinery_checksum: built.machinery_checksum,
                kubernetes_version: supported(machine, compiled.kubernetes)?,
            },
        })
    }
}

/// Whether one API server can serve the Kubernetes versions of all machines.
pub(crate) fn skew(versions: &[(MachineId, String)]) -> Result<(), Stop> {
    let texts: Vec<_> = versions.iter().map(|(_, text)| text.clone()).collect();
    match kubernetes::too_old(&texts).and_then(|position| versions.get(position)) {
        None => Ok(()),
        Some((machine, _)) => Err(Problem::validation("kubernetes")
            .say("A covered machine's Kubernetes version is more than three minors behind ")
            .say("another's: no API server serves both.")
            .naming("machine", *machine)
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

/// The mode that a machine is validated in.
pub(crate) const fn mode(machine: &CoveredMachine, target: &Target) -> Platform {
    match target.installed {
        true => installed(machine.row.platform),
        false => machine.row.platform,
    }
}

/// The mode that a running node is validated in. It needs no `machine.install`, as a cloud one never
/// does, and the machinery tells the two apart by nothing else.
pub(crate) const fn installed(platform: Platform) -> Platform {
    match platform {
        Platform::Metal => Platform::Cloud,
        platform => platform,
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
