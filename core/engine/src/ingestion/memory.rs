//! What a cluster already holds as secrets: which texts of an input are values of its
//! references, and where references stood before.
//!
//! The provider computes keyed digests, the store compares them; neither gives a value back.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::dependency::{Class, KvVersion, classify_kv};
use bronzeward_core::problem::Problem;
use bronzeward_machineconfig::ingest::Before;
use bronzeward_machineconfig::renderer::Known;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::secret::reference::Declarations;
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::SecretReason;
use bronzeward_words::id::{ClusterId, DraftId, MachineId};
use bronzeward_words::name::Name;

use super::Ingester;
use super::pipeline::provider;
use crate::decide::Memory;
use crate::ports::provider::{DependencyMetadata, Failure, IngestionSecrets};
use crate::ports::store::{
    DigestKeysOf, EntriesOf, EntryKind, Find, HeadsNamed, Outcome, ProvenanceOf, Read,
    ReferenceFilter, ReferenceRow, StoreError,
};
use crate::world::{RawSnapshot, World};
use bronzeward_words::HeadKind;
use bronzeward_words::id::RevisionId;

/// What an input is a new text of.
#[derive(Clone, Copy)]
pub(crate) enum Subject<'a> {
    /// In a draft, or as it was stored.
    Machine(Option<DraftId>, MachineId),
    Fragment(Option<DraftId>, &'a Name),
}

/// The memory of one cluster.
pub(crate) struct OfCluster<'a, W: World> {
    pub ingester: &'a Ingester<W>,
    pub cluster: ClusterId,
}

impl<W: World> Memory for OfCluster<'_, W> {
    async fn recall(&self, texts: Vec<Plaintext>) -> Result<Vec<Vec<Known>>, Problem> {
        let nothing = vec![Vec::new(); texts.len()];
        let keys = self
            .ingester
            .read(async |reads| reads.find(&DigestKeysOf(self.cluster)).await);
        let mut digests: Vec<BTreeSet<[u8; 32]>> = vec![BTreeSet::new(); texts.len()];
        // References that were made before a rotation keep the digest of that time.
        for key in keys.await? {
            let made = self.ingester.ingestion.recompute_digests(&key, &texts);
            match made.await {
                Ok(made) if made.len() == texts.len() => {
                    for (own, made) in digests.iter_mut().zip(made) {
                        own.insert(made.mac);
                    }
                }
                Err(Failure::Refused) => tracing::warn!(
                    version = key.version,
                    "the digest key no longer computes under a version that references were made \
                     under: their values are recognised by their places alone"
                ),
                Ok(_) => return Err(provider("No digests were computed", "provider-unreadable")),
                Err(failure) => return Err(provider("No digests were computed", failure.code())),
            }
        }
        let all: BTreeSet<[u8; 32]> = digests.iter().flatten().copied().collect();
        if all.is_empty() {
            return Ok(nothing);
        }
        let rows = self.ingester.read(async |reads| {
            reads
                .find(&ReferenceFilter::Digests(self.cluster, all.clone()))
                .await
        });
        let known = self.known(rows.await?).await?;
        let of = |own: &BTreeSet<[u8; 32]>| {
            let found = own.iter().filter_map(|digest| known.get(digest));
            found.flatten().cloned().collect()
        };
        Ok(digests.iter().map(of).collect())
    }
}

impl<W: World> OfCluster<'_, W> {
    /// The references by digest, each name at one version once.
    async fn known(
        &self,
        rows: Vec<ReferenceRow>,
    ) -> Result<BTreeMap<[u8; 32], Vec<Known>>, Problem> {
        let claims: BTreeSet<_> = rows.iter().map(|row| row.kept.generation.claim).collect();
        let guessed = self
            .ingester
            .read(async |reads| {
                let mut guessed = BTreeSet::new();
                for claim in claims {
                    let claim = reads.read(claim).await?;
                    let taken = claim.and_then(|(claim, _)| claim.taken).unwrap_or_default();
                    let like = taken
                        .into_iter()
                        .filter(|it| it.why == SecretReason::LooksLikeOne);
                    guessed.extend(like.map(|it| it.reference));
                }
                Ok(guessed)
            })
            .await?;
        let mut known: BTreeMap<[u8; 32], Vec<Known>> = BTreeMap::new();
        let mut kept = BTreeMap::new();
        for row in rows {
            let own = known.entry(row.kept.keyed_digest).or_default();
            let version = row.declaration.version;
            let same = |it: &Known| it.name == row.name && it.declaration.version == version;
            if own.iter().any(same) {
                continue;
            }
            let path = row.kept.generation;
            let still = match kept.get(&path) {
                Some(still) => *still,
                None => self.is_kept(&path.to_string(), version).await,
            };
            kept.insert(path, still);
            own.push(Known {
                guessed: guessed.contains(&row.name),
                kept: still,
                name: row.name,
                declaration: row.declaration,
            });
        }
        Ok(known)
    }

    /// Whether the provider still has a value: a lost one is known, and is created anew. A
    /// provider that does not say so has it.
    async fn is_kept(&self, object: &str, version: u64) -> bool {
        let Ok(version) = i64::try_from(version) else {
            return false;
        };
        let answer = self.ingester.metadata.kv_metadata(object).await;
        let recorded = KvVersion {
            path: object.to_owned(),
            version,
            created: None,
        };
        let class = classify_kv(&recorded, &answer).class;
        matches!(class, Class::Retained | Class::Unknown)
    }

    /// Where references stood in what this input follows.
    pub async fn before(&self, subject: Subject<'_>) -> Result<Before, Problem> {
        self.ingester
            .read(async |reads| match subject {
                Subject::Fragment(draft, name) => {
                    let source = fragment::<W>(reads, self.cluster, draft, name).await?;
                    Ok(Before {
                        source,
                        ..Before::default()
                    })
                }
                Subject::Machine(draft, machine) => {
                    machine_before::<W>(reads, draft, machine).await
                }
            })
            .await
    }
}

type Kept = Option<(Plaintext, Declarations)>;

/// What a draft proposes for a subject.
async fn proposed<W: World>(
    reads: &mut RawSnapshot<W>,
    draft: Option<DraftId>,
    kind: EntryKind,
    subject: &str,
) -> Result<Option<RevisionId>, StoreError> {
    let Some(draft) = draft else {
        return Ok(None);
    };
    let entries = reads.find(&EntriesOf(draft)).await?;
    let mut own = entries
        .into_iter()
        .filter(|entry| entry.kind == kind && entry.subject == subject);
    Ok(own.next().and_then(|entry| entry.revision))
}

async fn fragment<W: World>(
    reads: &mut RawSnapshot<W>,
    cluster: ClusterId,
    draft: Option<DraftId>,
    name: &Name,
) -> Result<Kept, StoreError> {
    let subject = name.to_string();
    let mut revision = proposed::<W>(reads, draft, EntryKind::Fragment, &subject).await?;
    if revision.is_none() {
        let names = BTreeSet::from([subject]);
        let heads = reads
            .find(&HeadsNamed(cluster, HeadKind::Fragment, names.clone()))
            .await?;
        revision = heads.into_iter().find_map(|head| head.revision);
    }
    let Some(RevisionId::Fragment(id)) = revision else {
        return Ok(None);
    };
    let rows = reads.find(&BTreeSet::from([id])).await?;
    let row = rows.into_iter().next();
    Ok(row.map(|row| (Plaintext::new(row.document), row.declarations)))
}

async fn machine_before<W: World>(
    reads: &mut RawSnapshot<W>,
    draft: Option<DraftId>,
    machine: MachineId,
) -> Result<Before, StoreError> {
    let mut before = Before::default();
    let subject = machine.to_string();
    let mut base = match proposed::<W>(reads, draft, EntryKind::ImportBase, &subject).await? {
        Some(RevisionId::ImportBase(id)) => Some(id),
        _ => None,
    };
    let row = reads.read(machine).await?;
    let state = row.map(|row| row.state).unwrap_or_default();
    if let Some(applied) = state.applied {
        for row in reads.find(&ProvenanceOf(applied.release, machine)).await? {
            if let (None, Outcome::Output(path)) = (row.member, &row.outcome)
                && let Ok(path) = Path::parse(path)
            {
                before.places.push((path, row.version.name));
            }
        }
    }
    let release = state
        .applied
        .map(|applied| applied.release)
        .or(state.desired);
    if let (None, Some(release)) = (base, release) {
        let row = reads.read((release, machine)).await?;
        base = row.map(|row| row.import_base);
    }
    if let Some(base) = base {
        let row = reads.read(base).await?;
        before.source = row.map(|row| (Plaintext::new(row.document), row.declarations));
    }
    Ok(before)
}
