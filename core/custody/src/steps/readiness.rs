//! The steps of a move while its app still serves: asked for, checked, approved, aborted.

use bronzeward_words::apps::CustodyKind::{Moving, Retreating, Serving, Stopping};
use bronzeward_words::apps::{AppRefusal, CustodyStep, Cutover, MoveCheck, MoveState};
use bronzeward_words::canonical::{Digest, canonical_json};
use bronzeward_words::id::{MoveId, PrincipalId};
use bronzeward_words::rules::{Rule, Rules};
use serde_json::json;

use super::{Deciding, Step, must};
use crate::keys::{self, Extent, Region};
use crate::window::Load;
use crate::{Approval, Custody, Lane, Move, Ready, SourceReport, Stay, TargetReport, Unknown, Way};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MoveAsked {
    pub id: MoveId,
    pub to: Stay,
    pub by: PrincipalId,
    pub cutover: Cutover,
    pub window_s: u32,
    pub probe: String,
}

impl Custody {
    pub fn begin_move<R: Rules>(&self, with: &Deciding<'_, R>, asked: &MoveAsked) -> Step {
        self.among(with, &[Serving])?;
        must(self.failed.is_none(), AppRefusal::Failed)?;
        let from = self.custodian.and_then(|host| self.stay_on(host));
        let from = from.ok_or(AppRefusal::Kind)?;
        must(from.host != asked.to.host, AppRefusal::SameHost)?;
        let lane = |into: &Region, way| {
            (from.region != asked.to.region).then(|| Lane {
                extent: Extent {
                    region: into.clone(),
                    prefix: keys::lane(self.app, asked.id, way),
                },
                until: with.now + with.timing.lane_step(),
            })
        };
        let moving = Move {
            id: asked.id,
            from: from.host,
            to: asked.to.host,
            asked_by: asked.by,
            asked_at: with.now,
            cutover: asked.cutover,
            window_s: asked.window_s,
            probe: asked.probe.clone(),
            lane: lane(&asked.to.region, Way::There),
            lane_back: lane(&from.region, Way::Back),
            source: None,
            target: None,
            ready: None,
            unready_since: with.now,
            approved: None,
            stopped_from: None,
            deadline: None,
            tries: 0,
            source_data: None,
            list: None,
            tenures: Vec::new(),
            say: None,
            unknown: Unknown::new(),
        };
        let mut next = self.next(with, CustodyStep::MoveBegun).turning(Moving);
        let lanes = moving.lane.iter().chain(&moving.lane_back);
        let custody = &mut next.custody;
        custody
            .prefixes
            .extend(lanes.map(|lane| lane.extent.clone()));
        custody.stays.push(asked.to.clone());
        custody.moving = Some(moving);
        Ok(next)
    }

    pub fn report_source<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        id: MoveId,
        report: &SourceReport,
    ) -> Step {
        self.report(with, id, |moving| moving.source = Some(report.clone()))
    }

    pub fn report_target<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        id: MoveId,
        report: &TargetReport,
    ) -> Step {
        self.report(with, id, |moving| moving.target = Some(report.clone()))
    }

    fn report<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        id: MoveId,
        write: impl FnOnce(&mut Move),
    ) -> Step {
        self.among(with, &[Moving])?;
        self.move_of(with, id)?;
        let mut next = self.next(with, CustodyStep::Checked);
        write(next.moving()?);
        next.custody.weigh_readiness(with);
        Ok(next)
    }

    /// Makes `ready` what the two reports say now. An approval of other inputs goes.
    pub(super) fn weigh_readiness<R: Rules>(&mut self, with: &Deciding<'_, R>) {
        let Some(moving) = &mut self.moving else {
            return;
        };
        if moving.ready.take().is_some() {
            moving.unready_since = with.now;
        }
        let (Some(source), Some(target)) = (&mut moving.source, &moving.target) else {
            return;
        };
        let load = Load {
            database: source.database_bytes,
            folder: source.files_bytes,
            behind: source.behind_bytes,
            across_regions: moving.lane.is_some(),
            source: source.rates,
            target: target.rates,
        };
        let (window, needs) = (moving.window_s, load.needs(with.timing, 1).ceil() as u32);
        let tries = load.tries(with.timing, window);
        let fits = match with.rules.holds(Rule::WindowAdmits, tries.is_some()) {
            true => Ok(()),
            false => Err(format!(
                "it needs about {needs} s, and its window has {window}"
            )),
        };
        source.checks.insert(MoveCheck::Window, fits.into());
        let tries = tries.unwrap_or(1);
        let inputs = json!({
            "settings": self.settings, "program": source.program, "target": moving.to,
            "window": window, "tries": tries,
        });
        // Texts and small integers always have a canonical form.
        let inputs = Digest::of(canonical_json(&inputs).unwrap_or_default().as_bytes());
        let inputs = format!("sha256:{}", inputs.hex());
        let changed = |given: &mut Approval| given.inputs != inputs;
        if with.rules.adds(Rule::InputsApproved) {
            moving.approved.take_if(changed);
        }
        let holds = |check| {
            let found = source.checks.get(&check).or(target.checks.get(&check));
            found.is_some_and(|found| found.holds)
        };
        let at = source.at.min(target.at);
        let fresh = with.now.since(at) <= with.timing.fresh_for;
        let ready = MoveCheck::ALL.into_iter().all(holds)
            && [source.settings, target.settings] == [self.settings; 2]
            && with.rules.holds(Rule::ReadinessFresh, fresh);
        moving.ready = ready.then_some(Ready {
            at,
            inputs,
            needs_s: needs,
            tries,
        });
    }

    pub fn approve<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        id: MoveId,
        by: PrincipalId,
        inputs: &str,
    ) -> Step {
        self.among(with, &[Moving])?;
        let ready = self.move_of(with, id)?.ready.as_ref();
        let shown = ready.ok_or(AppRefusal::NotReady)?.inputs == inputs;
        let shown = with.rules.holds(Rule::InputsApproved, shown);
        must(shown, AppRefusal::OtherInputs)?;
        let mut next = self.next(with, CustodyStep::Approved);
        next.moving()?.approved = Some(Approval {
            by,
            at: with.now,
            inputs: inputs.to_owned(),
        });
        Ok(next)
    }

    pub fn abort<R: Rules>(&self, with: &Deciding<'_, R>, id: MoveId, say: &str) -> Step {
        self.among(with, &[Moving])?;
        self.move_of(with, id)?;
        let mut next = self.next(with, CustodyStep::Aborted).turning(Serving);
        next.moving()?.say = Some(say.to_owned());
        next.custody.end_move(with, MoveState::Aborted);
        Ok(next)
    }

    /// Who pushes into a lane writes its end ahead.
    pub fn extend_lane<R: Rules>(&self, with: &Deciding<'_, R>, id: MoveId, way: Way) -> Step {
        self.among(with, &[Moving, Stopping, Retreating])?;
        self.move_of(with, id)?;
        let mut next = self.next(with, CustodyStep::LaneExtended);
        let moving = next.moving()?;
        let lane = match way {
            Way::There => moving.lane.as_mut(),
            Way::Back => moving.lane_back.as_mut(),
        };
        let lane = lane.ok_or(AppRefusal::OtherMove)?;
        lane.until = lane.until.max(with.now + with.timing.lane_step());
        Ok(next)
    }
}
