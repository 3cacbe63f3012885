//! Profiles follow the fragments they pin: within a draft, a profile that pins a former
//! revision of a fragment is proposed anew with the one that stands.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::head::ProfileContent;
use bronzeward_core::revision::Etag;
use bronzeward_words::id::{ClusterId, DraftId, FragmentRevisionId, HeadId, ProfileRevisionId};

use crate::draft::entry::{Aim, Under, fragment, profile};
use crate::draft::{moved, unmoved};
use crate::principal::actor::held_actor;

use crate::ports::store::{
    Authorship, DraftChange, EntriesOf, EntryKind, EntryOfDraft, Find, HeadsOf, LockMode,
    NewProfile, Page, ProfileRevisionRow, Read, RevisionsOf, Save, StoreError, StoreReads, StoreTx,
    Written,
};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, Settled};
use crate::rows::{DraftRow, HeadRow};
use crate::world::World;
use bronzeward_words::HeadKind;
use bronzeward_words::id::RevisionId;

/// The revision that takes another's place in every pin.
pub(crate) type Successors = BTreeMap<FragmentRevisionId, FragmentRevisionId>;

/// The head that a proposed profile may go on from, though another draft moved it meanwhile.
pub(crate) type Rebased = BTreeMap<ProfileRevisionId, (HeadId, i64)>;

/// A profile to propose anew.
pub(crate) struct Renewal {
    row: ProfileRevisionRow,
    content: ProfileContent,
    base: Option<(HeadId, i64)>,
}

/// The cluster's published profiles.
async fn published<R: StoreReads>(
    rows: &mut R,
    cluster: ClusterId,
) -> Result<Vec<ProfileRevisionRow>, StoreError> {
    let mut current = BTreeSet::new();
    let mut page = Page::first(500);
    loop {
        let next = rows
            .list(&HeadsOf(HeadKind::Profile, Some(cluster)), &page)
            .await?;
        page.after = next.items.last().map(|head| head.id);
        let heads = next.items.iter();
        current.extend(heads.filter_map(|head| head.revision.and_then(profile)));
        if !next.more {
            return rows.find(&current).await;
        }
    }
}

/// Every revision of a fragment that a pin may name: published, or proposed by any draft.
pub(crate) async fn revisions<R: StoreReads>(
    rows: &mut R,
    head: Option<&HeadRow>,
) -> Result<BTreeSet<FragmentRevisionId>, StoreError> {
    let mut all = BTreeSet::new();
    let Some(head) = head else {
        return Ok(all);
    };
    let mut page = Page::first(500);
    loop {
        let next = rows.list(&RevisionsOf(head.clone()), &page).await?;
        page.after = next.items.last().copied();
        all.extend(next.items.into_iter().filter_map(fragment));
        if !next.more {
            return Ok(all);
        }
    }
}

/// The names of the published profiles that pin one of the revisions, to be locked.
pub(crate) async fn pinning<R: StoreReads>(
    rows: &mut R,
    cluster: ClusterId,
    pins: &BTreeSet<FragmentRevisionId>,
) -> Result<BTreeSet<String>, StoreError> {
    if pins.is_empty() {
        return Ok(BTreeSet::new());
    }
    let profiles = published(rows, cluster).await?.into_iter();
    let pinning = profiles.filter(|row| row.content.fragments.iter().any(|pin| pins.contains(pin)));
    Ok(pinning.map(|row| row.name.to_string()).collect())
}

/// The profiles that the draft has to propose anew, as it stands under its locks.
pub(crate) async fn due<T: StoreTx>(
    under: &mut Under<T>,
    profiles: &BTreeSet<String>,
    successors: &Successors,
    rebased: &Rebased,
) -> Result<Vec<Renewal>, StoreError> {
    let mut bases = BTreeMap::new();
    for subject in profiles {
        if let Some((revision, base)) = under.standing_profile(subject) {
            bases.insert(revision, base);
        }
    }
    bases.extend(under.proposed_profiles());
    let standing: BTreeSet<_> = bases.keys().copied().collect();
    let mut renewals = Vec::new();
    for row in under.tx.peek().find(&standing).await? {
        let pins = row.content.fragments.iter();
        let fragments = pins
            .map(|pin| *successors.get(pin).unwrap_or(pin))
            .collect();
        let content = ProfileContent { fragments };
        let former = bases.get(&row.id).copied().flatten();
        let base = rebased.get(&row.id).copied().or(former);
        if content != row.content || base != former {
            renewals.push(Renewal { row, content, base });
        }
    }
    renewals.sort_by(|one, other| one.row.name.cmp(&other.row.name));
    Ok(renewals)
}

/// Writes them as entries of the draft, whose next revision the caller counts.
pub(crate) async fn write<T: StoreTx>(
    rows: &mut T,
    renewals: Vec<Renewal>,
    written: Authorship,
    mut mint: impl FnMut() -> ProfileRevisionId,
) -> Result<Vec<EntryOfDraft>, StoreError> {
    let mut entries = Vec::new();
    for renewal in renewals {
        let new = NewProfile {
            id: mint(),
            name: renewal.row.name,
            content: renewal.content,
            written,
        };
        rows.insert(&new).await?;
        let entry = EntryOfDraft {
            kind: EntryKind::Profile,
            subject: new.name.to_string(),
            base: renewal.base,
            revision: Some(RevisionId::Profile(new.id)),
        };
        rows.set(written.draft, entry.clone()).await?;
        entries.push(entry);
    }
    Ok(entries)
}

impl<W: World> Requests<'_, W> {
    /// Proposes every profile anew whose pins no longer stand. A draft without one stays at
    /// its revision.
    pub async fn renew_pins(
        &self,
        admitted: &Admitted,
        draft: DraftId,
        if_match: Option<Etag>,
        render: impl Fn(&DraftRow, &[EntryOfDraft]) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (act, token) = (self.db.mint(), self.db.mint_token());
        let rules = self.db.rules();
        self.run(
            admitted,
            Some(LockMode::Share),
            async |mut tx, installation| {
                let mut aim = Aim {
                    draft,
                    kind: EntryKind::Profile,
                    subject: String::new(),
                    machine: None,
                    if_match,
                    fragments: BTreeSet::new(),
                    profiles: BTreeSet::new(),
                };
                let mut names = BTreeMap::new();
                let mut profiles = Vec::new();
                if let Some(row) = tx.peek().read(draft).await? {
                    let entries = tx.peek().find(&EntriesOf(draft)).await?;
                    let proposed = entries.iter().filter_map(|entry| entry.revision);
                    let proposed: BTreeSet<_> = proposed.filter_map(profile).collect();
                    profiles = published(tx.peek(), row.cluster).await?;
                    profiles.extend(tx.peek().find(&proposed).await?);
                    aim.profiles = profiles.iter().map(|row| row.name.to_string()).collect();
                    let pinned = profiles
                        .iter()
                        .flat_map(|row| row.content.fragments.clone());
                    for row in tx.peek().find(&pinned.collect::<BTreeSet<_>>()).await? {
                        aim.fragments.insert(row.name.to_string());
                        names.insert(row.id, row.name.to_string());
                    }
                }
                let mut under = Under::lock(&rules, tx, &aim).await?;
                // Nothing of another draft is lost where both have the same fragments in the
                // same order: every pin goes to the fragment's standing revision.
                let fragments = |id: ProfileRevisionId| {
                    let row = profiles.iter().find(|row| row.id == id)?;
                    let pins = row.content.fragments.iter();
                    Some(pins.map(|pin| names.get(pin)).collect::<Vec<_>>())
                };
                let mut rebased = Rebased::new();
                for (proposed, head, current) in under.moved_profiles() {
                    if fragments(proposed).is_some() && fragments(proposed) == fragments(current) {
                        rebased.insert(proposed, head);
                    }
                }
                let mut successors = Successors::new();
                for (pin, name) in &names {
                    if let Some(standing) = under.standing_fragment(name) {
                        successors.insert(*pin, standing);
                    }
                }
                let renewals = due(&mut under, &aim.profiles, &successors, &rebased).await?;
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
                let renewed = !renewals.is_empty();
                write(acts.rows(), renewals, written, || self.db.mint()).await?;
                let guard = unmoved(&rules, &row);
                let mut row = row.into_row();
                if renewed {
                    if acts
                        .rows()
                        .save(draft, &guard, DraftChange::advance(token))
                        .await?
                        == Written::Stale
                    {
                        return Err(moved().into());
                    }
                    row.etag = Etag::new(row.etag.revision.next(), token);
                }
                let entries = acts.rows().find(&EntriesOf(draft)).await?;
                Ok(Settled {
                    acts,
                    rendered: render(&row, &entries),
                    act: ActDraft::new(act, Action::DRAFT_UPDATED).on(draft),
                })
            },
        )
        .await
        .map_err(NotDone::refused)
    }
}
