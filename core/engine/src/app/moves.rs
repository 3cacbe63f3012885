//! Asking for a move, approving its cutover, and aborting it.

use std::cmp::Reverse;

use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_custody::window::WINDOWS;
use bronzeward_words::apps::{AppRefusal, InstructionKind, MoveState};
use bronzeward_words::id::{AppSettingsId, HostId, MoveId};
use bronzeward_words::rules::Rules;

use super::recording::{Done, Recording};
use super::refusal::{conflict, label, misfit, of_step};
use super::view::is_live;
use super::{MoveAsked, Recorded};
use crate::ports::store::{
    AppFilter, AppRow, AppWrites, HostFilter, HostRow, InstructionRow, MoveRow, SettingsRow, Whole,
};

impl<R: Rules, T: AppWrites> Recording<'_, R, T> {
    fn outside_recovery(&self) -> Result<(), Problem> {
        match self.recovering {
            false => Ok(()),
            true => Err(Problem::new(ProblemCode::RecoveryModeActive)
                .say("No move is begun and no cutover approved in recovery mode.")),
        }
    }

    pub async fn ask_move(&mut self, asked: MoveAsked<'_>) -> Done<Recorded> {
        self.outside_recovery()?;
        let app = self.app(asked.app).await?;
        if asked
            .window_s
            .is_some_and(|given| !WINDOWS.contains(&given))
        {
            return Err(misfit("/window", "must be from 30 to 900").into());
        }
        let usual = self.deployment.timing.window.as_secs();
        let window_s = asked.window_s.unwrap_or(usual.try_into().unwrap_or(900));
        let target = match HostId::parse(asked.to) {
            Ok(host) => self.host(host).await?,
            Err(_) => self.choose(&app, asked.to).await?,
        };
        // One that the steward has not begun yet is met by the index.
        if let Some(open) = app.custody.as_ref().and_then(|it| it.moving.as_ref()) {
            let problem = conflict(AppRefusal::OtherMove, "Another move of the app is open.");
            return Err(problem.naming("move", open.id).into());
        }
        let begun = bronzeward_custody::MoveAsked {
            id: self.minted.moving,
            to: self.stay_on(&target)?,
            by: self.decided.by.principal,
            cutover: asked.cutover,
            window_s,
            probe: String::new(),
        };
        self.rehearse(&app, |custody, with| custody.begin_move(with, &begun))?;
        let wanted = self.listening_on(&app, target.id).await?;
        self.port_free(wanted).await?;
        let row = MoveRow {
            id: begun.id,
            app: app.id,
            from: app.host.ok_or_else(|| of_step(&app, AppRefusal::Kind))?,
            to: target.id,
            cutover: Some(asked.cutover),
            window_s: Some(window_s),
            by: Some(self.decided.by),
            at: self.decided.at,
            state: MoveState::Asked,
            record: None,
            self_approval: false,
            ended_at: None,
            offline_ms: None,
            refusal: None,
            say: None,
        };
        self.rows.set(Whole, row.clone()).await?;
        let instruction = InstructionRow {
            host: Some(row.to),
            moving: Some(row.id),
            ..self.instruction(InstructionKind::Move, Some(app.id))
        };
        self.rows.set(Whole, instruction).await?;
        Ok(Recorded::Move(Box::new(row)))
    }

    /// Of a region's other live hosts: one on which the app's port is free, then one without an app
    /// of the same program, then the one with most free space, then the least identifier.
    async fn choose(&mut self, app: &AppRow, region: &str) -> Done<HostRow> {
        label("/to", region)
            .map_err(|_| misfit("/to", "must be a host's identifier or a region's name"))?;
        let mut hosts: Vec<HostRow> = self.rows.find(&HostFilter::default()).await?;
        hosts.retain(|host| host.region.0 == region);
        if hosts.is_empty() {
            return Err(Problem::not_found("No host is of such a region.").into());
        }
        let (timing, now) = (self.deployment.timing, self.decided.at);
        hosts.retain(|host| Some(host.id) != app.host && is_live(host, &timing, now));
        let program = self.program(app.settings).await?;
        let mut ranked = Vec::new();
        for host in hosts {
            let there = AppFilter {
                host: Some(host.id),
                ..AppFilter::default()
            };
            let others: Vec<AppRow> = self.rows.find(&there).await?;
            let mut shared = false;
            for other in others {
                shared = shared || self.program(other.settings).await? == program;
            }
            let free = host.card.as_ref().map(|card| card.free_bytes);
            let wanted = self.listening_on(app, host.id).await?;
            let taken = self.port_taken(&wanted).await?.is_some();
            ranked.push(((taken, shared, Reverse(free), host.id), host));
        }
        let best = ranked.into_iter().min_by_key(|(rank, _)| *rank);
        let none = || conflict(AppRefusal::HostSilent, "The region has no other live host.");
        Ok(best.ok_or_else(none)?.1)
    }

    async fn program(&mut self, settings: AppSettingsId) -> Done<Option<String>> {
        let row: Option<SettingsRow> = self.rows.read(settings).await?;
        Ok(row.map(|row| row.settings.program.path))
    }

    /// A move whose app still serves, and that app.
    async fn before_cutover(&mut self, id: MoveId) -> Done<(MoveRow, AppRow)> {
        use MoveState::{Approved, Asked, Copying, Ready};
        let row: Option<MoveRow> = self.rows.read(id).await?;
        let row = row.ok_or_else(|| Problem::not_found("No such move."))?;
        let problem = match row.state {
            Asked | Copying | Ready | Approved => {
                let app = self.app(row.app).await?;
                return Ok((row, app));
            }
            state if state.has_ended() => conflict(AppRefusal::OtherMove, "The move has ended."),
            _ => conflict(
                AppRefusal::Kind,
                "The cutover has begun. Its deadline ends it by itself.",
            ),
        };
        Err(problem.naming("move", id).naming("state", row.state).into())
    }

    pub async fn approve(&mut self, id: MoveId, inputs: &str) -> Done<InstructionRow> {
        self.outside_recovery()?;
        let (row, app) = self.before_cutover(id).await?;
        if row.state == MoveState::Asked {
            return Err(of_step(&app, AppRefusal::NotReady).into());
        }
        let by = self.decided.by.principal;
        let ready = row.record.and_then(|record| record.ready);
        self.rehearse(&app, |custody, with| custody.approve(with, id, by, inputs))
            .map_err(|problem| match ready {
                None => problem,
                Some(ready) => problem
                    .naming("inputs", ready.inputs)
                    .naming("settings", app.settings)
                    .with("tries", i64::from(ready.tries)),
            })?;
        Ok(InstructionRow {
            moving: Some(id),
            words: Some(inputs.to_owned()),
            ..self.instruction(InstructionKind::Approve, Some(app.id))
        })
    }

    /// Also in recovery mode: it only keeps an app where it is.
    pub async fn abort(&mut self, id: MoveId, reason: &str) -> Done<InstructionRow> {
        let (_, app) = self.before_cutover(id).await?;
        Ok(InstructionRow {
            moving: Some(id),
            words: Some(reason.to_owned()),
            ..self.instruction(InstructionKind::Abort, Some(app.id))
        })
    }
}
