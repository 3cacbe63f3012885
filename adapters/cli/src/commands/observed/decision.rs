//! One decision: finding it, showing it, waiting for its run, and verifying that run's end by hand.

use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::observed::Decision;
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::routes::{self, ListObservedDecisions};
use bronzeward_client::deciding::{Verdict, searches};
use bronzeward_client::wording::observed::{self as wording, Needs, spelled};
use bronzeward_words::observed::{DecisionState, Outcome, Statement};
use clap::Subcommand;

use super::pause::Pausing;
use super::verdict::Judged;
use super::views::{Narrowed, states};
use super::{called, time};
use crate::commands::common::Record;
use crate::failure::{Done, Exit, Failure, What};
use crate::follow;
use crate::reach::reach;
use crate::session::{Got, Session, begins, one};
use crate::value::{self, joined, quoted};

reach! {
    "decision list": ListObservedDecisions;
    "decision show": ListObservedDecisions;
    "decision approve": ApproveDecision;
    "decision reject": RejectDecision;
    "decision pause": PauseObservations;
    "decision resume": PauseObservations;
    "decision verify": TakeVerificationRead;
}

#[derive(Subcommand)]
pub enum Command {
    /// List decisions
    #[command(mut_arg("status", states(DecisionState::WORDS)))]
    List(Narrowed),
    /// Show a decision: both sides' values, and what it waits for
    Show(Record),
    /// Show a decision, and approve the run of its action for exactly these values
    Approve {
        #[command(flatten)]
        judged: Judged,
        /// Wait until the end of its run is verified
        #[arg(long)]
        wait: bool,
    },
    /// Show a decision, and say that nothing is run for its difference
    Reject(Judged),
    /// Stop new decisions, approvals and runs; runs that have started go on
    Pause(Pausing),
    /// End a pause
    #[command(after_help = "Roles: approver.")]
    Resume(Pausing),
    /// Begin a reading that shows that a decision's run has ended, to be posted by hand
    #[command(
        after_help = "Roles: recovery-admin (a person); or viewer, author or publisher, for automation that `readers` names."
    )]
    Verify(Record),
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::List(only) => only.decisions(s),
            Self::Show(given) => review(s, &given.id),
            Self::Approve { judged, wait } => judged.approve(s, wait),
            Self::Reject(judged) => judged.give(s, Verdict::Reject).map(drop),
            Self::Pause(pausing) => pausing.set(s, true).what("nothing was paused"),
            Self::Resume(pausing) => pausing.set(s, false).what("the pause was not ended"),
            Self::Verify(given) => {
                verify(s, &find(s, &given.id)?.body).what("no reading was begun")
            }
        }
    }
}

pub fn find(s: &Session, given: &str) -> Done<Got<Decision>> {
    let fits = |one: &Got<Decision>| begins(one.id.as_str(), given);
    // What a table shows of an identifier is not had twice. A shorter start may be.
    let unique = given.len() >= "dcn_".len() + 8;
    let mut found = Vec::new();
    for (status, all_pages) in searches().filter(|search| unique || *search == ("", true)) {
        let enough = |all: &[Got<Decision>]| !all_pages || unique && all.iter().any(fits);
        found = s
            .view(ListObservedDecisions, &[("status", status)], enough)?
            .items;
        found.retain(fits);
        if !found.is_empty() {
            break;
        }
    }
    one("decision", found, |one| {
        format!("{}  {}", one.id, called(s, &one.desired))
    })
}

/// The same decision as it is now.
pub fn again(s: &Session, decision: &Decision) -> Done<Got<Decision>> {
    let its = [("action", decision.action.as_str()), ("key", &decision.key)];
    let near = s.view(ListObservedDecisions, &its, |_| true)?.items;
    let found = near.into_iter().find(|one| one.id == decision.id);
    found.map_or_else(|| find(s, decision.id.as_str()), Ok)
}

/// That of the run of an action.
pub fn of_run(s: &Session, operation: &Operation) -> Done<Option<Got<Decision>>> {
    let its = operation.subject.decision;
    its.map(|id| find(s, id.as_str())).transpose()
}

pub fn review(s: &Session, given: &str) -> Done {
    let decision = find(s, given)?;
    if !s.out.data(&decision.raw) {
        show(s, &decision);
        let advice = wording::standing(&decision).advice;
        s.out.say(advice.next);
        advice.command.iter().for_each(|next| s.out.next(next));
    }
    Ok(())
}

/// In words, whatever the format: on standard error where a program reads the output.
pub fn show(s: &Session, decision: &Decision) {
    let (standing, execution) = (wording::standing(decision), &decision.execution);
    let approver = joined(decision.approval.by.map(|id| s.called(id)));
    let holds = decision.held.iter().map(|hold| wording::held(*hold));
    let holds = holds.filter(|advice| *advice != standing.advice);
    let holds: Vec<_> = holds.map(|it| format!("{} {}", it.why, it.next)).collect();
    let finality = &decision.finality;
    s.out.heading(format!(
        "{}: {}",
        called(s, &decision.desired),
        standing.state
    ));
    s.out.fields(&[
        ("Why", standing.advice.why.clone()),
        ("Held", holds.join("\n")),
        ("Action", spelled(&decision.action)),
        (
            "Row",
            spelled(&format!(
                "{} of {}, from {}",
                decision.key, decision.collection, decision.producer
            )),
        ),
        ("Approval", joined(wording::approval(decision, &approver))),
        ("Approved", time(decision.approval.at)),
        ("Run", joined(execution.run)),
        ("Started", time(execution.started_at)),
        ("So far", wording::run(decision).join("\n")),
        (
            "Its end",
            format!(
                "read by {}, from {} s after the start; overdue after {} s",
                spelled(&finality.producer),
                finality.settle_timeout,
                finality.timeout
            ),
        ),
        ("Modules", decision.configuration.to_string()),
        (
            "Decision",
            format!("{}, revision {}", decision.id, decision.revision),
        ),
    ]);
    s.out.say("");
    let rows = decision.comparisons.iter().map(|one| {
        vec![
            spelled(&one.id),
            wording::value(&one.desired),
            wording::value(&one.observed),
            wording::comparison(one.status, one.reason).to_owned(),
            wording::property(one),
        ]
    });
    let heads = ["COMPARED", "WANTED", "SEEN", "RESULT", "WANTED BY"];
    s.out.table(&heads, rows.collect());
    s.out.say("");
}

/// Until its run has ended well, or a person has to act.
pub fn wait(s: &Session, decision: &Decision) -> Done {
    let name = called(s, &decision.desired);
    let mut said = "";
    follow::until(s, &format!("bronzectl wait {}", decision.id), || {
        let now = again(s, decision)?;
        let standing = wording::standing(&now);
        if std::mem::replace(&mut said, standing.state) != standing.state {
            s.out.say(format!("{name}: {}", standing.state));
        }
        let exit = match (now.status, now.execution.outcome) {
            (DecisionState::ClosedAndRearmed, _) | (_, Some(Outcome::Converged)) => {
                return Ok(Some(()));
            }
            (DecisionState::Rejected, _) | (_, Some(Outcome::Diverged)) => Exit::Failed,
            _ if standing.needs == Needs::Nobody => return Ok(None),
            _ => Exit::NotReached,
        };
        let failure = Failure::from(standing.advice).exit(exit);
        Err(failure.what(format!("{name} was not put right")))
    })
}

fn verify(s: &Session, decision: &Decision) -> Done {
    let at_work = decision.status == DecisionState::Possible;
    let Some(run) = decision.execution.run.filter(|_| at_work) else {
        return Err(Failure::new("It has no run that may be at work.")
            .next(format!("bronzectl decision show {}", decision.id)));
    };
    let reading = s.write(routes::TakeVerificationRead { run }, &Nothing {})?;
    let finality = &decision.finality;
    let statements = Statement::ALL.map(|one| format!("\n  {}", wording::statement(one)));
    s.out.done(
        &reading.raw,
        format!(
            "Read the outside system now, and post what it says by {} ({}).\n\
             From that, the normaliser of {} has to give the row {}, which shows{}",
            value::time(&reading.until),
            value::relative(&reading.until),
            spelled(&finality.producer),
            spelled(&decision.key),
            statements.concat()
        ),
    );
    s.out.next(format!(
        "bronzectl input post FILE --producer {} --complete {} --reading {} --wait",
        quoted(&finality.producer),
        quoted(&finality.collection),
        reading.id
    ));
    Ok(())
}
