//! Timeline entries of machines, and events of publish and ingest operations.

use std::collections::BTreeMap;

use bronzeward_core::fence::Owner;
use bronzeward_core::principal::{By, Controller, Signed};
use bronzeward_core::problem::Member;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_words::EventKind;
use bronzeward_words::id::{ActId, EpochId, MachineId, OperationId, PlanId};

use crate::ports::store::{List, Page, Read, Reply, StoreError};

/// An entry to be appended. At least one of `actor` and `controller` is given.
#[derive(Clone, Debug)]
pub struct NewEntry {
    pub kind: EventKind,
    pub operation: Option<OperationId>,
    pub plan: Option<PlanId>,
    pub actor: Option<Signed>,
    pub controller: Option<Controller>,
    pub epoch: EpochId,
    pub act: Option<ActId>,
    pub at: DbTime,
    /// The entry's own members: identifiers, states, codes; digests are left out when it is
    /// served.
    pub data: Member,
}

/// The controller of a stored entry: its owner string and, where it owned an operation,
/// the generation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ControllerRow {
    pub owner: Owner,
    pub generation: Option<i64>,
}

impl NewEntry {
    /// A machine's entry, from what it says and who it is by.
    pub fn of(data: &Data, by: By, epoch: EpochId, act: Option<ActId>, at: DbTime) -> Self {
        let (actor, controller) = match by {
            By::Signed(signed) => (Some(signed), None),
            By::Controller(controller) => (None, Some(controller)),
        };
        Self {
            kind: EventKind::Entry(data.kind()),
            operation: data.operation(),
            plan: None,
            actor,
            controller,
            epoch,
            act,
            at,
            data: data.members(),
        }
    }

    /// Names the plan the entry is about, where its data does not.
    #[must_use]
    pub fn about(mut self, plan: PlanId) -> Self {
        self.plan = Some(plan);
        self
    }
}

/// An entry as stored.
#[derive(Clone, Debug, PartialEq)]
pub struct EntryRow {
    /// The machine's revision, or the operation's event number.
    pub number: i64,
    pub kind: EventKind,
    pub operation: Option<OperationId>,
    pub plan: Option<PlanId>,
    pub actor: Option<Signed>,
    pub controller: Option<ControllerRow>,
    pub epoch: EpochId,
    pub act: Option<ActId>,
    pub at: DbTime,
    pub data: Member,
}

impl EntryRow {
    /// An entry as it was just appended.
    pub fn of(revision: TimelineRevision, entry: &NewEntry) -> Self {
        Self {
            number: revision.0,
            kind: entry.kind,
            operation: entry.operation,
            plan: entry.plan,
            actor: entry.actor,
            controller: entry.controller.as_ref().map(|controller| ControllerRow {
                owner: controller.owner.clone(),
                generation: controller.generation.map(|generation| generation.0),
            }),
            epoch: entry.epoch,
            act: entry.act,
            at: entry.at,
            data: entry.data.clone(),
        }
    }
}

/// A page of a machine's timeline, with the newest entry's revision from the same statement.
#[derive(Clone, Debug, PartialEq)]
pub struct TimelinePage {
    pub items: Vec<EntryRow>,
    pub more: bool,
    pub tail: Option<TimelineRevision>,
}

pub trait TimelineReads: Read<LastRefusal, EntryRow> + List<EventsOf, i64, EntryRow> {
    /// The oldest entry first, unless the page asks for the newest.
    fn machine_timeline(
        &mut self,
        machine: MachineId,
        page: &Page<TimelineRevision>,
    ) -> impl Reply<TimelinePage>;
}

pub trait TimelineWrites: Send {
    /// Appends each at its machine's next revision. The machine rows are held FOR UPDATE, so
    /// revision order is commit order.
    fn append_entries(
        &mut self,
        entries: &BTreeMap<MachineId, NewEntry>,
    ) -> impl Reply<BTreeMap<MachineId, TimelineRevision>>;

    fn append_entry(
        &mut self,
        machine: MachineId,
        entry: &NewEntry,
    ) -> impl Reply<TimelineRevision> {
        async move {
            let entries = BTreeMap::from([(machine, entry.clone())]);
            let mut revisions = self.append_entries(&entries).await?;
            revisions.remove(&machine).ok_or(StoreError::Fault)
        }
    }

    /// Appends at the operation's next event number. The operation row is held FOR UPDATE
    /// or was inserted by this transaction.
    fn append_event(&mut self, operation: OperationId, entry: &NewEntry) -> impl Reply<i64>;
}

/// The latest refusal of a plan, from its machine's timeline.
pub struct LastRefusal(pub MachineId, pub PlanId);

/// An operation's own events or, for a plan's, the entries of its machine that name it.
pub struct EventsOf(pub OperationId);
