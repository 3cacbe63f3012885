//! `whole-copy`: what the buckets would give back of each copy that a custody names.

use bronzeward_custody::{Custody, Extent, Owed, PackingList, Piece, keys};
use bronzeward_words::apps::{CustodyStep as Step, TenureState};

use super::demand;
use crate::world::{World, bucket_of};
use crate::writes::{Content, DatabaseFile, Writes};

/// The newest archive, and each change that follows from the first transaction without a gap.
fn restore<'a>(objects: impl Iterator<Item = (&'a str, &'a Content)>) -> Writes {
    let (mut archive, mut files) = (("", Writes::default()), Vec::<&DatabaseFile>::new());
    for (key, content) in objects {
        match content {
            Content::Archive { writes, .. } if key > archive.0 => archive = (key, *writes),
            Content::Database(file) => files.push(file),
            _ => {}
        }
    }
    files.sort_by_key(|file| file.span.min);
    let (mut writes, mut reached) = (archive.1, 0);
    for file in files {
        if file.span.min <= reached + 1 {
            writes |= file.writes;
            reached = reached.max(file.span.max);
        }
    }
    writes
}

/// Whether a chore's extent holds this one.
pub fn is_owed(custody: &Custody, wanted: &Extent) -> bool {
    custody.chores.iter().any(|chore| {
        matches!(&chore.owed, Owed::Parking { extent, .. }
            if extent.region == wanted.region && wanted.prefix.starts_with(&extent.prefix))
    })
}

impl World {
    pub(super) fn restored(&self, extent: &Extent) -> Writes {
        let bucket = bucket_of(&extent.region).map(|bucket| &self.buckets[bucket]);
        restore(
            bucket
                .into_iter()
                .flat_map(|of| of.contents(&extent.prefix)),
        )
    }

    fn restored_by(&self, list: &PackingList) -> Writes {
        let bucket = bucket_of(&list.extent.region).map(|bucket| &self.buckets[bucket]);
        restore(list.objects.iter().filter_map(|listed| {
            let key = format!("{}{}", list.extent.prefix, listed.name);
            let content = bucket?.find(&key, Some(&listed.version))?.content.as_ref();
            Piece::parse(&listed.name).and(Some((listed.name.as_str(), content?)))
        }))
    }

    pub(super) fn follow_copies(
        &mut self,
        app: usize,
        before: &Custody,
        now: &Custody,
        what: Step,
    ) {
        let truth = &mut self.apps[app];
        match what {
            // What a target wrote on trial goes with it, stored or not.
            Step::HostLost if before.data != now.data => truth.safe = truth.handed,
            // Its first files hold the writes of each tenure that no loss could name any more.
            Step::TenureOpened => {
                let last = now.tenure.iter();
                let nameable = last.flat_map(|last| last.unsaved.iter().chain([&last.number]));
                let tenures = nameable.filter_map(|number| truth.tenures.get(number));
                truth.safe |= tenures.fold(truth.owed, |owed, tenure| owed - tenure.writes);
            }
            _ => {}
        }
        self.judge_copies(app, true);
        let truth = &mut self.apps[app];
        match what {
            Step::HandedOver => (truth.handed, truth.listed) = (truth.safe, truth.safe),
            Step::HandedBack => truth.listed = truth.safe,
            _ => {}
        }
        let written = (now.tenure.as_ref())
            .filter(|last| last.state != TenureState::Closed && Some(last.host) == now.custodian)
            .map(|last| Extent {
                region: crate::world::region(self.hosts[self.host(last.host)].region),
                prefix: keys::lineage(now.app, last.lineage),
            });
        let moving = now.moving.as_ref();
        let copies = now
            .data
            .iter()
            .chain(moving.and_then(|of| of.source_data.as_ref()));
        let list = moving.and_then(|of| Some(of.list.as_ref()?.extent.clone()));
        for extent in copies
            .map(|copy| copy.extent(now.app))
            .chain(list)
            .chain(written)
        {
            demand!(
                self,
                WholeCopy,
                !is_owed(now, &extent),
                "a chore has {}",
                extent.prefix
            );
        }
        self.judge_move_copies(app, now);
    }

    /// `counts` is false for what a dead process sent: a start may have listed the lineage already.
    pub(super) fn judge_copies(&mut self, app: usize, counts: bool) {
        let Some(custody) = self.apps[app].custody().cloned() else {
            return;
        };
        let Some(data) = &custody.data else {
            return;
        };
        let stored = self.restored(&data.extent(custody.app));
        let lacks = self.apps[app].safe - stored;
        demand!(
            self,
            WholeCopy,
            lacks.is_empty(),
            "{} lacks {lacks:?}",
            data.lineage
        );
        if counts && (custody.tenure.as_ref()).is_some_and(|last| last.number == data.tenure) {
            self.apps[app].safe |= stored;
        }
    }

    pub(super) fn judge_move_copies(&mut self, app: usize, custody: &Custody) {
        let Some(moving) = &custody.moving else {
            return;
        };
        if let Some(data) = &moving.source_data {
            let lacks = self.apps[app].handed - self.restored(&data.extent(custody.app));
            demand!(
                self,
                WholeCopy,
                lacks.is_empty(),
                "the source's copy lacks {lacks:?}"
            );
        }
        if let Some(list) = &moving.list {
            let lacks = self.apps[app].listed - self.restored_by(list);
            demand!(
                self,
                WholeCopy,
                lacks.is_empty(),
                "the packing list lacks {lacks:?}"
            );
        }
    }
}
