//! One pass: every version is asked for once, by one process at a time.

use bronzeward_core::dependency::status::Seen;
use bronzeward_core::dependency::{
    Answer, Classification, KvVersion, TransitVersion, classify_kv, classify_transit,
};
use bronzeward_core::time::DbTime;
use bronzeward_words::rules::{Rule, Rules};

use super::Monitor;
use crate::ingestion::unless;
use crate::ports::Timer;
use crate::ports::provider::DependencyMetadata;
use crate::ports::store::{
    DependencyRow, DependencySession, InClasses, List, Page, Paged, Sessions, Snapshot, Store,
    StoreError,
};
use crate::world::{RawSession, World};

/// How many versions are read at a time.
const PAGE: u16 = 500;

/// What a pass came to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Passed {
    pub recorded: u64,
    /// Those that another process was asking for.
    pub elsewhere: u64,
    /// Those of which nothing was recorded: they are left to the next pass.
    pub left: u64,
    /// Every version was seen to, and that is recorded.
    pub whole: bool,
}

/// What became of one version.
enum Taken {
    Recorded { alerted: bool },
    Elsewhere,
}

impl<W: World> Monitor<W> {
    /// Goes through every version once.
    pub async fn pass(&self) -> Passed {
        self.log().await;
        let mut passed = Passed::default();
        let all = self.every(&mut passed).await;
        if all.is_ok() && passed.left == 0 {
            passed.whole = self.passed().await;
        }
        if !passed.whole {
            let Passed { recorded, left, .. } = passed;
            tracing::warn!(
                event = "dependency-pass-incomplete",
                recorded,
                left,
                "not every version that releases need could be looked at"
            );
        }
        passed
    }

    /// Takes every version. A session that failed is replaced for the next version; where none
    /// can be had, the pass is over.
    async fn every(&self, passed: &mut Passed) -> Result<(), StoreError> {
        let mut session: Option<RawSession<W>> = None;
        let mut after = None;
        loop {
            let page = self.page(after).await?;
            for row in &page.items {
                let on = match session.take() {
                    Some(on) => on,
                    None => self.db.store().session(self.patience()).await?,
                };
                match self.take(&on, row).await {
                    Ok(Taken::Recorded { alerted }) => {
                        passed.recorded += 1;
                        session = Some(on);
                        if alerted {
                            self.log().await;
                        }
                    }
                    Ok(Taken::Elsewhere) => {
                        passed.elsewhere += 1;
                        session = Some(on);
                    }
                    // Its session ends here, and its hold on the version with it.
                    Err(()) => passed.left += 1,
                }
            }
            match page.items.last() {
                Some(last) if page.more => after = Some(last.id),
                _ => return Ok(()),
            }
        }
    }

    async fn page(
        &self,
        after: Option<bronzeward_words::id::DependencyId>,
    ) -> Result<Paged<DependencyRow>, StoreError> {
        let mut snapshot = self.db.store().snapshot().await?;
        let page = Page {
            after,
            ..Page::first(PAGE)
        };
        let found = snapshot.list(&InClasses(Vec::new()), &page).await;
        snapshot.close().await;
        found
    }

    /// One version, from the hold on it to its release. An older answer never follows a newer
    /// one: who asks holds the version, and the answer is recorded on the session that does.
    async fn take(&self, on: &RawSession<W>, row: &DependencyRow) -> Result<Taken, ()> {
        let held = self.db.rules().when(Rule::DependencyHeld, row.id);
        if let Some(id) = held
            && !on.try_hold(id).await.map_err(drop)?
        {
            return Ok(Taken::Elsewhere);
        }
        let observed_from = on.clock().await.map_err(drop)?;
        let seen = self.ask(row, observed_from).await;
        let alerted = self.record(on, row, &seen).await?;
        if let Some(id) = held {
            on.let_go(id).await.map_err(drop)?;
        }
        Ok(Taken::Recorded { alerted })
    }

    /// Asks the provider. A refusal, a failure and silence are answers too.
    async fn ask(&self, row: &DependencyRow, observed_from: DbTime) -> Seen {
        let of = &row.dependency;
        let (classification, answered) = if row.kv {
            let asked = self.metadata.kv_metadata(&of.object);
            let answer = self.in_time(asked).await;
            let version = KvVersion {
                path: of.object.clone(),
                version: of.version,
                created: Some(of.created.clone()),
            };
            (classify_kv(&version, &answer), answer.dated())
        } else if let Ok(created) = of.created.parse() {
            let asked = self.metadata.transit_key(&of.object);
            let answer = self.in_time(asked).await;
            let version = TransitVersion {
                key: of.object.clone(),
                version: of.version,
                created: Some(created),
            };
            (classify_transit(&version, &answer), answer.dated())
        } else {
            (Classification::malformed(), None)
        };
        Seen {
            classification,
            observed_from,
            answered,
        }
    }

    async fn in_time<F>(&self, asked: impl Future<Output = Answer<F>> + Send) -> Answer<F> {
        let late = self.timer.sleep(self.settings.request);
        unless(asked, late).await.unwrap_or(Answer::Unreachable)
    }
}
