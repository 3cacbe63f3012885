//! Why a plan is not made, as the problems that are answered.

use bronzeward_core::plan::CreateRefusal;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_words::id::{MachineId, ReleaseId};

pub(super) fn duration(refusal: bronzeward_core::plan::DurationRefusal) -> Problem {
    Problem::invalid_request("A plan value is out of its range.")
        .naming("member", refusal.member)
        .naming("rule", refusal.rule)
}

pub(super) fn not_covered(release: ReleaseId, machine: MachineId) -> Problem {
    Problem::validation("not-covered")
        .say("The release has no configuration for the machine. Import the machine (POST ")
        .say("/api/v1/ingestions), publish that draft, and plan with the new release.")
        .naming("release", release)
        .naming("machine", machine)
}

/// 503 for what only the configuration's block `execution` says.
pub(crate) fn without_execution() -> Problem {
    Problem::dependency_unavailable("The configuration of this process has no block `execution`, ")
        .say("whose lengths of time this needs. Ask a process that has one.")
}

pub(super) fn refused(refusal: &CreateRefusal) -> Problem {
    match refusal {
        CreateRefusal::Unaccounted(scope) => Problem::recovery_mode_active(scope.machine),
        CreateRefusal::Retired => Problem::conflict("The machine is decommissioned."),
        CreateRefusal::NotCovered { release, machine } => not_covered(*release, *machine),
        CreateRefusal::NoMaximum => without_execution(),
        CreateRefusal::Duration(refusal) => duration(*refusal),
        CreateRefusal::NotDesired { desired } => {
            let problem = Problem::conflict("The release is not the machine's Desired.")
                .say(" A later release covers the machine: plan with that one.");
            match desired {
                Some(desired) => problem.naming("desiredRelease", desired),
                None => problem.with("desiredRelease", Member::Null),
            }
        }
        CreateRefusal::NoApplied => Problem::conflict(
            "The machine has no Applied to compare with; adopt it first.",
        )
        .say(" Create a plan of the operation `adopt` for this release and have it approved."),
        CreateRefusal::InstalledAgain => {
            Problem::conflict("The machine was installed again since its Applied; adopt it first.")
        }
        CreateRefusal::NothingToAdopt => {
            Problem::conflict("The machine's configuration is known and has not drifted.")
        }
        CreateRefusal::AssignmentMoved => Problem::conflict(
            "The machine's assignment moved past the revision the release was compiled from.",
        )
        .say(" Publish a draft of the cluster, and plan with its release."),
    }
}
