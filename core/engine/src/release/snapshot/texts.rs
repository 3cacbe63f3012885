//! The texts that a publication compiles, and where the values that they pin are kept.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_machineconfig::secret::reference::{Declarations, Version};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{FragmentRevisionId, ImportBaseRevisionId, RevisionId};

use super::names::Sources;
use super::{CoveredMachine, Stop, Text, fault};
use crate::ports::store::{ReferenceFilter, StoreReads};

/// Every source of these machines, once.
pub(super) async fn of_machines<R: StoreReads>(
    reads: &mut R,
    machines: &[CoveredMachine],
    sources: &Sources,
) -> Result<BTreeMap<RevisionId, Text>, Stop> {
    let mut bases: BTreeSet<ImportBaseRevisionId> = BTreeSet::new();
    let mut fragments: BTreeSet<FragmentRevisionId> = BTreeSet::new();
    for machine in machines {
        bases.insert(machine.covered.import_base);
        fragments.extend(&machine.fragments);
    }
    let mut texts = BTreeMap::new();
    for base in reads.find(&bases).await? {
        let text = text(base.document, base.declarations);
        texts.insert(RevisionId::ImportBase(base.id), text);
    }
    if texts.len() != bases.len() {
        return Err(fault());
    }
    for id in fragments {
        let row = sources.fragment(id)?;
        let text = text(row.document.clone(), row.declarations.clone());
        texts.insert(RevisionId::Fragment(id), text);
    }
    Ok(texts)
}

fn text(document: String, declarations: Declarations) -> Text {
    Text {
        digest: Digest::of(document.as_bytes()),
        text: Plaintext::new(document),
        declarations,
    }
}

/// The generation of every version that these sources pin.
pub(super) async fn generations<R: StoreReads>(
    reads: &mut R,
    sources: BTreeSet<RevisionId>,
) -> Result<BTreeMap<Version, GenerationPath>, Stop> {
    let mut generations = BTreeMap::new();
    for row in reads.find(&ReferenceFilter::Of(sources)).await? {
        let version = Version {
            name: row.name,
            version: row.declaration.version,
        };
        let path = row.kept.generation;
        // One name at one version is one generation of the cluster.
        if *generations.entry(version).or_insert(path) != path {
            return Err(fault());
        }
    }
    Ok(generations)
}
