//! Looking for a request's key, and answering a request that was made before.

use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::request::{Found, Lookup, look_up};

use super::{Admitted, Answer, EpochRead, Refused, Rendered, Requests, epoch_mismatch, unreadable};
use crate::ports::store::{
    IdempotencyRecord, LockMode, Read, RequestKey, RequestReads, Snapshot, Store,
};
use crate::request::fingerprints::same_request;
use crate::tx::{Kind, transact};
use crate::world::World;

impl<W: World> Requests<'_, W> {
    /// The lookup of a route that works before its transaction. Without a record, only a lookup
    /// under the key's lock may refuse the epoch, so a mismatch is read again there.
    pub(crate) async fn first_lookup(
        &self,
        admitted: &Admitted,
    ) -> Result<Option<Answer>, Refused> {
        let mut snapshot = self.db.store().snapshot().await.map_err(|_| unreadable())?;
        let installation = snapshot.installation().await.map_err(|_| unreadable())?;
        let read = EpochRead::from(&installation);
        let record = snapshot
            .read(RequestKey(admitted.actor.principal, admitted.key.clone()))
            .await
            .map_err(|_| unreadable())?;
        snapshot.close().await;
        match record {
            Some(record) => Ok(Some(self.answer_found(admitted, record, read)?)),
            None if admitted
                .expected_epoch
                .is_none_or(|expected| expected == read.epoch) =>
            {
                Ok(None)
            }
            None => self.lookup_under_lock(admitted).await,
        }
    }

    /// The lookup under the key's lock, in a transaction of its own.
    async fn lookup_under_lock(&self, admitted: &Admitted) -> Result<Option<Answer>, Refused> {
        let principal = admitted.actor.principal;
        let looked = transact::<_, _, (), _, _>(self.db.store(), Kind::Lookup, async |tx| {
            let tx = tx.lock_key(principal, &admitted.key).await?;
            let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let record = tx
                .peek()
                .read(RequestKey(principal, admitted.key.clone()))
                .await?;
            tx.open().done((record, EpochRead::from(&*installation)))
        })
        .await;
        let (record, read) = looked.map_err(|_| unreadable())?.into_inner();
        if let Some(record) = record {
            return Ok(Some(self.answer_found(admitted, record, read)?));
        }
        match look_up(&self.db.rules(), None, read.epoch, admitted.expected_epoch) {
            Lookup::EpochMismatch { current } => Err(Refused {
                problem: epoch_mismatch(current),
                read: Some(read),
            }),
            _ => Ok(None),
        }
    }

    /// Answers from a stored record, or refuses it.
    pub(crate) fn answer_found(
        &self,
        admitted: &Admitted,
        record: IdempotencyRecord,
        read: EpochRead,
    ) -> Result<Answer, Refused> {
        // What is left open matters only to a record that would be compared at all.
        let (same_request, open) = match same_request(admitted, &record) {
            Ok(same) => (same, None),
            Err(problem) => (None, Some(problem)),
        };
        let found = Found {
            same_request,
            epoch: record.epoch,
            foreign_entry: self.db.start().is_foreign(record.epoch),
        };
        let refusal = match look_up(
            &self.db.rules(),
            Some(found),
            read.epoch,
            admitted.expected_epoch,
        ) {
            Lookup::Replay | Lookup::Execute => {
                return Ok(Answer {
                    rendered: Rendered {
                        status: record.status,
                        location: record.location,
                        etag: record.etag,
                        body: record.body,
                        operation: record.operation,
                    },
                    replayed: true,
                    read,
                });
            }
            Lookup::OtherRequest => open.unwrap_or_else(|| {
                Problem::new(ProblemCode::IdempotencyKeyReused)
                    .say("The key was used for another request.")
            }),
            Lookup::EarlierEpoch { stored } => Problem::conflict(
                "The key's request was answered in an earlier epoch; use a new key.",
            )
            .naming("request", record.request)
            .naming("epoch", stored),
            Lookup::EpochMismatch { current } => epoch_mismatch(current),
        };
        Err(Refused {
            problem: refusal,
            read: Some(read),
        })
    }

    /// A lost COMMIT answer: the key's lock waits for the lost transaction to end, and the
    /// record says whether it committed.
    pub(super) async fn resolve_unknown(&self, admitted: &Admitted) -> Result<Answer, Refused> {
        match self.lookup_under_lock(admitted).await {
            Ok(Some(answer)) => Ok(Answer {
                replayed: false,
                ..answer
            }),
            Ok(None) => Err(Problem::dependency_unavailable(
                "The connection was lost at commit. Nothing was committed.",
            )
            .into()),
            Err(Refused { read: Some(read), problem }) => Err(Refused { problem, read: Some(read) }),
            Err(_) => Err(Problem::internal(
                "The connection was lost at commit and the outcome is unknown. Retry under the same key.",
            )
            .into()),
        }
    }
}
