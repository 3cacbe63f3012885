//! Who waits for whom at guards, foreign keys and locks.

use super::*;

async fn advance(tx: &mut Session, from: i64) -> Result<Written, StoreError> {
    let guard = Guard::new().and(Condition::Revision(from));
    tx.save(id(1), &guard, DraftChange::advance(EtagToken::from_bits(9)))
        .await
}

#[test]
fn the_second_of_two_compare_and_sets_waits_and_is_then_stale() {
    let mut run = world(Without::nothing());
    let first = run.open(async |mut tx: Session| {
        assert_eq!(advance(&mut tx, 1).await?, Written::Written);
        Ok(tx)
    });
    let second = run.begin(async |mut tx: Session| advance(&mut tx, 1).await);
    run.settle();
    assert!(!second.done());
    run.commit(first).expect("it commits");
    run.settle();
    assert_eq!(second.take(), Ok(Written::Stale));
}

#[test]
fn the_second_compare_and_set_is_written_when_the_first_rolls_back() {
    let mut run = world(Without::nothing());
    let first = run.open(async |mut tx: Session| {
        assert_eq!(advance(&mut tx, 1).await?, Written::Written);
        Ok(tx)
    });
    let second = run.begin(async |mut tx: Session| advance(&mut tx, 1).await);
    run.settle();
    run.rollback(first);
    run.settle();
    assert_eq!(second.take(), Ok(Written::Written));
}

#[test]
fn an_update_whose_guard_does_not_fit_waits_for_nobody() {
    let mut run = world(Without::nothing());
    let first = run.open(async |mut tx: Session| {
        assert_eq!(advance(&mut tx, 1).await?, Written::Written);
        Ok(tx)
    });
    // It would fit what the first has written and not committed.
    let second = run.all(async |mut tx: Session| advance(&mut tx, 2).await);
    assert_eq!(second, Ok(Written::Stale));
    run.commit(first).expect("it commits");
}

#[test]
fn a_foreign_key_waits_for_who_holds_its_row_for_update() {
    let mut run = world(Without::nothing());
    let holder = run.open(async |mut tx: Session| {
        lock_draft(&mut tx, LockMode::Update).await?;
        Ok(tx)
    });
    let inserts = run.begin(async |mut tx: Session| tx.insert(&claim(1)).await);
    run.settle();
    assert!(!inserts.done());
    run.rollback(holder);
    run.settle();
    assert_eq!(inserts.take(), Ok(()));
}

#[test]
fn a_foreign_key_waits_for_no_weaker_lock_and_refuses_a_row_that_is_not_there() {
    let mut run = world(Without::nothing());
    let holder = run.open(async |mut tx: Session| {
        lock_draft(&mut tx, LockMode::NoKeyUpdate).await?;
        Ok(tx)
    });
    let inserted = run.all(async |mut tx: Session| tx.insert(&claim(1)).await);
    assert_eq!(inserted, Ok(()));
    run.rollback(holder);
    let refused = run.all(async |mut tx: Session| {
        let absent = NewClaim {
            draft: DraftId::from_bits(2),
            ..claim(2)
        };
        tx.insert(&absent).await
    });
    let name = "ingestion_draft_id_fkey";
    assert_eq!(refused, Err(StoreError::Integrity(name)));
}

#[test]
fn a_live_claim_of_a_key_refuses_another_until_it_ends() {
    let mut run = world(Without::nothing());
    let outcome = run.all(async |mut tx: Session| {
        tx.insert(&claim(1)).await?;
        tx.send_commit().await
    });
    assert_eq!(outcome, Ok(()));
    let again = async |mut tx: Session| tx.insert(&claim(2)).await;
    let refused = Err(StoreError::Unique("ingestion_live_key"));
    assert_eq!(run.all(again), refused);
    let after = run.all(async |mut tx: Session| {
        let end = bronzeward_engine::ports::store::ClaimChange::abandon;
        let lapsed = Guard::new().and(Condition::LeaseLapsed);
        assert_eq!(tx.save(id(1), &lapsed, end()).await?, Written::Stale);
        assert_eq!(
            tx.save(id(1), &Guard::new(), end()).await?,
            Written::Written
        );
        tx.insert(&claim(2)).await
    });
    assert_eq!(after, Ok(()));
}

#[test]
fn a_lock_of_rows_gives_them_as_they_are_after_the_wait() {
    let mut run = world(Without::nothing());
    let first = run.open(async |mut tx: Session| {
        assert_eq!(advance(&mut tx, 1).await?, Written::Written);
        Ok(tx)
    });
    let locks = run.begin(async |mut tx: Session| lock_draft(&mut tx, LockMode::Share).await);
    let reads = run.all(async |mut tx: Session| tx.read(draft().id).await);
    let seen = reads.expect("it reads").expect("it stands");
    assert_eq!(seen.etag.revision, Revision(1));
    assert!(!locks.done());
    run.commit(first).expect("it commits");
    run.settle();
    let row = locks.take().expect("it locks").expect("it stands");
    assert_eq!(row.etag.revision, Revision(2));
}

#[test]
fn who_shares_the_installation_does_not_pass_who_waits_for_it_alone() {
    let mut run = world(Without::nothing());
    let lock = async |mut tx: Session, mode: LockMode| {
        tx.lock_installation(Some(mode)).await?;
        Ok(tx)
    };
    let first = run.open(move |tx| lock(tx, LockMode::Share));
    let alone = run.begin(move |tx| lock(tx, LockMode::Update));
    run.settle();
    let later = run.begin(move |tx| lock(tx, LockMode::Share));
    run.settle();
    assert!(!alone.done() && !later.done());
    run.rollback(first);
    run.settle();
    assert!(alone.done() && !later.done());
    let alone: Result<Session, StoreError> = alone.take();
    run.rollback(alone.expect("it locks"));
    run.settle();
    let later: Result<Session, StoreError> = later.take();
    run.rollback(later.expect("it locks"));
}

#[test]
fn two_who_lock_crosswise_end_with_one_victim() {
    let mut run = world(Without::nothing());
    let principal = async |tx: &mut Session| {
        let one = BTreeMap::from([(PrincipalId::from_bits(1), Some(LockMode::Update))]);
        tx.lock_principals(&one).await
    };
    let first = run.open(async |mut tx: Session| {
        lock_draft(&mut tx, LockMode::Update).await?;
        Ok(tx)
    });
    let second = run.open(async move |mut tx: Session| {
        principal(&mut tx).await?;
        Ok(tx)
    });
    let (mut one, mut other) = (first, second);
    let one = run.spawn(async move { principal(&mut one).await.map(drop) });
    let other = run.spawn(async move { lock_draft(&mut other, LockMode::Update).await.map(drop) });
    run.settle();
    let outcomes = [one.take(), other.take()];
    let victims = outcomes.iter().filter(|o| **o == Err(StoreError::Deadlock));
    assert_eq!(victims.count(), 1);
    assert!(outcomes.contains(&Ok(())));
}
