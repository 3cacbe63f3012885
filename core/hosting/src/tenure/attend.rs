//! The program: launched, tried, given traffic, launched again, and called when its alarms are due.

use std::collections::BTreeMap;
use std::time::Duration;

use bronzeward_apps::Unchanged;
use bronzeward_apps::ports::Fault;
use bronzeward_custody::Moment;
use bronzeward_words::apps::{AppSettings, CustodyKind};
use bronzeward_words::rules::{Rule, Rules};

use super::{Ended, Tenure, Trial};
use crate::ports::{Answer, HostWorld, Launch, Programs, Replicas};

const LAUNCHES_MOST: u32 = 5;
/// Between two calls for an alarm that does not say.
const ALARM_EVERY_S: u64 = 60;

/// Launches that have failed in a row, and why the last one did.
#[derive(Default)]
struct Failures {
    count: u32,
    say: String,
}

impl Failures {
    fn add(&mut self, say: impl ToString) {
        (self.count, self.say) = (self.count + 1, say.to_string());
    }
}

impl<W: HostWorld> Tenure<'_, W> {
    pub(super) async fn attend(&self) -> Ended {
        let trial = self.state().trial;
        let mut failures = Failures::default();
        let mut answered = match trial {
            Some(trial) => match self.get_through(trial).await {
                Ok(answered) => Ok(answered),
                Err(ended) => return ended,
            },
            None => self.bring_up(&mut failures, false).await,
        };
        loop {
            let served = match answered {
                Ok(at) => self.serve(at).await.map(|()| self.now().since(at)),
                Err(say) => Err(say),
            };
            let served = match served {
                Ok(served) => served,
                Err(say) => {
                    let tries = failures.count.max(1);
                    return Ended::Failed { tries, say };
                }
            };
            if served > self.timing().ready_within + self.timing().settle {
                failures = Failures::default();
            }
            failures.add("the program ended by itself");
            answered = self.bring_up(&mut failures, false).await;
        }
    }

    fn switch_traffic(&self, on: bool) {
        self.ports().programs.traffic(self.place, on);
        self.state().traffic = on;
    }

    pub(super) async fn answers(&self) -> bool {
        let ports = self.ports();
        match ports
            .programs
            .ask(self.place, &self.settings.1.ready_path)
            .await
        {
            Answer::Own => true,
            Answer::Foreign => ports.rules.holds(Rule::OwnProcessAnswers, false),
            Answer::None => false,
        }
    }

    /// Launches until the program answers, and says when it did. On trial, one time counts for all
    /// launches.
    async fn bring_up(&self, failures: &mut Failures, trial: bool) -> Result<Moment, String> {
        self.keeper.count(|of| of.answered = None);
        let (rules, timing, first) = (self.ports().rules, self.timing(), self.now());
        let in_time = |from: Moment| {
            let in_time = self.now().since(from) <= timing.ready_within;
            in_time || (trial && rules.holds(Rule::TrialInTime, in_time))
        };
        let late = format!(
            "the program did not answer within {:?}",
            timing.ready_within
        );
        loop {
            if failures.count > 0 {
                tracing::warn!(app = %self.place.app, failures = failures.count, "{}", failures.say);
                self.keeper.halt(self.place).await;
                if !rules.holds(Rule::LaunchesCounted, failures.count < LAUNCHES_MOST) {
                    return Err(failures.say.clone());
                }
                self.sleep(timing.restart_wait * (1 << (failures.count - 1).min(3)))
                    .await;
            }
            let from = if trial { first } else { self.now() };
            if !in_time(from) {
                return Err(if failures.count > 0 {
                    failures.say.clone()
                } else {
                    late
                });
            }
            if let Err(fault) = self.launch(trial).await {
                failures.add(fault);
                continue;
            }
            loop {
                let answers = self.answers().await;
                if !in_time(from) {
                    break failures.add(&late);
                } else if answers {
                    self.keeper.count(|of| of.answered = Some(self.number));
                    return Ok(self.now());
                } else if !self.ports().programs.runs(self.place).await {
                    break failures.add("the program ended before it answered");
                }
                self.sleep(timing.brief()).await;
            }
            if trial && !in_time(from) {
                return Err(late);
            }
        }
    }

    async fn launch(&self, trial: bool) -> Result<(), Fault> {
        let (ports, settings) = (self.ports(), &self.settings.1);
        ports
            .programs
            .listen(self.place.app, settings.listen)
            .await?;
        let launch = Launch {
            settings,
            trial,
            tied: ports.rules.adds(Rule::ProgramEndsWithAgent),
        };
        ports.programs.launch(self.place, launch).await
    }

    /// Whether its database was seen to be one that can be stored, since the program answered. A
    /// program may make its database in another mode and then change that.
    fn fit_since(&self, answered: Moment) -> Result<bool, String> {
        let state = self.state();
        match &state.unfit {
            Some(say) if state.looked_at > answered => Err(say.clone()),
            Some(_) => Ok(false),
            None => Ok(state.captured > 0 || state.looked_at > answered),
        }
    }

    /// Until the program has ended.
    async fn serve(&self, answered: Moment) -> Result<(), String> {
        while self.ports().programs.runs(self.place).await {
            let open = self
                .ports()
                .rules
                .holds(Rule::TrafficAfterOpen, self.state().open);
            if self.fit_since(answered)? && open && !self.state().traffic {
                self.switch_traffic(true);
                tracing::info!(app = %self.place.app, tenure = self.number, "traffic is on");
                if self.state().captured == 0 {
                    let say = "the program answers, and has no database where its settings say";
                    tracing::warn!(app = %self.place.app, "{say}");
                }
            }
            let wait = match self.state().traffic {
                true => self.timing().poll,
                false => self.timing().brief(),
            };
            self.sleep(wait).await;
        }
        self.switch_traffic(false);
        Ok(())
    }

    /// Tries the program until the custody says that the app is at home here.
    async fn get_through(&self, trial: Trial) -> Result<Moment, Ended> {
        let (began, mut tries) = (self.now(), 0);
        loop {
            tries += 1;
            let say = match self.try_once(trial).await {
                Ok(answered) => {
                    self.state().trial = None;
                    return Ok(answered);
                }
                Err(say) => say,
            };
            self.switch_traffic(false);
            let long = self.now().since(began) > self.timing().way_back_most;
            if tries >= trial.tries || (long && trial.kind != CustodyKind::Arriving) {
                return Err(Ended::Failed { tries, say });
            }
            tracing::warn!(app = %self.place.app, tries, "{say}");
            self.keeper.halt(self.place).await;
        }
    }

    async fn try_once(&self, trial: Trial) -> Result<Moment, String> {
        let (rules, programs) = (self.ports().rules, &self.ports().programs);
        let ended = || "the program ended soon after its first answer".to_owned();
        let answered = self.bring_up(&mut Failures::default(), true).await?;
        if !rules.enforced(Rule::TrafficAfterConfirm) {
            self.switch_traffic(true);
        }
        if rules.adds(Rule::TrialTwice) {
            self.sleep(self.timing().settle).await;
            if !programs.runs(self.place).await {
                return Err(ended());
            } else if !self.answers().await {
                return Err("the program did not answer a second time".to_owned());
            }
        }
        // A write whose answer was lost may have ended the trial.
        while !self
            .keeper
            .latest()
            .is_some_and(|custody| self.is_home(&custody))
        {
            if !programs.runs(self.place).await {
                return Err(ended());
            }
            let open = rules.holds(Rule::ConfirmAfterOpen, self.state().open);
            let mut wait = self.timing().brief();
            if self.fit_since(answered)? && open {
                let of = (trial.of, self.number);
                match self
                    .keeper
                    .change(|now, with| now.pass(with, of, trial.kind))
                    .await
                {
                    Ok(_) => break,
                    Err(Unchanged::Refused(_)) => {}
                    Err(unchanged) => {
                        self.keeper.warn(&unchanged.into());
                        wait = self.timing().poll;
                    }
                }
            }
            self.sleep(wait).await;
        }
        Ok(answered)
    }

    /// The row is the program's to move or remove. Until it does, it is called again.
    pub(super) async fn ring_alarms(&self) -> Ended {
        let (ports, place) = (self.ports(), self.place);
        let mut called: BTreeMap<(String, Moment), Moment> = BTreeMap::new();
        loop {
            self.sleep(self.timing().poll).await;
            if !self.state().traffic {
                continue;
            }
            let due = match ports
                .replicas
                .alarms(place, self.database(), self.now())
                .await
            {
                Ok(due) => due,
                Err(fault) => {
                    self.keeper.warn(&fault);
                    continue;
                }
            };
            called.retain(|(name, at), _| due.iter().any(|of| (&of.name, &of.due) == (name, at)));
            for alarm in due {
                let every = Duration::from_secs(alarm.every_s.unwrap_or(ALARM_EVERY_S).max(1));
                let key = (alarm.name, alarm.due);
                let lately = called
                    .get(&key)
                    .is_some_and(|at| self.now().since(*at) < every);
                if lately || !self.state().traffic {
                    continue;
                }
                called.insert(key, self.now());
                let callable = AppSettings::is_request_path(&alarm.path);
                if !(callable && ports.programs.call(place, &alarm.path).await) {
                    tracing::warn!(app = %place.app, "the call for an alarm has failed");
                }
            }
        }
    }
}
