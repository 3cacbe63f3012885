//! Plans and approvals as they are read.
//!
//! A plan's row is its binding and never changes; its state is a row beside it.

mod write;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_core::plan::{Approval, ReleaseMachineFacts};
use bronzeward_core::principal::Principal;
use bronzeward_core::principal::authority::Contained;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ApprovalRecord, ApprovedAt, Find, List, MachineOfPlan, NewApprovalRevocation, NewCancellation,
    OriginsOf, Page, Paged, PlanFilter, PlanReads, PlanRecord, PlanRow, PlannedMachine,
    PlannedRelease, Read, ReleaseOrigins, StoreError,
};
use bronzeward_engine::rows::PlanStateRow;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    ApprovalId, HeadId, MachineId, PlanId, PrincipalId, ReleaseId, RevisionId,
};

use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Tables};
use crate::store::draft::entries;
use crate::store::head::author;
use crate::store::job::holds;
use crate::store::kept::{Out, read_by};
use crate::store::page::{begin, paged};
use crate::store::release::{machines, sources};

tables! {
    PlanTables in plan {
        plans: PlanId => PlanRecord,
        plan_states: PlanId => PlanStateRow,
        approvals: ApprovalId => ApprovalRecord,
        approval_revocations: ApprovalId => NewApprovalRevocation,
        cancellations: PlanId => NewCancellation,
    }
}

read_by!(ApprovalId => Approval, "read approval", |of: ApprovalRecord| of.approval);

/// A plan with its state, as the first statement of its reading finds them.
type Found = (Arc<PlanRecord>, Arc<PlanStateRow>);

fn found(tables: &Tables, eye: Eye, of: &PlanId) -> Option<Found> {
    let plan = tables.plan.plans.arc(eye, of)?;
    let state = tables.plan.plan_states.arc(eye, of)?;
    Some((plan, state))
}

impl Session {
    /// Each plan with its cancellation and its approval, in the order given: two statements
    /// after the one that found them.
    async fn plan_rows(&mut self, records: Vec<Found>) -> Out<Vec<PlanRow>> {
        let cancelled = |row: &NewCancellation| Some(row.plan);
        let cancelled = self.select("read cancellations", cancelled).await?;
        self.statement("read approvals").await?;
        let rows = records.into_iter().map(|(record, state)| {
            let approval = state.approval.and_then(|id| {
                let approval = self.version::<_, ApprovalRecord>(&id)?.approval.clone();
                let approver = self.version::<_, Principal>(&approval.approver.principal)?;
                Some((approval, approver.revoked_at))
            });
            let record = Arc::unwrap_or_clone(record);
            PlanRow::of(record, &state, approval, cancelled.contains(&state.plan))
        });
        rows.collect::<Option<_>>().ok_or(StoreError::Fault)
    }

    async fn planned_machine(
        &mut self,
        of: ReleaseId,
        machine: MachineId,
    ) -> Out<Option<PlannedMachine>> {
        let row = self
            .query("read release's machine", |tables, eye| {
                let of = tables.release.release_machines.arc(eye, &(of, machine))?;
                let base = tables.head.import_bases.get(eye, &of.new.import_base)?;
                Some((of, ConfigDigest::from_bytes(base.configuration_digest)))
            })
            .await?;
        let Some((of, import_base_digest)) = row else {
            return Ok(None);
        };
        // The key version's creation time is in the machine's encryption dependency.
        self.statement("read encryption dependency").await?;
        let new = &of.new;
        let (head, revision) = new.assignment.unzip();
        Ok(Some(PlannedMachine {
            facts: ReleaseMachineFacts {
                artifact_digest: new.configuration_digest,
                machine_type: new.machine_type,
                key: new.key.clone(),
                assignment: revision.flatten(),
                import_base: new.import_base,
                import_base_digest,
            },
            assignment_head: match head {
                Some(HeadId::Assignment(head)) => Some(head),
                None => None,
                Some(_) => return Err(StoreError::Fault),
            },
            platform: new.platform.as_str().to_owned(),
            validation: "passed".to_owned(),
            validated_at: new.validated_at,
            review: new.review.clone().ok(),
        }))
    }

    /// Who wrote each of a release's revisions: one statement a kind.
    async fn authors_of(
        &mut self,
        revisions: &BTreeSet<RevisionId>,
    ) -> Out<Vec<(RevisionId, PrincipalId)>> {
        let mut found = Vec::new();
        let kinds: [fn(RevisionId) -> bool; 4] = [
            |of| matches!(of, RevisionId::Fragment(_)),
            |of| matches!(of, RevisionId::Profile(_)),
            |of| matches!(of, RevisionId::Assignment(_)),
            |of| matches!(of, RevisionId::ImportBase(_)),
        ];
        for is in kinds {
            self.query("read authors", |tables, eye| {
                let of_kind = revisions.iter().copied().filter(|of| is(*of));
                let authors = of_kind.filter_map(|of| Some((of, author(tables, eye, of)?)));
                found.extend(authors);
            })
            .await?;
        }
        // By the text of the revision, as a map of texts has them.
        found.sort_by_key(|(revision, _)| revision.to_string());
        Ok(found)
    }
}

impl Read<PlanId, PlanRow> for Session {
    async fn read(&mut self, of: PlanId) -> Out<Option<PlanRow>> {
        let found = self
            .query("read plan", |tables, eye| found(tables, eye, &of))
            .await?;
        Ok(self.plan_rows(found.into_iter().collect()).await?.pop())
    }
}

impl Read<MachineOfPlan, MachineId> for Session {
    async fn read(&mut self, MachineOfPlan(of): MachineOfPlan) -> Out<Option<MachineId>> {
        self.query("read plan's machine", |tables, eye| {
            let plan = tables.plan.plans.get(eye, &of);
            plan.map(|plan| plan.binding.machine)
        })
        .await
    }
}

impl List<PlanFilter, PlanId, PlanRow> for Session {
    async fn list(&mut self, filter: &PlanFilter, page: &Page<PlanId>) -> Out<Paged<PlanRow>> {
        let Paged { items, more } = self
            .query("list plans", |tables, eye| {
                let plans = tables.plan.plans.values(eye).map(|plan| &plan.binding);
                let plans = begin(plans, page, |plan| (plan.created_at, plan.id));
                let plans = plans.filter(|plan| {
                    filter.machine.is_none_or(|of| plan.machine == of)
                        && filter.cluster.is_none_or(|of| plan.cluster == of)
                        && filter.release.is_none_or(|of| plan.release == of)
                });
                let rows = plans.filter_map(|plan| found(tables, eye, &plan.id));
                let rows = rows.filter(|(_, state)| {
                    filter.states.is_empty() || filter.states.contains(&state.state.as_str())
                });
                paged(rows, page)
            })
            .await?;
        let items = self.plan_rows(items).await?;
        Ok(Paged { items, more })
    }
}

impl Find<ApprovedAt, PlanRow> for Session {
    async fn find(&mut self, &ApprovedAt(at): &ApprovedAt) -> Out<Vec<PlanRow>> {
        let rows = self
            .query("read approved plans", |tables, eye| {
                let states = tables.plan.plan_states.iter(eye);
                let approved = states.filter(|(_, state)| state.state == "approved");
                let rows = approved.filter_map(|(id, _)| found(tables, eye, id));
                rows.filter(|(plan, _)| plan.binding.expires_at > at)
                    .collect()
            })
            .await?;
        self.plan_rows(rows).await
    }
}

impl Read<OriginsOf, ReleaseOrigins> for Session {
    async fn read(&mut self, OriginsOf(of): OriginsOf) -> Out<Option<ReleaseOrigins>> {
        let release = self
            .query("read release's origin", |tables, eye| {
                let release = tables.release.releases.get(eye, &of);
                release.map(|release| (release.row.by.principal, release.row.draft))
            })
            .await?;
        let Some((publisher, draft)) = release else {
            return Ok(None);
        };
        let mut revisions: BTreeSet<RevisionId> = self
            .query("read release's sources", |tables, eye| {
                let sources = sources(tables, eye, of);
                sources.filter_map(|source| source.revision).collect()
            })
            .await?;
        let bases: Vec<RevisionId> = self
            .query("read release's bases", |tables, eye| {
                let machines = machines(tables, eye, of);
                machines
                    .map(|of| RevisionId::ImportBase(of.new.import_base))
                    .collect()
            })
            .await?;
        revisions.extend(bases);
        let introduced: BTreeSet<RevisionId> = self
            .query("read draft's entries", |tables, eye| {
                let entries = entries(tables, eye, draft);
                entries.filter_map(|entry| entry.revision).collect()
            })
            .await?;
        let authors = self.authors_of(&revisions).await?.into_iter();
        let contained = authors.map(|(revision, author)| Contained {
            author,
            introduced: introduced.contains(&revision),
        });
        Ok(Some(ReleaseOrigins {
            publisher,
            draft,
            contained: contained.collect(),
        }))
    }
}

impl PlanReads for Session {
    async fn planned_release(
        &mut self,
        of: ReleaseId,
        machine: MachineId,
    ) -> Out<Option<PlannedRelease>> {
        let release = self
            .query("read planned release", |tables, eye| {
                tables.release.releases.arc(eye, &of)
            })
            .await?;
        let Some(release) = release else {
            return Ok(None);
        };
        let own = self
            .query("read planned machine's renderer", |tables, eye| {
                let found = tables.release.release_machines.get(eye, &(of, machine));
                found.map(|of| of.new.renderer.clone())
            })
            .await?;
        Ok(Some(PlannedRelease {
            id: release.row.id,
            cluster: release.row.cluster,
            renderer: own.unwrap_or_else(|| release.row.renderer.clone()),
            machine: self.planned_machine(of, machine).await?,
        }))
    }

    async fn live_plans_approved_by(
        &mut self,
        approver: PrincipalId,
        at: DbTime,
    ) -> Out<BTreeMap<MachineId, Vec<PlanId>>> {
        self.query("read plans approved by an identity", |tables, eye| {
            let approvals = tables.plan.approvals.values(eye);
            let given = approvals.filter(|of| of.approval.approver.principal == approver);
            let plans: BTreeSet<PlanId> = given.map(|of| of.approval.plan).collect();
            let mut live: BTreeMap<MachineId, Vec<PlanId>> = BTreeMap::new();
            for id in plans {
                let Some((plan, state)) = found(tables, eye, &id) else {
                    continue;
                };
                let operation = state
                    .operation
                    .and_then(|of| tables.operation.operations.get(eye, &of));
                let is_live = match state.state.as_str() {
                    "approved" => plan.binding.expires_at > at,
                    // A retired one is counted as the adapter counts it: by its state.
                    "committed" => operation.is_some_and(|of| holds(&of.row.state)),
                    _ => false,
                };
                if is_live {
                    live.entry(plan.binding.machine).or_default().push(id);
                }
            }
            live
        })
        .await
    }
}
