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
mod trace;
mod verdicts;

use crate::changes::empty::EmptyMembers;
use crate::compose::resolve::{Pass, Pins, Resolution, origin};
use crate::ingest::authoring;
use crate::redact::message::View;
use crate::redact::paths;
use crate::refusal::{Refusal, Site, Stage};
use crate::renderer::SourceRole;
use crate::renderer::{
    Answer, Decision, Dialogue, Pause, Progress, Request, SecretField, Transcript, Verdict,
};
use crate::secret::Plaintext;
use crate::secret::forms::Forms;
use crate::secret::reference::Declarations;
use crate::text::source;
use crate::text::source::Parsed;
use bronzeward_words::Platform;
use bronzeward_words::canonical::Digest;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::ClusterId;
use bronzeward_words::rules::Rules;
use bronzeward_words::talos::MachineType;

use passes::{Composed, Passes};
pub use records::{Fate, Record, Report, Reproduction, Review};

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
}

impl<R: Rules> Job<R> {
    pub fn new(rules: R, input: Input) -> Job<R> {
        Job {
            rules,
            input,
            transcript: Transcript::default(),
        }
    }
}

impl<R: Rules> Decision for Job<R> {
    type Output = Output;

    fn advance(&self) -> Progress<Self::Output> {
        let mut report = Report::default();
        match run(self.rules, &self.input, &self.transcript, &mut report) {
            Err(Pause::Refuse(refusal)) => Progress::Done(Output {
                outcome: Err(*refusal),
                report,
            }),
            Ok(compiled) => Progress::Done(Output {
                outcome: Ok(compiled),
                report,
            }),
            Err(Pause::Ask(requests)) => Progress::Ask(requests),
            Err(Pause::Misanswered) => Progress::Misanswered,
        }
    }

    fn answer(&mut self, answers: Vec<Answer>) {
        self.transcript.answer(answers);
    }
}

/// What a run knows once every reference is resolved.
struct Known<'a, R> {
    rules: R,
    input: &'a Input,
    resolution: Resolution,
    forms: Forms,
    /// Of the import base.
    empty: EmptyMembers,
}

fn run<R: Rules>(
    rules: R,
    input: &Input,
    transcript: &Transcript,
    report: &mut Report,
) -> Result<Compiled, Pause> {
    let mut dialogue = Dialogue::new(transcript);
    let sources = read(&mut dialogue, rules, input)?;
    let known = resolved(rules, input, &sources)?;
    known.report_sources(report);
    known.distinct()?;
    let passes = passes::write(&mut dialogue, &known.resolution, &sources)?;
    let full = input.fragments.len();
    let composed = passes::compose(&mut dialogue, &passes, &known.wanted(&passes))?;
    known.compare_verdicts(&composed, &passes, report)?;
    report.compose = View::None;
    let Some(Ok((configuration, real))) = composed.get(&(Pass::Real, full)) else {
        return Err(Pause::Misanswered);
    };
    let (pairs, attribution) = known.attributed(&composed, &passes, report)?;
    let overrides = trace::overrides(&mut dialogue, &known, &passes, &composed, &attribution)
        .map_err(|pause| known.unfaithful_pause(pause))?;
    known.report_outcomes(report, &pairs, &attribution, &overrides);
    let kept = empty::kept(&mut dialogue, &known.empty, &real.stream)?;
    let configuration = kept.as_ref().unwrap_or(configuration);
    let judged = judge(&mut dialogue, &known, &passes, &composed, configuration)?;
    let schema = &judged.schema;
    (report.review, report.values) =
        review::render(&mut dialogue, &known, real, &pairs, &attribution, schema)?;
    known.check_output(real, &pairs, &attribution, &overrides)?;
    known.validated(&judged, report)?;
    Ok(Compiled {
        configuration: configuration.clone(),
        digest: ConfigDigest::of(configuration.expose().as_bytes()),
        kubernetes: known.kubernetes(&judged.real, &pairs, &attribution),
        machine_type: judged.real.machine_type.filter(|_| judged.real.complete),
    })
}

fn read<R: Rules>(
    dialogue: &mut Dialogue<'_>,
    rules: R,
    input: &Input,
) -> Result<Vec<(Parsed, Plaintext)>, Pause> {
    let all: Vec<&Source> = std::iter::once(&input.base)
        .chain(&input.fragments)
        .collect();
    let unread: Vec<_> = all
        .iter()
        .enumerate()
        .map(|(index, source)| {
            let embedded = source.declarations.embedded.clone();
            (Some(origin(index)), source.text.clone(), embedded)
        })
        .collect();
    let parsed = source::read_all(dialogue, rules, &unread)?;
    for (index, (parsed, source)) in parsed.iter().zip(&all).enumerate() {
        let role = match index {
            0 => SourceRole::Base,
            _ => SourceRole::Fragment,
        };
        let fault = authoring::text_fault(rules, parsed, role)
            .or_else(|| authoring::declaration_fault(rules, parsed, &source.declarations));
        if let Some(fault) = fault {
            let sites = fault
                .paths
                .iter()
                .map(|path| Site::path(Some(origin(index)), paths::unredacted(path)));
            return Err(Refusal::new(Stage::Authoring, fault.rule, sites.collect()).into());
        }
    }
    let texts = all.iter().map(|source| source.text.clone());
    Ok(parsed.into_iter().zip(texts).collect())
}

fn resolved<'a, R: Rules>(
    rules: R,
    input: &'a Input,
    sources: &[(Parsed, Plaintext)],
) -> Result<Known<'a, R>, Refusal> {
    let declarations = std::iter::once(&input.base).chain(&input.fragments);
    let declarations = declarations.map(|source| &source.declarations);
    let sources: Vec<(&Parsed, &Declarations)> = sources
        .iter()
        .map(|(parsed, _)| parsed)
        .zip(declarations)
        .collect();
    let pinned = input.pins.values();
    let opaque = pinned.clone().any(|pinned| pinned.value.is_none());
    let forms = Forms::of(pinned.filter_map(|pinned| pinned.value.as_ref()));
    let resolution =
        resolve::resolve(rules, input.cluster, &sources, &input.pins).map_err(|unresolved| {
            let path = match opaque || unresolved.opaque {
                true => paths::withheld(),
                false => paths::shown(rules, &unresolved.path, &forms),
            };
            unresolved.refusal(path)
        })?;
    Ok(Known {
        rules,
        input,
        resolution,
        forms,
        empty: EmptyMembers::of(&sources[0].0.stream),
    })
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
    passes: &Passes,
    composed: &Composed,
    configuration: &Plaintext,
) -> Result<Judged, Pause> {
    let full = known.input.fragments.len();
    let traced = match composed.get(&(Pass::Trace, full)) {
        Some(Ok((text, _))) if passes.traced() => text,
        _ => configuration,
    };
    let validate = |text: &Plaintext| Request::Validate {
        configuration: text.clone(),
        mode: known.input.mode,
    };
    let fields = Request::SecretFields {
        role: SourceRole::Base,
        text: configuration.clone(),
    };
    let answers = dialogue.ask(vec![validate(configuration), validate(traced), fields])?;
    let Ok([real, trace, fields]) = <[Answer; 3]>::try_from(answers) else {
        return Err(Pause::Misanswered);
    };
    let (real, trace, fields) = (real.verdict()?, trace.verdict()?, fields.secret_fields()?);
    match (real, trace, fields) {
        (Ok(real), Ok(trace), Ok(schema)) => Ok(Judged {
            real,
            trace,
            schema,
        }),
        // A configuration that the machinery composed and does not load again.
        _ => Err(Refusal::new(Stage::Validate, "load", Vec::new()).into()),
    }
}

#[cfg(test)]
mod tests;
