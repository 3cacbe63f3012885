//! A draft compiled as a publication compiles it, and compared as a plan compares a release.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::problem::{Member, Problem};
use bronzeward_core::release::{BoundDraft, HeadCheck, commit_checks};
use bronzeward_machineconfig::compose::Review;
use bronzeward_words::PlanKind;

use crate::plan::composition::composed;
use crate::plan::evidence;
use crate::plan::sides::{self, Compiled};
use crate::ports::renderer::Renderer;
use crate::ports::store::{Find, HeadsNamed, LeftOut, Snapshot as _, Store, StoreError};
use crate::release::compile::{self, CompiledMachine, Compiling, Target};
use crate::release::readings::last_minors;
use crate::release::snapshot::{self, CoveredMachine, Snapshot, fault};
use crate::release::together::in_order;
use crate::release::{Stop, Worker, pins, refusal};
use crate::world::World;

pub(super) async fn of_draft<W: World>(
    worker: &Worker<W>,
    bound: BoundDraft,
) -> Result<Member, Stop> {
    let mut snapshot = snapshot::take(&worker.db, bound).await?;
    unmoved(worker, &snapshot).await?;
    let targets = targets(worker, &mut snapshot).await?;
    let pinned = pins::read(worker, &snapshot).await?;
    let covered: Vec<_> = snapshot.machines.iter().zip(targets).collect();
    let compiling = Compiling::new(worker, &snapshot, &pinned);
    let compiled = compiling.machines(&covered).await?;
    let versions = covered.iter().zip(&compiled);
    let versions = versions
        .map(|((machine, _), one)| (machine.row.id, one.renderer.kubernetes_version.clone()));
    compile::skew(&versions.collect::<Vec<_>>())?;
    drop(pinned);
    let of = snapshot.machines.iter().zip(compiled);
    let work = of.map(|(machine, compiled)| of_machine(worker, &snapshot, machine, compiled));
    let machines = in_order(4, work.collect()).await?;
    let left_out = snapshot.left_out.iter().map(|one| {
        Member::object([
            ("machine", Member::text(one.machine)),
            ("minor", Member::text(one.minor)),
        ])
    });
    Ok(Member::object([
        ("machines", Member::List(machines)),
        ("leftOut", Member::List(left_out.collect())),
    ]))
}

/// A draft that another one has overtaken would show that one's changes as taken back.
async fn unmoved<W: World>(worker: &Worker<W>, snapshot: &Snapshot) -> Result<(), Stop> {
    let mut named: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for source in &snapshot.sources {
        if snapshot.changed.contains_key(&source.head) {
            named
                .entry(source.kind)
                .or_default()
                .insert(source.subject.clone());
        }
    }
    let mut rows = worker.db.store().snapshot().await?;
    let actual = async {
        let mut actual = BTreeMap::new();
        for (kind, subjects) in named {
            for head in rows
                .find(&HeadsNamed(snapshot.cluster.id, kind, subjects))
                .await?
            {
                actual.insert(head.id, head.etag.revision);
            }
        }
        Ok::<_, StoreError>(actual)
    }
    .await;
    rows.close().await;
    let actual = actual?;
    let heads = snapshot.changed.iter().map(|(head, change)| HeadCheck {
        head: *head,
        expected: change.base,
        actual: actual.get(head).copied(),
        changed: true,
    });
    let heads: Vec<_> = heads.collect();
    commit_checks(&worker.db.rules(), &heads, &[]).map_err(|moved| refusal::commit(&moved).into())
}

/// By what each node last showed. The snapshot loses the machines that are left out.
async fn targets<W: World>(
    worker: &Worker<W>,
    snapshot: &mut Snapshot,
) -> Result<Vec<Target>, Stop> {
    let machines = snapshot.machines.iter().map(|it| it.row.id).collect();
    let minors = last_minors(worker, machines).await?;
    let mut targets = Vec::new();
    for covered in std::mem::take(&mut snapshot.machines) {
        let machine = covered.row.id;
        let target = Target::of(minors.get(&machine).copied(), snapshot.contract);
        let minor = target.minor;
        if worker.renderer.of(minor).is_some() {
            snapshot.machines.push(covered);
            targets.push(target);
        } else if snapshot.can_leave_out(&covered) {
            snapshot.left_out.push(LeftOut { machine, minor });
        } else {
            return Err(Problem::validation("no-renderer")
                .say(
                    "No renderer worker of this server is for the Talos minor that a machine runs.",
                )
                .naming("machine", machine)
                .naming("minor", minor)
                .into());
        }
    }
    Ok(targets)
}

async fn of_machine<W: World>(
    worker: &Worker<W>,
    snapshot: &Snapshot,
    CoveredMachine { row, covered, .. }: &CoveredMachine,
    compiled: CompiledMachine,
) -> Result<Member, Stop> {
    let review = match compiled.report.review {
        Review::Shown(text) => Some(text),
        Review::Withheld => None,
        Review::NotComposed => return Err(fault()),
    };
    // A machine that the draft imports runs what was imported.
    let kind = match covered.from_draft {
        true => PlanKind::Adopt,
        false => PlanKind::ApplyConfig,
    };
    let mut rows = worker.db.store().snapshot().await?;
    let sides = async {
        let (base, assignment) = (covered.import_base, covered.assignment);
        let after = Compiled {
            release: None,
            digest: compiled.digest,
            review,
            composition: composed(&mut rows, &snapshot.sources, base, assignment).await?,
            contract: compiled.renderer.contract,
        };
        sides::towards(&mut rows, row, after, kind).await
    }
    .await;
    rows.close().await;
    let sides = sides?.ok_or_else(fault)?;
    let difference = evidence::difference(worker.db.rules(), &*worker.renderer, &sides).await;
    let difference = difference.map_err(|_| compile::silent())?;
    Ok(evidence::of_preview(row.id, &difference))
}
