//! The steps by which chores join a custody and leave it.

use bronzeward_words::apps::{AppRefusal, CustodyStep};
use bronzeward_words::id::ChoreId;
use bronzeward_words::rules::Rules;

use super::{Deciding, Step, must};
use crate::{Custody, Extent};

impl Custody {
    /// `more` says that its extent holds something again, which becomes a chore of its own.
    pub fn finish_chore<R: Rules>(&self, with: &Deciding<'_, R>, id: ChoreId, more: bool) -> Step {
        let place = self.chores.iter().position(|chore| chore.id == id);
        let mut next = self.next(with, CustodyStep::ChoreDone);
        let done = next.custody.chores.remove(place.ok_or(AppRefusal::Done)?);
        let again = more.then(|| with.chore(done.owed));
        next.custody.chores.extend(again);
        Ok(next)
    }

    /// `listed` were found after this revision was read. A prefix is named before its first
    /// request, so one that it does not name is never used again.
    pub fn note_leftovers<R: Rules>(&self, with: &Deciding<'_, R>, listed: &[Extent]) -> Step {
        let left = listed.iter().filter(|extent| !self.names_extent(extent));
        let chores: Vec<_> = left
            .map(|extent| with.parking(extent.clone(), with.now))
            .collect();
        must(!chores.is_empty(), AppRefusal::Done)?;
        let mut next = self.next(with, CustodyStep::LeftoverFound);
        next.custody.chores.extend(chores);
        Ok(next)
    }
}
