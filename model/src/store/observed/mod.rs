//! Tables of observed state. Its writers hold the lock of its one row, so no other is locked.

mod decisions;
mod inputs;

use std::collections::BTreeSet;

use bronzeward_engine::ports::store::{
    AllModules, DefinitionsOf, FilesNamed, Find, Insert, List, Lock, LockMode, ModulesRow,
    NewModules, ObservedReads, ObservedState, ObservedWrites, Page, Paged, Read, Set, StoreError,
    TheObserved, Verdict,
};
use bronzeward_observed::collection::Collection;
use bronzeward_observed::decision::{Decision, Unconfirmed};
use bronzeward_observed::finality::Verification;
use bronzeward_observed::input::Ledger;
use bronzeward_observed::modules::ModuleSet;
use bronzeward_words::id::{DecisionId, ModuleSetId, OperationId, VerificationId};

pub use decisions::KeptRun;
pub use inputs::{KeptInput, KeptRow};

use crate::change::watched;
use crate::pg::Row;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::kept::{Kept, Out, kept, read_by};
use crate::store::statement::Key;

tables! {
    ObservedTables in observed {
        state: () => ObservedState,
        modules: ModuleSetId => Modules,
        /// By their SHA-256.
        files: String => Content,
        ledgers: String => Ledger,
        /// By producer and slot.
        inputs: (String, i64) => KeptInput,
        collections: (String, String) => Collection,
        /// By producer, collection and key.
        rows: (String, String, String) => KeptRow,
        decisions: DecisionId => Decision,
        verdicts: (DecisionId, i64) => Verdict,
        runs: OperationId => KeptRun,
        verifications: VerificationId => Verification,
        /// By action, and the vertex's type and identifier.
        unconfirmed: (String, String, String) => Unconfirmed,
    }
}

/// A revision of the modules with what it defines.
#[derive(Clone, Debug)]
pub struct Modules {
    pub row: ModulesRow,
    pub definitions: ModuleSet,
}

/// Of a file.
#[derive(Clone, Debug)]
pub struct Content(pub Vec<u8>);

impl Row<String> for Content {}
watched!(ObservedState, (), ObservedState);
watched!(Modules, ModuleSetId, Modules);

kept!(ObservedState as "observed_state", |_: (), _| { lock Observed(0) });
kept!(Modules as "observed_modules", |_: ModuleSetId, of| {
    parents { principal_id: of.row.by.principal, act_id: of.row.act }
});

read_by!(ModuleSetId => ModulesRow, "read modules", |of: Modules| of.row);

impl ObservedReads for Session {}
impl ObservedWrites for Session {}

impl Session {
    /// An INSERT that replaces the row which has its key.
    async fn upsert<K: Key, V: Kept<K>>(&mut self, what: &'static str, key: K, row: V) -> Out<()> {
        self.statement(what).await?;
        self.passes(&row)?;
        let old = self.version::<K, V>(&key);
        self.keep(key, old.as_deref(), row).await
    }

    /// An UPDATE by key that must find its row.
    async fn rewrite<K: Key, V: Kept<K>>(
        &mut self,
        what: &'static str,
        key: K,
        change: impl FnOnce(&mut V),
    ) -> Out<()> {
        self.statement(what).await?;
        let old = self.version::<K, V>(&key).ok_or(StoreError::Fault)?;
        let mut new = V::clone(&old);
        change(&mut new);
        self.keep(key, Some(&*old), new).await
    }
}

impl Read<TheObserved, ObservedState> for Session {
    async fn read(&mut self, _: TheObserved) -> Out<Option<ObservedState>> {
        self.statement("read observed state").await?;
        Ok(self.version::<_, ObservedState>(&()).as_deref().cloned())
    }
}

impl Lock<TheObserved, ObservedState> for Session {
    async fn lock_rows(
        &mut self,
        _: &BTreeSet<TheObserved>,
        mode: Option<LockMode>,
    ) -> Out<Vec<ObservedState>> {
        self.locked("lock observed state", &[()].into(), mode).await
    }
}

impl Set<TheObserved, ObservedState> for Session {
    async fn set(&mut self, _: TheObserved, new: ObservedState) -> Out<()> {
        let next = |row: &mut ObservedState| row.clone_from(&new);
        self.update("set observed state", (), next).await.map(drop)
    }
}

impl Read<DefinitionsOf, ModuleSet> for Session {
    async fn read(&mut self, DefinitionsOf(id): DefinitionsOf) -> Out<Option<ModuleSet>> {
        self.statement("read definitions").await?;
        let found = self.version::<_, Modules>(&id);
        Ok(found.map(|of| of.definitions.clone()))
    }
}

impl List<AllModules, ModuleSetId, ModulesRow> for Session {
    async fn list(&mut self, _: &AllModules, page: &Page<ModuleSetId>) -> Out<Paged<ModulesRow>> {
        let (time, pick) = (
            |of: &Modules| of.row.at,
            |of: &Modules| Some(of.row.clone()),
        );
        self.page("list modules", &page.by_time(), time, pick).await
    }
}

impl Insert<NewModules> for Session {
    async fn insert(&mut self, new: &NewModules) -> Out<()> {
        self.statement("insert files").await?;
        for (sha256, content) in &new.files {
            if self.version::<_, Content>(sha256).is_none() {
                self.put(sha256.clone(), Content(content.clone()))?;
            }
        }
        let modules = Modules {
            row: new.row.clone(),
            definitions: new.definitions.clone(),
        };
        self.add("insert modules", new.row.id, modules).await
    }
}

impl Find<FilesNamed, (String, Vec<u8>)> for Session {
    async fn find(&mut self, FilesNamed(named): &FilesNamed) -> Out<Vec<(String, Vec<u8>)>> {
        self.statement("read files").await?;
        let found = named.iter().filter_map(|sha256| {
            let content = self.version::<_, Content>(sha256)?;
            Some((sha256.clone(), content.0.clone()))
        });
        Ok(found.collect())
    }
}
