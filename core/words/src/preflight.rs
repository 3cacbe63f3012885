//! The checks before a plan is carried out, and every reason for which one fails.
//!
//! The words are stored and served, so one that is out never changes.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::words::words;

words! {
    /// What must hold before anything is sent to a machine, or adopted from it.
    PreflightCheck {
        /// No operation carries out the plan already.
        PlanNotCarriedOut = "plan-not-carried-out",
        /// The plan is approved in this epoch, and nothing took that back.
        PlanAuthorised = "plan-authorised",
        /// The machine has the assignment, Applied and Desired that the plan names.
        PlanUpToDate = "plan-up-to-date",
        /// The node was read, and the artifact opened, as the plan expects.
        NodeAsExpected = "node-as-expected",
        /// No other operation holds the machine.
        MachineFree = "machine-free",
        /// No other operation holds the cluster's slot, and the release goes on.
        ClusterSlotFree = "cluster-slot-free",
        /// Nothing closes the machine's gate.
        GateOpen = "gate-open",
        /// This process owns the operation, whose state lets it send.
        OwnerUnchanged = "owner-unchanged",
        /// Nothing was recorded since the operation was classified as safe to retry.
        NothingSinceClassified = "nothing-since-classified",
        /// The plan allows another attempt.
        AttemptsLeft = "attempts-left",
        /// The process belongs to the current epoch.
        ProcessCurrent = "process-current",
        /// For a control plane: the cluster can do without it for a while.
        ControlPlanesHealthy = "control-planes-healthy",
    }

    /// Why a check before a plan is carried out failed. More reasons may be added.
    PreflightCause {
        /// An operation carries out the plan, or did.
        CarriedOutAlready = "carried-out-already",

        /// The plan is not in a state to go on from: nobody approved it, or another operation
        /// began it.
        PlanInAnotherState = "plan-in-another-state",
        PlanExpired = "plan-expired",
        PlanCancelled = "plan-cancelled",
        ApprovalRevoked = "approval-revoked",
        /// The identity that approved the plan is revoked.
        ApproverRevoked = "approver-revoked",
        /// The plan was approved before recovery mode was entered.
        ApprovalOfAnotherEpoch = "approval-of-another-epoch",

        /// The machine has another assignment than the plan names.
        AssignmentChanged = "assignment-changed",
        /// The machine's Applied was set since the plan was made.
        AppliedChanged = "applied-changed",
        /// The machine has another node id than when its Applied was proven.
        InstalledAgain = "installed-again",
        /// Another release is selected for the machine by now.
        DesiredChanged = "desired-changed",
        /// The drift that an adoption was planned for has ended, or there is another one.
        DriftChanged = "drift-changed",

        /// The node, or the Talos access for it, could not be read.
        NodeNotRead = "node-not-read",
        /// What was gathered was gathered for another plan, or by another process.
        EvidenceOfAnother = "evidence-of-another",
        /// The node was read too long ago.
        ReadingTooOld = "reading-too-old",
        /// The last reading of the node began before the adoption was approved.
        ReadingBeforeApproval = "reading-before-approval",
        /// The artifact could not be decrypted, or is not what the plan names. `artifact` of
        /// the `use-time-check` entry says which.
        ArtifactNotOpened = "artifact-not-opened",
        /// The artifact was decrypted too long ago.
        ArtifactCheckTooOld = "artifact-check-too-old",
        /// The Talos access is another one than the node was read with.
        TalosAccessChanged = "talos-access-changed",
        /// The node was read at another endpoint than the plan's.
        AnotherEndpoint = "another-endpoint",
        /// The node at the plan's endpoint is not the recorded machine.
        AnotherMachine = "another-machine",
        /// The node runs another minor version of Talos than the release is made for.
        AnotherTalosMinor = "another-talos-minor",
        /// The machine had another assignment when the node was read.
        ReadingOfAnotherAssignment = "reading-of-another-assignment",
        /// The node has a configuration that the plan does not expect.
        AnotherConfiguration = "another-configuration",
        /// The node has the artifact, which this operation has not sent.
        ArtifactAlreadyThere = "artifact-already-there",
        /// A later reading of the node says something else.
        LaterReadingDiffers = "later-reading-differs",
        /// The node has not shown that it is healthy with the configuration that it tries.
        TryNotProven = "try-not-proven",

        /// Another operation holds the machine.
        MachineBusy = "machine-busy",

        /// An operation on another machine holds the cluster's slot.
        ClusterBusy = "cluster-busy",
        /// An operation of the same release failed or was rejected after the approval.
        EarlierFailure = "earlier-failure",
        /// The machine is a worker, and a control plane has a plan of the same release.
        ControlPlanesFirst = "control-planes-first",

        MachineFrozen = "machine-frozen",
        /// The machine has drifted, and the plan does not name that.
        DriftOpen = "drift-open",
        /// The drift that the plan was made to undo has ended.
        DriftEnded = "drift-ended",
        /// Recovery mode: the machine is not released in this epoch.
        MachineNotReleased = "machine-not-released",
        MachineDecommissioned = "machine-decommissioned",

        /// The operation is in a state from which nothing is sent.
        StateSendsNothing = "state-sends-nothing",
        /// The operation's owner has not classified it as safe to retry.
        NotSafeToRetry = "not-safe-to-retry",
        /// The operation is another process's.
        AnotherOwner = "another-owner",
        /// The operation was taken over since this process owned it.
        TakenOver = "taken-over",
        /// The operation is owned in another epoch.
        OwnedInAnotherEpoch = "owned-in-another-epoch",

        /// An answer, a takeover or another classification was recorded since.
        RecordedSince = "recorded-since",

        NoAttemptLeft = "no-attempt-left",

        /// Recovery mode was entered since the process started.
        EpochSuperseded = "epoch-superseded",

        /// A control plane, or its etcd, has not answered lately.
        ControlPlaneNotRead = "control-plane-not-read",
        /// A control plane is not running, or not ready.
        ControlPlaneNotReady = "control-plane-not-ready",
        /// Two control planes list different members.
        EtcdMembersDiffer = "etcd-members-differ",
        /// etcd has more or fewer members than the cluster has known control planes.
        EtcdMemberCount = "etcd-member-count",
        /// A member does not vote yet.
        EtcdLearner = "etcd-learner",
        /// A member has raised an alarm.
        EtcdAlarm = "etcd-alarm",
        /// etcd has two members and stops without either, and the plan does not allow that.
        EtcdTwoMembers = "etcd-two-members",
    }
}

impl PreflightCause {
    /// The check that fails for it.
    pub const fn check(self) -> PreflightCheck {
        match self {
            Self::CarriedOutAlready => PreflightCheck::PlanNotCarriedOut,
            Self::PlanInAnotherState
            | Self::PlanExpired
            | Self::PlanCancelled
            | Self::ApprovalRevoked
            | Self::ApproverRevoked
            | Self::ApprovalOfAnotherEpoch => PreflightCheck::PlanAuthorised,
            Self::AssignmentChanged
            | Self::AppliedChanged
            | Self::InstalledAgain
            | Self::DesiredChanged
            | Self::DriftChanged => PreflightCheck::PlanUpToDate,
            Self::NodeNotRead
            | Self::EvidenceOfAnother
            | Self::ReadingTooOld
            | Self::ReadingBeforeApproval
            | Self::ArtifactNotOpened
            | Self::ArtifactCheckTooOld
            | Self::TalosAccessChanged
            | Self::AnotherEndpoint
            | Self::AnotherMachine
            | Self::AnotherTalosMinor
            | Self::ReadingOfAnotherAssignment
            | Self::AnotherConfiguration
            | Self::ArtifactAlreadyThere
            | Self::LaterReadingDiffers
            | Self::TryNotProven => PreflightCheck::NodeAsExpected,
            Self::MachineBusy => PreflightCheck::MachineFree,
            Self::ClusterBusy | Self::EarlierFailure | Self::ControlPlanesFirst => {
                PreflightCheck::ClusterSlotFree
            }
            Self::MachineFrozen
            | Self::DriftOpen
            | Self::DriftEnded
            | Self::MachineNotReleased
            | Self::MachineDecommissioned => PreflightCheck::GateOpen,
            Self::StateSendsNothing
            | Self::NotSafeToRetry
            | Self::AnotherOwner
            | Self::TakenOver
            | Self::OwnedInAnotherEpoch => PreflightCheck::OwnerUnchanged,
            Self::RecordedSince => PreflightCheck::NothingSinceClassified,
            Self::NoAttemptLeft => PreflightCheck::AttemptsLeft,
            Self::EpochSuperseded => PreflightCheck::ProcessCurrent,
            Self::ControlPlaneNotRead
            | Self::ControlPlaneNotReady
            | Self::EtcdMembersDiffer
            | Self::EtcdMemberCount
            | Self::EtcdLearner
            | Self::EtcdAlarm
            | Self::EtcdTwoMembers => PreflightCheck::ControlPlanesHealthy,
        }
    }

    /// Whether it lasts until a person does something. The others are over by the next try, or
    /// once another operation has ended.
    pub const fn waits_for_a_person(self) -> bool {
        match self {
            Self::CarriedOutAlready
            | Self::PlanInAnotherState
            | Self::EvidenceOfAnother
            | Self::ReadingTooOld
            | Self::ReadingBeforeApproval
            | Self::ArtifactCheckTooOld
            | Self::TalosAccessChanged
            | Self::AnotherEndpoint
            | Self::ReadingOfAnotherAssignment
            | Self::LaterReadingDiffers
            | Self::MachineBusy
            | Self::ClusterBusy
            | Self::StateSendsNothing
            | Self::NotSafeToRetry
            | Self::AnotherOwner
            | Self::TakenOver
            | Self::OwnedInAnotherEpoch
            | Self::RecordedSince
            | Self::TryNotProven
            | Self::ControlPlanesFirst => false,
            Self::PlanExpired
            | Self::PlanCancelled
            | Self::ApprovalRevoked
            | Self::ApproverRevoked
            | Self::ApprovalOfAnotherEpoch
            | Self::AssignmentChanged
            | Self::AppliedChanged
            | Self::InstalledAgain
            | Self::DesiredChanged
            | Self::DriftChanged
            | Self::NodeNotRead
            | Self::ArtifactNotOpened
            | Self::AnotherMachine
            | Self::AnotherTalosMinor
            | Self::AnotherConfiguration
            | Self::ArtifactAlreadyThere
            | Self::EarlierFailure
            | Self::MachineFrozen
            | Self::DriftOpen
            | Self::DriftEnded
            | Self::MachineNotReleased
            | Self::MachineDecommissioned
            | Self::NoAttemptLeft
            | Self::EpochSuperseded
            | Self::ControlPlaneNotRead
            | Self::ControlPlaneNotReady
            | Self::EtcdMembersDiffer
            | Self::EtcdMemberCount
            | Self::EtcdLearner
            | Self::EtcdAlarm
            | Self::EtcdTwoMembers => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn causes_are_listed_by_their_checks_and_every_check_has_one() {
        let mut checks: Vec<_> = PreflightCause::ALL.iter().map(|it| it.check()).collect();
        assert!(checks.is_sorted());
        checks.dedup();
        assert_eq!(checks, PreflightCheck::ALL);
    }

    #[test]
    fn every_check_and_cause_is_in_the_page_that_says_what_ends_it() {
        let page = include_str!("../../../docs/how/operation.md");
        let words = PreflightCheck::ALL.map(PreflightCheck::as_str);
        let words = words
            .into_iter()
            .chain(PreflightCause::ALL.map(PreflightCause::as_str));
        for word in words {
            assert!(page.contains(&format!("`{word}`")), "{word}");
        }
    }
}
