//! Reads what became of machines: which were installed again, and which have not answered for long.

use bronzeward_core::machine::IdentityKey;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::MachineId;

use crate::ports::store::{MachineFilter, Page, Paged, SightingsOf, StoreError, StoreReads};
use crate::rows::MachineRow;

/// Whether the machine's Applied is closed.
pub(crate) async fn installed_again<S: StoreReads>(
    reads: &mut S,
    machine: &MachineRow,
) -> Result<bool, StoreError> {
    // Of a machine that is recorded by its node id, a new one is another machine.
    if matches!(machine.key, IdentityKey::TalosNodeId(_)) || machine.state.applied.is_none() {
        return Ok(false);
    }
    let found = reads.find(&SightingsOf(vec![machine.id])).await?;
    Ok(found
        .iter()
        .any(|(_, seen)| seen.installed_again().is_some()))
}

/// A page of the machines that no reading has shown since `since`, without decommissioned ones.
pub async fn not_read_since<S: StoreReads>(
    reads: &mut S,
    filter: &MachineFilter,
    since: DbTime,
    page: &Page<MachineId>,
) -> Result<Paged<MachineRow>, StoreError> {
    let mut next = Page {
        limit: 500,
        ..page.clone()
    };
    let mut items = Vec::new();
    loop {
        let rows = reads.list(filter, &next).await?;
        let ids: Vec<MachineId> = rows.items.iter().map(|row| row.id).collect();
        next.after = ids.last().copied();
        let seen = reads.find(&SightingsOf(ids)).await?;
        for (row, (_, seen)) in rows.items.into_iter().zip(seen) {
            if row.scope != ScopeState::Retired && seen.own.is_none_or(|own| own.at < since) {
                items.push(row);
            }
        }
        if items.len() > usize::from(page.limit) || !rows.more {
            return Ok(Paged::from_overfetched(items, page.limit));
        }
    }
}
