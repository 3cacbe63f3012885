//! What a publication writes.

use super::*;

fn seed(number: u128) -> Seed {
    Seed {
        id: id(number),
        kv: true,
        dependency: Dependency {
            object: "gen/one".into(),
            version: 1,
            created: format!("then {number}"),
        },
        classification: Classification {
            class: Class::Retained,
            reason: None,
            scheduled: None,
        },
        classified_from: START,
    }
}

#[test]
fn who_seeds_a_version_that_another_seeds_waits_and_leaves_its_row() {
    let mut run = world(Without::nothing());
    let seeding = async |mut tx: Session, number| {
        tx.insert_with(&vec![seed(number)], &START).await?;
        Ok::<_, StoreError>(tx)
    };
    let first = run.all(|tx| seeding(tx, 1)).expect("it seeds");
    // Another creation time of the same number of a path is the same to the index.
    let second = run.begin(|tx| seeding(tx, 2));
    run.settle();
    assert!(!second.done());
    run.commit(first).expect("it commits");
    let second = second.take().expect("it goes on");
    run.commit(second).expect("it commits");
    let objects = ["gen/one".to_owned()].into();
    let rows = run.all(async move |mut tx: Session| tx.find(&VersionsOf(objects)).await);
    let rows = rows.expect("it reads");
    assert_eq!(rows.iter().map(|row| row.id).collect::<Vec<_>>(), [id(1)]);
}

#[test]
fn a_release_that_covers_no_machine_is_refused_at_its_commit() {
    let mut run = world(Without::nothing());
    let tx = run.all(|tx| inserting(tx, 1)).expect("it inserts");
    run.commit(tx).expect("it commits");
    let new = NewRelease {
        id: id(1),
        cluster: id(1),
        bound: job(1).bound,
        operation: id(1),
        digest: Digest([0; 32]),
        renderer: RendererRecord {
            contract: Contract {
                major: 1,
                minor: 13,
            },
            machinery_version: "v1.13.0".into(),
            machinery_checksum: "h1:x".into(),
            kubernetes_version: "v1.36.0".into(),
        },
        by: signed(),
        epoch: id(1),
        sources: Vec::new(),
        machines: Vec::new(),
        reused: Vec::new(),
        left_out: Vec::new(),
    };
    let inserted = run.all(async move |mut tx: Session| {
        tx.insert_with(&new, &START).await?;
        Ok::<_, StoreError>(tx)
    });
    let outcome = run.commit(inserted.expect("it inserts"));
    assert_eq!(outcome, Err(StoreError::Integrity("release_complete")));
    let found = run
        .all(async |mut tx: Session| tx.read(bronzeward_words::id::ReleaseId::from_bits(1)).await);
    assert_eq!(found, Ok(None));
}
