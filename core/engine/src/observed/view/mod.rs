//! The four views, any number of pages of them from one comparison context.

mod items;

use bronzeward_core::time::DbTime;
use bronzeward_observed::decision::Pause;
use bronzeward_observed::limits::PAGE_SECONDS;
use bronzeward_words::id::ModuleSetId;
use bronzeward_words::observed::{Mode, Unavailable, View};
use bronzeward_words::rules::Rules;

pub use items::{CollectionItem, DifferenceItem, ResourceItem};

use super::context::Context;
use super::{DecisionItem, Transactions};
use crate::ports::store::{KeptInputs, StoreError, StoreReads};
use crate::world::World;

/// Every given member must be equal. The edge refuses those that a view lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    pub producer: Option<String>,
    pub collection: Option<String>,
    pub status: Option<String>,
    pub name: Option<String>,
    pub key: Option<String>,
    pub action: Option<String>,
}

/// Where the next page begins, and in which context. The edge seals it with view and filter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cursor {
    pub configuration: Option<ModuleSetId>,
    pub observation_revision: i64,
    pub as_of: i64,
    /// Of the last item before it.
    pub position: Vec<String>,
}

#[derive(Clone, Debug)]
pub struct Query {
    pub view: View,
    pub filter: Filter,
    /// From 1.
    pub first: usize,
    pub after: Option<Cursor>,
}

#[derive(Clone, Debug)]
pub enum Items {
    Collections(Vec<CollectionItem>),
    Resources(Vec<ResourceItem>),
    Differences(Vec<DifferenceItem>),
    Decisions(Vec<DecisionItem>),
}

#[derive(Clone, Debug)]
pub struct ViewPage {
    pub items: Items,
    pub next: Option<Cursor>,
}

/// What an answer calls its `context`. Ages are taken from `as_of`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heading {
    pub configuration: Option<ModuleSetId>,
    pub observation_revision: i64,
    pub control_revision: i64,
    pub as_of: i64,
    pub latest_read_at: Option<i64>,
    pub pending: usize,
    /// When the oldest of those was admitted.
    pub oldest_pending: Option<DbTime>,
    pub ceiling: Mode,
    pub pause: Pause,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ViewError {
    Unavailable(Unavailable),
    /// A cursor is too old, or of another context than the database's or a further cursor's.
    Cursor,
}

impl From<StoreError> for ViewError {
    fn from(_: StoreError) -> Self {
        Self::Unavailable(Unavailable::Storage)
    }
}

impl<W: World> Transactions<W> {
    /// A page for each query. `rows` is one snapshot, which the caller opens and closes.
    pub async fn views(
        &self,
        rows: &mut impl StoreReads,
        queries: &[Query],
    ) -> Result<(Heading, Vec<ViewPage>), ViewError> {
        let mut context = self.context(rows).await?;
        if let Some(reason) = context.unavailable {
            return Err(ViewError::Unavailable(reason));
        }
        context.follow_cursors(queries)?;
        let mut pages = Vec::new();
        for query in queries {
            let (items, last) = context.page(rows, query).await?;
            let next = last.map(|position| context.cursor(position));
            pages.push(ViewPage { items, next });
        }
        Ok((context.heading(rows).await?, pages))
    }
}

impl<R: Rules> Context<R> {
    fn cursor(&self, position: Vec<String>) -> Cursor {
        Cursor {
            configuration: self.state.modules,
            observation_revision: self.state.observation_revision,
            as_of: self.as_of,
            position,
        }
    }

    /// Further pages are worked out as of the first.
    fn follow_cursors(&mut self, queries: &[Query]) -> Result<(), ViewError> {
        let mut cursors = queries.iter().filter_map(|query| query.after.as_ref());
        let age = |cursor: &Cursor| self.now.as_seconds() - cursor.as_of;
        match cursors.clone().next() {
            Some(first) if (0..=PAGE_SECONDS).contains(&age(first)) => self.as_of = first.as_of,
            Some(_) => return Err(ViewError::Cursor),
            None => {}
        }
        let same = cursors.all(|cursor| *cursor == self.cursor(cursor.position.clone()));
        same.then_some(()).ok_or(ViewError::Cursor)
    }

    async fn heading(&mut self, rows: &mut impl StoreReads) -> Result<Heading, StoreError> {
        let mut pending = rows.find(&KeptInputs).await?;
        pending.retain(|input| input.is_pending());
        let collections = self.collections(rows).await?;
        let latest = collections.values().filter_map(|one| one.latest).max();
        Ok(Heading {
            configuration: self.state.modules,
            observation_revision: self.state.observation_revision,
            control_revision: self.state.control_revision,
            as_of: self.as_of,
            latest_read_at: latest.map(|place| place.read_at),
            pending: pending.len(),
            oldest_pending: pending.first().map(|input| input.received_at),
            ceiling: self.settings.ceiling,
            pause: self.state.pause.clone(),
        })
    }
}
