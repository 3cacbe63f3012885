//! Source revisions, references and heads as they are written.
//!
//! The database stamps each revision's writer, and refuses rows of another transaction's.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    Guard, HeadMove, Insert, InsertWith, NewAssignment, NewFragment, NewHead, NewImportBase,
    NewProfile, NewReferences, ReferenceRow, Save, Written,
};
use bronzeward_engine::rows::HeadRow;
use bronzeward_machineconfig::secret::sanitized::Sanitized;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::HeadId;
use diesel::prelude::*;

use crate::convert::Out;
use crate::schema::head;
use crate::store::PgTx;
use crate::stored::listed::insert_all;
use crate::stored::raw::Encode;
use crate::stored::{changes, insert, save};

/// Inserts a revision of any kind.
macro_rules! revision {
    ($tx:ident, $new:ident in $table:ident { $($own:tt)+ }) => {
        insert!($tx, $table {
            id: $new.id,
            cluster_id: $new.written.cluster,
            draft_id: $new.written.draft,
            (author_id, author_role): $new.written.by,
            epoch: $new.written.epoch,
            created_at: $new.written.at,
            $($own)+
        })
    };
}

impl InsertWith<NewFragment, Sanitized> for PgTx {
    async fn insert_with(&mut self, new: &NewFragment, text: &Sanitized) -> Out<()> {
        // The pinned encoder's text is its own canonical form.
        revision!(self, new in fragment_revision {
            name: new.name,
            layer: new.layer,
            document: text.document(),
            document_sha256: Digest::of(text.document().as_bytes()),
            canonical: text.document(),
            embedded: text.declarations(),
            claim_id: new.claim,
        })
    }
}

impl InsertWith<NewImportBase, Sanitized> for PgTx {
    async fn insert_with(&mut self, new: &NewImportBase, text: &Sanitized) -> Out<()> {
        revision!(self, new in import_base_revision {
            machine_id: new.machine,
            kind: if new.adoption { "drift-adoption" } else { "import" },
            document: text.document(),
            document_sha256: Digest::of(text.document().as_bytes()),
            canonical: text.canonical_document(),
            canonical_digest: text.canonical().map(|it| it.digest),
            embedded: text.declarations(),
            baseline_ciphertext: new.baseline.ciphertext,
            baseline_keyed_digest: new.baseline.keyed_digest,
            baseline_digest_key: new.baseline.digest_key,
            configuration_digest: new.baseline.configuration_digest,
            claim_id: new.claim,
        })
    }
}

impl Insert<NewProfile> for PgTx {
    async fn insert(&mut self, new: &NewProfile) -> Out<()> {
        revision!(self, new in profile_revision { name: new.name })?;
        insert!(self, profile_pin for (position, pin) in (0_i32..).zip(&new.content.fragments) => {
            profile_revision_id: new.id,
            position: position,
            fragment_revision_id: pin,
        })
    }
}

impl Insert<NewAssignment> for PgTx {
    async fn insert(&mut self, new: &NewAssignment) -> Out<()> {
        revision!(self, new in assignment_revision { machine_id: new.machine })?;
        let profiles = (0_i32..).zip(&new.content.profiles);
        insert!(self, assignment_profile for placed in profiles => {
            assignment_revision_id: new.id,
            (position, name): placed,
        })?;
        let mut fragments = Vec::new();
        for (layer, names) in &new.content.fragments {
            fragments.extend((0_i32..).zip(names).map(|(at, name)| (layer, at, name)));
        }
        insert!(self, assignment_fragment for placed in fragments => {
            assignment_revision_id: new.id,
            (layer, position, name): placed,
        })
    }
}

impl Insert<NewReferences> for PgTx {
    async fn insert(&mut self, new: &NewReferences) -> Out<()> {
        insert!(self, reference_row for row in &new.rows => {
            revision_id: new.revision,
            cluster_id: new.cluster,
            [ReferenceRow]: *row,
        })
    }
}

impl InsertWith<Vec<NewHead>, DbTime> for PgTx {
    async fn insert_with(&mut self, heads: &Vec<NewHead>, at: &DbTime) -> Out<()> {
        insert_all!(self, head for new in heads => { [HeadRow]: new.row(*at), kind: new.kind })
    }
}

impl Save<HeadId, HeadMove> for PgTx {
    async fn save(&mut self, of: HeadId, guard: &Guard, to: HeadMove) -> Out<Written> {
        let next = (
            head::revision_id.eq(to.revision.raw()),
            changes!(head { layer: to.layer }),
            head::head_revision.eq(head::head_revision + 1),
            head::etag_token.eq(to.token.raw()),
        );
        save!(self, head, of, guard, next)
    }
}
