//! A release as it is written: each table's rows in few statements.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    InsertWith, LeftOut, NewRelease, NewReleaseMachine, ProvenanceRow, ReleaseMachineRow,
    ReleaseRow, ReleaseSourceRow,
};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::ReleaseId;

use crate::convert::Out;
use crate::store::PgTx;
use crate::stored::insert;
use crate::stored::listed::insert_all;

/// A statement's machines end with the one whose texts pass this: it holds copies of them.
const STATEMENT_BYTES: usize = 2 << 20;

impl InsertWith<NewRelease, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &NewRelease, at: &DbTime) -> Out<()> {
        self.plan_for(new.covered().count()).await?;
        insert!(self, release { [ReleaseRow]: new.row(*at), epoch: new.epoch })?;
        // All machines come before any row that names one, so that its check is planned for them all.
        let batches = batches(&new.machines);
        for machines in &batches {
            self.insert_machines_of(new.id, machines).await?;
        }
        self.take_over(new.id, &new.reused).await?;
        for machines in &batches {
            self.insert_records_of(new.id, machines).await?;
        }
        insert_all!(self, release_source for source in &new.sources => {
            release_id: new.id,
            [ReleaseSourceRow]: *source,
        })?;
        insert_all!(self, release_left_out for left_out in &new.left_out => {
            release_id: new.id,
            [LeftOut]: *left_out,
        })
    }
}

fn batches(machines: &[NewReleaseMachine]) -> Vec<&[NewReleaseMachine]> {
    let mut bytes = 0;
    let batches = machines.split_inclusive(|new| {
        let review = new.review.as_ref().map_or(0, String::len);
        bytes += new.ciphertext.as_str().len() + review + new.desired.len();
        let full = bytes > STATEMENT_BYTES;
        if full {
            bytes = 0;
        }
        full
    });
    batches.collect()
}

/// Each of some records with its machine.
fn each<R>(
    machines: &[NewReleaseMachine],
    records: fn(&NewReleaseMachine) -> &[R],
) -> Vec<(&NewReleaseMachine, i32, &R)> {
    let mut rows = Vec::new();
    for new in machines {
        rows.extend(
            (0..)
                .zip(records(new))
                .map(|(ordinal, row)| (new, ordinal, row)),
        );
    }
    rows
}

impl PgTx {
    async fn insert_machines_of(&mut self, of: ReleaseId, all: &[NewReleaseMachine]) -> Out<()> {
        insert_all!(self, release_machine for new in all => {
            [ReleaseMachineRow]: new.row(of),
            assignment_head_id: new.assignment.map(|(head, _)| head),
            assignment_revision_id: new.assignment.and_then(|(_, revision)| revision),
            inputs_digest: Some(new.inputs),
            ciphertext_digest: Digest::of(new.ciphertext.as_str().as_bytes()),
            validation_result: "passed",
            validated_at: new.validated_at,
            desired: Some(new.desired.as_str()),
        })
    }

    /// Provenance and the three kinds of dependency records.
    async fn insert_records_of(&mut self, of: ReleaseId, all: &[NewReleaseMachine]) -> Out<()> {
        insert_all!(self, dependency_encryption for new in all => {
            (release_id, machine_id): (of, new.machine),
            (provider_object, version, created): new.encryption(),
        })?;
        let rows = each(all, |new| &new.provenance);
        insert_all!(self, provenance for (new, ordinal, row) in rows => {
            (release_id, machine_id): (of, new.machine),
            ordinal: ordinal,
            [ProvenanceRow]: *row,
        })?;
        let rows = each(all, |new| &new.reproduction);
        insert_all!(self, dependency_reproduction for (new, _, row) in rows => {
            (release_id, machine_id): (of, new.machine),
            source_revision_id: row.source,
            occurrence: row.occurrence,
            source_digest: row.source_digest,
            source_path: row.path,
            (reference, version): row.version,
            provider_object: row.dependency.object,
            created: row.dependency.created,
        })?;
        let rows = each(all, |new| &new.effective);
        insert_all!(self, dependency_effective for (new, _, (version, dependency)) in rows => {
            (release_id, machine_id): (of, new.machine),
            (reference, version): version,
            provider_object: dependency.object,
            created: dependency.created,
        })
    }
}
