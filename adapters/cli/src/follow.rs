//! Waiting for operations and plans.
//!
//! An event only says when to look again. What is shown is read, so a broken stream loses nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::Plan;
use bronzeward_client::api::bodies::timeline::event_id;
use bronzeward_client::api::routes;
use bronzeward_client::{settling, wording};
use bronzeward_words::id::{OperationId, PlanId};
use bronzeward_words::{OperationState, PlanState, WaitingCondition};
use indicatif::{ProgressBar, ProgressStyle};

use crate::failure::{Done, Exit, Failure};
use crate::session::{Got, Session};
use crate::value::joined;

/// Looks until there is something, through times in which the server does not answer. `again` is
/// the command that waits on after `--timeout`.
pub fn until<T>(s: &Session, again: &str, mut look: impl FnMut() -> Done<Option<T>>) -> Done<T> {
    let began = Instant::now();
    let mut silent = false;
    loop {
        match look() {
            Ok(Some(found)) => return Ok(found),
            Ok(None) => silent = false,
            Err(failure) if failure.exit != Exit::NoAnswer => return Err(failure),
            Err(_) if silent => {}
            Err(_) => {
                silent = true;
                s.out.note("The server does not answer. Still waiting.");
            }
        }
        if began.elapsed() >= s.options.timeout {
            return Err(
                Failure::new("The time of --timeout is over. Nothing was cancelled.")
                    .what("it has not ended yet")
                    .next(again)
                    .exit(Exit::NotReached),
            );
        }
        std::thread::sleep(
            (began.elapsed() / 8).clamp(Duration::from_millis(100), Duration::from_secs(1)),
        );
    }
}

/// Returns at the operation's next event, when its stream ends, or after a while.
fn next_event(s: &Session, operation: &Operation) -> Done {
    let client = s.client()?;
    let after = operation
        .last_event
        .map(|number| event_id(operation.epoch, number));
    let event = async {
        let mut events = client.events(operation.id, after.as_deref()).await.ok()?;
        while !String::from_utf8_lossy(&events.chunk().await?).contains("data:") {}
        Some(())
    };
    let _look_either_way = s
        .runtime
        .block_on(async { tokio::time::timeout(Duration::from_secs(2), event).await });
    Ok(())
}

/// Waits for an operation's end, and fails if it did.
pub fn ended(s: &Session, operation: OperationId) -> Done<Got<Operation>> {
    until(s, &format!("bronzectl wait {operation}"), || {
        let read = s.read(routes::ReadOperation { operation })?;
        Ok(outcome(s, &read).transpose()?.map(|()| read))
    })
}

/// How waiting for an operation ends, once it does.
pub fn outcome(s: &Session, operation: &Operation) -> Option<Done> {
    let subject = || {
        operation
            .subject
            .machine
            .map_or("the operation".to_owned(), |machine| s.called(machine))
    };
    let failure = match (operation.state, &operation.error) {
        (OperationState::Succeeded | OperationState::Completed, _) => return Some(Ok(())),
        (OperationState::Unresolved, _) if settling::lost(operation).is_some() => Failure::new(
            "Nobody knows whether the request landed, so nothing else is sent to the cluster.",
        )
        .what(format!("the answer of {} was lost", subject()))
        .next(format!("bronzectl why {}", subject()))
        .exit(Exit::NotReached),
        (state, _) if !state.is_terminal() => return None,
        (_, Some(problem)) => problem.clone().into(),
        (_, None) => Failure::new(ending(operation))
            .what(format!("the change of {} did not succeed", subject()))
            .next(format!("bronzectl operation show {}", operation.id)),
    };
    Some(Err(failure))
}

/// Why the operation of a plan has not ended well.
pub fn ending(operation: &Operation) -> String {
    let Some(last) = operation.attempts.iter().flatten().last() else {
        return "It was closed before anything was sent.".to_owned();
    };
    match last
        .response
        .as_ref()
        .map_or("transport", |response| &response.class)
    {
        "accepted" => {
            "The machine took the configuration, and then was not healthy or showed another one."
                .to_owned()
        }
        "transport" => {
            "The answer was lost, and the machine was not seen healthy with the configuration."
                .to_owned()
        }
        class => format!("When it was sent, {}.", wording::response(class)),
    }
}

/// A plan's state, or what it waits for.
pub fn standing(plan: &Plan) -> &'static str {
    plan.waiting_for
        .as_ref()
        .map_or(wording::plan_state(plan.state), |waits| {
            wording::condition(waits.condition)
        })
}

/// How waiting ends for a plan that was not started.
fn unstarted(s: &Session, plan: &Plan) -> Option<Done> {
    use WaitingCondition::{ClusterBusy, EarlierFailure, MachineBusy, NewerRelease};
    let machine = s.called(plan.machine);
    let failure = match (plan.state, &plan.waiting_for) {
        (PlanState::Revoked | PlanState::Cancelled | PlanState::Expired, _) => {
            let refusal = plan
                .refusal
                .as_ref()
                .map(|refusal| wording::plain(&refusal.detail));
            Failure::new(refusal.unwrap_or(format!("Its plan ended: {}.", standing(plan))))
                .next(format!("bronzectl plan show {}", plan.id))
        }
        (_, Some(waits))
            if waits.role.is_some()
                && matches!(
                    waits.condition,
                    EarlierFailure | NewerRelease | ClusterBusy | MachineBusy
                ) =>
        {
            // An operation can be undecided for a moment without needing anybody.
            if let (ClusterBusy | MachineBusy, Some(operation)) = (waits.condition, waits.operation)
            {
                settling::lost(&s.read(routes::ReadOperation { operation }).ok()?.body)?;
            }
            Failure::from(wording::waiting(waits, &machine, Some(plan.release)))
                .exit(Exit::NotReached)
        }
        _ => return None,
    };
    Some(Err(
        failure.what(format!("{machine} did not get the change"))
    ))
}

/// Waits until these plans are carried out, or cannot go on.
pub fn plans(s: &Session, plans: &[Got<Plan>]) -> Done {
    let releases: BTreeSet<_> = plans.iter().map(|plan| plan.release).collect();
    let width = plans
        .iter()
        .map(|plan| s.called(plan.machine).len())
        .max()
        .unwrap_or(0);
    let mut progress = Progress::new(s);
    let waited = until(
        s,
        &format!("bronzectl wait {}", joined(releases.first())),
        || {
            let (mut now, mut operations) = (Vec::new(), Vec::new());
            for release in &releases {
                let (only, clear) = ([("release", release.as_str())], |_: &Failure| {
                    progress.bar.finish_and_clear()
                });
                now.extend(s.list(routes::ListPlans, &only).inspect_err(clear)?);
                operations.extend(s.list(routes::ListOperations, &only).inspect_err(clear)?);
            }
            now.retain(|plan| plans.iter().any(|wanted| wanted.id == plan.id));
            if now.len() < plans.len() {
                return Err(Failure::new("The server no longer knows these plans. It may have been restored from a backup.").next("bronzectl status"));
            }
            now.sort_by_key(|plan| (plan.committed_operation.is_none(), s.called(plan.machine)));
            let (mut ends, mut lines) = (Vec::new(), Vec::new());
            for plan in &now {
                let (word, end) = match operations
                    .iter()
                    .find(|one| one.subject.plan == Some(plan.id))
                {
                    Some(operation)
                        if operation.state == OperationState::Unresolved
                            && settling::lost(operation).is_none() =>
                    {
                        ("not decided yet", None)
                    }
                    Some(operation) => (
                        wording::operation_state(operation.state),
                        outcome(s, operation),
                    ),
                    None => (standing(plan), unstarted(s, plan)),
                };
                lines.push((
                    plan.id,
                    format!("  {:width$}  {word}", s.called(plan.machine)),
                    end.is_some(),
                ));
                ends.push(end);
            }
            progress.show(lines);
            let ends: Option<Vec<Done>> = ends.into_iter().collect();
            if let (None, Some(running)) = (
                &ends,
                operations.iter().find(|one| !one.state.is_terminal()),
            ) {
                next_event(s, running)?;
            }
            Ok(ends)
        },
    );
    match waited {
        Ok(_) => progress.bar.finish_and_clear(),
        Err(_) => progress.bar.abandon(),
    }
    waited?.into_iter().collect::<Done>()?;
    s.out
        .say(format!("Done: {}.", wording::count(plans.len(), "machine")));
    Ok(())
}

/// One line for each machine on a terminal, and one for each change elsewhere.
struct Progress<'a> {
    s: &'a Session,
    bar: ProgressBar,
    said: BTreeMap<PlanId, String>,
}

impl<'a> Progress<'a> {
    /// Machines that are shown while they wait.
    const SHOWN: usize = 15;

    fn new(s: &'a Session) -> Self {
        let style = ProgressStyle::with_template("{msg}")
            .unwrap_or_else(|_| ProgressStyle::default_spinner());
        Self {
            s,
            bar: ProgressBar::new_spinner().with_style(style),
            said: BTreeMap::new(),
        }
    }

    fn show(&mut self, lines: Vec<(PlanId, String, bool)>) {
        if self.bar.is_finished() {
            self.bar.reset();
        }
        let mut open = Vec::new();
        for (plan, line, ended) in lines {
            if !ended && !self.bar.is_hidden() {
                open.push(format!("{:10}{line}", ""));
            } else if self.said.insert(plan, line.clone()).as_ref() != Some(&line) {
                let now = chrono::Local::now().format("%H:%M:%S");
                self.bar
                    .suspend(|| self.s.out.note(format!("  {now}{line}")));
            }
        }
        if open.len() > Self::SHOWN {
            let more = open.split_off(Self::SHOWN).len();
            open.push(format!("  and {more} more"));
        }
        self.bar.set_message(open.join("\n"));
    }
}
