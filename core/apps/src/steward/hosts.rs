//! The steward and the hosts: their cards, their notes, and giving one up.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use bronzeward_custody::{Card, Custody, Moment, PowerOffProof, Standing, Stay, keys};
use bronzeward_words::apps::AppRefusal;
use bronzeward_words::id::{AppId, HostId, PrincipalId};

use super::{Steward, StewardWorld};
use crate::ports::{
    Books, Condition, ControlObjects, Etag, Fault, HostSeen, Ledger, Outcome, PowerCheck, Refused,
    Runtime, whole,
};

#[derive(Default)]
pub(super) struct Hosts {
    cards: BTreeMap<HostId, (Etag, Card)>,
    proofs: BTreeMap<HostId, PowerOffProof>,
    /// What the database was told last.
    told: BTreeMap<HostId, HostSeen>,
    /// The time of the card on which a host was last reminded of an app.
    reminded: BTreeMap<(HostId, AppId), Moment>,
    /// When the power check was last asked unbidden.
    asked: BTreeMap<HostId, Moment>,
}

impl Hosts {
    fn not_lost(&self) -> impl Iterator<Item = &Card> {
        let cards = self.cards.values().map(|(_, card)| card);
        cards.filter(|card| !self.proofs.contains_key(&card.host))
    }

    pub(super) fn troubles(&self) -> impl Iterator<Item = Standing> {
        let troubles = self.not_lost().flat_map(|card| &card.troubles);
        troubles.map(|trouble| Standing {
            app: trouble.app,
            alert: trouble.alert,
            about: String::new(),
            say: trouble.say.clone(),
        })
    }
}

impl<W: StewardWorld> Steward<W> {
    pub(super) async fn read_hosts(&mut self) -> Result<(), Fault> {
        let (custodies, hosts) = (&self.custodies, &mut self.hosts);
        let control = &custodies.control;
        for object in whole(|after| control.list(keys::POWER, after)).await? {
            let host = keys::named(keys::POWER, &object.key);
            if let Some(host) = host.filter(|host| !hosts.proofs.contains_key(host)) {
                let proof = readable(custodies.fetch::<PowerOffProof>(&object.key).await)?;
                let proof = proof.filter(|proof| proof.host() == host);
                hosts.proofs.extend(proof.map(|proof| (host, proof)));
            }
        }
        for object in whole(|after| control.list(keys::HOSTS, after)).await? {
            let same = |host: &HostId| {
                hosts
                    .cards
                    .get(host)
                    .is_some_and(|had| had.0 == object.etag)
            };
            if let Some(host) = keys::named(keys::HOSTS, &object.key).filter(|host| !same(host)) {
                let card = readable(custodies.fetch::<Card>(&object.key).await)?;
                let card = card.filter(|card| card.host == host);
                hosts
                    .cards
                    .extend(card.map(|card| (host, (object.etag, card))));
            }
        }
        self.tell_hosts().await
    }

    async fn tell_hosts(&mut self) -> Result<(), Fault> {
        let hosts = &mut self.hosts;
        let seen = |host: &HostId| HostSeen {
            host: *host,
            card: hosts.cards.get(host).map(|(_, card)| card.clone()),
            lost_at: hosts.proofs.get(host).map(PowerOffProof::at),
        };
        let cardless = hosts
            .proofs
            .keys()
            .filter(|host| !hosts.cards.contains_key(host));
        let all = hosts.cards.keys().chain(cardless).map(seen);
        let news: Vec<_> = all
            .filter(|new| hosts.told.get(&new.host) != Some(new))
            .collect();
        if !news.is_empty() {
            self.ledger.see_hosts(&news).await?;
            hosts
                .told
                .extend(news.into_iter().map(|new| (new.host, new)));
        }
        Ok(())
    }

    /// Whether an app may be sent there now.
    fn takes_apps(&self, host: HostId) -> Result<&Card, AppRefusal> {
        if self.hosts.proofs.contains_key(&host) {
            return Err(AppRefusal::HostLost);
        }
        let now = self.custodies.runtime.now();
        let card = self.hosts.cards.get(&host).map(|(_, card)| card);
        let fresh = card.filter(|card| card.is_fresh(&self.options.timing, now));
        fresh.ok_or(AppRefusal::HostSilent)
    }

    pub(super) fn roomiest_host(&self, custody: &Custody) -> Option<HostId> {
        let near = |card: &&Card| {
            custody
                .data
                .as_ref()
                .is_none_or(|data| data.region == card.region)
        };
        let live = self
            .hosts
            .not_lost()
            .filter(|card| self.takes_apps(card.host).is_ok());
        let roomiest = live
            .filter(near)
            .max_by_key(|card| (card.free_bytes, Reverse(card.host)));
        roomiest.map(|card| card.host)
    }

    /// A new stay on a live host, whose note is written so that it finds the custody.
    pub(super) async fn stay_on(
        &self,
        books: &Books,
        app: AppId,
        host: HostId,
    ) -> Result<Result<Stay, AppRefusal>, Fault> {
        let enrolled = books.hosts.get(&host).map(|known| &known.region);
        let region = match self.takes_apps(host) {
            Ok(card) if enrolled.is_none_or(|region| *region == card.region) => card.region.clone(),
            Ok(_) => return Ok(Err(AppRefusal::OtherRegion)),
            Err(why) => return Ok(Err(why)),
        };
        self.write_note(host, app).await?;
        let id = self.custodies.runtime.mint();
        Ok(Ok(Stay { id, host, region }))
    }

    pub(super) async fn write_note(&self, host: HostId, app: AppId) -> Result<(), Fault> {
        let (key, now) = (keys::note(host, app), self.custodies.runtime.now());
        let control = &self.custodies.control;
        control
            .write(&key, Vec::new(), Condition::None, now)
            .await?;
        Ok(())
    }

    /// A host may have removed the note of an earlier stay just after it was written for this one.
    pub(super) async fn remind_hosts(&mut self, custody: &Custody) -> Result<(), Fault> {
        let unaware =
            |card: &&Card| custody.names_host(card.host) && !card.apps.contains(&custody.app);
        let unaware = self.hosts.not_lost().filter(unaware);
        for (host, at) in unaware.map(|card| (card.host, card.at)).collect::<Vec<_>>() {
            if self.hosts.reminded.get(&(host, custody.app)) != Some(&at) {
                self.write_note(host, custody.app).await?;
                self.hosts.reminded.insert((host, custody.app), at);
            }
        }
        Ok(())
    }

    pub(super) async fn lose_hosts(&mut self, books: &Books, app: AppId) -> Result<(), Fault> {
        for proof in self.hosts.proofs.values().cloned().collect::<Vec<_>>() {
            (self.own_step(books, app, |custody, with| custody.lose_host(with, &proof))).await?;
        }
        Ok(())
    }

    pub(super) fn is_lost(&self, host: HostId) -> bool {
        self.hosts.proofs.contains_key(&host)
    }

    /// Asks whether the host's machine is off, and writes the proof if it is.
    pub(super) async fn give_host_up(
        &mut self,
        books: &Books,
        host: HostId,
        by: Option<PrincipalId>,
    ) -> Result<Outcome, Fault> {
        let answer = match books.hosts.get(&host) {
            Some(known) => self.power.ask(known).await,
            None => Err(Fault::Unfit("the host is not enrolled".to_owned())),
        };
        let (custodies, now) = (&self.custodies, self.custodies.runtime.now());
        let said = (self.power.program(), answer.as_deref().ok());
        let Some(proof) = PowerOffProof::take(&custodies.rules, host, said, by, now) else {
            let say = match answer.as_deref() {
                Ok(word @ ("on" | "unknown")) => format!("the power check says {word}"),
                Ok(_) => "the power check says neither off, on nor unknown".to_owned(),
                Err(fault) => fault.to_string(),
            };
            return Ok(Err(Refused {
                why: AppRefusal::NotOff,
                say: Some(say),
            }));
        };
        (custodies.put(&keys::power(host), &proof, Condition::Absent, now)).await?;
        tracing::warn!(%host, "its machine is off for good");
        self.hosts.proofs.insert(host, proof);
        self.tell_hosts().await?;
        Ok(Ok(()))
    }

    pub(super) async fn ask_about_silent_hosts(&mut self, books: &Books) {
        let Some(after) = self.options.power_automatic.filter(|_| !books.recovering) else {
            return;
        };
        let now = self.custodies.runtime.now();
        let lately = |host| {
            self.hosts
                .asked
                .get(&host)
                .is_some_and(|at| now.since(*at) < after)
        };
        let silent = self
            .hosts
            .not_lost()
            .filter(|card| now.since(card.at) > after);
        // One in a pass: each may take half a minute.
        let due = silent.map(|card| card.host).find(|host| !lately(*host));
        if let Some(host) = due {
            self.hosts.asked.insert(host, now);
            if let Err(fault) = self.give_host_up(books, host, None).await {
                tracing::warn!(%host, %fault, "a silent host could not be given up");
            }
        }
    }
}

/// One object that cannot be read holds up no other.
fn readable<V>(fetched: Result<Option<V>, Fault>) -> Result<Option<V>, Fault> {
    match fetched {
        Err(Fault::Unfit(say)) => {
            tracing::warn!("{say}");
            Ok(None)
        }
        other => other,
    }
}
