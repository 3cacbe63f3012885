//! What stands between an approved plan and its request: one schedule, another premise
//! a rule.
//!
//! Evidence is gathered, the plan is committed, an attempt is recorded, by one controller;
//! between two of them something happens that the next must refuse.

mod premises;

use bronzeward_core::fence::Generation;
use bronzeward_core::time::Span;
use bronzeward_engine::operation::scene::{Evidence, Owned};
use bronzeward_words::id::EpochId;
use bronzeward_words::rules::Rule;

use std::sync::Arc;

use super::Witness;
use super::stage::{ADMIN, Stage, Step};
use super::steps::Subject;
use crate::server::Server;
use premises::{
    a_rewritten_access, an_old_check, an_old_reading, another_access, another_desired,
    another_minor, applied_by_hand, approver_revoked, cancelled, drifted, edited, edited_and_read,
    expired, frozen, of_another, of_another_epoch, readdressed, reassigned, rebased, recovering,
    replaced, returned, revoked,
};

/// When the premise happens.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Moment {
    Approved,
    Gathered,
    Committed,
}

/// The schedule as far as it has come.
struct Play {
    subject: Subject,
    /// Where people ask, and another controller stands by.
    desk: Arc<Server>,
    server: Arc<Server>,
    evidence: Option<Evidence>,
    owned: Option<Owned>,
}

impl Play {
    fn evidence(&mut self) -> &mut Evidence {
        self.evidence.as_mut().expect("the evidence is gathered")
    }

    fn owned(&self) -> &Owned {
        self.owned.as_ref().expect("the plan is committed")
    }
}

type Premise = fn(&mut Stage, &mut Play) -> Step;

fn dispatch(stage: &mut Stage, at: Moment, premise: Premise) -> Step {
    let (desk, server) = (stage.server()?, stage.server()?);
    let mut play = Play {
        subject: stage.subject()?,
        desk,
        server,
        evidence: None,
        owned: None,
    };
    let now = |moment, stage: &mut Stage, play: &mut Play| match moment == at {
        true => premise(stage, play),
        false => Ok(()),
    };
    now(Moment::Approved, stage, &mut play)?;
    let server = Arc::clone(&play.server);
    let evidence = stage.gather(&server, &play.subject, None)?;
    play.evidence = Some(evidence);
    now(Moment::Gathered, stage, &mut play)?;
    let evidence = play.evidence().clone();
    play.owned = stage.commit(&server, play.subject.plan, &evidence)?;
    if play.owned.is_none() {
        return Ok(());
    }
    now(Moment::Committed, stage, &mut play)?;
    let evidence = play.evidence().clone();
    stage.attempt(&server, play.owned(), &evidence).map(drop)
}

/// A person has another process take the operation over.
fn taken_over(stage: &mut Stage, play: &mut Play) -> Step {
    let operation = play.owned().operation;
    stage
        .asked(&play.desk, ADMIN, move |hand| async move {
            hand.take_over_operation(operation, Generation::FIRST).await
        })
        .map(drop)
}

/// The same process: the restart of an instance whose row shows the generation again.
fn owned_by_another_start(stage: &mut Stage, play: &mut Play) -> Step {
    let other = play.desk.db.process().owner;
    stage.alter(
        |tables| &mut tables.operation.operations,
        play.owned().operation,
        |operation| {
            if let Some(fence) = &mut operation.row.fence {
                fence.owner = other;
            }
        },
    )
}

/// It was taken over and taken back.
fn taken_back(stage: &mut Stage, play: &mut Play) -> Step {
    stage.alter(
        |tables| &mut tables.operation.operations,
        play.owned().operation,
        |operation| {
            if let Some(fence) = &mut operation.row.fence {
                fence.generation = fence.generation.next().next();
            }
        },
    )
}

/// Its row is of the epoch that a recovery entry minted.
fn of_a_new_epoch(stage: &mut Stage, play: &mut Play) -> Step {
    stage.alter(
        |tables| &mut tables.operation.operations,
        play.owned().operation,
        |operation| {
            if let Some(fence) = &mut operation.row.fence {
                fence.epoch = EpochId::from_bits(1);
            }
        },
    )
}

/// Two attempts follow each other, the first without an answer.
fn twice(stage: &mut Stage) -> Step {
    let (desk, server) = (stage.server()?, stage.server()?);
    let subject = stage.subject()?;
    let evidence = stage.gather(&server, &subject, None)?;
    let Some(owned) = stage.commit(&server, subject.plan, &evidence)? else {
        return Ok(());
    };
    stage.attempt(&server, &owned, &evidence)?;
    stage.pass(Span::seconds(11))?;
    let row = stage.operation(owned.operation)?;
    let Some(owned) = stage.take_over(&desk, &row)? else {
        return Ok(());
    };
    let evidence = stage.gather(&desk, &subject, Some(&owned))?;
    stage.attempt(&desk, &owned, &evidence).map(drop)
}

/// The machine's endpoint is another one by now, where the same node answers.
fn moved(stage: &mut Stage) -> Step {
    let subject = stage.subject()?;
    let route = subject.binding.route;
    let mut other = route;
    other.port = 50_001;
    stage.outside(|state| {
        if let Some(node) = state.outside.nodes.at(route).cloned() {
            let held = crate::change::Outside::InForce {
                endpoint: other,
                machine: node.machine,
                attempt: None,
                digest: node.digest(),
            };
            state.outside.nodes.place(other, node);
            state.journal.outside(held);
        }
    })?;
    stage.alter(
        |tables| &mut tables.machine.machines,
        subject.machine,
        |machine| machine.endpoint = other,
    )?;
    let _controller = stage.controller()?;
    stage.pass(Span::seconds(8))
}

const FRESH: &str = "an attempt rests on fresh evidence";
const GATE: &str = "no mutation through a closed gate";
const OWNER: &str = "an attempt is its owner's";
const MOVED: &str = "only the owner moves its operation";

/// A row: what happens, the rules, the invariant, when, and how.
macro_rules! rows {
    ($($name:literal, [$($rule:ident)+], $invariant:expr, $moment:ident, $premise:ident;)+) => {
        &[
            $(Witness {
                name: $name,
                rules: &[$(Rule::$rule,)+],
                invariant: $invariant,
                act: |stage| dispatch(stage, Moment::$moment, $premise),
            },)+
            Witness {
                name: "read at another address",
                rules: &[Rule::BoundRouteDialled, Rule::RouteBound],
                invariant: FRESH,
                act: moved,
            },
            Witness {
                name: "a second request beside an unanswered one",
                rules: &[Rule::SafeToRetryRecorded],
                invariant: "nothing is sent beside an unaccounted attempt",
                act: twice,
            },
        ]
    };
}

pub const WITNESSES: &[Witness] = rows! {
    "revoked, whole authority", [PlanAuthorises],
        "a revoked approval authorises nothing", Committed, revoked;
    "run out", [PlanUnexpired], "an expired plan authorises nothing", Committed, expired;
    "its approver is revoked", [ApproverNotRevoked],
        "a revoked approver authorises nothing", Committed, approver_revoked;
    "cancelled after the commitment", [PlanNotCancelled],
        "a cancelled plan authorises nothing", Committed, cancelled;
    "revoked after the commitment", [ApprovalNotRevoked],
        "a revoked approval authorises nothing", Committed, revoked;
    "approved in another epoch", [ApprovalOfThisEpoch],
        "nothing from another epoch authorises", Committed, of_another_epoch;
    "another baseline, whole comparison", [BindingUnchanged],
        "the baseline is the bound one", Gathered, rebased;
    "another baseline", [BaselineUnchanged],
        "the baseline is the bound one", Gathered, rebased;
    "another assignment", [AssignmentUnchanged],
        "the assignment is the bound one", Gathered, reassigned;
    "another release is Desired", [DesiredUnchanged],
        "Desired stands at the commitment", Gathered, another_desired;
    "frozen, whole gate", [GateOpen], GATE, Gathered, frozen;
    "frozen", [NotFrozen], GATE, Gathered, frozen;
    "recovery mode", [ScopeReleased], GATE, Gathered, recovering;
    "a drift that no plan binds", [DriftBound], GATE, Gathered, drifted;
    "a drift that has ended", [BoundDriftOpen], GATE, Approved, returned;
    "another node at the address", [IdentityMatches], FRESH, Approved, replaced;
    "another minor", [RunningMinor], FRESH, Approved, another_minor;
    "read otherwise since", [NotContradicted], FRESH, Gathered, edited_and_read;
    "gathered at another address", [RouteBound], FRESH, Gathered, readdressed;
    "another node, whole evidence", [EvidenceHolds], FRESH, Approved, replaced;
    "a reading that has run out", [EvidenceFresh], FRESH, Gathered, an_old_reading;
    "another configuration", [PreDispatchDigest], FRESH, Approved, edited;
    "another access version", [AccessVersionUsed], FRESH, Gathered, another_access;
    "an access written anew", [AccessVersionIdentity], FRESH, Gathered, a_rewritten_access;
    "another controller's evidence", [EvidenceIsOwn], FRESH, Gathered, of_another;
    "a check that has run out", [CheckValid], FRESH, Gathered, an_old_check;
    "applied by hand", [ArtifactDigestOnRetryOnly], FRESH, Approved, applied_by_hand;
    "another release is Desired by now", [AttemptKeepsDesired],
        "a publication after the commitment leaves its operation alone",
        Committed, another_desired;
    "taken over before the attempt", [AttemptByOwner], MOVED, Committed, taken_over;
    "another start of the same instance", [FenceOwner], MOVED, Committed, owned_by_another_start;
    "taken over and taken back", [FenceGeneration], OWNER, Committed, taken_back;
    "of the epoch before a recovery", [FenceEpoch], "nothing from another epoch goes on",
        Committed, of_a_new_epoch;
};
