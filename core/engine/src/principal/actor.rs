//! The principal that acts, as its act's transaction locks it.

use std::collections::BTreeMap;

use bronzeward_core::principal::authority::actor_stands;
use bronzeward_core::problem::Problem;
use bronzeward_words::rules::{Rule, Rules};

use crate::plan::approval::identity_revoked;
use crate::ports::store::{LockMode, StoreError, StoreTx};
use crate::request::Admitted;
use crate::tx::level::{Before, Principals};
use crate::tx::{Abort, Tx, lock_by};

/// The acting principal FOR SHARE, so that its revocation waits for this act or precedes it;
/// a revoked one is refused.
pub(crate) async fn standing_actor<R: Rules, T: StoreTx, L: Before<Principals>>(
    rules: &R,
    tx: Tx<T, L>,
    admitted: &Admitted,
) -> Result<Tx<T, Principals>, Abort<Problem>> {
    let actor = BTreeMap::from([(admitted.actor.principal, Some(LockMode::Share))]);
    let (tx, rows) = tx.lock_principals(&actor).await?;
    let revoked = rows.iter().any(|row| row.principal.revoked_at.is_some());
    actor_stands(rules, revoked).map_err(|_| identity_revoked())?;
    Ok(tx)
}

/// The acting principal FOR KEY SHARE, which its act's row refers to: whoever holds it FOR
/// UPDATE waits for the act-order lock next.
pub(crate) async fn held_actor<R: Rules, T: StoreTx, L: Before<Principals>>(
    rules: &R,
    tx: Tx<T, L>,
    admitted: &Admitted,
) -> Result<Tx<T, Principals>, StoreError> {
    let mode = lock_by(rules, Rule::ActorHeld, LockMode::KeyShare);
    tx.hold_principal(admitted.actor.principal, mode).await
}
