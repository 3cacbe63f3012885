//! The steps of an app's own life: made, changed, cleared, deleted.

use bronzeward_words::apps::CustodyKind::{
    Creating, Deleting, Gone, Moving, Reopening, Returning, Serving, Stranded,
};
use bronzeward_words::apps::{AppRefusal, CustodyStep};
use bronzeward_words::id::{AppId, AppSettingsId, HostId, InstructionId};
use bronzeward_words::rules::{Rule, Rules};

use super::{Deciding, Next, Step, must};
use crate::custody::FORMAT;
use crate::{Carried, Chore, Custody, Epoch, Owed, Stay, StopProof, Unknown};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewApp {
    pub app: AppId,
    pub name: String,
    pub stay: Stay,
    pub settings: AppSettingsId,
}

impl Custody {
    /// The first revision, written only where there is none.
    pub fn create<R: Rules>(with: &Deciding<'_, R>, epoch: &Epoch, new: NewApp) -> Next {
        let nothing = Custody {
            v: FORMAT,
            app: new.app,
            name: new.name,
            revision: 0,
            epoch: epoch.id,
            epoch_began: epoch.began,
            kind: Creating,
            custodian: Some(new.stay.host),
            stays: vec![new.stay],
            data: None,
            prefixes: Vec::new(),
            tenure: None,
            settings: new.settings,
            failed: None,
            moving: None,
            last_move: None,
            chores: Vec::new(),
            losses: Vec::new(),
            instruction: None,
            log: Vec::new(),
            unknown: Unknown::new(),
        };
        nothing.next(with, CustodyStep::Asked)
    }

    /// The host has the stay's folder and the settings.
    pub fn created<R: Rules>(&self, with: &Deciding<'_, R>, host: HostId) -> Step {
        self.among(with, &[Creating])?;
        self.held_by(host)?;
        Ok(self.next(with, CustodyStep::Created).turning(Serving))
    }

    pub fn change_settings<R: Rules>(&self, with: &Deciding<'_, R>, id: AppSettingsId) -> Step {
        let between_cutovers = [Serving, Moving, Reopening, Returning, Stranded];
        let may = between_cutovers.contains(&self.kind);
        must(with.rules.holds(Rule::SettingsHold, may), AppRefusal::Kind)?;
        let mut next = self.next(with, CustodyStep::SettingsChanged);
        next.custody.settings = id;
        if self.kind == Moving {
            next.custody.weigh_readiness(with);
        }
        Ok(next)
    }

    /// A person has looked at why the app was given up.
    pub fn clear<R: Rules>(&self, with: &Deciding<'_, R>) -> Step {
        must(self.failed.is_some(), AppRefusal::Done)?;
        let mut next = self.next(with, CustodyStep::Cleared);
        next.custody.failed = None;
        Ok(next)
    }

    pub fn delete<R: Rules>(&self, with: &Deciding<'_, R>) -> Step {
        self.among(with, &[Creating, Serving, Stranded])?;
        let mut next = self.next(with, CustodyStep::Deleting).turning(Deleting);
        // It needs no proof: its host has begun no tenure, and after this write cannot.
        next.custody.custodian.take_if(|_| self.kind == Creating);
        Ok(next)
    }

    /// Ends a deletion: by the custodian with its proof, or by anybody where there is none.
    pub fn gone<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        stopped: Option<(HostId, &StopProof)>,
    ) -> Step {
        self.among(with, &[Deleting])?;
        let by_custodian = self.custodian == stopped.map(|(host, _)| host);
        must(by_custodian, AppRefusal::NotCustodian)?;
        let mut next = self.next(with, CustodyStep::Gone);
        next.custody.give_all_up(with);
        Ok(next)
    }

    pub(super) fn give_all_up<R: Rules>(&mut self, with: &Deciding<'_, R>) {
        (self.kind, self.custodian, self.data, self.failed) = (Gone, None, None, None);
        self.park(with, |_| with.rules.adds(Rule::EveryPrefixParked));
        self.leave_other_hosts(with);
    }

    /// After a recovery entry, the custody becomes the new epoch's.
    pub fn enter<R: Rules>(&self, with: &Deciding<'_, R>, epoch: &Epoch) -> Step {
        // An app that is gone needs a steward only where a host that owes it a chore is lost.
        let of_a_host = |chore: &Chore| matches!(chore.owed, Owed::Leaving { .. });
        let tended = self.kind != Gone || self.chores.iter().any(of_a_host);
        must(self.epoch != epoch.id && tended, AppRefusal::Done)?;
        let later = epoch.entered && epoch.began > self.epoch_began;
        must(later, AppRefusal::EarlierEpoch)?;
        let mut next = self.next(with, CustodyStep::EpochChanged);
        (next.custody.epoch, next.custody.epoch_began) = (epoch.id, epoch.began);
        Ok(next)
    }

    /// A refusal is written too: else another steward, or a write of this one that is still on its
    /// way, could carry out what was recorded as refused.
    pub fn refuse<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        id: InstructionId,
        why: AppRefusal,
    ) -> Next {
        let mut next = self.next(with, CustodyStep::InstructionRefused);
        next.custody.instruction = Some(Carried {
            id,
            refused: Some(why),
        });
        next
    }
}
