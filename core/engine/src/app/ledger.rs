//! The database as the steward has it.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_apps::ports::{
    Books, Fault, HostSeen, Instruction, KnownHost, Ledger, Order, Outcome,
};
use bronzeward_core::recovery::StartMode;
use bronzeward_core::time::DbTime;
use bronzeward_custody::{Custody, Epoch, Region, Standing};
use bronzeward_words::apps::{AppSettings, InstructionKind, InstructionState};
use bronzeward_words::id::{AppId, InstructionId};

use super::copy::{copy, found_host, settle};
use super::{AppWorld, moment, storable, time};
use crate::ports::store::{
    AppAlertRow, AppReads, AppWrites, BeginningOf, CopiedRevisions, HostFilter, HostRow,
    InstructionRow, Instructions, LockMode, MoveRow, Read as _, SettingsRow, Snapshot as _,
    StandingAlerts, Store as _, StoreError, Whole,
};
use crate::ports::{Alert, AlertSink};
use crate::tx::{Failure, Kind, transact};
use crate::world::Db;

pub struct AppLedger<W: AppWorld> {
    pub db: Db<W>,
    pub alerts: Arc<W::Alerts>,
}

/// What one transaction of the steward writes.
#[derive(Clone, Copy)]
enum News<'a> {
    Settled(InstructionId, &'a Outcome),
    Custody(&'a Custody, Option<&'a AppSettings>),
    Hosts(&'a [HostSeen]),
    Alerts(&'a [Standing]),
}

fn unread(error: StoreError) -> Fault {
    Fault::Away(format!("the database could not be read: {error}"))
}

impl<W: AppWorld> AppLedger<W> {
    async fn write(&self, news: News<'_>) -> Result<(), Fault> {
        let rules = self.db.rules();
        let written = transact(self.db.store(), Kind::Job, async |tx| {
            let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
            if !self.db.admits(installation.epoch) {
                return Err(().into());
            }
            let (mut open, now) = tx.lock_apps().await?.open_at().await?;
            let rows = open.rows();
            match news {
                News::Settled(id, outcome) => settle(rows, id, outcome, now).await?,
                News::Custody(it, settings) => copy(rules, rows, it, settings, now).await?,
                News::Hosts(hosts) => see_hosts(rows, hosts, now).await?,
                // Told before the commit: after a crash between the two, twice rather than never.
                News::Alerts(standing) => {
                    for row in changed_alerts(rows, standing, now).await? {
                        self.alerts.raise(Alert::App(Box::new(row)));
                    }
                }
            }
            open.done(())
        });
        let say = match written.await {
            Ok(_) => return Ok(()),
            Err(Failure::Refused(())) => "the database is in a later epoch".to_owned(),
            Err(failure) => format!("the database did not confirm a write: {failure:?}"),
        };
        Err(Fault::Away(say))
    }
}

impl<W: AppWorld> Ledger for AppLedger<W> {
    async fn books(&self) -> Result<Option<Books>, Fault> {
        if let StartMode::Recovery { entered: None, .. } = self.db.start_mode() {
            return Ok(None);
        }
        let mut snapshot = self.db.store().snapshot().await.map_err(unread)?;
        let books = books(&mut snapshot).await;
        snapshot.close().await;
        let books = books.map_err(unread)?;
        Ok(self.db.admits(books.epoch.id).then_some(books))
    }

    async fn is_open(&self, id: InstructionId) -> Result<bool, Fault> {
        let mut snapshot = self.db.store().snapshot().await.map_err(unread)?;
        let row: Result<Option<InstructionRow>, _> = snapshot.read(id).await;
        snapshot.close().await;
        let row = row.map_err(unread)?;
        Ok(row.is_some_and(|row| row.state == InstructionState::Open))
    }

    async fn settle(&self, id: InstructionId, outcome: Outcome) -> Result<(), Fault> {
        self.write(News::Settled(id, &outcome)).await
    }

    async fn copy(&self, custody: &Custody, settings: Option<&AppSettings>) -> Result<(), Fault> {
        self.write(News::Custody(custody, settings)).await
    }

    async fn see_hosts(&self, hosts: &[HostSeen]) -> Result<(), Fault> {
        self.write(News::Hosts(hosts)).await
    }

    async fn alert(&self, standing: &[Standing]) -> Result<(), Fault> {
        self.write(News::Alerts(standing)).await
    }
}

async fn books<S: AppReads>(rows: &mut S) -> Result<Books, StoreError> {
    let installation = rows.installation().await?;
    let beginning: Option<(DbTime, bool)> = rows.read(BeginningOf(installation.epoch)).await?;
    let (began, entered) = beginning.ok_or(StoreError::Fault)?;
    let open: Vec<InstructionRow> = rows.find(&Instructions::Open).await?;
    let mut instructions = Vec::new();
    for row in open {
        instructions.push(Instruction {
            id: row.id,
            by: row.by.principal,
            epoch: row.epoch,
            order: order(rows, row).await?,
        });
    }
    let revisions: Vec<(AppId, u64)> = rows.find(&CopiedRevisions).await?;
    let hosts: Vec<HostRow> = rows.find(&HostFilter::default()).await?;
    let known = |row: HostRow| {
        let known = KnownHost {
            name: row.name,
            region: row.region,
            machine: row.machine,
        };
        (row.id, known)
    };
    Ok(Books {
        epoch: Epoch {
            id: installation.epoch,
            began: moment(began),
            entered,
        },
        recovering: installation.recovery_mode,
        instructions,
        revisions: revisions.into_iter().collect(),
        hosts: hosts.into_iter().map(known).collect(),
    })
}

/// What the instruction's kind always has.
fn given<T>(value: Option<T>) -> Result<T, StoreError> {
    value.ok_or(StoreError::Fault)
}

async fn order<S: AppReads>(rows: &mut S, row: InstructionRow) -> Result<Order, StoreError> {
    let settings: Option<SettingsRow> = match row.settings {
        Some(id) => rows.read(id).await?,
        None => None,
    };
    let settings = given(settings.map(|row| (row.id, Box::new(row.settings))));
    let (app, host, id) = (given(row.app), given(row.host), given(row.moving));
    Ok(match row.kind {
        InstructionKind::Create => Order::Create {
            app: app?,
            name: given(rows.read(app?).await?)?.name,
            host: host?,
            settings: settings?,
        },
        InstructionKind::Settings => Order::Settings {
            app: app?,
            settings: settings?,
        },
        InstructionKind::Move => {
            let asked: MoveRow = given(rows.read(id?).await?)?;
            Order::Move {
                app: asked.app,
                id: asked.id,
                to: asked.to,
                cutover: given(asked.cutover)?,
                window_s: given(asked.window_s)?,
            }
        }
        InstructionKind::Approve => Order::Approve {
            app: app?,
            id: id?,
            inputs: given(row.words)?,
        },
        InstructionKind::Abort => Order::Abort {
            app: app?,
            id: id?,
            reason: given(row.words)?,
        },
        InstructionKind::Clear => Order::Clear { app: app? },
        InstructionKind::Rescue => Order::Rescue {
            app: app?,
            host: host?,
        },
        InstructionKind::Delete => Order::Delete { app: app? },
        InstructionKind::Lost => Order::Lost {
            host: host?,
            apps: row.stakes.into_iter().collect(),
        },
    })
}

async fn see_hosts<T: AppWrites>(
    rows: &mut T,
    hosts: &[HostSeen],
    now: DbTime,
) -> Result<(), StoreError> {
    for seen in hosts {
        let known: Option<HostRow> = rows.read(seen.host).await?;
        let mut row = known.unwrap_or_else(|| found_host(seen.host, "", now));
        row.card = seen.card.clone().or(row.card);
        row.lost_at = row.lost_at.or(seen.lost_at.map(time));
        if let (None, Some(card)) = (row.by, &row.card) {
            (row.name, row.region) = (storable(&card.name), Region(storable(&card.region.0)));
        }
        rows.set(Whole, row).await?;
    }
    Ok(())
}

/// Writes and gives those that end and those that begin.
async fn changed_alerts<T: AppWrites>(
    rows: &mut T,
    standing: &[Standing],
    now: DbTime,
) -> Result<Vec<AppAlertRow>, StoreError> {
    let key = |row: &AppAlertRow| (row.app, row.alert, row.about.clone());
    let fresh = standing.iter().map(|one| AppAlertRow {
        app: one.app,
        alert: one.alert,
        about: storable(&one.about),
        say: storable(&one.say),
        since: now,
        stands: true,
    });
    let mut new: BTreeMap<_, _> = fresh.map(|row| (key(&row), row)).collect();
    let mut changed: Vec<AppAlertRow> = rows.find(&StandingAlerts(None)).await?;
    changed.retain(|told| new.remove(&key(told)).is_none());
    changed.iter_mut().for_each(|ended| ended.stands = false);
    changed.extend(new.into_values());
    for row in &changed {
        rows.set(Whole, row.clone()).await?;
    }
    Ok(changed)
}
