//! Ingestion's decision: from an unresolved text to a sanitized one and the values to create.
//!
//! The engine stores the values, and only then the sanitized text.

pub mod again;
pub mod authoring;
mod canonical;
mod checks;
mod comments;
mod found;
pub mod guard;
mod job;
pub mod looks;
mod memory;
mod substitute;
mod targets;
pub mod telling;
mod unmarked;

use crate::ingest::guard::{Extracted, Hit};
use crate::redact::paths;
use crate::refusal::{Refusal, Site, Stage};
use crate::renderer::SourceRole;
use crate::renderer::{Dialogue, Pause, Rejected, Request};
use crate::secret::forms::Forms;
use crate::secret::reference::{Declaration, Declarations, Name};
use crate::secret::sanitized::{Canonical, Sanitized};
use crate::secret::taken::Taken;
use crate::secret::{Plaintext, Value};
use crate::text::path::Path;
use crate::text::source;
use crate::text::source::Parsed;
use bronzeward_words::rules::{Rule, Rules};

pub use job::Job;
use targets::{Marked, Target};

/// What is ingested, and by which rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// A machine's configuration, at import or drift adoption.
    Base,
    /// A fragment, at a draft update.
    Fragment,
    /// Further marks on a staged change: refusals name marks by position, and
    /// nothing but the marked nodes may change.
    Review(SourceRole),
}

impl Purpose {
    fn role(self) -> SourceRole {
        match self {
            Purpose::Base => SourceRole::Base,
            Purpose::Fragment => SourceRole::Fragment,
            Purpose::Review(role) => role,
        }
    }

    fn is_review(self) -> bool {
        matches!(self, Purpose::Review(_))
    }
}

/// One ingestion's input.
pub struct Input {
    pub purpose: Purpose,
    pub text: Plaintext,
    /// The references the text already carries, and its embedded documents.
    pub declarations: Declarations,
    pub marks: Vec<Path>,
    /// Places that somebody says hold no secret. They open no field of the schema.
    pub not_secret: Vec<Path>,
    pub before: Before,
}

/// Where references stood before this input.
#[derive(Default)]
pub struct Before {
    /// The text that this one follows, as it is kept.
    pub source: Option<(Plaintext, Declarations)>,
    /// Places of the machine's configuration, with the names that stand there.
    pub places: Vec<(Path, Name)>,
    /// Of a text under review: the machinery's own encoding of it.
    pub encoding: Option<Canonical>,
}

/// A value to create at a path of its own, create-only, before anything is persisted.
pub struct Generation {
    pub name: Name,
    pub value: Value,
}

/// The end of an ingestion's decision.
pub struct Extraction {
    pub sanitized: Sanitized,
    pub generations: Vec<Generation>,
    /// What was taken, by place.
    pub taken: Vec<Taken>,
    /// Every value that was taken, known ones too.
    pub values: Vec<Value>,
}

/// A review's refusal names no path: a staged path can spell a value this run no longer holds.
fn positionless(input: &Input, pause: Pause) -> Pause {
    match pause {
        Pause::Refuse(mut refusal) if input.purpose.is_review() => {
            for site in &mut refusal.sites {
                site.path = None;
            }
            Pause::Refuse(refusal)
        }
        other => other,
    }
}

/// A site by its path, or in a review by the mark's position alone.
fn site<R: Rules>(
    rules: R,
    input: &Input,
    path: Option<&Path>,
    mark: Option<usize>,
    forms: &Forms,
) -> Site {
    let review = input.purpose.is_review();
    Site {
        origin: None,
        path: path
            .filter(|_| !review)
            .map(|path| paths::shown(rules, path, forms)),
        mark,
        line: 0,
    }
}

/// The machinery's own list of secret fields, as paths of the parsed stream.
fn schema_fields(
    dialogue: &mut Dialogue<'_>,
    input: &Input,
    parsed: &Parsed,
) -> Result<Vec<(usize, Vec<String>)>, Pause> {
    let request = Request::SecretFields {
        role: input.purpose.role(),
        text: input.text.clone(),
    };
    let mut answers = dialogue.ask(vec![request])?;
    let answer = answers.pop().ok_or(Pause::Misanswered)?;
    match answer.secret_fields()? {
        Ok(fields) => Ok(fields
            .into_iter()
            .map(|field| (field.document, field.tokens))
            .collect()),
        Err(mut rejected) => {
            // Paths do not count empty documents, the machinery does.
            let position = |at: usize| parsed.positions.iter().position(|kept| *kept == at);
            rejected.document = rejected.document.and_then(position);
            Err(positionless(
                input,
                source::unread(None, &rejected, None).into(),
            ))
        }
    }
}

/// Each mark with the node it names.
fn addressed<R: Rules>(rules: R, input: &Input, parsed: &Parsed) -> Result<Vec<Marked>, Refusal> {
    let mut marks = Vec::new();
    let mut sites = Vec::new();
    for (position, path) in input.marks.iter().enumerate() {
        let spot = parsed.find(path);
        if !rules.holds(Rule::MarkAddressed, spot.is_some()) {
            sites.push(site(
                rules,
                input,
                Some(path),
                Some(position),
                &Forms::default(),
            ));
        }
        marks.extend(spot.map(|spot| Marked {
            spot,
            position,
            path: path.clone(),
        }));
    }
    if sites.is_empty() {
        return Ok(marks);
    }
    Err(Refusal::new(Stage::Ingestion, "mark-unaddressed", sites))
}

/// The declarations of the candidate: the carried ones, one per extracted value, and the
/// embedded documents that still stand.
fn declared(parsed: &Parsed, carried: &Declarations, named: &[(Name, Target)]) -> Declarations {
    let mut declared = carried.clone();
    for (name, target) in named {
        let declaration = Declaration {
            kind: target.value.kind(),
            version: target.version,
            encoding: None,
        };
        declared.references.insert(name.clone(), declaration);
    }
    declared.embedded.retain(|path, _| {
        let holder = parsed.find(path);
        !named
            .iter()
            .any(|(_, target)| holder.as_ref().is_some_and(|holder| target.covers(holder)))
    });
    declared
}

fn check(
    dialogue: &mut Dialogue<'_>,
    role: SourceRole,
    text: &Plaintext,
) -> Result<Result<(), Rejected>, Pause> {
    let request = Request::Check {
        role,
        text: text.clone(),
    };
    let mut answers = dialogue.ask(vec![request])?;
    answers.pop().ok_or(Pause::Misanswered)?.accepted()
}

fn extracted(named: &[(Name, Target)]) -> Vec<Extracted<'_>> {
    let values = named.iter().map(|(name, target)| Extracted {
        name,
        value: &target.value,
        mark: target.mark,
    });
    values.collect()
}

fn guarded<R: Rules>(
    rules: R,
    input: &Input,
    candidate: &Parsed,
    named: &[(Name, Target)],
    forms: &Forms,
) -> Result<(), Refusal> {
    let extracted = extracted(named);
    let findings = guard::search(rules, candidate, &extracted);
    let refuse = |rule: &'static str, hits: &[Hit]| {
        let mut sites: Vec<Site> = hits
            .iter()
            .map(|hit| {
                let mark = hit.mark.filter(|_| input.purpose.is_review());
                site(rules, input, Some(&hit.path), mark, forms)
            })
            .collect();
        sites.sort();
        sites.dedup();
        let mut refusal = Refusal::new(Stage::Ingestion, rule, sites);
        if !input.purpose.is_review() {
            let of = hits.iter().map(|hit| &named[hit.of].1.path);
            refusal.copies = of.map(|path| paths::shown(rules, path, forms)).collect();
            refusal.copies.sort();
            refusal.copies.dedup();
        }
        refusal
    };
    if !findings.guard_value.is_empty() {
        return Err(refuse("guard-value", &findings.guard_value));
    }
    if !findings.substring.is_empty() {
        return Err(refuse("substring", &findings.substring));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
