//! Configurations that are staged for the next boot, and configurations that are tried.

use bronzeward_core::operation::attempt::{Attempt, ResponseClass};
use bronzeward_core::plan::Binding;
use bronzeward_core::plan::delivery::Mode;
use bronzeward_core::time::Span;

use super::case::Case;
use super::{Verdict, violation};

pub fn look(case: &Case<'_>) -> Verdict {
    for (row, binding) in case.moved() {
        let Some(last) = case.attempts(row.id).pop() else {
            continue;
        };
        let broken = match (row.state.as_str(), binding.delivery.mode) {
            ("staged", _) if !saved(case, binding, &last) => "what waits for a reboot is saved",
            ("failed", Mode::Staged) if starting(case, binding, &last) => {
                "a rebooted node is given its time"
            }
            ("sending", Mode::Try { timeout })
                if confirms(case, binding, &last) && !proven(case, binding, &last, timeout) =>
            {
                "a try is confirmed once the node has worked with it"
            }
            ("completed", Mode::Try { timeout })
                if !confirms(case, binding, &last) && case.now < last.at + timeout =>
            {
                "what may be taken back completes nothing"
            }
            ("completed", Mode::NoReboot | Mode::Try { .. })
                if binding.delivery.control_plane
                    && (case.now - last.at).as_micros() * 10
                        < (last.verification_deadline - last.at).as_micros() =>
            {
                "a control plane is watched while it restarts"
            }
            _ => continue,
        };
        return violation(broken, format!("{}", row.id));
    }
    Ok(())
}

/// Whether an attempt is the one that follows an accepted try.
pub(super) fn confirms(case: &Case<'_>, binding: &Binding, attempt: &Attempt) -> bool {
    matches!(binding.delivery.mode, Mode::Try { .. })
        && tried(case, attempt).is_some_and(|tried| tried.number + 1 == attempt.number)
}

/// The first accepted attempt of the same operation.
fn tried(case: &Case<'_>, attempt: &Attempt) -> Option<Attempt> {
    let mut all = case.attempts(attempt.operation).into_iter();
    all.find(|one| one.class() == Some(ResponseClass::Accepted))
}

fn proven(case: &Case<'_>, binding: &Binding, attempt: &Attempt, timeout: Span) -> bool {
    let (Some(tried), Some(seen)) = (tried(case, attempt), case.evidence(attempt)) else {
        return false;
    };
    (seen.started.started_at - tried.at).as_micros() >= timeout.as_micros() / 6
        && seen.digest() == Some(binding.artifact_digest)
        && seen
            .values
            .health
            .value()
            .is_some_and(|health| health.ready)
}

fn saved(case: &Case<'_>, binding: &Binding, last: &Attempt) -> bool {
    let mut readings = case.readings(binding.machine, last.at);
    readings.any(|seen| seen.values.saved.value() == Some(&binding.artifact_digest))
}

/// The node was first seen with the artifact less than a verification ago, and nothing but its
/// health speaks against it.
fn starting(case: &Case<'_>, binding: &Binding, last: &Attempt) -> bool {
    let artifact = Some(binding.artifact_digest);
    let readings = || {
        case.readings(binding.machine, last.at)
            .filter(|seen| seen.started.basis > last.revision)
    };
    let booted = readings().filter(|seen| seen.digest() == artifact);
    let Some(booted) = booted.min_by_key(|seen| seen.at) else {
        return false;
    };
    let mut since = readings().filter(|seen| seen.started.basis >= booted.started.basis);
    case.now - booted.at < last.verification_deadline - last.at
        && since.all(|seen| {
            seen.digest() == artifact
                && seen.identity_mismatch(&binding.identity) == Ok(None)
                && seen.started.assignment == binding.assignment
        })
}
