//! Finds the machines that would be compiled to what their last release holds.
//!
//! A machine of a release keeps a digest of all that it was compiled from. Where that is the same
//! again, the new release takes the artifact and its records over.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::release::TransitKey;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{MachineId, ReleaseId, RevisionId};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::talos::Contract;
use serde_json::{Value as Json, json};

use super::compile::{Built, Compiling, mode};
use super::job::Owned;
use super::pins::Pinnings;
use super::readings::Reading;
use super::seal::Sealing;
use super::snapshot::{CoveredMachine, Snapshot, Text, fault};
use super::{Stop, Worker};
use crate::ports::store::{CompiledIn, CompiledRow, Find, Snapshot as _, Store, StoreError};
use crate::world::{RawSnapshot, World};

/// A covered machine with its reading and the digest of its inputs.
pub(crate) struct Subject<'a> {
    pub machine: &'a CoveredMachine,
    pub reading: &'a Reading,
    pub inputs: Digest,
}

/// The machines in their order, by whether they are compiled.
#[derive(Default)]
pub(crate) struct Divided<'a> {
    pub changed: Vec<Subject<'a>>,
    pub unchanged: Vec<(Subject<'a>, ReleaseId, CompiledRow)>,
}

/// No value is in these digests: texts are sanitized, and a version is told by its creation time.
pub(crate) async fn subjects<'a, W: World>(
    worker: &Worker<W>,
    owned: &Owned,
    snapshot: &'a Snapshot,
    evidence: &'a [Reading],
    pinned: &Pinnings,
    compiling: &Compiling<'_, W>,
) -> Result<Vec<Subject<'a>>, Stop> {
    if evidence.len() != snapshot.machines.len() {
        return Err(fault());
    }
    let common = digest(&json!({
        "build": worker.build,
        "epoch": owned.fence.epoch.to_string(),
        "cluster": snapshot.cluster.id.to_string(),
        "pins": pins(pinned),
    }));
    let sources: BTreeMap<RevisionId, String> = snapshot.texts.iter().map(source).collect();
    let mut builds: BTreeMap<Contract, Built> = BTreeMap::new();
    let mut subjects = Vec::with_capacity(evidence.len());
    for (machine, reading) in snapshot.machines.iter().zip(evidence) {
        let target = &reading.target;
        let built = match builds.get(&target.minor) {
            Some(built) => built.clone(),
            None => compiling.built(target).await?,
        };
        let mut composed = Vec::new();
        for position in 0..=machine.fragments.len() {
            let revision = machine.source(position).ok_or_else(fault)?;
            composed.push(sources.get(&revision).ok_or_else(fault)?);
        }
        let inputs = digest(&json!({
            "common": common.hex(),
            "platform": machine.row.platform.as_str(),
            "mode": mode(machine, target).as_str(),
            "contract": built.contract.to_string(),
            "machinery": [built.machinery_version, built.machinery_checksum],
            "sources": composed,
        }));
        builds.insert(target.minor, built);
        subjects.push(Subject {
            machine,
            reading,
            inputs,
        });
    }
    Ok(subjects)
}

/// All of the publication's, since each machine's output is searched for copies of every one.
fn pins(pinned: &Pinnings) -> Vec<Json> {
    let each = pinned
        .dependencies
        .iter()
        .map(|(pin, held)| json!([pin.name.as_str(), pin.version, held.object, held.created]));
    each.collect()
}

fn source((revision, text): (&RevisionId, &Text)) -> (RevisionId, String) {
    let references = text.declarations.references.iter().map(|(name, declared)| {
        let encoding = declared.encoding.map(|encoding| encoding.as_str());
        json!([
            name.as_str(),
            declared.kind.as_str(),
            declared.version,
            encoding
        ])
    });
    let embedded = text.declarations.embedded.iter();
    let embedded = embedded.map(|(path, format)| json!([path.written(), format.as_str()]));
    let whole = json!({
        "revision": revision.to_string(),
        "text": text.digest.hex(),
        "references": references.collect::<Vec<_>>(),
        "embedded": embedded.collect::<Vec<_>>(),
    });
    (*revision, digest(&whole).hex())
}

fn digest(of: &Json) -> Digest {
    Digest::of(of.to_string().as_bytes())
}

pub(crate) async fn divide<'a, W: World>(
    worker: &Worker<W>,
    subjects: Vec<Subject<'a>>,
    sealing: &mut Sealing<'_, W>,
) -> Result<Divided<'a>, Stop> {
    let rules = worker.db.rules();
    let mut last = last(worker, &subjects).await?;
    let mut same = Vec::with_capacity(subjects.len());
    for subject in subjects {
        let row = &subject.machine.row;
        let found = row.state.desired.and_then(|release| {
            let found = last.remove(&(release, row.id))?;
            let same = rules.holds(Rule::ReuseSameInputs, found.inputs == subject.inputs);
            same.then_some((release, found))
        });
        same.push((subject, found));
    }
    let keys = same.iter().filter_map(|(_, found)| found.as_ref());
    let keys: BTreeSet<TransitKey> = keys.map(|(_, found)| found.key.clone()).collect();
    let newest = sealing.newest_of(keys).await?;
    let mut divided = Divided::default();
    for (subject, found) in same {
        let sealed = found.filter(|(_, found)| {
            rules.holds(Rule::ReuseSameKey, newest.as_ref() == Some(&found.key))
        });
        match sealed {
            Some((release, found)) => divided.unchanged.push((subject, release, found)),
            None => divided.changed.push(subject),
        }
    }
    Ok(divided)
}

type Last = BTreeMap<(ReleaseId, MachineId), CompiledRow>;

/// What the releases hold that are Desired of the machines. It never changes, so it need not be of
/// the publication's snapshot.
async fn last<W: World>(worker: &Worker<W>, subjects: &[Subject<'_>]) -> Result<Last, StoreError> {
    let desired = subjects
        .iter()
        .filter_map(|it| it.machine.row.state.desired);
    let releases: BTreeSet<ReleaseId> = desired.collect();
    if releases.is_empty() {
        return Ok(Last::new());
    }
    let mut reads = worker.db.store().snapshot().await?;
    let found = compiled_in::<W>(&mut reads, releases).await;
    reads.close().await;
    found
}

async fn compiled_in<W: World>(
    reads: &mut RawSnapshot<W>,
    releases: BTreeSet<ReleaseId>,
) -> Result<Last, StoreError> {
    let mut last = Last::new();
    for release in releases {
        for row in reads.find(&CompiledIn(release)).await? {
            last.insert((release, row.machine), row);
        }
    }
    Ok(last)
}
