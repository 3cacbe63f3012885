//! Hosts, apps and moves in the database: what people ask for, and the copy of what happened.
//!
//! An act refuses what the copy shows to be in vain. What counts is decided again by the steward, on
//! the custody itself.

mod acts;
mod copy;
mod hosts;
mod ledger;
mod listening;
mod moves;
mod recording;
mod refusal;
pub mod view;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::principal::Roles;
use bronzeward_core::principal::authority::authorise;
use bronzeward_core::problem::Problem;
use bronzeward_core::time::DbTime;
use bronzeward_custody::{Moment, Timing};
use bronzeward_words::apps::{AppRefusal, AppSettings, Cutover};
use bronzeward_words::id::{AppId, HostId, MachineId, MoveId};

pub use ledger::AppLedger;
use recording::{Minted, Recording};

use crate::ports::store::{
    AppReads, AppWrites, InstructionRow, LockMode, MoveRow, SettingsRow, Store,
};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::world::World;

/// A world whose store keeps apps.
pub trait AppWorld: World<Store: Store<Tx: AppWrites, Snapshot: AppReads>> {}

impl<W: World<Store: Store<Tx: AppWrites, Snapshot: AppReads>>> AppWorld for W {}

/// What acts need of the block `apps`.
#[derive(Clone, Debug)]
pub struct Deployment {
    /// The `age` recipient of the hosts' key.
    pub recipient: String,
    pub timing: Timing,
}

/// What a person asks for.
#[derive(Clone, Copy)]
pub enum Asked<'a> {
    Enrol {
        name: &'a str,
        region: &'a str,
        machine: Option<MachineId>,
    },
    /// With the digest of the stakes that were shown.
    Lost(HostId, &'a str),
    Create {
        name: &'a str,
        host: HostId,
        settings: &'a AppSettings,
    },
    Settings(AppId, &'a AppSettings),
    Rescue(AppId, HostId),
    Clear(AppId),
    /// With the app's name.
    Delete(AppId, &'a str),
    Move(MoveAsked<'a>),
    /// With the inputs that were shown.
    Approve(MoveId, &'a str),
    /// With a reason.
    Abort(MoveId, &'a str),
}

#[derive(Clone, Copy)]
pub struct MoveAsked<'a> {
    pub app: AppId,
    /// A host's identifier, or a region.
    pub to: &'a str,
    pub cutover: Cutover,
    pub window_s: Option<u32>,
    /// All that the asker holds.
    pub roles: &'a Roles,
}

/// What an act is answered with.
pub enum Recorded {
    Host(Box<view::HostView>),
    App(Box<view::AppView>),
    Settings(Box<SettingsRow>),
    Move(Box<MoveRow>),
    Instruction(Box<InstructionRow>),
}

impl<W: AppWorld> Requests<'_, W> {
    /// Records what is asked. `deployment` is `None` in a process that keeps no apps.
    pub async fn instruct(
        &self,
        admitted: &Admitted,
        deployment: Option<&Deployment>,
        asked: Asked<'_>,
        render: &(dyn Fn(Recorded) -> Rendered + Sync),
    ) -> Result<Answer, Refused> {
        let rules = self.db.rules();
        if let Asked::Move(asked) = asked
            && asked.cutover == Cutover::Auto
        {
            let approval = Action::MOVE_APPROVED;
            let (kind, roles) = (admitted.actor.kind, approval.roles);
            authorise(&rules, kind, asked.roles, roles, approval.human_only)
                .map_err(|forbidden| forbidden.problem())?;
        }
        let minted = Minted::by(self.db);
        let act = asked.act(&minted);
        let outcome = self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let deployment = deployment.ok_or_else(|| {
                Problem::dependency_unavailable("This process has no block `apps`.")
            })?;
            let tx = standing_actor(&rules, tx.lock_apps().await?, admitted).await?;
            let epoch = installation.epoch;
            let mut acting = self.acting(tx.open(), admitted, epoch, &act).await?;
            let recording = Recording {
                rules,
                deployment,
                recovering: installation.recovery_mode,
                decided: acting.decided.clone(),
                minted,
                rows: acting.rows(),
            };
            let recorded = recording.record(asked).await?;
            Ok(acting.settle(render(recorded)))
        });
        outcome.await.map_err(|not| match not {
            NotDone::Unique("app_move_open") => {
                refusal::conflict(AppRefusal::OtherMove, "Another move of the app is open.").into()
            }
            other => other.refused(),
        })
    }
}

impl Asked<'_> {
    fn act(self, new: &Minted) -> ActDraft {
        let act = |action| ActDraft::new(new.act, action);
        match self {
            Asked::Enrol { .. } => act(Action::HOST_ENROLLED).on(new.host),
            Asked::Lost(host, _) => act(Action::HOST_REPORTED_LOST).on(host),
            Asked::Create { host, .. } => act(Action::APP_CREATED).on(new.app).on(host),
            Asked::Settings(app, _) => act(Action::APP_SETTINGS_CHANGED).on(app).on(new.settings),
            Asked::Rescue(app, host) => act(Action::APP_RESCUED).on(app).on(host),
            Asked::Clear(app) => act(Action::APP_CLEARED).on(app),
            Asked::Delete(app, _) => act(Action::APP_DELETED).on(app),
            Asked::Move(asked) => act(Action::MOVE_REQUESTED).on(new.moving).on(asked.app),
            Asked::Approve(id, _) => act(Action::MOVE_APPROVED).on(id),
            Asked::Abort(id, _) => act(Action::MOVE_ABORTED).on(id),
        }
    }
}

/// A time of the buckets as the database has times.
pub fn time(moment: Moment) -> DbTime {
    DbTime::from_micros(moment.0.saturating_mul(1_000))
}

fn moment(time: DbTime) -> Moment {
    Moment(time.as_micros().div_euclid(1_000))
}

/// A text from the control bucket as a column takes it.
fn storable(text: &str) -> String {
    text.replace('\0', "\u{fffd}")
}
