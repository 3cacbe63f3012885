//! Going on in the lineage of a closed tenure, and leaving one that the next can go on in.

use std::collections::BTreeMap;
use std::future::{Future, pending};

use bronzeward_apps::ports::Fault;
use bronzeward_custody::{Beginning, Custody, Marks, Piece, Plan, Stay, StopProof};
use bronzeward_words::id::LineageId;
use bronzeward_words::rules::{Rule, Rules};

use super::install::pieces_of;
use super::{State, Stored, Tenure};
use crate::keeper::Keeper;
use crate::ports::{Archive, HostWorld, Replicas};

/// A lineage as the last tenure left it.
pub(super) struct Inherited {
    pub lineage: LineageId,
    position: u64,
    archive: u32,
    marks: Marks,
    pieces: BTreeMap<Piece, Stored>,
}

/// Those of a tenure that change its lineage.
#[derive(Default)]
pub(super) struct Requests {
    /// Also those that failed or were dropped: any of them may still land.
    unanswered: u64,
    awaited: u64,
    /// The loops that send are about to be dropped, and begin no further one.
    held: bool,
}

/// `None` also where the bucket does not show the lineage whole: a new one then mends that.
pub(super) async fn inherit<W: HostWorld>(
    keeper: &Keeper<W>,
    custody: &Custody,
    stay: &Stay,
    from: &Beginning,
) -> Option<Inherited> {
    let rules = &keeper.ports().rules;
    let data = custody.to_continue(rules, stay, from)?;
    let pieces = pieces_of(keeper, &data.extent(custody.app)).await.ok()?;
    let names: Vec<_> = pieces.keys().copied().collect();
    let plan = Plan::of(rules, &names, data.position).ok();
    let plan = plan.filter(|plan| plan.position > 0)?;
    Some(Inherited {
        lineage: data.lineage,
        position: plan.position,
        archive: plan.archive?,
        marks: data.continuable.clone().unwrap_or_default(),
        pieces,
    })
}

impl State {
    fn inherit(&mut self, inherited: &Inherited) {
        for (piece, stored) in &inherited.pieces {
            self.note_stored(*piece, stored.clone());
        }
        let newest = inherited.pieces.get(&Piece::Archive(inherited.archive));
        let archive = Archive {
            bytes: newest.map_or(0, |stored| stored.bytes),
            digest: inherited.marks.folder.clone(),
            glance: String::new(),
        };
        self.archive = Some((inherited.archive, archive));
    }
}

impl<W: HostWorld> Tenure<'_, W> {
    /// Its first file is small, and shows all the same that this host can store.
    pub(super) async fn take_up(&self, inherited: &Inherited) -> Result<(), Fault> {
        let (ports, position) = (self.ports(), inherited.position);
        // Somebody may have written to a disk since its tenure was closed.
        let mark =
            matches!(self.from, Beginning::Disk { .. }).then_some(&*inherited.marks.database);
        if ports.rules.enforced(Rule::PositionFile) {
            let database = self.database();
            (ports.replicas.resume(self.place, database, position, mark)).await?;
            let mut state = self.state();
            (state.captured, state.position) = (position, position);
        }
        self.capture().await?;
        self.state().inherit(inherited);
        Ok(())
    }

    /// Keeps count of a request that changes the lineage.
    pub(super) async fn heard<T>(
        &self,
        request: impl Future<Output = Result<T, Fault>>,
    ) -> Result<T, Fault> {
        if self.state().requests.held {
            pending::<()>().await;
        }
        self.count(|of| (of.unanswered, of.awaited) = (of.unanswered + 1, of.awaited + 1));
        let answer = request.await;
        self.count(|of| {
            of.awaited -= 1;
            of.unanswered -= u64::from(answer.is_ok());
        });
        answer
    }

    fn count(&self, change: impl FnOnce(&mut Requests)) {
        change(&mut self.state().requests);
    }

    /// Ends the program, and gives requests on their way the same grace to be answered. One that
    /// takes longer is given up, and costs the next start a new lineage.
    /// Whatever sends must be dropped when this returns.
    pub(super) async fn wind_down(&self) {
        let until = self.now() + self.timing().stop_grace;
        self.count(|of| of.held = true);
        self.keeper.halt(self.place).await;
        while self.state().requests.awaited > 0 && self.now() < until {
            self.sleep(self.timing().brief()).await;
        }
        self.count(|of| of.held = false);
    }

    /// Once all is stored. Without a mark the next start on this disk stores every page.
    pub(super) async fn leave(&self, proof: StopProof) -> StopProof {
        let database = self.ports().replicas.mark(self.place).await;
        let state = self.state();
        let folder = state.archive.as_ref().map(|(_, newest)| &newest.digest);
        let marks = Marks {
            folder: folder.cloned().unwrap_or_default(),
            database: database.unwrap_or_default(),
        };
        proof.leaving(&self.ports().rules, marks, state.requests.unanswered)
    }
}
