//! What a person's mark or continuation takes: a paused claim and no other.

use bronzeward_words::rules::{Rule, Rules};

use super::{AnyClaim, Claim, ClaimRefusal, Held, Paused, Take};
use crate::refused::Refused;

impl AnyClaim {
    /// A mark of the reviewed text, or its continuation into the draft.
    pub fn take_paused<R: Rules>(
        self,
        rules: &R,
        take: &Take,
        continues: bool,
    ) -> Result<Claim<Held>, Refused<AnyClaim, ClaimRefusal>> {
        let paused = match self {
            AnyClaim::Paused(claim) => claim,
            other @ (AnyClaim::Released(_) | AnyClaim::Abandoned(_)) => {
                return Err(Refused::new(other, ClaimRefusal::Ended));
            }
            other @ (AnyClaim::Held(_) | AnyClaim::Resumed(_)) => {
                let reason = match other.reads_as(rules, take.now).is_terminal() {
                    true => ClaimRefusal::Ended,
                    false => ClaimRefusal::NotPaused,
                };
                if let Some(reason) = rules.when(Rule::ReviewNeedsPause, reason) {
                    return Err(Refused::new(other, reason));
                }
                other.into_common().in_state(Paused)
            }
        };
        paused.take(rules, take, continues)
    }
}

#[cfg(test)]
mod tests {
    use bronzeward_without::Without;
    use bronzeward_words::rules::Enforced;
    use bronzeward_words::{IngestionState, Review};

    use super::*;
    use crate::fence::Generation;
    use crate::ingestion::tests::{at, common, epoch, take, token};

    #[test]
    fn a_mark_takes_a_paused_claim_and_none_that_somebody_works_on_or_that_has_ended() {
        let held = AnyClaim::Held(Claim::started(common(Some(Review::Pending))));
        let refused = |claim: &AnyClaim, at| {
            let taken = claim.clone().take_paused(&Enforced, &take(at), false);
            taken.map(drop).map_err(|refused| refused.reason)
        };
        assert_eq!(refused(&held, 6), Err(ClaimRefusal::NotPaused));
        // Past its absolute expiry nobody works on it.
        assert_eq!(refused(&held, 300), Err(ClaimRefusal::Ended));
        // The control: a live owner loses its claim.
        let control = Without::rules(&[Rule::ReviewNeedsPause]);
        let taken = held.clone().take_paused(&control, &take(6), false).unwrap();
        assert_eq!(taken.common.fence.generation, Generation(2));

        let paused = held
            .clone()
            .pause(&Enforced, &token(), epoch(), at(5))
            .unwrap();
        let paused = AnyClaim::Paused(paused);
        assert_eq!(refused(&paused, 6), Ok(()));
        assert_eq!(refused(&paused, 300), Err(ClaimRefusal::Ended));
        let released = held.release(&Enforced, &token(), epoch(), at(5)).unwrap();
        let released = AnyClaim::Released(released);
        assert_eq!(refused(&released, 6), Err(ClaimRefusal::Ended));
    }

    #[test]
    fn a_continuation_is_recorded_with_its_taking() {
        let held = AnyClaim::Held(Claim::started(common(Some(Review::Pending))));
        let paused = held.pause(&Enforced, &token(), epoch(), at(5)).unwrap();
        let continued = AnyClaim::Paused(paused).take_paused(&Enforced, &take(6), true);
        let continued = AnyClaim::Held(continued.unwrap());
        assert_eq!(continued.state(), IngestionState::Held);
        assert_eq!(continued.common().review, Some(Review::Continued));
    }
}
