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
use crate::ports::{Archive, HostWorld, Place, Replicas};

/// A lineage as the last tenure left it.
pub(super) struct Inherited {
    pub lineage: LineageId,
    position: u64,
    archive: u32,
    folder: String,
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

/// `None` also where the bucket or the disk is not as the last tenure left it. A new lineage then
/// mends the one, or has what the other lacks parked.
pub(super) async fn inherit<W: HostWorld>(
    keeper: &Keeper<W>,
    custody: &Custody,
    (stay, database): (&Stay, &str),
    from: &Beginning,
) -> Result<Option<Inherited>, Fault> {
    let (rules, replicas) = (&keeper.ports().rules, &keeper.ports().replicas);
    let Some(data) = custody.to_continue(rules, stay, from) else {
        return Ok(None);
    };
    let marks = data.continuable.as_ref();
    let pieces = pieces_of(keeper, &data.extent(custody.app)).await;
    let pieces = pieces.unwrap_or_default();
    let names: Vec<_> = pieces.keys().copied().collect();
    let plan = Plan::of(rules, &names, data.position).unwrap_or_default();
    let (position @ 1.., Some(archive)) = (plan.position, plan.archive) else {
        return Ok(None);
    };
    let fits = |marks: &Marks| marks.archive == archive && !marks.database.is_empty();
    if !marks.is_none_or(fits) {
        return Ok(None);
    }
    if matches!(from, Beginning::Disk { .. }) && rules.adds(Rule::PositionFile) {
        let (app, stay) = (custody.app, stay.id);
        let (place, mark) = (Place { app, stay }, marks.map(|marks| &*marks.database));
        match replicas.resume(place, database, position, mark).await {
            Ok(true) => {}
            // Of a database that cannot be stored, the first capture says why.
            Ok(false) | Err(Fault::Unfit(_)) => return Ok(None),
            Err(fault) => return Err(fault),
        }
    }
    Ok(Some(Inherited {
        lineage: data.lineage,
        position,
        archive,
        folder: marks.map(|marks| marks.folder.clone()).unwrap_or_default(),
        pieces,
    }))
}

impl State {
    fn inherit(&mut self, inherited: &Inherited) {
        for (piece, stored) in &inherited.pieces {
            self.note_stored(*piece, stored.clone());
        }
        let newest = inherited.pieces.get(&Piece::Archive(inherited.archive));
        let archive = Archive {
            bytes: newest.map_or(0, |stored| stored.bytes),
            digest: inherited.folder.clone(),
            glance: String::new(),
        };
        self.archive = Some((inherited.archive, archive));
    }
}

impl<W: HostWorld> Tenure<'_, W> {
    /// Its first file is small, and shows all the same that this host can store.
    pub(super) async fn take_up(&self, inherited: &Inherited) -> Result<(), Fault> {
        let (ports, position) = (self.ports(), inherited.position);
        if ports.rules.adds(Rule::PositionFile) {
            let (place, database) = (self.place, self.database());
            // A disk was resumed before the tenure began, which its lineage depends on.
            if matches!(self.from, Beginning::Stored(_))
                && !(ports.replicas.resume(place, database, position, None)).await?
            {
                return Err(Fault::Unfit("the database has been removed".to_owned()));
            }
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

    /// Once all is stored. Without a mark the next start takes a new lineage.
    pub(super) async fn leave(&self, proof: StopProof) -> StopProof {
        let database = self.ports().replicas.mark(self.place).await;
        let state = self.state();
        let newest = state.archive.as_ref();
        let marks = Marks {
            archive: newest.map_or(0, |(number, _)| *number),
            folder: newest.map(|(_, of)| of.digest.clone()).unwrap_or_default(),
            database: database.unwrap_or_default(),
        };
        proof.leaving(&self.ports().rules, marks, state.requests.unanswered)
    }
}
