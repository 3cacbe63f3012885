//! Classifies and reads every pinned version.
//!
//! Each version is classified once and read once, however many sources pin it, and every pin is
//! classified before any is read.

use std::collections::BTreeMap;

use bronzeward_core::dependency::{Class, Classification, KvVersion, classify_kv, kv_created};
use bronzeward_machineconfig::compose::resolve::{Pinned, Pins};
use bronzeward_machineconfig::secret::Value;
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_machineconfig::secret::reference::Version;

use super::snapshot::{Snapshot, fault};
use super::together::in_order;
use super::{Stop, Worker, refusal};
use crate::ports::provider::{CompilerSecrets, DependencyMetadata, Failure};
use crate::ports::store::{Dependency, Seed};
use crate::world::World;

/// How many calls to the provider are under way at once.
const AT_ONCE: usize = 8;

/// What is compiled with, and what is recorded of it.
pub(crate) struct Pinnings {
    pub pins: Pins,
    pub dependencies: BTreeMap<Version, Dependency>,
    pub seeds: Vec<Seed>,
}

pub(crate) async fn read<W: World>(
    worker: &Worker<W>,
    snapshot: &Snapshot,
) -> Result<Pinnings, Stop> {
    let (dependencies, seeds) = classify(worker, snapshot).await?;
    let mut work = Vec::with_capacity(snapshot.generations.len());
    for (version, path) in &snapshot.generations {
        let dependency = dependencies.get(version).ok_or_else(fault)?;
        work.push(value(worker, version, path, dependency));
    }
    let values = in_order(AT_ONCE, work).await?;
    let read = snapshot.generations.iter().zip(values);
    let pins = read.map(|((version, path), value)| {
        let cluster = path.cluster;
        (version.clone(), Pinned { cluster, value })
    });
    Ok(Pinnings {
        pins: pins.collect(),
        dependencies,
        seeds,
    })
}

/// What a version holds; none where that is no generation: the resolution refuses it, and
/// shows no path, since nothing can be compared with a value that was not read.
async fn value<W: World>(
    worker: &Worker<W>,
    version: &Version,
    path: &GenerationPath,
    dependency: &Dependency,
) -> Result<Option<Value>, Stop> {
    let object = &dependency.object;
    let number = dependency.version;
    match worker.compiler.read_generation(path, version.version).await {
        Ok(read) if read.created == dependency.created => Ok(Some(read.value)),
        Ok(_) => Err(refusal::identity_changed(true, object, number, Some(version)).into()),
        Err(Failure::Integrity) => Ok(None),
        Err(failure) => {
            tracing::warn!(
                event = "generation-unread",
                %object,
                code = failure.code(),
                "a pinned generation could not be read"
            );
            Err(refusal::unanswered(true, object, Some(number), Some(version)).into())
        }
    }
}

type Classified = (BTreeMap<Version, Dependency>, Vec<Seed>);

/// When each version of an object was created, as earlier releases found.
type Recorded<'a> = BTreeMap<(&'a str, i64), &'a str>;

async fn classify<W: World>(worker: &Worker<W>, snapshot: &Snapshot) -> Result<Classified, Stop> {
    let classified_from = worker.now().await?;
    let mut recorded = Recorded::new();
    for row in &snapshot.statuses {
        let version = (row.object.as_str(), row.version);
        recorded.entry(version).or_insert(&row.created);
    }
    let generations = snapshot.generations.iter();
    let work = generations.map(|(version, path)| retained(worker, &recorded, version, path));
    let retained = in_order(AT_ONCE, work.collect()).await?;
    let mut dependencies = BTreeMap::new();
    let mut seeds: BTreeMap<Dependency, Seed> = BTreeMap::new();
    for (version, (dependency, classification)) in snapshot.generations.keys().zip(retained) {
        seeds.entry(dependency.clone()).or_insert_with(|| Seed {
            id: worker.db.mint(),
            kv: true,
            dependency: dependency.clone(),
            classification,
            classified_from,
        });
        dependencies.insert(version.clone(), dependency);
    }
    Ok((dependencies, seeds.into_values().collect()))
}

/// A version's identity and its classification, which says that it is retained.
async fn retained<W: World>(
    worker: &Worker<W>,
    recorded: &Recorded<'_>,
    version: &Version,
    path: &GenerationPath,
) -> Result<(Dependency, Classification), Stop> {
    let object = path.to_string();
    let number = i64::try_from(version.version).map_err(|_| fault())?;
    let recorded = recorded.get(&(object.as_str(), number));
    let recorded = recorded.map(|created| (*created).to_owned());
    let kv = KvVersion {
        path: object.clone(),
        version: number,
        created: recorded,
    };
    let answer = worker.metadata.kv_metadata(&object).await;
    let classification = classify_kv(&kv, &answer);
    if classification.class != Class::Retained {
        let problem = refusal::classified(true, &object, number, Some(version), &classification);
        return Err(problem.into());
    }
    let created = kv_created(number, &answer).map(str::to_owned);
    let dependency = Dependency {
        created: kv.created.or(created).ok_or_else(fault)?,
        object,
        version: number,
    };
    Ok((dependency, classification))
}
