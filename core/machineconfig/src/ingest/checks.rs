//! What a text must be before anything is taken out of it: well formed, and loaded by Talos.

use std::collections::BTreeSet;

use bronzeward_words::SecretReason;
use bronzeward_words::rules::{Rule, Rules};

use super::targets::Target;
use super::{Input, authoring, check, site, substitute};
use crate::refusal::{Refusal, Site, Stage};
use crate::renderer::{Dialogue, Pause};
use crate::secret::Plaintext;
use crate::secret::forms::Forms;
use crate::secret::reference::{Declarations, Name};
use crate::text::source::Parsed;

pub(super) fn well_formed<R: Rules>(
    rules: R,
    input: &Input,
    parsed: &Parsed,
    declarations: &Declarations,
    forms: &Forms,
) -> Result<(), Refusal> {
    let role = input.purpose.role();
    let fault = authoring::text_fault(rules, parsed, role)
        .or_else(|| authoring::declaration_fault(rules, parsed, declarations));
    let Some(fault) = fault else {
        return Ok(());
    };
    let stage = match fault.parse {
        true => Stage::Ingestion,
        false => Stage::Authoring,
    };
    let sites = fault
        .paths
        .iter()
        .map(|path| site(rules, input, Some(path), None, forms));
    Err(Refusal::new(stage, fault.rule, sites.collect()))
}

/// The candidate must load with its references as nulls, or it could never be ingested
/// again. A review names the mark that stops it, found by bisection.
pub(super) fn loads<R: Rules>(
    dialogue: &mut Dialogue<'_>,
    rules: R,
    input: &Input,
    parsed: &Parsed,
    named: &[(Name, Target)],
    text: &Plaintext,
) -> Result<(), Pause> {
    let role = input.purpose.role();
    let loaded = check(dialogue, role, text)?;
    if rules.holds(Rule::LoadsAsNull, loaded.is_ok()) {
        return Ok(());
    }
    let mut sites: Vec<Site> = named
        .iter()
        .filter(|(_, target)| target.why != SecretReason::Schema)
        .map(|(_, target)| {
            site(
                rules,
                input,
                Some(&target.path),
                target.mark,
                &Forms::default(),
            )
        })
        .collect();
    if input.purpose.is_review() && sites.len() > 1 {
        // The shortest run of targets that does not load ends with a mark at fault.
        let (mut loads, mut fails) = (0, named.len());
        while fails - loads > 1 {
            let middle = loads + (fails - loads) / 2;
            let text = substitute::write(
                dialogue,
                rules,
                input,
                parsed,
                &named[..middle],
                &BTreeSet::new(),
            )?;
            match check(dialogue, role, &text)? {
                Ok(()) => loads = middle,
                Err(_) => fails = middle,
            }
        }
        let mark = named[fails - 1].1.mark;
        sites = vec![site(rules, input, None, mark, &Forms::default())];
    }
    Err(Refusal::new(Stage::Ingestion, "load-as-null", sites).into())
}
