//! What failed of a release, and that an approver let the rest of it go on.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::preflight::EarlierFailure;
use bronzeward_engine::ports::store::{ContinuationReads, ContinuationWrites, NewContinuation};
use bronzeward_words::TimelineKind;
use bronzeward_words::id::{OperationId, ReleaseId};

use crate::pg::Row;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::kept::{Out, inserted, kept};
use crate::store::timeline::entries_of;

tables! {
    ContinuationTables in continuation {
        /// By the operation that had failed.
        continuations: OperationId => NewContinuation,
    }
}

impl Row<OperationId> for NewContinuation {}

impl ContinuationReads for Session {
    async fn earlier_failures(
        &mut self,
        releases: &BTreeSet<ReleaseId>,
    ) -> Out<BTreeMap<ReleaseId, EarlierFailure>> {
        self.query("read earlier failures", |tables, eye| {
            let mut latest = BTreeMap::new();
            for one in tables.operation.operations.values(eye) {
                let failed = matches!(one.row.state.as_str(), "failed" | "rejected");
                let plan = one.row.plan.filter(|_| failed);
                let plan = plan.and_then(|plan| tables.plan.plans.get(eye, &plan));
                let release = plan.map(|plan| plan.binding.release);
                let Some(release) = release.filter(|of| releases.contains(of)) else {
                    continue;
                };
                let mut entries = entries_of(tables, eye, one.row.id, 0).rev();
                let ended = entries.find(|entry| entry.kind == TimelineKind::OperationState);
                let (Some(machine), Some(ended)) = (one.row.machine, ended) else {
                    continue;
                };
                let failure = EarlierFailure {
                    operation: one.row.id,
                    machine,
                    at: ended.at,
                    continued: tables
                        .continuation
                        .continuations
                        .get(eye, &one.row.id)
                        .is_some(),
                };
                let found = latest.entry(release).or_insert((one.seq, failure));
                if found.0 < one.seq {
                    *found = (one.seq, failure);
                }
            }
            let latest = latest.into_iter();
            latest.map(|(of, (_, failure))| (of, failure)).collect()
        })
        .await
    }
}

kept!(NewContinuation as "release_continuation", |_: OperationId, row| {
    parents { act_id: row.act }
});

inserted!(NewContinuation, "insert continuation", |new| new.failure);

impl ContinuationWrites for Session {}
