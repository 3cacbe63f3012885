//! The heads that a release uses, moves and introduces.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::revision::Revision;
use bronzeward_words::HeadKind;
use bronzeward_words::id::{ClusterId, HeadId};

use super::names::{Sources, fragment, kind_of};
use super::{Change, CoveredMachine, Stop, fault, first};
use crate::ports::store::{NewHead, ReleaseSourceRow};
use crate::world::{Db, World};

impl Sources {
    pub fn head_revisions(&self) -> BTreeMap<HeadId, Revision> {
        let heads = self.heads.values();
        heads.map(|head| (head.id, head.etag.revision)).collect()
    }

    fn head_named(&self, kind: HeadKind, subject: &str) -> Option<HeadId> {
        let head = self.heads.get(&(kind, subject.to_owned()));
        head.map(|head| head.id)
    }

    /// The heads the release uses: each covered machine's assignment, the profiles and
    /// fragments that named assignments select, and the fragments that named profiles pin.
    pub fn used(&self, machines: &[CoveredMachine]) -> Result<BTreeSet<HeadId>, Stop> {
        let own = machines
            .iter()
            .filter_map(|machine| machine.assignment_head);
        let mut used: BTreeSet<HeadId> = own.collect();
        for row in self.assignments.values() {
            for name in &row.content.profiles {
                used.extend(self.head_named(HeadKind::Profile, name.as_str()));
            }
            for name in row.content.fragments.values().flatten() {
                used.extend(self.head_named(HeadKind::Fragment, name.as_str()));
            }
        }
        for row in self.profiles.values() {
            for pin in &row.content.fragments {
                let name = &self.fragment(*pin)?.name;
                used.extend(self.head_named(HeadKind::Fragment, name.as_str()));
            }
        }
        Ok(used)
    }

    /// The heads the draft moves, and those it introduces.
    pub fn moved<W: World>(
        &self,
        db: &Db<W>,
        cluster: ClusterId,
    ) -> Result<(BTreeMap<HeadId, Change>, Vec<NewHead>), Stop> {
        let mut changed = BTreeMap::new();
        let mut introduced = Vec::new();
        for entry in &self.entries {
            let Some(kind) = kind_of(entry.kind) else {
                continue;
            };
            let layer = match entry.revision.and_then(fragment) {
                Some(id) => Some(self.fragment(id)?.layer),
                None => None,
            };
            match (entry.base, entry.revision) {
                (Some((head, base)), revision) => {
                    let change = Change {
                        base: Revision(base),
                        revision,
                        layer,
                    };
                    changed.insert(head, change);
                }
                (None, Some(revision)) => introduced.push(NewHead {
                    id: match kind {
                        HeadKind::Fragment => HeadId::Fragment(db.mint()),
                        HeadKind::Profile => HeadId::Profile(db.mint()),
                        HeadKind::Assignment => HeadId::Assignment(db.mint()),
                    },
                    cluster,
                    kind,
                    subject: entry.subject.clone(),
                    layer,
                    revision,
                    etag: first(db.mint_token()),
                }),
                // A name introduced and removed again in the same draft.
                (None, None) => {}
            }
        }
        Ok((changed, introduced))
    }

    /// Every head the release used or moved, as it leaves it.
    pub fn release_sources(
        &self,
        changed: &BTreeMap<HeadId, Change>,
        unchanged: &BTreeMap<HeadId, Revision>,
        introduced: &[NewHead],
    ) -> Result<Vec<ReleaseSourceRow>, Stop> {
        let mut rows = Vec::new();
        for entry in &self.entries {
            let (Some(kind), Some((head, _))) = (kind_of(entry.kind), entry.base) else {
                continue;
            };
            let change = changed.get(&head).ok_or_else(fault)?;
            rows.push(ReleaseSourceRow {
                head,
                kind,
                subject: entry.subject.clone(),
                revision: change.revision,
                head_revision: change.base.next(),
            });
        }
        for ((kind, subject), head) in &self.heads {
            if let Some(revision) = unchanged.get(&head.id) {
                rows.push(ReleaseSourceRow {
                    head: head.id,
                    kind: *kind,
                    subject: subject.clone(),
                    revision: head.revision,
                    head_revision: *revision,
                });
            }
        }
        rows.extend(introduced.iter().map(|head| ReleaseSourceRow {
            head: head.id,
            kind: head.kind,
            subject: head.subject.clone(),
            revision: Some(head.revision),
            head_revision: Revision::FIRST,
        }));
        rows.sort_by(|a, b| (a.kind, &a.subject).cmp(&(b.kind, &b.subject)));
        Ok(rows)
    }
}
