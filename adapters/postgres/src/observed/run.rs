//! Runs, and the verification reads of their ends.

use bronzeward_engine::ports::store::{
    Find, Insert, ProofBody, Read, RunFilter, RunNamed, Set, VerificationBy, VerificationUsed,
};
use bronzeward_observed::decision::Run;
use bronzeward_observed::finality::Verification;
use bronzeward_words::id::VerificationId;
use bronzeward_words::observed::{Outcome, Statement};
use diesel::prelude::*;

use super::digest;
use crate::convert::{Out, one};
use crate::schema::{observed_read, observed_run};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Encode, raws};
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Assigned, Stored, insert, stored, values};

texts!(Outcome, Statement);

spelled! {
    Vec<Statement> as Vec<Option<String>>, |it| raws(it.iter().map(Some)), |words| {
        words.iter().flatten().map(|word| Statement::parse(word)).collect()
    };
}

stored!(Run in observed_run {
    id,
    decision: decision_id,
    terms,
    origin,
    automatic,
    runner: runner_id,
    epoch,
    taken_at,
    started_at,
    ended_at,
    exit_code,
    overdue,
    missing,
    outcome,
    proof_read_at,
    closed_at,
});

impl<M: Access> Read<RunNamed, Run> for PgRows<M> {
    async fn read(&mut self, named: RunNamed) -> Out<Option<Run>> {
        let row = observed_run::table.find(named.0.raw());
        self.row(row.select(Run::COLUMNS)).await
    }
}

impl<M: Access> Find<RunFilter, Run> for PgRows<M> {
    async fn find(&mut self, filter: &RunFilter) -> Out<Vec<Run>> {
        use observed_run::dsl;
        let all = observed_run::table.select(Run::COLUMNS).into_boxed();
        let query = match filter {
            RunFilter::Named(ids) => all.filter(dsl::id.eq_any(raws(ids))),
            RunFilter::AutomaticSince(since) => all
                .filter(dsl::automatic)
                .filter(dsl::started_at.ge(since.raw())),
        };
        self.rows(query.order(dsl::id)).await
    }
}

impl Insert<Run> for PgTx {
    async fn insert(&mut self, new: &Run) -> Out<()> {
        let (scope, collection, key) = new.terms.logical_scope();
        insert!(self, observed_run { [Run]: *new, scope_digest: digest(&[scope, collection, key]) })
    }
}

impl Set<RunNamed, Run> for PgTx {
    async fn set(&mut self, named: RunNamed, run: Run) -> Out<()> {
        let row = observed_run::table.find(named.0.raw());
        one(self
            .execute(diesel::update(row).set(run.assigned()))
            .await?)
    }
}

impl Set<RunNamed, ProofBody> for PgTx {
    async fn set(&mut self, named: RunNamed, body: ProofBody) -> Out<()> {
        let row = observed_run::table.find(named.0.raw());
        let proof = values!(observed_run { proof: body.0 });
        one(self.execute(diesel::update(row).set(proof)).await?)
    }
}

stored!(Verification in observed_read {
    id,
    run: run_id,
    reader: principal_id,
    epoch,
    act: act_id,
    at,
    until,
    used,
});

impl<M: Access> Read<VerificationBy, Verification> for PgRows<M> {
    async fn read(&mut self, by: VerificationBy) -> Out<Option<Verification>> {
        use observed_read::dsl;
        let all = observed_read::table
            .select(Verification::COLUMNS)
            .into_boxed();
        let query = match by {
            VerificationBy::Id(id) => all.filter(dsl::id.eq(id.raw())),
            VerificationBy::Run(run) => all
                .filter(dsl::run_id.eq(run.raw()))
                .order(dsl::seq.desc())
                .limit(1),
        };
        self.row(query).await
    }
}

impl Insert<Verification> for PgTx {
    async fn insert(&mut self, new: &Verification) -> Out<()> {
        insert!(self, observed_read { [Verification]: *new })
    }
}

impl Set<VerificationId, VerificationUsed> for PgTx {
    async fn set(&mut self, id: VerificationId, _: VerificationUsed) -> Out<()> {
        let row = observed_read::table.find(id.raw());
        one(self
            .execute(diesel::update(row).set(observed_read::used.eq(true)))
            .await?)
    }
}
