//! Announcing that other tools will change a cluster: its drift is recorded and does not alert.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::problem::Problem;
use bronzeward_core::time::Span;
use bronzeward_words::id::ClusterId;

use crate::ports::store::{
    AnnouncementRow, Insert, LastAnnouncement, LockMode, Read, StoreError, StoreReads,
};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::world::World;

impl<W: World> Requests<'_, W> {
    /// Takes the place of the cluster's last announcement, so one of no length ends that.
    pub async fn announce_work(
        &self,
        admitted: &Admitted,
        cluster: ClusterId,
        length: Span,
        reason: &str,
        render: impl Fn(&AnnouncementRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let rules = self.db.rules();
        let act = ActDraft::new(self.db.mint(), Action::WORK_ANNOUNCED).on(cluster);
        let share = Some(LockMode::Share);
        let outcome = self.run(admitted, share, async |mut tx, installation| {
            let known = tx.peek().read(cluster).await?;
            known.ok_or_else(|| Problem::not_found("No such cluster."))?;
            let open = standing_actor(&rules, tx, admitted).await?.open();
            let mut acting = self
                .acting(open, admitted, installation.epoch, &act)
                .await?;
            let row = AnnouncementRow {
                act: act.id,
                cluster,
                expected_until: acting.decided.at + length,
                reason: reason.to_owned(),
                by: acting.decided.by,
                at: acting.decided.at,
            };
            acting.rows().insert(&row).await?;
            Ok(acting.settle(render(&row)))
        });
        outcome.await.map_err(NotDone::refused)
    }
}

/// The cluster's announced work, until it ends.
pub async fn announced<S: StoreReads>(
    rows: &mut S,
    cluster: ClusterId,
) -> Result<Option<AnnouncementRow>, StoreError> {
    let Some(last) = rows.read(LastAnnouncement(cluster)).await? else {
        return Ok(None);
    };
    Ok((rows.clock().await? < last.expected_until).then_some(last))
}
