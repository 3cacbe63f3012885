//! The checks of a move that its target makes.

use std::time::Duration;

use bronzeward_apps::ports::{ControlObjects, Fault};
use bronzeward_custody::window::MIB;
use bronzeward_custody::{
    Card, Checks, Custody, Moment, Move, PROTOCOL, Protocol, TargetReport, Way, keys,
};
use bronzeward_words::apps::{AppSettings, MoveCheck};
use bronzeward_words::id::{AppSettingsId, MoveId};

use super::Keeper;
use crate::ports::{AppFolder, HostWorld, Programs};

const CLOCKS_MOST: Duration = Duration::from_secs(2);

#[derive(Clone, Copy)]
pub(super) struct Checked {
    /// With whether the source had told its sizes.
    of: (MoveId, AppSettingsId, bool),
    next: Moment,
}

fn must(holds: bool, say: impl FnOnce() -> String) -> Result<(), Fault> {
    holds.then_some(()).ok_or_else(|| Fault::Unfit(say()))
}

impl<W: HostWorld> Keeper<W> {
    pub(super) async fn check_as_target(
        &self,
        custody: &Custody,
        moving: &Move,
    ) -> Result<(), Fault> {
        let (at, timing) = (self.agent.now(), &self.agent.timing);
        let of = (moving.id, custody.settings, moving.source.is_some());
        let made = self.state().checked;
        if made.is_some_and(|made| made.of == of && at < made.next) {
            return Ok(());
        }
        let checks = self.target_checks(custody, moving).await;
        let wait = match checks.values().all(|found| found.holds) {
            true => timing.check_interval(),
            false => timing.rest.min(timing.check_interval()),
        };
        let report = TargetReport {
            at,
            settings: custody.settings,
            checks,
            rates: self.agent.state().rates,
        };
        let told = moving.target.as_ref().is_some_and(|told| {
            let same = (told.settings, &told.checks) == (report.settings, &report.checks);
            same && at.since(told.at) < timing.check_interval()
        });
        if !told {
            let id = moving.id;
            self.change(|now, with| now.report_target(with, id, &report))
                .await?;
        }
        let next = at + wait;
        self.state().checked = Some(Checked { of, next });
        Ok(())
    }

    async fn target_checks(&self, custody: &Custody, moving: &Move) -> Checks {
        let programs = &self.ports().programs;
        let key = must(programs.opens(&moving.probe), || {
            "the target's key is not the one of the deployment's recipient".to_owned()
        });
        let mut found = vec![
            (MoveCheck::Protocol, self.protocols(moving).await),
            (MoveCheck::Clock, self.clock().await),
            (MoveCheck::Key, key),
            (MoveCheck::Space, self.space(moving).await),
            (MoveCheck::WayBack, self.way_back(moving).await),
        ];
        match self.settings(custody.settings).await {
            Ok(settings) => {
                let secrets = settings.secrets.as_ref();
                let opened = secrets.map_or(Ok(()), |secrets| programs.can_set(secrets));
                let port = programs.listen(self.app, settings.listen).await;
                found.extend([
                    (MoveCheck::Settings, opened),
                    (
                        MoveCheck::Program,
                        programs.installed(&settings.program).await,
                    ),
                    (MoveCheck::Port, port),
                    (MoveCheck::Reach, self.reach(&settings).await),
                ]);
            }
            Err(fault) => {
                use MoveCheck::{Port, Program, Reach, Settings};
                found.extend(
                    [Settings, Program, Port, Reach].map(|check| (check, Err(fault.clone()))),
                );
            }
        }
        let worded = |found: Result<(), Fault>| found.map_err(|fault| fault.to_string()).into();
        (found
            .into_iter()
            .map(|(check, found)| (check, worded(found))))
        .collect()
    }

    /// The least that an agent must speak.
    pub async fn least_protocol(&self) -> Result<u32, Fault> {
        let least = self
            .agent
            .custodies
            .fetch::<Protocol>(keys::PROTOCOL)
            .await?;
        Ok(least.map_or(0, |least| least.min))
    }

    async fn protocols(&self, moving: &Move) -> Result<(), Fault> {
        let least = self.least_protocol().await?;
        let source = keys::card(moving.from);
        let source = self.agent.custodies.fetch::<Card>(&source).await?;
        let spoken = source.map_or(PROTOCOL, |card| card.protocol.min(PROTOCOL));
        must(spoken >= least, || {
            format!("an agent speaks protocol {spoken}, and the deployment asks for {least}")
        })
    }

    async fn clock(&self) -> Result<(), Fault> {
        let before = self.agent.now();
        let store = self.ports().control.time().await?;
        let ahead = before.since(store + Duration::from_secs(1));
        let behind = store.since(self.agent.now());
        must(ahead.max(behind) <= CLOCKS_MOST, || {
            "the target's clock is more than 2 s off the object store's".to_owned()
        })
    }

    async fn space(&self, moving: &Move) -> Result<(), Fault> {
        let waits = || Fault::Away("the source has not told the app's size yet".to_owned());
        let source = moving.source.as_ref().ok_or_else(waits)?;
        let (room, space) = (self.agent.me.room, self.ports().folder.space().await?);
        let takes = 2 * source.database_bytes + source.files_bytes;
        must(space.free >= takes + room.spare_bytes, || {
            let needs = (takes + room.spare_bytes).div_ceil(MIB);
            format!("the target's disk has less than {needs} MiB free")
        })?;
        let used = space.total.saturating_sub(space.free - takes);
        let fullest = room.fullest_percent;
        must(
            used <= space.total / 100 * fullest || fullest >= 100,
            || format!("the target's disk would be fuller than {fullest} %"),
        )
    }

    async fn reach(&self, settings: &AppSettings) -> Result<(), Fault> {
        for (place, address) in settings.reach.iter().enumerate() {
            let reached = self.ports().programs.reaches(address).await;
            must(reached, || {
                format!("/reach/{place} accepts no connection from the target")
            })?;
        }
        Ok(())
    }

    async fn way_back(&self, moving: &Move) -> Result<(), Fault> {
        if moving.lane_back.is_none() {
            return Ok(());
        }
        let lane = (moving.id, Way::Back);
        let version = self.push(lane, "tried", None).await?;
        self.withdraw(lane, "tried", &version).await
    }
}
