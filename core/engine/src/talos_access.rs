//! Looks at a Talos access before a node is dialled with it: one that has expired opens none, and
//! the node would say so only by ending the connection.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use bronzeward_core::node_observation::{AccessVersion, Values};
use bronzeward_core::operation::attempt::ResponseClass;
use bronzeward_core::talos_access::Lasting;
use bronzeward_words::id::{ClusterId, OperationId};

use crate::ports::node::{NodeObservation, NotUsable, TalosAccess};
use crate::ports::store::{Read as _, Snapshot as _, Store};
use crate::world::{Db, World};

/// A cluster's Talos access as one use reads it, with the version that is recorded. It has
/// no Debug.
pub struct Accessed {
    pub cluster: ClusterId,
    pub access: TalosAccess,
    pub version: AccessVersion,
}

impl Accessed {
    /// What is recorded of a reading that was made with it.
    pub(crate) fn beside(&self, seen: NodeObservation) -> Values {
        tell_read(self.cluster, &seen);
        Values {
            access_expires: self.access.expires(),
            ..seen.into_values(self.version.clone())
        }
    }
}

/// Tells whoever counts calls how a node answered. It is no line of the log.
fn called(cluster: ClusterId, call: &'static str, class: &'static str) {
    tracing::info!(target: "call", of = "node", cluster = cluster.as_str(), call, class);
}

pub(crate) fn tell_read(cluster: ClusterId, seen: &NodeObservation) {
    let configuration = seen
        .configuration
        .as_ref()
        .and_then(|read| read.as_ref().err());
    let unread = seen.identity.as_ref().err().or(configuration);
    called(
        cluster,
        "read",
        unread.map_or("ok", |why| why.code.as_str()),
    );
}

pub(crate) fn tell_applied(cluster: ClusterId, operation: OperationId, class: ResponseClass) {
    called(cluster, "apply", class.as_str());
    if class == ResponseClass::Transport {
        tracing::warn!(
            event = "answer-lost",
            %cluster,
            %operation,
            "nobody knows whether a request landed; a recovery-admin has to account for it"
        );
    }
}

pub(crate) const EXPIRED: NotUsable = NotUsable {
    member: "crt",
    rule: "has expired",
};

/// The day of each cluster's latest warning. It decides nothing but what is logged.
static WARNED: Mutex<BTreeMap<ClusterId, i64>> = Mutex::new(BTreeMap::new());

/// Refuses an access that has expired by the database's clock, and warns once a day of one that
/// soon will. Where the clock cannot be read, the access counts: nothing can be recorded then.
pub(crate) async fn check<W: World>(
    db: &Db<W>,
    cluster: ClusterId,
    access: &TalosAccess,
) -> Result<(), NotUsable> {
    let Some(expires) = access.expires() else {
        return Ok(());
    };
    let Ok(now) = db.store().clock().await else {
        return Ok(());
    };
    match Lasting::of(expires, now) {
        Lasting::Over => return Err(EXPIRED),
        Lasting::Days(days) if is_first_today(cluster, now.as_seconds() / 86_400) => {
            tracing::warn!(
                event = "talos-access-expires",
                %cluster,
                days,
                "a cluster's Talos access ends soon: write a new talosconfig"
            );
        }
        Lasting::Days(_) | Lasting::Long => {}
    }
    Ok(())
}

/// The access with the forwarders that its cluster names, in place of the talosconfig's. Where the
/// cluster cannot be read it has none: the talosconfig's may be the ones that are not to be used.
pub(crate) async fn of_cluster<W: World>(
    db: &Db<W>,
    cluster: ClusterId,
    access: TalosAccess,
) -> TalosAccess {
    let Ok(mut snapshot) = db.store().snapshot().await else {
        return access.through(Vec::new());
    };
    let row = snapshot.read(cluster).await;
    snapshot.close().await;
    match row {
        Ok(Some(row)) if row.forwarders.is_empty() => access,
        Ok(Some(row)) => access.through(row.forwarders),
        Ok(None) | Err(_) => access.through(Vec::new()),
    }
}

fn is_first_today(cluster: ClusterId, day: i64) -> bool {
    let mut warned = WARNED.lock().unwrap_or_else(PoisonError::into_inner);
    warned.insert(cluster, day) != Some(day)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_is_warned_of_once_a_day() {
        let (one, other) = (ClusterId::from_bits(1), ClusterId::from_bits(2));
        let warned = [(one, 5), (one, 5), (other, 5), (one, 6), (one, 6)];
        let first = warned.map(|(cluster, day)| is_first_today(cluster, day));
        assert_eq!(first, [true, false, true, true, false]);
    }
}
