//! The release as one unit: what a publication's commit inserts, made before it begins.
//!
//! It holds sanitized or encrypted values only. Configurations are in clear for two batches of
//! machines at most.

mod records;

use std::collections::BTreeMap;

use bronzeward_core::release::{Named, RendererRecord};
use bronzeward_words::canonical::{Digest, release_content_digest};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::MachineId;
use futures::future::join;

use super::compile::{CompiledMachine, Compiling, Target, skew};
use super::job::Owned;
use super::pins::Pinnings;
use super::readings::Reading;
use super::reuse::{self, Divided, Subject};
use super::seal::Sealing;
use super::snapshot::{CoveredMachine, Snapshot, assignment_of, fault};
use super::{Stop, Worker};
use crate::ports::store::{CompiledRow, NewRelease, NewReleaseMachine, ReusedMachine, Seed};
use crate::world::World;

/// A release ready to be committed, and what its versions are looked at again by.
pub(crate) struct Unit {
    pub release: NewRelease,
    pub seeds: Vec<Seed>,
    pub named: Vec<Named>,
}

/// Compiles and encrypts what has changed. The pinned values are dropped, and wiped, here.
pub(crate) async fn make<W: World>(
    worker: &Worker<W>,
    owned: &Owned,
    snapshot: &Snapshot,
    evidence: &[Reading],
    pinned: Pinnings,
) -> Result<Unit, Stop> {
    let compiling = Compiling::new(worker, snapshot, &pinned);
    let subjects = reuse::subjects(worker, owned, snapshot, evidence, &pinned, &compiling).await?;
    let mut sealing = Sealing::new(worker);
    let Divided { changed, unchanged } = reuse::divide(worker, subjects, &mut sealing).await?;

    let mut versions = Versions::new();
    let mut rows = BTreeMap::new();
    let mut reused = Vec::with_capacity(unchanged.len());
    for (subject, from, row) in unchanged {
        reused.push(ReusedMachine {
            machine: row.machine,
            from,
            assignment: assignment_of(subject.machine),
            observation: subject.reading.observation.started.id,
            observed: subject.reading.observed,
        });
        versions.insert(row.machine, row.renderer.kubernetes_version.clone());
        rows.insert(row.machine, row);
    }

    let mut machines = Vec::with_capacity(changed.len());
    let mut waiting = Batch::new();
    for subjects in changed.chunks(worker.batch.get()) {
        let earlier = sealed(&mut sealing, snapshot, &pinned, waiting);
        let (earlier, next) = join(earlier, compiled(&compiling, subjects)).await;
        machines.extend(earlier?);
        waiting = next?;
        for (subject, one) in &waiting {
            let version = one.renderer.kubernetes_version.clone();
            versions.insert(subject.machine.row.id, version);
        }
    }
    within_skew(snapshot, versions)?;
    machines.extend(sealed(&mut sealing, snapshot, &pinned, waiting).await?);

    rows.extend(machines.iter().map(|new| (new.machine, new.compiled())));
    let covered = snapshot.machines.iter();
    let covered = covered.map(|machine| rows.get(&machine.row.id).ok_or_else(fault));
    let covered: Vec<&CompiledRow> = covered.collect::<Result<_, _>>()?;
    let renderer = RendererRecord::newest(covered.iter().map(|row| &row.renderer));
    let renderer = renderer.cloned().ok_or_else(fault)?;
    let mut seeds = pinned.seeds;
    seeds.extend(sealing.into_seeds());
    Ok(Unit {
        release: NewRelease {
            id: worker.db.mint(),
            cluster: snapshot.cluster.id,
            bound: owned.bound,
            operation: owned.operation,
            digest: content_digest(snapshot, &renderer, &covered)?,
            renderer,
            by: owned.by,
            epoch: owned.fence.epoch,
            sources: snapshot.sources.clone(),
            machines,
            reused,
            left_out: snapshot.left_out.clone(),
        },
        named: seeds.iter().map(named).collect(),
        seeds,
    })
}

/// Machines between their compilation and their encryption.
type Batch<'a> = Vec<(&'a Subject<'a>, CompiledMachine)>;

/// Of Kubernetes.
type Versions = BTreeMap<MachineId, String>;

async fn compiled<'a, W: World>(
    compiling: &Compiling<'_, W>,
    subjects: &'a [Subject<'a>],
) -> Result<Batch<'a>, Stop> {
    let targets = subjects.iter().map(|it| (it.machine, it.reading.target));
    let targets: Vec<(&CoveredMachine, Target)> = targets.collect();
    let compiled = compiling.machines(&targets).await?;
    Ok(subjects.iter().zip(compiled).collect())
}

async fn sealed<W: World>(
    sealing: &mut Sealing<'_, W>,
    snapshot: &Snapshot,
    pinned: &Pinnings,
    batch: Batch<'_>,
) -> Result<Vec<NewReleaseMachine>, Stop> {
    let configurations = batch.iter().map(|(_, one)| one.configuration.clone());
    let configurations = configurations.collect();
    let artifacts = sealing.artifacts(configurations).await?;
    let each = batch
        .into_iter()
        .zip(artifacts)
        .map(|((subject, one), artifact)| {
            records::machine(snapshot, pinned, subject, one, artifact)
        });
    each.collect()
}

/// Over all machines, those that were not compiled too.
fn within_skew(snapshot: &Snapshot, mut versions: Versions) -> Result<(), Stop> {
    let each = snapshot.machines.iter();
    let each = each.map(|machine| versions.remove_entry(&machine.row.id).ok_or_else(fault));
    skew(&each.collect::<Result<Vec<_>, _>>()?)
}

fn named(seed: &Seed) -> Named {
    Named {
        object: seed.dependency.object.clone(),
        version: seed.dependency.version,
        created: seed.dependency.created.clone(),
        kv: seed.kv,
        classified_from: seed.classified_from,
    }
}

/// Over the release's metadata and each machine's configuration digest: what makes two
/// commits of one draft revision the same release. Identifiers that a pass mints, evidence
/// and ciphertexts are not in it.
fn content_digest(
    snapshot: &Snapshot,
    renderer: &RendererRecord,
    machines: &[&CompiledRow],
) -> Result<Digest, Stop> {
    let sources = snapshot.sources.iter().map(|source| {
        serde_json::json!({
            "kind": source.kind.as_str(),
            "subject": source.subject,
            "revision": source.revision.map(|revision| revision.to_string()),
            "headRevision": source.head_revision.0,
        })
    });
    let covered = snapshot
        .machines
        .iter()
        .zip(machines)
        .map(|(covered, machine)| {
            let revision = assignment_of(covered).and_then(|(_, revision)| revision);
            let mut about = serde_json::json!({
                "importBase": covered.covered.import_base.to_string(),
                "assignment": revision.map(|revision| revision.to_string()),
                "mode": covered.row.platform.as_str(),
                "type": machine.machine_type.as_str(),
            });
            // Where it is the release's, the digest is that of versions which had one for all.
            if machine.renderer != *renderer {
                about["renderer"] = built_by(&machine.renderer);
            }
            (machine.machine.to_string(), about)
        });
    let mut metadata = built_by(renderer);
    metadata["cluster"] = snapshot.cluster.id.to_string().into();
    metadata["sources"] = sources.collect::<Vec<_>>().into();
    metadata["machines"] = covered.collect::<serde_json::Map<_, _>>().into();
    let digests: Vec<(String, ConfigDigest)> = machines
        .iter()
        .map(|machine| (machine.machine.to_string(), machine.configuration_digest))
        .collect();
    release_content_digest(&metadata, &digests).map_err(|_| fault())
}

fn built_by(renderer: &RendererRecord) -> serde_json::Value {
    serde_json::json!({
        "contract": renderer.contract.to_string(),
        "machinery": renderer.machinery_version,
        "checksum": renderer.machinery_checksum,
        "kubernetes": renderer.kubernetes_version,
    })
}
