//! What failed of a release, and that an approver let the rest of it go on.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::preflight::EarlierFailure;
use bronzeward_engine::ports::store::{
    ContinuationReads, ContinuationWrites, Insert, NewContinuation,
};
use bronzeward_words::id::ReleaseId;
use diesel::QueryableByName;
use diesel::sql_types::{Array, Bool, Text, Timestamptz};

use crate::convert::{Out, id};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::fact;
use crate::time::Stamp;

/// An operation ended with the last entry that moved it.
const EARLIER_FAILURES: &str = "\
    SELECT DISTINCT ON (p.release_id) p.release_id::text AS release, o.id::text AS operation,
           o.machine_id::text AS machine, e.at,
           EXISTS (SELECT FROM release_continuation c WHERE c.operation_id = o.id) AS continued
      FROM operation o
      JOIN plan p ON p.id = o.plan_id
      JOIN LATERAL (
           SELECT at FROM timeline_event
            WHERE operation_id = o.id AND kind = 'operation-state'
            ORDER BY number DESC LIMIT 1) e ON true
     WHERE o.state IN ('failed', 'rejected')
       AND p.release_id = ANY($1)
     ORDER BY p.release_id, o.seq DESC";

#[derive(QueryableByName)]
struct FailureRecord {
    #[diesel(sql_type = Text)]
    release: String,
    #[diesel(sql_type = Text)]
    operation: String,
    #[diesel(sql_type = Text)]
    machine: String,
    #[diesel(sql_type = Timestamptz)]
    at: Stamp,
    #[diesel(sql_type = Bool)]
    continued: bool,
}

impl<M: Access> ContinuationReads for PgRows<M> {
    async fn earlier_failures(
        &mut self,
        releases: &BTreeSet<ReleaseId>,
    ) -> Out<BTreeMap<ReleaseId, EarlierFailure>> {
        let releases: Vec<String> = releases.iter().map(ToString::to_string).collect();
        let query = diesel::sql_query(EARLIER_FAILURES).bind::<Array<Text>, _>(releases);
        let rows: Vec<FailureRecord> = self.load(query).await?;
        rows.into_iter()
            .map(|row| {
                let failure = EarlierFailure {
                    operation: id(&row.operation)?,
                    machine: id(&row.machine)?,
                    at: row.at.0,
                    continued: row.continued,
                };
                Ok((id(&row.release)?, failure))
            })
            .collect()
    }
}

impl Insert<NewContinuation> for PgTx {
    async fn insert(&mut self, new: &NewContinuation) -> Out<()> {
        fact!(
            self,
            new,
            release_continuation {
                operation_id: new.failure,
                release_id: new.release,
                machine_id: new.machine,
                revision: new.revision,
                reason: new.reason
            }
        )
    }
}

impl ContinuationWrites for PgTx {}
