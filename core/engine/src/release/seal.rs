//! Encrypts artifacts and proves which key they were encrypted under.
//!
//! The key's state is read before and after each batch, by the metadata identity: a key deleted
//! and made again around an encryption is refused, not recorded.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::dependency::{
    Answer, Class, Classification, TransitFacts, TransitVersion, classify_transit, proven_created,
    transit_created,
};
use bronzeward_core::problem::Problem;
use bronzeward_core::release::TransitKey;
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::Plaintext;

use super::snapshot::fault;
use super::{Stop, Worker, refusal};
use crate::ports::provider::{Ciphertext, CompilerSecrets, DependencyMetadata};
use crate::ports::store::{Dependency, Seed};
use crate::world::World;

/// The versions of the artifact key that one publication's artifacts are under so far.
pub(crate) struct Sealing<'a, W: World> {
    worker: &'a Worker<W>,
    /// Read just before the first look at the key.
    classified_from: Option<DbTime>,
    keys: BTreeMap<i64, (TransitKey, Seed)>,
}

impl<'a, W: World> Sealing<'a, W> {
    pub fn new(worker: &'a Worker<W>) -> Self {
        Self {
            worker,
            classified_from: None,
            keys: BTreeMap::new(),
        }
    }

    /// Which of the key versions of earlier artifacts an artifact would be encrypted under now, if
    /// any. Their creation times were proven then, so one look tells.
    pub async fn newest_of(
        &mut self,
        earlier: BTreeSet<TransitKey>,
    ) -> Result<Option<TransitKey>, Stop> {
        if earlier.is_empty() {
            return Ok(None);
        }
        let (from, answer) = self.look().await?;
        let Answer::Answered {
            facts: Some(facts), ..
        } = &answer
        else {
            return Ok(None);
        };
        for key in earlier {
            let recorded = TransitVersion {
                key: key.name.clone(),
                version: key.version,
                created: Some(key.created),
            };
            let classification = classify_transit(&recorded, &answer);
            if key.name == self.name()
                && facts.latest_version == Some(key.version)
                && classification.class == Class::Retained
            {
                self.record(key.clone(), classification, from);
                return Ok(Some(key));
            }
        }
        Ok(None)
    }

    /// The artifacts of the configurations, in their order. The key versions of those before them
    /// must still be there.
    pub async fn artifacts(
        &mut self,
        configurations: Vec<Plaintext>,
    ) -> Result<Vec<(Ciphertext, TransitKey)>, Stop> {
        if configurations.is_empty() {
            return Ok(Vec::new());
        }
        let name = self.name();
        let (from, before) = self.look().await?;
        if !dated(&before) {
            return Err(refusal::unanswered(false, name, None, None).into());
        }
        let ciphertexts = encrypted(self.worker, &configurations).await?;
        if ciphertexts.len() != configurations.len() {
            return Err(fault());
        }
        drop(configurations);
        let after = self.worker.metadata.transit_key(name).await;
        let version = |of: &Ciphertext| i64::try_from(of.key_version()).map_err(|_| fault());
        let mut versions: BTreeSet<i64> = self.keys.keys().copied().collect();
        for ciphertext in &ciphertexts {
            versions.insert(version(ciphertext)?);
        }
        for version in versions {
            let (key, classification) = prove(name, version, &before, &after)?;
            match self.keys.get(&version) {
                None => self.record(key, classification, from),
                Some((known, _)) if *known == key => {}
                Some(_) => return Err(refusal::identity_changed(false, name, version, None).into()),
            }
        }
        let artifacts = ciphertexts.into_iter().map(|ciphertext| {
            let (key, _) = self.keys.get(&version(&ciphertext)?).ok_or_else(fault)?;
            Ok((ciphertext, key.clone()))
        });
        artifacts.collect()
    }

    /// What is recorded of the key versions.
    pub fn into_seeds(self) -> Vec<Seed> {
        self.keys.into_values().map(|(_, seed)| seed).collect()
    }

    fn name(&self) -> &'a str {
        self.worker.artifact_key.as_str()
    }

    async fn look(&mut self) -> Result<(DbTime, Answer<TransitFacts>), Stop> {
        let from = match self.classified_from {
            Some(from) => from,
            None => self.worker.now().await?,
        };
        self.classified_from = Some(from);
        Ok((from, self.worker.metadata.transit_key(self.name()).await))
    }

    fn record(&mut self, key: TransitKey, classification: Classification, from: DbTime) {
        let seed = Seed {
            id: self.worker.db.mint(),
            kv: false,
            dependency: Dependency {
                object: key.name.clone(),
                version: key.version,
                created: key.created.to_string(),
            },
            classification,
            classified_from: from,
        };
        self.keys.insert(key.version, (key, seed));
    }
}

async fn encrypted<W: World>(
    worker: &Worker<W>,
    configurations: &[Plaintext],
) -> Result<Vec<Ciphertext>, Problem> {
    let encrypted = worker.compiler.encrypt_artifacts(configurations).await;
    encrypted.map_err(|failure| {
        let key = worker.artifact_key.as_str();
        tracing::warn!(
            event = "artifact-not-encrypted",
            key,
            code = failure.code(),
            "an artifact could not be encrypted"
        );
        refusal::unanswered(false, key, None, None)
    })
}

/// Whether the first read came with a date to compare creation times with.
fn dated(answer: &Answer<TransitFacts>) -> bool {
    match answer {
        Answer::Unreachable => false,
        Answer::Answered {
            status,
            date,
            facts,
        } => *status == 200 && facts.is_some() && date.is_some(),
    }
}

fn prove(
    key: &str,
    version: i64,
    before: &Answer<TransitFacts>,
    after: &Answer<TransitFacts>,
) -> Result<(TransitKey, Classification), Problem> {
    let asked = TransitVersion {
        key: key.to_owned(),
        version,
        created: transit_created(version, before),
    };
    let classification = classify_transit(&asked, after);
    if classification.class != Class::Retained {
        let problem = refusal::classified(false, key, version, None, &classification);
        return Err(problem);
    }
    let Some(created) = proven_created(version, before, after) else {
        // Made in this second, or absent from the first read: a retry a second later tells.
        return Err(refusal::identity_changed(false, key, version, None));
    };
    let proven = TransitKey {
        name: key.to_owned(),
        version,
        created,
    };
    Ok((proven, classification))
}
