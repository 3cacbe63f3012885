//! A draft under its locks, and what each name stands for in it.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::draft::Precondition;
use bronzeward_core::head::{Names, PinTarget, Standing};
use bronzeward_core::problem::Problem;
use bronzeward_words::HeadKind;
use bronzeward_words::id::{FragmentRevisionId, HeadId, ProfileRevisionId, RevisionId};
use bronzeward_words::name::Name;
use bronzeward_words::rules::Rules;

use super::{Aim, Under, fragment, head_kind, is_of, profile};
use crate::ingestion::ownership::writable;
use crate::ingestion::start::{foreign_machine, unknown};
use crate::ports::store::{
    EntriesOf, EntryKind, EntryOfDraft, HeadsNamed, LockMode, OperationOf, Select, StoreError,
    StoreTx,
};
use crate::rows::HeadRow;
use crate::tx::level::InstallationState;
use crate::tx::{Abort, Held, Tx};

impl<T: StoreTx> Under<T> {
    /// Takes the locks of a draft update: the entry's own head against a publication's, the named
    /// heads FOR SHARE, the draft FOR UPDATE. A head created after this is no head.
    pub async fn lock<R: Rules>(
        rules: &R,
        mut tx: Tx<T, InstallationState>,
        aim: &Aim,
    ) -> Result<Self, Abort<Problem>> {
        let missing = || Problem::not_found("No such draft.");
        let draft = tx.peek().read(aim.draft).await?.ok_or_else(missing)?;
        let own = BTreeSet::from([aim.subject.clone()]);
        let mut modes = BTreeMap::new();
        for (kind, subjects, mode) in [
            (head_kind(aim.kind), &own, LockMode::KeyShare),
            (Some(HeadKind::Fragment), &aim.fragments, LockMode::Share),
            (Some(HeadKind::Profile), &aim.profiles, LockMode::Share),
        ] {
            let Some(kind) = kind.filter(|_| !subjects.is_empty()) else {
                continue;
            };
            for head in tx
                .peek()
                .find(&HeadsNamed(draft.cluster, kind, subjects.clone()))
                .await?
            {
                modes.insert(head.id, Some(mode));
            }
        }
        let machines = Select::Ids(aim.machine.into_iter().collect());
        let (tx, held) = tx
            .lock_machines(&machines, LockMode::KeyShare, None)
            .await?;
        if let Some(machine) = aim.machine {
            let row = held.first().ok_or_else(|| unknown("machine", machine))?;
            if row.cluster != draft.cluster {
                return Err(foreign_machine(machine).into());
            }
        }
        let (tx, heads) = tx.lock_heads(&modes).await?;
        let (mut tx, row) = tx.lock_draft(aim.draft, LockMode::Update).await?;
        let row = row.ok_or_else(missing)?;
        let active = tx.peek().read(OperationOf::Draft(aim.draft)).await?;
        let if_match = aim.if_match.map(Precondition::IfMatch);
        writable(rules, &row, active, if_match)?;
        let entries = tx.peek().find(&EntriesOf(aim.draft)).await?;
        Ok(Self {
            tx,
            draft: row,
            entries,
            heads: heads.into_iter().map(Held::into_row).collect(),
        })
    }

    fn head(&self, kind: EntryKind, subject: &str) -> Option<&HeadRow> {
        self.heads
            .iter()
            .find(|head| is_of(kind, head) && head.subject == subject)
    }

    pub(super) fn entry(&self, kind: EntryKind, subject: &str) -> Option<&EntryOfDraft> {
        self.entries
            .iter()
            .find(|entry| entry.kind == kind && entry.subject == subject)
    }

    pub fn base(&self, aim: &Aim) -> Option<(HeadId, i64)> {
        let head = self.head(aim.kind, &aim.subject)?;
        Some((head.id, head.etag.revision.0))
    }

    fn standing<R: Copy>(
        &self,
        kind: EntryKind,
        subject: &str,
        pick: fn(RevisionId) -> Option<R>,
    ) -> Standing<R> {
        let entry = self.entry(kind, subject);
        let head = self.head(kind, subject).and_then(|head| head.revision);
        Standing::of(
            entry.map(|entry| entry.revision.and_then(pick)),
            head.and_then(pick),
        )
    }

    /// A published profile without an entry of the draft, with the base of one.
    pub fn standing_profile(
        &self,
        subject: &str,
    ) -> Option<(ProfileRevisionId, Option<(HeadId, i64)>)> {
        if self.entry(EntryKind::Profile, subject).is_some() {
            return None;
        }
        let head = self.head(EntryKind::Profile, subject)?;
        let revision = head.revision.and_then(profile)?;
        Some((revision, Some((head.id, head.etag.revision.0))))
    }

    /// The profiles that the draft proposes, with their bases.
    pub fn proposed_profiles(&self) -> BTreeMap<ProfileRevisionId, Option<(HeadId, i64)>> {
        let proposed = self.entries.iter().filter_map(|entry| {
            let revision = entry.revision.and_then(profile)?;
            Some((revision, entry.base))
        });
        proposed.collect()
    }

    /// The proposed profiles whose heads moved since, each with its head and what it has now.
    pub fn moved_profiles(&self) -> Vec<(ProfileRevisionId, (HeadId, i64), ProfileRevisionId)> {
        let moved = self.entries.iter().filter_map(|entry| {
            let proposed = entry.revision.and_then(profile)?;
            let head = self.head(EntryKind::Profile, &entry.subject)?;
            let current = (head.id, head.etag.revision.0);
            let published = head.revision.and_then(profile)?;
            (entry.base != Some(current)).then_some((proposed, current, published))
        });
        moved.collect()
    }

    pub fn standing_fragment(&self, subject: &str) -> Option<FragmentRevisionId> {
        self.standing(EntryKind::Fragment, subject, fragment)
            .revision()
    }

    /// What pins and selections are checked against.
    pub(super) async fn names(
        &mut self,
        aim: &Aim,
        pins: BTreeMap<FragmentRevisionId, PinTarget>,
    ) -> Result<Names, StoreError> {
        let mut names = Names {
            pins,
            ..Names::default()
        };
        for subject in &aim.profiles {
            let standing = self.standing(EntryKind::Profile, subject, profile);
            if let Ok(name) = Name::parse(subject) {
                names.profiles.insert(name, standing);
            }
        }
        let mut standings = BTreeMap::new();
        for subject in &aim.fragments {
            let standing = self.standing(EntryKind::Fragment, subject, fragment);
            if let Ok(name) = Name::parse(subject) {
                standings.insert(name, standing);
            }
        }
        let current: BTreeSet<_> = standings
            .values()
            .filter_map(|one| one.revision())
            .collect();
        let rows = self.tx.peek().find(&current).await?;
        let layers: BTreeMap<_, _> = rows.iter().map(|row| (row.id, row.layer)).collect();
        for (name, standing) in standings {
            let layer = standing.revision().and_then(|of| layers.get(&of).copied());
            names.fragments.insert(name, (standing, layer));
        }
        Ok(names)
    }
}
