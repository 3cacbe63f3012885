//! What happened to apps: their timelines, and the alerts that were told.

use bronzeward_engine::ports::store::{
    AppAlertRow, AppEntryRow, AppTimeline, Find, Insert, List, Order, Page, Paged, Set,
    StandingAlerts, Whole,
};
use diesel::prelude::*;

use crate::convert::{Out, one};
use crate::schema::{app_alert, app_entry};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::{Assigned, Stored, insert, narrow, stored};

stored!(AppEntryRow in app_entry {
    app: app_id,
    revision,
    at,
    by: author,
    what,
    from: from_kind,
    to: to_kind,
    moving: move_id,
    took_ms,
});

impl<M: Access> List<AppTimeline, u64, AppEntryRow> for PgRows<M> {
    async fn list(&mut self, of: &AppTimeline, page: &Page<u64>) -> Out<Paged<AppEntryRow>> {
        use app_entry::{app_id, revision, table};
        let all = table.filter(app_id.eq(of.0.raw()));
        let all = all.select(AppEntryRow::COLUMNS).into_boxed();
        let after: Option<i64> = page.after.raw();
        let query = match page.order {
            Order::Own | Order::Oldest => {
                all.filter(revision.gt(after.unwrap_or(0))).order(revision)
            }
            Order::Newest => all
                .filter(revision.lt(after.unwrap_or(i64::MAX)))
                .order(revision.desc()),
        };
        self.page(query, page).await
    }
}

impl Insert<AppEntryRow> for PgTx {
    async fn insert(&mut self, new: &AppEntryRow) -> Out<()> {
        insert!(self, app_entry, new.assigned())
    }
}

stored!(AppAlertRow in app_alert {
    app: app_id,
    alert,
    about,
    say,
    since,
    stands,
});

impl<M: Access> Find<StandingAlerts, AppAlertRow> for PgRows<M> {
    async fn find(&mut self, of: &StandingAlerts) -> Out<Vec<AppAlertRow>> {
        use app_alert::{about, alert, since, stands, table};
        let standing = table.filter(stands).select(AppAlertRow::COLUMNS);
        let mut query = standing.into_boxed();
        narrow!(query, app_alert { app_id: of.0 });
        self.rows(query.order((since, alert, about))).await
    }
}

impl Set<Whole, AppAlertRow> for PgTx {
    async fn set(&mut self, _: Whole, row: AppAlertRow) -> Out<()> {
        use app_alert::{about, alert, app_id, table};
        let insert = diesel::insert_into(table).values(row.assigned());
        let replace = insert.on_conflict((app_id, alert, about)).do_update();
        one(self.execute(replace.set(row.assigned())).await?)
    }
}
