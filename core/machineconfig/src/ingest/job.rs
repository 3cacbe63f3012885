//! The steps of an ingestion's decision, in their order.

use std::collections::BTreeSet;

use bronzeward_words::rules::Rules;

use super::checks::{loads, well_formed};
use super::found::{named, places, unmarked};
use super::memory::Memory;
use super::targets::{self, Target};
use super::{Extraction, Generation, Input, Purpose};
use super::{addressed, declared, extracted, guarded, positionless, schema_fields};
use super::{canonical, comments, guard, substitute};
use crate::redact::paths;
use crate::renderer::{Answer, Decision, Dialogue, Once, Pause, Progress, Transcript};
use crate::secret::Plaintext;
use crate::secret::forms::Forms;
use crate::secret::reference::{Declarations, Name};
use crate::secret::sanitized::Sanitized;
use crate::secret::taken::Taken;
use crate::text::source::{self, Parsed};

/// An ingestion on its way.
pub struct Job<R: Rules> {
    rules: R,
    input: Input,
    transcript: Transcript,
    steps: Steps,
}

/// What the steps that have ended gave, in their order.
#[derive(Default)]
struct Steps {
    parsed: Once<Parsed>,
    found: Once<Found>,
    text: Once<Plaintext>,
    candidate: Once<Parsed>,
    guarded: Once<()>,
}

/// What is taken out of an input.
struct Found {
    named: Vec<(Name, Target)>,
    /// The names that are new.
    minted: BTreeSet<Name>,
    forms: Forms,
    /// The input without the comments that tell a secret.
    parsed: Parsed,
    /// The embedded documents that lost a comment.
    cleared: BTreeSet<usize>,
    declared: Declarations,
}

impl<R: Rules> Decision for Job<R> {
    type Output = Extraction;

    fn advance(&self) -> Progress<Self::Output> {
        self.run().into()
    }

    fn answer(&mut self, answers: Vec<Answer>) {
        self.transcript.answer(answers);
    }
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

    fn run(&self) -> Result<Extraction, Pause> {
        let (rules, input, steps) = (self.rules, &self.input, &self.steps);
        let mut dialogue = Dialogue::new(&self.transcript);
        let parsed = dialogue.once(&steps.parsed, |dialogue| {
            self.read(
                dialogue,
                &input.text,
                &input.declarations,
                &Forms::default(),
            )
        })?;
        let found = dialogue.once(&steps.found, |dialogue| self.find(dialogue, parsed))?;
        let (parsed, named) = (&found.parsed, &found.named);
        let text = dialogue.once(&steps.text, |dialogue| {
            substitute::write(dialogue, rules, input, parsed, named, &found.cleared)
        })?;
        let candidate = dialogue.once(&steps.candidate, |dialogue| {
            self.read(dialogue, text, &found.declared, &found.forms)
        })?;
        dialogue.once(&steps.guarded, |dialogue| {
            if input.purpose.is_review() {
                substitute::rewrites_nothing(rules, input, parsed, candidate, named)?;
            }
            loads(dialogue, rules, input, parsed, named, text)?;
            Ok(guarded(rules, input, candidate, named, &found.forms)?)
        })?;
        let canonical = match input.purpose {
            Purpose::Base => canonical::write(&mut dialogue, rules, input, parsed, named)?,
            Purpose::Review(_) => canonical::marked(&mut dialogue, rules, input, parsed, named)?,
            Purpose::Fragment => None,
        };
        let sanitized = Sanitized::new(text.expose().to_string(), found.declared.clone());
        Ok(self.extraction(sanitized.with_canonical(canonical), found))
    }

    /// A text that is well formed.
    fn read(
        &self,
        dialogue: &mut Dialogue<'_>,
        text: &Plaintext,
        declarations: &Declarations,
        forms: &Forms,
    ) -> Result<Parsed, Pause> {
        let parsed = source::read(dialogue, self.rules, None, text, &declarations.embedded)
            .map_err(|pause| positionless(&self.input, pause))?;
        well_formed(self.rules, &self.input, &parsed, declarations, forms)?;
        Ok(parsed)
    }

    fn find(&self, dialogue: &mut Dialogue<'_>, parsed: &Parsed) -> Result<Found, Pause> {
        let (rules, input) = (self.rules, &self.input);
        let schema = schema_fields(dialogue, input, parsed)?;
        let marks = addressed(rules, input, parsed)?;
        let mut found = targets::identify(rules, parsed, &schema, &marks)
            .map_err(|refused| refused.refusal(input))?;
        let places = places(dialogue, rules, input)?;
        let memory = match input.purpose.is_review() {
            true => Memory::default(),
            false => unmarked(dialogue, rules, input, parsed, &places, &mut found)?,
        };
        let found = targets::whole_mappings(rules, parsed, found)
            .map_err(|refused| refused.refusal(input))?;
        let (named, minted) = named(dialogue, rules, input, &memory, &places, found)?;
        let forms = Forms::of(named.iter().map(|(_, target)| &target.value));
        let mut parsed = parsed.clone();
        let mut cleared = BTreeSet::new();
        if !input.purpose.is_review() {
            let values = guard::copies(&extracted(&named));
            let copied = |text: &str| {
                let known = !memory.copied_in(text).is_empty();
                known || forms.any_in(text) || values(text)
            };
            cleared = comments::clear(rules, &mut parsed, &copied);
        }
        Ok(Found {
            declared: declared(&parsed, &input.declarations, &named),
            named,
            minted,
            forms,
            parsed,
            cleared,
        })
    }

    fn extraction(&self, sanitized: Sanitized, found: &Found) -> Extraction {
        let all = found.named.iter();
        let taken = all.clone().map(|(name, target)| Taken {
            path: match self.input.purpose.is_review() {
                true => paths::document(&target.path),
                false => paths::shown(self.rules, &target.path, &found.forms),
            },
            why: target.why,
            reference: name.clone(),
        });
        let new = all.clone().filter(|(name, _)| found.minted.contains(name));
        let generations = new.map(|(name, target)| Generation {
            name: name.clone(),
            value: target.value.clone(),
        });
        Extraction {
            sanitized,
            taken: taken.collect(),
            generations: generations.collect(),
            values: all.map(|(_, target)| target.value.clone()).collect(),
        }
    }
}
