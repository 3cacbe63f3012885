//! What dispatch and the accounting act write.

use bronzeward_core::operation::attempt::{Attempt, Response};
use bronzeward_core::operation::preflight::ArtifactCheck;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_engine::ports::store::{
    CheckRecord, Insert, InsertWith, NewAccounting, ResponseRecord,
};

use crate::convert::Out;
use crate::store::PgTx;
use crate::stored::{fact, insert};

impl Insert<CheckRecord> for PgTx {
    async fn insert(&mut self, new: &CheckRecord) -> Out<()> {
        let check = &new.check;
        let passed = check.artifact == ArtifactCheck::Matches && check.access.value().is_some();
        let cause = check.access.cause().map(|unread| unread.as_str());
        insert!(self, use_time_check {
            machine_id: new.machine,
            revision: check.revision,
            plan_id: check.plan,
            operation_id: new.operation,
            key_name: new.key.name,
            key_version: new.key.version,
            (access_path, access_version, access_created): check.access.value(),
            outcome: if passed { "passed" } else { "failed" },
            cause: (!passed).then_some(cause.unwrap_or(check.artifact.as_str())),
            controller: check.controller.owner,
            epoch: check.controller.epoch,
            at: check.at,
        })
    }
}

impl InsertWith<Attempt, TimelineRevision> for PgTx {
    async fn insert_with(&mut self, new: &Attempt, check: &TimelineRevision) -> Out<()> {
        insert!(self, attempt { [Attempt]: *new, check_revision: check })
    }
}

impl Insert<ResponseRecord> for PgTx {
    async fn insert(&mut self, new: &ResponseRecord) -> Out<()> {
        insert!(self, response {
            attempt_id: new.attempt,
            machine_id: new.machine,
            [Response]: new.response,
            code: new.response.code,
            (controller, owner_gen, epoch): new.by,
        })
    }
}

impl Insert<NewAccounting> for PgTx {
    async fn insert(&mut self, new: &NewAccounting) -> Out<()> {
        fact!(self, new, accounting {
            attempt_id: new.attempt,
            (machine_id, revision): (new.machine, new.revision),
            start_observation: new.start,
            end_observation: new.end,
            facts: new.facts,
        })
    }
}
