//! An operation from its commitment to its end, with every check before an attempt and every
//! classification asked of the code.

mod commands;
mod ends;
mod model;

use bronzeward_core::fence::Fence;
use bronzeward_core::node_observation::Observation;
use bronzeward_core::operation::attempt::{Recorded, Response, ResponseClass};
use bronzeward_core::operation::preflight::{AttemptFrom, NotAdmitted, Stage};
use bronzeward_core::operation::{AfterResponse, Committed, Common, Operation, OperationState};
use bronzeward_core::plan::{AnyPlan, Approval, Binding, Plan};
use bronzeward_core::recovery::scope::Scope;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_without::Without;
use bronzeward_words::id::{ClusterId, MachineId, OperationId, PlanId};
use bronzeward_words::rules::{Enforced, Rule, Rules};
use bronzeward_words::{OperationKind, PreflightCheck, Purpose, Role};

use super::check::{Held, ensure, fails, holds, same};
use super::furniture::{
    Asked, BEFORE, MAX_ATTEMPTS, admitted, at, attempt, binding, epoch, fence, normal_scope,
    observation, signed,
};
use commands::{Command, bytes, commands};
use model::{LEASE, Model, Reading, Shows};

struct World<R> {
    rules: R,
    now: i64,
    revision: i64,
    binding: Binding,
    plan: AnyPlan,
    scope: Scope,
    row: Operation,
    tokens: Vec<Fence>,
    recorded: Vec<Observation>,
    model: Model,
}

fn id() -> OperationId {
    OperationId::from_bits(1)
}

impl<R: Rules> World<R> {
    /// A committed operation of an approved plan, through the commitment's own comparisons.
    fn new(rules: R, most: usize) -> Self {
        let approval = Approval {
            id: bronzeward_words::id::ApprovalId::from_bits(1),
            plan: PlanId::from_bits(1),
            approver: signed(1, Role::Approver),
            epoch: epoch(1),
            at: at(0),
            revision: TimelineRevision(2),
            self_approval: Vec::new(),
            unseen_overwrite: false,
        };
        let plan = Plan::proposed(binding());
        let plan = plan.approve(&Enforced, approval, at(0)).expect("approved");
        let asked = Asked {
            plan: &AnyPlan::Approved(plan.clone()),
            approval_revoked: false,
            approver_revoked: false,
            now: 0,
            epoch: epoch(1),
            scope: &normal_scope(),
            shows: BEFORE,
            stage: Stage::Commitment {
                existing: None,
                scope_holder: None,
                rollout_holder: None,
                control_plane_plan: None,
                earlier_failure: None,
            },
        };
        let admission = admitted(&Enforced, &asked).expect("admitted");
        let common = Common {
            id: id(),
            kind: OperationKind::ApplyConfig,
            plan: PlanId::from_bits(1),
            machine: MachineId::from_bits(1),
            cluster: ClusterId::from_bits(1),
            fence: fence(1, 1, epoch(1)),
            lease_until: at(LEASE),
            attempts: Vec::new(),
            since: TimelineRevision(0),
            created_at: at(0),
        };
        World {
            rules,
            now: 0,
            revision: 0,
            binding: binding(),
            plan: AnyPlan::Committed(plan.commit(&admission, id())),
            scope: normal_scope(),
            tokens: vec![common.fence.clone()],
            row: Operation::Committed(Committed::new(&admission, common)),
            recorded: Vec::new(),
            model: Model {
                most,
                ..Model::new()
            },
        }
    }

    fn entry(&mut self) -> TimelineRevision {
        self.revision += 1;
        TimelineRevision(self.revision)
    }

    fn act(&mut self, command: Command) -> Held {
        match command {
            Command::Wait(seconds) => self.now += seconds,
            Command::Withdraw => self.model.withdrawn = true,
            Command::Freeze(frozen) => {
                self.scope.frozen = frozen;
                self.model.frozen = frozen;
            }
            Command::Read {
                purpose,
                shows,
                well,
            } => self.read(purpose, shows, well),
            Command::Attempt { own, shows } => self.attempt(own, shows)?,
            Command::Answer(class) => self.answer(class),
            Command::TakeOver { pass, fresh } => self.take_over(pass, fresh)?,
            Command::Classify => self.classify()?,
            Command::GiveUp => self.give_up()?,
            Command::Account => self.account(),
            Command::Resolve => self.resolve()?,
        }
        Ok(())
    }

    fn read(&mut self, purpose: Purpose, shows: Option<Shows>, well: Option<bool>) {
        let basis = self.entry().0;
        self.entry();
        let shown = shows.map(bytes);
        self.recorded
            .push(observation(purpose, basis, self.now, shown, well));
        self.model.readings.push(Reading {
            purpose,
            basis,
            began: self.now,
            shows,
            well,
        });
    }

    fn attempt(&mut self, own: bool, shows: Shows) -> Held {
        let held = self.row.common().fence.clone();
        let before = self.tokens.len().saturating_sub(2);
        let token = if own {
            held.clone()
        } else {
            self.tokens[before].clone()
        };
        let own = token == held;
        let attempts = self.row.common().attempts.clone();
        let state = match &self.row {
            Operation::Committed(_) => AttemptFrom::Committed,
            Operation::Unresolved(unresolved) => AttemptFrom::Unresolved {
                classified: unresolved.classified.as_ref(),
                latest: TimelineRevision(self.model.latest),
            },
            _ => AttemptFrom::Other,
        };
        let asked = Asked {
            plan: &self.plan,
            approval_revoked: self.model.withdrawn,
            approver_revoked: false,
            now: self.now,
            epoch: epoch(1),
            scope: &self.scope,
            shows: bytes(shows),
            stage: Stage::Attempt {
                operation: id(),
                state,
                held: &held,
                token: &token,
                attempts: &attempts,
            },
        };
        let code = admitted(&self.rules, &asked);
        let model = self.model.against_attempt(self.now, shows, own);
        let refused = code.as_ref().err().map(NotAdmitted::checks);
        let refused = refused.unwrap_or_default();
        same("an attempt", refused, model.clone())?;
        let revision = self.entry();
        match code {
            Ok(admission) => {
                let attempt = attempt(attempts.len() + 1, token, revision, self.now);
                let recorded = Recorded::admitted(&admission, attempt);
                self.row = match self.row.clone() {
                    Operation::Committed(it) => Operation::Sending(it.send(recorded, revision)),
                    Operation::Unresolved(it) => Operation::Sending(it.send(recorded, revision)),
                    other => return Err(format!("sent from {:?}", other.state())),
                };
                self.model.send(self.now, revision.0);
            }
            Err(refusal) if own => self.refused(refusal, &model, revision)?,
            Err(_) => {}
        }
        Ok(())
    }

    /// The transaction after a refused attempt.
    fn refused(
        &mut self,
        refusal: NotAdmitted,
        failed: &[PreflightCheck],
        revision: TimelineRevision,
    ) -> Held {
        let Operation::Committed(committed) = self.row.clone() else {
            return Ok(());
        };
        let code = committed.refuse_attempt(refusal, revision);
        let unresolving = [
            PreflightCheck::PlanAuthorised,
            PreflightCheck::PlanUpToDate,
            PreflightCheck::NodeAsExpected,
            PreflightCheck::GateOpen,
        ];
        let unresolves = failed.iter().any(|check| unresolving.contains(check));
        same("whether a refusal counts", code.is_ok(), unresolves)?;
        if let Ok((unresolved, _)) = code {
            self.row = Operation::Unresolved(unresolved);
            self.model.moves(OperationState::Unresolved, revision.0);
        }
        Ok(())
    }

    fn answer(&mut self, class: ResponseClass) {
        let Operation::Sending(sending) = self.row.clone() else {
            return;
        };
        let revision = self.entry();
        let response = Response {
            class,
            code: "ok",
            revision,
            at: at(self.now),
        };
        self.row = match sending.respond(&self.rules, response) {
            AfterResponse::Verifying(it) => Operation::Verifying(it),
            AfterResponse::Rejected(it) => Operation::Rejected(it),
            AfterResponse::Unresolved(it, _) => Operation::Unresolved(it),
        };
        self.model.answered(class, revision.0);
    }

    fn compare(&self, before: &Operation) -> Held {
        let (was, is) = (before.common(), self.row.common());
        same("the state", self.row.state(), self.model.state)?;
        same(
            "the generation",
            is.fence.generation.0,
            self.model.generation,
        )?;
        same("the requests", is.attempts.len(), self.model.sent.len())?;
        let ended = before.state().is_terminal() && before != &self.row;
        ensure(!ended, "an end was left")?;
        ensure(
            is.fence.generation >= was.fence.generation,
            "a generation fell",
        )?;
        ensure(
            is.attempts.len() >= was.attempts.len(),
            "a request was forgotten",
        )?;
        ensure(is.attempts.len() <= MAX_ATTEMPTS, "too many requests")?;
        let open = is.attempts.iter().any(|one| one.accounted_at().is_none());
        let sent = !is.attempts.is_empty();
        match self.row.state() {
            OperationState::Completed | OperationState::Failed | OperationState::Rejected => {
                ensure(
                    sent && !open,
                    "it ended with a request under way, or without one",
                )
            }
            OperationState::Cancelled => ensure(!sent, "it sent something and is cancelled"),
            OperationState::Committed
            | OperationState::Sending
            | OperationState::Verifying
            | OperationState::Staged
            | OperationState::Unresolved => Ok(()),
        }
    }
}

fn property<R: Rules>(rules: R, most: usize, commands: &[Command]) -> Held {
    let mut world = World::new(rules, most);
    for command in commands {
        let before = world.row.clone();
        world.act(*command)?;
        world.compare(&before)?;
    }
    Ok(())
}

#[test]
fn an_operation_sends_waits_and_ends_as_its_model_says() {
    holds(&commands(), |commands| {
        property(Enforced, MAX_ATTEMPTS, &commands)
    });
}

#[test]
fn an_operation_under_fewer_rules_or_beside_a_wrong_model_differs() {
    for rule in [
        Rule::PlanAuthorises,
        Rule::EvidenceHolds,
        Rule::PreDispatchDigest,
        Rule::ArtifactDigestOnRetryOnly,
        Rule::GateOpen,
        Rule::AttemptByOwner,
        Rule::SafeToRetryRecorded,
        Rule::AttemptsLeft,
        Rule::EveryAttemptAccounted,
        Rule::EveryAttemptRefused,
        Rule::AtLeastOneAttempt,
        Rule::ObservedAfterAccounting,
        Rule::CompletionPurpose,
        Rule::CompletionDigest,
        Rule::CompletionHealth,
        Rule::CompletionNotContradicted,
        Rule::HealthFailsAtDeadlineOnly,
        Rule::NoneAccepted,
        Rule::NoneDefinitivelyRefused,
        Rule::RetryAtPreDispatchDigest,
        Rule::RetryAuthorised,
        Rule::RetryGateOpen,
        Rule::RetryAttemptsLeft,
        Rule::CancelledForGoodOnly,
        Rule::CancelledWithoutAttempt,
        Rule::TakeoverState,
        Rule::TakeoverGeneration,
        Rule::TakeoverLapsed,
    ] {
        let rules = Without::rules(&[rule]);
        fails(rule.name(), &commands(), |commands| {
            property(rules, MAX_ATTEMPTS, &commands)
        });
    }
    fails("one request fewer", &commands(), |commands| {
        property(Enforced, MAX_ATTEMPTS - 1, &commands)
    });
}
