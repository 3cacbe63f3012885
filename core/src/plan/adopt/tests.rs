use super::*;
use crate::node_observation::tests::observation;
use crate::node_observation::{Unread, Values};
use crate::plan::tests::{approval, at, binding, epoch};
use crate::plan::{Adopt, Plan, Terms};
use crate::recovery::scope::ScopeState;
use crate::revision::{Revision, TimelineRevision};
use bronzeward_without::Without;
use bronzeward_words::Purpose;
use bronzeward_words::id::{AssignmentId, ImportBaseRevisionId, MachineId};
use bronzeward_words::rules::Enforced;

const IMPORTED: &[u8] = b"imported";
const ENCODED: &[u8] = b"imported, as the machinery writes it";
const ELSEWHERE: fn() -> AssignmentAt = || AssignmentAt {
    head: AssignmentId::from_bits(1),
    revision: Revision(1),
};

struct World {
    binding: Binding,
    plan: AnyPlan,
    applied: Option<Applied>,
    desired: Option<ReleaseId>,
    assignment: Option<AssignmentAt>,
    existing: Option<OperationId>,
    holder: Option<OperationId>,
    scope: Scope,
    recovery_mode: bool,
    observations: Vec<Observation>,
    encoded: Option<(ObservationId, ConfigDigest)>,
    now: i64,
}

/// A drift adoption: the record opened at 4, the plan approved at 2, observed at 10.
fn drift_adoption() -> World {
    let bound = Binding {
        terms: Terms::Adopt(Adopt {
            import_base: ImportBaseRevisionId::from_bits(1),
            import_base_digest: ConfigDigest::of(IMPORTED),
        }),
        pre_dispatch_digest: ConfigDigest::of(IMPORTED),
        drift: Some(TimelineRevision(4)),
        ..binding()
    };
    let plan = Plan::proposed(bound.clone())
        .approve(&Enforced, approval(1, epoch()), at(1))
        .unwrap();
    World {
        binding: bound,
        plan: AnyPlan::Approved(plan),
        applied: Some(Applied {
            release: ReleaseId::from_bits(9),
            digest: ConfigDigest::of(b"old"),
            source: AppliedSource::Operation,
            baseline: BaselineRevision(1),
        }),
        desired: Some(ReleaseId::from_bits(1)),
        assignment: None,
        existing: None,
        holder: None,
        scope: Scope {
            machine: MachineId::from_bits(1),
            state: ScopeState::Normal,
            frozen: true,
            open_drift: Some(TimelineRevision(4)),
        },
        recovery_mode: false,
        observations: vec![observation(Purpose::Drift, 10, IMPORTED)],
        encoded: None,
        now: 20,
    }
}

fn run<R: Rules>(rules: &R, world: &World) -> Result<Adopted, NotAdmitted> {
    adopt(
        rules,
        &Facts {
            binding: &world.binding,
            standing: Standing {
                plan: &world.plan,
                approval_revoked: false,
                approver_revoked: false,
            },
            now: at(world.now),
            epoch: epoch(),
            recovery_mode: world.recovery_mode,
            process: ProcessEpoch(epoch()),
            existing: world.existing,
            scope_holder: world.holder,
            scope: &world.scope,
            assignment: world.assignment,
            desired: world.desired,
            applied: world.applied.as_ref(),
            observations: &world.observations,
            imported: Some(ConfigDigest::of(ENCODED)),
            encoded: world.encoded,
        },
    )
}

#[test]
fn an_adoption_sets_applied_to_the_import_base_and_passes_a_freeze() {
    let adopted = run(&Enforced, &drift_adoption()).unwrap();
    assert_eq!(adopted.applied.digest, ConfigDigest::of(IMPORTED));
    assert_eq!(adopted.applied.source, AppliedSource::Adoption);
    assert_eq!(adopted.applied.baseline, BaselineRevision(2));
    assert!(adopted.pending_convergence);
}

#[test]
fn another_text_that_means_the_same_is_adopted_as_the_node_has_it() {
    let mut other = drift_adoption();
    let seen = observation(Purpose::Drift, 10, b"# a comment");
    let id = seen.started.id;
    other.observations = vec![seen];
    let refused = run(&Enforced, &other).unwrap_err();
    assert_eq!(refused.failed, [PreflightCause::AnotherConfiguration]);
    assert!(refused.on_digest());
    other.encoded = Some((id, ConfigDigest::of(b"something else")));
    assert!(run(&Enforced, &other).is_err());
    // What another reading showed says nothing of this one.
    let same = ConfigDigest::of(ENCODED);
    other.encoded = Some((ObservationId::from_bits(77), same));
    assert!(run(&Enforced, &other).is_err());
    other.encoded = Some((id, same));
    let adopted = run(&Enforced, &other).unwrap().applied;
    assert_eq!(adopted.digest, ConfigDigest::of(b"# a comment"));
    assert_eq!(adopted.release, other.binding.release);
}

#[test]
fn a_machine_that_runs_what_was_applied_takes_a_new_import_base_and_keeps_its_release() {
    let mut known = drift_adoption();
    known.binding.drift = None;
    known.scope.open_drift = None;
    known.observations = vec![observation(Purpose::Drift, 10, b"old")];
    let adopted = run(&Enforced, &known).unwrap();
    assert_eq!(adopted.applied.release, ReleaseId::from_bits(9));
    assert_eq!(adopted.applied.digest, ConfigDigest::of(b"old"));
    assert_eq!(adopted.desired, known.binding.release);
    assert!(adopted.pending_convergence);
    // With a drift record it is the drifted configuration that was to be adopted.
    let mut returned = drift_adoption();
    returned.observations = vec![observation(Purpose::Drift, 10, b"old")];
    assert!(run(&Enforced, &returned).is_err());
}

#[test]
fn a_first_adoption_needs_that_there_is_still_no_applied() {
    let mut first = drift_adoption();
    first.binding.drift = None;
    first.binding.baseline = None;
    first.scope.open_drift = None;
    let meanwhile = first.applied.take();
    assert_eq!(
        run(&Enforced, &first).unwrap().applied.baseline,
        BaselineRevision::FIRST
    );
    first.applied = meanwhile;
    let refused = run(&Enforced, &first).unwrap_err();
    assert_eq!(refused.failed, [PreflightCause::AppliedChanged]);
}

// covers-part: EaR-ADO-1 (the decisions, without a database)
#[test]
fn each_requirement_of_an_adoption_refuses_alone() {
    let change = |change: &dyn Fn(&mut World)| {
        let mut world = drift_adoption();
        change(&mut world);
        world
    };
    let other = Some(OperationId::from_bits(9));
    let mut moved = observation(Purpose::Drift, 10, IMPORTED);
    moved.started.assignment = Some(ELSEWHERE());
    let newer = observation(Purpose::Drift, 11, b"stranger");
    let reread = |observation: &Observation| vec![observation.clone()];
    let early = observation(Purpose::Drift, 2, IMPORTED);
    let cases = [
        (
            change(&|it| it.existing = other),
            PreflightCause::CarriedOutAlready,
            Rule::NoOperationForPlan,
        ),
        (
            change(&|it| it.plan = AnyPlan::Proposed(Plan::proposed(it.binding.clone()))),
            PreflightCause::PlanInAnotherState,
            Rule::PlanAuthorises,
        ),
        (
            change(&|it| it.assignment = Some(ELSEWHERE())),
            PreflightCause::AssignmentChanged,
            Rule::AssignmentUnchanged,
        ),
        (
            change(&|it| it.binding.baseline = Some(BaselineRevision(7))),
            PreflightCause::AppliedChanged,
            Rule::AdoptionBaseline,
        ),
        (
            change(&|it| it.desired = None),
            PreflightCause::DesiredChanged,
            Rule::AdoptionDesired,
        ),
        (
            change(&|it| it.scope.open_drift = None),
            PreflightCause::DriftChanged,
            Rule::AdoptionDriftOpen,
        ),
        (
            change(&|it| it.observations = reread(&early)),
            PreflightCause::ReadingBeforeApproval,
            Rule::AdoptionAfterApproval,
        ),
        (
            change(&|it| it.now = 400),
            PreflightCause::ReadingTooOld,
            Rule::AdoptionFresh,
        ),
        (
            change(&|it| it.observations = vec![observation(Purpose::Drift, 10, b"x")]),
            PreflightCause::AnotherConfiguration,
            Rule::AdoptionDigest,
        ),
        (
            change(&|it| it.observations.push(newer.clone())),
            PreflightCause::AnotherConfiguration,
            Rule::AdoptionHighestBasis,
        ),
        (
            change(&|it| it.observations = reread(&moved)),
            PreflightCause::ReadingOfAnotherAssignment,
            Rule::AdoptionAssignment,
        ),
        (
            change(&|it| it.holder = other),
            PreflightCause::MachineBusy,
            Rule::ScopeFree,
        ),
        (
            change(&|it| it.recovery_mode = true),
            PreflightCause::MachineNotReleased,
            Rule::GateOpen,
        ),
    ];
    for (world, cause, rule) in cases {
        let failed = run(&Enforced, &world).unwrap_err().failed;
        assert_eq!(failed, [cause], "{}", rule.name());
        let rules: &'static [Rule] = vec![rule].leak();
        assert!(
            run(&Without::rules(rules), &world).is_ok(),
            "{}",
            rule.name()
        );
    }
}

#[test]
fn a_machine_that_was_not_read_is_said_to_be_that_and_no_other_machine() {
    let mut silent = drift_adoption();
    silent.observations[0].values = Values::none(Unread::Refused);
    let refused = run(&Enforced, &silent).unwrap_err();
    assert_eq!(refused.failed, [PreflightCause::NodeNotRead]);
    silent.observations.clear();
    assert_eq!(run(&Enforced, &silent).unwrap_err(), refused);
}
