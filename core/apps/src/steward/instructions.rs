//! Carrying what people asked for into the custodies, each app's in the order of asking.

use std::collections::BTreeSet;

use bronzeward_custody::{Custody, MoveAsked, NewApp, Stay, Step, keys};
use bronzeward_words::apps::{AppRefusal, AppSettings};
use bronzeward_words::id::{AppId, AppSettingsId, HostId};
use bronzeward_words::rules::{Rule, Rules};

use super::{Steward, StewardWorld};
use crate::ports::{
    Books, Condition, Fault, Instruction, Ledger, Order, Outcome, Refused, Runtime,
};
use crate::{Read, Unchanged, Unread};

fn refused(why: AppRefusal) -> Outcome {
    Err(Refused { why, say: None })
}

impl<W: StewardWorld> Steward<W> {
    pub(super) async fn carry_all(&mut self, books: &Books) {
        let mut held_up = BTreeSet::new();
        for instruction in &books.instructions {
            let app = instruction.order.app();
            if held_up.contains(&app) {
                continue;
            }
            if let Err(fault) = self.carry(books, instruction).await {
                tracing::warn!(instruction = %instruction.id, %fault, "it stays open");
                held_up.insert(app);
            }
        }
    }

    async fn carry(&mut self, books: &Books, instruction: &Instruction) -> Result<(), Fault> {
        let outcome = match (&instruction.order, instruction.order.app()) {
            (Order::Lost { host, apps }, _) => self.report(books, instruction, *host, apps).await?,
            (_, Some(app)) => {
                let Some(outcome) = self.instruct(books, instruction, app).await? else {
                    return Ok(());
                };
                // Who learns that it is done finds it done.
                self.copy(books, app).await?;
                outcome
            }
            (_, None) => return Ok(()),
        };
        self.ledger.settle(instruction.id, outcome).await
    }

    async fn report(
        &mut self,
        books: &Books,
        instruction: &Instruction,
        host: HostId,
        shown: &[AppId],
    ) -> Result<Outcome, Fault> {
        if !self.is_lost(host) {
            if instruction.epoch != books.epoch.id {
                return Ok(refused(AppRefusal::EarlierEpoch));
            }
            let held = |custody: &&Custody| custody.custodian == Some(host);
            let as_shown = (self.readable().filter(held)).all(|held| shown.contains(&held.app));
            if !self.custodies.rules.holds(Rule::StakesAsShown, as_shown) {
                return Ok(refused(AppRefusal::OtherStakes));
            }
            let outcome = self.give_host_up(books, host, Some(instruction.by)).await?;
            if outcome.is_err() {
                return Ok(outcome);
            }
        }
        for app in self.apps.keys().copied().collect::<Vec<_>>() {
            self.lose_hosts(books, app).await?;
            self.copy(books, app).await?;
        }
        Ok(Ok(()))
    }

    /// `None` where another steward has ended it.
    async fn instruct(
        &mut self,
        books: &Books,
        instruction: &Instruction,
        app: AppId,
    ) -> Result<Option<Outcome>, Fault> {
        let id = instruction.id;
        loop {
            let read = match self.custodies.read(app).await {
                Ok(read) => Some(read),
                Err(Unread::Absent) => None,
                Err(Unread::Fault(fault)) => return Err(fault),
                Err(_) => return Ok(Some(refused(AppRefusal::NoCustody))),
            };
            if let Some(read) = &read {
                self.apps.insert(app, Ok(read.clone()));
                if let Some(carried) = read.custody.instruction.filter(|last| last.id == id) {
                    return Ok(Some(carried.refused.map_or(Ok(()), refused)));
                }
            }
            // Asked after the read: while it is open, no later one has taken its place there.
            if !self.ledger.is_open(id).await? {
                return Ok(None);
            }
            let next = match &read {
                Some(Read { custody, .. }) if self.is_own(books, custody) => {
                    match self.decide(books, instruction, custody).await? {
                        Ok(next) => next.carrying(id),
                        Err(why) => custody.refuse(&self.custodies.deciding(), id, why),
                    }
                }
                Some(Read { custody, .. })
                    if custody
                        .enter(&self.custodies.deciding(), &books.epoch)
                        .is_ok() =>
                {
                    return Err(Fault::Away(
                        "its custody is not yet of this epoch".to_owned(),
                    ));
                }
                Some(_) => return Ok(Some(refused(AppRefusal::EarlierEpoch))),
                None => match self.create(books, instruction).await? {
                    Ok(next) => next.carrying(id),
                    Err(why) => return Ok(Some(refused(why))),
                },
            };
            match self.custodies.write(read.as_ref(), next).await {
                Ok(_) | Err(Unchanged::Stale) => {}
                Err(unchanged) => return Err(unchanged.into()),
            }
        }
    }

    /// Nothing that may change refuses it, since there is no custody yet to hold a refusal. An app
    /// whose host is lost meanwhile is stranded.
    async fn create(&self, books: &Books, instruction: &Instruction) -> Result<Step, Fault> {
        let Order::Create {
            app,
            name,
            host,
            settings,
        } = &instruction.order
        else {
            return Ok(Err(AppRefusal::NoCustody));
        };
        let known = books.hosts.get(host);
        let Some(known) = known.filter(|_| instruction.epoch == books.epoch.id) else {
            return Ok(Err(AppRefusal::EarlierEpoch));
        };
        self.write_settings(settings).await?;
        self.write_note(*host, *app).await?;
        let new = NewApp {
            app: *app,
            name: name.clone(),
            stay: Stay {
                id: self.custodies.runtime.mint(),
                host: *host,
                region: known.region.clone(),
            },
            settings: settings.0,
        };
        let with = self.custodies.deciding();
        Ok(Ok(Custody::create(&with, &books.epoch, new)))
    }

    async fn write_settings(
        &self,
        (id, settings): &(AppSettingsId, Box<AppSettings>),
    ) -> Result<(), Fault> {
        let (key, now) = (keys::settings(*id), self.custodies.runtime.now());
        (self.custodies.put(&key, settings, Condition::Absent, now)).await?;
        Ok(())
    }

    async fn decide(
        &self,
        books: &Books,
        instruction: &Instruction,
        custody: &Custody,
    ) -> Result<Step, Fault> {
        if instruction.epoch != books.epoch.id {
            return Ok(Err(AppRefusal::EarlierEpoch));
        }
        let (app, by, with) = (custody.app, instruction.by, || self.custodies.deciding());
        Ok(match &instruction.order {
            Order::Settings { settings, .. } => {
                self.write_settings(settings).await?;
                custody.change_settings(&with(), settings.0)
            }
            &Order::Move {
                id,
                to,
                cutover,
                window_s,
                ..
            } => self.stay_on(books, app, to).await?.and_then(|to| {
                let asked = MoveAsked {
                    id,
                    to,
                    by,
                    cutover,
                    window_s,
                    probe: self.options.probe.clone(),
                };
                custody.begin_move(&with(), &asked)
            }),
            Order::Approve { id, inputs, .. } => custody.approve(&with(), *id, by, inputs),
            Order::Abort { id, reason, .. } => custody.abort(&with(), *id, reason),
            Order::Clear { .. } => custody.clear(&with()),
            Order::Rescue { host, .. } => {
                let stay = self.stay_on(books, app, *host).await?;
                stay.and_then(|stay| custody.rescue(&with(), &stay))
            }
            Order::Delete { .. } => custody.delete(&with()),
            Order::Create { .. } | Order::Lost { .. } => Err(AppRefusal::Kind),
        })
    }
}
