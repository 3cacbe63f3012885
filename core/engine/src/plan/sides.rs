//! What a plan's evidence is made from, read in one state of the database.
//!
//! Everything read here is immutable but the machine's Applied, which the plan's transaction
//! compares.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::head::{AssignmentContent, composition_order};
use bronzeward_machineconfig::changes::reason::{
    Composition, Differing, Selected, TextId, differing,
};
use bronzeward_machineconfig::changes::values::{Stored, names, referred};
use bronzeward_machineconfig::secret::reference::{Declarations, Version};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    ClusterId, FragmentRevisionId, MachineId, ProfileRevisionId, ReleaseId,
};
use bronzeward_words::name::Name;
use bronzeward_words::talos::Contract;

use crate::ports::store::{
    FragmentRevisionRow, PlannedMachine, ReferenceFilter, ReferenceRow, ReleaseSourceRow,
    SourcesOf, StoreError, StoreReads,
};
use crate::rows::MachineRow;
use bronzeward_words::id::RevisionId;
use bronzeward_words::{HeadKind, PlanKind};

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
    pub to: ReleaseId,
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
    let Some(release) = snapshot.planned_release(to, machine).await? else {
        return Ok(None);
    };
    let Some(planned) = release.machine else {
        return Ok(None);
    };
    let after = composed(snapshot, to, &planned).await?;
    let Some(mut known) = known(snapshot, &row, (to, &planned, &after), kind).await? else {
        return Ok(None);
    };
    let differing = differing(&known.composition, &after);
    let texts = match differing.len() {
        0 | 1 => BTreeMap::new(),
        _ => texts(snapshot, &differing).await?,
    };
    let output = planned.review.as_deref();
    let references = references(snapshot, row.cluster, &mut known.before, output).await?;
    Ok(Some(Sides {
        references,
        equal: known.digest == planned.facts.artifact_digest,
        applied: known.applied,
        before: known.before,
        rewritten: known.rewritten,
        to,
        output: planned.review,
        contract: release.renderer.contract,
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
    (to, planned, after): (ReleaseId, &PlannedMachine, &Composition),
    kind: PlanKind,
) -> Result<Option<Known>, StoreError> {
    if !kind.sends() {
        let digest = planned.facts.import_base_digest;
        let known = imported(snapshot, planned, after, digest).await?;
        return Ok(Some(known));
    }
    let Some(applied) = row.state.applied else {
        return Ok(None);
    };
    let digest = ConfigDigest::from_bytes(applied.digest);
    let (from, composition) = if applied.release == to {
        (planned.clone(), after.clone())
    } else {
        let release = snapshot.planned_release(applied.release, row.id).await?;
        let Some(from) = release.and_then(|release| release.machine) else {
            return Ok(None);
        };
        let composition = composed(snapshot, applied.release, &from).await?;
        (from, composition)
    };
    let known = match from.facts.artifact_digest == digest {
        true => Known {
            applied: None,
            digest,
            before: Before::Released(from.review),
            composition,
            rewritten: None,
        },
        false => imported(snapshot, &from, &composition, digest).await?,
    };
    Ok(Some(Known {
        applied: Some((applied.release, digest)),
        ..known
    }))
}

/// The configuration that a release was compiled on, without the release's fragments.
async fn imported<S: StoreReads>(
    snapshot: &mut S,
    of: &PlannedMachine,
    composition: &Composition,
    digest: ConfigDigest,
) -> Result<Known, StoreError> {
    let base = snapshot.read(composition.base).await?;
    let base = base.ok_or(StoreError::Fault)?;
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
    let own = own.map(|_| of.facts.artifact_digest);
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

/// What a release's configuration of a machine was composed of.
async fn composed<S: StoreReads>(
    snapshot: &mut S,
    release: ReleaseId,
    machine: &PlannedMachine,
) -> Result<Composition, StoreError> {
    let mut composition = Composition {
        base: machine.facts.import_base,
        fragments: Vec::new(),
        profiles: BTreeMap::new(),
        assignment: machine.facts.assignment,
    };
    let Some(assignment) = machine.facts.assignment else {
        return Ok(composition);
    };
    let assignments = BTreeSet::from([assignment]);
    let rows = snapshot.find(&assignments).await?;
    let content = rows.into_iter().next().ok_or(StoreError::Fault)?.content;
    let heads = snapshot.find(&SourcesOf(release)).await?;
    for name in &content.profiles {
        if let Some(RevisionId::Profile(revision)) = at(&heads, HeadKind::Profile, name) {
            composition.profiles.insert(name.clone(), revision);
        }
    }
    let ids: BTreeSet<_> = composition.profiles.values().copied().collect();
    let profiles = snapshot.find(&ids).await?;
    let pins: BTreeMap<ProfileRevisionId, Vec<FragmentRevisionId>> = profiles
        .into_iter()
        .map(|row| (row.id, row.content.fragments))
        .collect();
    let own = content.fragments.values().flatten();
    let own = own.filter_map(|name| match at(&heads, HeadKind::Fragment, name) {
        Some(RevisionId::Fragment(revision)) => Some(revision),
        _ => None,
    });
    let ids: BTreeSet<_> = pins.values().flatten().copied().chain(own).collect();
    let rows = snapshot.find(&ids).await?;
    composition.fragments = selected(&content, &composition.profiles, &pins, &rows);
    Ok(composition)
}

/// The revision of a head as a release left it.
fn at(heads: &[ReleaseSourceRow], kind: HeadKind, name: &Name) -> Option<RevisionId> {
    let mut heads = heads.iter();
    let head = heads.find(|head| head.kind == kind && head.subject == name.as_str());
    head?.revision
}

fn selected(
    content: &AssignmentContent,
    profiles: &BTreeMap<Name, ProfileRevisionId>,
    pins: &BTreeMap<ProfileRevisionId, Vec<FragmentRevisionId>>,
    rows: &[FragmentRevisionRow],
) -> Vec<Selected> {
    let rows: BTreeMap<FragmentRevisionId, &FragmentRevisionRow> =
        rows.iter().map(|row| (row.id, row)).collect();
    let mut by = BTreeMap::new();
    let mut pinned = Vec::new();
    for name in &content.profiles {
        let own = profiles.get(name).and_then(|revision| pins.get(revision));
        let own = own.into_iter().flatten();
        let own = own.filter_map(|pin| Some((rows.get(pin)?.layer, *pin)));
        let own: Vec<_> = own.collect();
        for (_, pin) in &own {
            by.entry(*pin).or_insert_with(|| name.clone());
        }
        pinned.push(own);
    }
    let mut chosen = BTreeMap::new();
    for (layer, names) in &content.fragments {
        // A name stands for one revision: the pins of it may be others.
        let of = |name: &Name| {
            let own = rows
                .values()
                .filter(|row| row.name == *name && !by.contains_key(&row.id));
            own.map(|row| row.id).next()
        };
        chosen.insert(*layer, names.iter().filter_map(of).collect());
    }
    let mut seen = BTreeSet::new();
    let order = composition_order(&pinned, &chosen).into_iter();
    let order = order.filter(|placed| seen.insert(placed.revision));
    let selected = order.filter_map(|placed| {
        Some(Selected {
            name: rows.get(&placed.revision)?.name.clone(),
            layer: placed.layer,
            revision: placed.revision,
            profile: by.get(&placed.revision).cloned(),
        })
    });
    selected.collect()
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
