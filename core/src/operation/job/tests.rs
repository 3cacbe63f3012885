use super::*;
use crate::revision::Revision;
use bronzeward_without::Without;
use bronzeward_words::Role;
use bronzeward_words::id::{DraftId, PrincipalId};
use bronzeward_words::rules::Enforced;

fn owner(name: &str) -> Owner {
    Owner::new(name, 1, 1).unwrap()
}

fn epoch() -> EpochId {
    EpochId::from_bits(1)
}

fn at(seconds: i64) -> DbTime {
    DbTime::from_seconds(seconds)
}

fn queued() -> PublishJob {
    let bound = BoundDraft {
        draft: DraftId::from_bits(1),
        revision: Revision(7),
    };
    let by = Signed {
        principal: PrincipalId::from_bits(1),
        role: Role::Publisher,
    };
    PublishJob::queued(OperationId::from_bits(1), bound, by, at(0)).0
}

fn claimed(job: PublishJob, name: &str, now: i64) -> PublishJob {
    job.claim(&Enforced, owner(name), epoch(), at(now), Span::seconds(30))
        .unwrap()
        .0
}

fn token(job: &PublishJob) -> Fence {
    let PublishJob::Running(_, running) = job else {
        panic!("a running job");
    };
    running.fence.clone()
}

#[test]
fn a_job_is_claimed_when_queued_and_again_once_its_lease_lapsed() {
    let job = claimed(queued(), "a", 0);
    let live = job
        .clone()
        .claim(&Enforced, owner("b"), epoch(), at(30), Span::seconds(30));
    assert_eq!(live.unwrap_err().reason, JobRefusal::Leased);
    let again = claimed(job, "b", 31);
    assert_eq!(token(&again).generation, Generation(2));
    assert_eq!(again.common().last_event, EventNumber(3));
}

// covers-part: PA-JOB-1 (the decision, without a database)
#[test]
fn a_lapsed_owner_neither_extends_nor_completes_even_before_another_claim() {
    let job = claimed(queued(), "a", 0);
    let release = ReleaseId::from_bits(1);
    let own = token(&job);
    let end = |rules_now: i64| {
        job.clone()
            .succeed(&Enforced, &own, epoch(), at(rules_now), release)
    };
    assert!(end(29).is_ok());
    assert_eq!(end(30).unwrap_err().reason, JobRefusal::Stale(Stale::Lease));
    let extended = job
        .clone()
        .extend(&Enforced, &own, epoch(), at(30), Span::seconds(30));
    assert_eq!(
        extended.unwrap_err().reason,
        JobRefusal::Stale(Stale::Lease)
    );
    let control = Without::rules(&[Rule::LeaseLive]);
    assert!(
        job.succeed(&control, &own, epoch(), at(30), release)
            .is_ok()
    );
}

#[test]
fn a_superseded_worker_is_refused_and_its_job_is_unchanged() {
    let first = claimed(queued(), "a", 0);
    let old = token(&first);
    let second = claimed(first, "a", 40);
    let refused = second
        .clone()
        .fail(
            &Enforced,
            &old,
            epoch(),
            at(41),
            Problem::internal("It failed."),
        )
        .unwrap_err();
    assert_eq!(refused.reason, JobRefusal::Stale(Stale::Generation));
    assert_eq!(*refused.unchanged, second);
}

#[test]
fn an_entry_fails_what_has_not_ended() {
    let (job, event) = queued().entered().unwrap();
    assert_eq!(job.state(), JobState::Failed);
    assert!(event.is_terminal());
    assert_eq!(job.entered().unwrap_err().reason, JobRefusal::Terminal);
}
