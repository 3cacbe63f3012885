//! Statements about operations, and about the releases that they carry out.

mod release;

use bronzeward_core::dependency::{Class, Classification};
use bronzeward_core::fence::{Fence, Generation, Owner};
use bronzeward_core::machine::{Endpoint, IdentityKey, SmbiosUuid, TalosClusterId};
use bronzeward_core::node_observation::AccessVersion;
use bronzeward_core::operation::attempt::{Attempt, Response, ResponseClass};
use bronzeward_core::principal::Signed;
use bronzeward_core::problem::Member;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::release::{BoundDraft, RendererRecord};
use bronzeward_core::revision::{Etag, EtagToken, Revision, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ClusterRow, Condition, Dependency, EventsOf, Find, Guard, Insert, InsertWith, List, NewEntry,
    NewHuman, NewJob, NewRelease, NewWork, OperationChange, OperationOf, Page, Read,
    ResponseRecord, Save, Seed, StoreError, TimelineWrites, VersionsOf, Written,
};
use bronzeward_engine::rows::{DraftRow, DraftStateRow, MachineRow, MachineStateRow};
use bronzeward_without::Without;
use bronzeward_words::Role;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{Id, Kind};
use bronzeward_words::rules::Rule;
use bronzeward_words::talos::Contract;
use bronzeward_words::{EventKind, Platform};

use crate::pg::session::Session;
use crate::sched::ProcessId;
use crate::sim::Sim;
use crate::store::testing::Run;

/// A database with one human, one cluster, one machine and one draft.
fn world(rules: Without) -> Run {
    let sim = Sim::new(1, rules, false);
    {
        let mut state = sim.state();
        let tx = state.db.begin(ProcessId::WORLD, START);
        let row = cluster();
        state.db.put(tx, |t| &mut t.machine.clusters, row.id, row);
        let row = machine();
        state.db.put(tx, |t| &mut t.machine.machines, row.id, row);
        let row = draft();
        state.db.put(tx, |t| &mut t.draft.drafts, row.id, row);
        state.commit(tx).expect("it commits");
    }
    let mut run = Run::on(sim);
    run.all(async |mut tx: Session| {
        tx.insert(&NewHuman::of(id(1), "https://issuer", "ada"))
            .await?;
        tx.send_commit().await
    })
    .expect("a human is recorded");
    run
}

const START: DbTime = DbTime::from_micros(0);
const LATER: DbTime = DbTime::from_micros(1_000_000);

fn id<K: Kind>(bits: u128) -> Id<K> {
    Id::from_bits(bits)
}

fn talos_cluster() -> TalosClusterId {
    let text = format!("{}=", "A".repeat(43));
    TalosClusterId::parse(&text).expect("an identifier")
}

fn cluster() -> ClusterRow {
    ClusterRow {
        id: id(1),
        name: "one".to_owned(),
        endpoint: "https://one".to_owned(),
        contract: "v1.13".to_owned(),
        talos_cluster: talos_cluster(),
        created_by: id(1),
        created_at: START,
        forwarders: Vec::new(),
    }
}

fn machine() -> MachineRow {
    let uuid = "00000000-0000-0000-0000-000000000001";
    MachineRow {
        id: id(1),
        cluster: id(1),
        name: None,
        talos_cluster: talos_cluster(),
        key: IdentityKey::SmbiosUuid(SmbiosUuid::parse(uuid).expect("a UUID")),
        serial: None,
        platform: Platform::Metal,
        endpoint: Endpoint::parse("10.0.0.1:50000").expect("an endpoint"),
        frozen: false,
        scope: ScopeState::Normal,
        timeline: TimelineRevision(0),
        created_at: START,
        state: MachineStateRow::default(),
    }
}

fn draft() -> DraftRow {
    DraftRow {
        id: id(1),
        cluster: id(1),
        title: "a draft".to_owned(),
        state: DraftStateRow::Open,
        etag: Etag::new(Revision::FIRST, EtagToken::from_bits(1)),
        created_by: signed(),
        created_at: START,
    }
}

fn signed() -> Signed {
    Signed {
        principal: id(1),
        role: Role::Publisher,
    }
}

fn fence(generation: i64) -> Fence {
    Fence {
        owner: Owner::parse("one/1/1").expect("an owner"),
        generation: Generation(generation),
        epoch: id(1),
    }
}

fn job(number: u128) -> NewJob {
    NewJob {
        id: id(number),
        cluster: id(1),
        bound: BoundDraft {
            draft: id(1),
            revision: Revision::FIRST,
        },
        work: NewWork::Publish,
        by: signed(),
        epoch: id(1),
    }
}

fn entry(kind: &'static str, operation: Option<u128>) -> NewEntry {
    NewEntry {
        kind: EventKind::parse(kind).unwrap(),
        operation: operation.map(id),
        plan: None,
        actor: Some(signed()),
        controller: None,
        epoch: id(1),
        act: None,
        at: START,
        data: Member::object([]),
    }
}

fn queued() -> Guard {
    Guard::new().and(Condition::StateIn(vec!["queued"]))
}

fn page<K>() -> Page<K> {
    Page::first(10)
}

async fn owning(mut tx: Session, guard: Guard) -> Result<(Session, Written), StoreError> {
    let own = tx
        .save(id(1), &guard, OperationChange::own(&fence(1), LATER))
        .await?;
    Ok((tx, own))
}

async fn inserting(mut tx: Session, number: u128) -> Result<Session, StoreError> {
    tx.insert(&job(number).row(START)).await?;
    Ok(tx)
}

/// A database with a queued job, and one transaction that has claimed it and is open.
fn claimed() -> (Run, Session) {
    let mut run = world(Without::nothing());
    let tx = run.all(|tx| inserting(tx, 1)).expect("it inserts");
    run.commit(tx).expect("it commits");
    let (tx, own) = run.all(|tx| owning(tx, queued())).expect("it writes");
    assert_eq!(own, Written::Written);
    (run, tx)
}

#[test]
fn a_claim_waits_for_another_and_finds_its_guard_gone() {
    let (mut run, first) = claimed();
    let second = run.begin(|tx| owning(tx, queued()));
    run.settle();
    assert!(!second.done());
    run.commit(first).expect("it commits");
    let (_, own) = second.take().expect("it goes on");
    assert_eq!(own, Written::Stale);
}

#[test]
fn a_claim_that_waited_for_one_rolled_back_is_made() {
    let (mut run, first) = claimed();
    let second = run.begin(|tx| owning(tx, queued()));
    run.settle();
    run.rollback(first);
    let (_, own) = second.take().expect("it goes on");
    assert_eq!(own, Written::Written);
}

#[test]
fn a_guard_that_does_not_hold_when_the_statement_begins_waits_for_nobody() {
    let (mut run, _first) = claimed();
    let failed = Guard::new().and(Condition::StateIn(vec!["failed"]));
    let (_, own) = run
        .all(|tx| owning(tx, failed))
        .expect("it waits for nobody");
    assert_eq!(own, Written::Stale);
}

#[test]
fn a_claimed_job_is_no_candidate_before_its_lease_ends() {
    let (mut run, first) = claimed();
    run.commit(first).expect("it commits");
    let candidate = async |mut tx: Session| tx.read(OperationOf::Queue).await;
    assert_eq!(run.all(candidate), Ok(None));
    run.sim.state().sched.advance(LATER - START);
    assert_eq!(run.all(candidate), Ok(Some(id(1))));
}

fn two_publications(rules: Without, first_commits: bool) -> Result<(), StoreError> {
    let mut run = world(rules);
    let first = run.all(|tx| inserting(tx, 1)).expect("it inserts");
    let second = run.begin(|tx| inserting(tx, 2));
    run.settle();
    match first_commits {
        true => run.commit(first)?,
        false => run.rollback(first),
    }
    let second = second.take()?;
    run.commit(second)
}

#[test]
fn a_second_active_publication_waits_for_the_first_and_is_refused_where_it_commits() {
    let refused = Err(StoreError::Unique("operation_active_publish"));
    assert_eq!(two_publications(Without::nothing(), true), refused);
    assert_eq!(two_publications(Without::nothing(), false), Ok(()));
}

#[test]
fn without_its_index_a_second_active_publication_stands() {
    let rules = Without::rule(Rule::OneActivePublication);
    assert_eq!(two_publications(rules, true), Ok(()));
}

#[test]
fn entries_are_numbered_in_the_order_of_their_commits_and_read_by_operation() {
    let mut run = world(Without::nothing());
    let tx = run.all(|tx| inserting(tx, 1)).expect("it inserts");
    run.commit(tx).expect("it commits");
    let append = async |mut tx: Session, kind| {
        let revision = tx.append_entry(id(1), &entry(kind, Some(1))).await?;
        Ok::<_, StoreError>((tx, revision))
    };
    let (first, revision) = run.all(|tx| append(tx, "commitment")).expect("it appends");
    assert_eq!(revision, TimelineRevision(1));
    let second = run.begin(|tx| append(tx, "attempt"));
    run.settle();
    assert!(!second.done());
    run.commit(first).expect("it commits");
    let (second, revision) = second.take().expect("it goes on");
    assert_eq!(revision, TimelineRevision(2));
    run.commit(second).expect("it commits");
    let events = run.all(async |mut tx: Session| {
        tx.append_event(id(1), &entry("queued", None)).await?;
        tx.list(&EventsOf(id(1)), &page()).await
    });
    let kinds: Vec<&str> = events
        .expect("it reads")
        .items
        .into_iter()
        .map(|entry| entry.kind.as_str())
        .collect();
    // The event and the first entry are both number 1: each counts for itself.
    assert_eq!(kinds, ["queued", "commitment", "attempt"]);
}

#[test]
fn an_entry_rolled_back_leaves_no_gap() {
    let mut run = world(Without::nothing());
    let append = async |mut tx: Session| {
        let revision = tx.append_entry(id(1), &entry("freeze", None)).await?;
        Ok::<_, StoreError>((tx, revision))
    };
    let (first, _) = run.all(append).expect("it appends");
    run.rollback(first);
    let (_, revision) = run.all(append).expect("it appends");
    assert_eq!(revision, TimelineRevision(1));
}

fn attempt() -> Attempt {
    Attempt {
        id: id(1),
        operation: id(1),
        machine: id(1),
        number: 1,
        fence: fence(1),
        route: machine().endpoint,
        evidence: id(1),
        access: AccessVersion {
            path: "talos".into(),
            version: 1,
            created: "then".into(),
        },
        revision: TimelineRevision(2),
        at: START,
        transport_deadline: LATER,
        verification_deadline: LATER,
        response: None,
        accounting: None,
    }
}

fn two_responses(rules: Without) -> Result<(), StoreError> {
    let mut run = world(rules);
    {
        let mut state = run.sim.state();
        let tx = state.db.begin(ProcessId::WORLD, START);
        let row = crate::store::operation::AttemptRow {
            attempt: attempt(),
            check: TimelineRevision(1),
        };
        state
            .db
            .put(tx, |t| &mut t.operation.attempts, row.attempt.id, row);
        state.commit(tx)?;
    }
    let answer = async |mut tx: Session| {
        let response = Response {
            class: ResponseClass::Accepted,
            code: "OK",
            revision: TimelineRevision(3),
            at: START,
        };
        tx.insert(&ResponseRecord::of(&attempt(), &response, &fence(1)))
            .await?;
        Ok::<_, StoreError>(tx)
    };
    let first = run.all(answer)?;
    let second = run.begin(answer);
    run.settle();
    run.commit(first)?;
    let second = second.take()?;
    run.commit(second)
}

#[test]
fn a_second_answer_to_an_attempt_is_refused_and_stands_without_its_key() {
    let refused = Err(StoreError::Unique("response_attempt_key"));
    assert_eq!(two_responses(Without::nothing()), refused);
    let rules = Without::rule(Rule::OneResponsePerAttempt);
    assert_eq!(two_responses(rules), Ok(()));
}
