//! What all acts about apps have in common while they hold the lock.

use std::collections::BTreeSet;

use bronzeward_core::problem::Problem;
use bronzeward_custody::{Custody, Deciding, Stay, Step};
use bronzeward_words::apps::{AppRefusal, CustodyKind, InstructionKind, InstructionState};
use bronzeward_words::id::{ActId, AppId, AppSettingsId, HostId, InstructionId, MoveId, StayId};
use bronzeward_words::rules::Rules;

use super::refusal::{conflict, of_step};
use super::view::is_live;
use super::{Asked, Deployment, Recorded, moment};
use crate::ports::store::{AppRow, AppWrites, Decided, HostRow, InstructionRow, Whole};
use crate::tx::Abort;
use crate::world::{Db, World};

pub(super) type Done<T> = Result<T, Abort<Problem>>;

/// The identifiers of what an act may make.
#[derive(Clone, Copy)]
pub(super) struct Minted {
    pub act: ActId,
    pub instruction: InstructionId,
    pub host: HostId,
    pub app: AppId,
    pub settings: AppSettingsId,
    pub moving: MoveId,
}

impl Minted {
    pub fn by<W: World>(db: &Db<W>) -> Self {
        Self {
            act: db.mint(),
            instruction: db.mint(),
            host: db.mint(),
            app: db.mint(),
            settings: db.mint(),
            moving: db.mint(),
        }
    }
}

pub(super) struct Recording<'a, R, T> {
    pub rules: R,
    pub deployment: &'a Deployment,
    pub recovering: bool,
    pub decided: Decided,
    pub minted: Minted,
    pub rows: &'a mut T,
}

impl<R: Rules, T: AppWrites> Recording<'_, R, T> {
    pub async fn record(mut self, asked: Asked<'_>) -> Done<Recorded> {
        let instruction = match asked {
            Asked::Enrol {
                name,
                region,
                machine,
            } => return self.enrol(name, region, machine).await,
            Asked::Create {
                name,
                host,
                settings,
            } => return self.create(name, host, settings).await,
            Asked::Settings(app, settings) => return self.change_settings(app, settings).await,
            Asked::Move(asked) => return self.ask_move(asked).await,
            Asked::Lost(host, stakes) => self.report_lost(host, stakes).await?,
            Asked::Rescue(app, host) => self.rescue(app, host).await?,
            Asked::Clear(app) => self.clear(app).await?,
            Asked::Delete(app, name) => self.delete(app, name).await?,
            Asked::Approve(id, inputs) => self.approve(id, inputs).await?,
            Asked::Abort(id, reason) => self.abort(id, reason).await?,
        };
        self.rows.set(Whole, instruction.clone()).await?;
        Ok(Recorded::Instruction(Box::new(instruction)))
    }

    /// This act's, before what only its kind has.
    pub fn instruction(&self, kind: InstructionKind, app: Option<AppId>) -> InstructionRow {
        let Decided { by, epoch, act, at } = self.decided;
        InstructionRow {
            id: self.minted.instruction,
            kind,
            app,
            host: None,
            moving: None,
            settings: None,
            words: None,
            stakes: BTreeSet::new(),
            by,
            epoch,
            act,
            at,
            state: InstructionState::Open,
            refusal: None,
            say: None,
        }
    }

    pub async fn app(&mut self, id: AppId) -> Done<AppRow> {
        let row: Option<AppRow> = self.rows.read(id).await?;
        let row = row.filter(|row| row.kind != CustodyKind::Gone);
        Ok(row.ok_or_else(|| Problem::not_found("No such app."))?)
    }

    /// One that is not lost.
    pub async fn host(&mut self, id: HostId) -> Done<HostRow> {
        let row: Option<HostRow> = self.rows.read(id).await?;
        let row = row.ok_or_else(|| Problem::not_found("No such host."))?;
        if row.lost_at.is_some() {
            let problem = conflict(AppRefusal::HostLost, "The host is lost, for good.");
            return Err(problem.naming("host", id).into());
        }
        Ok(row)
    }

    /// What the steward would give the app on this host, which must be live.
    pub fn stay_on(&self, host: &HostRow) -> Result<Stay, Problem> {
        if !is_live(host, &self.deployment.timing, self.decided.at) {
            let words = "The host's agent has not been heard of lately.";
            return Err(conflict(AppRefusal::HostSilent, words).naming("host", host.id));
        }
        Ok(Stay {
            id: StayId::from_bits(0),
            host: host.id,
            region: host.region.clone(),
        })
    }

    /// Tries the steward's step on the copy of the custody, and keeps nothing of it.
    pub fn rehearse(
        &self,
        app: &AppRow,
        step: impl FnOnce(&Custody, &Deciding<'_, R>) -> Step,
    ) -> Result<(), Problem> {
        let (timing, now) = (&self.deployment.timing, moment(self.decided.at));
        let with = Deciding::new(self.rules, timing, now, 0);
        let custody = app.custody.as_ref().ok_or(AppRefusal::Kind);
        let next = custody.and_then(|custody| step(custody, &with));
        next.map(drop).map_err(|why| of_step(app, why))
    }
}
