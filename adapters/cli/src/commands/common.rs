//! Arguments that several commands have.

use std::time::Duration;

use bronzeward_client::api::bodies::common::Facts;
use bronzeward_client::api::bodies::head::TakenSecret;
use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::{Text, form};
use bronzeward_client::wording;
use clap::Args;
use serde_json::Value;

use super::shell;
use crate::failure::{Done, Exit, Failure};
use crate::session::{Got, Session};
use crate::value;

pub const NEWEST: (&str, &str) = ("order", "newest");

/// Each item's body, and its cells.
pub type Rows = Vec<(Value, Vec<String>)>;

pub fn rows<T>(items: Vec<Got<T>>, cells: impl Fn(&T) -> Done<Vec<String>>) -> Done<Rows> {
    items
        .into_iter()
        .map(|item| Ok((item.raw, cells(&item.body)?)))
        .collect()
}

#[derive(Args)]
pub struct Listing {
    /// Show at most so many
    #[arg(long, value_name = "N")]
    pub limit: Option<usize>,
    /// Go on, and show what changes
    #[arg(long, short, visible_alias = "follow")]
    pub watch: bool,
}

impl Listing {
    /// How many of the newest items are read. A whole history is not read every second.
    pub fn bound(&self) -> Option<usize> {
        self.limit.or(self.watch.then_some(500))
    }

    /// `what` names the items, for a list without any.
    pub fn show(
        &self,
        s: &Session,
        what: &str,
        heads: &[&str],
        read: &dyn Fn() -> Done<Rows>,
    ) -> Done {
        let bounded = || -> Done<Rows> {
            Ok(read()?
                .into_iter()
                .take(self.limit.unwrap_or(usize::MAX))
                .collect())
        };
        let whole = |rows: &Rows| match s.out.items(rows.iter().map(|(raw, _)| raw)) {
            true => {}
            false if rows.is_empty() => s.out.note(format!("No {what}.")),
            false => s
                .out
                .table(heads, rows.iter().map(|(_, cells)| cells.clone()).collect()),
        };
        let mut shown = bounded()?;
        whole(&shown);
        while self.watch && crate::out::UNWRITTEN.get().is_none() {
            std::thread::sleep(Duration::from_secs(1));
            let now = match bounded() {
                Err(failure) if failure.exit == Exit::NoAnswer => {
                    s.out.note(&failure.why);
                    continue;
                }
                now => now?,
            };
            let terminal = console::Term::stdout();
            if s.out.on_terminal()
                && now != shown
                && now.len() < terminal.size().0.into()
                && terminal.clear_screen().is_ok()
            {
                whole(&now);
            } else {
                for (raw, cells) in now
                    .iter()
                    .filter(|(raw, _)| shown.iter().all(|(before, _)| before != raw))
                {
                    if !s.out.data(raw) {
                        s.out.line(cells.join("  "));
                    }
                }
            }
            shown = now;
        }
        Ok(())
    }
}

#[derive(Args)]
pub struct OneMachine {
    /// Its name, its address or the start of its identifier
    #[arg(add = shell::machines())]
    machine: String,
}

impl OneMachine {
    pub fn find(&self, s: &Session) -> Done<Got<Machine>> {
        s.machine(&self.machine)
    }
}

#[derive(Args)]
#[group(required = true, multiple = false)]
pub struct SomeMachines {
    /// Names, addresses or starts of identifiers
    #[arg(add = shell::machines(), value_name = "MACHINE")]
    pub machines: Vec<String>,
    /// Every machine that needs it
    #[arg(long)]
    pub all: bool,
}

impl SomeMachines {
    pub fn named(&self, s: &Session) -> Done<Vec<Got<Machine>>> {
        self.machines.iter().map(|given| s.machine(given)).collect()
    }

    /// Those that are named, or those of the cluster that `need` it.
    pub fn find(
        &self,
        s: &Session,
        need: impl Fn(&Got<Machine>) -> bool,
    ) -> Done<Vec<Got<Machine>>> {
        match self.all {
            true => Ok(s
                .machines(s.cluster()?.id)?
                .into_iter()
                .filter(need)
                .collect()),
            false => self.named(s),
        }
    }
}

#[derive(Args)]
pub struct Record {
    /// Its identifier, or the start of it
    pub id: String,
}

#[derive(Args)]
pub struct Reason {
    /// Why, for the record; asked for on a terminal
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
}

impl Reason {
    pub fn given(&self, s: &Session) -> Done<Text<form::Reason>> {
        match &self.reason {
            Some(reason) => value::reason(reason),
            None if s.attended() => value::reason(&s.typed("Why? It goes into the record:")?),
            None => Err(Failure::usage("The record needs a reason.")
                .next("Run it again with --reason TEXT")),
        }
    }
}

#[derive(Args)]
pub struct Confirmation {
    /// The name that would be asked for on a terminal
    #[arg(long, value_name = "NAME")]
    confirm: Option<String>,
}

impl Confirmation {
    pub fn of(&self, s: &Session, name: &str, consequence: &str) -> Done {
        s.confirm_name(consequence, name, self.confirm.as_deref())
    }
}

#[derive(Args)]
pub struct Stated {
    /// Something that you state for the record, as explanation="it was rebooted"
    #[arg(long, value_name = "KEY=VALUE", value_parser = pair)]
    fact: Vec<(String, String)>,
}

impl Stated {
    pub fn facts(&self) -> Facts {
        Facts(self.fact.iter().cloned().collect())
    }
}

fn pair(given: &str) -> Result<(String, String), &'static str> {
    let (key, value) = given.split_once('=').ok_or("write it as KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}

#[derive(Args)]
pub struct Secrets {
    /// Move the value at this place to OpenBao, as machine/files/0/content
    #[arg(long, value_name = "PLACE", value_parser = crate::value::place)]
    pub secret: Vec<String>,
    /// Keep the value at this place, although it looks like a secret
    #[arg(long, value_name = "PLACE", value_parser = crate::value::place)]
    pub not_secret: Vec<String>,
}

pub fn taken(secret: &TakenSecret) -> String {
    format!("{} ({})", secret.path, wording::secret_reason(secret.why))
}
