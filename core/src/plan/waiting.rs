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
        let failure = self.failure.filter(|one| sends && one.holds(approval));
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
mod tests {
    use super::*;
    use crate::plan::Plan;
    use crate::plan::tests::{approved, at, binding, epoch};

    /// Everything that can hold a machine or a plan back, all at once.
    fn stuck() -> PlanFacts {
        let holder = Holder {
            operation: OperationId::from_bits(1),
            since: at(3),
            unresolved: true,
            staged: false,
        };
        PlanFacts {
            epoch: EpochId::from_bits(2),
            entered: Some(at(1)),
            newer: Some((ReleaseId::from_bits(2), at(2))),
            machine: MachineFacts {
                recovery: Some((EpochId::from_bits(2), at(1))),
                holder: Some(holder),
                freeze: Some((ActId::from_bits(1), at(4))),
                drift: Some((TimelineRevision(5), ObservationId::from_bits(1), at(5))),
                sighted: None,
                unseen: Some(Unseen {
                    observation: ObservationId::from_bits(2),
                    at: at(6),
                    accessed: false,
                }),
            },
            cluster: Some(Holder {
                operation: OperationId::from_bits(2),
                ..holder
            }),
            control_plane_plan: Some(PlanId::from_bits(2)),
            objection: Some(Objection {
                cause: PreflightCause::EtcdAlarm,
                machine: MachineId::from_bits(3),
            }),
            failure: Some(EarlierFailure {
                operation: OperationId::from_bits(3),
                machine: MachineId::from_bits(2),
                at: at(500),
                continued: false,
            }),
        }
    }

    /// Ends what a plan waits for, as somebody would.
    fn end(facts: &mut PlanFacts, condition: WaitingCondition) {
        match condition {
            WaitingCondition::Approval | WaitingCondition::EarlierEpoch => facts.epoch = epoch(),
            WaitingCondition::NewerRelease => facts.newer = None,
            WaitingCondition::Recovery => facts.machine.recovery = None,
            WaitingCondition::Frozen => facts.machine.freeze = None,
            WaitingCondition::ChangedOutside => facts.machine.drift = None,
            WaitingCondition::MachineBusy => facts.machine.holder = None,
            WaitingCondition::ClusterBusy | WaitingCondition::Reboot => facts.cluster = None,
            WaitingCondition::ControlPlanesFirst => facts.control_plane_plan = None,
            WaitingCondition::ControlPlaneHealth => facts.objection = None,
            WaitingCondition::EarlierFailure => facts.failure = None,
            WaitingCondition::NoAccess => {
                let unseen = facts.machine.unseen.as_mut();
                unseen.expect("a reading").accessed = true;
            }
            WaitingCondition::NotOfCluster
            | WaitingCondition::AnotherMachine
            | WaitingCondition::AnotherCluster
            | WaitingCondition::InstalledAgain => facts.machine.sighted = None,
            WaitingCondition::NoReading => facts.machine.unseen = None,
        }
    }

    #[test]
    fn an_approved_plan_waits_for_one_thing_after_the_other_until_nothing_holds_it() {
        let (mut facts, plan) = (stuck(), AnyPlan::Approved(approved()));
        let mut seen = Vec::new();
        while let Some(waiting) = facts.waiting(&plan) {
            assert!(waiting.record.is_some());
            seen.push((waiting.condition.as_str(), waiting.role.map(Role::as_str)));
            end(&mut facts, waiting.condition);
        }
        let expected = [
            ("newer-release", Some("publisher")),
            ("earlier-epoch", Some("approver")),
            ("recovery", Some("recovery-admin")),
            ("frozen", Some("approver")),
            ("changed-outside", Some("author")),
            ("machine-busy", Some("recovery-admin")),
            ("cluster-busy", Some("recovery-admin")),
            ("earlier-failure", Some("approver")),
            ("control-planes-first", None),
            ("no-access", None),
            ("no-reading", None),
            ("control-plane-health", None),
        ];
        assert_eq!(seen, expected);
    }

    #[test]
    fn a_plan_that_nobody_approved_waits_for_that_alone() {
        let plan = AnyPlan::Proposed(Plan::proposed(binding()));
        let mut facts = stuck();
        let waiting = facts.waiting(&plan).expect("a newer release");
        assert_eq!(waiting.condition, WaitingCondition::NewerRelease);
        facts.newer = None;
        let waiting = facts.waiting(&plan).expect("an approval");
        assert_eq!(waiting.condition, WaitingCondition::Approval);
        assert_eq!((waiting.since, waiting.record), (at(0), None));
    }

    #[test]
    fn a_machine_waits_whatever_is_planned_and_not_for_an_operation_that_goes_on() {
        let mut machine = stuck().machine;
        machine.recovery = None;
        let waits = |machine: &MachineFacts| machine.waiting().map(|waiting| waiting.condition);
        assert_eq!(waits(&machine), Some(WaitingCondition::MachineBusy));
        let holder = machine.holder.as_mut();
        holder.expect("a holder").unresolved = false;
        assert_eq!(waits(&machine), Some(WaitingCondition::Frozen));
        machine.freeze = None;
        assert_eq!(waits(&machine), Some(WaitingCondition::ChangedOutside));
        // The plan that undoes the change does not wait for it.
        let facts = PlanFacts { machine, ..stuck() };
        assert_eq!(facts.machine.changed(Some(TimelineRevision(5))), None);
    }
}
