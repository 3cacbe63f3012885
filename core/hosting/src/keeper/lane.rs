//! Requests to a move's lanes, none of which outlives its lane.

use bronzeward_apps::ports::{Fault, LaneObjects, LocalFile};
use bronzeward_custody::{Extent, Moment, Version, Way};
use bronzeward_words::id::MoveId;
use bronzeward_words::rules::{Rule, Rules};

use super::Keeper;
use crate::ports::HostWorld;

impl<W: HostWorld> Keeper<W> {
    /// The lane, and a moment as of which a request to it may be signed.
    async fn lane(&self, (id, way): (MoveId, Way)) -> Result<(Extent, Moment), Fault> {
        loop {
            let custody = self.latest();
            let moving = custody.as_ref().and_then(|custody| custody.moving.as_ref());
            let lane = moving
                .filter(|moving| moving.id == id)
                .and_then(|moving| moving.lane(way));
            let lane = lane.ok_or_else(|| Fault::Away("its move has ended".to_owned()))?;
            let now = self.agent.now();
            let within = now + self.agent.timing.signed_for <= lane.until;
            if self.ports().rules.holds(Rule::LaneWithinUntil, within) {
                return Ok((lane.extent.clone(), now));
            }
            self.change(|now, with| now.extend_lane(with, id, way))
                .await?;
        }
    }

    pub async fn push(
        &self,
        lane: (MoveId, Way),
        name: &str,
        file: Option<&LocalFile>,
    ) -> Result<Version, Fault> {
        let (Extent { region, prefix }, at) = self.lane(lane).await?;
        let (lanes, key) = (&self.ports().lanes, format!("{prefix}{name}"));
        match lanes.push(&region, &key, file, at).await {
            Err(_) if !self.ports().rules.enforced(Rule::SignedWhenSent) => {
                lanes.push(&region, &key, file, self.agent.now()).await
            }
            pushed => pushed,
        }
    }

    pub async fn withdraw(
        &self,
        lane: (MoveId, Way),
        name: &str,
        version: &Version,
    ) -> Result<(), Fault> {
        let (Extent { region, prefix }, at) = self.lane(lane).await?;
        let key = format!("{prefix}{name}");
        self.ports()
            .lanes
            .withdraw(&region, &key, version, at)
            .await
    }
}
