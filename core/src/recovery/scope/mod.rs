//! A machine's coordination scope: its gate, its freeze and its recovery state.

use crate::operation::preflight::Causes;
use crate::revision::TimelineRevision;
use bronzeward_words::PreflightCause;
use bronzeward_words::id::{DependencyId, EpochId, MachineId, ObservationId, ReleaseId};
use bronzeward_words::rules::{Rule, Rules};

/// How far a machine has come in recovery mode. `Normal` is every scope outside it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScopeState {
    Normal,
    /// A request sent before the restore may still land.
    PreRestoreUnaccounted,
    /// A restored operation is unresolved.
    Unresolved,
    /// Something a mark needs is missing.
    Blocked,
    Ready,
    /// Released in the named epoch; another epoch's release authorises nothing.
    Released {
        epoch: EpochId,
    },
    /// Decommissioned: skipped for good.
    Retired,
}

impl ScopeState {
    pub const fn as_str(self) -> &'static str {
        match self {
            ScopeState::Normal => "normal",
            ScopeState::PreRestoreUnaccounted => "pre-restore-unaccounted",
            ScopeState::Unresolved => "unresolved",
            ScopeState::Blocked => "blocked",
            ScopeState::Ready => "ready",
            ScopeState::Released { .. } => "released",
            ScopeState::Retired => "retired",
        }
    }

    /// A row's state; `released_in` is the epoch of the scope's latest release.
    pub fn from_row(state: &str, released_in: Option<EpochId>) -> Option<Self> {
        match state {
            "normal" => Some(ScopeState::Normal),
            "pre-restore-unaccounted" => Some(ScopeState::PreRestoreUnaccounted),
            "unresolved" => Some(ScopeState::Unresolved),
            "blocked" => Some(ScopeState::Blocked),
            "ready" => Some(ScopeState::Ready),
            "released" => released_in.map(|epoch| ScopeState::Released { epoch }),
            "retired" => Some(ScopeState::Retired),
            _ => None,
        }
    }

    /// The state a machine inventoried now starts in.
    pub const fn at_inventory(recovery_mode: bool) -> Self {
        if recovery_mode {
            ScopeState::PreRestoreUnaccounted
        } else {
            ScopeState::Normal
        }
    }

    /// What a recovery entry leaves of it.
    #[must_use]
    pub const fn entered(self) -> Self {
        match self {
            ScopeState::Retired => ScopeState::Retired,
            ScopeState::Normal
            | ScopeState::PreRestoreUnaccounted
            | ScopeState::Unresolved
            | ScopeState::Blocked
            | ScopeState::Ready
            | ScopeState::Released { .. } => ScopeState::PreRestoreUnaccounted,
        }
    }

    pub fn lets_exit(self, current: EpochId) -> bool {
        match self {
            ScopeState::Released { epoch } => epoch == current,
            ScopeState::Retired => true,
            ScopeState::Normal
            | ScopeState::PreRestoreUnaccounted
            | ScopeState::Unresolved
            | ScopeState::Blocked
            | ScopeState::Ready => false,
        }
    }
}

/// What the gate is made of, read under the machine's lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scope {
    pub machine: MachineId,
    pub state: ScopeState,
    pub frozen: bool,
    /// The open drift record, by its opening entry's revision.
    pub open_drift: Option<TimelineRevision>,
}

impl Scope {
    /// Everything that closes the gate for requests to this machine; nothing where it is open.
    /// `bound` is the drift record the plan binds; an adoption is let through a freeze.
    pub fn gate<R: Rules>(
        &self,
        rules: &R,
        recovery_mode: bool,
        current: EpochId,
        bound: Option<TimelineRevision>,
        adoption: bool,
    ) -> Vec<PreflightCause> {
        let mut closed = Causes::under(rules);
        closed.ask(
            Rule::NotFrozen,
            adoption || !self.frozen,
            PreflightCause::MachineFrozen,
        );
        closed.ask(
            Rule::DriftBound,
            self.open_drift.is_none() || self.open_drift == bound,
            PreflightCause::DriftOpen,
        );
        closed.ask(
            Rule::BoundDriftOpen,
            bound.is_none() || self.open_drift == bound,
            PreflightCause::DriftEnded,
        );
        closed.ask(
            Rule::ScopeReleased,
            !recovery_mode || self.released_in(current),
            PreflightCause::MachineNotReleased,
        );
        if self.state == ScopeState::Retired {
            closed.add([PreflightCause::MachineDecommissioned]);
        }
        closed.found()
    }

    fn released_in(&self, current: EpochId) -> bool {
        match self.state {
            ScopeState::Released { epoch } => epoch == current,
            ScopeState::Normal
            | ScopeState::PreRestoreUnaccounted
            | ScopeState::Unresolved
            | ScopeState::Blocked
            | ScopeState::Ready
            | ScopeState::Retired => false,
        }
    }

    /// Whether a publication may change this machine's assignment as far as recovery is
    /// concerned.
    pub fn assignment_may_change<R: Rules>(
        &self,
        rules: &R,
        recovery_mode: bool,
        current: EpochId,
    ) -> bool {
        rules.holds(
            Rule::AssignmentScopeReleased,
            !recovery_mode || self.released_in(current),
        )
    }

    /// Whether plans, approvals, adoption plans and unfreezes are taken for this machine.
    pub fn accounted_for<R: Rules>(&self, rules: &R) -> Result<(), Unaccounted> {
        let accounted = self.state != ScopeState::PreRestoreUnaccounted;
        if rules.holds(Rule::ScopeAccountedFor, accounted) {
            Ok(())
        } else {
            Err(Unaccounted {
                machine: self.machine,
            })
        }
    }

    pub fn freeze(self) -> Result<Scope, ScopeRefusal> {
        match self.frozen {
            false => Ok(Scope {
                frozen: true,
                ..self
            }),
            true => Err(ScopeRefusal::AlreadyFrozen),
        }
    }

    pub fn unfreeze<R: Rules>(self, rules: &R) -> Result<Scope, ScopeRefusal> {
        self.accounted_for(rules)
            .map_err(|_| ScopeRefusal::Unaccounted)?;
        match self.frozen {
            true => Ok(Scope {
                frozen: false,
                ..self
            }),
            false => Err(ScopeRefusal::NotFrozen),
        }
    }

    /// The state an accounting decision moves a scope to: the observation is what is
    /// missing then.
    pub const fn account(self, operation_open: bool) -> Result<ScopeState, ScopeRefusal> {
        match self.state {
            ScopeState::PreRestoreUnaccounted if operation_open => Ok(ScopeState::Unresolved),
            ScopeState::PreRestoreUnaccounted => Ok(ScopeState::Blocked),
            ScopeState::Normal
            | ScopeState::Unresolved
            | ScopeState::Blocked
            | ScopeState::Ready
            | ScopeState::Released { .. }
            | ScopeState::Retired => Err(ScopeRefusal::NotUnaccounted),
        }
    }

    /// Marks a scope by its evidence: the state it is in next and what is missing.
    pub fn mark<R: Rules>(
        self,
        rules: &R,
        evidence: &MarkEvidence,
    ) -> Result<Marked, ScopeRefusal> {
        match self.state {
            ScopeState::Blocked | ScopeState::Unresolved | ScopeState::Ready => {}
            ScopeState::PreRestoreUnaccounted => return Err(ScopeRefusal::Unaccounted),
            ScopeState::Normal | ScopeState::Released { .. } | ScopeState::Retired => {
                return Err(ScopeRefusal::NotMarkable);
            }
        }
        let mut missing = Vec::new();
        let usable = evidence.identity_read
            && evidence.after_accounting
            && !evidence.operation_moved_since
            && evidence.access_as_checked;
        if !rules.holds(Rule::MarkEvidence, usable) {
            missing.push(Missing::Observation(evidence.observation));
        }
        let identified = !evidence.identity_read || evidence.identity_matches;
        if !rules.holds(Rule::IdentityMatches, identified) {
            missing.push(Missing::Identity);
        }
        missing.extend(
            evidence
                .failed_dependencies
                .iter()
                .copied()
                .map(Missing::Dependency),
        );
        if !evidence.access_checked {
            missing.push(Missing::TalosAccess);
        }
        let to = match (evidence.operation_open, missing.is_empty()) {
            // Nothing is missing but the operation's end, and its own states say that.
            (true, _) => {
                missing.clear();
                ScopeState::Unresolved
            }
            (false, false) => ScopeState::Blocked,
            (false, true) => ScopeState::Ready,
        };
        Ok(Marked {
            from: self.state,
            to,
            missing,
        })
    }

    /// Releases a ready scope in the current epoch. `marked_for` is the Desired release
    /// its latest mark checked.
    pub fn release<R: Rules>(
        self,
        rules: &R,
        current: EpochId,
        marked_for: Option<ReleaseId>,
        desired: Option<ReleaseId>,
    ) -> Result<ScopeState, ScopeRefusal> {
        let accounted = self.state != ScopeState::PreRestoreUnaccounted;
        if !rules.holds(Rule::ReleaseNeedsReady, accounted) {
            return Err(ScopeRefusal::Unaccounted);
        }
        if !rules.holds(Rule::ReleaseNeedsReady, self.state == ScopeState::Ready) {
            return Err(ScopeRefusal::NotReady);
        }
        if !rules.holds(Rule::ReleaseDesiredUnchanged, marked_for == desired) {
            return Err(ScopeRefusal::DesiredChanged);
        }
        Ok(ScopeState::Released { epoch: current })
    }
}

/// A decommission is refused: the machine's identity was read, or it is retired already.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecommissionRefusal {
    Observable(ObservationId),
    AlreadyRetired,
}

impl Scope {
    /// Writes a machine off that can never be observed again. `observation` is
    /// the recovery observation taken before the transaction.
    pub fn decommission<R: Rules>(
        self,
        rules: &R,
        recorded: &crate::machine::MachineIdentity,
        observation: &crate::node_observation::Observation,
    ) -> Result<ScopeState, DecommissionRefusal> {
        if self.state == ScopeState::Retired {
            return Err(DecommissionRefusal::AlreadyRetired);
        }
        // Its replacement may have its address.
        let read = observation.identity_mismatch(recorded) == Ok(None);
        if !rules.holds(Rule::DecommissionUnobservable, !read) {
            return Err(DecommissionRefusal::Observable(observation.started.id));
        }
        Ok(ScopeState::Retired)
    }
}

/// The scope is still pre-restore unaccounted: 409 `recovery-mode-active` naming it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unaccounted {
    pub machine: MachineId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScopeRefusal {
    AlreadyFrozen,
    NotFrozen,
    /// 409 `recovery-mode-active`.
    Unaccounted,
    NotUnaccounted,
    NotMarkable,
    NotReady,
    /// A new mark is needed.
    DesiredChanged,
}

/// What a mark's restoration observation and dependency check showed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkEvidence {
    pub observation: ObservationId,
    pub identity_read: bool,
    /// Whether the identity is the machine record's, and no later observation, another
    /// mark's included, read another.
    pub identity_matches: bool,
    /// Whether its read began after the scope's accounting.
    pub after_accounting: bool,
    /// Whether a commitment or an operation's state change follows its start.
    pub operation_moved_since: bool,
    /// Whether it used the Talos access version that the check passed.
    pub access_as_checked: bool,
    pub access_checked: bool,
    pub failed_dependencies: Vec<DependencyId>,
    /// Whether a non-terminal operation holds the scope.
    pub operation_open: bool,
}

/// What a mark found missing, each named in the answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    Observation(ObservationId),
    Identity,
    TalosAccess,
    Dependency(DependencyId),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Marked {
    pub from: ScopeState,
    pub to: ScopeState,
    pub missing: Vec<Missing>,
}

#[cfg(test)]
mod tests;
