//! Apps as people read them: in a list, one by one, and by their timelines.

use bronzeward_client::api::bodies::app::{App, Loss, ShownSettings};
use bronzeward_client::api::bodies::instruction::Instruction;
use bronzeward_client::api::bodies::moves::Move;
use bronzeward_client::api::routes;
use bronzeward_client::wording::{apps as wording, count};
use bronzeward_words::apps::{CustodyStep, Cutover, InstructionState};
use bronzeward_words::id::AppId;

use crate::commands::common::{Listing, NEWEST, rows};
use crate::failure::Done;
use crate::session::{Got, Session};
use crate::value::{self, joined};

const MOVES_SHOWN: usize = 5;
pub const GONE: (&str, &str) = ("kind", "gone");

pub fn command(app: &App) -> String {
    format!("bronzectl app show {}", app.name)
}

pub fn host(s: &Session, app: &App) -> String {
    (app.custodian).map_or("no host".to_owned(), |host| s.called(host))
}

pub fn loss(s: &Session, loss: &Loss) -> String {
    wording::sentence(&wording::loss(loss, &s.called(loss.host)))
}

fn lines(all: impl Iterator<Item = String>) -> String {
    all.collect::<Vec<_>>().join("\n")
}

/// Those that are open, and those that were refused since the last one that was done.
pub fn pending(s: &Session, newest_first: &[Instruction]) -> String {
    let pending = newest_first.iter();
    let pending = pending.take_while(|one| one.state != InstructionState::Done);
    lines(pending.map(|one| {
        let became = match one.refusal {
            Some(why) => format!("refused. {}", wording::refusal(why, one.say.as_deref())),
            None => "not carried out yet".to_owned(),
        };
        let (by, at) = (s.called(one.by.principal), value::relative(&one.at));
        format!("{} by {by}, {at}: {became}", one.kind)
    }))
}

/// Oldest first; none on a server that keeps no apps.
pub fn all(s: &Session) -> Done<Vec<Got<App>>> {
    match s.read(routes::ReadServer)?.apps {
        Some(_) => s.list(routes::ListApps, &[("order", "oldest")]),
        None => Ok(Vec::new()),
    }
}

/// Shows the moves that wait for an approver, and says whether there is one.
pub fn for_approval(s: &Session) -> Done<bool> {
    let all = all(s)?;
    let waiting = all.iter().filter_map(|app| {
        let moving = app.moving.as_ref()?;
        wording::waits_for_approver(moving).then_some((&app.name, moving))
    });
    let waiting: Vec<_> = waiting.collect();
    let Some((first, _)) = waiting.first() else {
        return Ok(false);
    };
    let rows = waiting.iter().map(|(name, moving)| {
        vec![
            s.out.id(moving.id),
            (*name).clone(),
            s.called(moving.from),
            s.called(moving.to),
            joined(moving.asked_by.iter().map(|by| s.called(by.principal))),
        ]
    });
    let heads = ["MOVE", "APP", "FROM", "TO", "ASKED BY"];
    s.out.table(&heads, rows.collect());
    s.out.next(format!("bronzectl app cutover {first}"));
    Ok(true)
}

pub fn deleted(s: &Session, listing: &Listing) -> Done {
    listing.show(s, "deleted apps", &["APP", "NAME", "CREATED"], &|| {
        rows(s.list(routes::ListApps, &[GONE, NEWEST])?, |app| {
            let created = value::time(&app.created_at);
            Ok(vec![s.out.id(app.id), app.name.clone(), created])
        })
    })
}

pub fn list(s: &Session, listing: &Listing) -> Done {
    let heads = ["NAME", "HOST", "STATE", "MOVE", "ALERTS"];
    listing.show(s, "apps", &heads, &|| {
        let mut all = s.list(routes::ListApps, &[])?;
        all.sort_by_key(|app| app.name.clone());
        rows(all, |app| {
            let moving = app.moving.iter().map(|moving| {
                let state = wording::move_state(moving.state);
                format!("to {}: {state}", s.called(moving.to))
            });
            Ok(vec![
                app.name.clone(),
                host(s, app),
                wording::app_state(app).to_owned(),
                joined(moving),
                joined(app.alerts.iter().map(|one| one.alert)),
            ])
        })
    })
}

pub fn app(s: &Session, app: &Got<App>) -> Done {
    if s.out.data(&app.raw) {
        return Ok(());
    }
    let failed = app.failed.iter();
    let failed = failed.map(|it| format!("{}, {}", it.say, value::relative(&it.at)));
    let alerts = app.alerts.iter();
    let losses = app.losses.iter();
    let losses = losses.map(|one| format!("{}  {}", value::time(&one.at), loss(s, one)));
    let chores = (!app.chores.is_empty()).then(|| count(app.chores.len(), "chore"));
    let found = "in the control bucket; the database had lost it";
    let mut fields = vec![
        ("App", format!("{}  {}", app.name, app.id)),
        ("State", wording::app_state(app).to_owned()),
        ("Given up", joined(failed)),
        ("Host", host(s, app)),
        ("Stored in", joined(&app.stored_in)),
        ("Found", joined(app.found.then_some(found))),
        (
            "Alerts",
            lines(alerts.map(|it| format!("{}: {}", it.alert, it.say))),
        ),
        ("Losses", lines(losses)),
        ("Clean-up", joined(chores)),
        ("Asked", pending(s, &app.instructions)),
        ("Moves", ended_moves(s, app.id)?),
    ];
    match s.read(routes::ReadAppSettings::new(app.id, app.settings)) {
        Ok(shown) => fields.extend(settings(&shown)),
        // Those of an app that was found may not have been read.
        Err(failure) if failure.is("not-found") => {}
        Err(failure) => return Err(failure),
    }
    s.out.fields(&fields);
    if let Some(open) = &app.moving {
        s.out.say("");
        moving(s, open);
    }
    match wording::needs(app) {
        _ if app.failed.is_some() => s.out.next(format!("bronzectl app clear {}", app.name)),
        Some((_, next)) if next != command(app) => s.out.next(next),
        _ => {}
    }
    Ok(())
}

/// Variables by their names alone.
fn settings(shown: &ShownSettings) -> [(&'static str, String); 7] {
    let words = std::iter::once(&shown.program.path).chain(&shown.program.arguments);
    let words: Vec<_> = words.map(|word| value::quoted(word)).collect();
    let variables = shown.environment.keys().map(String::as_str);
    let variables = variables.chain(shown.encrypted.then_some("encrypted ones"));
    [
        ("Settings", shown.id.to_string()),
        ("Program", words.join(" ")),
        ("Database", shown.database.clone()),
        ("Port", shown.listen.to_string()),
        ("Variables", joined(variables)),
        ("Reaches", joined(&shown.reach)),
        ("Restart", shown.restart.to_string()),
    ]
}

fn ended_moves(s: &Session, app: AppId) -> Done<String> {
    let only = [("app", app.as_str()), NEWEST];
    let newest = s.first(Some(MOVES_SHOWN), routes::ListMoves, &only)?;
    let ended = newest.iter().filter(|one| one.state.has_ended());
    Ok(lines(ended.map(|one| {
        let mut said = vec![wording::move_state(one.state).to_owned()];
        said.extend(
            one.offline_ms
                .map(|it| format!("off for {}", wording::seconds(it))),
        );
        said.extend(one.refusal.map(|why| wording::refusal(why, None)));
        said.extend(one.say.clone());
        let (at, from, to) = (value::time(&one.asked_at), one.from, one.to);
        let (from, to) = (s.called(from), s.called(to));
        format!("{at}  {from} to {to}: {}", said.join("; "))
    })))
}

/// An open move with its checks: what an approver sees.
pub fn moving(s: &Session, moving: &Move) {
    let (from, to) = (s.called(moving.from), s.called(moving.to));
    let asked = moving.asked_by.iter().map(|by| {
        let at = value::relative(&moving.asked_at);
        format!("{}, {at}", s.called(by.principal))
    });
    let sizes = moving.sizes.iter().map(|sizes| {
        let [database, files] = [sizes.database_bytes, sizes.files_bytes].map(wording::mebibytes);
        format!("database {database} MiB, folder {files} MiB")
    });
    let window = match &moving.ready {
        Some(ready) => format!(
            "{} s; it needs about {} s, and the target may try {}",
            joined(moving.window_seconds),
            ready.needs_seconds,
            count(ready.tries as usize, "time")
        ),
        None => format!("{} s", joined(moving.window_seconds)),
    };
    let approved = match &moving.approval {
        Some(given) if given.self_approval => format!("by {}, as own work", s.called(given.by)),
        Some(given) => format!("by {}", s.called(given.by)),
        None => joined((moving.cutover == Some(Cutover::Auto)).then_some("when it was asked for")),
    };
    s.out.fields(&[
        ("Move", format!("from {from} to {to}  {}", moving.id)),
        ("State", wording::move_state(moving.state).to_owned()),
        ("Why", joined(&moving.say)),
        ("Asked by", joined(asked)),
        ("Size", joined(sizes)),
        ("Window", window),
        ("Approved", approved),
    ]);
    let checks = moving.checks.iter().map(|one| {
        let (result, words) = wording::finding(one);
        vec![one.check.to_string(), result.to_owned(), words.to_owned()]
    });
    if !moving.checks.is_empty() {
        s.out.table(&["CHECK", "RESULT", "WHAT"], checks.collect());
    }
}

pub fn timeline(s: &Session, app: AppId, newest: bool, listing: &Listing) -> Done {
    let heads = ["TIME", "BY", "WHAT", "THEN", "AFTER", "MOVE"];
    listing.show(s, "entries", &heads, &|| {
        // A limit keeps the newest entries, in either order.
        let mut entries = s.first(listing.bound(), routes::ReadAppTimeline { app }, &[NEWEST])?;
        entries.retain(|entry| !s.out.for_people() || entry.step != CustodyStep::Checked);
        if !newest {
            entries.reverse();
        }
        rows(entries, |entry| {
            Ok(vec![
                value::time(&entry.at),
                entry.by.clone(),
                wording::step(entry.step).to_owned(),
                joined((entry.from != entry.to).then_some(entry.to)),
                joined(entry.took_ms.map(wording::seconds)),
                joined(entry.moving.map(|id| s.out.id(id))),
            ])
        })
    })
}
