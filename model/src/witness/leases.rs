//! Leases on a database that takes its time over every statement: whoever works keeps its own,
//! however long its reading, its computing and its transactions take.

use std::cell::RefCell;

use bronzeward_core::fence::Generation;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_words::Staging;
use bronzeward_words::id::OperationId;

use super::claims::begin;
use super::drafting::{FRAGMENT, ended};
use super::stage::{Stage, Step, play};
use crate::faults::{Fault, Faults};
use crate::genesis::Genesis;
use crate::pg::{Eye, Tables};
use crate::seed::{End, keep_panics};
use crate::server::{CLAIM_LEASE, LEASE};

/// A lease as it is recorded: until when, and whose.
type Lease = (DbTime, Generation);

/// What was seen of a lease while it mattered.
#[derive(Debug, Default)]
struct Kept {
    now: Option<Lease>,
    extended: usize,
    /// The least that was left of it.
    least: Option<Span>,
}

impl Kept {
    fn look(&mut self, found: Option<Lease>, now: DbTime) {
        let Some((until, generation)) = found else {
            return;
        };
        if let Some((before, owner)) = self.now {
            assert_eq!(owner, generation, "it was lost after {self:?}");
            self.extended += usize::from(until > before);
        }
        self.now = found;
        let left = until - now;
        self.least = Some(self.least.map_or(left, |least| least.min(left)));
    }

    /// This part of the lease was always left.
    fn held(&self, length: Span, part: i64, times: usize) {
        let part = Span::micros(length.as_micros() / part);
        assert!(self.least.is_some_and(|left| left > part), "{self:?}");
        assert!(self.extended >= times, "{self:?}");
    }
}

fn slow(stage: &mut Stage, statement: Span) -> Step {
    stage.outside(|state| state.db.latency = Some(statement))
}

/// The lease of an operation that somebody works on.
fn lease(tables: &Tables, of: OperationId) -> Option<Lease> {
    let operation = tables.operation.operations.get(Eye::COMMITTED, &of)?;
    let row = operation.row.clone();
    let works = matches!(row.state.as_str(), "running" | "unresolved");
    Some((row.lease_until.filter(|_| works)?, row.fence?.generation))
}

/// Lets the world go on until something is so, with an eye on a lease.
fn watched(
    stage: &mut Stage,
    lease: impl Fn(&Tables) -> Option<Lease>,
    is: impl Fn(&Tables, DbTime) -> bool,
) -> Step<Kept> {
    let kept = RefCell::new(Kept::default());
    stage.until("the end of what is watched", |state| {
        let (tables, now) = (&state.db.tables, state.sched.now());
        kept.borrow_mut().look(lease(tables), now);
        is(tables, now)
    })?;
    Ok(kept.into_inner())
}

fn plays(act: fn(&mut Stage) -> Step) {
    keep_panics();
    let genesis = Genesis::make().unwrap_or_else(|error| panic!("no genesis: {error}"));
    assert_eq!(play(&genesis, Default::default(), act), End::Clean);
}

#[test]
fn a_publication_keeps_its_lease_through_readings_composition_and_commit() {
    plays(|stage| {
        let desk = stage.server()?;
        let cluster = stage.subject()?.binding.cluster;
        let draft = stage.draft(&desk, cluster)?;
        stage.rewrite(&desk, draft, FRAGMENT)?;
        let job = stage.queue(&desk, draft)?;
        stage.worker()?;
        slow(stage, Span::millis(300))?;
        let kept = watched(
            stage,
            |tables| lease(tables, job),
            |tables, _| ended(tables, job),
        )?;
        kept.held(LEASE, 3, 8);
        let state = stage.operation(job)?.state;
        assert_eq!(state, "succeeded");
        Ok(())
    });
}

#[test]
fn an_import_keeps_its_claim_through_its_draft_transaction() {
    plays(|stage| {
        let desk = stage.server()?;
        let subject = stage.subject()?;
        let draft = stage.draft(&desk, subject.binding.cluster)?;
        let before = stage.etag(draft)?;
        let of_draft = move |tables: &Tables| {
            let mut claims = tables.ingestion.claims.values(Eye::COMMITTED);
            let claim = claims.find(|claim| claim.draft == draft && claim.state == "held")?;
            Some((claim.lease_until, claim.fence.generation))
        };
        let asked = begin(stage, &desk, draft, subject.machine, Staging::Encrypted)?;
        stage.finish(&asked)?;
        slow(stage, Span::millis(400))?;
        let moved = |tables: &Tables, _| {
            let draft = tables.draft.drafts.get(Eye::COMMITTED, &draft);
            draft.is_some_and(|draft| draft.etag != before)
        };
        let kept = watched(stage, of_draft, moved)?;
        // The transaction's last statements hold the claim's row, and an extension waits for them.
        kept.held(CLAIM_LEASE, 6, 5);
        Ok(())
    });
}

#[test]
fn a_controller_keeps_an_operation_that_waits_for_a_person_whatever_a_pass_has_to_read() {
    plays(|stage| {
        let faults = Faults::none().with(Fault::NodeAnswerLost, 10_000);
        stage.outside(|state| state.faults = faults)?;
        stage.controller()?;
        let waits = |tables: &Tables| {
            let mut all = tables.operation.operations.values(Eye::COMMITTED);
            all.find(|one| one.row.state == "unresolved")
                .map(|one| one.row.id)
        };
        stage.until("a lost answer", |state| waits(&state.db.tables).is_some())?;
        let operation = stage.see(waits);
        let operation = operation.ok_or_else(|| End::Error("no operation".to_owned()))?;
        slow(stage, Span::millis(400))?;
        let over = stage.now() + Span::seconds(90);
        let kept = watched(
            stage,
            |tables| lease(tables, operation),
            |_, now| now > over,
        )?;
        kept.held(LEASE, 3, 12);
        Ok(())
    });
}
