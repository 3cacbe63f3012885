//! Showing that a run has ended: a reading made for that purpose, and what it must state.

use bronzeward_core::time::{DbTime, Span};
use bronzeward_words::id::{ActId, EpochId, OperationId, PrincipalId, VerificationId};
use bronzeward_words::observed::{Coverage, Outcome, Statement, ValueKind};
use bronzeward_words::rules::{Rule, Rules};
use serde_json::Value as Json;

use crate::compare::{Comparison, equal};
use crate::decision::Run;
use crate::input::Input;
use crate::output::{Part, Reported};
use crate::value::Value;

/// The leave to read the world for one run's end, once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verification {
    pub id: VerificationId,
    pub run: OperationId,
    pub reader: PrincipalId,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
    pub until: DbTime,
    /// An input came with it.
    pub used: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadRefused {
    /// It has not started, or its end is proven.
    NotAtWork,
    OwnRun,
    Unsettled {
        until: DbTime,
    },
}

/// Whether `reader` may begin a reading of the run now.
pub fn may_read(
    rules: &impl Rules,
    run: &Run,
    reader: PrincipalId,
    now: DbTime,
) -> Result<(), ReadRefused> {
    let started = run.started_at.filter(|_| run.is_at_work());
    let started = started.ok_or(ReadRefused::NotAtWork)?;
    if !rules.holds(Rule::ReaderIsAnother, reader != run.runner) {
        return Err(ReadRefused::OwnRun);
    }
    let until = started + Span::seconds(run.terms.finality.settle_timeout);
    let settled = rules.holds(Rule::ReadSettles, now >= until);
    settled
        .then_some(())
        .ok_or(ReadRefused::Unsettled { until })
}

impl Verification {
    /// Whether a reader that looks for work should take another one: not while this one could
    /// still be posted, unless the runner has reported its end since.
    pub fn is_spent(&self, run: &Run, now: DbTime) -> bool {
        now > self.until || run.ended_at.is_some_and(|ended| ended > self.at)
    }

    /// Whether an input may come with it; if not, the rule that refuses it.
    pub fn admits(&self, rules: &impl Rules, run: &Run, input: &Input) -> Result<(), &'static str> {
        let timely = input.received_at <= self.until && input.epoch == self.epoch;
        let after = input.read_at >= self.at.as_seconds();
        let checks = [
            (input.sender == self.reader, "read-of-another-identity"),
            (
                input.producer == run.terms.finality.producer,
                "read-of-another-producer",
            ),
            (rules.holds(Rule::ReadOnce, !self.used), "read-used"),
            (rules.holds(Rule::ReadInTime, timely), "read-late"),
            (rules.holds(Rule::ReadInTime, after), "read-before-taken"),
        ];
        let failed = checks.into_iter().find(|(holds, _)| !holds);
        failed.map_or(Ok(()), |(_, rule)| Err(rule))
    }
}

/// That a run has ended. Only [`judge`] makes one, so equal values cannot end a run:
///
/// ```compile_fail,E0451
/// // covers-part: OBS-FIN-1 (only a verification ends a run: nothing else makes its proof)
/// use bronzeward_observed::finality::Proof;
/// use bronzeward_words::observed::Outcome;
///
/// fn equal_values(read_at: i64) -> Proof {
///     Proof { outcome: Outcome::Converged, read_at }
/// }
/// ```
///
/// ```
/// use bronzeward_observed::finality::Proof;
/// use bronzeward_words::observed::Outcome;
///
/// fn equal_values(proof: &Proof) -> bool {
///     proof.outcome() == Outcome::Converged
/// }
/// ```
#[derive(Debug)]
pub struct Proof {
    outcome: Outcome,
    read_at: i64,
}

impl Proof {
    pub const fn outcome(&self) -> Outcome {
        self.outcome
    }

    pub const fn read_at(&self) -> i64 {
        self.read_at
    }
}

/// What the input of a verification shows of its run: the end, or what it does not state. `part`
/// is what it gave for the collection of the run's finality.
pub fn judge(
    rules: &impl Rules,
    run: &Run,
    input: &Input,
    part: Option<&Part>,
) -> Result<Proof, Vec<Statement>> {
    let terms = &run.terms;
    let complete = input.collections.get(&terms.finality.collection) == Some(&Coverage::Complete);
    let rows = part
        .and_then(|part| part.as_ref().ok())
        .filter(|_| complete);
    let row = rows.and_then(|rows| rows.get(&terms.key));
    let row = row.ok_or_else(|| Statement::ALL.to_vec())?;
    let stated = |statement: Statement| match statement {
        Statement::State => terms.comparisons.iter().all(|one| is_stated(one, row)),
        _ => {
            let terminal = row.values.get("terminal").and_then(Value::json);
            terminal.and_then(|all| all.get(statement.as_str())) == Some(&Json::Bool(true))
        }
    };
    let missing: Vec<Statement> = Statement::ALL
        .into_iter()
        .filter(|statement| !rules.holds(Rule::EveryEndStated, stated(*statement)))
        .collect();
    if !missing.is_empty() {
        return Err(missing);
    }
    let agrees = |one: &Comparison| {
        let now = row.values.get(&one.observed_property);
        now.is_some_and(|now| equal(rules, &one.desired, now) == Ok(true))
    };
    Ok(Proof {
        outcome: match terms.comparisons.iter().all(agrees) {
            true => Outcome::Converged,
            false => Outcome::Diverged,
        },
        // A reader's clock that is ahead must not keep later rows from counting.
        read_at: input.read_at.min(input.received_at.as_seconds()),
    })
}

/// The type of a compared value is the one that either side had when the run was approved.
fn is_stated(comparison: &Comparison, row: &Reported) -> bool {
    let known = [&comparison.observed, &comparison.desired].map(Value::kind);
    let now = row.values.get(&comparison.observed_property);
    now.is_some_and(|now| known == [ValueKind::Missing; 2] || known.contains(&now.kind()))
}
