//! Inputs and rows: what was acknowledged is stored once, and a usable row is what the outside
//! held when it was read.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_observed::collection::{Collection, Place};
use bronzeward_observed::input::Input;
use bronzeward_observed::modules::Recipe;
use bronzeward_observed::value::Value;
use bronzeward_words::observed::{Coverage, FailureCode, Normalization, ValueKind};
use serde_json::Value as Json;

use super::evidence::{current, rows};
use super::{ensure, is_named};
use crate::change::{Change, Changed};
use crate::judges::case::{Case, SEEN};
use crate::judges::{Verdict, violation};
use crate::ports::Outside;
use crate::ports::cloud::{Report, SECRETS};
use crate::ports::normaliser::stamp;
use crate::store::observed::KeptInput;

const AS_READ: &str = "a usable row is what the outside held when it was read";

#[derive(Clone, Debug, Default)]
pub struct Rows {
    /// Submission, time and sequence of every input, whether a restore has erased it or not.
    stored: BTreeSet<(String, i64, i64)>,
    /// Submission and time of those that were stored since the last restore.
    taken: BTreeSet<(String, i64)>,
}

impl Rows {
    pub fn restored(&mut self) {
        self.taken.clear();
    }

    pub fn acknowledged(&self, report: &Report, sequence: i64) -> Verdict {
        let input = (report.submission.clone(), report.read_at, sequence);
        let stored = self.stored.contains(&input);
        ensure(stored, "what is acknowledged is stored", &report.submission)
    }

    pub fn look(&mut self, case: &Case<'_>, outside: &Outside) -> Verdict {
        for change in case.changes {
            match change {
                Change::Input(changed) => self.input(case, changed)?,
                Change::Collection(changed) => collection(case, changed, outside)?,
                Change::Modules(_) => {
                    let mut all = case.tables.observed.collections.values(SEEN);
                    all.try_for_each(|of| under_its_recipe(case, of))?;
                }
                Change::Resource(_) => {
                    let recorded = |other: &Change| matches!(other, Change::Collection(_));
                    ensure(case.changes.iter().any(recorded), AS_READ, "of no input")?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn input(&mut self, case: &Case<'_>, changed: &Changed<KeptInput>) -> Verdict {
        const KEPT: &str = "an input that waits is kept";
        let Some(KeptInput { input, body }) = changed.after.as_deref() else {
            return violation(KEPT, "a receipt is gone");
        };
        let id = &input.submission_id;
        ensure(body.is_some() || !waits(input), KEPT, id)?;
        let before = changed.before.as_ref().map(|of| &of.input);
        if let Some(before) = before.filter(|before| before.sequence == input.sequence) {
            let end = |of: &Input| (of.normalization, of.ended_at);
            let once = waits(before) || end(before) == end(input);
            return ensure(once, "an input is recorded once", id);
        }
        ensure(!before.is_some_and(waits), KEPT, id)?;
        let producer = current(case.tables).and_then(|all| all.producers.get(&input.producer));
        let senders = producer.and_then(|producer| producer.senders.as_ref());
        let heard = senders.is_none_or(|named| is_named(case.tables, input.sender, named));
        ensure(heard, "only a named sender is heard", id)?;
        let read = (id.clone(), input.read_at);
        self.stored
            .insert((id.clone(), input.read_at, input.sequence));
        ensure(self.taken.insert(read), "a submission is taken once", id)
    }
}

fn waits(input: &Input) -> bool {
    input.normalization == Normalization::Pending
}

fn under_its_recipe(case: &Case<'_>, of: &Collection) -> Verdict {
    let producer = current(case.tables).and_then(|all| all.producers.get(&of.producer));
    let good = match &of.recipe {
        Some(recipe) => producer.is_some_and(|producer| producer.recipe_hash == *recipe),
        None => of.floor >= of.latest,
    };
    ensure(good, "no row of another recipe is usable", &of.name)
}

fn collection(case: &Case<'_>, changed: &Changed<Collection>, outside: &Outside) -> Verdict {
    let Some(after) = changed.after.as_deref() else {
        return violation(AS_READ, "a collection is gone");
    };
    let before = changed.before.as_deref().cloned().unwrap_or_default();
    under_its_recipe(case, after)?;
    ensure(
        after.floor >= before.floor,
        "what is unusable stays so",
        &after.name,
    )?;
    let mut written = Vec::new();
    let mut recorded = None;
    for change in case.changes {
        match change {
            Change::Resource(Changed {
                after: Some(row), ..
            }) if row.collection == after.name => {
                written.push(row.row.key.as_str());
            }
            Change::Input(Changed {
                before: Some(was),
                after: Some(is),
            }) if waits(&was.input) && !waits(&is.input) => {
                recorded = Some(&is.input).filter(|input| input.producer == after.producer);
            }
            _ => {}
        }
    }
    let read = |of: &Collection| (of.latest, of.complete.clone(), of.failure);
    if written.is_empty() && read(&before) == read(after) {
        return Ok(());
    }
    let Some(input) = recorded else {
        return violation(AS_READ, format!("{} changes without an input", after.name));
    };
    let (id, read_at, sequence) = (&input.submission_id, input.read_at, input.sequence);
    let place = Some(Place { read_at, sequence });
    let newer = place > before.latest && place == after.latest;
    ensure(newer, "nothing newer is replaced", id)?;
    if after.recipe.is_none() {
        // It was read under a recipe that has been replaced since, and nothing of it is usable.
        return Ok(());
    }
    let report = outside.cloud.reports.get(&(id.clone(), read_at));
    let (Some(report), Some(under)) = (report, current(case.tables)) else {
        return violation(AS_READ, format!("nobody read {id}"));
    };
    let given = given(report, &under.producers[&input.producer].recipe);
    if let Some(failure) = after.failure {
        // The evaluator died at it, or a restore took the key of its body.
        let lost = matches!(failure, FailureCode::Overran | FailureCode::Result);
        let sound = given.is_some() && !lost;
        ensure(!sound, "a sound report is recorded", id)?;
        let void = after.floor == place && after.authority_epoch > before.authority_epoch;
        return ensure(void, "nothing from before a failure is usable", id);
    }
    let (build, since) = outside.evaluator;
    let fits = under.evaluator == stamp(build) || since >= Some(input.received_at);
    ensure(
        fits,
        "a recipe is evaluated by the build that checked it",
        id,
    )?;
    let Some(given) = given else {
        return violation("a broken report gives no rows", id);
    };
    let there = rows(case.tables, after).map(|it| (it.row.key.as_str(), &it.row));
    let there: BTreeMap<_, _> = there.collect();
    for (key, row) in &given {
        let same = there.get(key).is_some_and(|kept| {
            kept.name.as_deref() == row["name"].as_str() && shows(&kept.values, &row["values"])
        });
        ensure(same, AS_READ, key)?;
    }
    let whole = after.complete.as_ref().map(|read| read.place) == place;
    ensure(
        whole == (report.coverage == Coverage::Complete),
        AS_READ,
        id,
    )?;
    let reported = |key: &&str| given.contains_key(key);
    match whole {
        true => ensure(
            there.keys().all(reported),
            "what a whole list lacks is gone",
            id,
        ),
        false => ensure(
            written.iter().all(reported),
            "a part leaves the rest as it is",
            id,
        ),
    }
}

/// The rows that a recipe makes of a report, by their keys; none of a broken one.
fn given<'r>(report: &'r Report, recipe: &Recipe) -> Option<BTreeMap<&'r str, &'r Json>> {
    let members: Json = serde_json::from_str(&recipe.normaliser).ok()?;
    let listed = report.payload[members[report.collection].as_str()?].as_array()?;
    let types = recipe.types.get(report.collection);
    let whole = types.is_some_and(|types| types.get("size") == Some(&ValueKind::Integer));
    let mut rows = BTreeMap::new();
    for row in listed {
        let mistyped = whole && !row["values"]["size"].is_i64();
        if rows.insert(row["key"].as_str()?, row).is_some() || mistyped {
            return None;
        }
    }
    Some(rows)
}

fn shows(kept: &BTreeMap<String, Value>, read: &Json) -> bool {
    let same = |(name, value): (&String, &Value)| match value {
        Value::Present(value) => read.get(name) == Some(value),
        Value::Withheld => read[name] == SECRETS[1],
        Value::Missing => false,
    };
    read.as_object()
        .is_some_and(|read| read.len() == kept.len())
        && kept.iter().all(same)
}
