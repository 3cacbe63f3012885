//! The evaluator's stand-in: a normaliser is a JSON object that names, for each collection, the
//! member of the payload which holds its rows.

use std::collections::BTreeMap;

use bronzeward_engine::ports::normaliser::{
    Evaluated, Evaluation, Normaliser, NormaliserError, NormaliserFlaw,
};
use bronzeward_machineconfig::secret::Plaintext;
use serde_json::Value as Json;

use super::runtime::port;
use crate::faults::Fault;
use crate::sched::{Leaf, Wait};
use crate::sim::State;

/// The stamp of a build of the evaluator.
pub fn stamp(build: u32) -> String {
    format!("stand-in-{build}")
}

impl State {
    /// Every server has this build from now on.
    pub fn install_evaluator(&mut self, build: u32) {
        let now = self.sched.now();
        self.outside.evaluator = (build, Some(now));
        self.trace
            .say(now, format_args!("the evaluator is build {build}"));
    }
}

fn members(normaliser: &str) -> Option<BTreeMap<String, String>> {
    serde_json::from_str(normaliser).ok()
}

port!(
    /// Evaluates as the build that the world has at the time.
    SimNormaliser
);

impl SimNormaliser {
    /// One request to the evaluator's process; the stamp of the one that answers.
    async fn ask(&self, what: &'static str) -> Result<String, NormaliserError> {
        Leaf::new(&self.sim, Wait::Point).await;
        let mut state = self.sim.state();
        state.trace(self.process, what);
        let faults = [
            (Fault::EvaluatorMissing, NormaliserError::Unavailable),
            (Fault::EvaluatorBusy, NormaliserError::Busy),
            (Fault::EvaluatorOverran, NormaliserError::Overran),
        ];
        match faults.into_iter().find(|(fault, _)| state.strikes(*fault)) {
            Some((_, error)) => Err(error),
            None => Ok(stamp(state.outside.evaluator.0)),
        }
    }
}

impl Normaliser for SimNormaliser {
    async fn stamp(&self) -> Result<String, NormaliserError> {
        Ok(stamp(self.sim.state().outside.evaluator.0))
    }

    async fn check(&self, normaliser: &str) -> Result<Vec<NormaliserFlaw>, NormaliserError> {
        self.ask("checks a normaliser").await?;
        let flaw = members(normaliser).is_none();
        Ok(Vec::from_iter(
            flaw.then_some(NormaliserFlaw::Syntax { line: 1 }),
        ))
    }

    async fn normalise(&self, evaluation: &Evaluation) -> Result<Evaluated, NormaliserError> {
        let stamp = self.ask("normalises").await?;
        let payload: Json = serde_json::from_str(evaluation.payload.expose()).unwrap_or_default();
        let rows = |member: &str| Some(Plaintext::new(payload.get(member)?.to_string()));
        let collections = members(&evaluation.normaliser).map(|members| {
            let each = members.into_iter();
            each.map(|(name, member)| (name, rows(&member))).collect()
        });
        Ok(Evaluated { stamp, collections })
    }
}
