//! Custodies on the real store.

use std::sync::Arc;

use bronzeward_apps::ports::Runtime;
use bronzeward_apps::{Custodies, Unchanged};
use bronzeward_custody::{Custody, Epoch, NewApp, Region, Stay};
use bronzeward_harness::Without;
use bronzeward_objects::{SystemRuntime, Timing};
use bronzeward_words::rules::{Rule, Rules};
use futures::future::join_all;

use crate::{World, control, now};

/// Four writers decide on the first revision of a new app. How many were told that they wrote?
async fn winners(world: &World, rules: impl Rules) -> usize {
    let (runtime, bucket) = (Arc::new(SystemRuntime), world.buckets.control(world.dub));
    let bucket = Arc::new(control(&bucket));
    let writer = |name| {
        Custodies::new(
            bucket.clone(),
            runtime.clone(),
            rules,
            Timing::default(),
            name,
        )
    };
    let (creator, app) = (writer("creator"), runtime.mint());
    let epoch = Epoch {
        id: runtime.mint(),
        began: now(),
        entered: false,
    };
    let new = NewApp {
        app,
        name: "notes".into(),
        stay: Stay {
            id: runtime.mint(),
            host: world.dub,
            region: Region("ie".into()),
        },
        settings: runtime.mint(),
    };
    let first = Custody::create(&creator.deciding(), &epoch, new);
    let read = creator.write(None, first).await.unwrap();
    let writes = ["a", "b", "c", "d"].map(async |name| {
        let writer = writer(name);
        let next = read.custody.created(&writer.deciding(), world.dub).unwrap();
        match writer.write(Some(&read), next).await {
            Ok(_) => Some(name),
            Err(Unchanged::Stale) => None,
            Err(other) => panic!("{other:?}"),
        }
    });
    let won = Vec::from_iter(join_all(writes).await.into_iter().flatten());
    let stored = creator.read(app).await.unwrap().custody;
    assert_eq!(stored.revision, read.custody.revision + 1);
    assert!(won.contains(&stored.log.last().unwrap().by.as_str()));
    won.len()
}

// covers: MOV-CUS-1 (of four writers that decided on one revision of a custody, exactly one writes the next)
#[tokio::test]
async fn of_four_writers_that_read_one_revision_exactly_one_writes_the_next() {
    let world = World::new();
    let rounds = join_all((0..20).map(|_| winners(&world, Without::nothing())));
    let dropped = winners(&world, Without::rules(&[Rule::CustodyAsRead]));
    let (rounds, dropped) = tokio::join!(rounds, dropped);
    assert_eq!(rounds, [1; 20]);
    assert_eq!(dropped, 4, "without the rule, each undoes the one before");
}
