//! The steps of a tenure: begun, open, closed, or given up.

use bronzeward_words::apps::CustodyKind::{
    Arriving, Moving, Reopening, Retreating, Returning, Serving,
};
use bronzeward_words::apps::{AppRefusal, CustodyKind, CustodyStep, TenureState};
use bronzeward_words::id::{HostId, LineageId};
use bronzeward_words::rules::{Rule, Rules};

use super::{Deciding, Step, keep_newest, must};
use crate::keys::{self, Extent};
use crate::{Beginning, Custody, Failed, Loss, Stay, StopProof, StoredCopy, Tenure, Unknown};

const LOSSES_MOST: usize = 32;
const STARTED_IN: [CustodyKind; 6] = [Serving, Moving, Reopening, Arriving, Returning, Retreating];

/// A start, as its host has prepared it.
#[derive(Clone, Debug)]
pub struct Begun {
    pub stay: Stay,
    /// A new one, or the one that [`Custody::to_continue`] names.
    pub lineage: LineageId,
    pub agent: String,
    pub from: Beginning,
    /// How far the stored copy reaches, where a loss needs that and it could be listed.
    pub stored_position: Option<u64>,
    /// The stay has a database, which a start from the stored copy puts aside.
    pub replaces: bool,
}

impl Custody {
    /// Whether this host may begin a tenure now.
    pub fn may_begin(&self, rules: &impl Rules, host: HostId) -> Result<(), AppRefusal> {
        let own = rules.holds(Rule::CustodianBegins, self.custodian == Some(host));
        must(own, AppRefusal::NotCustodian)?;
        let kind = rules.holds(Rule::BeginKinds, STARTED_IN.contains(&self.kind));
        must(kind, AppRefusal::Kind)?;
        must(self.failed.is_none(), AppRefusal::Failed)
    }

    pub fn begin<R: Rules>(&self, with: &Deciding<'_, R>, begun: &Begun) -> Step {
        let (rules, stay) = (&with.rules, &begun.stay);
        self.may_begin(rules, stay.host)?;
        let mut next = self.next(with, CustodyStep::TenureBegun);
        let custody = &mut next.custody;
        let (kept, unsaved) = match begun.from {
            Beginning::Disk { kept } => (Some(kept), self.at_stake()),
            Beginning::Stored(_) => {
                custody.name_losses(with, begun);
                (None, Vec::new())
            }
        };
        let last = self.tenure.as_ref().map(|last| last.lineage);
        let lineage = last.filter(|_| !rules.enforced(Rule::LineagePerTenure));
        let lineage = lineage.unwrap_or(begun.lineage);
        let extent = extent_of(self, stay, lineage);
        if !rules.enforced(Rule::StoredCopyKept) {
            custody.park(with, |other| !other.is_lane() && *other != extent);
        }
        if rules.adds(Rule::PrefixNamedFirst) {
            custody.name(extent);
        }
        custody.tenure = Some(Tenure {
            number: custody.revision,
            host: stay.host,
            stay: stay.id,
            lineage,
            agent: begun.agent.clone(),
            state: TenureState::Begun,
            kept,
            unsaved: rules
                .when(Rule::LossNamesUnsaved, unsaved)
                .unwrap_or_default(),
            position: None,
            unknown: Unknown::new(),
        });
        if let (Arriving | Retreating, Some(moving)) = (self.kind, &mut custody.moving) {
            moving.tenures.push(custody.revision);
        }
        Ok(next)
    }

    fn name(&mut self, extent: Extent) {
        if !self.prefixes.contains(&extent) {
            self.prefixes.push(extent);
        }
    }

    fn name_losses<R: Rules>(&mut self, with: &Deciding<'_, R>, begun: &Begun) {
        let Some(last) = self
            .tenure
            .as_ref()
            .filter(|_| with.rules.adds(Rule::LossNamed))
        else {
            return;
        };
        let (host, same_disk) = (last.host, last.stay == begun.stay.id);
        for tenure in self.at_stake() {
            let stored = self.data.as_ref().is_some_and(|data| data.tenure == tenure);
            self.lose(Loss {
                tenure,
                host,
                position: begun.stored_position.filter(|_| stored),
                kept_aside: same_disk && begun.replaces,
                at: with.now,
            });
        }
    }

    pub(super) fn lose(&mut self, loss: Loss) {
        if self.losses.iter().all(|known| known.tenure != loss.tenure) {
            self.losses.push(loss);
            keep_newest(&mut self.losses, LOSSES_MOST);
        }
    }

    /// The last tenure, if it is this one and its host still the custodian.
    pub fn own_tenure(&self, number: u64) -> Result<&Tenure, AppRefusal> {
        let own = self.tenure.as_ref().filter(|last| last.number == number);
        let own = own.filter(|last| last.state != TenureState::Closed);
        let own = own.ok_or(AppRefusal::Tenure)?;
        self.held_by(own.host).map(|()| own)
    }

    pub(super) fn open_tenure(&self, number: u64) -> Result<(), AppRefusal> {
        let open = self.own_tenure(number)?.state == TenureState::Open;
        must(open, AppRefusal::Tenure)
    }

    /// Its first files are stored: the lineage becomes the stored copy. One that is continued is
    /// that already, and gets no request before this.
    pub fn open<R: Rules>(&self, with: &Deciding<'_, R>, number: u64) -> Step {
        let own = self.own_tenure(number)?;
        must(own.state == TenureState::Begun, AppRefusal::Done)?;
        self.among(with, &STARTED_IN)?;
        let stay = self.stay_on(own.host).ok_or(AppRefusal::NotCustodian)?;
        let extent = extent_of(self, stay, own.lineage);
        let source = self
            .moving
            .as_ref()
            .and_then(|moving| moving.source_data.as_ref());
        let source = source.and_then(|data| with.rules.when(Rule::SourceDataKept, data));
        let source = source.map(|data| data.extent(self.app));
        let mut next = self.next(with, CustodyStep::TenureOpened);
        let custody = &mut next.custody;
        custody.tenure = Some(Tenure {
            state: TenureState::Open,
            unsaved: Vec::new(),
            ..own.clone()
        });
        custody.data = Some(StoredCopy {
            lineage: own.lineage,
            region: stay.region.clone(),
            tenure: number,
            position: None,
            continuable: None,
        });
        // Where the target continues the source's lineage, that no longer ends at the handover.
        let handed = (custody.moving.as_mut()).and_then(|moving| moving.source_data.as_mut());
        if let Some(handed) = handed.filter(|handed| handed.lineage == own.lineage) {
            (handed.position, handed.continuable) = (None, None);
        }
        custody.park(with, |other| {
            !other.is_lane() && *other != extent && Some(other) != source.as_ref()
        });
        custody.name(extent);
        Ok(next)
    }

    /// As [`Self::open`], where the folder could not be archived and the lineage has an earlier
    /// archive: what earlier tenures wrote there stays at stake.
    pub fn open_behind<R: Rules>(&self, with: &Deciding<'_, R>, number: u64) -> Step {
        let mut next = self.open(with, number)?;
        if let Some(last) = &mut next.custody.tenure {
            last.unsaved = self.own_tenure(number)?.unsaved.clone();
        }
        Ok(next)
    }

    pub fn close<R: Rules>(&self, with: &Deciding<'_, R>, number: u64, proof: &StopProof) -> Step {
        self.among(with, &[Serving, Moving])?;
        self.open_tenure(number)?;
        let mut next = self.next(with, CustodyStep::TenureClosed);
        next.custody.close_tenure(proof);
        Ok(next)
    }

    pub(super) fn close_tenure(&mut self, proof: &StopProof) {
        let Some(last) = &mut self.tenure else {
            return;
        };
        (last.state, last.position) = (TenureState::Closed, proof.position());
        last.unsaved.clear();
        if let Some(data) = self.data.as_mut().filter(|data| data.tenure == last.number) {
            (data.position, data.continuable) = (proof.position(), proof.continuable());
        }
    }

    /// No tenure begins until a person has cleared this.
    pub fn give_up<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        host: HostId,
        tries: u32,
        say: &str,
    ) -> Step {
        self.among(with, &[Serving, Moving, Reopening, Returning])?;
        self.held_by(host)?;
        must(self.failed.is_none(), AppRefusal::Done)?;
        let mut next = self.next(with, CustodyStep::GivenUp);
        next.custody.failed = Some(Failed {
            at: with.now,
            tries,
            say: say.to_owned(),
        });
        Ok(next)
    }
}

fn extent_of(custody: &Custody, stay: &Stay, lineage: LineageId) -> Extent {
    Extent {
        region: stay.region.clone(),
        prefix: keys::lineage(custody.app, lineage),
    }
}
