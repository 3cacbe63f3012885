//! Whether a cluster can do without one of its control planes for a while.

use std::collections::BTreeSet;

use crate::machine::MachineIdentity;
use crate::node_observation::Observation;
use crate::plan::Binding;
use crate::time::DbTime;
use bronzeward_words::PreflightCause as Cause;
use bronzeward_words::id::MachineId;
use bronzeward_words::rules::{Rule, Rules};

/// What one control plane says of its cluster's etcd.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Etcd {
    /// By etcd's own identifiers.
    pub members: BTreeSet<u64>,
    /// One of them does not vote yet.
    pub learner: bool,
    pub alarm: bool,
}

/// A machine that is a control plane in its Desired or its applied release.
#[derive(Clone, Debug)]
pub struct ControlPlane {
    pub machine: MachineId,
    pub identity: MachineIdentity,
    /// The latest that asked for etcd.
    pub reading: Option<Observation>,
}

/// One thing that speaks against a change, and the control plane that shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Objection {
    pub cause: Cause,
    pub machine: MachineId,
}

/// Everything that speaks against carrying out the plan, by the order of the causes. A reading
/// that began before `oldest` is as good as none.
pub fn objections<R: Rules>(
    rules: &R,
    bound: &Binding,
    all: &[ControlPlane],
    oldest: DbTime,
) -> BTreeSet<Objection> {
    let mut found = BTreeSet::new();
    if !bound.delivery.control_plane {
        return found;
    }
    let own = all.iter().find(|one| one.machine == bound.machine);
    let own = own.and_then(|own| own.reading.as_ref()?.values.etcd.value());
    for one in all {
        let mut ask = |rule, condition, cause| {
            if !rules.holds(rule, condition) {
                let machine = one.machine;
                found.insert(Objection { cause, machine });
            }
        };
        let reading = one.reading.as_ref().filter(|reading| {
            reading.started.started_at >= oldest
                && reading.identity_mismatch(&one.identity) == Ok(None)
        });
        let health = reading.and_then(|reading| reading.values.health.value());
        // Its etcd is often silent then, which says no more.
        if health.is_some_and(|health| !health.is_bound()) {
            ask(Rule::ControlPlanesReady, false, Cause::ControlPlaneNotReady);
            continue;
        }
        let Some(etcd) = health.and(reading).and_then(|it| it.values.etcd.value()) else {
            ask(Rule::ControlPlanesRead, false, Cause::ControlPlaneNotRead);
            continue;
        };
        let agrees = own.is_none_or(|own| own.members == etcd.members);
        ask(Rule::EtcdMembersAgree, agrees, Cause::EtcdMembersDiffer);
        ask(Rule::EtcdNoLearner, !etcd.learner, Cause::EtcdLearner);
        ask(Rule::EtcdNoAlarm, !etcd.alarm, Cause::EtcdAlarm);
        if one.machine == bound.machine {
            let count = etcd.members.len();
            ask(
                Rule::EtcdMembersKnown,
                count == all.len(),
                Cause::EtcdMemberCount,
            );
            let allowed = count != 2 || bound.delivery.allow_two_etcd_members;
            ask(Rule::EtcdNotTwoMembers, allowed, Cause::EtcdTwoMembers);
        }
    }
    found
}

/// Whether etcd has the members that it had before the request; none where that was not read.
/// A worker has no say in it.
pub(super) fn members_kept<R: Rules>(
    rules: &R,
    bound: &Binding,
    before: Option<&Observation>,
    after: &Observation,
) -> Option<bool> {
    if rules.holds(Rule::EtcdMembersKept, !bound.delivery.control_plane) {
        return Some(true);
    }
    let (before, after) = (before?.values.etcd.value()?, after.values.etcd.value()?);
    Some(before.members == after.members && !after.learner)
}
