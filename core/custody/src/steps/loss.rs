//! The steps after a host's machine is off for good.

use bronzeward_words::apps::CustodyKind::{
    Arriving, Deleting, Moving, Reopening, Retreating, Returning, Serving, Stopping, Stranded,
};
use bronzeward_words::apps::{AppRefusal, CustodyStep, MoveState, TenureState};
use bronzeward_words::id::HostId;
use bronzeward_words::rules::{Rule, Rules};

use super::{Deciding, Step, must};
use crate::{Custody, Loss, Owed, PowerOffProof, Stay};

impl Custody {
    /// Afterwards the custody names the host no more.
    pub fn lose_host<R: Rules>(&self, with: &Deciding<'_, R>, proof: &PowerOffProof) -> Step {
        let host = proof.host();
        must(self.names_host(host), AppRefusal::Done)?;
        let mut next = self.next(with, CustodyStep::HostLost);
        let custody = &mut next.custody;
        custody.stays.retain(|stay| stay.host != host);
        let own = |owed: &Owed| matches!(owed, Owed::Leaving { host: of, .. } if *of == host);
        custody.chores.retain(|chore| !own(&chore.owed));
        let target = self.moving.as_ref().is_some_and(|moving| moving.to == host);
        let custodian = self.custodian == Some(host);
        if let Some(moving) = custody.moving.as_mut().filter(|_| target || custodian) {
            let which = if target { "target" } else { "source" };
            moving
                .say
                .get_or_insert_with(|| format!("the {which} is lost"));
        }
        match self.kind {
            Arriving | Retreating if custodian => custody.return_without(with, host),
            Deleting if custodian => custody.give_all_up(with),
            _ if custodian => {
                (custody.kind, custody.custodian, custody.failed) = (Stranded, None, None);
                custody.end_move(with, MoveState::Stranded);
            }
            Moving if target => {
                custody.kind = Serving;
                custody.end_move(with, MoveState::Aborted);
            }
            Stopping if target => custody.kind = Reopening,
            _ => {}
        }
        Ok(next)
    }

    /// The source goes on from what it had stored; what the target wrote on trial is given up.
    fn return_without<R: Rules>(&mut self, with: &Deciding<'_, R>, target: HostId) {
        let Some(moving) = &mut self.moving else {
            return;
        };
        (self.kind, self.custodian) = (Returning, Some(moving.from));
        (self.data, moving.list) = (moving.source_data.clone(), None);
        let lost = with
            .rules
            .when(Rule::LostTenuresNamed, moving.tenures.clone());
        for tenure in lost.unwrap_or_default() {
            // One that was named when the target's machine restarted now loses its stored part too.
            let named = self.losses.iter_mut().filter(|loss| loss.tenure == tenure);
            named.for_each(|loss| (loss.position, loss.kept_aside) = (None, false));
            self.lose(Loss {
                tenure,
                host: target,
                position: None,
                kept_aside: false,
                at: with.now,
            });
        }
        if let Some(last) = self.tenure.as_mut().filter(|last| last.host == target) {
            last.state = TenureState::Closed;
            last.unsaved.clear();
        }
    }

    /// A stranded app gets a host that can read its stored copy.
    pub fn rescue<R: Rules>(&self, with: &Deciding<'_, R>, stay: &Stay) -> Step {
        self.among(with, &[Stranded])?;
        let near = self
            .data
            .as_ref()
            .is_none_or(|data| data.region == stay.region);
        must(near, AppRefusal::OtherRegion)?;
        let mut next = self.next(with, CustodyStep::Rescued).turning(Serving);
        next.custody.custodian = Some(stay.host);
        next.custody.stays.push(stay.clone());
        Ok(next)
    }
}
