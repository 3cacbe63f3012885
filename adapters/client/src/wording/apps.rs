//! The words for apps, their hosts and their moves.

use bronzeward_api::bodies::app::{App, AppEntry, Loss};
use bronzeward_api::bodies::host::Host;
use bronzeward_api::bodies::moves::{Move, MoveFinding};
use bronzeward_words::apps::{
    AppAlert, AppRefusal, CustodyKind, CustodyStep, Cutover, MoveCheck, MoveState, TenureState,
};

use super::{capital, count};

/// Whether its host has stored its first files, and its program has answered.
pub fn is_started(app: &App) -> bool {
    let mut tenure = app.tenure.iter();
    matches!(app.kind, CustodyKind::Serving | CustodyKind::Moving)
        && app.failed.is_none()
        && app.answered != Some(false)
        && tenure.any(|one| one.state == TenureState::Open && Some(one.host) == app.custodian)
}

pub fn app_state(app: &App) -> &'static str {
    match app.kind {
        _ if app.failed.is_some() => "does not start",
        CustodyKind::Creating => "waits for its host",
        CustodyKind::Serving | CustodyKind::Moving if !is_started(app) => "starts",
        CustodyKind::Serving => "serves",
        CustodyKind::Moving => "serves, and is to move",
        CustodyKind::Stopping => move_state(MoveState::Stopping),
        CustodyKind::Reopening => move_state(MoveState::Reopening),
        CustodyKind::Arriving => move_state(MoveState::Arriving),
        CustodyKind::Retreating => move_state(MoveState::Retreating),
        CustodyKind::Returning => move_state(MoveState::Returning),
        CustodyKind::Stranded => "stranded",
        CustodyKind::Deleting => "is being deleted",
        CustodyKind::Gone => "gone",
    }
}

/// What of an app waits for a person, and the command that goes on.
pub fn needs(app: &App) -> Option<(&'static str, String)> {
    let (state, verb, rest) = match app.kind {
        _ if app.failed.is_some() => (app_state(app), "show", ""),
        CustodyKind::Stranded => (app_state(app), "rescue", " --host HOST"),
        _ if app.alerts.iter().any(|one| one.alert.is_incident()) => ("in trouble", "show", ""),
        _ if app.moving.as_ref().is_some_and(waits_for_approver) => {
            ("move waits for approval", "cutover", "")
        }
        _ => return None,
    };
    Some((state, format!("bronzectl app {verb} {}{rest}", app.name)))
}

/// A line for each alert that the app's state does not tell, and after which all is not well.
pub fn warnings(app: &App) -> impl Iterator<Item = String> {
    use AppAlert::{AppDoesNotStart, Returned, Stranded};
    let alerts = app.alerts.iter();
    let untold = alerts.filter(|one| !matches!(one.alert, AppDoesNotStart | Stranded | Returned));
    untold.map(|one| {
        let (name, alert, say) = (&app.name, one.alert, sentence(&one.say));
        format!("The app {name} has the alert {alert}. {say} bronzectl app show {name}")
    })
}

/// Of a host that may have lost its agent while apps are on it. No alert says that.
pub fn silence<'a>(host: &Host, apps: impl Iterator<Item = &'a App>) -> Option<String> {
    let there = apps.filter(|app| app.custodian == Some(host.id));
    let names: Vec<_> = there.map(|app| app.name.as_str()).collect();
    let silent = !host.live && host.card.is_some() && host.lost_at.is_none();
    let (name, apps) = (&host.name, names.join(", "));
    (silent && !names.is_empty()).then(|| {
        format!("The host {name} is silent, and may not serve {apps}. bronzectl host show {name}")
    })
}

pub fn waits_for_approver(moving: &Move) -> bool {
    moving.state == MoveState::Ready && moving.cutover == Some(Cutover::Manual)
}

pub const fn host_state(host: &Host) -> &'static str {
    match (&host.lost_at, &host.card, host.live) {
        (Some(_), ..) => "lost",
        (None, None, _) => "no agent yet",
        (None, Some(_), false) => "silent",
        (None, Some(_), true) => "live",
    }
}

pub const fn move_state(state: MoveState) -> &'static str {
    match state {
        MoveState::Asked => "asked for",
        MoveState::Copying => "is being prepared",
        MoveState::Ready => "ready",
        MoveState::Approved => "approved",
        MoveState::Stopping => "stops for the cutover",
        MoveState::Reopening => "starts again on the source",
        MoveState::Arriving => "on trial on the target",
        MoveState::Retreating => "is being given back",
        MoveState::Returning => "on trial back on the source",
        MoveState::Moved => "moved",
        MoveState::Returned => "came back from the target",
        MoveState::Reopened => "never left the source",
        MoveState::Aborted => "aborted",
        MoveState::Stranded => "ended by a lost host",
        MoveState::Refused => "refused",
    }
}

/// What holds where the check does.
pub const fn check(check: MoveCheck) -> &'static str {
    match check {
        MoveCheck::Answers => "the app answers on the source",
        MoveCheck::Stored => "its writes are stored",
        MoveCheck::Behind => "little is left to copy",
        MoveCheck::Folder => "its folder can be packed",
        MoveCheck::Protocol => "the agents and the server understand each other",
        MoveCheck::Clock => "the target's clock is right",
        MoveCheck::Key => "the target has the deployment's key",
        MoveCheck::Settings => "the target can open the settings",
        MoveCheck::Program => "the program is installed on the target",
        MoveCheck::Space => "the target has room",
        MoveCheck::Port => "the app's port is free on the target",
        MoveCheck::Reach => "the target reaches what the app needs",
        MoveCheck::WayBack => "the target could send the app back",
        MoveCheck::Window => "the cutover fits its window",
    }
}

/// Whether a check holds, and what that means or why it does not.
pub fn finding(finding: &MoveFinding) -> (&'static str, &str) {
    let wanted = check(finding.check);
    match finding.holds {
        Some(true) => ("holds", wanted),
        Some(false) => ("fails", finding.say.as_deref().unwrap_or(wanted)),
        None => ("not made yet", wanted),
    }
}

/// `None` unless the move is ready.
pub fn readiness(moving: &Move) -> Option<String> {
    let ready = moving.ready.as_ref()?;
    Some(format!(
        "ready: {} hold; needs about {} s of its window of {} s",
        count(moving.checks.len(), "check"),
        ready.needs_seconds,
        moving.window_seconds?
    ))
}

/// What a write of a custody did, to stand behind who wrote it.
pub const fn step(step: CustodyStep) -> &'static str {
    match step {
        CustodyStep::Asked => "gave the app its first host",
        CustodyStep::Created => "made its folder",
        CustodyStep::TenureBegun => "began to start it",
        CustodyStep::TenureOpened => "stores its writes from now on",
        CustodyStep::TenureClosed => "stopped it; every write is stored",
        CustodyStep::GivenUp => "gave it up: it does not start",
        CustodyStep::MoveBegun => "began a move",
        CustodyStep::Checked => "made the move's checks",
        CustodyStep::LaneExtended => "gave the copy more time",
        CustodyStep::Approved => "recorded the cutover's approval",
        CustodyStep::Stopped => "took its traffic away for the cutover",
        CustodyStep::Reopening => "called the cutover off",
        CustodyStep::Reopened | CustodyStep::Returned => "serves it again",
        CustodyStep::HandedOver => "handed it over; every write is stored",
        CustodyStep::Confirmed => "confirmed it: it answered twice",
        CustodyStep::Retreating => "ended the trial on the target",
        CustodyStep::TakenBack => "took it back from a target that never started it",
        CustodyStep::HandedBack => "handed it back, with what it wrote there",
        CustodyStep::Aborted => "aborted the move",
        CustodyStep::HostLost => "recorded that a host of it is lost",
        CustodyStep::Rescued => "gave it another host",
        CustodyStep::Deleting => "began to delete it",
        CustodyStep::Gone => "deleted it",
        CustodyStep::ChoreDone => "finished a chore",
        CustodyStep::LeftoverFound => "found something left over, to be parked",
        CustodyStep::SettingsChanged => "gave it other settings",
        CustodyStep::Cleared => "let it be started again",
        CustodyStep::EpochChanged => "took it over after a restore",
        CustodyStep::InstructionRefused => "refused an instruction",
        CustodyStep::EntriesNotRead => "came too late to read some entries",
    }
}

/// A step of a cutover from the host `from` to the host `to`; `None` for one of no interest.
pub fn cutover_step(entry: &AppEntry, from: &str, to: &str) -> Option<String> {
    use CustodyStep as Did;
    let by = &entry.by;
    Some(match entry.step {
        Did::Stopped => format!("no traffic any more on {from}"),
        Did::HandedOver => format!("stopped, every write is stored: handed over to {to}"),
        Did::Confirmed => format!("answered twice: confirmed, traffic on {to}"),
        Did::Reopening => format!("not handed over: {from} keeps it"),
        Did::Retreating => format!("given up on {to}"),
        Did::TakenBack => format!("taken back: {to} never started it"),
        Did::HandedBack => format!("handed back to {from}, with what it wrote on {to}"),
        Did::Reopened | Did::Returned => format!("answered twice: traffic on {from} again"),
        Did::TenureBegun if !matches!(entry.to, CustodyKind::Moving | CustodyKind::Retreating) => {
            format!("starts on {by}, still without traffic")
        }
        Did::GivenUp => format!("does not start on {by}"),
        Did::HostLost => "a host is lost".to_owned(),
        _ => return None,
    })
}

/// `host` is what the loss's host is called.
pub fn loss(loss: &Loss, host: &str) -> String {
    let which = loss.position.map_or("the last writes".to_owned(), |kept| {
        format!("writes after change {kept}")
    });
    let aside = match loss.kept_aside {
        true => "; the host has put that database aside",
        false => "",
    };
    format!(
        "{which} of tenure {} on {host} may be gone{aside}",
        loss.tenure
    )
}

/// Why an instruction was not carried out. `say` is what came with the refusal.
pub fn refusal(why: AppRefusal, say: Option<&str>) -> String {
    let general = match why {
        AppRefusal::Kind => "The app is in a state from which this cannot be done.",
        AppRefusal::OtherMove => "The move has ended meanwhile.",
        AppRefusal::NotCustodian => "Another host has the app.",
        AppRefusal::Tenure => "The app is just being started.",
        AppRefusal::Failed => "The app does not start, and nobody has cleared that.",
        AppRefusal::SameHost => "The app is on that host already.",
        AppRefusal::HostLost => "That host is lost.",
        AppRefusal::HostSilent => "That host's agent has not been heard of lately.",
        AppRefusal::NotReady => "The move is not ready.",
        AppRefusal::NotApproved => "The move is not approved.",
        AppRefusal::OtherInputs => "The move is no longer the one that was shown.",
        AppRefusal::Deadline => "The move's deadline is against it.",
        AppRefusal::OtherRegion => "That host is in another region than the app needs.",
        AppRefusal::NotOff => "Nothing proves that the machine is off.",
        AppRefusal::OtherStakes => "The host has other apps than those that were shown.",
        AppRefusal::EarlierEpoch => "It was asked for before a restore.",
        AppRefusal::NoCustody => "The app's custody is missing, cannot be read, or went back.",
        AppRefusal::Done => "It is so already.",
    };
    match say {
        Some(say) => format!("{general} {}", sentence(say)),
        None => general.to_owned(),
    }
}

/// What a host or the server said, as a sentence.
pub fn sentence(say: &str) -> String {
    format!("{}.", capital(say.trim_end_matches('.')))
}

pub fn mebibytes(bytes: u64) -> String {
    format!("{:.1}", bytes as f64 / f64::from(1 << 20))
}

pub fn seconds(milliseconds: u64) -> String {
    format!("{:.1} s", milliseconds as f64 / 1000.0)
}
