//! Recovery mode: its entry and exit, and each machine's way out.

use std::collections::BTreeMap;

use bronzeward_api::Timestamp;
use bronzeward_api::bodies::common::Facts;
use bronzeward_api::bodies::machine::ScopeState as WireScope;
use bronzeward_api::bodies::recovery::{
    MachineScope, Recovery, RecoveryEntry as WireEntry, RecoveryExit as WireExit, RecoveryMode,
    ScopeChange, ScopeLack, ScopeStep, ScopesAccounted, ServedBackup,
};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::{Missing, ScopeState};
use bronzeward_core::recovery::{EntryRequest, Installation, RestoredBackup};
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::store::{Decided, RecoveryEntry, RecoveryExit};
use bronzeward_engine::recovery::status::{Lack, ScopeStatus, Status, status};
use bronzeward_engine::recovery::{AccountedScope, ScopeChanged, ScopeInput, ScopesInput, Settle};
use bronzeward_engine::request::Rendered;
use bronzeward_engine::world::World;
use bronzeward_words::id::MachineId;

use super::wire;
use crate::app::App;
use crate::call::{Call, closing};
use crate::handlers::{machine, served};
use crate::reply::{Handled, Reply, ok};

served! {
    EnterRecovery => enter,
    ExitRecovery => leave,
    AccountScopes => account,
    MarkScope => mark,
    ReleaseScope => release,
    ReadRecovery => read,
}

/// None in a process without the block `execution`, which is not told these lengths.
fn settle<W: World>(app: &App<W>) -> Option<Settle> {
    let longest = i64::try_from(app.served.max_transport_deadline_seconds);
    app.served.settle_floor.map(|floor| Settle {
        floor,
        longest_transport: Span::seconds(longest.unwrap_or(i64::MAX / 1_000_000)),
    })
}

fn entry(entry: &RecoveryEntry) -> WireEntry {
    let RecoveryEntry { request, decided } = entry;
    let restored = request.restored.iter().map(|backup| ServedBackup {
        family: backup.family,
        backup: backup.backup.clone(),
        taken_at: wire::time(backup.taken_at),
    });
    WireEntry {
        epoch: decided.epoch,
        by: wire::acting(decided.by),
        at: wire::time(decided.at),
        reason: request.reason.clone(),
        stopped_at: wire::time(request.stopped_at),
        restored: restored.collect(),
    }
}

fn exit(exit: &RecoveryExit) -> WireExit {
    WireExit {
        by: wire::acting(exit.decided.by),
        at: wire::time(exit.decided.at),
        act: exit.decided.act,
        facts: Facts(exit.facts.clone()),
    }
}

fn missing(missing: &[Missing]) -> Vec<String> {
    let words = missing.iter().map(|one| match one {
        Missing::Observation(id) => format!("observation {id}"),
        Missing::Identity => "identity".to_owned(),
        Missing::TalosAccess => "talos-access".to_owned(),
        Missing::Dependency(id) => format!("dependency {id}"),
    });
    words.collect()
}

fn lack(lack: &Lack) -> ScopeLack {
    let mut wire = ScopeLack {
        next: ScopeStep::Release,
        start: None,
        end: None,
        not_before: None,
        operation: None,
        missing: None,
    };
    match lack {
        Lack::Accounting {
            readings,
            not_before,
        } => {
            wire.next = ScopeStep::Account;
            wire.start = readings.map(|readings| readings.start);
            wire.end = readings.map(|readings| readings.end);
            wire.not_before = not_before.map(wire::time);
        }
        Lack::Operation(operation) => {
            wire.next = ScopeStep::EndOperation;
            wire.operation = Some(*operation);
        }
        Lack::Mark(found) => {
            wire.next = ScopeStep::Mark;
            wire.missing = (!found.is_empty()).then(|| missing(found));
        }
        Lack::Release => {}
    }
    wire
}

fn body(status: &Status) -> Recovery {
    let mut scopes: BTreeMap<WireScope, u64> = BTreeMap::new();
    for scope in &status.scopes {
        *scopes.entry(machine::scope(&scope.state)).or_default() += 1;
    }
    let machines = status.scopes.iter().map(|scope| MachineScope {
        machine: scope.machine,
        state: machine::scope(&scope.state),
        lacks: scope.lacks.as_ref().map(lack),
    });
    Recovery {
        mode: match status.installation.recovery_mode {
            true => RecoveryMode::Recovery,
            false => RecoveryMode::Normal,
        },
        epoch: status.installation.epoch,
        entered_at: status
            .entry
            .as_ref()
            .map(|entry| wire::time(entry.decided.at)),
        entry: status.entry.as_ref().map(entry),
        exit: status.exit.as_ref().map(exit),
        scopes,
        machines: machines.collect(),
    }
}

/// The state right after an entry or an exit, which the act's own transaction answers.
fn after(
    decided: &Decided,
    recovery_mode: bool,
    entry: Option<RecoveryEntry>,
    exit: Option<RecoveryExit>,
    scopes: &[(MachineId, ScopeState)],
) -> Recovery {
    let scopes = scopes.iter().map(|(machine, state)| ScopeStatus {
        machine: *machine,
        state: *state,
        lacks: None,
    });
    let status = Status {
        installation: Installation {
            epoch: decided.epoch,
            recovery_mode,
        },
        entry,
        exit,
        scopes: scopes.collect(),
    };
    body(&status)
}

async fn read<W: World>(call: Call<'_, W, routes::ReadRecovery>) -> Handled<routes::ReadRecovery> {
    let (mut snapshot, read) = call.read().await?;
    let installation = Installation {
        epoch: read.epoch,
        recovery_mode: read.recovery_mode,
    };
    let found = status(&mut snapshot, installation, settle(call.app)).await;
    Ok(ok(&body(&closing(snapshot, found).await?)))
}

fn time(at: &Timestamp, path: impl Into<String>) -> Result<DbTime, Problem> {
    DbTime::parse_rfc3339(&at.0).map_err(|_| {
        Problem::invalid_request("A time is not written as RFC 3339 has it.")
            .naming("path", path.into())
            .naming("rule", "time-form")
    })
}

async fn enter<W: World>(
    mut call: Call<'_, W, routes::EnterRecovery>,
) -> Handled<routes::EnterRecovery> {
    let write = call.write().await?;
    let sent = &write.body;
    let restored = sent.restored.iter().enumerate().map(|(place, backup)| {
        Ok::<_, Problem>(RestoredBackup {
            family: backup.family,
            backup: backup.backup.as_str().to_owned(),
            taken_at: time(&backup.taken_at, format!("/restored/{place}/takenAt"))?,
        })
    });
    let request = EntryRequest {
        restored: restored.collect::<Result<_, _>>()?,
        stopped_at: time(&sent.stopped_at, "/stoppedAt")?,
        reason: sent.reason.as_str().to_owned(),
    };
    let reply = call.reply();
    let answer = call
        .requests()
        .enter_recovery(&write.admitted, &request, |entered| {
            let entry = RecoveryEntry {
                request: entered.entry.clone(),
                decided: entered.decided.clone(),
            };
            let body = after(&entered.decided, true, Some(entry), None, &entered.scopes);
            reply.at(routes::ReadRecovery, Ok(body))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn leave<W: World>(
    mut call: Call<'_, W, routes::ExitRecovery>,
) -> Handled<routes::ExitRecovery> {
    let write = call.write().await?;
    let reply = call.reply();
    let answer = call
        .requests()
        .exit_recovery(&write.admitted, &write.body.facts.0, |exited| {
            let exit = RecoveryExit {
                facts: exited.facts.clone(),
                decided: exited.decided.clone(),
            };
            let entry = exited.entry.clone();
            let body = after(&exited.decided, false, entry, Some(exit), &exited.scopes);
            reply.with(Ok(body))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn account<W: World>(
    mut call: Call<'_, W, routes::AccountScopes>,
) -> Handled<routes::AccountScopes> {
    let write = call.write().await?;
    let scopes = write.body.scopes.iter().map(|scope| {
        let readings = AccountedScope {
            start: scope.start,
            end: scope.end,
        };
        (scope.machine, readings)
    });
    let input = ScopesInput {
        scopes: scopes.collect(),
        facts: write.body.facts.0.clone(),
    };
    let reply = call.reply();
    let answer = call
        .requests()
        .account_scopes(&write.admitted, &input, settle(call.app), |accounted| {
            let scopes = accounted.scopes.iter().map(|(of, state)| MachineScope {
                machine: *of,
                state: machine::scope(state),
                lacks: None,
            });
            let body = ScopesAccounted {
                act: accounted.act,
                scopes: scopes.collect(),
            };
            reply.with(Ok(body))
        })
        .await?;
    Ok(call.answer(answer))
}

fn changed<E: Endpoint<Answer = ScopeChange>>(
    reply: Reply<E>,
) -> impl Fn(&ScopeChanged) -> Rendered + Clone {
    move |changed| {
        let body = machine::entry(&changed.entry).map(|entry| ScopeChange {
            machine: changed.machine,
            from: machine::scope(&changed.from),
            to: machine::scope(&changed.to),
            observation: changed.observation,
            missing: missing(&changed.missing),
            entry,
        });
        reply.with(body)
    }
}

async fn mark<W: World>(mut call: Call<'_, W, routes::MarkScope>) -> Handled<routes::MarkScope> {
    let machine = call.at.machine;
    let write = call.write().await?;
    let facts = write.body.facts.0.clone();
    let input = ScopeInput { machine, facts };
    let reply = call.reply();
    let answer = call
        .app
        .recoverer
        .mark_scope(&write.admitted, &input, changed(reply))
        .await?;
    Ok(call.answer(answer))
}

async fn release<W: World>(
    mut call: Call<'_, W, routes::ReleaseScope>,
) -> Handled<routes::ReleaseScope> {
    let machine = call.at.machine;
    let write = call.write().await?;
    let facts = write.body.facts.0.clone();
    let input = ScopeInput { machine, facts };
    let reply = call.reply();
    let answer = call
        .requests()
        .release_scope(&write.admitted, &input, changed(reply))
        .await?;
    Ok(call.answer(answer))
}
