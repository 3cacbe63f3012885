//! The way back after a restore.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_client::api::bodies::machine::ScopeState;
use bronzeward_client::api::bodies::recovery::{
    AccountScopes, AccountedScope, EnterRecovery, MachineScope, Recovery, RecoveryFacts,
    RecoveryMode, RestoredBackup, ScopeStep,
};
use bronzeward_client::api::{Text, Timestamp, routes};
use bronzeward_client::wording::{self, count};
use bronzeward_words::BackupFamily;
use clap::{Args, Subcommand};

use super::common::{Confirmation, Reason, SomeMachines, Stated};
use crate::failure::{Done, Failure, Refusals, What};
use crate::follow;
use crate::reach::reach;
use crate::session::Session;
use crate::value::{self, joined};

reach! {
    "recovery status": ReadRecovery;
    "recovery enter": EnterRecovery;
    "recovery settle": AccountScopes;
    "recovery check": MarkScope;
    "recovery release": ReleaseScope;
    "recovery exit": ExitRecovery;
}

/// What is typed to confirm.
const NAME: &str = "recovery";
const MACHINES_IN_A_REQUEST: usize = 256;

#[derive(Subcommand)]
pub enum Command {
    /// Show what each machine still lacks
    Status,
    /// Step 1: say what was restored, to a server that runs with --recovery-start
    Enter(Enter),
    /// Step 2: state that no request from before the restore can still land
    Settle {
        #[command(flatten)]
        step: Step,
        /// Wait until each machine has the readings for it
        #[arg(long)]
        wait: bool,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// Step 3: check that the machines answer, and that OpenBao has what they need
    Check(Step),
    /// Step 4: let changes reach the machines again
    Release(Step),
    /// Step 5: leave recovery, once every machine is released or decommissioned
    Exit {
        #[command(flatten)]
        stated: Stated,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

#[derive(Args)]
pub struct Enter {
    /// What was restored, from which backup, taken when: database=nightly,2026-11-30T03:00Z; also
    /// provider= for OpenBao and credential-store= for token files
    #[arg(long, required = true, value_name = "WHAT=BACKUP,TIME", value_parser = backup)]
    restored: Vec<RestoredBackup>,
    /// When the last server from before had stopped; if in doubt, `now`
    #[arg(long, value_name = "TIME", value_parser = value::moment)]
    stopped_at: Timestamp,
    #[command(flatten)]
    reason: Reason,
    #[command(flatten)]
    confirmation: Confirmation,
}

fn backup(given: &str) -> Result<RestoredBackup, &'static str> {
    let form = "write it as database=nightly,2026-11-30T03:00Z";
    let (family, rest) = given.split_once('=').ok_or(form)?;
    let (backup, time) = rest.rsplit_once(',').ok_or(form)?;
    Ok(RestoredBackup {
        family: BackupFamily::parse(family)
            .ok_or("it begins with database=, provider= or credential-store=")?,
        backup: Text::new(backup).ok_or(form)?,
        taken_at: value::moment(time)?,
    })
}

#[derive(Args)]
pub struct Step {
    #[command(flatten)]
    machines: SomeMachines,
    #[command(flatten)]
    stated: Stated,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::Status => {
                let recovery = s.read(routes::ReadRecovery)?;
                if !s.out.data(&recovery.raw) {
                    status(s, &recovery);
                }
            }
            Self::Enter(enter) => {
                let body = EnterRecovery {
                    restored: enter.restored,
                    stopped_at: enter.stopped_at,
                    reason: enter.reason.given(s)?,
                };
                enter.confirmation.of(s, NAME, "Every approval and automation token will stop counting. Make sure that no server from before still runs.")?;
                // The backup may be older than the restore that this context knows.
                s.expect(None);
                let entered = s
                    .write(routes::EnterRecovery, &body)
                    .what("recovery was not entered")?;
                s.expect(Some(entered.epoch.to_string()));
                s.out.done(&entered.raw, "Recovery has begun. Approvals and automation tokens from before count for nothing.");
                s.out.next("bronzectl recovery settle --all --wait");
            }
            Self::Settle {
                step,
                wait,
                confirmation,
            } => step.settle(s, wait, &confirmation)?,
            Self::Check(step) => step.each(s, ScopeStep::Mark)?,
            Self::Release(step) => step.each(s, ScopeStep::Release)?,
            Self::Exit {
                stated,
                confirmation,
            } => {
                confirmation.of(s, NAME, "This ends recovery.")?;
                let left = s
                    .write(
                        routes::ExitRecovery,
                        &RecoveryFacts {
                            facts: stated.facts(),
                        },
                    )
                    .map_err(|failure| match failure.is("conflict") {
                        true => failure.next("bronzectl recovery status"),
                        false => failure,
                    })?;
                s.out.done(
                    &left.raw,
                    "Recovery is over. What is left to do:\n  \
                    1. Start the servers without --recovery-start.\n  \
                    2. Give automation new tokens: bronzeward token rotate\n  \
                    3. Revoke again who was revoked since the backup: bronzectl identity revoke\n  \
                    4. Approve again what is still wanted: bronzectl status",
                );
            }
        }
        Ok(())
    }
}

/// What a machine lacks, and the command for it.
fn lack(s: &Session, scope: &MachineScope) -> (String, Option<String>) {
    let state = wording::recovery_state(scope.state).to_owned();
    let Some(lacks) = &scope.lacks else {
        return (state, None);
    };
    let (text, command) = match (lacks.next, &lacks.not_before) {
        (ScopeStep::Account, _) if lacks.end.is_some() => {
            ("ready to settle".into(), "recovery settle --all".into())
        }
        (ScopeStep::Account, Some(time)) => (
            format!(
                "a request from before may still land; it needs a reading after {}",
                value::time(time)
            ),
            "recovery settle --all --wait".into(),
        ),
        (ScopeStep::Account, _) => (
            "no reading counts yet; if that lasts for minutes, bring it back or decommission it"
                .into(),
            "recovery settle --all --wait".into(),
        ),
        (ScopeStep::EndOperation, _) => {
            let operation = lacks
                .operation
                .and_then(|operation| s.read(routes::ReadOperation { operation }).ok());
            let sent = operation.is_none_or(|one| one.attempts.iter().flatten().next().is_some());
            (
                "a change was under way and has not ended".into(),
                format!(
                    "operation {} {}",
                    if sent { "wait" } else { "close" },
                    joined(lacks.operation)
                ),
            )
        }
        (ScopeStep::Mark, _) if lacks.missing.as_ref().is_none_or(Vec::is_empty) => (
            "settled, ready to check".into(),
            "recovery check --all".into(),
        ),
        (ScopeStep::Mark, _) => (
            missing(state, lacks.missing.as_deref().unwrap_or_default()),
            "recovery check --all".into(),
        ),
        (ScopeStep::Release, _) => (state, "recovery release --all".into()),
    };
    (text, Some(format!("bronzectl {command}")))
}

fn missing(state: String, missing: &[String]) -> String {
    let words = |word: &String| match word.split_once(' ').unwrap_or((word, "")) {
        ("observation", _) => "an answer of the machine".to_owned(),
        ("identity", _) => "the recorded machine at its address".to_owned(),
        ("talos-access", _) => "the cluster's talosconfig in OpenBao".to_owned(),
        ("dependency", id) => format!("a key in OpenBao (bronzectl dependency show {id})"),
        _ => word.clone(),
    };
    match missing.is_empty() {
        true => state,
        false => format!("{state}: {}", joined(missing.iter().map(words))),
    }
}

fn status(s: &Session, recovery: &Recovery) {
    if recovery.mode == RecoveryMode::Normal {
        return s.out.say("Bronzeward is not in recovery.");
    }
    let (mut groups, mut commands) = (BTreeMap::<_, Vec<_>>::new(), BTreeSet::new());
    for scope in &recovery.machines {
        let (text, command) = lack(s, scope);
        groups
            .entry((scope.state, text))
            .or_default()
            .push(s.called(scope.machine));
        commands.extend(command);
    }
    for ((_, text), mut machines) in groups {
        machines.sort();
        s.out.say(format!(
            "{}: {text}\n  {}",
            count(machines.len(), "machine"),
            joined(&machines)
        ));
    }
    if commands.is_empty() {
        commands.insert("bronzectl recovery exit".to_owned());
    }
    commands.iter().for_each(|command| s.out.next(command));
}

impl Step {
    /// The named machines, or those of every cluster for which `step` comes next.
    fn due(&self, s: &Session, step: ScopeStep) -> Done<Vec<MachineScope>> {
        let (recovery, named) = (s.read(routes::ReadRecovery)?.body, self.machines.named(s)?);
        if recovery.mode == RecoveryMode::Normal {
            return Err(Failure::new("Bronzeward is not in recovery.")
                .next("bronzectl recovery enter --help"));
        }
        let due = |scope: &MachineScope| {
            self.machines.all && scope.lacks.as_ref().is_some_and(|lacks| lacks.next == step)
        };
        Ok(recovery
            .machines
            .into_iter()
            .filter(|scope| due(scope) || named.iter().any(|one| one.id == scope.machine))
            .collect())
    }

    fn settle(&self, s: &Session, wait: bool, confirmation: &Confirmation) -> Done {
        let readings = |scope: &MachineScope| {
            scope.lacks.as_ref().and_then(|lacks| {
                Some(AccountedScope {
                    machine: scope.machine,
                    start: lacks.start?,
                    end: lacks.end?,
                })
            })
        };
        let mut told = BTreeSet::new();
        let (due, early) = follow::until(s, "bronzectl recovery status", || {
            let due = self.due(s, ScopeStep::Account)?;
            let early = due.iter().filter(|scope| {
                scope.state == ScopeState::PreRestoreUnaccounted && readings(scope).is_none()
            });
            let early: BTreeSet<_> = early.map(|scope| s.called(scope.machine)).collect();
            if wait && !early.is_empty() && early != told {
                let floor = s.read(routes::ReadServer)?.settle_floor_seconds;
                s.out.note(format!(
                    "Waiting for two readings, {floor} s apart, of {}",
                    joined(&early)
                ));
                told.clone_from(&early);
            }
            Ok((!wait || early.is_empty()).then_some((due, early)))
        })?;
        let ready: Vec<_> = due.iter().filter_map(readings).collect();
        if !ready.is_empty() {
            confirmation.of(
                s,
                NAME,
                &format!(
                    "You state that no request from before the restore can still land on {}.",
                    count(ready.len(), "machine")
                ),
            )?;
        }
        let mut refusals = Refusals::default();
        for scopes in ready.chunks(MACHINES_IN_A_REQUEST) {
            let body = AccountScopes {
                scopes: scopes.to_vec(),
                facts: self.stated.facts(),
            };
            refusals.keep(
                s.write(routes::AccountScopes, &body)
                    .what("the machines were not settled"),
            )?;
        }
        if !early.is_empty() {
            refusals.keep::<()>(Err(Failure::new(format!(
                "The readings are not there yet for {}.",
                joined(early)
            ))
            .what("not every machine was settled")
            .next("bronzectl recovery settle --all --wait")))?;
        }
        Command::Status.run(s)?;
        refusals.end(&s.out)
    }

    /// Checks or releases.
    fn each(&self, s: &Session, step: ScopeStep) -> Done {
        let due = self.due(s, step)?;
        let nothing_due = due.is_empty();
        if step == ScopeStep::Release && !nothing_due {
            s.confirm(format!(
                "Let changes reach {} again?",
                count(due.len(), "machine")
            ))?;
        }
        let (body, mut refusals) = (
            RecoveryFacts {
                facts: self.stated.facts(),
            },
            Refusals::default(),
        );
        for MachineScope { machine, .. } in due {
            let changed = match step {
                ScopeStep::Release => s.write(routes::ReleaseScope { machine }, &body),
                _ => s.write(routes::MarkScope { machine }, &body),
            };
            let passed = changed.and_then(|change| match change.to {
                ScopeState::Ready | ScopeState::Released => Ok(()),
                state => Err(Failure::new(missing(
                    wording::recovery_state(state).into(),
                    &change.missing,
                ))
                .next("Mend that, and check again.")),
            });
            refusals.keep(passed.what(format!("{} cannot be released yet", s.called(machine))))?;
        }
        let earlier: &[_] = match step {
            ScopeStep::Release => &[ScopeStep::Account, ScopeStep::Mark],
            _ => &[ScopeStep::Account],
        };
        for step in earlier.iter().filter(|_| nothing_due) {
            if !self.due(s, *step)?.is_empty() {
                return Err(Failure::new("No machine has come as far as this step.")
                    .next("bronzectl recovery status"));
            }
        }
        Command::Status.run(s)?;
        refusals.end(&s.out)
    }
}
