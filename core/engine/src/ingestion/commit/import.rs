//! An import's last transaction: its base and its entry in the draft.

use std::collections::BTreeSet;

use bronzeward_core::draft::Precondition;
use bronzeward_core::ingestion::ClaimRefusal;
use bronzeward_core::operation::job::Event;
use bronzeward_machineconfig::secret::envelope::{Baseline, Envelope};
use bronzeward_words::id::{ImportBaseRevisionId, RevisionId};

use super::{ImportTarget, Owned, Under, Unwritten, references};
use crate::draft::unmoved;
use crate::ingestion::ownership::{event, owned, running, writable};
use crate::ports::store::{
    Authorship, ClaimChange, DraftChange, EntryKind, EntryOfDraft, Insert, InsertWith, JobEnd,
    LockMode, NewImportBase, NewReferences, OperationChange, OperationOf, Read, RequestReads, Save,
    Select, Set, TimelineWrites,
};
use crate::tx::level::Start;
use crate::tx::{Abort, Failure, Kind, Tx, transact};
use crate::world::{Db, RawTx, World};

impl Owned {
    /// An ingest job's draft transaction: revision, references, entry, the draft's next revision,
    /// the claim released and the operation succeeded, all or nothing.
    pub async fn commit_import<W: World>(
        &self,
        db: &Db<W>,
        target: &ImportTarget,
        envelope: &Envelope,
        baseline: &Baseline,
    ) -> Result<ImportBaseRevisionId, Failure<Unwritten>> {
        let id: ImportBaseRevisionId = db.mint();
        let token = db.mint_token();
        transact(db.store(), Kind::Job, async |tx| {
            self.import_body(db, target, envelope, baseline, id, token, tx)
                .await
        })
        .await
        .map(crate::tx::Committed::into_inner)
    }

    #[allow(clippy::too_many_arguments)]
    async fn import_body<W: World>(
        &self,
        db: &Db<W>,
        target: &ImportTarget,
        envelope: &Envelope,
        baseline: &Baseline,
        id: ImportBaseRevisionId,
        token: bronzeward_core::revision::EtagToken,
        tx: Tx<RawTx<W>, Start>,
    ) -> Result<crate::tx::Ended<RawTx<W>, ImportBaseRevisionId>, Abort<Unwritten>> {
        let rules = db.rules();
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        let epoch = installation.epoch;
        // The rows that foreign keys will lock: this one at its own level. A person's, which the
        // author's is, changes under the installation's lock alone.
        let machines = Select::Ids(BTreeSet::from([target.machine]));
        let (tx, _) = tx
            .lock_machines(&machines, LockMode::KeyShare, None)
            .await?;
        let (mut tx, draft) = tx.lock_draft(target.bound.draft, LockMode::Update).await?;
        let draft = draft.ok_or(Unwritten::Claim(ClaimRefusal::Ended))?;
        let active = tx.rows().read(OperationOf::Draft(draft.id)).await?;
        let bound = Precondition::Bound(target.bound.revision);
        writable(&rules, &draft, active, Some(bound)).map_err(Unwritten::Draft)?;
        let at = tx.rows().clock().await?;
        let new = NewImportBase {
            id,
            machine: target.machine,
            adoption: target.adoption,
            baseline: baseline.clone(),
            claim: self.claim,
            written: Authorship {
                cluster: draft.cluster,
                draft: draft.id,
                by: target.by,
                epoch,
                at,
            },
        };
        let revision = RevisionId::ImportBase(id);
        let rows = tx.rows();
        rows.insert_with(&new, &envelope.sanitized).await?;
        rows.insert(&NewReferences {
            revision,
            cluster: draft.cluster,
            rows: references(envelope),
        })
        .await?;
        let entry = EntryOfDraft {
            kind: EntryKind::ImportBase,
            subject: target.machine.to_string(),
            base: None,
            revision: Some(revision),
        };
        rows.set(draft.id, entry.clone()).await?;
        rows.save(
            draft.id,
            &unmoved(&rules, &draft),
            DraftChange::advance(token),
        )
        .await?
        .or(Unwritten::Claim(ClaimRefusal::Ended))?;
        let under = self.lock_own(&rules, tx, epoch).await;
        let Under {
            mut open,
            claim,
            now,
            ..
        } = under.map_err(|abort| match abort {
            Abort::Refused(reason) => Abort::Refused(Unwritten::Claim(reason)),
            Abort::Store(error) => Abort::Store(error),
        })?;
        if let Err(refused) = claim.release(&rules, &self.fence, epoch, now) {
            return Err(Unwritten::Claim(refused.reason).into());
        }
        let guard = owned(&rules, &self.fence, epoch);
        let rows = open.rows();
        rows.save(self.claim, &guard, ClaimChange::release(&envelope.taken))
            .await?
            .or(Unwritten::Claim(ClaimRefusal::Ended))?;
        if let Some(operation) = self.operation {
            let end = JobEnd::Ingested(id);
            rows.save(operation, &running(), OperationChange::finish(&end))
                .await?
                .or(Unwritten::Claim(ClaimRefusal::Ended))?;
            let ingested = Event::Ingested { import_base: id };
            let entry = event(&ingested, self.by(), epoch, None, now);
            rows.append_event(operation, &entry).await?;
        }
        open.done(id)
    }
}
