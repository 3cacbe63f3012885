//! What a publication is made of, read in one state of the database.
//!
//! Coverage, pins, selections and the order of fragments are core's decisions; what they are made
//! on is read here.

mod heads;
mod names;
mod texts;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::head::{
    AssignmentContent, check_assignment, composition_order, unstanding_pins,
};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::release::{
    BoundDraft, Candidate, Covered, StatusRow, coverage, unchanged_heads,
};
use bronzeward_core::revision::{Etag, Revision};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_machineconfig::secret::reference::{Declarations, Version};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{
    AssignmentRevisionId, FragmentRevisionId, HeadId, ImportBaseRevisionId, MachineId,
};
use bronzeward_words::rules::{Rule, Rules as _};
use bronzeward_words::talos::Contract;

use super::{Stop, refusal};
use crate::ports::store::{
    AppliedBasesIn, ClusterRow, EntriesOf, EntryKind, EntryOfDraft, Find, LeftOut, List,
    MachineFilter, NewHead, Page, Read, ReleaseSourceRow, Snapshot as _, Store, StoreError,
    VersionsOf,
};
use crate::rows::{DraftStateRow, MachineRow};
use crate::world::{Db, RawSnapshot, World};
use bronzeward_words::id::RevisionId;
use bronzeward_words::{HeadKind, Layer};

use names::Sources;

/// A source's stored text with what it declares.
pub(crate) struct Text {
    pub text: Plaintext,
    pub digest: Digest,
    pub declarations: Declarations,
}

/// A machine the release covers, with its sources in composition order: its import base,
/// then its fragments.
pub(crate) struct CoveredMachine {
    pub row: MachineRow,
    pub covered: Covered,
    pub assignment_head: Option<HeadId>,
    pub fragments: Vec<FragmentRevisionId>,
}

impl CoveredMachine {
    /// The source of a composition by its position: 0 is the import base.
    pub fn source(&self, position: usize) -> Option<RevisionId> {
        match position.checked_sub(1) {
            None => Some(RevisionId::ImportBase(self.covered.import_base)),
            Some(index) => self.fragments.get(index).copied().map(RevisionId::Fragment),
        }
    }
}

/// A head that the draft changes: its base, and where it goes.
#[derive(Clone, Copy)]
pub(crate) struct Change {
    pub base: Revision,
    pub revision: Option<RevisionId>,
    /// A fragment's, as its new revision has it.
    pub layer: Option<Layer>,
}

pub(crate) struct Snapshot {
    pub cluster: ClusterRow,
    pub contract: Contract,
    pub machines: Vec<CoveredMachine>,
    /// Machines that the release would cover, and no renderer here compiles for.
    pub left_out: Vec<LeftOut>,
    /// Machines whose assignment the draft changes or removes.
    pub assignment_changed: BTreeSet<MachineId>,
    pub texts: BTreeMap<RevisionId, Text>,
    /// The generation of every pinned version.
    pub generations: BTreeMap<Version, GenerationPath>,
    /// The status rows of those generations.
    pub statuses: Vec<StatusRow>,
    pub changed: BTreeMap<HeadId, Change>,
    /// Each head used without a draft entry, at the revision read here.
    pub unchanged: BTreeMap<HeadId, Revision>,
    pub introduced: Vec<NewHead>,
    pub sources: Vec<ReleaseSourceRow>,
}

impl Snapshot {
    /// Not where what the draft itself says of the machine would be lost.
    pub fn can_leave_out(&self, machine: &CoveredMachine) -> bool {
        !machine.covered.from_draft && !self.assignment_changed.contains(&machine.row.id)
    }
}

/// Reads it all in one snapshot and closes that.
pub(crate) async fn take<W: World>(db: &Db<W>, bound: BoundDraft) -> Result<Snapshot, Stop> {
    let mut reads = db.store().snapshot().await?;
    let taken = read::<W>(db, &mut reads, bound).await;
    reads.close().await;
    taken
}

async fn read<W: World>(
    db: &Db<W>,
    reads: &mut RawSnapshot<W>,
    bound: BoundDraft,
) -> Result<Snapshot, Stop> {
    let rules = db.rules();
    let draft = reads.read(bound.draft).await?.ok_or_else(fault)?;
    if draft.state != DraftStateRow::Open || draft.etag.revision != bound.revision {
        return Err(refusal::draft_moved(draft.id).into());
    }
    let cluster = reads.read(draft.cluster).await?.ok_or_else(fault)?;
    let contract = Contract::parse(&cluster.contract).ok_or_else(fault)?;
    let entries = reads.find(&EntriesOf(draft.id)).await?;
    if !rules.holds(
        Rule::DraftChanges,
        entries.iter().any(EntryOfDraft::proposes),
    ) {
        return Err(refusal::empty_draft(draft.id).into());
    }
    let rows = machines_of::<W>(reads, &cluster).await?;
    let mut sources = Sources::read(reads, &cluster, &entries, &rows).await?;
    let (candidates, assignment_changed) = candidates::<W>(reads, &rows, &sources).await?;
    let covered =
        coverage(&rules, &candidates).map_err(|refused| refusal::coverage(cluster.id, &refused))?;
    sources.keep_named(&covered);

    let names = sources.names();
    let mut unstanding = Vec::new();
    for (name, revision) in sources.named_profiles() {
        let pins = unstanding_pins(&rules, &revision.content, &names);
        unstanding.extend(pins.into_iter().map(|pin| (name, revision.id, pin)));
    }
    if let Some(problem) = refusal::pins(draft.id, &unstanding) {
        return Err(problem.into());
    }
    for (machine, revision) in sources.named_assignments() {
        check_assignment(&rules, &revision.content, &names)
            .map_err(|it| refusal::selection("machine", machine, revision.id, &it))?;
    }
    let mut machines = Vec::with_capacity(covered.len());
    for row in rows {
        let Some(covered) = covered.get(&row.id).copied() else {
            continue;
        };
        let content = sources.assignment(covered.assignment)?;
        machines.push(CoveredMachine {
            assignment_head: sources.assignment_head(row.id),
            fragments: composition(&sources, content.as_ref())?,
            row,
            covered,
        });
    }
    finish(
        reads,
        cluster,
        contract,
        machines,
        assignment_changed,
        sources,
        db,
    )
    .await
}

/// A machine's fragments in composition order; one selected twice stands at its first position.
fn composition(
    sources: &Sources,
    content: Option<&AssignmentContent>,
) -> Result<Vec<FragmentRevisionId>, Stop> {
    let Some(content) = content else {
        return Ok(Vec::new());
    };
    let mut pins = Vec::new();
    for profile in &content.profiles {
        let mut own = Vec::new();
        for pin in sources.pins_of(profile)? {
            own.push((sources.fragment(pin)?.layer, pin));
        }
        pins.push(own);
    }
    let mut selected = BTreeMap::new();
    for (layer, fragments) in &content.fragments {
        let revisions = fragments.iter().map(|name| sources.standing_fragment(name));
        selected.insert(*layer, revisions.collect::<Result<Vec<_>, Stop>>()?);
    }
    let mut seen = BTreeSet::new();
    let order = composition_order(&pins, &selected).into_iter();
    let order = order.map(|placed| placed.revision);
    Ok(order.filter(|revision| seen.insert(*revision)).collect())
}

async fn finish<W: World>(
    reads: &mut RawSnapshot<W>,
    cluster: ClusterRow,
    contract: Contract,
    machines: Vec<CoveredMachine>,
    assignment_changed: BTreeSet<MachineId>,
    sources: Sources,
    db: &Db<W>,
) -> Result<Snapshot, Stop> {
    let used = sources.used(&machines)?;
    let (changed, introduced) = sources.moved(db, cluster.id)?;
    let named: BTreeSet<HeadId> = changed.keys().copied().collect();
    let mut unchanged = BTreeMap::new();
    let revisions = sources.head_revisions();
    for head in unchanged_heads(&used, &named) {
        unchanged.insert(head, *revisions.get(&head).ok_or_else(fault)?);
    }
    let release_sources = sources.release_sources(&changed, &unchanged, &introduced)?;
    let machines = with_introduced(machines, &introduced);
    let texts = texts::of_machines(reads, &machines, &sources).await?;
    let pinning = texts.keys().copied().collect();
    let generations = texts::generations(reads, pinning).await?;
    let objects = generations.values().map(ToString::to_string).collect();
    let statuses = reads.find(&VersionsOf(objects)).await?;
    Ok(Snapshot {
        cluster,
        contract,
        machines,
        left_out: Vec::new(),
        assignment_changed,
        texts,
        generations,
        statuses,
        changed,
        unchanged,
        introduced,
        sources: release_sources,
    })
}

/// A machine whose first assignment the draft proposes gets the head that is introduced
/// for it.
fn with_introduced(
    mut machines: Vec<CoveredMachine>,
    introduced: &[NewHead],
) -> Vec<CoveredMachine> {
    let heads: BTreeMap<&str, HeadId> = introduced
        .iter()
        .filter(|head| head.kind == HeadKind::Assignment)
        .map(|head| (head.subject.as_str(), head.id))
        .collect();
    for machine in &mut machines {
        let own = heads.get(machine.row.id.as_str()).copied();
        machine.assignment_head = machine.assignment_head.or(own);
    }
    machines
}

async fn machines_of<W: World>(
    reads: &mut RawSnapshot<W>,
    cluster: &ClusterRow,
) -> Result<Vec<MachineRow>, StoreError> {
    let mut rows = Vec::new();
    let mut page = Page::first(500);
    loop {
        let next = reads
            .list(
                &MachineFilter {
                    cluster: Some(cluster.id),
                    name: None,
                },
                &page,
            )
            .await?;
        page.after = next.items.last().map(|machine| machine.id);
        rows.extend(next.items);
        if !next.more {
            return Ok(rows);
        }
    }
}

/// Every machine of the cluster as coverage looks at it, and those whose assignment the
/// draft changes.
async fn candidates<W: World>(
    reads: &mut RawSnapshot<W>,
    rows: &[MachineRow],
    sources: &Sources,
) -> Result<(BTreeMap<MachineId, Candidate>, BTreeSet<MachineId>), Stop> {
    let Some(cluster) = rows.first().map(|row| row.cluster) else {
        return Ok((BTreeMap::new(), BTreeSet::new()));
    };
    let applied: BTreeMap<MachineId, ImportBaseRevisionId> = reads
        .find(&AppliedBasesIn(cluster))
        .await?
        .into_iter()
        .collect();
    let mut changed = BTreeSet::new();
    let mut candidates = BTreeMap::new();
    for row in rows {
        let entry = |kind: EntryKind| sources.entry(kind, row.id.as_str());
        let draft_base = match entry(EntryKind::ImportBase).and_then(|entry| entry.revision) {
            Some(RevisionId::ImportBase(base)) => Some(base),
            _ => None,
        };
        // A removal of an assignment that was never published changes nothing.
        let assignment_changed = entry(EntryKind::Assignment)
            .is_some_and(|entry| entry.base.is_some() || entry.revision.is_some());
        if assignment_changed {
            changed.insert(row.id);
        }
        let candidate = Candidate {
            applied_base: applied.get(&row.id).copied(),
            draft_base,
            assignment: sources.standing_assignment(row.id),
            assignment_changed,
            retired: row.scope == ScopeState::Retired,
        };
        candidates.insert(row.id, candidate);
    }
    Ok((candidates, changed))
}

/// Rows that do not fit together: stored otherwise than they are written.
pub(crate) fn fault() -> Stop {
    Problem::internal("The stored sources do not fit together. Nothing was committed.").into()
}

/// The assignment of a covered machine as its release row keeps it.
pub(crate) fn assignment_of(
    machine: &CoveredMachine,
) -> Option<(HeadId, Option<AssignmentRevisionId>)> {
    machine
        .assignment_head
        .map(|head| (head, machine.covered.assignment))
}

/// The ETag of a head's first revision.
pub(crate) fn first(token: bronzeward_core::revision::EtagToken) -> Etag {
    Etag::new(Revision::FIRST, token)
}
