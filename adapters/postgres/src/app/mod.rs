//! Hosts, apps and their settings.

mod history;
mod instruction;

use bronzeward_core::time::DbTime;
use bronzeward_custody::{Card, Custody, Move, Region};
use bronzeward_engine::ports::store::{
    AppFilter, AppReads, AppRow, AppWrites, BeginningOf, CopiedRevisions, Find, HostFilter,
    HostRow, Insert, List, Page, Paged, Read, Set, SettingsRow, Whole,
};
use bronzeward_words::apps::{
    AppAlert, AppRefusal, AppSettings, CustodyKind, CustodyStep, Cutover, InstructionKind,
    InstructionState, MoveState,
};
use bronzeward_words::id::{AppId, AppSettingsId, HostId};
use diesel::pg::Pg;
use diesel::prelude::*;

use crate::advisory::{AdvisoryLock, Class, Hold};
use crate::convert::{Out, one};
use crate::page::begin;
use crate::schema::{app, host, recovery_epoch};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::spelling::{documents, spelled, texts};
use crate::stored::{Assigned, Stored, insert, narrow, stored, values};

impl<M: Access> AppReads for PgRows<M> {}

impl AppWrites for PgTx {
    async fn lock_apps(&mut self) -> Out<()> {
        let lock = AdvisoryLock::of(Class::Apps);
        self.tx.lock(lock, Hold::Exclusive).await
    }
}

texts!(AppAlert, AppRefusal, CustodyKind, CustodyStep, Cutover);
texts!(InstructionKind, InstructionState, MoveState);
documents!(AppSettings, Card, Custody, Move);

spelled! {
    Region as String, |it| it.0.clone(), |name| Some(Self(name));
    u32 as i64, |it| i64::from(*it), |number| number.try_into().ok();
}

stored!(HostRow in host {
    id,
    name,
    region,
    machine: machine_id,
    by: (principal_id, role),
    at,
    card,
    lost_at,
} by HostId);

fn hosts(filter: &HostFilter) -> host::BoxedQuery<'static, Pg> {
    let mut query = host::table.into_boxed();
    narrow!(query, host { name: filter.name });
    query
}

impl<M: Access> Find<HostFilter, HostRow> for PgRows<M> {
    async fn find(&mut self, filter: &HostFilter) -> Out<Vec<HostRow>> {
        let query = hosts(filter).select(HostRow::COLUMNS);
        self.rows(query.order(host::id)).await
    }
}

impl<M: Access> List<HostFilter, HostId, HostRow> for PgRows<M> {
    async fn list(&mut self, filter: &HostFilter, page: &Page<HostId>) -> Out<Paged<HostRow>> {
        let query = hosts(filter).select(HostRow::COLUMNS);
        self.page(begin(query, page, "host", "at"), page).await
    }
}

impl Set<Whole, HostRow> for PgTx {
    async fn set(&mut self, _: Whole, row: HostRow) -> Out<()> {
        let insert = diesel::insert_into(host::table).values(row.assigned());
        let replace = insert.on_conflict(host::id).do_update().set(row.assigned());
        one(self.execute(replace).await?)
    }
}

stored!(AppRow in app {
    id,
    name,
    kind,
    host: host_id,
    host_since,
    settings: settings_id,
    found,
    by: (principal_id, role),
    at,
    custody,
} by AppId);

fn apps(filter: &AppFilter) -> app::BoxedQuery<'static, Pg> {
    let mut query = app::table.into_boxed();
    if filter.kind.is_none() {
        query = query.filter(app::kind.ne(CustodyKind::Gone.raw()));
    }
    narrow!(
        query,
        app {
            kind: filter.kind,
            name: filter.name,
            host_id: filter.host
        }
    );
    query
}

impl<M: Access> Find<AppFilter, AppRow> for PgRows<M> {
    async fn find(&mut self, filter: &AppFilter) -> Out<Vec<AppRow>> {
        let query = apps(filter).select(AppRow::COLUMNS);
        self.rows(query.order(app::id)).await
    }
}

impl<M: Access> List<AppFilter, AppId, AppRow> for PgRows<M> {
    async fn list(&mut self, filter: &AppFilter, page: &Page<AppId>) -> Out<Paged<AppRow>> {
        let query = apps(filter).select(AppRow::COLUMNS);
        self.page(begin(query, page, "app", "at"), page).await
    }
}

impl<M: Access> Find<CopiedRevisions, (AppId, u64)> for PgRows<M> {
    async fn find(&mut self, _: &CopiedRevisions) -> Out<Vec<(AppId, u64)>> {
        let copied = app::table.filter(app::revision.gt(0)).order(app::id);
        self.rows(copied.select((app::id, app::revision))).await
    }
}

impl Set<Whole, AppRow> for PgTx {
    async fn set(&mut self, _: Whole, row: AppRow) -> Out<()> {
        let losses = row.custody.as_ref().map_or(0, |it| it.losses.len() as u64);
        let values = || values!(app { [AppRow]: row, revision: row.revision(), losses: losses });
        let insert = diesel::insert_into(app::table).values(values());
        let replace = insert.on_conflict(app::id).do_update().set(values());
        one(self.execute(replace).await?)
    }
}

stored!(SettingsRow in app_settings {
    id,
    app: app_id,
    settings,
    by: (principal_id, role),
    at,
} by AppSettingsId);

impl Insert<SettingsRow> for PgTx {
    async fn insert(&mut self, new: &SettingsRow) -> Out<()> {
        insert!(self, app_settings, new.assigned())
    }
}

impl<M: Access> Read<BeginningOf, (DbTime, bool)> for PgRows<M> {
    async fn read(&mut self, BeginningOf(epoch): BeginningOf) -> Out<Option<(DbTime, bool)>> {
        use recovery_epoch::{entered_at, origin, table};
        let row = table.find(epoch.raw()).select((entered_at, origin));
        let row: Option<(DbTime, String)> = self.row(row).await?;
        Ok(row.map(|(at, began_by)| (at, began_by == "entry")))
    }
}
