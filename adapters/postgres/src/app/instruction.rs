//! What people asked of apps and hosts, and the moves that came of it.

use bronzeward_engine::ports::store::{
    Find, InstructionRow, Instructions, List, MoveFilter, MoveRow, Page, Paged, Set, Whole,
};
use bronzeward_words::apps::InstructionState;
use bronzeward_words::id::{InstructionId, MoveId};
use diesel::pg::Pg;
use diesel::prelude::*;

use crate::convert::{Out, one};
use crate::page::begin;
use crate::schema::{app_instruction, app_move};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::{Assigned, Stored, narrow, stored, values};

stored!(InstructionRow in app_instruction {
    id,
    kind,
    app: app_id,
    host: host_id,
    moving: move_id,
    settings: settings_id,
    words,
    stakes,
    by: (principal_id, role),
    epoch,
    act: act_id,
    at,
    state,
    refusal,
    say,
} by InstructionId);

impl<M: Access> Find<Instructions, InstructionRow> for PgRows<M> {
    async fn find(&mut self, filter: &Instructions) -> Out<Vec<InstructionRow>> {
        use app_instruction::{app_id, host_id, number, state, table};
        let all = table.select(InstructionRow::COLUMNS).into_boxed();
        let query = match *filter {
            Instructions::Open => all
                .filter(state.eq(InstructionState::Open.raw()))
                .order(number),
            Instructions::LastOfApp(app, most) => all
                .filter(app_id.eq(app.raw()))
                .order(number.desc())
                .limit(most.into()),
            Instructions::LastOfHost(host, most) => all
                .filter(host_id.eq(host.raw()))
                .filter(app_id.is_null())
                .order(number.desc())
                .limit(most.into()),
        };
        self.rows(query).await
    }
}

impl Set<Whole, InstructionRow> for PgTx {
    async fn set(&mut self, _: Whole, row: InstructionRow) -> Out<()> {
        let end = values!(app_instruction {
            state: row.state,
            refusal: row.refusal,
            say: row.say
        });
        let insert = diesel::insert_into(app_instruction::table).values(row.assigned());
        let replace = insert.on_conflict(app_instruction::id).do_update().set(end);
        one(self.execute(replace).await?)
    }
}

stored!(MoveRow in app_move {
    id,
    app: app_id,
    from: from_host,
    to: to_host,
    cutover,
    window_s,
    by: (principal_id, role),
    at,
    state,
    record,
    self_approval,
    ended_at,
    offline_ms,
    refusal,
    say,
} by MoveId);

fn moves(filter: &MoveFilter) -> app_move::BoxedQuery<'static, Pg> {
    use app_move::{ended_at, from_host, table, to_host};
    let mut query = table.into_boxed();
    narrow!(
        query,
        app_move {
            app_id: filter.app,
            state: filter.state
        }
    );
    if let Some(host) = filter.host {
        query = query.filter(from_host.eq(host.raw()).or(to_host.eq(host.raw())));
    }
    if filter.open {
        query = query.filter(ended_at.is_null());
    }
    query
}

impl<M: Access> Find<MoveFilter, MoveRow> for PgRows<M> {
    async fn find(&mut self, filter: &MoveFilter) -> Out<Vec<MoveRow>> {
        let query = moves(filter).select(MoveRow::COLUMNS);
        self.rows(query.order(app_move::id)).await
    }
}

impl<M: Access> List<MoveFilter, MoveId, MoveRow> for PgRows<M> {
    async fn list(&mut self, filter: &MoveFilter, page: &Page<MoveId>) -> Out<Paged<MoveRow>> {
        let query = moves(filter).select(MoveRow::COLUMNS);
        self.page(begin(query, page, "app_move", "at"), page).await
    }
}

impl Set<Whole, MoveRow> for PgTx {
    async fn set(&mut self, _: Whole, row: MoveRow) -> Out<()> {
        let ready = row.record.as_ref().and_then(|record| record.ready.as_ref());
        let needs = ready.map(|ready| ready.needs_s);
        let values = || values!(app_move { [MoveRow]: row, needs_s: needs });
        let insert = diesel::insert_into(app_move::table).values(values());
        let replace = insert.on_conflict(app_move::id).do_update().set(values());
        one(self.execute(replace).await?)
    }
}
