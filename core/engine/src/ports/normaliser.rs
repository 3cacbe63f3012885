//! The evaluator of normalisers: Jsonnet in a confined process.

use std::collections::BTreeMap;
use std::future::Future;

use bronzeward_machineconfig::secret::Plaintext;

/// Why the evaluator gave no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NormaliserError {
    /// This platform cannot confine it, so nothing is evaluated.
    Unconfined,
    /// Its program is missing, does not start or is not understood.
    Unavailable,
    /// The wall time ran out with CPU time left: the machine is busy.
    Busy,
    /// It passed its CPU time or its memory, or died, and was replaced.
    Overran,
}

/// What is wrong with the text of a normaliser.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NormaliserFlaw {
    Syntax {
        line: u32,
    },
    /// `import`, `importstr` or `importbin`.
    Import {
        line: u32,
    },
}

/// One input under one recipe. All but the normaliser are JSON.
pub struct Evaluation {
    pub normaliser: String,
    pub payload: Plaintext,
    pub params: String,
    pub lookups: String,
    pub context: String,
}

pub struct Evaluated {
    /// Of the process that answered.
    pub stamp: String,
    /// Each member of the result as JSON, or none for one whose evaluation failed. None where the
    /// result is no object or is too large.
    pub collections: Option<BTreeMap<String, Option<Plaintext>>>,
}

/// No text of the evaluator's comes out, since its errors quote values.
pub trait Normaliser: Send + Sync + 'static {
    /// Which recipes it fits. Every read of a view asks, so it is answered from memory, also
    /// while an evaluation runs.
    fn stamp(&self) -> impl Future<Output = Result<String, NormaliserError>> + Send;

    fn check(
        &self,
        normaliser: &str,
    ) -> impl Future<Output = Result<Vec<NormaliserFlaw>, NormaliserError>> + Send;

    fn normalise(
        &self,
        evaluation: &Evaluation,
    ) -> impl Future<Output = Result<Evaluated, NormaliserError>> + Send;
}
