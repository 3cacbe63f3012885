//! How a plan's configuration is brought to its node.

use super::{Deadlines, DurationRefusal, Requested};
use crate::operation::attempt::{Attempt, ResponseClass};
use crate::time::{DbTime, Span};
use bronzeward_words::PlanMode;

/// How a node is asked to take a configuration. No mode reboots it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    /// In force and saved.
    #[default]
    NoReboot,
    /// Saved for the next boot.
    Staged,
    /// In force and not saved. The node takes it back after the timeout, unless a second request
    /// confirms it.
    Try { timeout: Span },
}

impl Mode {
    /// The timeout of a plan that names none, in seconds.
    pub const TRY_TIMEOUT: i64 = 180;

    pub const fn word(self) -> PlanMode {
        match self {
            Self::NoReboot => PlanMode::NoReboot,
            Self::Staged => PlanMode::Staged,
            Self::Try { .. } => PlanMode::Try,
        }
    }

    pub const fn try_timeout(self) -> Option<Span> {
        match self {
            Self::Try { timeout } => Some(timeout),
            Self::NoReboot | Self::Staged => None,
        }
    }

    /// Where the next request is a confirmation: from when a reading can justify it. A node changes
    /// its network after it has answered, so a sixth of the timeout goes by first.
    pub fn confirmable_from(self, attempts: &[Attempt]) -> Option<DbTime> {
        let timeout = self.try_timeout()?;
        let (last, earlier) = attempts.split_last()?;
        let first = accepted(last) && !earlier.iter().any(accepted);
        let answer = last.response.filter(|_| first)?;
        Some(answer.at + Span::micros(timeout.as_micros() / 6))
    }
}

pub(crate) fn accepted(attempt: &Attempt) -> bool {
    attempt.class() == Some(ResponseClass::Accepted)
}

/// What a plan binds about its requests. One that sends nothing has the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Delivery {
    pub mode: Mode,
    /// The machine is a control plane, or becomes one: etcd's health decides when it is changed.
    pub control_plane: bool,
    /// It is changed even as one of two members.
    pub allow_two_etcd_members: bool,
}

impl Delivery {
    pub(super) fn of(
        requested: &Requested,
        deadlines: Deadlines,
        control_plane: bool,
    ) -> Result<Self, DurationRefusal> {
        let mode = match requested.mode {
            None | Some(PlanMode::NoReboot) => Mode::NoReboot,
            Some(PlanMode::Staged) => Mode::Staged,
            Some(PlanMode::Try) => {
                let longest = deadlines.verification.as_seconds();
                let seconds = requested
                    .try_timeout
                    .unwrap_or(Mode::TRY_TIMEOUT.min(longest));
                if !(1..=longest).contains(&seconds) {
                    return Err(DurationRefusal {
                        member: "tryTimeoutSeconds",
                        rule: "must be from 1 to the verification deadline",
                    });
                }
                Mode::Try {
                    timeout: Span::seconds(seconds),
                }
            }
        };
        Ok(Self {
            mode,
            control_plane,
            allow_two_etcd_members: requested.allow_two_etcd_members,
        })
    }
}
