//! Machines.

use bronzeward_client::api::bodies::machine::{
    CreateMachine, DecommissionMachine, Freeze, Machine, ReplaceMachineName, ReplaceTalosEndpoint,
    Unfreeze,
};
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_client::wording;
use bronzeward_words::Platform;
use clap::{ArgGroup, Args, Subcommand};

use super::common::{Confirmation, Listing, OneMachine, Reason, SomeMachines, rows};
use super::history::{readings, timeline};
use super::shell;
use crate::failure::{Done, Refusals, What};
use crate::planning::behind;
use crate::reach::reach;
use crate::session::{Got, Session, name};
use crate::value::{self, joined};

reach! {
    "machine list": ListMachines;
    "machine show": ReadMachine;
    "machine add": CreateMachine;
    "machine move": ReplaceTalosEndpoint;
    "machine rename": ReplaceMachineName;
    "machine timeline": ReadTimeline;
    "machine readings": ListObservations;
    "machine freeze": FreezeMachine;
    "machine unfreeze": UnfreezeMachine;
    "machine decommission": DecommissionMachine;
}

#[derive(Subcommand)]
pub enum Command {
    /// List the machines, with what is wanted, applied and seen
    List(List),
    /// Show a machine
    Show(OneMachine),
    /// Record one machine; `cluster add` finds them by itself
    Add(Add),
    /// Record a machine's new address
    Move {
        #[command(flatten)]
        machine: OneMachine,
        /// An IP address, with a port if that is not 50000
        address: String,
        /// Whether it is dialled itself, or through the control planes; by default as before
        #[arg(long, value_name = "BOOL")]
        direct: Option<bool>,
        #[command(flatten)]
        note: Note,
    },
    /// Give a machine another name in Bronzeward
    Rename {
        #[command(flatten)]
        machine: OneMachine,
        /// The new name
        name: String,
        #[command(flatten)]
        note: Note,
    },
    /// Show what happened to a machine, oldest first
    Timeline {
        #[command(flatten)]
        machine: OneMachine,
        /// Newest first
        #[arg(long)]
        newest: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show what a machine answered when it was read, newest first
    Readings {
        #[command(flatten)]
        machine: OneMachine,
        #[command(flatten)]
        listing: Listing,
    },
    /// Send no change to these machines; their workloads run on
    Freeze {
        #[command(flatten)]
        machines: SomeMachines,
        #[command(flatten)]
        note: Note,
    },
    /// Let changes reach these machines again
    Unfreeze {
        #[command(flatten)]
        machines: SomeMachines,
        #[command(flatten)]
        reason: Reason,
    },
    /// Write off a machine that is gone for good
    Decommission(Decommission),
}

#[derive(Args)]
pub struct Note {
    /// Why, for the record
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        let noted = |note: Note| value::optional("--reason", note.reason.as_deref());
        match self {
            Self::List(list) => list.run(s),
            Self::Show(machine) => {
                super::why::show(s, &s.read(routes::ReadMachine::new(machine.find(s)?.id))?)
            }
            Self::Add(add) => add.run(s),
            Self::Move {
                machine,
                address,
                direct,
                note,
            } => {
                let body = ReplaceTalosEndpoint {
                    talos_endpoint: value::text("The address", &address)?,
                    reason: noted(note)?,
                    direct,
                };
                let moved = s.write(
                    routes::ReplaceTalosEndpoint::new(machine.find(s)?.id),
                    &body,
                )?;
                s.out.done(
                    &moved.raw,
                    format!(
                        "{} is now at {}. Plans keep the address that they were made for.",
                        name(&moved),
                        moved.talos_endpoint
                    ),
                );
                Ok(())
            }
            Self::Rename {
                machine,
                name,
                note,
            } => {
                let body = ReplaceMachineName {
                    name: value::text("The name", &name)?,
                    reason: noted(note)?,
                };
                let renamed =
                    s.write(routes::ReplaceMachineName::new(machine.find(s)?.id), &body)?;
                s.out.done(
                    &renamed.raw,
                    format!("It is now called {name}. Its host name stays."),
                );
                Ok(())
            }
            Self::Timeline {
                machine,
                newest,
                listing,
            } => timeline(s, &machine.find(s)?.body, newest, &listing),
            Self::Readings { machine, listing } => readings(s, &machine.find(s)?.body, &listing),
            Self::Freeze { machines, note } => {
                let body = Freeze {
                    reason: noted(note)?,
                };
                each(s, &machines.find(s, |one| !one.frozen)?, "frozen", |one| {
                    Ok(s.write(routes::FreezeMachine::new(one.id), &body)?.raw)
                })
            }
            Self::Unfreeze { machines, reason } => {
                let machines = machines.find(s, |one| one.frozen)?;
                let body = Unfreeze {
                    reason: reason.given(s)?,
                };
                if !machines.is_empty() {
                    s.confirm(format!(
                        "Approved plans go on at once. Unfreeze {}?",
                        joined(machines.iter().map(|one| name(one)))
                    ))?;
                }
                each(s, &machines, "unfrozen", |one| {
                    Ok(s.write(routes::UnfreezeMachine::new(one.id), &body)?.raw)
                })
            }
            Self::Decommission(decommission) => decommission.run(s),
        }
    }
}

fn each(
    s: &Session,
    machines: &[Got<Machine>],
    done: &str,
    write: impl Fn(&Machine) -> Done<serde_json::Value>,
) -> Done {
    let (mut answers, mut refusals) = (Vec::new(), Refusals::default());
    for machine in machines {
        if let Some(answer) =
            refusals.keep(write(machine).what(format!("{} was not {done}", name(machine))))?
        {
            s.out
                .say(format!("Changes to {} are {done}.", name(machine)));
            answers.push(answer);
        }
    }
    if !s.out.items(&answers) && machines.is_empty() {
        s.out.note("No machine needs that.");
    }
    refusals.end(&s.out)
}

pub fn state(s: &Session, machine: &Machine) -> Done<&'static str> {
    if s.decommissioned(machine) {
        return Ok("decommissioned");
    }
    Ok(wording::machine_state(&Machine {
        pending_convergence: behind(s, machine)?,
        ..machine.clone()
    }))
}

#[derive(Args)]
pub struct List {
    /// Only those whose state has these words, as frozen
    #[arg(long, value_name = "WORDS")]
    state: Option<String>,
    /// Only those that have not answered since this time, as 1h
    #[arg(long, value_name = "TIME", value_parser = value::moment)]
    not_read_since: Option<Timestamp>,
    #[command(flatten)]
    listing: Listing,
}

impl List {
    fn run(self, s: &Session) -> Done {
        let (cluster, since) = (
            s.within()?,
            self.not_read_since.map(|time| time.0).unwrap_or_default(),
        );
        self.listing.show(
            s,
            "machines",
            &[
                "NAME", "CLUSTER", "STATE", "ADDRESS", "WANTED", "APPLIED", "SEEN",
            ],
            &|| {
                let mut all = s.list(
                    routes::ListMachines,
                    &[("cluster", &cluster), ("notReadSince", &since)],
                )?;
                all.sort_by_key(|one| (s.called(one.cluster), name(one)));
                let mut rows = rows(all, |one| {
                    Ok(vec![
                        name(one),
                        s.called(one.cluster),
                        state(s, one)?.into(),
                        one.talos_endpoint.clone(),
                        joined(one.desired.map(|release| s.out.id(release))),
                        joined(one.applied.iter().map(|applied| s.out.id(applied.release))),
                        one.last_read_at
                            .as_ref()
                            .map_or("never".into(), value::relative),
                    ])
                })?;
                rows.retain(|(_, cells)| {
                    self.state
                        .as_ref()
                        .is_none_or(|words| cells[2].contains(words))
                });
                Ok(rows)
            },
        )
    }
}

#[derive(Args)]
#[command(group(ArgGroup::new("identity").required(true)))]
pub struct Add {
    /// An IP address, with a port if that is not 50000
    address: String,
    /// Its SMBIOS UUID, from `talosctl get systeminformation`
    #[arg(long, group = "identity")]
    uuid: Option<String>,
    /// Only where it has no UUID: its id from `talosctl get identities`
    #[arg(long, group = "identity", value_name = "ID")]
    node_id: Option<String>,
    /// What to call it; by default its host name
    #[arg(long)]
    name: Option<String>,
    /// Where it runs
    #[arg(long, default_value = "metal", value_parser = value::word::<Platform>(Platform::WORDS))]
    platform: Platform,
    /// Its serial number
    #[arg(long)]
    serial: Option<String>,
    /// Whether it is dialled itself; by default it is, unless its cluster has --via
    #[arg(long, value_name = "BOOL")]
    direct: Option<bool>,
}

impl Add {
    fn run(self, s: &Session) -> Done {
        let made = s.write(
            routes::CreateMachine,
            &CreateMachine {
                name: value::optional("--name", self.name.as_deref())?,
                smbios_uuid: value::optional("--uuid", self.uuid.as_deref())?,
                talos_node_id: value::optional("--node-id", self.node_id.as_deref())?,
                serial: value::optional("--serial", self.serial.as_deref())?,
                platform: self.platform,
                talos_endpoint: value::text("The address", &self.address)?,
                direct: self.direct,
                cluster: s.cluster()?.id,
            },
        )?;
        s.out
            .done(&made.raw, format!("{} is recorded.", name(&made)));
        s.out.next(format!(
            "bronzectl import start {} --review{}",
            name(&made),
            s.naming(made.cluster)
        ));
        Ok(())
    }
}

#[derive(Args)]
pub struct Decommission {
    #[command(flatten)]
    machine: OneMachine,
    /// The machine that takes its place; a draft gives it the same fragments and profiles
    #[arg(long, value_name = "MACHINE", add = shell::machines())]
    replaced_by: Option<String>,
    #[command(flatten)]
    reason: Reason,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl Decommission {
    fn run(self, s: &Session) -> Done {
        let machine = self.machine.find(s)?;
        let replaced_by = self
            .replaced_by
            .map(|given| s.machine(&given))
            .transpose()?
            .map(|one| one.id);
        let body = DecommissionMachine {
            reason: self.reason.given(s)?,
            replaced_by,
        };
        self.confirmation.of(
            s,
            &name(&machine),
            "Nothing is ever sent to this machine again. That cannot be undone.",
        )?;
        let done = s.write(routes::DecommissionMachine::new(machine.id), &body)?;
        s.out.done(
            &done.raw,
            format!("{} is decommissioned. Its records stay.", name(&machine)),
        );
        if let Some((draft, successor)) = done.draft.zip(replaced_by) {
            s.out.next(format!(
                "bronzectl draft use {} && bronzectl import start {} --review",
                s.out.id(draft),
                s.called(successor)
            ));
        }
        Ok(())
    }
}
