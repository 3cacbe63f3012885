//! The database and the power check, as a steward calls them.

use bronzeward_apps::ports::{Books, Fault, HostSeen, KnownHost, Ledger, Outcome, PowerCheck};
use bronzeward_custody::{Custody, Standing};
use bronzeward_words::apps::AppSettings;
use bronzeward_words::id::InstructionId;

use super::{Port, away};
use crate::machine::Power;
use crate::trace::note;

impl Ledger for Port {
    async fn books(&self) -> Result<Option<Books>, Fault> {
        (self.fallible("books", |world| {
            Ok(Some(world.databases[self.home].books()))
        }))
        .await
    }

    async fn is_open(&self, id: InstructionId) -> Result<bool, Fault> {
        self.fallible("is_open", |world| {
            let mut open = world.databases[self.home].open.iter();
            Ok(open.any(|instruction| instruction.id == id))
        })
        .await
    }

    async fn settle(&self, id: InstructionId, outcome: Outcome) -> Result<(), Fault> {
        self.fallible("settle", |world| {
            if let Some(settled) = world.databases[self.home].settle(id, &outcome) {
                note!(
                    world,
                    world.actors[self.actor].name,
                    "settles {id}: {outcome:?}"
                );
                world.judge_settled(self.home, &settled, &outcome);
            }
            Ok(())
        })
        .await
    }

    async fn copy(&self, custody: &Custody, _: Option<&AppSettings>) -> Result<(), Fault> {
        self.fallible("copy", |world| {
            if let Some(written) = world.judge_copied(custody) {
                world.databases[self.home].copy(written);
            }
            Ok(())
        })
        .await
    }

    async fn see_hosts(&self, hosts: &[HostSeen]) -> Result<(), Fault> {
        self.fallible("see_hosts", |world| {
            let lost = hosts.iter().filter(|seen| seen.lost_at.is_some());
            (world.databases[self.home].lost).extend(lost.map(|seen| seen.host));
            Ok(())
        })
        .await
    }

    async fn alert(&self, standing: &[Standing]) -> Result<(), Fault> {
        self.fallible("alert", |world| {
            world.databases[self.home].alerts = standing.to_vec();
            Ok(())
        })
        .await
    }
}

impl PowerCheck for Port {
    fn program(&self) -> &str {
        "power-check"
    }

    async fn ask(&self, host: &KnownHost) -> Result<String, Fault> {
        self.fallible("the power check", |world| {
            let mut hosts = world.hosts.iter();
            match hosts.find(|one| one.name == host.name).map(|one| one.power) {
                Some(Power::On) => Ok("on".to_owned()),
                Some(Power::Restarting) => Ok("unknown".to_owned()),
                Some(Power::Off) => Ok("off".to_owned()),
                None => away("it knows no such machine"),
            }
        })
        .await
    }
}
