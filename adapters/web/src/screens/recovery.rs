//! The steps after a restore, as a list that ticks itself off.

use askama::Template;
use axum::response::Redirect;
use bronzeward_client::api::bodies::recovery::{
    AccountScopes, AccountedScope, EnterRecovery, Recovery, RecoveryFacts, RecoveryMode,
    RestoredBackup, ScopeLack, ScopeStep,
};
use bronzeward_client::api::bodies::server::StartMode;
use bronzeward_client::api::routes::{self, Endpoint};
use bronzeward_client::api::{Text, Timestamp};
use bronzeward_client::wording;
use bronzeward_words::BackupFamily;
use bronzeward_words::id::MachineId;
use chrono::{DateTime, Utc};

use crate::failure::{Failure, Result};
use crate::form::Form;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Several, Tag, Tone};
use crate::submitted::Submitted;
use crate::visit::Visit;

/// As many machines as the API settles in one request.
const AT_ONCE: usize = 256;

#[derive(Template)]
#[template(path = "recovery.html")]
struct Shown<'a> {
    names: &'a Names,
    /// None before the entry.
    recovery: Option<&'a Recovery>,
    steps: Vec<Step<'a>>,
    restarted: bool,
}

struct Step<'a> {
    title: &'static str,
    about: &'static str,
    tag: Tag,
    /// The machines that can take the step now, and those that something holds at it.
    ready: Several,
    held: Vec<(MachineId, &'a ScopeLack)>,
    form: Option<Form>,
}

const STEPS: [(&str, &str); 5] = [
    (
        "Begin recovery",
        "From then on, no earlier approval or automation token counts.",
    ),
    (
        "Settle",
        "A request from before the restore may still land. Two readings of each machine, some time apart, let you judge that none can.",
    ),
    (
        "Check",
        "Each machine is read, and OpenBao is asked for what its configuration needs.",
    ),
    (
        "Release",
        "A released machine may be changed again, after a new approval.",
    ),
    (
        "End recovery",
        "Possible once each machine is released or decommissioned.",
    ),
];

/// The list with all before the step `now` done.
fn steps<'a>(now: usize) -> Vec<Step<'a>> {
    let step = |(number, (title, about)): (usize, _)| Step {
        title,
        about,
        tag: match number.cmp(&now) {
            std::cmp::Ordering::Less => Tone::Good.tag("done"),
            std::cmp::Ordering::Equal => Tone::Waits.tag("now"),
            std::cmp::Ordering::Greater => Tone::Plain.tag("later"),
        },
        ready: Several(Vec::new()),
        held: Vec::new(),
        form: None,
    };
    STEPS.into_iter().enumerate().map(step).collect()
}

pub async fn show(visit: Visit) -> Result<Page> {
    if visit.identity.is_none() {
        let mut steps = steps(0);
        steps[0].form = Some(entry(&visit));
        return Page::new(
            "Recovery",
            &Shown {
                names: &Names::default(),
                recovery: None,
                steps,
                restarted: false,
            },
        );
    }
    let (recovery, server, mut names) = tokio::try_join!(
        visit.read(routes::ReadRecovery),
        visit.read(routes::ReadServer),
        Names::read(&visit)
    )?;
    let people = recovery.entry.iter().map(|entry| entry.by.principal);
    let people = people
        .chain(recovery.exit.iter().map(|exit| exit.by.principal))
        .collect();
    names.learn_people(&visit, people).await?;
    let steps = match recovery.mode {
        RecoveryMode::Recovery => under_way(&visit, &names, &recovery),
        RecoveryMode::Normal => Vec::new(),
    };
    let mut held = steps.iter().flat_map(|step| &step.held);
    let soon = held.any(|(_, lack)| {
        lack.not_before
            .as_ref()
            .map(show::instant)
            .is_some_and(show::is_near)
    });
    let shown = Shown {
        names: &names,
        recovery: Some(&recovery),
        steps,
        restarted: server.start_mode == StartMode::Normal,
    };
    Ok(Page::new("Recovery", &shown)?.expecting(soon))
}

fn under_way<'a>(visit: &Visit, names: &Names, recovery: &'a Recovery) -> Vec<Step<'a>> {
    let mut lacking: Vec<_> = recovery
        .machines
        .iter()
        .filter_map(|one| Some((one.machine, one.lacks.as_ref()?)))
        .collect();
    lacking.sort_by_cached_key(|(machine, _)| names.of(machine));
    // Its step, and whether it can take that.
    let at = |lack: &ScopeLack| match lack.next {
        ScopeStep::Account => (1, lack.start.and(lack.end).is_some()),
        ScopeStep::EndOperation => (2, false),
        ScopeStep::Mark => (2, true),
        ScopeStep::Release => (3, true),
    };
    let mut steps = steps(
        lacking
            .iter()
            .map(|(_, lack)| at(lack).0)
            .min()
            .unwrap_or(4),
    );
    for (number, step) in steps.iter_mut().enumerate() {
        let here = || {
            lacking
                .iter()
                .copied()
                .filter(|(_, lack)| at(lack).0 == number)
        };
        let ready: Vec<_> = here()
            .filter(|(_, lack)| at(lack).1)
            .take(AT_ONCE)
            .collect();
        step.held = here()
            .filter(|(_, lack)| !at(lack).1 || !missing(lack).is_empty())
            .collect();
        step.ready = names.several(ready.iter().map(|(machine, _)| *machine));
        step.form = for_machines(visit, step.title, &ready);
    }
    steps[4].form = lacking.is_empty().then(|| {
        visit
            .form::<routes::ExitRecovery>("/recovery/exit", "End recovery")
            .main()
            .confirmed_by("recovery")
    });
    steps
}

fn for_machines(visit: &Visit, verb: &str, ready: &[(MachineId, &ScopeLack)]) -> Option<Form> {
    let label = format!("{verb} {}", wording::count(ready.len(), "machine"));
    let form = match ready.first()?.1.next {
        ScopeStep::Account => visit
            .form::<routes::AccountScopes>("/recovery/settle", &label)
            .about("You state that no request from before the restore can reach them any more.")
            .with_each("start", ready.iter().filter_map(|(_, lack)| lack.start))
            .with_each("end", ready.iter().filter_map(|(_, lack)| lack.end))
            .asks("reason", "What makes you sure?")
            .confirmed_by("recovery"),
        ScopeStep::Mark => visit.form::<routes::MarkScope>("/recovery/check", &label),
        ScopeStep::Release => visit.form::<routes::ReleaseScope>("/recovery/release", &label),
        ScopeStep::EndOperation => return None,
    };
    Some(
        form.main()
            .with_each("machine", ready.iter().map(|(machine, _)| machine)),
    )
}

fn missing(lack: &ScopeLack) -> Vec<String> {
    let words = |what: &String| match what.as_str() {
        what if what.starts_with("obs") => "a good reading".to_owned(),
        what if what.starts_with("dep") => format!("a key in OpenBao ({what})"),
        what if what.starts_with("talos") => "the cluster's Talos access".to_owned(),
        "identity" => "the recorded machine at its address".to_owned(),
        newer => newer.to_owned(),
    };
    lack.missing.iter().flatten().map(words).collect()
}

fn family(family: &BackupFamily) -> &'static str {
    match family {
        BackupFamily::Database => "Database",
        BackupFamily::Provider => "OpenBao",
        BackupFamily::CredentialStore => "Token files",
    }
}

fn entry(visit: &Visit) -> Form {
    let mut form = visit
        .form::<routes::EnterRecovery>("/recovery/enter", "Begin recovery")
        .about(
            "For a recovery-admin. Leave empty what you did not restore. Write times with their \
         zone, as 2026-11-30T09:12:00Z.",
        );
    for one in BackupFamily::ALL {
        form = form
            .offers(
                one.as_str(),
                &format!("{}: name of the backup", family(&one)),
            )
            .offers(
                &format!("{one}-taken"),
                &format!("{}: when it was taken", family(&one)),
            );
    }
    form.asks("stopped", "When the last old server had stopped")
        .asks("reason", "What happened?")
        .confirmed_by("recovery")
        .main()
}

pub async fn enter(form: Submitted) -> Result<Redirect> {
    let time = |field: &str, what: &str| match form.fields.one(field).parse::<DateTime<Utc>>() {
        Ok(at) => Ok(Timestamp(
            at.to_rfc3339_opts(chrono::SecondsFormat::AutoSi, true),
        )),
        Err(_) => Err(Failure::invalid(&format!(
            "{what}: write the time as 2026-11-30T09:12:00Z."
        ))),
    };
    let mut restored = Vec::new();
    for one in BackupFamily::ALL {
        let (name, taken) = (form.fields.one(one.as_str()), format!("{one}-taken"));
        if name.is_empty() && form.fields.one(&taken).is_empty() {
            continue;
        }
        let rule = format!(
            "{}: the backup's name must have 1 to 256 bytes.",
            family(&one)
        );
        restored.push(RestoredBackup {
            family: one,
            backup: Text::new(name).ok_or_else(|| Failure::invalid(&rule))?,
            taken_at: time(&taken, family(&one))?,
        });
    }
    if restored.is_empty() {
        return Err(Failure::invalid(
            "Name at least one backup that you restored.",
        ));
    }
    let body = EnterRecovery {
        restored,
        stopped_at: time("stopped", "The stop of the old servers")?,
        reason: form.reason()?,
    };
    form.send(routes::EnterRecovery, body, "Recovery has not begun")
        .await?;
    form.back()
}

pub async fn settle(form: Submitted) -> Result<Redirect> {
    let readings = form
        .fields
        .each("start")?
        .into_iter()
        .zip(form.fields.each("end")?);
    let each = form.fields.each("machine")?.into_iter().zip(readings);
    let body = AccountScopes {
        scopes: each
            .map(|(machine, (start, end))| AccountedScope {
                machine,
                start,
                end,
            })
            .collect(),
        facts: form.facts()?,
    };
    form.send(routes::AccountScopes, body, "No machine was settled")
        .await?;
    form.back()
}

pub async fn check(form: Submitted) -> Result<Redirect> {
    each(
        form,
        routes::MarkScope::new,
        "Not every machine was checked",
    )
    .await
}

pub async fn release(form: Submitted) -> Result<Redirect> {
    each(
        form,
        routes::ReleaseScope::new,
        "Not every machine was released",
    )
    .await
}

async fn each<E>(form: Submitted, route: fn(MachineId) -> E, what: &str) -> Result<Redirect>
where
    E: Endpoint<Request = RecoveryFacts>,
{
    let mut refused = Vec::new();
    for machine in form.fields.each::<MachineId>("machine")? {
        let facts = form.facts()?;
        let sent = form.send_part(machine.as_str(), route(machine), RecoveryFacts { facts });
        refused.extend(sent.await.err().map(|failure| (machine, failure)));
    }
    form.ended(refused, what).await
}

pub async fn exit(form: Submitted) -> Result<Redirect> {
    let facts = form.facts()?;
    form.send(
        routes::ExitRecovery,
        RecoveryFacts { facts },
        "Recovery has not ended",
    )
    .await?;
    form.back()
}
