//! The installation's row, idempotency records and acts.

use bronzeward_core::act::ActEntry;
use bronzeward_core::recovery::Installation;
use bronzeward_core::request::{Fingerprint, IdempotencyKey};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ActFilter, ActRow, IdempotencyRecord, Idempotent, Insert, InsertWith, List, Page, Paged, Read,
    RequestKey, RequestReads, RequestWrites,
};
use bronzeward_words::CallerKind;
use bronzeward_words::canonical::DigestKey;
use bronzeward_words::id::ActId;
use diesel::dsl::sql;
use diesel::prelude::*;
use diesel::sql_types::{Bool, Timestamptz};

use crate::convert::{Out, fault};
use crate::page::begin;
use crate::schema::{act, idempotency_record, installation_state};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::spelling::{parts, spelled, texts};
use crate::stored::{Stored, insert, loaded, narrow, stored};
use crate::time::Stamp;
use crate::time::clock_timestamp;

texts!(CallerKind, IdempotencyKey);

spelled! {
    DigestKey as String, |it| format!("transit/{}@v{}", it.name, it.version), |text| {
        Some(digest_key(&text)?)
    };
    Vec<String> as serde_json::Value, |it| it.clone().into(), |json| {
        serde_json::from_value(json).ok()
    };
}

fn digest_key(text: &str) -> Out<DigestKey> {
    let (name, version) = text
        .strip_prefix("transit/")
        .and_then(|rest| rest.rsplit_once("@v"))
        .ok_or_else(fault)?;
    Ok(DigestKey {
        name: name.to_owned(),
        version: version.parse().map_err(|_| fault())?,
    })
}

parts!(Fingerprint { digest: [u8; 32], key: Option<DigestKey> });
loaded!(Installation in installation_state { epoch: current_epoch, recovery_mode });

stored!(IdempotencyRecord in idempotency_record {
    fingerprint: (fingerprint, fingerprint_key),
    method,
    route,
    epoch,
    request: request_id,
    act: act_id,
    status,
    location,
    etag,
    body,
    operation: operation_id,
});
stored!(ActRow in act {
    id,
    principal: principal_id,
    kind: principal_kind,
    role,
    action,
    subjects,
    request: request_id,
    epoch,
    at,
});
impl<M: Access> Read<RequestKey, IdempotencyRecord> for PgRows<M> {
    async fn read(&mut self, RequestKey(of, key): RequestKey) -> Out<Option<IdempotencyRecord>> {
        let row = idempotency_record::table.find((of, key).raw());
        self.row(row.select(IdempotencyRecord::COLUMNS)).await
    }
}

impl<M: Access> List<ActFilter, ActId, ActRow> for PgRows<M> {
    async fn list(&mut self, filter: &ActFilter, page: &Page<ActId>) -> Out<Paged<ActRow>> {
        let mut query = act::table.select(ActRow::COLUMNS).into_boxed();
        narrow!(
            query,
            act {
                principal_id: filter.principal,
                action: filter.action
            }
        );
        if let Some(since) = filter.since {
            // Spares the walk over all earlier acts: see the index `act_block_at`.
            let from = sql::<Bool>("act.seq >= 4096 * (SELECT seq / 4096 FROM act WHERE at >= ")
                .bind::<Timestamptz, _>(since.raw())
                .sql(" ORDER BY 1 LIMIT 1)");
            query = query.filter(act::at.ge(since.raw())).filter(from);
        }
        // An act's number is given under the lock that orders acts, as its time is.
        self.page(begin(query, &page.by_time(), "act", "seq"), page)
            .await
    }
}

impl<M: Access> RequestReads for PgRows<M> {
    async fn installation(&mut self) -> Out<Installation> {
        let query = installation_state::table.select(Installation::COLUMNS);
        self.row(query).await?.ok_or_else(fault)
    }

    async fn clock(&mut self) -> Out<DbTime> {
        let at: Stamp = self.one(diesel::select(clock_timestamp())).await?;
        Ok(at.0)
    }

    async fn cursor_key(&mut self) -> Out<[u8; 32]> {
        let query = installation_state::table.select(installation_state::cursor_key);
        self.row(query).await?.ok_or_else(fault)
    }
}

impl Insert<Idempotent> for PgTx {
    async fn insert(&mut self, new: &Idempotent) -> Out<()> {
        insert!(self, idempotency_record {
            principal_id: new.principal,
            key: new.key,
            [IdempotencyRecord]: new.record,
            at: new.at,
        })
    }
}

impl InsertWith<ActEntry, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &ActEntry, at: &DbTime) -> Out<()> {
        insert!(self, act { [ActRow]: ActRow::of(new, *at), idempotency_key: new.key })
    }
}

impl RequestWrites for PgTx {}
