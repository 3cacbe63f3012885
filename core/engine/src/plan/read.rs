//! Plans as they read at a time: one, or a page of them.

use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ClusterId, MachineId, PlanId, ReleaseId};

use crate::ports::store::{Page, Paged, PlanFilter, PlanRow, StoreError, StoreReads};

impl PlanRow {
    /// The plan as it reads at `now`.
    #[must_use]
    pub fn read_at(mut self, now: DbTime) -> Self {
        self.plan = self.plan.read_at(now, self.approver_revoked_at).plan;
        self
    }
}

/// Which plans a list asks for.
#[derive(Clone, Debug, Default)]
pub struct PlansAsked {
    pub machine: Option<MachineId>,
    pub cluster: Option<ClusterId>,
    pub release: Option<ReleaseId>,
    /// A state's name, as a plan reads.
    pub state: Option<String>,
}

/// The stored states that may read as `state`.
fn stored(state: &str) -> Vec<&'static str> {
    match state {
        "proposed" => vec!["proposed"],
        "approved" => vec!["approved"],
        "committed" => vec!["committed"],
        "cancelled" => vec!["cancelled"],
        "revoked" => vec!["revoked", "approved"],
        "expired" => vec!["expired", "proposed", "approved"],
        _ => Vec::new(),
    }
}

/// A page of plans as they read now; every item matches what was asked.
pub async fn plans<S: StoreReads>(
    snapshot: &mut S,
    asked: &PlansAsked,
    page: &Page<PlanId>,
) -> Result<Paged<PlanRow>, StoreError> {
    let now = snapshot.clock().await?;
    let filter = PlanFilter {
        machine: asked.machine,
        cluster: asked.cluster,
        release: asked.release,
        states: asked.state.as_deref().map(stored).unwrap_or_default(),
    };
    let mut next = Page {
        limit: page.limit.saturating_add(1),
        ..page.clone()
    };
    let mut items = Vec::new();
    loop {
        let Paged { items: rows, more } = snapshot.list(&filter, &next).await?;
        let last = rows.last().map(|row| row.plan.binding().id);
        let read = rows.into_iter().map(|row| row.read_at(now));
        items.extend(read.filter(|row| {
            let state = row.plan.state_name();
            asked.state.as_deref().is_none_or(|asked| asked == state)
        }));
        if items.len() > usize::from(page.limit) || !more {
            return Ok(Paged::from_overfetched(items, page.limit));
        }
        next.after = last;
    }
}

/// One plan as it reads now.
pub async fn plan<S: StoreReads>(
    snapshot: &mut S,
    id: PlanId,
) -> Result<Option<PlanRow>, StoreError> {
    let now = snapshot.clock().await?;
    Ok(snapshot.read(id).await?.map(|row| row.read_at(now)))
}
