//! What a plan or a machine waits for: one condition, with the record that it is about and who ends
//! it.
//!
//! Of several the first counts that has to end before the others matter.

use std::fmt;

use crate::operation::control_plane::Objection;
use crate::operation::preflight::EarlierFailure;
use crate::plan::AnyPlan;
use crate::revision::TimelineRevision;
use crate::time::DbTime;
use bronzeward_words::id::{
    ActId, ApprovalId, EpochId, MachineId, ObservationId, OperationId, PlanId, ReleaseId,
};
use bronzeward_words::{PreflightCause, Role, WaitingCondition};

/// What something waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Waiting {
    pub condition: WaitingCondition,
    pub since: DbTime,
    pub record: Option<Record>,
    /// Who ends it; nobody has to where it is none.
    pub role: Option<Role>,
    /// What is wrong with the control planes.
    pub why: Option<PreflightCause>,
}

/// The record that a condition is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Record {
    Act(ActId),
    Approval(ApprovalId),
    Epoch(EpochId),
    Machine(MachineId),
    Observation(ObservationId),
    Operation(OperationId),
    Plan(PlanId),
    Release(ReleaseId),
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Record::Act(id) => id.fmt(f),
            Record::Approval(id) => id.fmt(f),
            Record::Epoch(id) => id.fmt(f),
            Record::Observation(id) => id.fmt(f),
            Record::Operation(id) => id.fmt(f),
            Record::Machine(id) => id.fmt(f),
            Record::Plan(id) => id.fmt(f),
            Record::Release(id) => id.fmt(f),
        }
    }
}

impl Waiting {
    const fn new(
        condition: WaitingCondition,
        since: DbTime,
        record: Record,
        role: Option<Role>,
    ) -> Self {
        Self {
            condition,
            since,
            record: Some(record),
            role,
            why: None,
        }
    }

    fn held(condition: WaitingCondition, holder: Holder) -> Self {
        let role = holder.unresolved.then_some(Role::RecoveryAdmin);
        let record = Record::Operation(holder.operation);
        let condition = match holder.staged {
            true => WaitingCondition::Reboot,
            false => condition,
        };
        Self::new(condition, holder.since, record, role)
    }

    fn objected(objection: Objection, since: DbTime) -> Self {
        // That takes a new plan. The others are mended on the machines.
        let role = (objection.cause == PreflightCause::EtcdTwoMembers).then_some(Role::Publisher);
        let record = Record::Machine(objection.machine);
        Self {
            why: Some(objection.cause),
            ..Self::new(WaitingCondition::ControlPlaneHealth, since, record, role)
        }
    }
}

/// An operation that holds a machine, and its cluster's slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Holder {
    pub operation: OperationId,
    pub since: DbTime,
    /// What is known of it does not decide: a reading ends it, or a person.
    pub unresolved: bool,
    /// It waits for its machine's reboot.
    pub staged: bool,
}

/// A machine's latest reading, where it did not show who the node is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unseen {
    pub observation: ObservationId,
    pub at: DbTime,
    /// The cluster's Talos access was read.
    pub accessed: bool,
}

/// What holds a machine back, whatever is planned for it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MachineFacts {
    /// The epoch and when it was entered, while recovery mode has not released the machine.
    pub recovery: Option<(EpochId, DbTime)>,
    pub holder: Option<Holder>,
    pub freeze: Option<(ActId, DbTime)>,
    /// The open drift record: its opening entry, the reading that opened it, and when.
    pub drift: Option<(TimelineRevision, ObservationId, DbTime)>,
    pub unseen: Option<Unseen>,
    /// What it waits for because of who answers at its endpoint.
    pub sighted: Option<Waiting>,
}

impl MachineFacts {
    /// What the machine waits for. One that an operation works on waits only where that has come
    /// to a stop.
    pub fn waiting(&self) -> Option<Waiting> {
        let stopped = self
            .holder
            .filter(|holder| holder.unresolved || holder.staged);
        self.recovering()
            .or_else(|| stopped.map(|one| Waiting::held(WaitingCondition::MachineBusy, one)))
            .or_else(|| self.frozen())
            .or(self.sighted)
            .or_else(|| self.changed(None))
            .or_else(|| self.unread())
    }

    fn recovering(&self) -> Option<Waiting> {
        let (epoch, entered) = self.recovery?;
        let role = Some(Role::RecoveryAdmin);
        let record = Record::Epoch(epoch);
        Some(Waiting::new(
            WaitingCondition::Recovery,
            entered,
            record,
            role,
        ))
    }

    fn frozen(&self) -> Option<Waiting> {
        let (act, at) = self.freeze?;
        let role = Some(Role::Approver);
        Some(Waiting::new(
            WaitingCondition::Frozen,
            at,
            Record::Act(act),
            role,
        ))
    }

    /// A plan that names the drift record does not wait for it.
    fn changed(&self, bound: Option<TimelineRevision>) -> Option<Waiting> {
        let (_, reading, at) = self.drift.filter(|(opened, ..)| bound != Some(*opened))?;
        let (record, role) = (Record::Observation(reading), Some(Role::Author));
        Some(Waiting::new(
            WaitingCondition::ChangedOutside,
            at,
            record,
            role,
        ))
    }

    fn unread(&self) -> Option<Waiting> {
        let unseen = self.unseen?;
        let condition = match unseen.accessed {
            true => WaitingCondition::NoReading,
            false => WaitingCondition::NoAccess,
        };
        let record = Record::Observation(unseen.observation);
        Some(Waiting::new(condition, unseen.at, record, None))
    }
}

/// What a plan's standing is looked at beside.
#[derive(Clone, Copy, Debug)]
pub struct PlanFacts {
    pub epoch: EpochId,
    /// When the epoch was entered; none for an installation's first.
    pub entered: Option<DbTime>,
    /// The machine's Desired, where the plan names another one, and when it was published.
    pub newer: Option<(ReleaseId, DbTime)>,
    pub machine: MachineFacts,
    /// Who has the cluster's slot.
    pub cluster: Option<Holder>,
    pub failure: Option<EarlierFailure>,
    /// A control plane's plan of the same release that can still be carried out.
    pub control_plane_plan: Option<PlanId>,
    /// The first thing that readings of the control planes since the approval hold against it.
    pub objection: Option<Objection>,
}

impl PlanFacts {
    /// What a plan waits for, as it reads now; one that is carried out or has ended waits for
    /// nothing.
    pub fn waiting(&self, plan: &AnyPlan) -> Option<Waiting> {
        let bound = plan.binding();
        let newer = self.newer.map(|(release, at)| {
            let (record, role) = (Record::Release(release), Some(Role::Publisher));
            Waiting::new(WaitingCondition::NewerRelease, at, record, role)
        });
        let approval = match plan {
            AnyPlan::Proposed(_) => {
                return newer.or(Some(Waiting {
                    condition: WaitingCondition::Approval,
                    since: bound.created_at,
                    record: None,
                    why: None,
                    role: Some(Role::Approver),
                }));
            }
            AnyPlan::Approved(plan) => &plan.state().approval,
            AnyPlan::Committed(_)
            | AnyPlan::Revoked(_)
            | AnyPlan::Cancelled(_)
            | AnyPlan::Expired(_) => return None,
        };
        let earlier = (approval.epoch != self.epoch).then(|| {
            let since = self.entered.unwrap_or(approval.at);
            let (record, role) = (Record::Approval(approval.id), Some(Role::Approver));
            Waiting::new(WaitingCondition::EarlierEpoch, since, record, role)
        });
        let sends = bound.terms.kind().sends();
        let machine = &self.machine;
        let failure = self
            .failure
            .filter(|one| sends && one.holds(bound.created_at, approval));
        newer
            .or(earlier)
            .or_else(|| machine.recovering())
            .or_else(|| sends.then(|| machine.frozen()).flatten())
            .or_else(|| {
                // An adoption is what such a machine waits for.
                let holds =
                    |one: &Waiting| sends || one.condition != WaitingCondition::InstalledAgain;
                machine.sighted.filter(holds)
            })
            .or_else(|| machine.changed(bound.drift))
            .or_else(|| {
                let holder = machine.holder;
                holder.map(|one| Waiting::held(WaitingCondition::MachineBusy, one))
            })
            .or_else(|| {
                let holder = self.cluster;
                holder.map(|one| Waiting::held(WaitingCondition::ClusterBusy, one))
            })
            .or_else(|| {
                failure.map(|one| {
                    let (record, role) = (Record::Operation(one.operation), Some(Role::Approver));
                    Waiting::new(WaitingCondition::EarlierFailure, one.at, record, role)
                })
            })
            .or_else(|| {
                let follows = sends && !bound.delivery.control_plane;
                let first = Record::Plan(self.control_plane_plan.filter(|_| follows)?);
                let condition = WaitingCondition::ControlPlanesFirst;
                Some(Waiting::new(condition, approval.at, first, None))
            })
            .or_else(|| machine.unread())
            .or_else(|| Some(Waiting::objected(self.objection?, approval.at)))
    }
}

#[cfg(test)]
mod tests;
