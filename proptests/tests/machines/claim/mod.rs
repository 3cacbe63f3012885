//! A staging claim's states, its lease and its fence.
//!
//! The model answers an act with every reason that speaks against it; the code may give any of
//! them, and none where there is none.

mod world;

use bronzeward_core::fence::{Fence, Stale};
use bronzeward_core::ingestion::{AnyClaim, Claim, ClaimRefusal, Common};
use bronzeward_without::Without;
use bronzeward_words::id::{DraftId, IngestionId, MachineId};
use bronzeward_words::rules::{Enforced, Rule, Rules};
use bronzeward_words::{IngestionKind, IngestionState, Review, Staging};
use proptest::prelude::*;

use super::check::{Held, ensure, fails, holds};
use super::furniture::{at, epoch, fence};

const LEASE: i64 = 30;
const EXPIRY: i64 = 40;

#[derive(Clone, Copy, Debug)]
enum Command {
    Wait(i64),
    /// An owner's transitions, each by the token issued so many issues ago.
    Extend(usize),
    Store(usize),
    /// The envelope is ready: a pause, or the draft transaction.
    Finish(usize),
    Refuse(usize),
    /// An operator's acts, at a generation read now or one before.
    TakeOver(bool),
    Mark(bool),
    Continue(bool),
    Abandon,
    Sweep,
    /// Another epoch. The entry also abandons the claim; here it is left, as a claim that a
    /// restore brings back would be, for the decisions to refuse.
    Enter,
}

#[derive(Clone, Debug)]
struct Plot {
    encrypted: bool,
    review: bool,
    commands: Vec<Command>,
}

fn plots() -> impl Strategy<Value = Plot> {
    let token = || prop_oneof![4 => Just(0_usize), 1 => 1..3_usize];
    let fresh = || prop_oneof![4 => Just(true), 1 => Just(false)];
    let command = prop_oneof![
        6 => prop::sample::select(vec![1, 10, 10, 30]).prop_map(Command::Wait),
        6 => token().prop_map(Command::Extend),
        3 => token().prop_map(Command::Store),
        2 => token().prop_map(Command::Finish),
        1 => token().prop_map(Command::Refuse),
        4 => fresh().prop_map(Command::TakeOver),
        3 => fresh().prop_map(Command::Mark),
        1 => fresh().prop_map(Command::Continue),
        1 => Just(Command::Abandon),
        1 => Just(Command::Sweep),
        1 => Just(Command::Enter),
    ];
    let commands = prop::collection::vec(command, 1..32);
    (any::<bool>(), any::<bool>(), commands).prop_map(|(encrypted, review, commands)| Plot {
        encrypted,
        review: review && encrypted,
        commands,
    })
}

/// Where a claim is in its life, with what only that stage has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Somebody runs it; taken over from another, or not.
    Running {
        resumed: bool,
    },
    Waiting,
    Ended {
        released: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Asked {
    No,
    Pending,
    Done,
}

struct Model {
    lease: i64,
    encrypted: bool,
    review: Asked,
    stage: Stage,
    issued: i64,
    lease_until: i64,
    envelope: bool,
    created_in: u128,
}

impl Model {
    /// Past its expiry, or in nobody's memory any more: over for every reader.
    fn over(&self, now: i64) -> bool {
        let lost = !self.encrypted && now >= self.lease_until;
        !matches!(self.stage, Stage::Ended { .. }) && (now >= EXPIRY || lost)
    }

    fn reads_as(&self, now: i64) -> IngestionState {
        match self.stage {
            Stage::Ended { released: true } => IngestionState::Released,
            Stage::Ended { released: false } => IngestionState::Abandoned,
            _ if self.over(now) => IngestionState::Abandoned,
            Stage::Waiting => IngestionState::Paused,
            Stage::Running { resumed: true } => IngestionState::Resumed,
            Stage::Running { resumed: false } => IngestionState::Held,
        }
    }

    /// Why an owner may not do something.
    fn against_owner(
        &self,
        held: &Fence,
        token: &Fence,
        now: i64,
        epoch: u128,
    ) -> Vec<ClaimRefusal> {
        let current = super::furniture::epoch(epoch);
        let reasons = [
            (
                matches!(self.stage, Stage::Ended { .. }),
                ClaimRefusal::Ended,
            ),
            (now >= EXPIRY, ClaimRefusal::Ended),
            (self.stage == Stage::Waiting, ClaimRefusal::Paused),
            (token.owner != held.owner, ClaimRefusal::Stale(Stale::Owner)),
            (
                token.generation.0 != self.issued,
                ClaimRefusal::Stale(Stale::Generation),
            ),
            (token.epoch != current, ClaimRefusal::Stale(Stale::Epoch)),
            (now >= self.lease_until, ClaimRefusal::Stale(Stale::Lease)),
        ];
        that_hold(reasons)
    }

    /// Why nobody may take it over.
    fn against_takeover(&self, seen: i64, now: i64, epoch: u128) -> Vec<ClaimRefusal> {
        let ended = matches!(self.stage, Stage::Ended { .. }) || self.over(now);
        that_hold([
            (ended, ClaimRefusal::Ended),
            (self.stage == Stage::Waiting, ClaimRefusal::Paused),
            (!self.encrypted, ClaimRefusal::Transient),
            (self.created_in != epoch, ClaimRefusal::EarlierEpoch),
            (now < self.lease_until, ClaimRefusal::Leased),
            (seen != self.issued, ClaimRefusal::Generation),
        ])
    }

    /// Why a mark or a continuation may not take it.
    fn against_mark(&self, seen: i64, now: i64, epoch: u128) -> Vec<ClaimRefusal> {
        that_hold([
            (now >= EXPIRY, ClaimRefusal::Ended),
            (self.created_in != epoch, ClaimRefusal::EarlierEpoch),
            (seen != self.issued, ClaimRefusal::Generation),
        ])
    }

    fn issue(&mut self, now: i64, resumed: bool) {
        self.issued += 1;
        self.lease_until = now + self.lease;
        self.stage = Stage::Running { resumed };
    }

    fn end(&mut self, released: bool) {
        self.stage = Stage::Ended { released };
        self.envelope = false;
    }
}

fn that_hold<const N: usize>(reasons: [(bool, ClaimRefusal); N]) -> Vec<ClaimRefusal> {
    let holding = reasons.into_iter().filter(|(holds, _)| *holds);
    holding.map(|(_, reason)| reason).collect()
}

struct World<R> {
    rules: R,
    now: i64,
    epoch: u128,
    row: AnyClaim,
    tokens: Vec<Fence>,
    model: Model,
}

fn world<R: Rules>(rules: R, lease: i64, plot: &Plot) -> World<R> {
    let common = Common {
        id: IngestionId::from_bits(1),
        kind: IngestionKind::Import,
        mode: match plot.encrypted {
            true => Staging::Encrypted,
            false => Staging::Transient,
        },
        review: plot.review.then_some(Review::Pending),
        machine: Some(MachineId::from_bits(1)),
        draft: DraftId::from_bits(1),
        operation: None,
        request: None,
        fence: fence(0, 1, epoch(1)),
        created_epoch: epoch(1),
        lease_until: at(LEASE),
        expires_at: at(EXPIRY),
        has_payload: false,
        created_at: at(0),
    };
    World {
        rules,
        now: 0,
        epoch: 1,
        tokens: vec![common.fence.clone()],
        row: AnyClaim::Held(Claim::started(common)),
        model: Model {
            lease,
            encrypted: plot.encrypted,
            review: if plot.review {
                Asked::Pending
            } else {
                Asked::No
            },
            stage: Stage::Running { resumed: false },
            issued: 1,
            lease_until: LEASE,
            envelope: false,
            created_in: 1,
        },
    }
}

/// Runs the commands on both. `lease` is the model's idea of a lease's length.
fn property<R: Rules>(rules: R, lease: i64, plot: &Plot) -> Held {
    let mut world = world(rules, lease, plot);
    for command in &plot.commands {
        let before = world.row.clone();
        let lapsed = before.common().lease_until <= at(world.now);
        world.act(*command)?;
        world.compare()?;
        let (was, is) = (before.common(), world.row.common());
        let issued = is.fence.generation.0 - was.fence.generation.0;
        ensure((0..=1).contains(&issued), "a generation fell, or leapt")?;
        let left = before.state().is_terminal() && before != world.row;
        ensure(!left, "an end was left")?;
        ensure(is.expires_at == was.expires_at, "an expiry moved")?;
        let revived = lapsed && is.lease_until > was.lease_until && issued == 0;
        ensure(!revived, "a lapsed lease was revived")?;
        let kept = world.row.state().is_terminal() && is.has_payload;
        ensure(!kept, "an end keeps its envelope")?;
    }
    Ok(())
}

#[test]
fn a_claim_is_owned_leased_and_ended_as_its_model_says() {
    holds(&plots(), |plot| property(Enforced, LEASE, &plot));
}

#[test]
fn a_claim_under_fewer_rules_or_beside_a_wrong_model_differs() {
    for rule in [
        Rule::ClaimOwned,
        Rule::ClaimReadsAbandoned,
        Rule::ClaimUnexpired,
        Rule::ClaimTakeoverLapsed,
        Rule::ClaimOfThisEpoch,
        Rule::ClaimPausesForReview,
        Rule::PauseEndsLease,
        Rule::TakeoverGeneration,
        Rule::FenceOwner,
        Rule::FenceEpoch,
        Rule::LeaseLive,
    ] {
        let rules = Without::rule(rule);
        fails(rule.name(), &plots(), |plot| property(rules, LEASE, &plot));
    }
    fails("a longer lease", &plots(), |plot| {
        property(Enforced, LEASE + 1, &plot)
    });
}
