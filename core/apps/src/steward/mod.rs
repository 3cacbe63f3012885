//! The server's loop over custodies: it carries instructions in, and copies what happened out.
//!
//! It touches no app. Each of its writes is conditional, so two processes may run it at once.

mod hosts;
mod instructions;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bronzeward_custody::{Custody, Deciding, PROTOCOL, Protocol, Standing, Step, Timing, keys};
use bronzeward_words::apps::{AppRefusal, AppSettings, CustodyKind, Restart};
use bronzeward_words::id::{AppId, AppSettingsId};
use bronzeward_words::rules::{Rule, Rules};

use crate::ports::{Books, Condition, ControlObjects, Fault, Ledger, PowerCheck, Runtime, whole};
use crate::{Custodies, Read, Unchanged, Unread};
use hosts::Hosts;

/// Names a type for each of the steward's ports, and the rules.
pub trait StewardWorld: Send + Sync + 'static {
    type Rules: Rules;
    type Runtime: Runtime;
    type Control: ControlObjects;
    type Ledger: Ledger;
    type Power: PowerCheck;
}

pub struct Options {
    pub timing: Timing,
    /// In base64, any text that was encrypted to the deployment's recipient.
    pub probe: String,
    /// It asks by itself about hosts that have been silent for this long.
    pub power_automatic: Option<Duration>,
}

pub struct Steward<W: StewardWorld> {
    custodies: Custodies<W::Control, W::Runtime, W::Rules>,
    ledger: Arc<W::Ledger>,
    power: Arc<W::Power>,
    options: Options,
    hosts: Hosts,
    /// Of each app that the last listing had, or that the database knows.
    apps: BTreeMap<AppId, Result<Read, Unread>>,
    settings: BTreeMap<AppSettingsId, AppSettings>,
    protocol_written: bool,
}

impl<W: StewardWorld> Steward<W> {
    pub fn new(
        (control, runtime, rules): (Arc<W::Control>, Arc<W::Runtime>, W::Rules),
        ledger: Arc<W::Ledger>,
        power: Arc<W::Power>,
        options: Options,
    ) -> Self {
        Self {
            custodies: Custodies::new(control, runtime, rules, options.timing, "steward"),
            ledger,
            power,
            options,
            hosts: Hosts::default(),
            apps: BTreeMap::new(),
            settings: BTreeMap::new(),
            protocol_written: false,
        }
    }

    /// Does all that is due, and says how long to wait for the next pass unless an instruction
    /// comes.
    pub async fn pass(&mut self) -> Duration {
        let timing = self.options.timing;
        match self.try_pass().await {
            Ok(true) => timing.poll,
            Ok(false) => timing.rest,
            Err(fault) => {
                tracing::warn!(%fault, "the steward's pass ended early");
                timing.rest
            }
        }
    }

    /// Says whether something is under way.
    async fn try_pass(&mut self) -> Result<bool, Fault> {
        let Some(books) = self.ledger.books().await? else {
            return Ok(false);
        };
        self.read_all(&books).await?;
        let left_behind = |custody: &Custody| {
            custody.epoch != books.epoch.id && custody.epoch_began > books.epoch.began
        };
        let current = !self.readable().any(left_behind);
        if !self.custodies.rules.holds(Rule::StewardEpoch, current) {
            tracing::error!("a later epoch has the custodies: this server writes none");
            return Ok(false);
        }
        self.write_protocol().await?;
        self.read_hosts().await?;
        let apps: Vec<AppId> = self.apps.keys().copied().collect();
        for app in &apps {
            warn(*app, self.tend(&books, *app).await);
        }
        self.carry_all(&books).await;
        self.ask_about_silent_hosts(&books).await;
        for app in self.apps.keys().copied().collect::<Vec<_>>() {
            warn(app, self.copy(&books, app).await);
        }
        self.ledger.alert(&self.alerts()).await?;
        Ok(!books.instructions.is_empty() || self.readable().any(Custody::is_under_way))
    }

    fn readable(&self) -> impl Iterator<Item = &Custody> {
        self.apps.values().flatten().map(|read| &*read.custody)
    }

    fn custody(&self, app: AppId) -> Option<Arc<Custody>> {
        let read = self.apps.get(&app)?.as_ref().ok()?;
        Some(Arc::clone(&read.custody))
    }

    /// Reads those that have changed, and those that should be there and are not.
    async fn read_all(&mut self, books: &Books) -> Result<(), Fault> {
        for (app, revision) in &books.revisions {
            self.custodies.recall(*app, *revision);
        }
        let control = &self.custodies.control;
        let listed = whole(|after| control.list(keys::CUSTODIES, after)).await?;
        let named = |key: &str| keys::named::<AppId>(keys::CUSTODIES, key);
        let etags: BTreeMap<_, _> = (listed.iter())
            .filter_map(|object| Some((named(&object.key)?, &object.etag)))
            .collect();
        let apps: BTreeSet<AppId> = etags
            .keys()
            .chain(books.revisions.keys())
            .copied()
            .collect();
        for app in apps {
            let known = self.apps.get(&app).and_then(|read| read.as_ref().ok());
            if known.is_none_or(|read| etags.get(&app) != Some(&&read.etag)) {
                match self.custodies.read(app).await {
                    Err(Unread::Fault(fault)) => return Err(fault),
                    read => self.apps.insert(app, read),
                };
            }
        }
        Ok(())
    }

    async fn write_protocol(&mut self) -> Result<(), Fault> {
        if !self.protocol_written {
            let (least, now) = (Protocol { min: PROTOCOL }, self.custodies.runtime.now());
            (self
                .custodies
                .put(keys::PROTOCOL, &least, Condition::Absent, now))
            .await?;
            self.protocol_written = true;
        }
        Ok(())
    }

    fn is_own(&self, books: &Books, custody: &Custody) -> bool {
        let own = custody.epoch == books.epoch.id;
        self.custodies.rules.holds(Rule::StewardEpoch, own)
    }

    /// Takes the step if it is due by the revision that this pass has read.
    async fn step(
        &mut self,
        app: AppId,
        decide: impl FnOnce(&Custody, &Deciding<'_, W::Rules>) -> Step + Send,
    ) -> Result<(), Fault> {
        let Some(Ok(read)) = self.apps.get(&app) else {
            return Ok(());
        };
        let Ok(next) = decide(&read.custody, &self.custodies.deciding()) else {
            return Ok(());
        };
        match self.custodies.write(Some(read), next).await {
            Ok(written) => self.apps.insert(app, Ok(written)),
            Err(Unchanged::Stale) => self.apps.insert(app, self.custodies.read(app).await),
            Err(unchanged) => return Err(unchanged.into()),
        };
        Ok(())
    }

    /// As [`Self::step`], on a custody of this steward's epoch alone.
    async fn own_step(
        &mut self,
        books: &Books,
        app: AppId,
        decide: impl FnOnce(&Custody, &Deciding<'_, W::Rules>) -> Step + Send,
    ) -> Result<(), Fault> {
        match self.custody(app) {
            Some(custody) if self.is_own(books, &custody) => self.step(app, decide).await,
            _ => Ok(()),
        }
    }

    /// What nobody has to ask for.
    async fn tend(&mut self, books: &Books, app: AppId) -> Result<(), Fault> {
        (self.step(app, |custody, with| custody.enter(with, &books.epoch))).await?;
        self.lose_hosts(books, app).await?;
        (self.own_step(books, app, |custody, with| custody.lapse(with))).await?;
        let Some(custody) = self
            .custody(app)
            .filter(|custody| self.is_own(books, custody))
        else {
            return Ok(());
        };
        if custody.kind == CustodyKind::Stranded
            && self.settings_of(&custody).await?.restart == Restart::Anywhere
            && let Some(host) = self.roomiest_host(&custody)
        {
            let stay = self.stay_on(books, app, host).await?;
            let rescue = |custody: &Custody, with: &Deciding<'_, W::Rules>| {
                custody.rescue(with, &stay.map_err(|_| AppRefusal::HostSilent)?)
            };
            self.own_step(books, app, rescue).await?;
        }
        self.remind_hosts(&custody).await
    }

    async fn settings_of(&mut self, custody: &Custody) -> Result<AppSettings, Fault> {
        if let Some(known) = self.settings.get(&custody.settings) {
            return Ok(known.clone());
        }
        let settings = self.custodies.settings(custody.settings).await?;
        self.settings.insert(custody.settings, settings.clone());
        Ok(settings)
    }

    async fn copy(&mut self, books: &Books, app: AppId) -> Result<(), Fault> {
        let copied = books.revisions.get(&app).copied().unwrap_or(0);
        let Some(custody) = self
            .custody(app)
            .filter(|custody| custody.revision > copied)
        else {
            return Ok(());
        };
        let settings = match self.settings_of(&custody).await {
            Err(Fault::Unfit(_)) => None,
            settings => Some(settings?),
        };
        self.ledger.copy(&custody, settings.as_ref()).await
    }

    fn alerts(&self) -> Vec<Standing> {
        let (timing, now) = (&self.options.timing, self.custodies.runtime.now());
        let mut standing = Vec::new();
        for (app, read) in &self.apps {
            // What stood before a custody became unreadable has not ended by that.
            let latest = self.custodies.latest(*app);
            standing.extend(
                latest
                    .iter()
                    .flat_map(|read| read.custody.alerts(timing, now)),
            );
            if let Err(unread) = read {
                standing.extend(unread.alert().map(|alert| Standing {
                    app: *app,
                    alert,
                    about: String::new(),
                    say: unread.to_string(),
                }));
            }
        }
        standing.extend(self.hosts.troubles());
        // Several hosts and the steward may have seen one thing.
        standing.sort();
        standing.dedup_by(|a, b| (a.app, a.alert, &a.about) == (b.app, b.alert, &b.about));
        standing
    }
}

fn warn(app: AppId, done: Result<(), Fault>) {
    if let Err(fault) = done {
        tracing::warn!(%app, %fault, "the steward leaves an app to its next pass");
    }
}
