//! What a publication compares under its locks before it writes.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::node_observation::{Observation, PublicationContext, publication_evidence};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::release::{HeadCheck, MachineCheck, RecheckRefusal, commit_checks, recheck};
use bronzeward_core::revision::{Revision, TimelineRevision};
use bronzeward_words::id::{HeadId, ImportBaseRevisionId, MachineId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

use super::{Commit, Refused, Under};
use crate::ports::store::{
    AppliedBasesIn, EndpointChangesIn, LockMode, ObservedAfterEach, ScopeHoldersIn, Seed, StoreTx,
};
use crate::release::readings::Reading;
use crate::release::{identity, refusal};
use crate::rows::{DraftStateRow, MachineRow};
use crate::tx::{Abort, lock_by};
use crate::world::World;

impl<W: World> Commit<'_, W> {
    /// Compares every input with what the snapshot read and the draft was edited from.
    pub(super) async fn compare<T: StoreTx>(
        &self,
        under: &mut Under<T>,
    ) -> Result<(), Abort<Refused>> {
        let rules = self.worker.db.rules();
        let open = under.draft.state == DraftStateRow::Open
            && under.draft.etag.revision == self.owned.bound.revision;
        if !rules.holds(Rule::DraftOpen, open) {
            return Err(refusal::draft_moved(under.draft.id).into());
        }
        let actual: BTreeMap<HeadId, Revision> = under
            .heads
            .iter()
            .map(|head| (head.id, head.etag.revision))
            .collect();
        let mut heads: Vec<HeadCheck> = Vec::new();
        let changed = self.snapshot.changed.iter();
        heads.extend(changed.map(|(head, change)| HeadCheck {
            head: *head,
            expected: change.base,
            actual: actual.get(head).copied(),
            changed: true,
        }));
        let unchanged = self.snapshot.unchanged.iter();
        heads.extend(unchanged.map(|(head, revision)| HeadCheck {
            head: *head,
            expected: *revision,
            actual: actual.get(head).copied(),
            changed: false,
        }));
        heads.sort_by_key(|check| check.head);
        let machines = self.machine_checks(under).await?;
        commit_checks(&rules, &heads, &machines).map_err(|refused| refusal::commit(&refused))?;
        Ok(())
    }

    async fn machine_checks<T: StoreTx>(
        &self,
        under: &mut Under<T>,
    ) -> Result<Vec<MachineCheck>, Abort<Refused>> {
        let cluster = self.snapshot.cluster.id;
        // Read by a statement after the states' locks.
        let bases = under.tx.rows().find(&AppliedBasesIn(cluster)).await?;
        let bases: BTreeMap<MachineId, ImportBaseRevisionId> = bases.into_iter().collect();
        let holders = under.tx.rows().find(&ScopeHoldersIn(cluster)).await?;
        let holders: BTreeMap<MachineId, OperationId> = holders.into_iter().collect();
        let changes = under.tx.rows().find(&EndpointChangesIn(cluster)).await?;
        let readdressed: BTreeMap<MachineId, TimelineRevision> = changes.into_iter().collect();
        let later = self.observed_since(under.tx.rows()).await?;
        let machines = self.snapshot.machines.iter().enumerate();
        let positions: BTreeMap<MachineId, usize> = machines
            .map(|(position, it)| (it.row.id, position))
            .collect();
        let left_out = self.snapshot.left_out.iter();
        let left_out: BTreeSet<MachineId> = left_out.map(|it| it.machine).collect();
        let recovery = under.installation.recovery_mode;
        let epoch = under.installation.epoch;
        let mut checks = Vec::with_capacity(under.machines.len());
        for row in &under.machines {
            let own = positions.get(&row.id).copied();
            let covered = own.and_then(|position| self.snapshot.machines.get(position));
            let from_draft = covered.is_some_and(|it| it.covered.from_draft);
            let evidence_holds = match own.and_then(|position| self.evidence.get(position)) {
                Some(chosen) => {
                    let later = later.get(&row.id).map_or(&[][..], Vec::as_slice);
                    self.evidence_holds(row, chosen, later, readdressed.get(&row.id).copied())
                }
                None => covered.is_none(),
            };
            checks.push(MachineCheck {
                machine: row.id,
                compiled_on: covered
                    .filter(|_| !from_draft)
                    .map(|it| it.covered.import_base),
                actual: bases.get(&row.id).copied(),
                covered: covered.is_some(),
                left_out: left_out.contains(&row.id),
                from_draft,
                retired: row.scope == ScopeState::Retired,
                assignment_changed: self.snapshot.assignment_changed.contains(&row.id),
                holder: holders.get(&row.id).copied(),
                recovery_closed: recovery && !row.scope.lets_exit(epoch),
                evidence_holds,
            });
        }
        Ok(checks)
    }

    /// The readings of each machine that began after this publication's.
    async fn observed_since<T: StoreTx>(
        &self,
        rows: &mut T,
    ) -> Result<BTreeMap<MachineId, Vec<Observation>>, Abort<Refused>> {
        let own = self.evidence.iter().map(|it| &it.observation.started);
        let own = ObservedAfterEach(own.map(|it| (it.machine, it.basis)).collect());
        let mut later: BTreeMap<MachineId, Vec<Observation>> = BTreeMap::new();
        for seen in rows.find(&own).await? {
            later.entry(seen.started.machine).or_default().push(seen);
        }
        Ok(later)
    }

    fn evidence_holds(
        &self,
        row: &MachineRow,
        reading: &Reading,
        later: &[Observation],
        endpoint_changed: Option<TimelineRevision>,
    ) -> bool {
        let fence = &self.owned.fence;
        let by = bronzeward_core::principal::Controller {
            owner: fence.owner.clone(),
            generation: Some(fence.generation),
            epoch: fence.epoch,
        };
        let context = PublicationContext {
            machine: row.id,
            operation: self.owned.operation,
            controller: &by,
            epoch: fence.epoch,
            generation: fence.generation,
            identity: &identity(row),
            contract: reading.target.minor,
            access_path: &format!("access/talos/{}", self.snapshot.cluster.id),
            endpoint: row.endpoint,
            endpoint_changed,
        };
        let rules = self.worker.db.rules();
        publication_evidence(&rules, &context, &reading.observation, later)
    }

    /// The seeds of versions that had no row in the snapshot; no row is ever deleted.
    fn unknown(&self) -> Vec<Seed> {
        let known = self.snapshot.statuses.iter();
        let known: BTreeSet<_> = known
            .map(|row| (&row.object, row.version, &row.created))
            .collect();
        let seeds = self
            .unit
            .seeds
            .iter()
            .filter(|Seed { dependency: of, .. }| {
                !known.contains(&(&of.object, of.version, &of.created))
            });
        seeds.cloned().collect()
    }

    /// Seeds the versions' statuses and looks at them again, a concurrent publication's
    /// included.
    pub(super) async fn dependencies<T: StoreTx>(
        &self,
        under: &mut Under<T>,
    ) -> Result<(), Abort<Refused>> {
        let rows = under.tx.rows();
        rows.insert_with(&self.unknown(), &under.at).await?;
        let objects = self.unit.named.iter().map(|named| named.object.clone());
        let rules = self.worker.db.rules();
        let shared = lock_by(&rules, Rule::StatusesShared, LockMode::Share);
        let statuses = rows.hold_statuses(&objects.collect(), shared).await?;
        let Err(refused) = recheck(&rules, &self.unit.named, &statuses) else {
            return Ok(());
        };
        let (dependency, changed) = match refused {
            RecheckRefusal::IdentityChanged { dependency } => (dependency, true),
            RecheckRefusal::NotRetained { dependency } => (dependency, false),
        };
        let row = statuses.iter().find(|row| row.id == dependency);
        let seed = row.and_then(|row| {
            let mut seeds = self.unit.seeds.iter();
            seeds.find(|seed| {
                seed.dependency.object == row.object && seed.dependency.version == row.version
            })
        });
        let problem = match seed {
            Some(seed) => refusal::rechecked(seed.kv, &seed.dependency, changed),
            None => Problem::internal("A status row fits no version of the release."),
        };
        Err(problem.into())
    }
}
