//! The steps of a move while nobody is served: there, or back.

use std::time::Duration;

use bronzeward_words::apps::CustodyKind::{
    Arriving, Moving, Reopening, Retreating, Returning, Serving, Stopping,
};
use bronzeward_words::apps::{AppRefusal, CustodyKind, CustodyStep, MoveState};
use bronzeward_words::id::MoveId;
use bronzeward_words::rules::{Rule, Rules};

use super::{Deciding, Step, must};
use crate::{Custody, Move, PackingList, SourceReport, StopProof};

impl Custody {
    /// The source, with the checks that it has just made, begins the cutover.
    pub fn stop<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        id: MoveId,
        tenure: u64,
        report: &SourceReport,
    ) -> Step {
        self.among(with, &[Moving])?;
        self.move_of(with, id)?;
        self.open_tenure(tenure)?;
        must(self.failed.is_none(), AppRefusal::Failed)?;
        let mut next = self.next(with, CustodyStep::Stopped).turning(Stopping);
        next.moving()?.source = Some(report.clone());
        next.custody.weigh_readiness(with);
        let moving = next.moving()?;
        moving.tries = moving.ready.as_ref().ok_or(AppRefusal::NotReady)?.tries;
        let any = moving.approved.is_some() && with.rules.holds(Rule::InputsApproved, false);
        must(moving.is_approved() || any, AppRefusal::NotApproved)?;
        let window = Duration::from_secs(moving.window_s.into());
        moving.stopped_from = Some(with.now);
        let deadline = with.now + window.saturating_sub(with.timing.opening);
        moving.deadline = with.rules.when(Rule::DeadlineKept, deadline);
        Ok(next)
    }

    /// The source keeps the app.
    pub fn reopen<R: Rules>(&self, with: &Deciding<'_, R>, id: MoveId, say: &str) -> Step {
        self.among(with, &[Stopping])?;
        self.move_of(with, id)?;
        let mut next = self.next(with, CustodyStep::Reopening).turning(Reopening);
        next.moving()?.say = Some(say.to_owned());
        Ok(next)
    }

    pub fn hand_over<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        (id, tenure): (MoveId, u64),
        proof: &StopProof,
        list: Option<&PackingList>,
    ) -> Step {
        self.among(with, &[Stopping])?;
        let moving = self.move_of(with, id)?;
        self.open_tenure(tenure)?;
        must(!moving.is_overdue(with.now), AppRefusal::Deadline)?;
        let mut next = self.next(with, CustodyStep::HandedOver).turning(Arriving);
        next.custody.close_tenure(proof);
        next.custody.custodian = Some(moving.to);
        let data = next.custody.data.clone();
        let moving = next.moving()?;
        (moving.source_data, moving.list) = (data, list.cloned());
        Ok(next)
    }

    /// The trial of `tenure`, begun in the kind `tried_in`, has passed: the move ends, and the
    /// app is at home where it is.
    pub fn pass<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        (id, tenure): (MoveId, u64),
        tried_in: CustodyKind,
    ) -> Step {
        let (what, outcome) = match tried_in {
            Arriving => (CustodyStep::Confirmed, MoveState::Moved),
            Reopening => (CustodyStep::Reopened, MoveState::Reopened),
            Returning => (CustodyStep::Returned, MoveState::Returned),
            _ => return Err(AppRefusal::Kind),
        };
        self.among(with, &[tried_in])?;
        let moving = self.move_of(with, id)?;
        self.own_tenure(tenure)?;
        let open = self.open_tenure(tenure).is_ok();
        let open = with.rules.holds(Rule::ConfirmAfterOpen, open);
        must(open, AppRefusal::Tenure)?;
        let late = tried_in == Arriving && moving.is_overdue(with.now);
        must(!late, AppRefusal::Deadline)?;
        let mut next = self.next(with, what).turning(Serving);
        next.custody.end_move(with, outcome);
        Ok(next)
    }

    /// The target is to give the app back.
    pub fn retreat<R: Rules>(&self, with: &Deciding<'_, R>, id: MoveId, say: &str) -> Step {
        self.among(with, &[Arriving])?;
        self.move_of(with, id)?;
        let mut next = self.next(with, CustodyStep::Retreating).turning(Retreating);
        next.moving()?.say = Some(say.to_owned());
        Ok(next)
    }

    /// Whether the source's stored copy is all that there is to go back to.
    pub fn is_as_handed_over(&self) -> bool {
        let moving = self.moving.as_ref();
        moving.is_some_and(|moving| moving.source_data == self.data)
    }

    /// `tenure` is the one that the proof closes; `None` where the target never began one.
    pub fn hand_back<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        (id, tenure): (MoveId, Option<u64>),
        proof: &StopProof,
        list: Option<&PackingList>,
    ) -> Step {
        self.among(with, &[Retreating])?;
        let moving = self.move_of(with, id)?;
        let mut next = self.next(with, CustodyStep::HandedBack).turning(Returning);
        match tenure {
            None => must(moving.tenures.is_empty(), AppRefusal::Tenure)?,
            Some(number) => {
                let own = self.own_tenure(number)?;
                match proof.position() {
                    Some(_) => self.open_tenure(number)?,
                    None => must(
                        own.kept.is_none() && self.is_as_handed_over(),
                        AppRefusal::Tenure,
                    )?,
                }
                next.custody.close_tenure(proof);
            }
        }
        next.custody.custodian = Some(moving.from);
        next.moving()?.list = list.cloned();
        Ok(next)
    }

    /// The target has not begun, and after this write it cannot.
    fn take_back<R: Rules>(&self, with: &Deciding<'_, R>, moving: &Move) -> Step {
        let unbegun = with
            .rules
            .holds(Rule::TakenBackUnbegun, moving.tenures.is_empty());
        must(unbegun, AppRefusal::Tenure)?;
        let mut next = self.next(with, CustodyStep::TakenBack).turning(Returning);
        next.custody.custodian = Some(moving.from);
        let moving = next.moving()?;
        moving.list = None;
        let say = "the target did not start it within the window";
        moving.say.get_or_insert_with(|| say.to_owned());
        Ok(next)
    }

    /// What anybody does who sees that a cutover's deadline has passed.
    pub fn time_out<R: Rules>(&self, with: &Deciding<'_, R>) -> Step {
        let moving = self.moving.as_ref().ok_or(AppRefusal::OtherMove)?;
        must(moving.is_overdue(with.now), AppRefusal::Deadline)?;
        let unconfirmed = "the target did not confirm it within the window";
        match self.kind {
            Stopping => self.reopen(with, moving.id, "it was not closed within the window"),
            Arriving => (self.take_back(with, moving))
                .or_else(|_| self.retreat(with, moving.id, unconfirmed)),
            Retreating => self.take_back(with, moving),
            _ => Err(AppRefusal::Kind),
        }
    }

    /// What the steward does unasked as time passes.
    pub fn lapse<R: Rules>(&self, with: &Deciding<'_, R>) -> Step {
        match &self.moving {
            Some(moving) if self.unready_for(with.timing, with.now) > with.timing.unready_abort => {
                self.abort(with, moving.id, "never-ready")
            }
            Some(_) => self.time_out(with),
            None => self.gone(with, None),
        }
    }
}
