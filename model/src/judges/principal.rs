//! Who did what, under which role, in which epoch, what let them in and whose tokens there are.

use std::collections::BTreeMap;

use bronzeward_core::principal::Subject;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{ActRow, ApprovalRecord, PlanRecord};
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{PrincipalId, RequestId, TokenId};
use bronzeward_words::{CallerKind, Role};

use super::case::{Case, SEEN};
use super::plan::sends;
use super::{Verdict, violation};
use crate::change::{Change, Changed};
use crate::server::Asking;
use crate::store::token::TokenOf;

const AUTHOR: &[Role] = &[Role::Author];
const PUBLISHER: &[Role] = &[Role::Publisher];
const APPROVER: &[Role] = &[Role::Approver];
const RECOVERY: &[Role] = &[Role::RecoveryAdmin];
const REVOKERS: &[Role] = &[Role::Approver, Role::RecoveryAdmin];
const CANCELLERS: &[Role] = &[Role::Publisher, Role::Approver, Role::RecoveryAdmin];
const READERS: &[Role] = &[
    Role::Viewer,
    Role::Author,
    Role::Publisher,
    Role::RecoveryAdmin,
];
const FREEZERS: &[Role] = &[
    Role::Author,
    Role::Publisher,
    Role::Approver,
    Role::RecoveryAdmin,
];

/// An act: who may do it, whether only a human, and whether somebody whose revocation has
/// committed is refused it inside its transaction.
type May = (&'static str, &'static [Role], bool, bool);

/// Who may do each act, written out once more, so that the judge asks no code under test.
const MAY: &[May] = &[
    ("cluster-created", AUTHOR, true, false),
    ("talos-cluster-replaced", AUTHOR, true, false),
    ("talos-endpoints-replaced", AUTHOR, true, false),
    ("contract-raised", AUTHOR, true, false),
    ("machine-created", AUTHOR, true, false),
    ("endpoint-changed", AUTHOR, true, false),
    ("machine-renamed", AUTHOR, true, false),
    (
        "work-announced",
        &[Role::Publisher, Role::Approver],
        false,
        true,
    ),
    ("machine-decommissioned", RECOVERY, true, false),
    ("draft-created", AUTHOR, false, false),
    ("draft-updated", AUTHOR, false, false),
    ("draft-discarded", AUTHOR, false, false),
    ("draft-update-refused", AUTHOR, false, false),
    ("publication-requested", PUBLISHER, false, false),
    ("ingestion-started", AUTHOR, true, false),
    ("ingestion-marked", AUTHOR, true, false),
    ("ingestion-continued", AUTHOR, true, false),
    ("ingestion-taken-over", AUTHOR, true, false),
    ("ingestion-abandoned", AUTHOR, true, false),
    ("plan-created", PUBLISHER, false, false),
    ("plan-approved", APPROVER, true, true),
    ("plan-cancelled", CANCELLERS, false, true),
    ("release-continued", APPROVER, true, true),
    ("approval-revoked", REVOKERS, false, true),
    ("identity-revoked", RECOVERY, true, false),
    ("machine-frozen", FREEZERS, false, true),
    ("machine-unfrozen", APPROVER, false, true),
    ("recovery-entered", RECOVERY, true, false),
    ("recovery-exited", RECOVERY, true, false),
    ("scopes-accounted", RECOVERY, true, false),
    ("scope-marked", RECOVERY, true, true),
    ("scope-released", RECOVERY, true, false),
    ("attempt-accounted", RECOVERY, true, false),
    ("operation-taken-over", RECOVERY, true, false),
    ("operation-resolved", RECOVERY, true, true),
    ("modules-changed", PUBLISHER, false, true),
    ("decision-approved", APPROVER, true, true),
    ("decision-rejected", APPROVER, true, true),
    ("observations-paused", FREEZERS, false, true),
    ("observations-resumed", APPROVER, false, true),
    ("run-taken", &AUTOMATION, false, true),
    ("run-started", &AUTOMATION, false, true),
    ("run-ended", &AUTOMATION, false, true),
    ("read-taken", READERS, false, true),
];

/// The operator's own tool has no role.
const TOOL: [&str; 4] = [
    "token-issued",
    "token-rotated",
    "token-revoked",
    "service-identity-created",
];

/// What automation may be given a token for.
const AUTOMATION: [Role; 3] = [Role::Viewer, Role::Author, Role::Publisher];

#[derive(Clone, Debug, Default)]
pub struct Authority {
    /// When a token's end was committed, in this state of the database.
    ended: BTreeMap<TokenId, DbTime>,
    restored: Option<DbTime>,
}

impl Authority {
    /// A token that was replaced may be good again.
    pub fn restored(&mut self, now: DbTime) {
        self.ended.clear();
        self.restored = Some(now);
    }

    /// `entered` is when the last entry committed.
    pub fn look(
        &mut self,
        case: &Case<'_>,
        asked: &BTreeMap<RequestId, Asking>,
        entered: Option<DbTime>,
    ) -> Verdict {
        for change in case.changes {
            match change {
                Change::Act(changed) => {
                    let (Some(act), None) = (&changed.after, &changed.before) else {
                        return violation("acts are kept", "an act changed");
                    };
                    let asking = acted(case, &act.row, asked)?;
                    if let Some(asking) = asking
                        && act.row.kind == CallerKind::Service
                    {
                        self.token(case, &act.row, asking, entered)?;
                    }
                }
                Change::Approval(changed) => {
                    if let Some(approval) = &changed.after {
                        marked(case, approval)?;
                    }
                }
                Change::Token(changed) => {
                    self.issued(case, changed)?;
                    if let Some(token) = &changed.after {
                        unrevoked(case, token.token.owner)?;
                    }
                }
                Change::Principal(changed) => {
                    if let Some(principal) = &changed.after {
                        unrevoked(case, principal.id)?;
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn issued(&mut self, case: &Case<'_>, changed: &Changed<TokenOf>) -> Verdict {
        let Some(after) = changed.after.as_ref().map(|row| &row.token) else {
            return violation("tokens are kept", "a token is gone");
        };
        if after.revoked_at.is_some() {
            self.ended.entry(after.id).or_insert(case.now);
        }
        match after.roles.iter().all(|role| AUTOMATION.contains(role)) {
            true => Ok(()),
            false => violation(
                "automation holds no right that is a human's",
                format!("{}", after.owner),
            ),
        }
    }

    /// Whoever was let in since the epoch began has a token of it, which had neither expired
    /// nor been replaced when it was presented; one that was let in before is at most refused
    /// later.
    fn token(
        &self,
        case: &Case<'_>,
        act: &ActRow,
        asking: &Asking,
        entered: Option<DbTime>,
    ) -> Verdict {
        let said = || format!("{}", act.principal);
        let own = |one: &&TokenOf| one.token.owner == act.principal;
        let current = |one: &TokenOf| Some(one.token.epoch) == case.epoch();
        let tokens = &case.tables.token.tokens;
        let presented = asking.token.and_then(|id| tokens.get(SEEN, &id));
        let presented = presented.filter(own);
        // What a restore took away was there when it was presented.
        let kept = self.restored.is_none_or(|restored| asking.at > restored);
        let of_epoch = match kept {
            true => presented.is_some_and(current),
            false => tokens.values(SEEN).filter(own).any(current),
        };
        if entered.is_none_or(|entry| asking.at > entry) && !of_epoch {
            return violation("a token of another epoch lets nobody in", said());
        }
        let Some(presented) = presented.map(|one| &one.token) else {
            return Ok(());
        };
        if presented.expires_at <= asking.at {
            return violation("an expired token lets nobody in", said());
        }
        match self.ended.get(&presented.id) {
            Some(ended) if *ended < asking.at => {
                violation("a replaced token lets nobody in", said())
            }
            _ => Ok(()),
        }
    }
}

fn acted<'a>(
    case: &Case<'_>,
    act: &ActRow,
    asked: &'a BTreeMap<RequestId, Asking>,
) -> Result<Option<&'a Asking>, super::Violation> {
    let said = || format!("{} by {}", act.action, act.principal);
    if Some(act.epoch) != case.epoch() {
        return violation("an act is of the epoch it leaves", said());
    }
    let action = act.action.as_str();
    if TOOL.contains(&action) {
        return match act.request {
            None => Ok(None),
            Some(_) => violation("no route issues tokens", said()),
        };
    }
    let Some((_, roles, human_only, stands)) = MAY.iter().find(|may| may.0 == action) else {
        return violation("every act is in the table of routes", said());
    };
    let Some(role) = act.role.filter(|role| roles.contains(role)) else {
        return violation("an act is done under a role that may do it", said());
    };
    if *human_only && act.kind != CallerKind::Human {
        return violation("only a human does what is a human's", said());
    }
    let Some(asking) = act.request.and_then(|request| asked.get(&request)) else {
        return violation("an act answers a request", said());
    };
    if !asking.roles.contains(&role) {
        return violation("nobody acts under a role they do not have", said());
    }
    let principal = case.tables.principal.principals.get(SEEN, &act.principal);
    let Some(principal) = principal else {
        return violation("an act is its principal's", said());
    };
    let name = match &principal.subject {
        Subject::Human { subject, .. } => subject,
        Subject::Service { name, .. } => name,
    };
    if name != asking.name || principal.kind() != act.kind {
        return violation("an act is its principal's", said());
    }
    if case.denied.is_some_and(|names| names.contains(asking.name)) {
        return violation("a denied subject does nothing", said());
    }
    if *stands && principal.revoked_at.is_some() {
        return violation("a revoked identity decides nothing", said());
    }
    if asking.epoch.is_some_and(|epoch| epoch != act.epoch) {
        return violation("no effect in an epoch that is not expected", said());
    }
    if action == "plan-cancelled" && role == Role::Publisher {
        let created = |plan: &PlanRecord| {
            let created = plan.binding.created_by.principal == act.principal;
            created && act.subjects.contains(&plan.binding.id.to_string())
        };
        if !case.tables.plan.plans.values(SEEN).any(created) {
            return violation("a publisher cancels its own plans", said());
        }
    }
    Ok(Some(asking))
}

/// An identity has one token that is not revoked, and none once it is revoked itself.
fn unrevoked(case: &Case<'_>, owner: PrincipalId) -> Verdict {
    let tokens = case.tables.token.tokens.values(SEEN);
    let tokens = tokens.filter(|one| one.token.owner == owner && one.token.revoked_at.is_none());
    let unrevoked = tokens.count();
    if unrevoked > 1 {
        return violation("an identity has one token", format!("{owner}"));
    }
    let principal = case.tables.principal.principals.get(SEEN, &owner);
    let revoked = principal.is_some_and(|principal| principal.revoked_at.is_some());
    match revoked && unrevoked > 0 {
        true => violation("a revoked identity has no token", format!("{owner}")),
        false => Ok(()),
    }
}

/// An approval of a plan that its approver created says so, one of a release that its approver
/// published too, and one that overwrites what no reviewer has seen.
fn marked(case: &Case<'_>, record: &ApprovalRecord) -> Verdict {
    let approval = &record.approval;
    let said = || format!("{}", approval.id);
    let Some(binding) = case.binding(approval.plan) else {
        return violation("an approval has its plan", said());
    };
    let approver = approval.approver.principal;
    let own = binding.created_by.principal == approver;
    if own
        != approval
            .self_approval
            .contains(&SelfApprovalReason::CreatedPlan)
    {
        return violation("an approval of one's own plan says so", said());
    }
    let release = case.tables.release.releases.get(SEEN, &binding.release);
    let published = release.is_some_and(|release| release.row.by.principal == approver);
    if published
        != approval
            .self_approval
            .contains(&SelfApprovalReason::Published)
    {
        return violation("an approval of one's own release says so", said());
    }
    let applies = sends(binding);
    match (applies && binding.drift.is_some()) == approval.unseen_overwrite {
        true => Ok(()),
        false => violation("an approval of an unseen overwrite says so", said()),
    }
}
