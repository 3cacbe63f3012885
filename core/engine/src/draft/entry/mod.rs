//! Draft entries that need no ingestion: profiles, assignments and removals, each one entry and
//! one revision of the draft.
//!
//! A fragment's entry is made in `ingestion/fragment.rs`, since its text can hold secrets.

mod under;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::draft::{Removal, remove};
use bronzeward_core::head::{
    AssignmentContent, Names, PinTarget, ProfileContent, Unselectable, check_assignment,
    check_profile, names_of,
};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::Installation;
use bronzeward_core::revision::{Etag, EtagToken, Revision};
use bronzeward_machineconfig::secret::taken::Taken;
use bronzeward_words::id::{
    AssignmentRevisionId, DraftId, FragmentRevisionId, HeadId, IngestionId, MachineId,
    ProfileRevisionId,
};
use bronzeward_words::name::Name;
use bronzeward_words::rules::Rules;

use crate::draft::{moved, unmoved};
use crate::ports::store::{
    Authorship, DraftChange, EntryKind, EntryOfDraft, LockMode, NewAssignment, NewProfile, Save,
    Set, StoreError, StoreTx, Written,
};
use crate::principal::actor::held_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, Settled};
use crate::rows::{DraftRow, HeadRow};
use crate::tx::level::{Draft, InstallationState};
use crate::tx::{Abort, ActsTx, Held, Tx};
use crate::world::{RawTx, World};
use bronzeward_words::HeadKind;
use bronzeward_words::id::RevisionId;

/// What a proposal is minted, whichever kind it is.
struct Minted {
    profile: ProfileRevisionId,
    assignment: AssignmentRevisionId,
    token: EtagToken,
}

impl Minted {
    /// The revision it proposes; none for a removal.
    fn revision(&self, proposal: &Proposal) -> Option<RevisionId> {
        match proposal {
            Proposal::Profile(..) => Some(RevisionId::Profile(self.profile)),
            Proposal::Assignment(..) => Some(RevisionId::Assignment(self.assignment)),
            Proposal::RemoveFragment(_)
            | Proposal::RemoveProfile(_)
            | Proposal::RemoveAssignment(_) => None,
        }
    }

    async fn insert<T: StoreTx>(
        &self,
        rows: &mut T,
        proposal: &Proposal,
        written: Authorship,
    ) -> Result<(), StoreError> {
        match proposal {
            Proposal::Profile(name, content) => {
                let new = NewProfile {
                    id: self.profile,
                    name: name.clone(),
                    content: content.clone(),
                    written,
                };
                rows.insert(&new).await
            }
            Proposal::Assignment(machine, content) => {
                let new = NewAssignment {
                    id: self.assignment,
                    machine: *machine,
                    content: content.clone(),
                    written,
                };
                rows.insert(&new).await
            }
            Proposal::RemoveFragment(_)
            | Proposal::RemoveProfile(_)
            | Proposal::RemoveAssignment(_) => Ok(()),
        }
    }
}

/// A changed entry, as it is answered.
#[derive(Clone, Debug)]
pub struct EntryUpdate {
    pub draft: DraftId,
    pub etag: Etag,
    pub entry: EntryOfDraft,
    /// A fragment's sanitized text.
    pub document: Option<String>,
    /// The profiles that pinned the fragment and now follow it.
    pub renewed: Vec<EntryOfDraft>,
    pub ingestion: Option<IngestionId>,
    /// What that took out of the text.
    pub taken: Vec<Taken>,
}

/// What an entry that needs no ingestion proposes.
#[derive(Clone, Debug)]
pub enum Proposal {
    Profile(Name, ProfileContent),
    Assignment(MachineId, AssignmentContent),
    RemoveFragment(Name),
    RemoveProfile(Name),
    RemoveAssignment(MachineId),
}

impl Proposal {
    fn check<R: Rules>(&self, rules: &R, names: &Names) -> Result<(), Unselectable> {
        match self {
            Self::Profile(_, content) => check_profile(rules, content, names),
            Self::Assignment(_, content) => check_assignment(rules, content, names),
            Self::RemoveFragment(_) | Self::RemoveProfile(_) | Self::RemoveAssignment(_) => Ok(()),
        }
    }

    fn aim(&self) -> (EntryKind, String, Option<MachineId>) {
        match self {
            Self::Profile(name, _) | Self::RemoveProfile(name) => {
                (EntryKind::Profile, name.to_string(), None)
            }
            Self::RemoveFragment(name) => (EntryKind::Fragment, name.to_string(), None),
            Self::Assignment(machine, _) | Self::RemoveAssignment(machine) => {
                (EntryKind::Assignment, machine.to_string(), Some(*machine))
            }
        }
    }
}

/// Which entry an update is of.
pub(crate) struct Aim {
    pub draft: DraftId,
    pub kind: EntryKind,
    pub subject: String,
    pub machine: Option<MachineId>,
    pub if_match: Option<Etag>,
    /// The names that pins and selections are checked against.
    pub fragments: BTreeSet<String>,
    pub profiles: BTreeSet<String>,
}

impl Aim {
    fn of(draft: DraftId, proposal: &Proposal, if_match: Option<Etag>) -> Self {
        let (kind, subject, machine) = proposal.aim();
        let mut aim = Self {
            draft,
            kind,
            subject,
            machine,
            if_match,
            fragments: BTreeSet::new(),
            profiles: BTreeSet::new(),
        };
        if let Proposal::Assignment(_, content) = proposal {
            let (profiles, fragments) = names_of(content);
            aim.profiles = profiles.iter().map(Name::to_string).collect();
            aim.fragments = fragments.iter().map(Name::to_string).collect();
        }
        aim
    }

    /// The pins of a profile that exist in the draft's cluster, whose names are checked with
    /// it. Revisions are immutable, so they may be read before any lock.
    async fn pins<T: StoreTx>(
        &mut self,
        proposal: &Proposal,
        rows: &mut T,
    ) -> Result<BTreeMap<FragmentRevisionId, PinTarget>, StoreError> {
        let mut pins = BTreeMap::new();
        let Proposal::Profile(_, content) = proposal else {
            return Ok(pins);
        };
        let ids: BTreeSet<_> = content.fragments.iter().copied().collect();
        let cluster = rows.read(self.draft).await?.map(|row| row.cluster);
        for row in rows.find(&ids).await? {
            if Some(row.cluster) == cluster {
                self.fragments.insert(row.name.to_string());
                let (name, layer) = (row.name, row.layer);
                pins.insert(row.id, PinTarget { name, layer });
            }
        }
        Ok(pins)
    }
}

/// A draft that takes the update, with the heads it is checked against, all held.
pub(crate) struct Under<T> {
    pub tx: Tx<T, Draft>,
    pub draft: Held<DraftRow>,
    entries: Vec<EntryOfDraft>,
    heads: Vec<HeadRow>,
}

fn head_kind(kind: EntryKind) -> Option<HeadKind> {
    match kind {
        EntryKind::ImportBase => None,
        EntryKind::Fragment => Some(HeadKind::Fragment),
        EntryKind::Profile => Some(HeadKind::Profile),
        EntryKind::Assignment => Some(HeadKind::Assignment),
    }
}

fn is_of(kind: EntryKind, head: &HeadRow) -> bool {
    match head.id {
        HeadId::Fragment(_) => kind == EntryKind::Fragment,
        HeadId::Profile(_) => kind == EntryKind::Profile,
        HeadId::Assignment(_) => kind == EntryKind::Assignment,
    }
}

pub(crate) fn fragment(revision: RevisionId) -> Option<FragmentRevisionId> {
    match revision {
        RevisionId::Fragment(id) => Some(id),
        RevisionId::Assignment(_) | RevisionId::ImportBase(_) | RevisionId::Profile(_) => None,
    }
}

pub(crate) fn profile(revision: RevisionId) -> Option<ProfileRevisionId> {
    match revision {
        RevisionId::Profile(id) => Some(id),
        RevisionId::Assignment(_) | RevisionId::ImportBase(_) | RevisionId::Fragment(_) => None,
    }
}

impl<W: World> Requests<'_, W> {
    /// Proposes an entry that needs no ingestion: one transaction.
    pub async fn propose(
        &self,
        admitted: &Admitted,
        draft: DraftId,
        proposal: &Proposal,
        if_match: Option<Etag>,
        render: impl Fn(&EntryUpdate) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let act = self.db.mint();
        let minted = Minted {
            profile: self.db.mint(),
            assignment: self.db.mint(),
            token: self.db.mint_token(),
        };
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let aim = Aim::of(draft, proposal, if_match);
            let proposed = self.propose_in(admitted, proposal, &minted, aim, tx, &installation);
            let (acts, update) = proposed.await?;
            Ok(Settled {
                acts,
                rendered: render(&update),
                act: ActDraft::new(act, Action::DRAFT_UPDATED).on(draft),
            })
        })
        .await
        .map_err(NotDone::refused)
    }

    async fn propose_in(
        &self,
        admitted: &Admitted,
        proposal: &Proposal,
        minted: &Minted,
        mut aim: Aim,
        mut tx: Tx<RawTx<W>, InstallationState>,
        installation: &Installation,
    ) -> Result<(ActsTx<RawTx<W>>, EntryUpdate), Abort<Problem>> {
        let rules = self.db.rules();
        let draft = aim.draft;
        let pins = aim.pins(proposal, tx.peek()).await?;
        let mut under = Under::lock(&rules, tx, &aim).await?;
        let names = under.names(&aim, pins).await?;
        proposal.check(&rules, &names).map_err(|unselectable| {
            Problem::validation(unselectable.rule)
                .say("A pin or a selection does not stand.")
                .say(unselectable.words())
                .naming("path", unselectable.path)
        })?;
        let base = under.base(&aim);
        let revision = minted.revision(proposal);
        if revision.is_none() {
            let has_entry = under.entry(aim.kind, &aim.subject).is_some();
            let head = base.map(|(head, revision)| (head, Revision(revision)));
            if remove(head, has_entry) == Removal::Unknown {
                return Err(Problem::not_found("Nothing of this name to remove.").into());
            }
        }
        let row = under.draft;
        let tx = held_actor(&rules, under.tx, admitted).await?;
        let (mut acts, at) = tx.open().lock_acts(&rules).await?;
        let written = Authorship {
            cluster: row.cluster,
            draft,
            by: admitted.actor.into(),
            epoch: installation.epoch,
            at,
        };
        minted.insert(acts.rows(), proposal, written).await?;
        let entry = EntryOfDraft {
            kind: aim.kind,
            subject: aim.subject,
            base,
            revision,
        };
        acts.rows().set(draft, entry.clone()).await?;
        let guard = unmoved(&rules, &row);
        let advanced = acts
            .rows()
            .save(draft, &guard, DraftChange::advance(minted.token))
            .await?;
        if advanced == Written::Stale {
            return Err(moved().into());
        }
        let update = EntryUpdate {
            draft,
            etag: Etag::new(row.etag.revision.next(), minted.token),
            entry,
            document: None,
            renewed: Vec::new(),
            ingestion: None,
            taken: Vec::new(),
        };
        Ok((acts, update))
    }
}
