//! What a process keeps between transactions. Of the database it keeps only what never changes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bronzeward_observed::modules::ModuleSet;
use bronzeward_observed::vertex::Properties;
use bronzeward_words::id::{MachineId, ModuleSetId, ReleaseId};

use crate::ports::store::{DefinitionsOf, InputKey, StoreError, StoreReads};

/// The current revision, and a few that waiting inputs and open runs have captured.
const REVISIONS: usize = 8;

/// What each release says of its machines, as far as one revision of the modules asks.
pub(super) type Desired = BTreeMap<(ModuleSetId, ReleaseId), Arc<BTreeMap<MachineId, Properties>>>;

#[derive(Default)]
pub struct Memory(Mutex<Kept>);

#[derive(Default)]
pub(super) struct Kept {
    modules: BTreeMap<ModuleSetId, Arc<ModuleSet>>,
    pub desired: Desired,
    /// How often a busy machine has stopped the evaluation of an input that still waits.
    pub stopped: BTreeMap<InputKey, u32>,
    /// The alert of too many decisions has been raised, and there has been no room since.
    pub full: bool,
}

impl Memory {
    pub(super) fn kept(&self) -> MutexGuard<'_, Kept> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) async fn modules(
        &self,
        rows: &mut impl StoreReads,
        id: ModuleSetId,
    ) -> Result<Option<Arc<ModuleSet>>, StoreError> {
        if let Some(known) = self.kept().modules.get(&id) {
            return Ok(Some(Arc::clone(known)));
        }
        let Some(read) = rows.read(DefinitionsOf(id)).await?.map(Arc::new) else {
            return Ok(None);
        };
        let mut kept = self.kept();
        if kept.modules.len() >= REVISIONS {
            kept.modules.clear();
        }
        kept.modules.insert(id, Arc::clone(&read));
        Ok(Some(read))
    }

    /// A revision that a stored record names; none is that of an installation without modules.
    pub(super) async fn named(
        &self,
        rows: &mut impl StoreReads,
        id: impl Into<Option<ModuleSetId>>,
    ) -> Result<Arc<ModuleSet>, StoreError> {
        match id.into() {
            Some(id) => self.modules(rows, id).await?.ok_or(StoreError::Fault),
            None => Ok(Arc::default()),
        }
    }
}
