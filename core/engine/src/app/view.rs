//! Hosts and apps with what is answered beside their rows.

use bronzeward_core::time::DbTime;
use bronzeward_custody::{Custody, Region, Timing};
use bronzeward_words::apps::{CustodyKind, Restart};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{AppId, HostId};
use serde_json::json;

use super::moment;
use crate::ports::store::{
    AppAlertRow, AppFilter, AppReads, AppRow, HostRow, InstructionRow, Instructions, MoveFilter,
    MoveRow, SettingsRow, StandingAlerts, StoreError,
};

/// How many of its instructions an app or a host is answered with.
const INSTRUCTIONS_SHOWN: u16 = 20;

/// Whether an app may be sent to it.
pub(super) fn is_live(host: &HostRow, timing: &Timing, now: DbTime) -> bool {
    let card = host.card.as_ref();
    host.lost_at.is_none() && card.is_some_and(|card| card.is_fresh(timing, moment(now)))
}

pub struct HostView {
    pub row: HostRow,
    pub live: bool,
    pub instructions: Vec<InstructionRow>,
}

impl HostView {
    pub async fn of<S: AppReads>(
        rows: &mut S,
        row: HostRow,
        timing: &Timing,
        now: DbTime,
    ) -> Result<Self, StoreError> {
        let last = Instructions::LastOfHost(row.id, INSTRUCTIONS_SHOWN);
        Ok(Self {
            live: is_live(&row, timing, now),
            instructions: rows.find(&last).await?,
            row,
        })
    }
}

pub struct AppView {
    pub row: AppRow,
    /// The one that has not ended.
    pub moving: Option<MoveRow>,
    /// Whether the program of its last tenure has answered, if its custodian's card says.
    pub answered: Option<bool>,
    pub alerts: Vec<AppAlertRow>,
    pub instructions: Vec<InstructionRow>,
}

impl AppView {
    pub async fn of<S: AppReads>(rows: &mut S, row: AppRow) -> Result<Self, StoreError> {
        let mut open: Vec<MoveRow> = rows.find(&MoveFilter::open_of(row.id)).await?;
        let last = Instructions::LastOfApp(row.id, INSTRUCTIONS_SHOWN);
        let host: Option<HostRow> = match row.host {
            Some(host) => rows.read(host).await?,
            None => None,
        };
        let told = host.and_then(|host| host.card?.answered);
        let tenure = row.custody.as_ref().and_then(|it| it.tenure.as_ref());
        let answered =
            (told.zip(tenure)).map(|(told, last)| told.get(&row.id) == Some(&last.number));
        Ok(Self {
            answered,
            moving: open.pop(),
            alerts: rows.find(&StandingAlerts(Some(row.id))).await?,
            instructions: rows.find(&last).await?,
            row,
        })
    }
}

/// What is given up with a host.
pub struct Stakes {
    pub host: HostId,
    pub apps: Vec<Stake>,
}

pub struct Stake {
    pub app: AppId,
    pub name: String,
    pub kind: CustodyKind,
    pub since: Option<DbTime>,
    pub tenures: Vec<u64>,
    pub stored_in: Option<Region>,
    pub restart: Option<Restart>,
}

impl Stakes {
    pub async fn of<S: AppReads>(rows: &mut S, host: HostId) -> Result<Self, StoreError> {
        let there = AppFilter {
            host: Some(host),
            ..AppFilter::default()
        };
        let held: Vec<AppRow> = rows.find(&there).await?;
        let mut apps = Vec::new();
        for row in held {
            let settings: Option<SettingsRow> = rows.read(row.settings).await?;
            let tenures = row.custody.as_ref().map(Custody::at_stake);
            let data = row.custody.and_then(|custody| custody.data);
            apps.push(Stake {
                app: row.id,
                name: row.name,
                kind: row.kind,
                since: row.host_since,
                tenures: tenures.unwrap_or_default(),
                stored_in: data.map(|data| data.region),
                restart: settings.map(|row| row.settings.restart),
            });
        }
        Ok(Self { host, apps })
    }

    pub fn digest(&self) -> String {
        let each = self.apps.iter().map(|it| {
            let since = it.since.map(DbTime::as_micros);
            json!([it.app, it.kind, since, it.tenures, it.stored_in, it.restart])
        });
        let all = json!([self.host, each.collect::<Vec<_>>()]).to_string();
        format!("sha256:{}", Digest::of(all.as_bytes()).hex())
    }
}
