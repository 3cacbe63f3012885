//! The pipeline of every ingestion: extract and guard, store the secret values, then digest and
//! encrypt. Its end is the envelope that is persisted.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::problem::Problem;
use bronzeward_machineconfig::ingest;
use bronzeward_machineconfig::ingest::Extraction;
use bronzeward_machineconfig::ingest::Purpose;
use bronzeward_machineconfig::refusal::{Refusal, Stage};
use bronzeward_machineconfig::secret::envelope::{Baseline, Envelope, Kept};
use bronzeward_machineconfig::secret::generation::{GenerationPath, stored_text};
use bronzeward_machineconfig::secret::reference::{Declarations, Name};
use bronzeward_machineconfig::secret::{Plaintext, Unresolved, Value};
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{ClusterId, IngestionId, MachineId};

use super::memory::{OfCluster, Subject};
use super::{Ingester, refusal};
use crate::decide::decide_knowing;
use crate::ports::provider::{Creation, Failure, IngestionSecrets, KeyedDigest};
use crate::ports::store::{Find, ReferenceFilter, ReferenceRow};
use crate::world::World;

/// What the author says of an input, beside its text.
#[derive(Clone, Default)]
pub struct Said {
    pub declarations: Declarations,
    pub marks: Vec<Path>,
    /// Places that hold no secret, whatever they look like.
    pub not_secret: Vec<Path>,
}

/// One ingestion's input and where its values go.
pub(crate) struct Material<'a> {
    pub cluster: ClusterId,
    pub claim: IngestionId,
    pub purpose: Purpose,
    /// The machine whose node showed the input.
    pub node: Option<MachineId>,
    pub subject: Subject<'a>,
    pub input: Unresolved,
    pub said: &'a Said,
}

impl<W: World> Ingester<W> {
    /// Runs the pipeline. A base's envelope holds its baseline, a fragment's does not. A
    /// problem before the first creation leaves nothing at the provider.
    pub(crate) async fn prepare(&self, material: Material<'_>) -> Result<Envelope, Problem> {
        let place = (material.cluster, material.claim);
        let base = material.purpose == Purpose::Base;
        let node = material.node;
        let (text, extraction) = self.extracted(material).await?;
        let extraction = match node {
            None => extraction,
            Some(machine) => self.based(machine, extraction).await?,
        };
        self.kept(place, extraction, base.then_some(&text)).await
    }

    /// The decision alone: nothing is created yet.
    pub(crate) async fn extracted(
        &self,
        material: Material<'_>,
    ) -> Result<(Plaintext, Extraction), Problem> {
        let Material {
            cluster,
            purpose,
            subject,
            input,
            said,
            ..
        } = material;
        let memory = OfCluster {
            ingester: self,
            cluster,
        };
        let not_text = |_| {
            let refusal = Refusal::new(Stage::Ingestion, "parse", Vec::new());
            refusal::refused(&refusal)
        };
        let text = input.into_plaintext().map_err(not_text)?;
        let mut job = ingest::Job::new(
            self.db.rules(),
            ingest::Input {
                purpose,
                text: text.clone(),
                declarations: said.declarations.clone(),
                marks: said.marks.clone(),
                not_secret: said.not_secret.clone(),
                before: memory.before(subject).await?,
            },
        );
        let mint = || self.db.mint_bits();
        let decided = decide_knowing(&mut job, &*self.renderer, mint, &memory).await;
        let extraction = decided.map_err(|why| refusal::undecided(&why))?;
        Ok((text, extraction))
    }

    /// Creates the new values. `input` is a machine's configuration, whose baseline is kept.
    pub(crate) async fn kept(
        &self,
        (cluster, claim): (ClusterId, IngestionId),
        extraction: Extraction,
        input: Option<&Plaintext>,
    ) -> Result<Envelope, Problem> {
        // Every reference but the new ones has its value already.
        let mut known = extraction.sanitized.declarations().clone();
        for generation in &extraction.generations {
            known.references.remove(&generation.name);
        }
        let carried = self.carried(cluster, &known).await?;
        let paths = self.create(cluster, claim, &extraction).await?;
        let digests = self.digests(&extraction, input).await?;
        let baseline = match input {
            Some(text) => Some(self.baseline(text, digests.last()).await?),
            None => None,
        };
        let mut generations = carried;
        generations.extend(created(&extraction, paths, &digests));
        Ok(Envelope {
            sanitized: extraction.sanitized,
            generations,
            baseline,
            taken: extraction.taken,
        })
    }

    /// One generation per value, create-only, at a path no database issued.
    async fn create(
        &self,
        cluster: ClusterId,
        claim: IngestionId,
        extraction: &Extraction,
    ) -> Result<Vec<GenerationPath>, Problem> {
        let mut paths = Vec::with_capacity(extraction.generations.len());
        for generation in &extraction.generations {
            let path = self.create_one((cluster, claim), &generation.value);
            paths.push(path.await?);
        }
        Ok(paths)
    }

    pub(super) async fn create_one(
        &self,
        (cluster, claim): (ClusterId, IngestionId),
        value: &Value,
    ) -> Result<GenerationPath, Problem> {
        let path = GenerationPath {
            cluster,
            claim,
            value: self.db.mint(),
        };
        match self.ingestion.create_generation(&path, value).await {
            Creation::Created { .. } => Ok(path),
            Creation::MayExist => Err(provider("A generation was not created", "provider-exists")),
            Creation::Refused(failure) | Creation::Unknown(failure) => {
                Err(provider("A generation was not created", failure.code()))
            }
        }
    }

    /// Keyed digests of the values in their order, then of the exact input.
    pub(super) async fn digests(
        &self,
        extraction: &Extraction,
        input: Option<&Plaintext>,
    ) -> Result<Vec<KeyedDigest>, Problem> {
        let values = extraction.generations.iter();
        let mut inputs: Vec<Plaintext> = values.map(|one| stored_text(&one.value)).collect();
        inputs.extend(input.cloned());
        if inputs.is_empty() {
            return Ok(Vec::new());
        }
        let failed = |failure: Failure| provider("No digests were computed", failure.code());
        let digests = self
            .ingestion
            .keyed_digests(&inputs)
            .await
            .map_err(failed)?;
        if digests.len() == inputs.len() {
            Ok(digests)
        } else {
            Err(Problem::internal(
                "The provider answered another number of digests.",
            ))
        }
    }

    /// The exact input under the baseline key, the only form of it that is kept.
    async fn baseline(
        &self,
        text: &Plaintext,
        digest: Option<&KeyedDigest>,
    ) -> Result<Baseline, Problem> {
        let failed = |failure: Failure| provider("The baseline was not encrypted", failure.code());
        let ciphertext = self
            .ingestion
            .encrypt_baseline(text)
            .await
            .map_err(failed)?;
        let digest = digest.ok_or_else(|| Problem::internal("The baseline has no digest."))?;
        Ok(Baseline {
            ciphertext: ciphertext.as_str().to_owned(),
            keyed_digest: digest.mac,
            digest_key: digest.key.clone(),
            configuration_digest: ConfigDigest::of(text.expose().as_bytes()),
        })
    }

    /// The generations of the references that the input carries already: each of exactly one
    /// reference row's generation under its name, kind and version in the cluster.
    /// Rows are immutable, so what is read here holds in the draft transaction.
    async fn carried(
        &self,
        cluster: ClusterId,
        declarations: &Declarations,
    ) -> Result<BTreeMap<Name, Kept>, Problem> {
        let mut kept = BTreeMap::new();
        if declarations.references.is_empty() {
            return Ok(kept);
        }
        let names: BTreeSet<Name> = declarations.references.keys().cloned().collect();
        let rows = self
            .read(async |reads| {
                reads
                    .find(&ReferenceFilter::Named(cluster, names.clone()))
                    .await
            })
            .await?;
        for (name, declared) in &declarations.references {
            let matches = |row: &&ReferenceRow| {
                row.name == *name
                    && row.declaration.kind == declared.kind
                    && row.declaration.version == declared.version
            };
            let mut found = rows.iter().filter(matches);
            let first = found.next();
            let one =
                first.filter(|first| found.all(|row| row.kept.generation == first.kept.generation));
            let Some(row) = one else {
                return Err(Problem::validation("unknown-reference")
                    .say("A carried reference names no generation of the cluster.")
                    .naming("reference", name.as_str()));
            };
            kept.insert(name.clone(), row.kept.clone());
        }
        Ok(kept)
    }
}

/// Where the new values of an extraction are kept, by the names that refer to them.
pub(super) fn created(
    extraction: &Extraction,
    paths: Vec<GenerationPath>,
    digests: &[KeyedDigest],
) -> BTreeMap<Name, Kept> {
    let values = extraction.generations.iter().zip(paths).zip(digests);
    let kept = values.map(|((generation, path), digest)| {
        let kept = Kept {
            generation: path,
            keyed_digest: digest.mac,
            digest_key: digest.key.clone(),
        };
        (generation.name.clone(), kept)
    });
    kept.collect()
}

/// 503 with the adapter's own class; nothing of the provider's text.
pub(crate) fn provider(words: &'static str, code: &'static str) -> Problem {
    Problem::dependency_unavailable(words)
        .say(": ")
        .name(code)
        .say(".")
}
