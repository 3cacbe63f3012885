//! An entry's own members as a value tree: what a store keeps as `data` and a read
//! serves. Names are camelCase; a digest has no member here.

use std::collections::BTreeMap;
use std::fmt;

use super::Outcome;
use crate::drift::Resolution;
use crate::fence::Generation;
use crate::machine::Endpoint;
use crate::node_observation::{AccessVersion, Read, Unread};
use crate::operation::OperationState;
use crate::operation::attempt::{NodeWarnings, ResponseClass};
use crate::operation::preflight::ArtifactCheck;
use crate::principal::Signed;
use crate::problem::Member;
use crate::recovery::scope::{Missing, ScopeState};
use crate::revision::{BaselineRevision, TimelineRevision};
use crate::time::DbTime;
use bronzeward_machineconfig::text::path::ShownPath;
use bronzeward_words::id::{AttemptId, Id, Kind, OperationId};
use bronzeward_words::name::MachineName;
use bronzeward_words::observed::DecisionState;
use bronzeward_words::{
    AppliedSource, PlanKind, PreflightCause, PreflightCheck, Purpose, SelfApprovalReason,
};

/// What an adoption is refused with for good, and what to do.
const ANOTHER_CONFIGURATION: &str = "The machine runs another configuration than the imported \
    one, so nothing was adopted. Import the machine itself (source `machine`), or make the file \
    say what the machine runs and import it again; then publish and plan the adoption anew. \
    `paths` are the places of the import that differ; with none, a secret does.";

fn name(value: impl fmt::Display) -> Member {
    Member::text(value)
}

/// The members of one entry.
#[derive(Default)]
pub(super) struct Members(BTreeMap<String, Member>);

impl Members {
    /// Adds a member under the field's name in camel case.
    pub(super) fn put(&mut self, field: &str, value: &impl ToMember) {
        let mut words = field.split('_');
        let mut key = words.next().unwrap_or_default().to_owned();
        for word in words {
            let mut letters = word.chars();
            key.extend(letters.next().map(|first| first.to_ascii_uppercase()));
            key.extend(letters);
        }
        self.0.insert(key, value.to_member());
    }
}

impl From<Members> for Member {
    fn from(members: Members) -> Self {
        Member::Object(members.0)
    }
}

/// What an entry may hold. Digests and secrets are not among it, so an entry with one does not
/// compile.
pub(super) trait ToMember {
    fn to_member(&self) -> Member;
}

macro_rules! to_member {
    ($($($type:ty),+ => |$it:ident| $member:expr;)+) => {$($(
        impl ToMember for $type {
            fn to_member(&self) -> Member {
                let $it = self;
                $member
            }
        }
    )+)+};
}

to_member! {
    Member => |it| it.clone();
    bool => |it| Member::Bool(*it);
    u8 => |it| Member::Number(i64::from(*it));
    BaselineRevision, Generation, TimelineRevision => |it| Member::Number(it.0);
    &str, String, DbTime, Endpoint, MachineName => |it| name(it);
    AppliedSource, ArtifactCheck, DecisionState, OperationState, Outcome, PlanKind, Purpose, Resolution,
        ResponseClass, ScopeState, SelfApprovalReason, ShownPath => |it| name(it.as_str());
    Missing => |it| it.member();
    Read<AccessVersion> => |it| access(it);
    BTreeMap<String, String> => |it| facts(it);
}

impl<K: Kind> ToMember for Id<K> {
    fn to_member(&self) -> Member {
        name(self)
    }
}

impl<T: ToMember> ToMember for Option<T> {
    fn to_member(&self) -> Member {
        self.as_ref().map_or(Member::Null, T::to_member)
    }
}

impl<T: ToMember> ToMember for Vec<T> {
    fn to_member(&self) -> Member {
        Member::List(self.iter().map(T::to_member).collect())
    }
}

pub(super) fn unread(members: &mut Members, unread: &[(&str, Unread)]) {
    let each = unread.iter().map(|(what, cause)| {
        Member::object([("what", name(what)), ("code", name(cause.as_str()))])
    });
    members.put("unread", &Member::List(each.collect()));
}

pub(super) fn failed(members: &mut Members, failed: &[PreflightCause]) {
    members.put("comparisons", &comparisons(failed));
    members.put(
        "failed",
        &Member::List(failed.iter().map(failure).collect()),
    );
}

pub(super) fn differs(members: &mut Members, paths: &Option<Vec<ShownPath>>) {
    if let Some(paths) = paths {
        members.put("detail", &ANOTHER_CONFIGURATION);
        members.put("paths", paths);
    }
}

pub(super) fn warnings(members: &mut Members, warnings: &Option<NodeWarnings>) {
    if let Some(NodeWarnings { count, texts }) = warnings {
        let both = [
            ("count", Member::Number(i64::from(*count))),
            ("texts", texts.to_member()),
        ];
        members.put("warnings", &Member::object(both));
    }
}

pub(super) fn requested(members: &mut Members, requested: &Option<(Signed, String)>) {
    let requested = requested.as_ref().map(|(by, reason)| {
        Member::object([
            ("principal", name(by.principal)),
            ("role", name(by.role)),
            ("reason", name(reason)),
        ])
    });
    members.put("requested", &requested);
}

pub(super) fn accounted(members: &mut Members, attempt: &Option<(OperationId, AttemptId)>) {
    let (operation, attempt) = attempt.unzip();
    members.put("operation", &operation);
    members.put("attempt", &attempt);
    // The decision says itself that nobody observed the loss.
    members.put("judgement", &true);
}

pub(super) fn reason_if_given(members: &mut Members, reason: &Option<String>) {
    if let Some(reason) = reason {
        members.put("reason", reason);
    }
}

pub(super) fn baseline(members: &mut Members, baseline: &BaselineRevision) {
    members.put("baseline_revision", baseline);
}

fn facts(facts: &BTreeMap<String, String>) -> Member {
    let each = facts.iter().map(|(key, value)| (key.clone(), name(value)));
    Member::Object(each.collect())
}

fn access(read: &Read<AccessVersion>) -> Member {
    match read {
        Read::Value(access) => Member::object([
            ("path", name(&access.path)),
            ("version", Member::Number(access.version)),
            ("createdTime", name(&access.created)),
        ]),
        Read::Unread(cause) => Member::object([("unread", name(cause.as_str()))]),
    }
}

fn failure(cause: &PreflightCause) -> Member {
    Member::object([("check", name(cause.check())), ("why", name(cause))])
}

/// The failed checks, each once, as entries named them before the checks had names.
fn comparisons(failed: &[PreflightCause]) -> Member {
    let mut checks: Vec<_> = failed.iter().map(|cause| cause.check()).collect();
    checks.dedup();
    let number = |check| match check {
        PreflightCheck::PlanNotCarriedOut => Member::Number(0),
        PreflightCheck::PlanAuthorised => Member::Number(1),
        PreflightCheck::PlanUpToDate => Member::Number(2),
        PreflightCheck::NodeAsExpected => Member::Number(3),
        PreflightCheck::MachineFree => Member::Number(4),
        PreflightCheck::ClusterSlotFree => Member::Number(5),
        PreflightCheck::GateOpen => Member::Number(6),
        PreflightCheck::OwnerUnchanged => Member::Number(7),
        PreflightCheck::NothingSinceClassified => Member::Number(8),
        PreflightCheck::AttemptsLeft => Member::Number(9),
        PreflightCheck::ProcessCurrent => name("process-epoch"),
        PreflightCheck::ControlPlanesHealthy => name(PreflightCheck::ControlPlanesHealthy.as_str()),
    };
    Member::List(checks.into_iter().map(number).collect())
}

impl Missing {
    /// What a mark found missing, as its entry and its row say it.
    pub fn member(&self) -> Member {
        match self {
            Missing::Observation(id) => Member::object([("observation", name(id))]),
            Missing::Identity => Member::object([("identity", Member::Null)]),
            Missing::TalosAccess => Member::object([("talosAccess", Member::Null)]),
            Missing::Dependency(id) => Member::object([("dependency", name(id))]),
        }
    }

    /// Reads what [`Missing::member`] wrote.
    pub fn from_member(member: &Member) -> Option<Self> {
        let Member::Object(members) = member else {
            return None;
        };
        let (name, value) = members.iter().next()?;
        match (name.as_str(), value) {
            ("observation", Member::Text(id)) => id.parse().ok().map(Missing::Observation),
            ("identity", _) => Some(Missing::Identity),
            ("talosAccess", _) => Some(Missing::TalosAccess),
            ("dependency", Member::Text(id)) => id.parse().ok().map(Missing::Dependency),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests;
