//! Creating a plan, and how plans are read.
//!
//! What may be planned and what a plan then binds is in core's `plan/create`. The diff a
//! reviewer is shown is made before the transaction, in `plan/evidence.rs`, and the transaction
//! refuses one that starts from another Applied.

pub mod approval;
pub(crate) mod composition;
pub mod evidence;
pub(crate) mod hold;
mod mode;
mod read;
mod refusal;
pub mod sides;
mod upgraded;
pub mod waiting;
pub mod withdrawal;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::drift::OpenDrift;
use bronzeward_core::head::AssignmentAt;
use bronzeward_core::machine::MachineIdentity;
use bronzeward_core::plan::{
    AnyPlan, CreateFacts, NewPlan, PlanLimits, Requested, create, in_range,
};
use bronzeward_core::problem::{Member, Problem, ProblemCode};
use bronzeward_core::recovery::scope::Scope;
use bronzeward_core::release::Applied;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::timeline::Data;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{ImportBaseRevisionId, MachineId, PlanId, ReleaseId};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{AppliedSource, PlanKind};

use crate::drift;
use crate::machine::sighting::installed_again;
use crate::operation::adoption::applied_base;
use crate::plan::evidence::Difference;
use crate::ports::store::{
    AssignmentOf, ControlPlaneReads, Decided, DriftOf, Insert, LockMode, PlanReads, PlanRecord,
    PlanRow, PlannedMachine, PlannedRelease, Read, Snapshot,
};
use crate::principal::actor::held_actor;
use crate::recovery::look::Eyes;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, unreadable};
use crate::rows::{HeadRow, MachineRow};
use crate::tx::lock_by;
use crate::world::World;
use bronzeward_words::id::HeadId;
use bronzeward_words::id::RevisionId;
pub use read::{PlansAsked, plan, plans};
pub(crate) use refusal::without_execution;
use refusal::{duration, not_covered, refused};

/// A plan as a request describes it. An adopt plan takes no deadlines.
#[derive(Clone, Debug)]
pub struct PlanInput {
    pub release: ReleaseId,
    pub machine: MachineId,
    pub kind: PlanKind,
    pub requested: Requested,
}

/// Creates plans: the request's database, the renderer that reads configurations, and
/// the deployment's values.
pub struct Planner<'w, W: World> {
    pub requests: Requests<'w, W>,
    /// None in a process without one: it makes adopt plans only, and they show no difference.
    pub renderer: Option<&'w W::Renderer>,
    /// Opens the artifact for a node that was upgraded; none in a process that does not execute.
    pub eyes: Option<&'w Eyes<W>>,
    pub limits: PlanLimits,
}

/// A diff made before the transaction, with the Applied it starts from.
#[derive(Clone, Debug)]
struct Prepared {
    applied: Option<(ReleaseId, ConfigDigest)>,
    difference: Difference,
    /// A refusal waits for the transaction, so that a repeated request is still replayed.
    validated: Result<Option<upgraded::Validated>, Problem>,
}

/// How often a creation is tried while Applied moves under its diff.
const PREPARATIONS: usize = 3;

impl<W: World> Planner<'_, W> {
    /// Creates a plan. Its own numbers are checked first, the deployment's bounds inside, so that
    /// a repeated request replays whatever they are now.
    pub async fn create_plan(
        &self,
        admitted: &Admitted,
        input: &PlanInput,
        render: impl Fn(&PlanRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        in_range(&self.requests.db.rules(), &input.requested, input.kind).map_err(duration)?;
        let mut tries = PREPARATIONS;
        loop {
            tries -= 1;
            let prepared = self.prepare(input).await?;
            let outcome = self
                .created(admitted, input, prepared.as_ref(), &render)
                .await;
            match outcome {
                Err(refused)
                    if tries > 0 && refused.problem.code == ProblemCode::TransientConflict => {}
                outcome => return outcome,
            }
        }
    }

    /// The difference between what the machine runs and the plan's release. None where the
    /// transaction will refuse anyway, or where there is no renderer, which it then says.
    async fn prepare(&self, input: &PlanInput) -> Result<Option<Prepared>, Refused> {
        let Some(renderer) = self.renderer else {
            return Ok(None);
        };
        let mut snapshot = self.requests.snapshot().await?;
        let read = sides::read(&mut snapshot, input.machine, input.release, input.kind).await;
        snapshot.close().await;
        let Some(mut sides) = read.map_err(|_| unreadable())? else {
            return Ok(None);
        };
        let rules = self.requests.db.rules();
        let validated = self.validated_again(input, sides.contract).await;
        if let Ok(Some(again)) = &validated {
            sides.contract = again.renderer.contract;
        }
        let difference = evidence::difference(rules, renderer, &sides).await;
        Ok(difference.ok().map(|difference| Prepared {
            applied: sides.applied,
            validated,
            difference,
        }))
    }

    async fn created(
        &self,
        admitted: &Admitted,
        input: &PlanInput,
        prepared: Option<&Prepared>,
        render: &(impl Fn(&PlanRow) -> Rendered + Clone + Send + Sync),
    ) -> Result<Answer, Refused> {
        let db = self.requests.db;
        let (rules, id): (_, PlanId) = (db.rules(), db.mint());
        let act = ActDraft::new(db.mint(), Action::PLAN_CREATED)
            .on(id)
            .on(input.machine)
            .on(input.release);
        let limits = &self.limits;
        let bare = !input.kind.sends() && self.renderer.is_none();
        self.requests
            .run(admitted, Some(LockMode::Share), async |tx, installation| {
                let (mut tx, machine) = tx.hold_machine(&rules, input.machine).await?;
                let machine = machine.ok_or_else(|| {
                    Problem::not_found("No such machine.").naming("machine", input.machine)
                })?;
                let head = tx
                    .peek()
                    .read(AssignmentOf(input.machine))
                    .await?
                    .map(|at| HeadId::Assignment(at.head));
                let mode = lock_by(&rules, Rule::AssignmentHeadShared, LockMode::Share);
                let heads: BTreeMap<HeadId, _> = head.map(|id| (id, mode)).into_iter().collect();
                let (tx, heads) = tx.lock_heads(&heads).await?;
                let tx = held_actor(&rules, tx, admitted).await?;
                let mut open = tx.open();
                let mut release = open
                    .rows()
                    .planned_release(input.release, input.machine)
                    .await?
                    .ok_or_else(|| {
                        Problem::not_found("No such release.").naming("releaseId", input.release)
                    })?;
                if let Some(again) = prepared.map_or(Ok(None), |it| it.validated.clone())? {
                    again.replace(&mut release);
                }
                let closed = installed_again(open.rows(), &machine).await?;
                let drift = open.rows().read(DriftOf(input.machine)).await?;
                let base = match input.kind.sends() {
                    true => None,
                    false => applied_base(open.rows(), &machine).await?,
                };
                let head = heads.into_iter().next().map(crate::tx::Held::into_row);
                let planes = open.rows().control_planes(machine.cluster).await?;
                let drifted = drift.is_some();
                let (terms, covered) = decide(
                    &rules,
                    input,
                    limits,
                    &machine,
                    &release,
                    (drift, base, planes.contains(&machine.id), closed),
                    head,
                )?;
                let evidence =
                    evidence(input, &machine, &release, &covered, prepared, drifted, bare)?;
                let cause = drift::cause(open.rows(), input.machine).await?;
                let epoch = installation.epoch;
                let mut acting = self.requests.acting(open, admitted, epoch, &act).await?;
                let Decided { by, at, .. } = acting.decided;
                let plan = terms.bind(id, by, epoch, machine.timeline.next(), at);
                let binding = plan.binding().clone();
                let (kind, shown) = (binding.terms.kind(), prepared.map(|it| &it.difference));
                let evidence = drift::plan::warned(&rules, kind, cause, shown, evidence)?;
                let base = covered.facts.import_base;
                let rows = acting.rows();
                rows.insert(&PlanRecord {
                    binding: binding.clone(),
                    import_base: base,
                    evidence: evidence.clone(),
                    act: act.id,
                })
                .await?;
                let data = Data::Plan {
                    plan: id,
                    operation: binding.terms.kind(),
                    release: binding.release,
                };
                let entry = acting.entry(&data).about(id);
                acting.append(input.machine, entry).await?;
                let row = PlanRow {
                    plan: AnyPlan::Proposed(plan),
                    approval: None,
                    approver_revoked_at: None,
                    evidence,
                };
                Ok(acting.settle(render(&row)))
            })
            .await
            .map_err(NotDone::refused)
    }
}

/// Asks core, with what was read under the locks.
fn decide<R: Rules>(
    rules: &R,
    input: &PlanInput,
    limits: &PlanLimits,
    machine: &MachineRow,
    release: &PlannedRelease,
    (drift, applied_base, control_plane, installed_again): (
        Option<OpenDrift>,
        Option<ImportBaseRevisionId>,
        bool,
        bool,
    ),
    head: Option<HeadRow>,
) -> Result<(NewPlan, PlannedMachine), Box<Problem>> {
    let covered = release
        .machine
        .as_ref()
        .filter(|_| release.cluster == machine.cluster);
    let identity = identity(machine);
    let scope = scope(machine, drift.map(|drift| drift.revision));
    let applied = applied(machine);
    let facts = CreateFacts {
        cluster: machine.cluster,
        machine: machine.id,
        identity: &identity,
        route: machine.endpoint,
        scope: &scope,
        release: release.id,
        renderer: &release.renderer,
        covered: covered.map(|covered| &covered.facts),
        desired: machine.state.desired,
        applied: applied.as_ref(),
        installed_again,
        applied_base,
        control_plane,
        drift_digest: drift.map(|drift| drift.observed_digest),
        assignment_head: head.as_ref().and_then(assignment_at),
    };
    match (
        create(rules, &facts, input.kind, &input.requested, limits),
        covered,
    ) {
        (Ok(terms), Some(covered)) => Ok((terms, covered.clone())),
        (Ok(_), None) => Err(Box::new(not_covered(release.id, machine.id))),
        (Err(refusal), _) => Err(Box::new(refused(&refusal))),
    }
}

/// Of the plan as decided; a diff that starts elsewhere is made again by the caller. `bare`:
/// an adopt plan of a process that has no renderer shows no difference.
fn evidence(
    input: &PlanInput,
    machine: &MachineRow,
    release: &PlannedRelease,
    covered: &PlannedMachine,
    prepared: Option<&Prepared>,
    drifted: bool,
    bare: bool,
) -> Result<Member, Box<Problem>> {
    let difference = prepared.map(|prepared| &prepared.difference);
    if difference.is_none() && !bare {
        let words = "No renderer is available to compare the configurations.";
        return Err(Box::new(Problem::dependency_unavailable(words)));
    }
    if let Some(problem) = difference.and_then(evidence::refused) {
        return Err(Box::new(problem));
    }
    let (Some(prepared), true) = (prepared, input.kind.sends()) else {
        let import_base = covered.facts.import_base;
        return Ok(evidence::of_adoption(
            import_base,
            release,
            covered,
            difference,
        ));
    };
    let applied = machine
        .state
        .applied
        .map(|applied| (applied.release, ConfigDigest::from_bytes(applied.digest)));
    if applied != prepared.applied {
        let words = "The machine's Applied changed while its plan was made.";
        let problem = Problem::new(ProblemCode::TransientConflict).say(words);
        return Err(Box::new(problem));
    }
    let difference = &prepared.difference;
    if let Some(problem) = mode::refused(input.requested.mode, difference) {
        return Err(Box::new(problem));
    }
    Ok(evidence::of_application(
        release, covered, difference, drifted,
    ))
}

pub(crate) fn identity(machine: &MachineRow) -> MachineIdentity {
    MachineIdentity {
        key: machine.key.clone(),
        talos_cluster: machine.talos_cluster.clone(),
    }
}

pub(crate) fn scope(machine: &MachineRow, open_drift: Option<TimelineRevision>) -> Scope {
    Scope {
        machine: machine.id,
        state: machine.scope,
        frozen: machine.frozen,
        open_drift,
    }
}

/// A row's Applied as core compares it.
pub fn applied(machine: &MachineRow) -> Option<Applied> {
    machine.state.applied.map(|applied| Applied {
        release: applied.release,
        digest: ConfigDigest::from_bytes(applied.digest),
        source: match applied.source {
            AppliedSource::Operation => AppliedSource::Operation,
            AppliedSource::Adoption => AppliedSource::Adoption,
        },
        baseline: applied.baseline,
    })
}

/// A locked assignment head, with its revision; none where the head is of another kind.
pub(crate) fn assignment_at(
    head: &HeadRow,
) -> Option<(
    AssignmentAt,
    Option<bronzeward_words::id::AssignmentRevisionId>,
)> {
    let HeadId::Assignment(id) = head.id else {
        return None;
    };
    let at = AssignmentAt {
        head: id,
        revision: head.etag.revision,
    };
    let revision = match head.revision {
        Some(RevisionId::Assignment(revision)) => Some(revision),
        _ => None,
    };
    Some((at, revision))
}

/// Every principal an approval's mark looks at.
pub(crate) fn involved(
    creator: bronzeward_words::id::PrincipalId,
    origins: &crate::ports::store::ReleaseOrigins,
) -> BTreeSet<bronzeward_words::id::PrincipalId> {
    [creator, origins.publisher]
        .into_iter()
        .chain(origins.contained.iter().map(|revision| revision.author))
        .collect()
}
