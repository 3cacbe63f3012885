//! One tenure, from its beginning to its end.
//!
//! A start after a crash, an arrival, a way back and a rescue are all this, from another copy.

mod attend;
mod begin;
mod close;
mod continuing;
mod install;
mod source;
mod store;
mod tidy;

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::{Beginning, Custody, Moment, Piece, Stay, Timing, Version, Way};
use bronzeward_words::apps::{AppAlert, AppSettings, CustodyKind};
use bronzeward_words::id::{AppSettingsId, MoveId};

use crate::Ports;
use crate::keeper::Keeper;
use crate::ports::{Archive, HostWorld, Packed, Place, Replicas};
use crate::race::first_of;
use continuing::{Inherited, Requests};

/// Why the program is to run no longer.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Ended {
    /// The custody asks for something else.
    Changed,
    /// The agent ends, or the settings are others: it is closed, to be started anew.
    Restart,
    Failed {
        tries: u32,
        say: String,
    },
}

/// What a tenure that was begun within a move has to get through.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Trial {
    kind: CustodyKind,
    of: MoveId,
    tries: u32,
}

/// A file that is sent until its bucket has answered.
#[derive(Clone)]
struct Unsent {
    piece: Piece,
    file: LocalFile,
    bytes: u64,
}

#[derive(Clone)]
struct Stored {
    version: Version,
    bytes: u64,
}

/// The loops of a tenure may be dropped at any await, so whatever closing needs is here.
#[derive(Default)]
struct State {
    /// `None` once it has passed.
    trial: Option<Trial>,
    /// The folder is whole and the first files are made.
    installed: bool,
    /// The first archive is not of the folder as it is.
    behind: bool,
    open: bool,
    traffic: bool,
    /// It has been stopped and all is stored: no further file is made, since a write of the custody
    /// that names the position may be on its way.
    flushed: bool,
    given_up: bool,
    /// When the database was last looked at, and what was wrong with it.
    looked_at: Moment,
    unfit: Option<String>,
    /// The last transaction that has a file, and the last that is stored.
    captured: u64,
    position: u64,
    /// Every commit before this is stored.
    stored_through: Moment,
    changes: VecDeque<Packed>,
    /// The newest that was made, and its file while that is not stored.
    archive: Option<(u32, Archive)>,
    unsent_archive: Option<Unsent>,
    /// All that a start needs.
    stored: BTreeMap<Piece, Stored>,
    superfluous: Vec<(Piece, Version)>,
    /// Stored, and kept on the disk to be merged; by level.
    mergeable: [Vec<Packed>; 3],
    lane: Pushed,
    requests: Requests,
}

/// What this tenure has put into a lane.
#[derive(Default)]
struct Pushed {
    into: Option<(MoveId, Way)>,
    versions: BTreeMap<Piece, Version>,
    /// How the last round ended.
    round: Option<Result<(), Fault>>,
}

struct Tenure<'k, W: HostWorld> {
    keeper: &'k Keeper<W>,
    place: Place,
    stay: Stay,
    number: u64,
    /// Its lineage's.
    prefix: String,
    from: Beginning,
    /// `None` where its lineage is new.
    inherited: Option<Inherited>,
    /// The tenure under whose number the folder is kept aside, if it is replaced.
    aside: Option<u64>,
    settings: (AppSettingsId, Arc<AppSettings>),
    state: Mutex<State>,
}

/// Begins a tenure, and returns when it has ended.
pub(crate) async fn hold<W: HostWorld>(
    keeper: &Keeper<W>,
    custody: &Custody,
    stay: &Stay,
) -> Result<(), Fault> {
    let tenure = match begin::begin(keeper, custody, stay).await {
        Ok(Some(tenure)) => tenure,
        unbegun => {
            let (app, stay) = (custody.app, stay.id);
            keeper.ports().replicas.release(Place { app, stay }).await;
            return unbegun.map(drop);
        }
    };
    let ended = tenure.live().await;
    tenure.close(&ended).await;
    keeper.ports().replicas.release(tenure.place).await;
    keeper.trouble(AppAlert::StopNotProved, None);
    keeper.trouble(AppAlert::StoredCopyIncomplete, None);
    keeper.count(|figures| (figures.stored_through, figures.stored_bytes) = (None, 0));
    // No write of this process can follow its own tenure. Beginning again, the two would take the
    // app from each other without end.
    let twin =
        |last: &bronzeward_custody::Tenure| last.host == stay.host && last.number > tenure.number;
    match keeper.latest() {
        Some(now) if now.tenure.as_ref().is_some_and(twin) => {
            begin::refuse(keeper, &now, "two agents run under its host's identifier").await
        }
        _ => Ok(()),
    }
}

impl<W: HostWorld> Tenure<'_, W> {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn ports(&self) -> &Ports<W> {
        self.keeper.ports()
    }

    fn timing(&self) -> &Timing {
        &self.keeper.agent.timing
    }

    fn now(&self) -> Moment {
        self.keeper.agent.now()
    }

    async fn sleep(&self, length: std::time::Duration) {
        self.keeper.agent.sleep(length).await;
    }

    fn database(&self) -> &str {
        &self.settings.1.database
    }

    fn retreats(&self) -> bool {
        let trial = self.state().trial;
        trial.is_some_and(|trial| trial.kind == CustodyKind::Retreating)
    }

    /// When it returns, the program has been told to end.
    async fn live(&self) -> Ended {
        let watched = async { Err(self.watch().await) };
        if let Err(ended) = first_of([Box::pin(watched), Box::pin(self.get_ready())]).await {
            self.keeper.halt(self.place).await;
            return ended;
        }
        let running = async {
            let ended = first_of([
                Box::pin(self.watch()),
                Box::pin(self.attend()),
                Box::pin(self.prepare_moves()),
                Box::pin(self.fill_lanes()),
                Box::pin(self.ring_alarms()),
            ]);
            let ended = ended.await;
            self.wind_down().await;
            ended
        };
        first_of([
            Box::pin(running),
            Box::pin(self.follow()),
            Box::pin(self.tidy()),
        ])
        .await
    }

    async fn get_ready(&self) -> Result<(), Ended> {
        // Nothing is launched in a retreat: the tenure is there to be closed.
        if self.retreats() && self.has_nothing_to_give() {
            return Err(Ended::Changed);
        }
        let installed = self.install().await;
        installed.map_err(|say| Ended::Failed { tries: 1, say })?;
        match self.retreats() {
            true => Err(Ended::Changed),
            false => Ok(()),
        }
    }

    /// No program has run in it, and the source's stored copy is all there is.
    fn has_nothing_to_give(&self) -> bool {
        let as_handed_over = self
            .keeper
            .latest()
            .is_some_and(|now| now.is_as_handed_over());
        as_handed_over && matches!(self.from, Beginning::Stored(_)) && !self.state().installed
    }

    /// While the custody cannot be read, the app serves on.
    async fn watch(&self) -> Ended {
        let mut read_at = self.now();
        loop {
            let custody = self.keeper.latest();
            if let Some(ended) = custody.as_ref().and_then(|custody| self.ended_by(custody)) {
                return ended;
            }
            if self.keeper.agent.is_ending() {
                return Ended::Restart;
            }
            let wait = match custody.is_some_and(|custody| custody.is_under_way()) {
                true => self.timing().poll,
                false => self.timing().rest,
            };
            if self.now().since(read_at) < wait {
                self.sleep(self.timing().poll).await;
                continue;
            }
            read_at = self.now();
            if let Err(unread) = self.keeper.read().await {
                self.keeper.warn(&unread.into());
            }
        }
    }

    fn is_home(&self, custody: &Custody) -> bool {
        let serves = matches!(custody.kind, CustodyKind::Serving | CustodyKind::Moving);
        serves && custody.own_tenure(self.number).is_ok()
    }

    /// The trial, while the custody is still at it.
    fn trial_in(&self, custody: &Custody) -> Option<Trial> {
        let moving = custody.moving.as_ref().map(|moving| moving.id);
        let same = |trial: &Trial| (trial.kind, Some(trial.of)) == (custody.kind, moving);
        let own = custody.own_tenure(self.number).is_ok();
        self.state().trial.filter(|trial| own && same(trial))
    }

    fn ended_by(&self, custody: &Custody) -> Option<Ended> {
        if !self.is_home(custody) && self.trial_in(custody).is_none() {
            return Some(Ended::Changed);
        }
        let overdue = custody
            .moving
            .as_ref()
            .is_some_and(|moving| moving.is_overdue(self.now()));
        if overdue && custody.kind == CustodyKind::Arriving {
            let say = "it had not passed its trial on the target within the window".to_owned();
            return Some(Ended::Failed { tries: 1, say });
        }
        (custody.settings != self.settings.0).then_some(Ended::Restart)
    }
}
