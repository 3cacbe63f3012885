//! Collects everything that speaks against a plan, so that a refusal says all of it.

use std::collections::BTreeSet;
use std::fmt;

use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{PreflightCause, PreflightCheck};

/// Why a plan was not carried out: at least one cause, each once, by the order of the checks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotAdmitted {
    pub failed: Vec<PreflightCause>,
}

impl NotAdmitted {
    pub fn new(causes: impl IntoIterator<Item = PreflightCause>) -> Self {
        let causes: BTreeSet<_> = causes.into_iter().collect();
        Self {
            failed: causes.into_iter().collect(),
        }
    }

    /// The checks that failed, each once.
    pub fn checks(&self) -> Vec<PreflightCheck> {
        let checks: BTreeSet<_> = self.failed.iter().map(|cause| cause.check()).collect();
        checks.into_iter().collect()
    }

    /// Whether the refused attempt moves a committed operation to `unresolved`.
    pub fn unresolves(&self) -> bool {
        self.failed.iter().any(|cause| match cause.check() {
            PreflightCheck::PlanAuthorised
            | PreflightCheck::PlanUpToDate
            | PreflightCheck::NodeAsExpected
            | PreflightCheck::ControlPlanesHealthy
            | PreflightCheck::GateOpen => true,
            PreflightCheck::PlanNotCarriedOut
            | PreflightCheck::MachineFree
            | PreflightCheck::ClusterSlotFree
            | PreflightCheck::OwnerUnchanged
            | PreflightCheck::NothingSinceClassified
            | PreflightCheck::AttemptsLeft
            | PreflightCheck::ProcessCurrent => false,
        })
    }

    /// Whether the node showed another configuration than the plan expects: the transaction that
    /// records the refusal then looks whether that is drift.
    pub fn on_digest(&self) -> bool {
        self.failed.iter().any(|cause| {
            matches!(
                cause,
                PreflightCause::AnotherConfiguration | PreflightCause::ArtifactAlreadyThere
            )
        })
    }

    /// Whether a recovery entry has replaced the process's epoch.
    pub fn superseded(&self) -> bool {
        self.failed.contains(&PreflightCause::EpochSuperseded)
    }

    /// Whether no further try succeeds before a person has done something.
    pub fn waits_for_a_person(&self) -> bool {
        self.failed.iter().any(|cause| cause.waits_for_a_person())
    }
}

/// As the log has it: `gate-open: machine-frozen, attempts-left: no-attempt-left`.
impl fmt::Display for NotAdmitted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, cause) in self.failed.iter().enumerate() {
            let comma = if index == 0 { "" } else { ", " };
            write!(f, "{comma}{}: {cause}", cause.check())?;
        }
        Ok(())
    }
}

/// The causes found so far.
pub(crate) struct Causes<'a, R> {
    rules: &'a R,
    found: Vec<PreflightCause>,
}

impl<'a, R: Rules> Causes<'a, R> {
    pub(crate) const fn under(rules: &'a R) -> Self {
        Self {
            rules,
            found: Vec::new(),
        }
    }

    pub(crate) const fn rules(&self) -> &'a R {
        self.rules
    }

    /// One condition, which its rule wants to hold.
    pub(crate) fn ask(&mut self, rule: Rule, condition: bool, cause: PreflightCause) {
        if !self.rules.holds(rule, condition) {
            self.found.push(cause);
        }
    }

    /// What conditions with rules of their own found: it counts as long as this rule does.
    pub(crate) fn ask_all(&mut self, rule: Rule, causes: Vec<PreflightCause>) {
        if !self.rules.holds(rule, causes.is_empty()) {
            self.found.extend(causes);
        }
    }

    /// A cause that no rule of its own asks for.
    pub(crate) fn add(&mut self, cause: impl IntoIterator<Item = PreflightCause>) {
        self.found.extend(cause);
    }

    pub(crate) fn found(self) -> Vec<PreflightCause> {
        self.found
    }

    /// Refuses for everything that was found, if anything was.
    pub(crate) fn refuse(self) -> Result<(), NotAdmitted> {
        match self.found.is_empty() {
            true => Ok(()),
            false => Err(NotAdmitted::new(self.found)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_says_each_check_with_its_cause_and_whether_a_person_is_needed() {
        use PreflightCause::{ApprovalRevoked, MachineBusy, MachineFrozen, ReadingTooOld};
        let refused = NotAdmitted::new([MachineFrozen, ApprovalRevoked, MachineFrozen]);
        assert_eq!(
            refused.to_string(),
            "plan-authorised: approval-revoked, gate-open: machine-frozen"
        );
        assert!(refused.waits_for_a_person());
        assert!(!NotAdmitted::new([MachineBusy, ReadingTooOld]).waits_for_a_person());
    }
}
