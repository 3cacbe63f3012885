//! Publication's decision over one machine: from pinned sources to the configuration that Talos's
//! machinery composed and accepted, and everything that may be shown of it.
//!
//! A refusal has a report too: what was composed by then, redacted.

mod empty;
mod known;
pub mod output_check;
mod passes;
pub mod provenance;
pub mod records;
mod report;
pub mod resolve;
mod review;
mod sources;
mod trace;
mod verdicts;

use crate::changes::empty::EmptyMembers;
use crate::compose::provenance::{Attribution, Pair};
use crate::compose::resolve::{Pass, Pins, Resolution};
use crate::redact::message::View;
use crate::refusal::{Refusal, Stage};
use crate::renderer::{
    Answer, Decision, Dialogue, Once, Pause, Progress, Request, SecretField, SourceRole,
    Transcript, Verdict,
};
use crate::secret::Plaintext;
use crate::secret::forms::Forms;
use crate::secret::reference::Declarations;
use bronzeward_words::Platform;
use bronzeward_words::canonical::Digest;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::ClusterId;
use bronzeward_words::rules::Rules;
use bronzeward_words::talos::MachineType;

use passes::{Composed, Passes};
pub use records::{Fate, Record, Report, Reproduction, Review};
use sources::Sources;

/// One source: the sanitized text as it is stored.
pub struct Source {
    pub text: Plaintext,
    /// SHA-256 of the stored text.
    pub digest: Digest,
    pub declarations: Declarations,
}

/// What one machine is compiled from. Fragments stand in composition order. A revision that is
/// selected twice stands there once, at its first position: otherwise it would be recorded as
/// overridden by itself.
pub struct Input {
    pub cluster: ClusterId,
    pub mode: Platform,
    pub base: Source,
    pub fragments: Vec<Source>,
    pub pins: Pins,
}

/// A configuration that Talos's machinery composed and accepted.
pub struct Compiled {
    pub configuration: Plaintext,
    pub digest: ConfigDigest,
    pub kubernetes: Kubernetes,
    /// None without a v1alpha1 document: then no node boots.
    pub machine_type: Option<MachineType>,
}

/// The Kubernetes version of a configuration: its kubelet image's tag, since that is the one
/// field which every machine's configuration has. A release covers machines of one supported
/// version and no other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kubernetes {
    Supported(String),
    /// Read, and outside the machinery's window.
    Outside,
    /// The tag is no plain release.
    Unreadable,
    /// A reference placed the image or a value stands in it: it cannot be recorded.
    Hidden,
}

/// The end of a compilation.
pub struct Output {
    pub outcome: Result<Compiled, Refusal>,
    pub report: Report,
}

/// A compilation on its way.
pub struct Job<R: Rules> {
    rules: R,
    input: Input,
    transcript: Transcript,
    steps: Steps,
}

/// What the steps that have ended gave, in their order.
#[derive(Default)]
struct Steps {
    sources: Once<Sources>,
    passes: Once<Passes>,
    composed: Once<Composed>,
    attributed: Once<(Vec<Pair>, Attribution)>,
    overrides: Once<trace::Overrides>,
    kept: Once<Option<Plaintext>>,
    judged: Once<Judged>,
    redacted: Once<Option<review::Redacted>>,
}

impl<R: Rules> Job<R> {
    pub fn new(rules: R, input: Input) -> Job<R> {
        Job {
            rules,
            input,
            transcript: Transcript::default(),
            steps: Steps::default(),
        }
    }

    fn known<'a>(&'a self, sources: &'a Sources) -> Known<'a, R> {
        Known {
            rules: self.rules,
            input: &self.input,
            resolution: &sources.resolution,
            forms: self.input.pins.forms(),
            empty: &sources.empty,
            aliased: sources.aliased,
        }
    }

    fn run(&self, report: &mut Report) -> Result<Compiled, Pause> {
        let (steps, mut dialogue) = (&self.steps, Dialogue::new(&self.transcript));
        let sources = dialogue.once(&steps.sources, |dialogue| {
            Sources::read(dialogue, self.rules, &self.input)
        })?;
        let known = self.known(sources);
        let passes = dialogue.once(&steps.passes, |dialogue| {
            known.distinct()?;
            passes::write(dialogue, known.resolution, &sources.parsed, self.input.mode)
        })?;
        let full = self.input.fragments.len();
        let composed = dialogue.once(&steps.composed, |dialogue| {
            passes::compose(dialogue, passes, &known.wanted(passes, full))
        })?;
        known.compare_verdicts(composed, passes, report)?;
        report.compose = View::None;
        let Some(Ok((configuration, real))) = composed.get(&(Pass::Real, full)) else {
            return Err(Pause::Misanswered);
        };
        let (pairs, attribution) = dialogue.once(&steps.attributed, |_| {
            Ok(known.attributed(composed, passes, report)?)
        })?;
        let overrides = dialogue.once(&steps.overrides, |dialogue| {
            let found = trace::overrides(dialogue, &known, passes, attribution);
            found.map_err(|stopped| known.unfaithful_pause(stopped))
        })?;
        let kept = dialogue.once(&steps.kept, |dialogue| {
            empty::kept(dialogue, known.empty, &real.stream)
        })?;
        let configuration = kept.as_ref().unwrap_or(configuration);
        let judged = dialogue.once(&steps.judged, |dialogue| {
            judge(dialogue, &known, composed, configuration)
        })?;
        let redacted = dialogue.once(&steps.redacted, |dialogue| {
            review::redacted(dialogue, &known, real, pairs, attribution, &judged.schema)
        })?;
        (report.review, report.values) = review::checked(&mut dialogue, &known, redacted.as_ref())?;
        known.check_output(real, pairs, attribution, overrides)?;
        known.validated(judged, report)?;
        Ok(Compiled {
            configuration: configuration.clone(),
            digest: ConfigDigest::of(configuration.expose().as_bytes()),
            kubernetes: known.kubernetes(&judged.real, pairs, attribution),
            machine_type: judged.real.machine_type.filter(|_| judged.real.complete),
        })
    }

    /// The records of the references, as far as the compilation came.
    fn report_references(&self, report: &mut Report) {
        let Some(sources) = self.steps.sources.get() else {
            return;
        };
        let known = self.known(sources);
        known.report_sources(report);
        let traced = self.steps.attributed.get().zip(self.steps.overrides.get());
        if let Some(((pairs, attribution), overrides)) = traced {
            known.report_outcomes(report, pairs, attribution, overrides);
        }
    }
}

impl<R: Rules> Decision for Job<R> {
    type Output = Output;

    fn advance(&self) -> Progress<Self::Output> {
        let mut report = Report::default();
        let outcome = match self.run(&mut report) {
            Ok(compiled) => Ok(compiled),
            Err(Pause::Refuse(refusal)) => Err(*refusal),
            Err(Pause::Ask(requests)) => return Progress::Ask(requests),
            Err(Pause::Misanswered) => return Progress::Misanswered,
        };
        self.report_references(&mut report);
        Progress::Done(Output { outcome, report })
    }

    fn answer(&mut self, answers: Vec<Answer>) {
        self.transcript.answer(answers);
    }
}

/// What a run knows once every reference is resolved.
struct Known<'a, R> {
    rules: R,
    input: &'a Input,
    resolution: &'a Resolution,
    forms: &'a Forms,
    /// Of the import base.
    empty: &'a EmptyMembers,
    /// Whether the import base has an alias.
    aliased: bool,
}

/// What the machinery says of the composed configuration.
struct Judged {
    real: Verdict,
    trace: Verdict,
    schema: Vec<SecretField>,
}

fn judge<R: Rules>(
    dialogue: &mut Dialogue<'_>,
    known: &Known<'_, R>,
    composed: &Composed,
    configuration: &Plaintext,
) -> Result<Judged, Pause> {
    // A configuration that the machinery composed and does not load again.
    let unloaded = |_| Refusal::new(Stage::Validate, "load", Vec::new());
    let validate = |text: &Plaintext| Request::Validate {
        configuration: text.clone(),
        mode: known.input.mode,
    };
    let fields = Request::SecretFields {
        role: SourceRole::Base,
        text: configuration.clone(),
    };
    let answers = dialogue.ask(vec![validate(configuration), fields])?;
    let Ok([real, fields]) = <[Answer; 2]>::try_from(answers) else {
        return Err(Pause::Misanswered);
    };
    let real = real.verdict()?.map_err(unloaded)?;
    let schema = fields.secret_fields()?.map_err(unloaded)?;
    // The traced verdict explains the words of the real one, which mostly has none.
    let said = !real.errors.is_empty() || !real.warnings.is_empty();
    let trace = match composed.get(&(Pass::Trace, known.input.fragments.len())) {
        Some(Ok((traced, _))) if said => {
            let answer = dialogue.ask(vec![validate(traced)])?.pop();
            let verdict = answer.ok_or(Pause::Misanswered)?.verdict()?;
            verdict.map_err(unloaded)?
        }
        _ => real.clone(),
    };
    Ok(Judged {
        real,
        trace,
        schema,
    })
}

#[cfg(test)]
mod tests;
