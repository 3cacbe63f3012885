//! Approving a plan, and revoking an identity.
//!
//! An approval's time, and a revocation's, is read after the act-order lock, so that neither
//! counts before it could be seen. Revoking an approval and cancelling a plan are in
//! `plan/withdrawal.rs`.

use std::collections::BTreeMap;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::plan::{AnyPlan, Approval, ApproveRefusal, Plan};
use bronzeward_core::principal::authority::{Origins, actor_stands, self_approval};
use bronzeward_core::problem::Member;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{PlanId, PrincipalId};
use bronzeward_words::rules::Rule;

use crate::plan::hold::{hold_planned, hold_state, write_state};
use crate::plan::{involved, scope};
use crate::ports::store::{
    ApprovalRecord, Insert, LockMode, NewHuman, NewIdentityRevocation, OriginsOf, PlanReads,
    PlanRow, PrincipalBy, Read, Select, StoreReads, responsible_human,
};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::tx::{Abort, lock_by};
use crate::world::World;

/// Whose identity a revocation names.
#[derive(Clone, Debug)]
pub enum Named {
    Identity(PrincipalId),
    /// A human, whether or not it ever signed in.
    Human {
        issuer: String,
        subject: String,
    },
}

/// An identity revocation as it is answered.
#[derive(Clone, Debug)]
pub struct IdentityRevoked {
    pub revocation: NewIdentityRevocation,
    /// Whether the deployment's `deniedSubjects` lists the identity, fully.
    pub denied_listed: bool,
}

impl<W: World> Requests<'_, W> {
    /// Approves a plan in the current epoch. The answer is made of the approval and the plan's
    /// evidence.
    pub async fn approve_plan(
        &self,
        admitted: &Admitted,
        plan: PlanId,
        render: impl Fn(&Approval, &Member) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, id) = (self.db.rules(), self.db.mint());
        let act = self.db.mint();
        let approver = admitted.actor.principal;
        let outcome = self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let missing = || Problem::not_found("No such plan.");
            let (mut tx, machine) = hold_planned(&rules, tx, plan, missing).await?;
            // The plan's state moves only under the machine's lock, so the approval it rests on,
            // and whose it is, stay as they read here.
            let replaced = tx.peek().read(plan).await?;
            let replaced = replaced.as_ref().and_then(|row| row.plan.approval());
            let mut principals = BTreeMap::from([(approver, Some(LockMode::Share))]);
            principals.extend(replaced.map(|by| (by.approver.principal, Some(LockMode::Share))));
            let (tx, actors) = tx.lock_principals(&principals).await?;
            let revoked = actors
                .iter()
                .any(|row| row.principal.id == approver && row.principal.revoked_at.is_some());
            actor_stands(&rules, revoked).map_err(|_| identity_revoked())?;
            let (mut open, mut row) = hold_state(&rules, tx, plan, missing).await?;
            scope(&machine, None)
                .accounted_for(&rules)
                .map_err(|refused| Problem::recovery_mode_active(refused.machine))?;
            let marks = marks(&rules, open.rows(), &row, approver).await?;
            let act = ActDraft::new(act, Action::PLAN_APPROVED)
                .on(plan)
                .on(id)
                .on(machine.id);
            let epoch = installation.epoch;
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let at = acting.decided.at;
            let approval = Approval {
                id,
                plan,
                approver: acting.decided.by,
                epoch,
                at,
                revision: machine.timeline.next(),
                self_approval: marks,
                unseen_overwrite: row.plan.binding().is_revert(),
            };
            let evidence = std::mem::replace(&mut row.evidence, Member::Null);
            let before = row.plan.revision();
            let approved = AnyPlan::Approved(approve(&rules, row, approval.clone(), at)?);
            let rows = acting.rows();
            rows.insert(&ApprovalRecord {
                approval: approval.clone(),
                machine: machine.id,
                act: act.id,
            })
            .await?;
            write_state(&rules, rows, &approved, before).await?;
            let data = Data::Approval {
                approval: id,
                plan,
                self_approval: approval.self_approval.clone(),
                unseen_overwrite: approval.unseen_overwrite,
            };
            let entry = acting.entry(&data).about(plan);
            acting.append(machine.id, entry).await?;
            Ok(acting.settle(render(&approval, &evidence)))
        });
        let outcome = outcome.await;
        outcome.map_err(|not_done| match not_done {
            NotDone::Unique("approval_plan_epoch_key") => already(plan, "approved").into(),
            not_done => not_done.refused(),
        })
    }

    /// Revokes an identity for good. `listed` says whether the deployment's list names it,
    /// which the answer repeats and the operator has to see to.
    pub async fn revoke_identity(
        &self,
        admitted: &Admitted,
        named: &Named,
        reason: &str,
        listed: impl Fn(&bronzeward_core::principal::Principal) -> bool + Clone + Send + Sync,
        render: impl Fn(&IdentityRevoked) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, act, minted) = (self.db.rules(), self.db.mint(), self.db.mint());
        let mode = match lock_by(&rules, Rule::InstallationExclusive, LockMode::Update) {
            Some(mode) => mode,
            None => LockMode::Share,
        };
        self.run(admitted, Some(mode), async |tx, installation| {
            let lock = lock_by(&rules, Rule::MachineRowLock, LockMode::Update);
            let (mut tx, machines) = tx.lock_machines(&Select::All, lock, None).await?;
            let identity = match named {
                Named::Identity(id) => *id,
                Named::Human { issuer, subject } => {
                    tx.peek()
                        .insert(&NewHuman::of(minted, issuer, subject))
                        .await?;
                    match tx.peek().read(PrincipalBy::human(issuer, subject)).await? {
                        Some(row) => row.id,
                        None => minted,
                    }
                }
            };
            let principals = BTreeMap::from([(identity, Some(LockMode::Update))]);
            let (tx, mut rows) = tx.lock_principals(&principals).await?;
            let row = rows.pop().ok_or_else(|| {
                Problem::not_found("No such identity.").naming("identity", identity)
            })?;
            if row.principal.revoked_at.is_some() {
                let problem = Problem::conflict("The identity is revoked already, for good.");
                return Err(problem.naming("identity", identity).into());
            }
            let act = ActDraft::new(act, Action::IDENTITY_REVOKED).on(identity);
            let epoch = installation.epoch;
            let mut acting = self.acting(tx.open(), admitted, epoch, &act).await?;
            let at = acting.decided.at;
            let live = acting.rows().live_plans_approved_by(identity, at).await?;
            let revocation = NewIdentityRevocation {
                identity,
                by: acting.decided.by,
                reason: reason.to_owned(),
                epoch,
                act: act.id,
                at,
            };
            acting.rows().insert(&revocation).await?;
            // In the order the machines are locked in; every one of them is held.
            for machine in &machines {
                let Some(plans) = live.get(&machine.id) else {
                    continue;
                };
                let data = Data::IdentityRevocation {
                    identity,
                    plans: plans.clone(),
                    reason: revocation.reason.clone(),
                };
                acting.append(machine.id, acting.entry(&data)).await?;
            }
            let answer = IdentityRevoked {
                denied_listed: listed(&row.principal),
                revocation,
            };
            Ok(acting.settle(render(&answer)))
        })
        .await
        .map_err(NotDone::refused)
    }
}

/// Every reason the approval is of the approver's own work, read in the transaction.
async fn marks<R, S>(
    rules: &R,
    reads: &mut S,
    row: &PlanRow,
    approver: PrincipalId,
) -> Result<Vec<bronzeward_words::SelfApprovalReason>, Abort<Problem>>
where
    R: bronzeward_words::rules::Rules,
    S: StoreReads,
{
    let binding = row.plan.binding();
    let Some(origins) = reads.read(OriginsOf(binding.release)).await? else {
        return Err(Abort::Store(crate::ports::store::StoreError::Fault));
    };
    let involved = involved(binding.created_by.principal, &origins);
    let responsible = reads
        .find(&involved)
        .await?
        .iter()
        .filter_map(responsible_human)
        .collect();
    let origins = Origins {
        plan_creator: binding.created_by.principal,
        publisher: origins.publisher,
        contained: &origins.contained,
        responsible: &responsible,
    };
    Ok(self_approval(rules, approver, &origins))
}

fn approve<R: bronzeward_words::rules::Rules>(
    rules: &R,
    row: PlanRow,
    approval: Approval,
    at: DbTime,
) -> Result<Plan<bronzeward_core::plan::Approved>, Box<Problem>> {
    let plan = approval.plan;
    // Without the rule the plan is taken as it is stored, not as it reads.
    let read = if let Some(at) = rules.when(Rule::ApprovedUnexpired, at) {
        row.plan.read_at(at, row.approver_revoked_at).plan
    } else {
        row.plan
    };
    let state = read.state_name();
    read.approve(rules, approval, at).map_err(|refused| {
        Box::new(match refused.reason {
            ApproveRefusal::Expired => already(plan, "expired"),
            ApproveRefusal::AlreadyApproved => already(plan, "approved"),
            ApproveRefusal::State => already(plan, state),
        })
    })
}

/// 409 naming the plan and the state it reads.
fn already(plan: PlanId, state: &'static str) -> Problem {
    Problem::conflict("The plan's state refuses an approval.")
        .naming("plan", plan)
        .naming("state", state)
}

pub(crate) fn identity_revoked() -> Problem {
    Problem::new(ProblemCode::IdentityRevoked).say("The identity is revoked.")
}
