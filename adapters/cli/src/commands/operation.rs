//! Operations, and what a person does about one that is held.

use bronzeward_client::api::bodies::machine::Observation;
use bronzeward_client::api::bodies::operation::{
    AccountAttempt, Operation, ResolutionState, ResolveOperation, TakeOverOperation,
};
use bronzeward_client::api::{Whole, routes};
use bronzeward_client::settling::{self, Settling};
use bronzeward_client::wording;
use bronzeward_words::id::{AttemptId, OperationId};
use bronzeward_words::{PlanState, TimelineKind};
use clap::{Args, Subcommand};

use super::common::{Confirmation, Listing, NEWEST, Reason, Record, Stated, rows};
use super::observed::decision;
use super::plan::{self, Only};
use crate::failure::{Done, Failure, What};
use crate::follow;
use crate::reach::reach;
use crate::session::{Got, Session};
use crate::value::{self, joined};

reach! {
    "wait": ListOperations, ListOperationEvents;
    "operation list": ListOperations;
    "operation show": ReadOperation, ListOperationEvents;
    "operation wait": ReadOperation;
    "operation take-over": TakeOverOperation;
    "operation settle": AccountAttempt;
    "operation close": ResolveOperation;
}

#[derive(Subcommand)]
pub enum Command {
    /// List operations, newest first
    List {
        /// Only those that are held, as after a lost answer
        #[arg(long)]
        held: bool,
        #[command(flatten)]
        only: Only,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show an operation, and what happened in it
    Show(Record),
    /// Wait for an operation's end
    Wait(Record),
    /// Take an operation from a server that is stuck
    TakeOver(Decision),
    /// State that a request whose answer was lost can no longer land
    Settle(Settle),
    /// End a held operation that never sent anything
    Close(Decision),
}

#[derive(Args)]
pub struct Decision {
    #[command(flatten)]
    operation: Record,
    #[command(flatten)]
    reason: Reason,
}

fn find(s: &Session, given: &Record) -> Done<Got<Operation>> {
    s.read(routes::ReadOperation::new(s.id(
        "operation",
        routes::ListOperations,
        &given.id,
    )?))
}

/// As `sending to worker-07`.
pub fn doing(s: &Session, operation: &Operation) -> String {
    match operation.subject.machine {
        Some(machine) => wording::operation_on(operation.kind, &s.called(machine)),
        None => wording::operation_kind(operation.kind).to_owned(),
    }
}

pub fn events(s: &Session, operation: OperationId) -> Done {
    let events = s.list(routes::ListOperationEvents { operation }, &[])?;
    let events = events
        .iter()
        .filter(|event| event.kind != TimelineKind::ObservationStarted);
    let mut lines: Vec<_> = events
        .map(|event| (value::time(&event.at), wording::event(event)))
        .collect();
    // A held machine is read again and again.
    lines.dedup_by(|one, other| one.1 == other.1);
    for (time, what) in lines {
        s.out.say(format!("  {time}  {}", s.with_names(&what)));
    }
    Ok(())
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::List {
                held,
                only,
                listing,
            } => {
                let [cluster, machine, release] = only.filters(s)?;
                listing.show(
                    s,
                    "operations",
                    &["ID", "WHAT", "STATE", "STARTED"],
                    &|| {
                        let all = s.first(
                            listing.bound(),
                            routes::ListOperations,
                            &[
                                ("cluster", &cluster),
                                ("machine", &machine),
                                ("release", &release),
                                ("state", if held { "unresolved" } else { "" }),
                                NEWEST,
                            ],
                        )?;
                        rows(all, |one| {
                            Ok(vec![
                                s.out.id(one.id),
                                doing(s, one),
                                wording::progress(one).into(),
                                value::time(&one.created_at),
                            ])
                        })
                    },
                )?;
            }
            Self::Show(given) => show(s, &find(s, &given)?)?,
            Self::Wait(given) => wait(s, &given)?,
            Self::TakeOver(decision) => {
                let operation = find_sending(s, &decision.operation)?;
                let generation = operation
                    .owner_generation
                    .and_then(Whole::new)
                    .ok_or_else(|| Failure::new("No server works on it."))?;
                let body = TakeOverOperation {
                    generation,
                    reason: decision.reason.given(s)?,
                };
                s.confirm(format!(
                    "Take {} from the server that does it?",
                    doing(s, &operation)
                ))?;
                s.out.done(
                    &s.write(routes::TakeOverOperation::new(operation.id), &body)?
                        .raw,
                    "It is taken over. Readings of the machine decide how it goes on.",
                );
            }
            Self::Settle(settle) => settle.run(s).what("the request was not settled")?,
            Self::Close(decision) => {
                let operation = find_sending(s, &decision.operation)?;
                let body = ResolveOperation {
                    to: ResolutionState::Cancelled,
                    reason: decision.reason.given(s)?,
                };
                s.confirm(format!("Close {}?", doing(s, &operation)))?;
                s.out.done(
                    &s.write(routes::ResolveOperation::new(operation.id), &body)?
                        .raw,
                    "It is closed. Nothing was sent.",
                );
            }
        }
        Ok(())
    }
}

/// One that a person may take over, settle or close.
fn find_sending(s: &Session, given: &Record) -> Done<Got<Operation>> {
    let operation = find(s, given)?;
    match operation.subject.decision {
        None => Ok(operation),
        Some(its) => Err(Failure::new(
            "It is the run of an action, which only a verification ends.",
        )
        .next(format!("bronzectl decision verify {its}"))),
    }
}

fn show(s: &Session, operation: &Got<Operation>) -> Done {
    s.out.record(
        &operation.raw,
        &[
            ("Operation", operation.id.to_string()),
            ("What", doing(s, operation)),
            ("State", wording::progress(operation).into()),
            (
                "Why",
                joined(
                    operation
                        .error
                        .iter()
                        .map(|problem| s.with_names(&wording::problem(problem).why)),
                ),
            ),
            ("Plan", joined(operation.subject.plan)),
            ("Decision", joined(operation.subject.decision)),
            ("Draft", joined(operation.subject.draft)),
            (
                "Started",
                format!(
                    "{} by {}",
                    value::time(&operation.created_at),
                    s.by(&operation.created_by)
                ),
            ),
        ],
    );
    if s.out.for_people() {
        s.out.say("");
        events(s, operation.id)?;
    }
    Ok(())
}

/// Waits for an operation, a plan, a decision, or each machine's newest plan of a release.
pub fn wait(s: &Session, given: &Record) -> Done {
    let mut change = given.id.clone();
    if change.starts_with("dcn_") {
        return decision::wait(s, &decision::find(s, &change)?.body);
    }
    if change.starts_with("op_") {
        let operation = find(s, given)?;
        if let Some(its) = decision::of_run(s, &operation)? {
            return decision::wait(s, &its);
        }
        match operation.subject.plan {
            Some(plan) => change = plan.to_string(),
            None => return show(s, &follow::ended(s, operation.id)?),
        }
    }
    let mut plans = plan::of_change(s, &change, &[])?;
    plans.sort_by_key(|plan| (plan.machine, plan.state == PlanState::Cancelled));
    plans.dedup_by_key(|plan| plan.machine);
    if plans.is_empty() {
        s.out.note("The release has no plans.");
        return Ok(());
    }
    follow::plans(s, &plans)
}

/// The two readings that a lost request can be settled on, or why they are not there yet.
pub fn evidence(
    s: &Session,
    operation: &Operation,
    attempt: AttemptId,
) -> Done<Result<[Observation; 2], String>> {
    let events: Vec<_> = s
        .list(routes::ListOperationEvents::new(operation.id), &[])?
        .into_iter()
        .map(|event| event.body)
        .collect();
    let machine = operation
        .subject
        .machine
        .ok_or_else(|| Failure::new("It sends nothing to a machine."))?;
    let readings: Vec<_> = s
        .first(Some(1000), routes::ListObservations { machine }, &[NEWEST])?
        .into_iter()
        .map(|reading| reading.body)
        .collect();
    Ok(
        match settling::settling(
            attempt,
            &events,
            &readings,
            s.read(routes::ReadServer)?.settle_floor_seconds,
        ) {
            Settling::Ready { start, end } => Ok([start.clone(), end.clone()]),
            Settling::From(time) => Err(format!(
                "It can be settled once the machine has answered again after {}.",
                value::time(&value::stamp(time))
            )),
            Settling::Unread => Err(
                "It can be settled once its time has run out and the machine has answered twice."
                    .to_owned(),
            ),
        },
    )
}

#[derive(Args)]
pub struct Settle {
    #[command(flatten)]
    operation: Record,
    /// Wait for the readings that it needs, and then for the operation's end
    #[arg(long)]
    wait: bool,
    #[command(flatten)]
    stated: Stated,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl Settle {
    fn run(self, s: &Session) -> Done {
        let operation = find_sending(s, &self.operation)?;
        let id = operation.id;
        let Some(attempt) = settling::lost(&operation).map(|attempt| attempt.id) else {
            s.out
                .done(&operation.raw, "It has no lost request left to settle.");
            s.out.next(format!("bronzectl operation show {id}"));
            return Ok(());
        };
        let again = format!("bronzectl operation settle {id} --wait");
        let [start, end] = match evidence(s, &operation, attempt)? {
            Ok(readings) => readings,
            Err(why) if self.wait => {
                s.out.note(format!("{why} Waiting…"));
                follow::until(s, &again, || Ok(evidence(s, &operation, attempt)?.ok()))?
            }
            Err(why) => return Err(Failure::new(why).next(again)),
        };
        let machine = s.called(start.machine);
        let version = |reading: &Observation| {
            reading
                .resource
                .as_ref()
                .map(|one| (one.version.clone(), one.created.0.clone()))
        };
        let same = version(&start) == version(&end);
        s.out.say(format!(
            "{machine} was read at {} and at {}. Its configuration {} in between.",
            value::time(&start.at),
            value::time(&end.at),
            if same {
                "was not written"
            } else {
                "was written"
            }
        ));
        let facts = self.stated.facts();
        if !same && !facts.0.contains_key("explanation") {
            return Err(Failure::new(
                "That needs an explanation: a reboot, another tool, or the request itself.",
            )
            .next("Run it again with --fact explanation=TEXT"));
        }
        self.confirmation.of(s, &machine, "You state that the lost request can no longer land. If the machine lacks the change, it may be sent again.")?;
        let settled = s.write(
            routes::AccountAttempt::new(id, attempt),
            &AccountAttempt {
                start: start.id,
                end: end.id,
                facts,
            },
        )?;
        s.out.done(
            &settled.raw,
            "It is settled. The next reading decides how the operation goes on.",
        );
        if self.wait {
            return wait(s, &self.operation);
        }
        s.out.next(format!("bronzectl wait {}", s.out.id(id)));
        Ok(())
    }
}
