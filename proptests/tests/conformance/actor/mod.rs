//! A session: one step after the other on a store, whichever it is.
//!
//! Both sides run this code, so what differs is the store.

mod write;

use std::collections::BTreeSet;
use std::fmt::Debug;

use bronzeward_core::act::Action;
use bronzeward_core::drift::{OpenDrift, Resolution};
use bronzeward_core::operation::OperationState;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::store::{
    ActFilter, AllClusters, ClaimChange, ClaimFilter, Condition, DisplayName, DraftChange,
    DraftsOf, DriftEnd, EndpointChange, EntryKind, EntryOfDraft, Guard, HeadMove, HeadsOf,
    Idempotent, JobEnd, LockMode, MachineBy, MachineFilter, NewHuman, NewServiceIdentity,
    ObservationsOf, OperationChange, OperationFilter, Order, Page, Paged, PrincipalBy, ReleasesOf,
    RevisionsOf, RevokedAt, Select, Snapshot, Store, StoreError, StoreReads, StoreTx, Written,
};
use bronzeward_engine::rows::OperationRow;
use bronzeward_engine::rows::{MachineRow, MachineStateRow, PrincipalRow};
use bronzeward_words::id::{
    DraftId, HeadId, Id, IngestionId, Kind, MachineId, OperationId, PlanId, RevisionId,
};
use bronzeward_words::name::MachineName;
use bronzeward_words::{HeadKind, Review};

use self::write::{insert, update};
use crate::furniture::{self as rows, FUTURE, PAST, id};
use crate::op::{If, Lease, Op, Row};

/// What a step came to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    Text(String),
    /// Something with a time, which is compared with the case's earlier ones.
    At(String, DbTime),
}

pub type Answered = Result<Answer, StoreError>;

pub fn text(of: impl Debug) -> Answered {
    Ok(Answer::Text(format!("{of:?}")))
}

/// A session with its open transaction or snapshot.
pub struct Actor<S: Store> {
    store: S,
    open: Open<S>,
}

enum Open<S: Store> {
    Nothing,
    Tx(S::Tx),
    Snapshot(S::Snapshot),
}

impl<S: Store> Actor<S> {
    pub fn new(store: S) -> Self {
        Self {
            store,
            open: Open::Nothing,
        }
    }

    /// Carries a step out; a refusal is an answer like another.
    pub async fn act(&mut self, op: &Op) -> Answer {
        match self.answer(op).await {
            Ok(answer) => answer,
            Err(error) => Answer::Text(format!("{error:?}")),
        }
    }

    /// Ends what is open.
    pub async fn end(&mut self) {
        match std::mem::replace(&mut self.open, Open::Nothing) {
            Open::Nothing => {}
            Open::Tx(tx) => tx.rollback().await,
            Open::Snapshot(snapshot) => snapshot.close().await,
        }
    }

    async fn answer(&mut self, op: &Op) -> Answered {
        let open = std::mem::replace(&mut self.open, Open::Nothing);
        match (op, open) {
            (Op::Begin, Open::Nothing) => {
                self.open = Open::Tx(self.store.begin().await?);
                text(())
            }
            (Op::Snapshot, Open::Nothing) => {
                self.open = Open::Snapshot(self.store.snapshot().await?);
                text(())
            }
            (Op::Commit, Open::Tx(tx)) => text(tx.commit().await?),
            (Op::Rollback, Open::Tx(tx)) => {
                tx.rollback().await;
                text(())
            }
            (Op::Close, Open::Snapshot(snapshot)) => {
                snapshot.close().await;
                text(())
            }
            (Op::Request(request), Open::Nothing) => {
                crate::requests::alone(&self.store, *request).await
            }
            // A generated beginning after an end that was not reached.
            (Op::Begin, Open::Tx(tx)) => {
                self.open = Open::Tx(tx);
                text("open already")
            }
            (op, Open::Tx(mut tx)) => {
                let answer = in_tx(&mut tx, op).await;
                self.open = Open::Tx(tx);
                answer
            }
            (op, Open::Snapshot(mut snapshot)) => {
                let answer = match read(&mut snapshot, op).await {
                    Some(answer) => answer,
                    None => panic!("{op:?} in a snapshot"),
                };
                self.open = Open::Snapshot(snapshot);
                answer
            }
            // A generated step whose transaction never began or has ended.
            (_, Open::Nothing) => text("no transaction"),
        }
    }
}

/// A machine without its state, which a lock call reads without a lock.
fn bare(mut machines: Vec<MachineRow>) -> Vec<MachineRow> {
    for machine in &mut machines {
        machine.state = MachineStateRow::default();
    }
    machines
}

/// A principal without its creation, which is the database's own time.
fn timeless(mut principals: Vec<PrincipalRow>) -> Vec<PrincipalRow> {
    for row in &mut principals {
        row.principal.created_at = PAST;
    }
    principals
}

fn page<K>() -> Page<K> {
    Page::first(100)
}

/// Two rows of each list, from behind those of a number.
async fn lists<R: StoreReads>(on: &mut R, order: Order, after: Option<u8>) -> Answered {
    fn page<K: Kind>(order: Order, after: Option<u8>) -> Page<Id<K>> {
        Page {
            after: after.map(id),
            limit: 2,
            order,
        }
    }
    fn told<T, I: ToString>(found: &Paged<T>, id: impl Fn(&T) -> I) -> (Vec<String>, bool) {
        let ids = found.items.iter().map(|row| id(row).to_string());
        (ids.collect(), found.more)
    }
    let of = Some(id(1));
    let clusters = on.list(&AllClusters, &page(order, after)).await?;
    let machines = on
        .list(
            &MachineFilter {
                cluster: of,
                name: None,
            },
            &page(order, after),
        )
        .await?;
    let seen = on.list(&ObservationsOf(id(1)), &page(order, after)).await?;
    let heads = page(order, after).of(HeadId::Profile);
    let heads = on.list(&HeadsOf(HeadKind::Profile, of), &heads).await?;
    let revisions = match on.read(rows::head(1)).await? {
        Some(head) => {
            let page = page(order, after).of(RevisionId::Profile);
            told(&on.list(&RevisionsOf(head.clone()), &page).await?, |id| *id)
        }
        None => (Vec::new(), false),
    };
    let drafts = on.list(&DraftsOf(of), &page(order, after)).await?;
    let filter = ClaimFilter {
        state: None,
        machine: None,
        cluster: of,
        now: PAST,
    };
    let claims = on.list(&filter, &page(order, after)).await?;
    let releases = on.list(&ReleasesOf(of), &page(order, after)).await?;
    let filter = OperationFilter {
        cluster: of,
        ..OperationFilter::default()
    };
    let operations = on.list(&filter, &page(order, after)).await?;
    let filter = ActFilter {
        principal: Some(id(1)),
        action: Some(Action::DRAFT_CREATED.as_str().to_owned()),
        since: Some(PAST),
    };
    let acts = on.list(&filter, &page(order, after)).await?;
    text([
        told(&clusters, |row| row.id),
        told(&machines, |row| row.id),
        told(&seen, |row| row.started.id),
        told(&heads, |row| row.id),
        revisions,
        told(&drafts, |row| row.id),
        told(&claims, |(row, _)| row.id),
        told(&releases, |row| row.id),
        told(&operations, |row| row.id),
        told(&acts, |row| row.id),
    ])
}

/// A read of either kind of session; none where the step is no read.
async fn read<R: StoreReads>(on: &mut R, op: &Op) -> Option<Answered> {
    let answer = match op {
        Op::Read(row) => read_row(on, *row).await,
        Op::ReadDrafts => on.list(&DraftsOf(None), &page()).await.and_then(|drafts| {
            let drafts = drafts.items.iter();
            let seen: Vec<_> = drafts.map(|row| (row.id, row.etag.revision)).collect();
            text(seen)
        }),
        Op::List(order, after) => lists(on, *order, *after).await,
        Op::ReadTimeline(machine) => {
            let of = id(*machine);
            let newest = Page {
                order: Order::Newest,
                ..page()
            };
            let timeline = on.machine_timeline(of, &newest).await;
            timeline.and_then(|timeline| {
                let items = timeline.items.iter();
                let seen: Vec<_> = items.map(|row| (row.number, row.act)).collect();
                text((seen, timeline.tail))
            })
        }
        _ => return None,
    };
    Some(answer)
}

async fn read_row<R: StoreReads>(on: &mut R, row: Row) -> Answered {
    match row {
        Row::Machine(of) => text(bare(
            on.read(MachineId::from_bits(of.into()))
                .await?
                .into_iter()
                .collect(),
        )),
        Row::State(of) => text(
            on.read(MachineId::from_bits(of.into()))
                .await?
                .map(|machine| machine.state),
        ),
        Row::Draft(of) => text(on.read(DraftId::from_bits(of.into())).await?),
        Row::Claim(of) => text(timeless_claim(
            on.read(IngestionId::from_bits(of.into()))
                .await?
                .map(|found| found.0),
        )),
        Row::Principal(of) => {
            let found = on.read(PrincipalBy::Id(id(of))).await?;
            text(found.map(|row| (row.id, row.subject, row.revoked_at)))
        }
        Row::Operation(of) => text(on.read(OperationId::from_bits(of.into())).await?),
        Row::Head(of) => text(on.read(rows::head(of)).await?),
        Row::Plan(_) => panic!("a plan's state is only locked"),
    }
}

/// A claim; a short lease is the case's own time.
fn timeless_claim(
    claim: Option<bronzeward_engine::rows::ClaimRow>,
) -> Option<bronzeward_engine::rows::ClaimRow> {
    claim.map(|mut row| {
        if row.lease_until != PAST && row.lease_until != FUTURE {
            row.lease_until = DbTime::from_micros(0);
        }
        row
    })
}

async fn in_tx<T: StoreTx>(tx: &mut T, op: &Op) -> Answered {
    if let Op::Observed(observed) = op {
        return crate::observed::step::step(tx, *observed).await;
    }
    if let Op::Together(together) = op {
        return crate::readings::step(tx, *together).await;
    }
    if let Op::Request(request) = op {
        return crate::requests::step(tx, *request).await;
    }
    if let Some(answer) = read(tx, op).await {
        return answer;
    }
    if let Some(answer) = lock(tx, op).await {
        return answer;
    }
    if let Some(answer) = update(tx, op).await {
        return answer.map(|written| Answer::Text(format!("{written:?}")));
    }
    insert(tx, op).await
}

async fn lock<T: StoreTx>(tx: &mut T, op: &Op) -> Option<Answered> {
    Some(match op {
        Op::Lock(row, mode) => lock_row(tx, *row, *mode).await,
        Op::LockCluster(mode) => {
            let select = Select::Cluster(id(1));
            let machines = tx.lock_machines(&select, Some(*mode), None);
            machines.await.and_then(|machines| text(bare(machines)))
        }
        Op::LockMachines(numbers, mode) => {
            let ids = numbers.iter().map(|number| id(*number)).collect();
            let select = Select::Ids(ids);
            let machines = tx.lock_machines(&select, Some(*mode), None);
            machines.await.and_then(|machines| text(bare(machines)))
        }
        Op::LockPrincipals(modes) => {
            let modes = modes
                .iter()
                .map(|(number, mode)| (id(*number), Some(*mode)));
            let found = tx.lock_principals(&modes.collect()).await;
            found.and_then(|found| text(timeless(found)))
        }
        Op::LockInstallation(mode) => match tx.lock_installation(Some(*mode)).await {
            Ok(found) => text(found),
            Err(error) => Err(error),
        },
        Op::LockKey(number) => match tx.lock_key(id(1), &rows::key(*number)).await {
            Ok(()) => text(()),
            Err(error) => Err(error),
        },
        Op::LockRollout => match tx.lock_rollout(id(1)).await {
            Ok(()) => text(()),
            Err(error) => Err(error),
        },
        Op::LockActs => at("acts", tx.lock_acts(true).await),
        Op::Now => at("now", tx.clock().await),
        Op::Began => at("began", tx.began().await),
        _ => return None,
    })
}

fn at(what: &str, time: Result<DbTime, StoreError>) -> Answered {
    time.map(|time| Answer::At(what.to_owned(), time))
}

async fn lock_row<T: StoreTx>(tx: &mut T, row: Row, mode: LockMode) -> Answered {
    match row {
        Row::Machine(of) => {
            let select = Select::Ids([id(of)].into());
            text(bare(tx.lock_machines(&select, Some(mode), None).await?))
        }
        Row::State(of) => {
            let select = Select::Ids([id(of)].into());
            let machines = tx.lock_machines(&select, None, Some(mode)).await?;
            let states = machines.into_iter().map(|machine| machine.state);
            text(states.collect::<Vec<_>>())
        }
        Row::Draft(of) => text(
            tx.lock_rows(&BTreeSet::<DraftId>::from([id(of)]), Some(mode))
                .await?
                .pop(),
        ),
        Row::Claim(of) => {
            let mut claims = tx
                .lock_rows(&BTreeSet::<IngestionId>::from([id(of)]), Some(mode))
                .await?;
            text(timeless_claim(claims.pop()))
        }
        Row::Principal(of) => {
            let modes = [(id(of), Some(mode))].into();
            text(timeless(tx.lock_principals(&modes).await?))
        }
        Row::Operation(of) => text(
            tx.lock_rows(&BTreeSet::<OperationId>::from([id(of)]), Some(mode))
                .await?,
        ),
        Row::Head(of) => {
            let heads = [(rows::head(of), Some(mode))].into();
            text(tx.lock_heads(&heads).await?)
        }
        Row::Plan(of) => text(
            tx.lock_rows(&BTreeSet::<PlanId>::from([id(of)]), Some(mode))
                .await?,
        ),
    }
}
