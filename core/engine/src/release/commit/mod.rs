//! A publication's commit: the whole release, or nothing.
//!
//! Every input is locked first, then compared under its lock, then the release inserted. The row of
//! the job comes last: its worker extends its lease for as long as all that takes. The body begins
//! by looking for its own effect, so it can be run again after a lost COMMIT answer.

mod recheck;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::job::Event;
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::Installation;
use bronzeward_core::release::{ExistingRelease, StaleInput, existing_release};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{HeadId, MachineId, ReleaseId};
use bronzeward_words::rules::{Rule, Rules};

use super::job::{Owned, controller, locked, owner};
use super::readings::Reading;
use super::snapshot::Snapshot;
use super::unit::Unit;
use super::{Stop, Worker, refusal, stop};
use crate::ingestion::ownership::event;
use crate::node_observation::owns;
use crate::ports::store::{
    Condition, Desired, DraftChange, Find, Guard, HeadMove, HeadsNamed, JobEnd, LockMode,
    OperationChange, Read, Select, Snapshot as _, Store, StoreTx, Written,
};
use crate::rows::{DraftRow, HeadRow, MachineRow, OperationRow};
use crate::tx::level::{Draft, Start};
use crate::tx::{Abort, Ended, Failure, Held, Kind, Refusal, Tx, lock_by, transact};
use crate::world::{RawTx, World};
use bronzeward_words::HeadKind;

/// Why the publication committed nothing.
#[derive(Debug)]
enum Refused {
    Problem(Problem),
    /// The job is not this worker's any more.
    Lost,
}

impl Refusal for Refused {}

impl From<Problem> for Abort<Refused> {
    fn from(problem: Problem) -> Self {
        Self::Refused(Refused::Problem(problem))
    }
}

/// What is committed, and on what.
struct Commit<'a, W: World> {
    worker: &'a Worker<W>,
    owned: &'a Owned,
    snapshot: &'a Snapshot,
    evidence: &'a [Reading],
    unit: &'a Unit,
}

/// Everything that the commit holds locked, and the job as it was read then.
struct Under<T> {
    tx: Tx<T, Draft>,
    installation: Installation,
    machines: Vec<Held<MachineRow>>,
    heads: Vec<Held<HeadRow>>,
    draft: DraftRow,
    operation: OperationRow,
    at: DbTime,
}

pub(crate) async fn t3<W: World>(
    worker: &Worker<W>,
    owned: &Owned,
    snapshot: &Snapshot,
    evidence: &[Reading],
    unit: &Unit,
) -> Result<ReleaseId, Stop> {
    let commit = Commit {
        worker,
        owned,
        snapshot,
        evidence,
        unit,
    };
    let ended = transact(worker.db.store(), Kind::Publication, async |tx| {
        commit.body(tx).await
    })
    .await;
    match ended {
        Ok(committed) => Ok(committed.into_inner()),
        Err(Failure::Refused(Refused::Problem(problem))) => Err(problem.into()),
        Err(Failure::Refused(Refused::Lost)) => Err(Stop::Left("the job is another worker's")),
        Err(Failure::Unique("head_name_key")) => Err(commit.introduced_first().await),
        Err(failure) => Err(stop(&failure)),
    }
}

impl<W: World> Commit<'_, W> {
    async fn body(
        &self,
        tx: Tx<RawTx<W>, Start>,
    ) -> Result<Ended<RawTx<W>, ReleaseId>, Abort<Refused>> {
        let rules = self.worker.db.rules();
        let mut under = self.lock(tx).await?;
        let existing = under.tx.rows().read(self.owned.bound).await?;
        let release = &self.unit.release;
        let found = existing.map(|row| (row.id, row.digest == release.digest.0));
        match existing_release(&rules, found, under.operation.result_release) {
            ExistingRelease::Done(id) => return under.tx.open().done(id),
            ExistingRelease::Differs(id) => {
                let problem = Problem::conflict("The draft revision has another release.")
                    .naming("release", id);
                return Err(problem.into());
            }
            ExistingRelease::Finish(id) => return self.finish(under, id).await,
            ExistingRelease::Absent => {}
        }
        // It is asked again under the job's own lock; another worker's job needs no release.
        let (epoch, at) = (under.installation.epoch, under.at);
        if !owns(&rules, &under.operation, &self.owned.fence, epoch, at) {
            return Err(Refused::Lost.into());
        }
        self.compare(&mut under).await?;
        self.dependencies(&mut under).await?;
        self.write(under).await
    }

    /// The locks of everything that the release rests on.
    async fn lock<T: StoreTx>(&self, tx: Tx<T, Start>) -> Result<Under<T>, Abort<Refused>> {
        let rules = self.worker.db.rules();
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        // Every machine of the cluster is held with its state, so that neither what is covered
        // nor what was read of it can change before the commit.
        let select = Select::Cluster(self.snapshot.cluster.id);
        let rows = lock_by(&rules, Rule::PublicationMachinesShared, LockMode::Share);
        let states = lock_by(&rules, Rule::MachineStatesOfCluster, LockMode::Update);
        let (mut tx, machines) = tx.lock_machines(&select, rows, states).await?;
        let unchanged = lock_by(&rules, Rule::UnchangedHeadsShared, LockMode::Share);
        let shared = self
            .snapshot
            .unchanged
            .keys()
            .map(|head| (*head, unchanged));
        let mut modes: BTreeMap<HeadId, Option<LockMode>> = shared.collect();
        let changed = self.snapshot.changed.keys();
        modes.extend(changed.map(|head| (*head, Some(LockMode::Update))));
        if !rules.enforced(Rule::HeadsInOnePass) {
            // The changed heads in a pass of their own, as no publication may.
            let mut first = modes.clone();
            first.retain(|_, mode| *mode == Some(LockMode::Update));
            tx.peek().lock_heads(&first).await?;
        }
        let (tx, heads) = tx.lock_heads(&modes).await?;
        let bound = self.owned.bound;
        let (mut tx, draft) = tx.lock_draft(bound.draft, LockMode::Update).await?;
        let draft = draft.ok_or_else(|| refusal::draft_moved(bound.draft))?;
        let operation = tx.rows().read(self.owned.operation).await?;
        let operation = operation.ok_or(Refused::Lost)?;
        let at = tx.rows().clock().await?;
        Ok(Under {
            tx,
            installation: installation.into_row(),
            machines,
            heads,
            draft: draft.into_row(),
            operation,
            at,
        })
    }

    async fn write<T: StoreTx>(
        &self,
        mut under: Under<T>,
    ) -> Result<Ended<T, ReleaseId>, Abort<Refused>> {
        let rules = self.worker.db.rules();
        let release = &self.unit.release;
        let at = under.at;
        let rows = under.tx.rows();
        rows.insert_with(release, &at).await?;
        for (head, change) in &self.snapshot.changed {
            let guard = Guard::new().when(
                &rules,
                Rule::ChangedHeadGuard,
                Condition::Revision(change.base.0),
            );
            let token = self.worker.db.mint_token();
            let moved = rows
                .save(
                    *head,
                    &guard,
                    HeadMove {
                        revision: change.revision,
                        layer: change.layer,
                        token,
                    },
                )
                .await?;
            if moved == Written::Stale {
                let stale = StaleInput::Head {
                    head: *head,
                    expected: Some(change.base),
                    actual: None,
                };
                return Err(refusal::stale(&[stale]).into());
            }
        }
        rows.insert_with(&self.snapshot.introduced, &at).await?;
        let covered: BTreeSet<MachineId> = release.covered().collect();
        rows.set(covered, Desired(release.id)).await?;
        let draft = Guard::new().and(Condition::StateIn(vec!["open"])).when(
            &rules,
            Rule::RevisionUnchanged,
            Condition::Revision(self.owned.bound.revision.0),
        );
        let token = self.worker.db.mint_token();
        let published = rows
            .save(
                self.owned.bound.draft,
                &draft,
                DraftChange::publish(release.id, token),
            )
            .await?;
        if published == Written::Stale {
            return Err(refusal::draft_moved(self.owned.bound.draft).into());
        }
        under.tx.rows().check_release().await?;
        self.finish(under, release.id).await
    }

    /// The job's end, in the release's transaction and by its owner. From its lock on the lease
    /// is not extended, so only what ends the job follows.
    async fn finish<T: StoreTx>(
        &self,
        under: Under<T>,
        release: ReleaseId,
    ) -> Result<Ended<T, ReleaseId>, Abort<Refused>> {
        let rules = self.worker.db.rules();
        let (fence, epoch) = (&self.owned.fence, under.installation.epoch);
        let id = self.owned.operation;
        let (tx, operation) = locked(&rules, under.tx, id).await?;
        let (mut open, at) = tx.open_at().await?;
        let owned = operation.is_some_and(|row| owns(&rules, &row, fence, epoch, at));
        if !owned {
            return Err(Refused::Lost.into());
        }
        let guard = owner(&rules, fence, epoch);
        let end = JobEnd::Published(release);
        if open
            .rows()
            .save(id, &guard, OperationChange::finish(&end))
            .await?
            == Written::Stale
        {
            return Err(Refused::Lost.into());
        }
        let published = Event::Published { release };
        let entry = event(&published, controller(fence), epoch, None, at);
        open.rows().append_event(id, &entry).await?;
        open.done(release)
    }

    /// Another publication introduced a name first: the unique index refused this one's head. The
    /// conflict names that head as it is now.
    async fn introduced_first(&self) -> Stop {
        let mut reads = match self.worker.db.store().snapshot().await {
            Ok(reads) => reads,
            Err(error) => return error.into(),
        };
        let mut stale = Vec::new();
        for kind in [HeadKind::Fragment, HeadKind::Profile, HeadKind::Assignment] {
            let own = self.snapshot.introduced.iter();
            let own = own.filter(|head| head.kind == kind);
            let subjects = own.map(|head| head.subject.clone()).collect();
            let cluster = self.snapshot.cluster.id;
            match reads.find(&HeadsNamed(cluster, kind, subjects)).await {
                Ok(rows) => stale.extend(rows.into_iter().map(|row| StaleInput::Head {
                    head: row.id,
                    expected: None,
                    actual: Some(row.etag.revision),
                })),
                Err(error) => {
                    reads.close().await;
                    return error.into();
                }
            }
        }
        reads.close().await;
        refusal::stale(&stale).into()
    }
}
