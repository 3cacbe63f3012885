//! A move's source while the app serves: it fills the lane, makes its checks, and begins the
//! cutover.

use std::sync::Arc;
use std::time::Duration;

use bronzeward_apps::Unchanged;
use bronzeward_apps::ports::{Fault, RegionObjects, Runtime};
use bronzeward_custody::window::MIB;
use bronzeward_custody::{
    Checks, Custody, Finding, Listed, Move, PackingList, Piece, SourceReport, Way,
};
use bronzeward_words::apps::{CustodyKind, Cutover, MoveCheck};
use bronzeward_words::id::MoveId;
use bronzeward_words::rules::{Rule, Rules};

use super::{Ended, Pushed, Stored, Tenure};
use crate::ports::{AppFolder, HostWorld};

const BEHIND_MOST: u64 = 16 * MIB;
/// However often it looks, a host is no faster than its bucket answers.
const UNSTORED_MOST: Duration = Duration::from_secs(5);

impl<W: HostWorld> Tenure<'_, W> {
    /// The custody, while it prepares a move of this tenure's app.
    async fn next_look_at_a_move(&self) -> Arc<Custody> {
        loop {
            self.sleep(self.timing().poll).await;
            let latest = self.keeper.latest();
            let moves = latest.filter(|custody| custody.kind == CustodyKind::Moving);
            if let Some(custody) = moves.filter(|_| self.state().open) {
                return custody;
            }
        }
    }

    pub(super) async fn fill_lanes(&self) -> Ended {
        loop {
            let custody = self.next_look_at_a_move().await;
            if let Some(moving) = custody
                .moving
                .as_ref()
                .filter(|moving| moving.lane.is_some())
            {
                let round = self.round((moving.id, Way::There)).await;
                self.state().lane.round = Some(round);
            }
        }
    }

    /// Brings the lane to what the lineage holds now.
    async fn round(&self, lane: (MoveId, Way)) -> Result<(), Fault> {
        if self.state().lane.into != Some(lane) {
            self.state().lane = Pushed {
                into: Some(lane),
                ..Pushed::default()
            };
        }
        let wanted = self.state().stored.clone();
        for (piece, stored) in &wanted {
            if !self.state().lane.versions.contains_key(piece) {
                let pushed = self.push(lane, *piece, stored).await;
                // It may have been merged away since the round began.
                if self.state().stored.contains_key(piece) {
                    pushed?;
                }
            }
        }
        let gone: Vec<_> = {
            let versions = &mut self.state().lane.versions;
            versions
                .extract_if(.., |piece, _| !wanted.contains_key(piece))
                .collect()
        };
        for (piece, version) in gone {
            // What stays is in no packing list, and is parked with the lane.
            let _ = self
                .keeper
                .withdraw(lane, &piece.to_string(), &version)
                .await;
        }
        Ok(())
    }

    async fn push(&self, lane: (MoveId, Way), piece: Piece, stored: &Stored) -> Result<(), Fault> {
        let ports = self.ports();
        let name = format!("pushed-{:032x}", ports.runtime.bits());
        let file = ports.folder.spooled(self.place, &name);
        let pushed = async {
            let key = format!("{}{piece}", self.prefix);
            ports
                .bucket
                .fetch(&key, Some(&stored.version), &file)
                .await?;
            let began = self.now();
            let version = self
                .keeper
                .push(lane, &piece.to_string(), Some(&file))
                .await?;
            (self.keeper.agent).measured(|rates| &mut rates.across, stored.bytes, began);
            self.state().lane.versions.insert(piece, version);
            Ok(())
        };
        let pushed = pushed.await;
        ports.folder.discard(&file).await;
        pushed
    }

    /// After the last round, the versions that this tenure's own requests were answered with.
    /// `None` within a region.
    pub(super) async fn packing_list(
        &self,
        moving: &Move,
        way: Way,
    ) -> Result<Option<PackingList>, Fault> {
        let Some(lane) = moving.lane(way) else {
            return Ok(None);
        };
        self.round((moving.id, way)).await?;
        let state = self.state();
        let objects = state.lane.versions.iter().map(|(piece, version)| Listed {
            name: piece.to_string(),
            version: version.clone(),
        });
        Ok(Some(PackingList {
            extent: lane.extent.clone(),
            position: state.position,
            objects: objects.collect(),
        }))
    }

    pub(super) async fn prepare_moves(&self) -> Ended {
        let mut looked_at = None;
        loop {
            let custody = self.next_look_at_a_move().await;
            let Some(moving) = &custody.moving else {
                continue;
            };
            let approved = moving.approved.is_some() || moving.cutover == Cutover::Auto;
            let may_stop = approved && moving.ready.is_some();
            let held = moving
                .source
                .as_ref()
                .is_some_and(|told| own(&told.checks).all(|(_, found)| found.holds));
            let lately = looked_at.is_some_and(|at| self.now().since(at) < self.timing().rest);
            if held && lately && !may_stop {
                continue;
            }
            looked_at = Some(self.now());
            match self.prepare(moving, may_stop).await {
                Ok(true) => return Ended::Changed,
                Ok(false) => {}
                Err(unchanged) => self.keeper.warn(&unchanged.into()),
            }
        }
    }

    /// Says whether the cutover has begun.
    async fn prepare(&self, moving: &Move, may_stop: bool) -> Result<bool, Unchanged> {
        let (id, report) = (moving.id, self.report(moving).await);
        if may_stop {
            match self
                .keeper
                .change(|now, with| now.stop(with, id, self.number, &report))
                .await
            {
                Ok(_) => return Ok(true),
                Err(Unchanged::Refused(_)) => {}
                Err(unchanged) => return Err(unchanged),
            }
        }
        let told = moving.source.as_ref().is_some_and(|told| {
            let holding = |checks| own(checks).map(|(check, found)| (check, found.holds));
            let kept_for = match own(&told.checks).eq(own(&report.checks)) {
                true => self.timing().check_interval(),
                false => self.timing().rest.min(self.timing().check_interval()),
            };
            told.settings == report.settings
                && holding(&told.checks).eq(holding(&report.checks))
                && report.at.since(told.at) < kept_for
        });
        // After a refusal too: the report takes back a readiness that no longer holds.
        if may_stop || !told {
            self.keeper
                .change(|now, with| now.report_source(with, id, &report))
                .await?;
        }
        Ok(false)
    }

    async fn report(&self, moving: &Move) -> SourceReport {
        let (at, ports) = (self.now(), self.ports());
        let must = |holds: bool, say: &str| holds.then_some(()).ok_or_else(|| say.to_owned());
        let answers = ports.rules.holds(Rule::SourceAnswers, self.answers().await);
        let sizes = ports.folder.measure(self.place, self.database()).await;
        let state = self.state();
        let stored = at.since(state.stored_through) <= UNSTORED_MOST.max(self.timing().sync * 5);
        let (lane, wanted) = (&state.lane, Some((moving.id, Way::There)));
        let pushed = |piece| lane.into == wanted && lane.versions.contains_key(piece);
        let lacking = state
            .stored
            .iter()
            .filter(|(piece, _)| moving.lane.is_some() && !pushed(*piece));
        let behind_bytes = lacking.map(|(_, stored)| stored.bytes).sum();
        let lacks = format!("the lane lacks {} MiB", u64::div_ceil(behind_bytes, MIB));
        let behind = match lane.round.as_ref().filter(|_| lane.into == wanted) {
            _ if moving.lane.is_none() => Ok(()),
            Some(Err(fault)) => Err(fault.to_string()),
            None if behind_bytes <= BEHIND_MOST => Err("the first copy is under way".to_owned()),
            _ => must(behind_bytes <= BEHIND_MOST, &lacks),
        };
        let folder = sizes.as_ref().map(|_| ()).map_err(Fault::to_string);
        let checks = [
            (
                MoveCheck::Answers,
                must(answers, "the program does not answer on the source"),
            ),
            (
                MoveCheck::Stored,
                must(stored, "the source has writes that are not stored"),
            ),
            (MoveCheck::Behind, behind),
            (MoveCheck::Folder, folder),
        ];
        let (sizes, stored_bytes) = (sizes.unwrap_or_default(), state.stored_bytes());
        drop(state);
        SourceReport {
            at,
            settings: self.settings.0,
            program: self.settings.1.program.sha256.clone(),
            checks: checks.map(|(check, found)| (check, found.into())).into(),
            stored_bytes,
            behind_bytes,
            database_bytes: sizes.database,
            files_bytes: sizes.folder,
            rates: self.keeper.agent.state().rates,
        }
    }
}

/// The window is weighed by whoever writes, from both reports.
fn own(checks: &Checks) -> impl Iterator<Item = (&MoveCheck, &Finding)> {
    checks
        .iter()
        .filter(|(check, _)| **check != MoveCheck::Window)
}
