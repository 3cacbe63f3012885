//! Decisions, what people said of them, and differences that have none yet.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AllUnconfirmed, DecisionFilter, Find, Insert, Set, Verdict, Whole,
};
use bronzeward_observed::collection::Place;
use bronzeward_observed::decision::{Approval, Decision, Unconfirmed};
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{DecisionId, EpochId, PrincipalId};
use bronzeward_words::observed::{ApprovalState, DecisionState};
use diesel::dsl::not;
use diesel::prelude::*;

use super::digest;
use crate::convert::{Out, one};
use crate::schema::{observed_decision, observed_unconfirmed};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Stored, fact, insert, narrow, replace, stored, values};

texts!(DecisionState, ApprovalState);

type ApprovalColumns = (
    ApprovalState,
    Option<PrincipalId>,
    Option<DbTime>,
    Option<EpochId>,
    Vec<SelfApprovalReason>,
);

spelled! {
    Approval as ApprovalColumns, |it| match it.clone() {
        Self::Person { by, at, epoch, self_approval } => {
            (it.state(), Some(by), Some(at), Some(epoch), self_approval)
        }
        Self::Automatic { at, epoch } => (it.state(), None, Some(at), Some(epoch), Vec::new()),
        Self::None | Self::Invalidated => (it.state(), None, None, None, Vec::new()),
    }, |(state, by, at, epoch, self_approval)| match (state, by, at.zip(epoch)) {
        (ApprovalState::None, ..) => Some(Self::None),
        (ApprovalState::Invalidated, ..) => Some(Self::Invalidated),
        (ApprovalState::Automatic, _, given) => given.map(|(at, epoch)| Self::Automatic { at, epoch }),
        (ApprovalState::Approved, by, given) => {
            by.zip(given).map(|(by, (at, epoch))| Self::Person { by, at, epoch, self_approval })
        }
    };
}

stored!(Decision in observed_decision {
    id,
    number,
    state,
    revision,
    terms,
    material,
    approval: (approval_state, approved_by, approved_at, approved_epoch, self_approval_reasons),
    run: run_id,
    scope_closed_at,
    converged_read_at,
    opened_at,
    closed_at,
    archived,
} by DecisionId);

/// A text as a filter's column has it. No column holds a NUL.
fn escaped(text: &str) -> String {
    text.replace('\\', r"\\").replace('\0', r"\0")
}

/// A decision, and what it is found by.
macro_rules! columns {
    ($decision:expr) => {{
        let (terms, subject) = (&$decision.terms, &$decision.terms.subject);
        values!(observed_decision {
            [Decision]: $decision,
            subject_digest: digest(&[&terms.action, &subject.kind, &subject.id]),
            action: escaped(&terms.action),
            producer: escaped(&terms.producer),
            collection: escaped(&terms.collection),
            key: escaped(&terms.key),
            name: escaped(&subject.name),
        })
    }};
}

impl<M: Access> Find<DecisionFilter, Decision> for PgRows<M> {
    async fn find(&mut self, filter: &DecisionFilter) -> Out<Vec<Decision>> {
        use observed_decision::dsl;
        let kept = observed_decision::table.filter(not(dsl::archived));
        let mut query = kept.select(Decision::COLUMNS).into_boxed();
        let text = |given: &Option<String>| given.as_deref().map(escaped);
        narrow!(
            query,
            observed_decision {
                state: filter.state,
                action: text(&filter.action),
                producer: text(&filter.producer),
                collection: text(&filter.collection),
                key: text(&filter.key),
                name: text(&filter.name)
            }
        );
        if filter.open {
            query = query.filter(dsl::closed_at.is_null());
        }
        if let Some(after) = filter.after {
            query = query.filter(dsl::number.gt(after));
        }
        if let Some(limit) = filter.limit {
            query = query.limit(limit);
        }
        self.rows(query.order(dsl::number)).await
    }
}

impl Insert<Decision> for PgTx {
    async fn insert(&mut self, new: &Decision) -> Out<()> {
        insert!(self, observed_decision, columns!(*new))
    }
}

impl Set<DecisionId, Decision> for PgTx {
    async fn set(&mut self, id: DecisionId, decision: Decision) -> Out<()> {
        let row = observed_decision::table.find(id.raw());
        one(self
            .execute(diesel::update(row).set(columns!(decision)))
            .await?)
    }
}

impl Insert<Verdict> for PgTx {
    async fn insert(&mut self, new: &Verdict) -> Out<()> {
        fact!(
            self,
            new,
            observed_approval {
                decision_id: new.decision,
                revision: new.revision,
                material: new.material,
                approved: new.approved,
                self_approval_reasons: new.self_approval,
            }
        )
    }
}

impl<M: Access> Find<AllUnconfirmed, Unconfirmed> for PgRows<M> {
    async fn find(&mut self, _: &AllUnconfirmed) -> Out<Vec<Unconfirmed>> {
        use observed_unconfirmed::dsl;
        let place = (dsl::read_at, dsl::sequence);
        let read = observed_unconfirmed::table.filter(dsl::reads.gt(0));
        let query = read.select((dsl::subject, dsl::material, place, dsl::reads));
        let mut rows: Vec<([String; 3], String, Place, i64)> = self.rows(query).await?;
        rows.sort();
        let whole =
            |([action, vertex_kind, vertex_id], material, place, reads): ([_; 3], _, _, _)| {
                Unconfirmed {
                    action,
                    vertex_kind,
                    vertex_id,
                    material,
                    place,
                    reads,
                }
            };
        Ok(rows.into_iter().map(whole).collect())
    }
}

impl Set<Whole, Unconfirmed> for PgTx {
    async fn set(&mut self, _: Whole, it: Unconfirmed) -> Out<()> {
        let key = digest(&[&it.action, &it.vertex_kind, &it.vertex_id]);
        let subject = [it.action, it.vertex_kind, it.vertex_id];
        replace!(self, observed_unconfirmed[subject_digest: key] {
            subject: subject,
            material: it.material,
            (read_at, sequence): it.place,
            reads: it.reads,
        })
    }
}
