//! The alert that a machine's open drift record is due for.

use bronzeward_core::drift::alert::{AlertFacts, alerts};
use bronzeward_core::time::Span;
use bronzeward_words::id::ObservationId;
use bronzeward_words::rules::Rules;

use crate::ports::Alert;
use crate::ports::store::{DriftOf, LastAnnouncement, StoreError, StoreReads};

/// Asked after `reading`, which showed another text than Applied, or none.
pub(crate) async fn due<R: Rules, S: StoreReads>(
    rules: R,
    rows: &mut S,
    delay: Span,
    reading: ObservationId,
) -> Result<Option<Alert>, StoreError> {
    let reading = rows.read(reading).await?.ok_or(StoreError::Fault)?;
    let machine = reading.started.machine;
    let Some(open) = rows.read(DriftOf(machine)).await? else {
        return Ok(None);
    };
    let first = rows.read(open.observation).await?;
    let last = rows.read(open.last_observation).await?;
    let cluster = rows.read(machine).await?.ok_or(StoreError::Fault)?.cluster;
    let announced = rows.read(LastAnnouncement(cluster)).await?;
    let facts = AlertFacts {
        opened_at: first.ok_or(StoreError::Fault)?.at,
        shown_since: open.shown_since,
        read_at: reading.at,
        late_landing: open.late_landing.is_some(),
        expected_until: announced.map(|work| work.expected_until),
    };
    Ok(
        alerts(&rules, delay, &facts).then(|| Alert::DigestMismatch {
            machine,
            observation: open.last_observation,
            late_landing: open.late_landing,
            cause: last.and_then(|last| last.difference()?.cause),
        }),
    )
}
