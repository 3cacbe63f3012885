//! One host's agent: it finds the apps that concern the host, and says on its card how they are.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bronzeward_apps::Custodies;
use bronzeward_apps::ports::{Condition, ControlObjects, Fault, Runtime, whole};
use bronzeward_custody::window::{MIB, Measured};
use bronzeward_custody::{Card, Moment, PROTOCOL, Region, Timing, Trouble, keys};
use bronzeward_words::apps::AppAlert;
use bronzeward_words::id::{AppId, HostId};
use bronzeward_words::rules::{Rule, Rules};

use crate::keeper::Keeper;
use crate::ports::{AppFolder, HostWorld};
use crate::race::first_of;

/// Anything smaller says more of a round trip than of a rate.
const MEASURED_FROM: u64 = 4 * MIB;

#[derive(Clone, Debug)]
pub struct Identity {
    pub host: HostId,
    pub name: String,
    pub region: Region,
    pub version: String,
    /// The `age` recipient of its key.
    pub key: String,
    pub room: Room,
}

/// What must be left of the disk when an app has moved here.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Room {
    pub spare_bytes: u64,
    pub fullest_percent: u64,
}

impl Default for Room {
    fn default() -> Self {
        Self {
            spare_bytes: 2048 * MIB,
            fullest_percent: 85,
        }
    }
}

pub struct Ports<W: HostWorld> {
    pub rules: W::Rules,
    pub runtime: Arc<W::Runtime>,
    pub control: Arc<W::Control>,
    pub bucket: Arc<W::Bucket>,
    pub lanes: Arc<W::Lanes>,
    pub folder: Arc<W::Folder>,
    pub programs: Arc<W::Programs>,
    pub replicas: Arc<W::Replicas>,
}

/// Of one app, since this process began to look after it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Figures {
    /// Every commit before this is stored. `None` while no tenure of this host stores any.
    pub stored_through: Option<Moment>,
    pub stored_bytes: u64,
    pub tenures: u64,
    /// That its custody names.
    pub losses: u64,
    /// The tenure whose program has answered, and not failed since.
    pub answered: Option<u64>,
}

#[derive(Default)]
pub(crate) struct State {
    /// Those that have a keeper.
    pub apps: BTreeMap<AppId, Figures>,
    pub troubles: BTreeMap<(AppId, AppAlert), String>,
    pub rates: Measured,
    pub patrol_asked: bool,
    ending: bool,
    lost: bool,
}

pub struct Agent<W: HostWorld> {
    pub(crate) me: Identity,
    pub(crate) timing: Timing,
    pub(crate) ports: Ports<W>,
    pub(crate) custodies: Custodies<W::Control, W::Runtime, W::Rules>,
    state: Mutex<State>,
}

impl<W: HostWorld> Agent<W> {
    pub fn new(me: Identity, timing: Timing, ports: Ports<W>) -> Arc<Self> {
        let (control, runtime) = (Arc::clone(&ports.control), Arc::clone(&ports.runtime));
        Arc::new(Self {
            custodies: Custodies::new(control, runtime, ports.rules, timing, &me.name),
            me,
            timing,
            ports,
            state: Mutex::default(),
        })
    }

    /// Until [`Self::end`] was called and each app is closed, which waits for the buckets.
    pub async fn run(self: &Arc<Self>) {
        first_of([Box::pin(self.until_ended()), Box::pin(self.work())]).await;
    }

    pub fn end(&self) {
        self.state().ending = true;
    }

    pub fn patrol_now(&self) {
        self.state().patrol_asked = true;
    }

    pub fn figures(&self) -> BTreeMap<AppId, Figures> {
        self.state().apps.clone()
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn now(&self) -> Moment {
        self.ports.runtime.now()
    }

    pub(crate) async fn sleep(&self, length: Duration) {
        self.ports.runtime.sleep(length).await;
    }

    pub(crate) fn is_lost(&self) -> bool {
        self.state().lost
    }

    /// No app is to run any longer.
    pub(crate) fn is_ending(&self) -> bool {
        let state = self.state();
        state.ending || state.lost
    }

    pub(crate) fn measured(
        &self,
        rate: fn(&mut Measured) -> &mut Option<u64>,
        bytes: u64,
        since: Moment,
    ) {
        if bytes >= MEASURED_FROM {
            let millis = self.now().since(since).as_millis().max(1) as u64;
            *rate(&mut self.state().rates) = Some(bytes.saturating_mul(1000) / millis);
        }
    }

    async fn until_ended(&self) {
        while !(self.is_told_to_end() && self.state().apps.is_empty()) {
            self.sleep(self.timing.poll).await;
        }
    }

    fn is_told_to_end(&self) -> bool {
        self.state().ending
    }

    async fn work(self: &Arc<Self>) {
        // Nothing starts before it is known that this machine was not given up.
        while let Err(fault) = self.look_for_own_proof().await {
            tracing::warn!(%fault, "the agent waits for the control bucket");
            self.sleep(self.timing.poll).await;
        }
        first_of([
            Box::pin(self.find_apps()),
            Box::pin(self.write_cards()),
            Box::pin(self.patrols()),
        ])
        .await;
    }

    async fn look_for_own_proof(&self) -> Result<(), Fault> {
        let proof = self.ports.control.read(&keys::power(self.me.host)).await?;
        if !(self.ports.rules).holds(Rule::LostHostRunsNothing, proof.is_none()) && !self.is_lost()
        {
            tracing::error!("this host was given up: it runs nothing until it is enrolled anew");
            self.state().lost = true;
        }
        Ok(())
    }

    async fn find_apps(self: &Arc<Self>) {
        let (folder, control) = (&self.ports.folder, &self.ports.control);
        // The disk too: an app starts again without the server, which may owe it a note.
        let mut found: BTreeSet<_> = folder.apps().await.into_iter().flatten().collect();
        let prefix = keys::notes(self.me.host);
        while !self.is_lost() {
            match whole(|after| control.list(&prefix, after)).await {
                Ok(notes) => {
                    let names = notes
                        .iter()
                        .filter_map(|note| note.key.strip_prefix(&prefix));
                    found.extend(names.filter_map(|name| AppId::parse(name).ok()));
                }
                Err(fault) => tracing::warn!(%fault, "the host's notes cannot be listed"),
            }
            for app in std::mem::take(&mut found) {
                self.keep(app);
            }
            self.sleep(self.timing.rest * 3).await;
        }
        loop {
            if self.state().apps.is_empty() {
                match folder.put_all_aside().await {
                    Ok(()) => std::future::pending().await,
                    Err(fault) => tracing::warn!(%fault, "its apps cannot be put aside"),
                }
            }
            self.sleep(self.timing.rest).await;
        }
    }

    /// Gives the app a keeper, unless it has one.
    pub(crate) fn keep(self: &Arc<Self>, app: AppId) {
        if self.is_ending() || self.state().apps.contains_key(&app) {
            return;
        }
        self.state().apps.insert(app, Figures::default());
        let keeper = Keeper::new(Arc::clone(self), app);
        self.ports.runtime.spawn(keeper.run());
    }

    async fn write_cards(&self) {
        let mut last: Option<Card> = None;
        loop {
            let news = last.as_ref().is_none_or(|last| {
                let now = self.card(last.free_bytes);
                let told = (&last.troubles, &last.apps) == (&now.troubles, &now.apps);
                let told = told && last.answered == now.answered;
                !told || now.at.since(last.at) >= self.timing.card_interval()
            });
            if news {
                match self.write_card(last.is_some()).await {
                    Ok(card) => last = Some(card),
                    Err(fault) => tracing::warn!(%fault, "the host's card was not written"),
                }
            }
            self.sleep(self.timing.rest).await;
        }
    }

    async fn write_card(&self, again: bool) -> Result<Card, Fault> {
        if again {
            self.look_for_own_proof().await?;
        }
        let card = self.card(self.ports.folder.space().await?.free);
        let key = keys::card(card.host);
        (self.custodies.put(&key, &card, Condition::None, card.at)).await?;
        Ok(card)
    }

    fn card(&self, free_bytes: u64) -> Card {
        let (me, at, state) = (self.me.clone(), self.now(), self.state());
        let troubles = state.troubles.iter().map(|(&(app, alert), say)| Trouble {
            app,
            alert,
            say: say.clone(),
        });
        let answered = |(app, of): (&AppId, &Figures)| Some((*app, of.answered?));
        Card {
            host: me.host,
            name: me.name,
            region: me.region,
            at,
            version: me.version,
            protocol: PROTOCOL,
            key: me.key,
            boot: self.ports.folder.boot().to_owned(),
            rates: state.rates,
            free_bytes,
            apps: state.apps.keys().copied().collect(),
            answered: Some(state.apps.iter().filter_map(answered).collect()),
            troubles: troubles.collect(),
            lost: state.lost,
        }
    }
}
