//! Core values in the API's spelling, for several resources.

use bronzeward_api::Timestamp;
use bronzeward_api::bodies::common::{Acting, By, Controller};
use bronzeward_api::bodies::plan::WaitingFor;
use bronzeward_core::plan::waiting::{Record, Waiting};
use bronzeward_core::principal::Signed;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::EntryRow;
use bronzeward_engine::request::Refused;
use serde_json::{Map, Value};

pub fn time(at: DbTime) -> Timestamp {
    Timestamp(at.to_rfc3339())
}

pub fn acting(signed: Signed) -> Acting {
    Acting {
        principal: signed.principal,
        role: signed.role,
    }
}

pub fn waiting(waiting: &Waiting) -> WaitingFor {
    WaitingFor {
        condition: waiting.condition,
        since: time(waiting.since),
        record: waiting.record.map(|record| record.to_string()),
        operation: match waiting.record {
            Some(Record::Operation(operation)) => Some(operation),
            _ => None,
        },
        role: waiting.role,
        why: waiting.why,
    }
}

/// Who an entry is by: the identity where one acted, else the controller.
pub fn by(entry: &EntryRow) -> Result<By, Refused> {
    match (entry.actor, &entry.controller) {
        (Some(signed), _) => Ok(By::Acting(acting(signed))),
        (None, Some(controller)) => Ok(By::Controller(Controller {
            controller: controller.owner.instance().to_owned(),
            generation: controller
                .generation
                .map(|generation| generation.unsigned_abs()),
            epoch: entry.epoch,
        })),
        (None, None) => Err(Problem::internal("An entry by nobody.").into()),
    }
}

/// A counter that is never negative.
pub fn count(number: i64) -> u64 {
    number.unsigned_abs()
}

/// An entry's data: an object of its members.
pub fn object(member: &Member) -> Result<Map<String, Value>, Refused> {
    match crate::problem::value(member) {
        Value::Object(members) => Ok(members),
        _ => Err(Problem::internal("An entry without members.").into()),
    }
}

/// What was read for a whole page, to be taken out owner by owner.
pub(super) fn by_owner<K: Ord, T>(
    rows: impl IntoIterator<Item = (K, T)>,
) -> impl FnMut(K) -> Vec<T> {
    let mut owned = std::collections::BTreeMap::<K, Vec<T>>::new();
    for (owner, row) in rows {
        owned.entry(owner).or_default().push(row);
    }
    move |owner| owned.remove(&owner).unwrap_or_default()
}
