//! Observed state: its records come back as they were written, and its lock and indexes hold alike.

mod read;
mod records;
pub mod step;

use bronzeward_engine::ports::store::LockMode::Update;

use crate::check;
use crate::op::If::Always;
use crate::op::Op::{self, Begin, Commit, Lock, Move, NewAct, NewOperation, Rollback};
use crate::op::Row::{Machine, Principal};
use crate::op::Who::{self, A, B};
use step::Observed::{self, *};

/// One transaction.
fn done(steps: &[Observed]) -> Vec<(Who, Op)> {
    let steps = steps.iter().map(|step| Op::Observed(*step));
    let all = [Begin].into_iter().chain(steps).chain([Commit]);
    all.map(|op| (A, op)).collect()
}

/// Transactions of one session, after the first modules and decision.
fn in_turn(transactions: &[&[Observed]]) -> Vec<(Who, Op)> {
    let first = done(&[Keyless(1), Bring(1, 5), Open(1, 1, 0)]);
    let others = transactions.iter().flat_map(|steps| done(steps));
    first.into_iter().chain(others).collect()
}

/// B asks while A's step is not committed; then the same where A takes it back.
pub fn race(first: Op, second: Op) -> Vec<(Who, Op)> {
    let mut steps = in_turn(&[]);
    for end in [Rollback, Commit] {
        let (first, second) = (first.clone(), second.clone());
        steps.extend([
            (A, Begin),
            (B, Begin),
            (A, first),
            (B, second),
            (A, end),
            (B, Rollback),
        ]);
    }
    steps
}

#[test]
fn modules_and_the_one_row_are_read_alike() {
    let steps = in_turn(&[
        &[ReadModules, Bring(2, 3), Bring(3, 5), Count(9), ReadModules],
        &[Bring(2, 3)],
    ]);
    check("modules", steps);
}

#[test]
fn receipts_take_their_slots_and_lose_their_bodies_alike() {
    let steps = in_turn(&[
        &[Requests(1, 3), Requests(2, 2), Requests(2, 0)],
        // Of one time, and against the order of their sequences.
        &[
            Admit(2, 1, 1, 9),
            Admit(1, 2, 2, 9),
            Admit(1, 1, 1, 9),
            Admit(1, 3, 3, 8),
            ReadInputs,
        ],
        &[
            End(1, 1),
            End(1, 1),
            End(1, 4),
            End(1, 2),
            Clear(1, 1),
            ReadInputs,
        ],
        &[
            Admit(1, 4, 4, 10),
            Admit(1, 5, 2, 11),
            End(1, 2),
            ReadInputs,
        ],
        &[Admit(1, 6, 4, 12)],
        &[Clear(2, 1)],
        &[Clear(2, 2)],
        &[ReadInputs],
    ]);
    check("inputs", steps);
}

#[test]
fn rows_come_go_and_come_back_alike_and_no_collection_moves_back() {
    let steps = in_turn(&[
        &[
            Collect(2, 1, None),
            Collect(1, 2, None),
            Collect(1, 1, Some((5, 5))),
        ],
        &[
            Report(1, 1, &[1, 2, 3], &[]),
            Report(2, 2, &[1, 2], &[]),
            ReadRows,
        ],
        &[
            Report(1, 2, &[2], &[1, 4]),
            Report(2, 3, &[], &[]),
            ReadRows,
        ],
        &[
            Report(1, 3, &[1], &[3]),
            Collect(1, 1, Some((6, 4))),
            Collect(1, 1, Some((6, 4))),
        ],
        &[Collect(1, 1, Some((6, 3)))],
        &[Collect(1, 1, Some((5, 9)))],
        &[Collect(1, 1, None)],
        &[ReadRows],
    ]);
    check("collections", steps);
}

#[test]
fn decisions_are_found_alike_and_one_is_open_for_an_action_and_a_vertex() {
    let steps = in_turn(&[
        &[
            Open(2, 1, 1),
            Open(3, 2, 0),
            Judge(1),
            Judge(2),
            ReadDecisions,
        ],
        &[Open(4, 1, 0)],
        &[
            Close(1),
            Open(4, 1, 0),
            Archive(2),
            Open(5, 1, 1),
            ReadDecisions,
        ],
        &[
            Sight(2, 0, 1),
            Sight(1, 1, 1),
            Sight(1, 0, 1),
            Sight(1, 2, 1),
        ],
        &[Sight(1, 0, 2), Sight(1, 2, 0), ReadDecisions],
        &[Judge(2)],
        &[Close(6)],
    ]);
    check("decisions", steps);
}

#[test]
fn runs_are_found_alike_and_one_is_open_in_a_logical_scope() {
    let steps = in_turn(&[
        &[Take(4, 1, 0), Take(5, 1, 1), Take(6, 1, 2), ReadRuns],
        &[Take(8, 2, 0)],
        &[
            Work(4, 19),
            Work(5, 21),
            Work(6, 20),
            Finish(4),
            Take(8, 2, 0),
        ],
        &[
            Verify(6, 5, 1),
            Verify(4, 5, 2),
            Verify(5, 6, 3),
            Use(6),
            ReadRuns,
        ],
        &[Use(7)],
        &[Work(7, 1)],
    ]);
    check("runs", steps);
}

#[test]
fn a_runs_operation_holds_what_a_plans_does() {
    let mut steps = in_turn(&[&[Take(4, 1, 0), Take(6, 1, 2)]]);
    let read = Op::Observed(ReadRuns);
    for run in [4, 6] {
        let (of_run, of_plan) = (Op::Observed(Occupy(run)), NewOperation(9, 1, 1));
        for (first, second) in [(of_run.clone(), of_plan.clone()), (of_plan, of_run.clone())] {
            steps.extend([Begin, first, read.clone(), second, Rollback].map(|op| (A, op)));
        }
        for state in ["unresolved", "failed", "rejected"] {
            let moved = [
                Begin,
                of_run.clone(),
                Move(run, Always, state),
                read.clone(),
                Rollback,
            ];
            steps.extend(moved.map(|op| (A, op)));
        }
    }
    check("operations of runs", steps);
}

#[test]
fn writers_wait_for_the_one_row_and_for_whom_they_name_and_for_no_machine() {
    let held = Op::Observed(Hold);
    check("the lock", race(held.clone(), held.clone()));
    check("what it gives", race(Op::Observed(Count(9)), held));
    let named = [
        (Bring(2, 1), 1),
        (Admit(1, 1, 1, 1), 4),
        (Open(5, 2, 0), 2),
        (Judge(1), 1),
        (Take(4, 1, 0), 4),
    ];
    for (step, principal) in named {
        for row in [Principal(principal), Machine(1)] {
            check(
                &format!("{step:?} and {row:?}"),
                race(Lock(row, Update), Op::Observed(step)),
            );
        }
    }
}

#[test]
fn an_act_may_follow_what_names_it_until_the_commit() {
    let mut steps = done(&[Bring(1, 1)]);
    steps.extend([Begin, Op::Observed(Bring(1, 1)), NewAct(1), Commit].map(|op| (A, op)));
    check("acts", steps);
}
