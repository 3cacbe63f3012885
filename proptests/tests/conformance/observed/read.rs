//! Every read of observed state, for each number that a case may use.

use bronzeward_core::revision::TimelineRevision;
use bronzeward_engine::ports::store::ScopeHoldersIn;
use bronzeward_engine::ports::store::*;
use bronzeward_words::id::{DecisionId, ModuleSetId};
use bronzeward_words::observed::DecisionState;

use super::records::{VERTICES, name, submission, time};
use crate::actor::{Answered, text};
use crate::furniture::id;

pub async fn modules<R: StoreReads>(on: &mut R) -> Answered {
    let (mut each, mut pages) = (Vec::new(), Vec::new());
    for number in 1..=4 {
        let of: ModuleSetId = id(number);
        each.push((on.read(of).await?, on.read(DefinitionsOf(of)).await?));
    }
    for order in [Order::Own, Order::Oldest, Order::Newest] {
        for after in [None, Some(1), Some(2), Some(3), Some(4)] {
            let (after, limit) = (after.map(id), 1);
            pages.push(
                on.list(
                    &AllModules,
                    &Page {
                        after,
                        limit,
                        order,
                    },
                )
                .await?,
            );
        }
    }
    let files = FilesNamed([0, 2, 4].map(|number| format!("{number:064}")).into());
    text((
        on.read(TheObserved).await?,
        each,
        pages,
        on.find(&files).await?,
    ))
}

pub async fn inputs<R: StoreReads>(on: &mut R) -> Answered {
    let (mut ledgers, mut each) = (Vec::new(), Vec::new());
    for producer in [1, 2, 3].map(|number| name("producer", number)) {
        let of = || producer.clone();
        ledgers.push(on.read(LedgerOf(of())).await?);
        for number in 1..=4 {
            let body = on.read(BodyOf(InputKey(of(), number.into()))).await?;
            each.push((
                on.read(InputBy::Slot(of(), number.into())).await?,
                on.read(InputBy::Submission(of(), submission(number)))
                    .await?,
                body.map(|body| body.as_str().to_owned()),
            ));
        }
    }
    text((ledgers, each, on.find(&KeptInputs).await?))
}

pub async fn decisions<R: StoreReads>(on: &mut R) -> Answered {
    let narrowed: [fn(&mut DecisionFilter); 12] = [
        |_| (),
        |filter| filter.open = true,
        |filter| filter.state = Some(DecisionState::ClosedAndRearmed),
        |filter| filter.action = Some(name("action", 1)),
        |filter| filter.producer = Some(name("producer", 2)),
        |filter| filter.collection = Some(name("collection", 0)),
        |filter| filter.key = Some(name("key", 4)),
        |filter| filter.name = Some(VERTICES[0].to_owned()),
        |filter| filter.name = Some(VERTICES[1].to_owned()),
        |filter| filter.after = Some(7),
        |filter| filter.limit = Some(2),
        |filter| (filter.open, filter.after, filter.limit) = (true, Some(6), Some(1)),
    ];
    let (mut each, mut found) = (Vec::new(), Vec::new());
    for narrow in narrowed {
        let mut filter = DecisionFilter::default();
        narrow(&mut filter);
        let admitted = on.find(&filter).await?;
        found.push(Vec::from_iter(admitted.iter().map(|one| one.number)));
    }
    for number in 1..=5 {
        let of: DecisionId = id(number);
        each.push(on.read(of).await?);
    }
    text((found, each, on.find(&AllUnconfirmed).await?))
}

pub async fn runs<R: StoreReads>(on: &mut R) -> Answered {
    let mut each = Vec::new();
    for number in 4..=8 {
        each.push((
            on.read(RunNamed(id(number))).await?,
            on.read(VerificationBy::Id(id(number))).await?,
            on.read(VerificationBy::Run(id(number))).await?,
        ));
    }
    let named = RunFilter::Named([id(5), id(6), id(9)].into());
    let lately = RunFilter::AutomaticSince(time(20));
    let holders = (
        on.find(&Unended::Holding).await?,
        on.find(&Unended::OfPlans).await?,
        on.read(OperationOf::Scope(id(1))).await?,
        on.read(OperationOf::PlanOn(id(1))).await?,
        on.read(OperationOf::Rollout(id(1))).await?,
        on.find(&ScopeHoldersIn(id(1))).await?,
        on.scope_held_since(id(1), TimelineRevision(1)).await?,
    );
    text((
        holders,
        each,
        on.find(&named).await?,
        on.find(&lately).await?,
    ))
}
