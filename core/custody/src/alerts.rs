//! What an operator should know of a custody as it stands.

use std::time::Duration;

use bronzeward_words::apps::{AppAlert, CustodyKind, MoveState};
use bronzeward_words::id::AppId;

use crate::{Custody, Moment, Timing};

/// How long something that has happened is warned of.
const WARNED_FOR: Duration = Duration::from_secs(24 * 3600);

/// An alert that stands. It begins when it is first among these and ends when it no longer is.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Standing {
    pub app: AppId,
    pub alert: AppAlert,
    /// What tells it from others of its kind: a move, a tenure, a host; or nothing.
    pub about: String,
    pub say: String,
}

impl Custody {
    pub fn alerts(&self, timing: &Timing, now: Moment) -> Vec<Standing> {
        let mut standing = Vec::new();
        let mut stands = |alert, about: String, say: &str| {
            standing.push(Standing {
                app: self.app,
                alert,
                about,
                say: say.to_owned(),
            });
        };
        if self.kind == CustodyKind::Gone {
            return Vec::new();
        }
        if let Some(failed) = &self.failed {
            stands(AppAlert::AppDoesNotStart, String::new(), &failed.say);
        }
        if self.kind == CustodyKind::Stranded {
            let say = "its host is lost, and no other has taken it";
            stands(AppAlert::Stranded, String::new(), say);
        }
        if let Some(moving) = &self.moving {
            if self.unready_for(timing, now) > timing.unready_warning {
                let say = "its move has not been ready for a long time";
                stands(AppAlert::NeverReady, moving.id.to_string(), say);
            }
            let since = now.since(moving.deadline.unwrap_or(now));
            if self.kind == CustodyKind::Retreating && since > timing.way_back_most {
                // Told again each hour.
                let about = format!("{} {}", moving.id, since.as_secs() / 3600);
                let say = "the target has not given it back: nobody is served";
                stands(AppAlert::NotHandedBack, about, say);
            }
        }
        let lately = |at: Moment| now.since(at) < WARNED_FOR;
        if let Some(last) = &self.last_move
            && matches!(last.outcome, MoveState::Returned | MoveState::Reopened)
            && lately(last.at)
        {
            let say = last.say.as_deref().unwrap_or("its move came back");
            stands(AppAlert::Returned, last.id.to_string(), say);
        }
        for loss in self.losses.iter().filter(|loss| lately(loss.at)) {
            let say = format!("the last writes of tenure {} may be gone", loss.tenure);
            stands(AppAlert::Loss, loss.tenure.to_string(), &say);
        }
        standing
    }

    /// Zero unless a move is being prepared and is not ready.
    pub(crate) fn unready_for(&self, timing: &Timing, now: Moment) -> Duration {
        let Some(moving) = self
            .moving
            .as_ref()
            .filter(|_| self.kind == CustodyKind::Moving)
        else {
            return Duration::ZERO;
        };
        let ready = moving.ready.as_ref();
        now.since(ready.map_or(moving.unready_since, |ready| ready.at + timing.fresh_for))
    }
}
