//! The installation's row, idempotency records and acts.

use bronzeward_core::act::ActEntry;
use bronzeward_core::recovery::Installation;
use bronzeward_core::request::IdempotencyKey;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ActFilter, ActRow, IdempotencyRecord, Idempotent, InsertWith, List, Page, Paged, Read,
    RequestKey, RequestReads, RequestWrites, StoreError,
};
use bronzeward_words::id::{ActId, PrincipalId};

use crate::pg::Row;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::kept::{Out, inserted, kept};
use crate::store::page::{begin, paged};

tables! {
    RequestTables in request {
        installation: () => Installation,
        cursor_key: () => CursorKey,
        /// By their sequence, which is the order in which they were recorded.
        acts: i64 => Act,
        act_order: ActId => Sequence,
        idempotency: (PrincipalId, IdempotencyKey) => Idempotent,
    }
}

/// What cursors are sealed with. It has no Debug.
#[derive(Clone)]
pub struct CursorKey(pub [u8; 32]);

#[derive(Clone, Debug)]
pub struct Act {
    pub row: ActRow,
    pub key: Option<IdempotencyKey>,
}

/// An act's place in the order of recording.
#[derive(Clone, Copy, Debug)]
pub struct Sequence(pub i64);

impl Row<()> for CursorKey {}
impl Row<ActId> for Sequence {}

kept!(Installation as "installation_state", |_: (), _| { lock Installation(0) });

kept!(Idempotent as "idempotency_record", |_: (PrincipalId, IdempotencyKey), row| {
    checks { "idempotency_record_status_check": (200..=499).contains(&row.record.status) }
    parents {
        principal_id: row.principal,
        operation_id: row.record.operation,
        act_id: row.record.act,
    }
});

inserted!(Idempotent, "insert idempotency record", |new| (
    new.principal,
    new.key.clone()
));

impl Read<RequestKey, IdempotencyRecord> for Session {
    async fn read(&mut self, RequestKey(of, key): RequestKey) -> Out<Option<IdempotencyRecord>> {
        self.statement("read idempotency record").await?;
        let found = self.version::<_, Idempotent>(&(of, key));
        Ok(found.map(|row| row.record.clone()))
    }
}

impl List<ActFilter, ActId, ActRow> for Session {
    async fn list(&mut self, filter: &ActFilter, page: &Page<ActId>) -> Out<Paged<ActRow>> {
        let fits = |row: &ActRow| {
            let action = filter.action.as_deref();
            filter.principal.is_none_or(|by| row.principal == by)
                && action.is_none_or(|action| row.action == action)
                && filter.since.is_none_or(|since| row.at >= since)
        };
        self.query("read acts", |tables, eye| {
            let acts = tables.request.acts.iter(eye);
            let acts = acts.map(|(number, act)| (*number, &act.row));
            let acts = begin(acts, &page.by_time(), |(number, row)| (*number, row.id));
            let acts = acts.map(|(_, row)| row).filter(|row| fits(row));
            paged(acts.cloned(), page)
        })
        .await
    }
}

impl RequestReads for Session {
    async fn installation(&mut self) -> Out<Installation> {
        let row = self
            .query("read installation", |tables, eye| {
                tables.request.installation.get(eye, &()).copied()
            })
            .await?;
        row.ok_or(StoreError::Fault)
    }

    async fn clock(&mut self) -> Out<DbTime> {
        self.statement("read the time").await?;
        Ok(Session::now(self))
    }

    async fn cursor_key(&mut self) -> Out<[u8; 32]> {
        let key = self
            .query("read cursor key", |tables, eye| {
                tables.request.cursor_key.get(eye, &()).map(|key| key.0)
            })
            .await?;
        key.ok_or(StoreError::Fault)
    }
}

impl InsertWith<ActEntry, DbTime> for Session {
    async fn insert_with(&mut self, new: &ActEntry, at: &DbTime) -> Out<()> {
        self.statement("insert act").await?;
        self.check("act_request", new.key.is_none() || new.request.is_some())?;
        self.free::<_, Sequence>(&new.id, "act_pkey").await?;
        let (row, key) = (ActRow::of(new, *at), new.key.clone());
        let place = self.next_number()?;
        self.put(place, Act { row, key })?;
        self.put(new.id, Sequence(place))?;
        self.follow("act_principal_id_fkey", new.actor.principal.into())
            .await
    }
}

impl RequestWrites for Session {}
