//! Decisions, what people said of them, their runs and the readings of their ends.

use bronzeward_engine::ports::provider::Ciphertext;
use bronzeward_engine::ports::store::{
    AllUnconfirmed, DecisionFilter, Find, Insert, ProofBody, Read, RunFilter, RunNamed, Set,
    Verdict, VerificationBy, VerificationUsed, Whole,
};
use bronzeward_observed::decision::{Decision, Run, Unconfirmed};
use bronzeward_observed::finality::Verification;
use bronzeward_words::id::{DecisionId, OperationId, VerificationId};

use crate::change::watched;
use crate::pg::Row;
use crate::pg::session::Session;
use crate::store::kept::{Out, inserted, kept, read_by};

/// A run with the body that proved its end, while that is kept.
#[derive(Clone, Debug)]
pub struct KeptRun {
    pub run: Run,
    pub proof: Option<Ciphertext>,
}

impl Row<(String, String, String)> for Unconfirmed {}
watched!(Decision, DecisionId, Decision);
watched!(Verdict, (DecisionId, i64), Verdict);
watched!(KeptRun, OperationId, Run);
watched!(Verification, VerificationId, Verification);

kept!(Decision as "observed_decision", |_: DecisionId, row| {
    unique {
        "observed_decision_open": row.is_open().then_some(
            (&row.terms.action, &row.terms.subject.kind, &row.terms.subject.id)
        ),
        "observed_decision_number": (!row.archived).then_some(row.number),
    }
    parents { approved_by: row.approval.person() }
});
kept!(Verdict as "observed_approval", |_: (DecisionId, i64), row| {
    parents { principal_id: row.by.principal, act_id: row.act }
});
kept!(KeptRun as "observed_run", |_: OperationId, of| {
    unique { "observed_run_logical_scope": of.run.is_open().then(|| of.run.terms.logical_scope()) }
    parents { runner_id: of.run.runner }
});
kept!(Verification as "observed_read", |_: VerificationId, row| {
    parents { principal_id: row.reader, act_id: row.act }
});
kept!(Unconfirmed as "observed_unconfirmed", |_: (String, String, String), _| {});

read_by!(DecisionId => Decision, "read decision");
inserted!(Decision, "insert decision", |new| new.id);
inserted!(Verdict, "insert verdict", |new| (
    new.decision,
    new.revision
));
inserted!(Verification, "insert verification", |new| new.id);

fn matches(filter: &DecisionFilter, row: &Decision) -> bool {
    let terms = &row.terms;
    let texts = [
        (&filter.action, &terms.action),
        (&filter.producer, &terms.producer),
        (&filter.collection, &terms.collection),
        (&filter.key, &terms.key),
        (&filter.name, &terms.subject.name),
    ];
    !row.archived
        && (!filter.open || row.is_open())
        && filter.state.is_none_or(|state| row.state == state)
        && filter.after.is_none_or(|after| row.number > after)
        && (texts.iter()).all(|(asked, has)| asked.as_ref().is_none_or(|asked| asked == *has))
}

impl Find<DecisionFilter, Decision> for Session {
    async fn find(&mut self, filter: &DecisionFilter) -> Out<Vec<Decision>> {
        let pick = |row: &Decision| matches(filter, row).then(|| row.clone());
        let mut found = self.select("read decisions", pick).await?;
        found.sort_by_key(|row| row.number);
        let limit = filter.limit.and_then(|limit| usize::try_from(limit).ok());
        found.truncate(limit.unwrap_or(usize::MAX));
        Ok(found)
    }
}

impl Set<DecisionId, Decision> for Session {
    async fn set(&mut self, id: DecisionId, new: Decision) -> Out<()> {
        self.rewrite("set decision", id, |row: &mut Decision| *row = new)
            .await
    }
}

impl Read<RunNamed, Run> for Session {
    async fn read(&mut self, RunNamed(id): RunNamed) -> Out<Option<Run>> {
        self.statement("read run").await?;
        Ok(self.version::<_, KeptRun>(&id).map(|of| of.run.clone()))
    }
}

impl Find<RunFilter, Run> for Session {
    async fn find(&mut self, filter: &RunFilter) -> Out<Vec<Run>> {
        let is = |run: &Run| match filter {
            RunFilter::Named(ids) => ids.contains(&run.id),
            RunFilter::AutomaticSince(since) => run.automatic && run.started_at >= Some(*since),
        };
        let pick = |of: &KeptRun| is(&of.run).then(|| of.run.clone());
        self.select("read runs", pick).await
    }
}

impl Insert<Run> for Session {
    async fn insert(&mut self, new: &Run) -> Out<()> {
        let (run, proof) = (new.clone(), None);
        self.add("insert run", new.id, KeptRun { run, proof }).await
    }
}

impl Set<RunNamed, Run> for Session {
    async fn set(&mut self, RunNamed(id): RunNamed, new: Run) -> Out<()> {
        self.rewrite("set run", id, |of: &mut KeptRun| of.run = new)
            .await
    }
}

impl Set<RunNamed, ProofBody> for Session {
    async fn set(&mut self, RunNamed(id): RunNamed, ProofBody(body): ProofBody) -> Out<()> {
        self.rewrite("set proof", id, |of: &mut KeptRun| of.proof = body)
            .await
    }
}

impl Read<VerificationBy, Verification> for Session {
    async fn read(&mut self, by: VerificationBy) -> Out<Option<Verification>> {
        self.query("read verification", |tables, eye| {
            let all = &tables.observed.verifications;
            let found = match by {
                VerificationBy::Id(id) => all.get(eye, &id),
                VerificationBy::Run(run) => {
                    let of_run = all.values(eye).filter(|one| one.run == run);
                    of_run.max_by_key(|one| one.at)
                }
            };
            found.cloned()
        })
        .await
    }
}

impl Set<VerificationId, VerificationUsed> for Session {
    async fn set(&mut self, id: VerificationId, _: VerificationUsed) -> Out<()> {
        self.rewrite("use verification", id, |row: &mut Verification| {
            row.used = true;
        })
        .await
    }
}

impl Find<AllUnconfirmed, Unconfirmed> for Session {
    async fn find(&mut self, _: &AllUnconfirmed) -> Out<Vec<Unconfirmed>> {
        let pick = |row: &Unconfirmed| (row.reads > 0).then(|| row.clone());
        self.select("read unconfirmed", pick).await
    }
}

impl Set<Whole, Unconfirmed> for Session {
    async fn set(&mut self, _: Whole, new: Unconfirmed) -> Out<()> {
        let vertex = (new.vertex_kind.clone(), new.vertex_id.clone());
        let key = (new.action.clone(), vertex.0, vertex.1);
        self.upsert("set unconfirmed", key, new).await
    }
}
