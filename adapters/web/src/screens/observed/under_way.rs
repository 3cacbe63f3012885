//! The decisions that are under way, for the pages that say what waits.

use bronzeward_client::api::bodies::observed::Decision;
use bronzeward_client::api::bodies::plan::WaitingFor;
use bronzeward_client::api::bodies::server::Feature;
use bronzeward_client::api::routes::{ListObservedDecisions, ReadServer};
use bronzeward_client::deciding::UNDER_WAY;
use bronzeward_client::wording::observed::pauses;

use crate::failure::Result;
use crate::visit::Visit;

#[derive(Default)]
pub struct UnderWay {
    pub items: Vec<Decision>,
    /// A sentence for each.
    pub pauses: Vec<String>,
    /// Why they could not be read, and what to do.
    pub unknown: Option<(String, String)>,
}

impl UnderWay {
    pub async fn read(visit: &Visit) -> Result<Self> {
        let mut all = Self::default();
        if !visit
            .read(ReadServer)
            .await?
            .features
            .contains(&Feature::Observed)
        {
            return Ok(all);
        }
        for state in UNDER_WAY {
            let only = [("status", state.as_str())];
            let view = match visit.view(ListObservedDecisions, &only, |_| false).await {
                Ok(view) => view,
                Err(failure) => {
                    all.unknown = Some((failure.why, failure.next));
                    break;
                }
            };
            all.pauses = pauses(&view.context.pause);
            // One that moved on meanwhile is here twice.
            all.items
                .retain(|old| view.items.iter().all(|new| new.id != old.id));
            all.items.extend(view.items);
            if view.context.configuration.is_none() {
                break;
            }
        }
        Ok(all)
    }

    /// The one whose run is waited for.
    pub fn behind(&self, waits: &WaitingFor) -> Option<&Decision> {
        let run = waits.operation?;
        self.items.iter().find(|one| one.execution.run == Some(run))
    }

    pub fn is_quiet(&self) -> bool {
        self.items.is_empty() && self.unknown.is_none()
    }
}
