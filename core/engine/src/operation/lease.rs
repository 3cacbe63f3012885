//! An owner's lease on a plan's operation, extended while its owner works on that or waits.

use std::collections::BTreeSet;

use bronzeward_core::fence::lease_from;
use bronzeward_core::operation::OperationState;
use bronzeward_core::time::Span;
use bronzeward_words::rules::Rule;

use crate::lease::Beat;
use crate::operation::scene::{Owned, Refused};
use crate::ports::store::{Condition, Guard, LockMode, OperationChange, RequestReads, Save};
use crate::tx::{Failure, Kind, transact};
use crate::world::{Db, World};

/// Extends the lease from the time after the row's lock. Refused once the operation is
/// another owner's, has ended, or its lease has lapsed.
///
/// The installation is read without its lock: whoever waits to change it would hold up every
/// extension until the longest transaction has ended. A recovery entry takes each operation over
/// under the operation's own row, so nothing is extended past one.
pub async fn extend<W: World>(
    db: &Db<W>,
    owned: &Owned,
    length: Span,
) -> Result<(), Failure<Refused>> {
    let rules = db.rules();
    transact(db.store(), Kind::Job, async |mut tx| {
        let epoch = tx.peek().installation().await?.epoch;
        let ids = BTreeSet::from([owned.operation]);
        let (tx, mut rows) = tx.lock_operations(&ids, LockMode::NoKeyUpdate).await?;
        let (mut open, now) = tx.open_at().await?;
        let row = rows.pop().ok_or(Refused::Gone)?;
        let (state, token) = (OperationState::parse(&row.state), &owned.fence);
        if state.is_none_or(OperationState::is_terminal) {
            let own = row.fence.as_ref() == Some(token);
            let refused = if own {
                Refused::Gone
            } else {
                Refused::NotOwner
            };
            return Err(refused.into());
        }
        let holding = OperationState::HOLDING.to_vec();
        let guard = Guard::new()
            .and(Condition::StateIn(holding))
            .fenced(&rules, token, epoch)
            .when(&rules, Rule::LeaseLive, Condition::LeaseLive);
        let until = lease_from(now, length);
        let rows = open.rows();
        rows.save(owned.operation, &guard, OperationChange::extend(until))
            .await?
            .or(Refused::NotOwner)?;
        open.done(())
    })
    .await
    .map(|committed| committed.into_inner())
}

/// One extension, as who works on the operation hears of it.
pub(crate) async fn beat<W: World>(db: &Db<W>, owned: &Owned, length: Span) -> Beat {
    match extend(db, owned, length).await {
        Ok(()) => Beat::Kept,
        // A judgement ends the operation, and an extension that waited for its lock can be answered
        // before its COMMIT is.
        Err(Failure::Refused(Refused::Gone)) => Beat::Ended,
        Err(Failure::Refused(_)) => Beat::Lost,
        Err(_) => {
            let operation = owned.operation;
            tracing::warn!(event = "operation-heartbeat-failed", %operation, "a heartbeat failed");
            Beat::Failed
        }
    }
}
