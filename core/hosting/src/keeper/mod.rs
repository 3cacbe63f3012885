//! One app on one host: it reads the custody, does what that asks of this host, and reads again.

mod chores;
mod lane;
mod target;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bronzeward_apps::ports::{ControlObjects, Fault};
use bronzeward_apps::{Read, Unchanged, Unread};
use bronzeward_custody::{Custody, Deciding, Moment, Seen, Step, StopProof, Unstored, keys};
use bronzeward_words::apps::{AppAlert, AppSettings, CustodyKind};
use bronzeward_words::id::{AppId, AppSettingsId};
use bronzeward_words::rules::{Rule, Rules};

use crate::ports::{AppFolder, HostWorld, Place, Programs};
use crate::race::first_of;
use crate::{Agent, Figures, Ports, tenure};

#[derive(Default)]
pub(crate) struct State {
    settings: BTreeMap<AppSettingsId, Arc<AppSettings>>,
    /// The revision that the disk knows of.
    remembered: u64,
    checked: Option<target::Checked>,
    /// The stay that a duty works on, which no chore may touch.
    busy: Option<Place>,
    /// The last fault that was logged.
    warned: Option<Fault>,
}

pub(crate) struct Keeper<W: HostWorld> {
    pub agent: Arc<Agent<W>>,
    pub app: AppId,
    since: Moment,
    state: Mutex<State>,
}

/// Also after a panic: the app gets no client while nobody stores its writes, and the agent can
/// give it another keeper.
impl<W: HostWorld> Drop for Keeper<W> {
    fn drop(&mut self) {
        self.ports().programs.unlisten(self.app);
        self.ports().folder.unlock(self.app);
        let mut agent = self.agent.state();
        agent.apps.remove(&self.app);
        agent.troubles.retain(|(app, _), _| *app != self.app);
    }
}

impl<W: HostWorld> Keeper<W> {
    pub fn new(agent: Arc<Agent<W>>, app: AppId) -> Self {
        Self {
            since: agent.now(),
            agent,
            app,
            state: Mutex::default(),
        }
    }

    /// Until the app has not concerned this host for a while, or the agent ends.
    pub async fn run(self) {
        let folder = &self.ports().folder;
        let known = async {
            folder.lock(self.app).await?;
            folder.revision(self.app).await
        };
        match known.await {
            Ok(revision) => self.agent.custodies.recall(self.app, revision),
            Err(fault) => return self.warn(&fault),
        }
        first_of([Box::pin(self.duties()), Box::pin(self.chores())]).await;
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn ports(&self) -> &Ports<W> {
        &self.agent.ports
    }

    /// What stays wrong is said once.
    pub fn warn(&self, fault: &Fault) {
        if self.state().warned.replace(fault.clone()).as_ref() != Some(fault) {
            tracing::warn!(app = %self.app, "{fault}");
        }
    }

    /// Raises an incident on the host's card, or ends it.
    pub fn trouble(&self, alert: AppAlert, say: Option<String>) {
        let (key, mut agent) = ((self.app, alert), self.agent.state());
        match say {
            None => drop(agent.troubles.remove(&key)),
            Some(say) => {
                if agent.troubles.insert(key, say.clone()).is_none() {
                    tracing::error!(app = %self.app, %alert, "{say}");
                }
            }
        }
    }

    pub fn count(&self, change: impl FnOnce(&mut Figures)) {
        self.agent.state().apps.get_mut(&self.app).map(change);
    }

    /// As it was last read or written; it asks nobody.
    pub fn latest(&self) -> Option<Arc<Custody>> {
        Some(self.agent.custodies.latest(self.app)?.custody)
    }

    pub async fn read(&self) -> Result<Arc<Custody>, Unread> {
        let read = self.agent.custodies.read(self.app).await;
        if !matches!(read, Err(Unread::Fault(_))) {
            for alert in [AppAlert::CustodyUnreadable, AppAlert::CustodyWentBack] {
                let unread = read.as_ref().err().filter(|why| why.alert() == Some(alert));
                self.trouble(alert, unread.map(Unread::to_string));
            }
        }
        Ok(self.remember(read?).await)
    }

    pub async fn change(
        &self,
        decide: impl Fn(&Custody, &Deciding<'_, W::Rules>) -> Step + Send,
    ) -> Result<Arc<Custody>, Unchanged> {
        let written = self.agent.custodies.change(self.app, decide).await?;
        Ok(self.remember(written).await)
    }

    async fn remember(&self, Read { custody, .. }: Read) -> Arc<Custody> {
        self.count(|figures| figures.losses = custody.losses.len() as u64);
        if custody.revision > self.state().remembered {
            match self
                .ports()
                .folder
                .remember(self.app, custody.revision)
                .await
            {
                Ok(()) => self.state().remembered = custody.revision,
                Err(fault) => self.warn(&fault),
            }
        }
        custody
    }

    pub async fn settings(&self, id: AppSettingsId) -> Result<Arc<AppSettings>, Fault> {
        if let Some(known) = self.state().settings.get(&id) {
            return Ok(Arc::clone(known));
        }
        let settings = self.agent.custodies.settings(id).await?;
        // Every host can write the bucket: a path from there is held to the rules again.
        let recipient = settings.secrets.as_ref().map_or("", |of| &of.recipient);
        if let Some(misfit) = settings.misfits(recipient).first() {
            return Err(Fault::Unfit(format!("in its settings, {misfit}")));
        }
        let settings = Arc::new(settings);
        self.state().settings = BTreeMap::from([(id, Arc::clone(&settings))]);
        Ok(settings)
    }

    /// Ends whatever runs in the stay, and gives what the machine then shows.
    pub async fn stop(&self, place: Place, database: Option<&str>) -> Result<Seen, Fault> {
        self.halt(place).await;
        let seen = self.ports().programs.see(place, database).await?;
        let stopped = seen.shows_it_stopped(&self.ports().rules);
        let not = stopped.err().map(|not| not.to_string());
        if not.is_some() {
            self.trouble(AppAlert::StopNotProved, not.clone());
        }
        not.map_or(Ok(seen), |say| Err(Fault::Away(say)))
    }

    pub async fn halt(&self, place: Place) {
        let programs = &self.ports().programs;
        let whole = self.ports().rules.adds(Rule::WholeTreeStopped);
        programs.traffic(place, false);
        programs
            .stop(place, self.agent.timing.stop_grace, whole)
            .await;
    }

    /// For a stay of which no write is wanted.
    pub async fn prove_stopped(&self, place: Place) -> Result<StopProof, Fault> {
        let seen = self.stop(place, None).await?;
        self.trouble(AppAlert::StopNotProved, None);
        let proof = StopProof::take(&self.ports().rules, seen, Unstored::default(), None);
        proof.map_err(|not| Fault::Away(not.to_string()))
    }

    async fn duties(&self) {
        let (agent, me, timing) = (&self.agent, &self.agent.me, &self.agent.timing);
        let mut concerned_at = agent.now();
        while !agent.is_ending() {
            let read = self.read().await;
            let concerned = match &read {
                Ok(custody) => {
                    let owed = custody.chores_of(me.host, &me.region).next().is_some();
                    owed || custody.names_host(me.host)
                }
                Err(unread) => *unread != Unread::Absent,
            };
            // A note is written before the custody names its host.
            if concerned {
                concerned_at = agent.now();
            } else if agent.now().since(concerned_at) > timing.signed_for {
                let note = keys::note(me.host, self.app);
                match self.ports().control.remove(&note, agent.now()).await {
                    Ok(()) => return,
                    Err(fault) => self.warn(&fault),
                }
            }
            let done = match read {
                Ok(custody) => self.duty(&custody).await,
                Err(Unread::Absent) => Ok(timing.poll),
                Err(unread) => Err(unread.into()),
            };
            self.state().busy = None;
            let wait = done.inspect_err(|fault| self.warn(fault));
            agent.sleep(wait.unwrap_or(timing.poll)).await;
        }
    }

    /// Says how long to wait before the next.
    async fn duty(&self, custody: &Custody) -> Result<Duration, Fault> {
        use CustodyKind::{Arriving, Creating, Deleting, Moving, Retreating, Stopping};
        let (host, timing) = (self.agent.me.host, &self.agent.timing);
        let Some(stay) = custody.stay_on(host) else {
            self.ports().programs.unlisten(self.app);
            return Ok(timing.rest);
        };
        let place = Place {
            app: self.app,
            stay: stay.id,
        };
        self.state().busy = Some(place);
        let custodian = custody.custodian == Some(host);
        let overdue = custody.time_out(&self.agent.custodies.deciding()).is_ok();
        match (custody.kind, &custody.moving) {
            (Creating, _) if custodian => self.create(custody, place).await?,
            (Deleting, _) if custodian => self.delete(custody, place).await?,
            (Stopping, Some(moving)) if custodian => {
                self.give_cutover_up(custody, moving, place).await?
            }
            (Arriving | Retreating, _) if overdue => {
                self.change(|now, with| now.time_out(with)).await?;
            }
            (Retreating, Some(moving)) if custodian && moving.tenures.is_empty() => {
                let (proof, id) = (self.prove_stopped(place).await?, moving.id);
                let back = self.change(|now, with| now.hand_back(with, (id, None), &proof, None));
                back.await?;
            }
            _ if custody.may_begin(&self.ports().rules, host).is_ok() => {
                tenure::hold(self, custody, stay).await?;
            }
            (Moving, Some(moving)) if moving.to == host => {
                self.check_as_target(custody, moving).await?;
                return Ok(timing.poll);
            }
            // Its port may be why it was given up: an app that can run takes that first.
            _ if custody.failed.is_some() && self.agent.now() < self.since + timing.rest * 3 => {
                return Ok(timing.rest);
            }
            _ => {
                // Its clients are told to come back, and not that nobody is there.
                let settings = self.settings(custody.settings).await?;
                let _ = self
                    .ports()
                    .programs
                    .listen(self.app, settings.listen)
                    .await;
                return Ok(match custody.is_under_way() && custody.failed.is_none() {
                    true => timing.poll,
                    false => timing.rest,
                });
            }
        }
        Ok(Duration::ZERO)
    }

    async fn create(&self, custody: &Custody, place: Place) -> Result<(), Fault> {
        let made = async {
            self.settings(custody.settings).await?;
            self.ports().folder.prepare(place).await
        };
        // What is unfit refuses the first start, which can say so in the custody.
        if let Err(fault @ Fault::Away(_)) = made.await {
            return Err(fault);
        }
        let host = self.agent.me.host;
        self.change(|now, with| now.created(with, host)).await?;
        Ok(())
    }

    async fn delete(&self, custody: &Custody, place: Place) -> Result<(), Fault> {
        // Settings that are unfit name no database, and must not keep the app for ever.
        match self.settings(custody.settings).await {
            Ok(settings) => _ = self.stop(place, Some(&settings.database)).await?,
            Err(Fault::Unfit(_)) => {}
            Err(fault) => return Err(fault),
        }
        let (host, proof) = (self.agent.me.host, self.prove_stopped(place).await?);
        self.change(|now, with| now.gone(with, Some((host, &proof))))
            .await?;
        Ok(())
    }

    /// The tenure that began the cutover is no more, and what it had not stored is on the disk.
    async fn give_cutover_up(
        &self,
        custody: &Custody,
        moving: &bronzeward_custody::Move,
        place: Place,
    ) -> Result<(), Fault> {
        let id = moving.id;
        if let Some(last) = &custody.tenure
            && !self.ports().rules.enforced(Rule::StopSeen)
        {
            let (proof, of) = (self.prove_stopped(place).await?, (id, last.number));
            if (self
                .change(|now, with| now.hand_over(with, of, &proof, None))
                .await)
                .is_ok()
            {
                return Ok(());
            }
        }
        let say = "the source's agent was started again while it closed the app";
        self.change(|now, with| now.reopen(with, id, say)).await?;
        Ok(())
    }
}
