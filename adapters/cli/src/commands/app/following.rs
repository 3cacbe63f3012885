//! Waiting for what was asked of an app: an instruction, or a move with its steps.

use bronzeward_client::api::bodies::app::App;
use bronzeward_client::api::bodies::instruction::Instruction;
use bronzeward_client::api::bodies::moves::Move;
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_client::wording::apps as wording;
use bronzeward_words::apps::{CustodyKind, CustodyStep, InstructionState, MoveState};
use chrono::{DateTime, Utc};

use super::show;
use crate::commands::common::NEWEST;
use crate::failure::{Done, Exit, Failure};
use crate::follow::until;
use crate::session::{Got, Session};
use crate::value::joined;

/// Whether the wanted instruction is done. One that was refused is a failure that leads to `next`.
pub fn outcome(
    among: &[Instruction],
    wanted: impl Fn(&Instruction) -> bool,
    next: &str,
) -> Done<bool> {
    let Some(found) = among.iter().find(|one| wanted(one)) else {
        let why = "The server no longer lists what was asked for.";
        let what = "it is not known whether this was done";
        return Err(Failure::new(why)
            .what(what)
            .next(next)
            .exit(Exit::NotReached));
    };
    match found.refusal {
        Some(why) => Err(Failure::new(wording::refusal(why, found.say.as_deref())).next(next)),
        None => Ok(found.state == InstructionState::Done),
    }
}

/// The app, once the steward has carried the instruction out.
pub fn carried_out(
    s: &Session,
    app: &App,
    wanted: impl Fn(&Instruction) -> bool,
) -> Done<Got<App>> {
    let again = show::command(app);
    until(s, &again, || {
        let now = s.read(routes::ReadApp::new(app.id))?;
        Ok(outcome(&now.instructions, &wanted, &again)?.then_some(now))
    })
}

/// The general words for `stale-input` are about drafts.
pub fn shown_otherwise(failure: Failure) -> Failure {
    if !failure.is("stale-input") {
        return failure;
    }
    let detail = failure.problem.as_ref().and_then(|it| it.detail.clone());
    Failure {
        why: detail.unwrap_or("It has changed since it was shown.".to_owned()),
        ..failure.next("Run it again, and look at what it shows then.")
    }
}

/// Fails where nothing goes on until a person acts.
pub fn given_up(s: &Session, app: &App) -> Done {
    let name = &app.name;
    let failure = match &app.failed {
        Some(failed) => Failure::new(wording::sentence(&failed.say))
            .what(format!("{name} does not start on {}", show::host(s, app)))
            .next(format!("Mend the cause.\nbronzectl app clear {name}")),
        None if app.kind == CustodyKind::Stranded => Failure::new("Its host is lost.")
            .what(format!("{name} is stranded"))
            .next(format!("bronzectl app rescue {name} --host HOST")),
        None => return Ok(()),
    };
    Err(failure.exit(Exit::NotReached))
}

/// Tells how a move goes until it has ended or waits for an approver, and gives it as it is then.
pub fn follow(s: &Session, app: &App, asked: &Move) -> Done<Got<Move>> {
    let mut told = Told {
        s,
        label: s.out.id(asked.id),
        preparation: Vec::new(),
        revision: 0,
        stopped: None,
    };
    until(s, &show::command(app), || {
        // In this order, so that the steps which led to a state are told before it is acted on.
        let moving = s.read(routes::ReadMove::new(asked.id))?;
        let now = s.read(routes::ReadApp::new(app.id))?;
        told.preparation(&moving)?;
        told.steps(&now, &moving)?;
        if moving.state.has_ended() || wording::waits_for_approver(&moving) {
            return Ok(Some(moving));
        }
        // A stranded app's move has ended, and says more.
        match now.failed {
            Some(_) => given_up(s, &now).map(|()| None),
            None => Ok(None),
        }
    })
}

/// What has been said of a move, so that each thing is said once.
struct Told<'a> {
    s: &'a Session,
    label: String,
    preparation: Vec<String>,
    revision: u64,
    /// Milliseconds since traffic was taken away. An entry's time has whole seconds only.
    stopped: Option<u64>,
}

impl Told<'_> {
    fn preparation(&mut self, moving: &Move) -> Done {
        let unseen = moving.state == MoveState::Approved && moving.approval.is_none();
        if !unseen && !matches!(moving.state, MoveState::Copying | MoveState::Ready) {
            return Ok(());
        }
        let mut lines = Vec::new();
        if let Some(sizes) = &moving.sizes {
            let region = |host| Done::Ok(self.s.read(routes::ReadHost { host })?.body.region);
            let into = region(moving.to)?;
            if into != region(moving.from)? {
                lines.push(format!(
                    "copying to {into}: {} of {} MiB, {} MiB behind",
                    wording::mebibytes(sizes.stored_bytes.saturating_sub(sizes.behind_bytes)),
                    wording::mebibytes(sizes.stored_bytes),
                    wording::mebibytes(sizes.behind_bytes)
                ));
            }
        }
        let failing = moving.checks.iter().filter(|one| one.holds == Some(false));
        lines.extend(failing.map(|one| {
            let (_, why) = wording::finding(one);
            format!("not ready, check {}: {why}", one.check)
        }));
        lines.extend(wording::readiness(moving));
        for line in lines.iter().filter(|new| !self.preparation.contains(new)) {
            self.s.out.note(format!("{}  {line}", self.label));
        }
        self.preparation = lines;
        Ok(())
    }

    fn steps(&mut self, app: &App, moving: &Move) -> Done {
        if app.revision <= self.revision {
            return Ok(());
        }
        let s = self.s;
        let (from, to) = (s.called(moving.from), s.called(moving.to));
        let newest = s.first(Some(100), routes::ReadAppTimeline::new(app.id), &[NEWEST])?;
        for entry in newest.iter().rev() {
            if entry.revision <= self.revision {
                continue;
            }
            self.revision = entry.revision;
            self.stopped = self.stopped.map(|ms| ms + entry.took_ms.unwrap_or(0));
            if entry.moving != Some(moving.id) {
                continue;
            }
            if entry.step == CustodyStep::Stopped {
                self.stopped = Some(0);
            }
            if let Some(line) = wording::cutover_step(entry, &from, &to) {
                let since = joined(self.stopped.map(wording::seconds));
                s.out.note(format!("{}  {since:>7}  {line}", self.label));
            }
        }
        Ok(())
    }
}

/// Milliseconds; `None` where `later` is earlier.
fn between(earlier: &Timestamp, later: &Timestamp) -> Option<u64> {
    let time = |at: &Timestamp| at.0.parse::<DateTime<Utc>>().ok();
    let length = time(later)? - time(earlier)?;
    length.num_milliseconds().try_into().ok()
}

/// Says how a move has ended, and fails unless that is on its target.
pub fn ended(s: &Session, moving: &Got<Move>) -> Done {
    let app = s.read(routes::ReadApp::new(moving.app))?;
    s.out.data(&moving.raw);
    let (name, to) = (&app.name, s.called(moving.to));
    let mut said = Vec::new();
    if let Some(offline) = moving.offline_ms {
        let offline = wording::seconds(offline);
        said.push(format!("Nobody was served for {offline}."));
        let losses = app.losses.iter();
        let mut losses = losses
            .filter(|loss| between(&moving.asked_at, &loss.at).is_some())
            .peekable();
        if losses.peek().is_none() {
            said.push("No write was lost.".to_owned());
        }
        said.extend(losses.map(|loss| show::loss(s, loss)));
    }
    let said = said.join(" ");
    let say = moving.say.as_deref();
    let why = say.map_or("The move has ended.".to_owned(), wording::sentence);
    let failure = match (moving.state, moving.refusal) {
        (MoveState::Moved, _) => {
            s.out.say(format!("Done: {name} serves on {to}. {said}"));
            return Ok(());
        }
        (_, Some(why)) => Failure::new(wording::refusal(why, say)).next(show::command(&app)),
        (state, None) => {
            if state == MoveState::Stranded {
                given_up(s, &app)?;
            }
            let stays = format!("{name} is on {}. {said}", show::host(s, &app));
            let state = wording::move_state(state);
            Failure::new(format!("{why}\n{}", stays.trim_end()))
                .what(format!("{name} did not move to {to}: {state}"))
                .next(format!("bronzectl app timeline {name}"))
                .exit(Exit::NotReached)
        }
    };
    Err(failure.what(format!("{name} did not move to {to}")))
}
