//! The steps of observed state. What is read is told whole.

use bronzeward_core::act::ActEntry;
use bronzeward_engine::ports::store::*;
use bronzeward_engine::rows::OperationRow;
use bronzeward_observed::collection::RowChanges;
use bronzeward_observed::decision::{Decision, Pause, Run, Unconfirmed};
use bronzeward_observed::finality::Verification;
use bronzeward_observed::input::Ledger;
use bronzeward_words::id::{DecisionId, VerificationId};
use bronzeward_words::observed::{DecisionState, FailureCode, Normalization, Outcome, Statement};
use bronzeward_words::{Role, SelfApprovalReason};

use super::read;
use super::records::{self, name, time};
use crate::actor::{Answered, text};
use crate::furniture::{self, epoch, id};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Observed {
    Hold,
    /// The one row, with the first modules and counters from a number.
    Count(u8),
    /// Modules, at a time.
    Bring(u8, u8),
    /// An act of a request without a key.
    Keyless(u8),
    /// A producer's ledger with so many requests.
    Requests(u8, u8),
    /// Producer, sequence, submission, time.
    Admit(u8, u8, u8, u8),
    /// Producer and sequence, if it is pending.
    End(u8, u8),
    Clear(u8, u8),
    /// Producer, name, latest place.
    Collect(u8, u8, Option<(u8, u8)>),
    /// Of a producer's first collection: the read, the keys that it writes and those that go.
    Report(u8, u8, &'static [u8], &'static [u8]),
    /// Decision, action, vertex.
    Open(u8, u8, u8),
    Close(u8),
    Archive(u8),
    /// A revision of the first decision.
    Judge(u8),
    /// Action, vertex, reads.
    Sight(u8, u8, u8),
    /// Run, action, vertex.
    Take(u8, u8, u8),
    /// A run's operation.
    Occupy(u8),
    /// A run has started at a time, and goes on.
    Work(u8, u8),
    Finish(u8),
    /// Verification, run, time.
    Verify(u8, u8, u8),
    Use(u8),
    ReadModules,
    ReadInputs,
    ReadRows,
    ReadDecisions,
    ReadRuns,
}

fn key(producer: u8, sequence: u8) -> InputKey {
    InputKey(name("producer", producer), sequence.into())
}

fn rows_of(producer: u8) -> RowsOf {
    RowsOf(name("producer", producer), name("collection", 1))
}

async fn decide<T: StoreTx>(tx: &mut T, of: u8, change: fn(&mut Decision)) -> Answered {
    let of: DecisionId = id(of);
    let found = tx.read(of).await?;
    let mut decision = found.unwrap_or_else(|| records::decision(1, 1, 0));
    change(&mut decision);
    text(tx.set(of, decision).await?)
}

async fn run<T: StoreTx>(tx: &mut T, of: u8) -> Result<Run, StoreError> {
    let found = tx.read(RunNamed(id(of))).await?;
    Ok(found.unwrap_or_else(|| records::run(of, 1, 0)))
}

pub async fn step<T: StoreTx>(tx: &mut T, step: Observed) -> Answered {
    match step {
        Observed::Hold => text(
            tx.lock_rows(&[TheObserved].into(), Some(LockMode::Update))
                .await?,
        ),
        Observed::Count(from) => {
            let state = ObservedState {
                modules: Some(id(1)),
                observation_revision: i64::from(from),
                control_revision: i64::from(from) + 1,
                pause: Pause {
                    workspace: true,
                    actions: [name("action", 1), name("action", 2)].into(),
                },
                last_decision: i64::from(from) + 2,
                decisions: i64::from(from) + 3,
                latest_at: Some(time(from)),
            };
            text(tx.set(TheObserved, state).await?)
        }
        Observed::Bring(number, at) => text(tx.insert(&records::modules(number, at)).await?),
        Observed::Keyless(number) => {
            let act = ActEntry {
                key: None,
                ..furniture::act(number)
            };
            text(tx.insert_with(&act, &time(1)).await?)
        }
        Observed::Requests(producer, count) => {
            let ledger = Ledger {
                producer: name("producer", producer),
                last_sequence: count.into(),
                retired_read_at: (count > 0).then_some(-5),
                recent: (0..count).map(time).collect(),
            };
            text(tx.set(Whole, ledger).await?)
        }
        Observed::Admit(producer, sequence, submission, at) => {
            let input = records::input(producer, sequence, submission, at);
            text(tx.set(Whole, NewInput(input, records::body(at))).await?)
        }
        Observed::End(producer, sequence) => {
            let end = InputEnd {
                normalization: Normalization::Partial,
                failures: [(name("collection", 2), FailureCode::Row)].into(),
                at: time(50),
            };
            let guard = Guard::new().and(Condition::StateIn(vec!["pending"]));
            text(tx.save(key(producer, sequence), &guard, end).await?)
        }
        Observed::Clear(of, sequence) => text(tx.set(key(of, sequence), BodyCleared).await?),
        Observed::Collect(producer, number, latest) => {
            let latest = latest.map(|(read_at, sequence)| records::place(read_at, sequence));
            text(
                tx.set(Whole, records::collection(producer, number, latest))
                    .await?,
            )
        }
        Observed::Report(producer, read, written, gone) => {
            let changes = RowChanges {
                written: written.iter().map(|key| records::row(*key, read)).collect(),
                gone: gone.iter().map(|key| name("key", *key)).collect(),
            };
            text(
                tx.set(rows_of(producer), RowsChanged(changes, time(read)))
                    .await?,
            )
        }
        Observed::Open(number, action, vertex) => text(
            tx.insert(&records::decision(number, action, vertex))
                .await?,
        ),
        Observed::Close(of) => {
            let close = |decision: &mut Decision| {
                decision.state = DecisionState::ClosedAndRearmed;
                decision.scope_closed_at = Some(time(41));
                decision.converged_read_at = Some(42);
                decision.closed_at = Some(time(43));
                decision.terms.key = name("key", 4);
            };
            decide(tx, of, close).await
        }
        Observed::Archive(of) => decide(tx, of, |decision| decision.archived = true).await,
        Observed::Judge(revision) => {
            let verdict = Verdict {
                decision: id(1),
                revision: revision.into(),
                material: "sha256:0".to_owned(),
                approved: true,
                by: records::signed(Role::Approver),
                self_approval: vec![SelfApprovalReason::OwnedAutomation],
                epoch: epoch(),
                act: id(1),
                at: time(1),
            };
            text(tx.insert(&verdict).await?)
        }
        Observed::Sight(action, vertex, reads) => {
            let terms = records::terms(action, vertex);
            let unconfirmed = Unconfirmed {
                material: terms.material(),
                action: terms.action,
                vertex_kind: terms.subject.kind,
                vertex_id: terms.subject.id,
                place: records::place(10 + reads, 20),
                reads: reads.into(),
            };
            text(tx.set(Whole, unconfirmed).await?)
        }
        Observed::Take(number, action, vertex) => {
            text(tx.insert(&records::run(number, action, vertex)).await?)
        }
        Observed::Occupy(of) => {
            let row = OperationRow::of_run(&run(tx, of).await?).expect("it has a cluster");
            let created_by = Some(records::signed(Role::Viewer));
            text(tx.insert(&OperationRow { created_by, ..row }).await?)
        }
        Observed::Work(of, at) => {
            let run = Run {
                started_at: Some(time(at)),
                ended_at: Some(time(60)),
                exit_code: Some(-1),
                overdue: true,
                missing: vec![Statement::Root, Statement::State],
                ..run(tx, of).await?
            };
            text(tx.set(RunNamed(id(of)), run).await?)
        }
        Observed::Finish(of) => {
            let run = Run {
                outcome: Some(Outcome::Diverged),
                proof_read_at: Some(61),
                closed_at: Some(time(62)),
                ..run(tx, of).await?
            };
            tx.set(RunNamed(id(of)), ProofBody(Some(records::body(of))))
                .await?;
            text(tx.set(RunNamed(id(of)), run).await?)
        }
        Observed::Verify(number, run, at) => {
            let verification = Verification {
                id: id(number),
                run: id(run),
                reader: id(3),
                epoch: epoch(),
                act: id(1),
                at: time(at),
                until: time(at + 60),
                used: false,
            };
            text(tx.insert(&verification).await?)
        }
        Observed::Use(of) => {
            let of: VerificationId = id(of);
            text(tx.set(of, VerificationUsed).await?)
        }
        Observed::ReadModules => read::modules(tx).await,
        Observed::ReadInputs => read::inputs(tx).await,
        Observed::ReadRows => {
            let mut rows = [tx.find(&rows_of(1)).await?, tx.find(&rows_of(2)).await?];
            for rows in &mut rows {
                rows.sort_by(|one, other| one.key.cmp(&other.key));
            }
            text((tx.find(&AllCollections).await?, rows))
        }
        Observed::ReadDecisions => read::decisions(tx).await,
        Observed::ReadRuns => read::runs(tx).await,
    }
}
