//! What a plan or a machine waits for, and what ends it.

use bronzeward_api::bodies::plan::WaitingFor;
use bronzeward_words::id::ReleaseId;
use bronzeward_words::{PreflightCause, WaitingCondition as For};

use super::{Advice, cause};

/// A few words for a list.
pub const fn condition(condition: For) -> &'static str {
    match condition {
        For::Approval => "waits for approval",
        For::EarlierEpoch => "approved before the restore",
        For::Frozen => "changes frozen",
        For::ChangedOutside => "changed by someone else",
        For::MachineBusy => "held by another change",
        For::ClusterBusy => "waits for another machine",
        For::Recovery => "in recovery",
        For::NoReading => "does not answer",
        For::NotOfCluster => "unknown certificate",
        For::AnotherMachine => "another machine answers",
        For::AnotherCluster => "in another cluster",
        For::InstalledAgain => "installed again",
        For::NoAccess => "no Talos access",
        For::NewerRelease => "has a newer release",
        For::EarlierFailure => "stopped by a failure",
        For::ControlPlanesFirst => "control planes go first",
        For::ControlPlaneHealth => "control planes not healthy",
        For::Reboot => "waits behind a staged change",
    }
}

/// `machine` is the name that a command takes; `release` is that of the plan that waits.
pub fn waiting(waits: &WaitingFor, machine: &str, release: Option<ReleaseId>) -> Advice {
    let (why, next) = sentences(waits);
    Advice {
        why: match waits.why {
            Some(shown) => format!("{}: {}.", why.trim_end_matches('.'), cause(shown)),
            None => why.to_owned(),
        },
        next: next.to_owned(),
        command: Some(format!("bronzectl {}", command(waits, machine, release))),
    }
}

fn sentences(waits: &WaitingFor) -> (&'static str, &'static str) {
    let by_itself = "Nobody has to do anything: it goes on by itself.";
    let settle = "If no reading ends that, a recovery-admin can settle it.";
    match waits.condition {
        For::Approval => (
            "Nobody has approved the plan yet.",
            "An approver can approve it.",
        ),
        For::EarlierEpoch => (
            "The plan was approved before a restore, so that approval no longer counts.",
            "An approver can approve it again.",
        ),
        For::Frozen => (
            "Somebody froze changes to the machine. Its workloads run on.",
            "An approver can unfreeze it.",
        ),
        For::ChangedOutside => (
            "Someone else changed the machine: it holds another configuration than was applied.",
            "An author can accept what it has, or a publisher can plan to put it back.",
        ),
        For::MachineBusy if waits.role.is_some() => (
            "An answer was lost or a change was interrupted. Nobody knows how it ended, so \
             nothing else is sent to the cluster.",
            settle,
        ),
        For::ClusterBusy if waits.role.is_some() => (
            "Another machine is held: nobody knows how its change ended, so nothing else is \
             sent to the cluster.",
            settle,
        ),
        For::MachineBusy => ("Another change is being sent to the machine.", by_itself),
        For::ClusterBusy => (
            "Another machine of the cluster is being changed, and they go one at a time.",
            by_itself,
        ),
        For::Recovery => (
            "Bronzeward was restored from a backup, and the machine is not released yet.",
            "A recovery-admin can settle, check and release it.",
        ),
        For::NoReading => (
            "The machine did not answer when it was last read.",
            "Bring it back, or correct its address. It is read again by itself.",
        ),
        For::NotOfCluster => (
            "The node's certificate is not from this cluster, as after a reset.",
            "Install it again. If all machines say so, put the new talosconfig into OpenBao.",
        ),
        For::AnotherMachine => (
            "Another machine answers at this machine's address.",
            "Correct the address, or replace the machine.",
        ),
        For::AnotherCluster => (
            "The machine has joined another cluster.",
            "Bring it back, or have a recovery-admin decommission it.",
        ),
        For::InstalledAgain => (
            "The machine was installed again since its last change.",
            "A publisher can plan to accept what it has. Import it first if that has changed.",
        ),
        For::NoAccess => (
            "The cluster's Talos access cannot be read from OpenBao.",
            "Check that OpenBao is unsealed and holds the cluster's talosconfig.",
        ),
        For::NewerRelease => (
            "A newer release was published since the plan was made.",
            "A publisher can plan the newer release.",
        ),
        For::EarlierFailure => (
            "The same release failed on a machine, which stops the rest.",
            "An approver can look at the failure and let the rest go on.",
        ),
        For::ControlPlanesFirst => (
            "A control plane has a plan of the same release, and control planes go first.",
            "It goes on when that plan is carried out or cancelled.",
        ),
        For::ControlPlaneHealth => (
            "The cluster cannot do without a control plane now.",
            match waits.why {
                Some(PreflightCause::EtcdTwoMembers) => {
                    "Add a third member, or have a publisher make a plan that allows two."
                }
                _ => "Mend the control planes. It then goes on by itself.",
            },
        ),
        For::Reboot => (
            "A configuration is staged, and its machine has not rebooted yet.",
            "Reboot the machine of that operation with talosctl: Bronzeward reboots nothing.",
        ),
    }
}

fn command(waits: &WaitingFor, machine: &str, release: Option<ReleaseId>) -> String {
    let record = waits.record.as_deref().unwrap_or_default();
    match (waits.condition, release) {
        (For::Approval | For::EarlierEpoch, Some(release)) => format!("approve {release}"),
        (For::EarlierFailure, Some(release)) => format!("release continue {release}"),
        (For::Approval | For::EarlierEpoch, None) => "review".to_owned(),
        (For::Frozen, _) => format!("machine unfreeze {machine} --reason REASON"),
        (For::ChangedOutside, _) => format!("drift accept {machine}"),
        (For::InstalledAgain, _) => format!("plan create {machine} --adopt"),
        (For::NewerRelease, _) => format!("plan create {machine}"),
        (For::MachineBusy | For::ClusterBusy, _) => match waits.role {
            Some(_) => format!("operation settle {record}"),
            None => format!("operation wait {record}"),
        },
        (For::Reboot | For::EarlierFailure, _) => format!("operation show {record}"),
        (For::Recovery, _) => "recovery status".to_owned(),
        (For::ControlPlanesFirst, _) => format!("plan show {record}"),
        (For::ControlPlaneHealth, _) => format!("machine readings {record}"),
        (For::NoAccess, _) => "server".to_owned(),
        (For::NoReading | For::NotOfCluster | For::AnotherMachine | For::AnotherCluster, _) => {
            format!("machine readings {machine}")
        }
    }
}
