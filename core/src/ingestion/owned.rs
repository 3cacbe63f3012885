//! What the owner of a claim does with it, under its fence.

use bronzeward_words::IngestionState;
use bronzeward_words::id::EpochId;
use bronzeward_words::rules::{Rule, Rules};

use super::{Abandoned, AnyClaim, Claim, ClaimRefusal, Common, Paused, Released};
use crate::fence::Fence;
use crate::refused::Refused;
use crate::time::{DbTime, Span};

impl AnyClaim {
    fn owned<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
    ) -> Result<Common, Refused<AnyClaim, ClaimRefusal>> {
        let reason = if !rules.holds(Rule::ClaimOwned, self.state().is_owned()) {
            match self.state() {
                IngestionState::Paused => ClaimRefusal::Paused,
                IngestionState::Held
                | IngestionState::Resumed
                | IngestionState::Released
                | IngestionState::Abandoned => ClaimRefusal::Ended,
            }
        } else {
            match self.common().owned(rules, token, current, now) {
                Ok(()) => return Ok(self.into_common()),
                Err(reason) => reason,
            }
        };
        Err(Refused::new(self, reason))
    }

    /// A heartbeat: the lease from the time the row is held.
    pub fn extend<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
        lease: Span,
    ) -> Result<AnyClaim, Refused<AnyClaim, ClaimRefusal>> {
        let state = self.state();
        let common = self.owned(rules, token, current, now)?;
        let common = Common {
            lease_until: now + lease,
            ..common
        };
        Ok(AnyClaim::from_row(common, state))
    }

    /// Stores the envelope.
    pub fn store_payload<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
    ) -> Result<AnyClaim, Refused<AnyClaim, ClaimRefusal>> {
        let state = self.state();
        let common = self.owned(rules, token, current, now)?;
        let common = Common {
            has_payload: true,
            ..common
        };
        Ok(AnyClaim::from_row(common, state))
    }

    /// The pause stores the envelope and ends the lease at once.
    pub fn pause<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
    ) -> Result<Claim<Paused>, Refused<AnyClaim, ClaimRefusal>> {
        let mut common = self.owned(rules, token, current, now)?;
        if let Some(end) = rules.when(Rule::PauseEndsLease, now) {
            common.lease_until = end;
        }
        common.has_payload = true;
        Ok(common.in_state(Paused))
    }

    /// The draft transaction's release: the payload is cleared.
    pub fn release<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
    ) -> Result<Claim<Released>, Refused<AnyClaim, ClaimRefusal>> {
        let common = self.owned(rules, token, current, now)?;
        Ok(Common {
            has_payload: false,
            ..common
        }
        .in_state(Released))
    }

    /// Its owner's refusal of the input.
    pub fn refuse<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
    ) -> Result<Claim<Abandoned>, Refused<AnyClaim, ClaimRefusal>> {
        let common = self.owned(rules, token, current, now)?;
        Ok(common.abandoned())
    }
}
