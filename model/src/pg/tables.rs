//! The tables by feature, and what can be locked of them.
//!
//! A feature declares its own, in its file of [`crate::store`].

use std::sync::Arc;

use bronzeward_words::id::{
    ApprovalId, AssignmentId, DraftId, FragmentId, HeadId, IngestionId, MachineId, OperationId,
    PrincipalId, ProfileId,
};

use super::{Eye, RowId, Table};
use crate::journal::Journal;

/// A row's committed change is told to the journal; by default it is of no interest.
pub trait Row<K>: Send + Sync + Sized + 'static {
    fn committed(
        _key: &K,
        _before: Option<&Arc<Self>>,
        _after: Option<&Arc<Self>>,
        _journal: &mut Journal,
    ) {
    }
}

/// A row of one table, which is found by the row's type and its key's.
pub(crate) trait InTable<K>: Row<K> {
    fn of(tables: &Tables) -> &Table<K, Self>;
    fn of_mut(tables: &mut Tables) -> &mut Table<K, Self>;
}

/// Tables whose rows are locked: by a statement, or by a foreign key of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Relation {
    Installation,
    Principal,
    Token,
    Cluster,
    Rollout,
    Machine,
    MachineState,
    Draft,
    DraftEntry,
    Claim,
    FragmentRevision,
    ProfileRevision,
    AssignmentRevision,
    ImportBaseRevision,
    Head,
    Operation,
    Plan,
    PlanState,
    Approval,
    Release,
    Observation,
    Status,
    Monitor,
    Attempt,
    Drift,
    Observed,
}

/// Declares a feature's tables: `name: Key => Row`.
macro_rules! tables {
    ($tables:ident in $place:ident { $($(#[$field:meta])* $name:ident: $key:ty => $row:ty,)+ }) => {
        #[derive(Clone, Default)]
        pub struct $tables {
            $($(#[$field])* pub $name: $crate::pg::Table<$key, $row>,)+
        }

        $(impl $crate::pg::tables::InTable<$key> for $row {
            fn of(tables: &$crate::pg::Tables) -> &$crate::pg::Table<$key, Self> {
                &tables.$place.$name
            }

            fn of_mut(tables: &mut $crate::pg::Tables) -> &mut $crate::pg::Table<$key, Self> {
                &mut tables.$place.$name
            }
        })+

        impl $tables {
            /// What is committed, without the open versions.
            pub fn settled(&self) -> Self {
                Self { $($name: self.$name.settled(),)+ }
            }
        }
    };
}
pub(crate) use tables;

macro_rules! features {
    ($($feature:ident: $tables:ident,)+) => {
        #[derive(Clone, Default)]
        pub struct Tables {
            $(pub $feature: $crate::store::$feature::$tables,)+
            /// Identity columns: they go back with a restore.
            pub sequence: i64,
        }

        impl Tables {
            pub fn settled(&self) -> Self {
                Self { $($feature: self.$feature.settled(),)+ sequence: self.sequence }
            }
        }
    };
}

features! {
    adoption: AdoptionTables,
    continuation: ContinuationTables,
    dependency: DependencyTables,
    draft: DraftTables,
    drift: DriftTables,
    freeze: FreezeTables,
    head: HeadTables,
    ingestion: IngestionTables,
    machine: MachineTables,
    node_observation: NodeObservationTables,
    observed: ObservedTables,
    operation: OperationTables,
    plan: PlanTables,
    preview: PreviewTables,
    principal: PrincipalTables,
    recovery: RecoveryTables,
    release: ReleaseTables,
    request: RequestTables,
    timeline: TimelineTables,
    token: TokenTables,
}

impl Tables {
    /// Whether the row that a foreign key names is there. Of the relations that none names by
    /// one identifier there is nothing to say.
    pub(crate) fn stands(&self, eye: Eye, (relation, key): RowId) -> bool {
        fn has<K: Ord + Clone, V>(table: &Table<K, V>, eye: Eye, key: K) -> bool {
            table.get(eye, &key).is_some()
        }
        match relation {
            Relation::Principal => {
                has(&self.principal.principals, eye, PrincipalId::from_bits(key))
            }
            Relation::Machine => has(&self.machine.machines, eye, MachineId::from_bits(key)),
            Relation::Draft => has(&self.draft.drafts, eye, DraftId::from_bits(key)),
            Relation::Claim => has(&self.ingestion.claims, eye, IngestionId::from_bits(key)),
            Relation::Operation => {
                has(&self.operation.operations, eye, OperationId::from_bits(key))
            }
            Relation::Approval => has(&self.plan.approvals, eye, ApprovalId::from_bits(key)),
            Relation::Head => [
                HeadId::Assignment(AssignmentId::from_bits(key)),
                HeadId::Fragment(FragmentId::from_bits(key)),
                HeadId::Profile(ProfileId::from_bits(key)),
            ]
            .into_iter()
            .any(|head| has(&self.head.heads, eye, head)),
            _ => true,
        }
    }

    /// The next value of an identity column.
    pub fn next_number(&mut self) -> i64 {
        self.sequence += 1;
        self.sequence
    }
}
