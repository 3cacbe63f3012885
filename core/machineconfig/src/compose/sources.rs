//! A machine's sources: read, held to the rules of authoring, and every reference resolved.

use bronzeward_words::rules::Rules;

use super::resolve::{self, Resolution, origin};
use super::{Input, Source};
use crate::changes::empty::EmptyMembers;
use crate::ingest::authoring;
use crate::redact::paths;
use crate::refusal::{Refusal, Site, Stage};
use crate::renderer::{Dialogue, Pause, SourceRole};
use crate::secret::Plaintext;
use crate::text::document::{Comments, Content, Node};
use crate::text::source::{self, Parsed};

pub struct Sources {
    /// Each with its stored text, the import base first.
    pub parsed: Vec<(Parsed, Plaintext)>,
    pub resolution: Resolution,
    /// Of the import base.
    pub empty: EmptyMembers,
    /// Whether the import base has an alias, by which one reference may reach several leaves.
    pub aliased: bool,
}

impl Sources {
    pub fn read<R: Rules>(
        dialogue: &mut Dialogue<'_>,
        rules: R,
        input: &Input,
    ) -> Result<Sources, Pause> {
        let all: Vec<&Source> = std::iter::once(&input.base)
            .chain(&input.fragments)
            .collect();
        let mut parsed = well_formed(dialogue, rules, &all)?;
        let resolution = resolved(rules, input, &all, &parsed)?;
        let base = parsed.first_mut().ok_or(Pause::Misanswered)?;
        // Most of a generated configuration is comments, and the machinery writes none again. A
        // fragment keeps its own, so that the lines which a refusal names are its author's.
        base.stream.documents.iter_mut().for_each(uncomment);
        let embedded = base.embedded.iter().map(|embedded| &embedded.root);
        let aliased = base.stream.documents.iter().chain(embedded).any(has_alias);
        let empty = EmptyMembers::of(&base.stream);
        let texts = all.iter().map(|source| source.text.clone());
        Ok(Sources {
            parsed: parsed.into_iter().zip(texts).collect(),
            resolution,
            empty,
            aliased,
        })
    }
}

fn well_formed<R: Rules>(
    dialogue: &mut Dialogue<'_>,
    rules: R,
    all: &[&Source],
) -> Result<Vec<Parsed>, Pause> {
    let unread: Vec<_> = all
        .iter()
        .enumerate()
        .map(|(index, source)| {
            let embedded = source.declarations.embedded.clone();
            (Some(origin(index)), source.text.clone(), embedded)
        })
        .collect();
    let parsed = source::read_all(dialogue, rules, &unread)?;
    for (index, (parsed, source)) in parsed.iter().zip(all).enumerate() {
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
    Ok(parsed)
}

fn resolved<R: Rules>(
    rules: R,
    input: &Input,
    all: &[&Source],
    parsed: &[Parsed],
) -> Result<Resolution, Refusal> {
    let declarations = all.iter().map(|source| &source.declarations);
    let sources: Vec<_> = parsed.iter().zip(declarations).collect();
    resolve::resolve(rules, input.cluster, &sources, &input.pins).map_err(|unresolved| {
        let path = match input.pins.opaque() || unresolved.opaque {
            true => paths::withheld(),
            false => paths::shown(rules, &unresolved.path, input.pins.forms()),
        };
        unresolved.refusal(path)
    })
}

fn uncomment(node: &mut Node) {
    node.comments = Comments::default();
    let mut step = 0;
    while let Some(child) = node.child_mut(step) {
        uncomment(child);
        step += 1;
    }
}

fn has_alias(node: &Node) -> bool {
    matches!(node.content, Content::Alias(_))
        || (0..).map_while(|step| node.child(step)).any(has_alias)
}
