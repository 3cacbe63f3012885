//! What a plan's evidence is made from, read in one state of the database.
//!
//! Everything read here is immutable but the machine's Applied, which the plan's transaction
//! compares.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_machineconfig::changes::reason::{Composition, Differing, TextId, differing};
use bronzeward_machineconfig::changes::values::{Stored, names, referred};
use bronzeward_machineconfig::secret::reference::{Declarations, Version};
use bronzeward_words::PlanKind;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{ClusterId, MachineId, ReleaseId};
use bronzeward_words::talos::Contract;

use super::composition::composed;
use crate::ports::store::{
    NamedSourcesOf, PlannedMachine, ReferenceFilter, ReferenceRow, StoreError, StoreReads,
};
use crate::rows::MachineRow;

/// A sanitized text with what it declares.
#[derive(Clone)]
pub struct SourceText {
    pub document: String,
    pub declarations: Declarations,
}

/// What the machine is known to run.
#[derive(Clone)]
pub enum Before {
    /// What a release made of it, redacted; none where that was withheld.
    Released(Option<String>),
    /// The configuration that it was imported with; `loose` where an earlier version stored it
    /// as its author wrote it.
    Imported { text: SourceText, loose: bool },
}

pub struct Sides {
    /// None: a plan that takes what the machine runs as Applied.
    pub applied: Option<(ReleaseId, ConfigDigest)>,
    pub before: Before,
    /// None in a preview.
    pub to: Option<ReleaseId>,
    /// The plan's release for the machine, redacted; none where that was withheld.
    pub output: Option<String>,
    /// Both say the same, byte for byte in the machinery's form.
    pub equal: bool,
    /// The machine's own file, where its form is not the machinery's.
    pub rewritten: Option<SourceText>,
    pub contract: Contract,
    pub references: Vec<Stored>,
    pub differing: Vec<Differing>,
    /// The differing sources, where there are several.
    pub texts: BTreeMap<TextId, SourceText>,
}

/// A machine's configuration in a release or a preview.
#[derive(Clone)]
pub(crate) struct Compiled {
    pub release: Option<ReleaseId>,
    pub digest: ConfigDigest,
    /// Redacted; none where that was withheld.
    pub review: Option<String>,
    pub composition: Composition,
    pub contract: Contract,
}

/// Reads the sides of a plan; none where its creation will be refused anyway.
pub async fn read<S: StoreReads>(
    snapshot: &mut S,
    machine: MachineId,
    to: ReleaseId,
    kind: PlanKind,
) -> Result<Option<Sides>, StoreError> {
    let Some(row) = snapshot.read(machine).await? else {
        return Ok(None);
    };
    match released(snapshot, to, machine).await? {
        Some(after) => towards(snapshot, &row, after, kind).await,
        None => Ok(None),
    }
}

async fn released<S: StoreReads>(
    snapshot: &mut S,
    id: ReleaseId,
    machine: MachineId,
) -> Result<Option<Compiled>, StoreError> {
    let Some(release) = snapshot.planned_release(id, machine).await? else {
        return Ok(None);
    };
    let Some(PlannedMachine { facts, review, .. }) = release.machine else {
        return Ok(None);
    };
    let heads = match facts.assignment {
        Some(_) => snapshot.find(&NamedSourcesOf(id)).await?,
        None => Vec::new(),
    };
    Ok(Some(Compiled {
        release: Some(id),
        digest: facts.artifact_digest,
        review,
        composition: composed(snapshot, &heads, facts.import_base, facts.assignment).await?,
        contract: release.renderer.contract,
    }))
}

/// The sides of a plan of this kind that leads to `after`.
pub(crate) async fn towards<S: StoreReads>(
    snapshot: &mut S,
    row: &MachineRow,
    after: Compiled,
    kind: PlanKind,
) -> Result<Option<Sides>, StoreError> {
    let Some(mut known) = known(snapshot, row, &after, kind).await? else {
        return Ok(None);
    };
    let differing = differing(&known.composition, &after.composition);
    let texts = match differing.len() {
        0 | 1 => BTreeMap::new(),
        _ => texts(snapshot, &differing).await?,
    };
    let output = after.review.as_deref();
    let references = references(snapshot, row.cluster, &mut known.before, output).await?;
    Ok(Some(Sides {
        references,
        equal: known.digest == after.digest,
        applied: known.applied,
        before: known.before,
        rewritten: known.rewritten,
        to: after.release,
        output: after.review,
        contract: after.contract,
        differing,
        texts,
    }))
}

struct Known {
    applied: Option<(ReleaseId, ConfigDigest)>,
    /// Of the configuration in the machinery's form, as far as that is known.
    digest: ConfigDigest,
    before: Before,
    composition: Composition,
    rewritten: Option<SourceText>,
}

/// What the machine runs: the artifact that was applied, or what it was adopted with.
async fn known<S: StoreReads>(
    snapshot: &mut S,
    row: &MachineRow,
    after: &Compiled,
    kind: PlanKind,
) -> Result<Option<Known>, StoreError> {
    if !kind.sends() {
        return imported(snapshot, after, None).await.map(Some);
    }
    let Some(applied) = row.state.applied else {
        return Ok(None);
    };
    let digest = ConfigDigest::from_bytes(applied.digest);
    let from = match after.release == Some(applied.release) {
        true => Some(after.clone()),
        false => released(snapshot, applied.release, row.id).await?,
    };
    let Some(from) = from else {
        return Ok(None);
    };
    let known = match from.digest == digest {
        true => Known {
            applied: None,
            digest,
            before: Before::Released(from.review),
            composition: from.composition,
            rewritten: None,
        },
        false => imported(snapshot, &from, Some(digest)).await?,
    };
    Ok(Some(Known {
        applied: Some((applied.release, digest)),
        ..known
    }))
}

/// The configuration that a release was compiled on, without the release's fragments.
async fn imported<S: StoreReads>(
    snapshot: &mut S,
    of: &Compiled,
    applied: Option<ConfigDigest>,
) -> Result<Known, StoreError> {
    let composition = &of.composition;
    let base = snapshot.read(composition.base).await?;
    let base = base.ok_or(StoreError::Fault)?;
    let digest = applied.unwrap_or(ConfigDigest::from_bytes(base.configuration_digest));
    let encoded = base.canonical_digest.map(ConfigDigest::from_bytes);
    let file = SourceText {
        document: base.document,
        declarations: base.declarations.clone(),
    };
    // A release without fragments has the same in the machinery's own form.
    let own = composition.fragments.is_empty().then_some(&of.review);
    let before = match (encoded, own) {
        (None, Some(Some(review))) => Before::Released(Some(review.clone())),
        _ => Before::Imported {
            text: SourceText {
                document: base.canonical,
                declarations: base.declarations,
            },
            loose: encoded.is_none(),
        },
    };
    let own = own.map(|_| of.digest);
    Ok(Known {
        applied: None,
        digest: encoded.or(own).unwrap_or(digest),
        before,
        composition: Composition {
            base: composition.base,
            fragments: Vec::new(),
            profiles: BTreeMap::new(),
            assignment: None,
        },
        rewritten: (encoded.or(own) != Some(digest)).then_some(file),
    })
}

async fn texts<S: StoreReads>(
    snapshot: &mut S,
    differing: &[Differing],
) -> Result<BTreeMap<TextId, SourceText>, StoreError> {
    let mut texts = BTreeMap::new();
    let all = differing.iter().flat_map(|one| [one.before, one.after]);
    let all: BTreeSet<TextId> = all.flatten().collect();
    let mut fragments = BTreeSet::new();
    for id in all {
        match id {
            TextId::Fragment(revision) => {
                fragments.insert(revision);
            }
            TextId::Base(revision) => {
                let row = snapshot.read(revision).await?;
                let row = row.ok_or(StoreError::Fault)?;
                let text = SourceText {
                    document: row.document,
                    declarations: row.declarations,
                };
                texts.insert(id, text);
            }
        }
    }
    for row in snapshot.find(&fragments).await? {
        let text = SourceText {
            document: row.document,
            declarations: row.declarations,
        };
        texts.insert(TextId::Fragment(row.id), text);
    }
    Ok(texts)
}

/// What is stored of the values that both sides name, where they do not name the same. What a
/// machine showed can name references of its fragments, which its import base does not declare.
async fn references<S: StoreReads>(
    snapshot: &mut S,
    cluster: ClusterId,
    before: &mut Before,
    output: Option<&str>,
) -> Result<Vec<Stored>, StoreError> {
    let mut all = match before {
        Before::Released(text) => names(text.as_deref().unwrap_or_default()),
        Before::Imported { text, .. } => referred(&text.document),
    };
    let current = names(output.unwrap_or_default());
    if all == current && matches!(before, Before::Released(_)) {
        return Ok(Vec::new());
    }
    all.extend(current);
    let rows = snapshot
        .find(&ReferenceFilter::Named(cluster, all.clone()))
        .await?;
    if let Before::Imported { text, .. } = before {
        for row in &rows {
            let declared = &mut text.declarations.references;
            declared.entry(row.name.clone()).or_insert(row.declaration);
        }
    }
    Ok(rows.into_iter().map(stored).collect())
}

fn stored(row: ReferenceRow) -> Stored {
    Stored {
        version: Version {
            name: row.name,
            version: row.declaration.version,
        },
        encoding: row.declaration.encoding,
        keyed_digest: row.kept.keyed_digest,
        key: row.kept.digest_key,
    }
}
