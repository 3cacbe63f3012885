//! A plan's evidence: what a reviewer is shown before approving.
//!
//! Made outside the plan's transaction, because reading configurations is the renderer's; the
//! transaction then checks that Applied is still what the diff starts from.

mod members;

use std::collections::BTreeMap;

use bronzeward_core::problem::Problem;
use bronzeward_machineconfig::changes::effect;
use bronzeward_machineconfig::changes::effect::{Around, Effect};
use bronzeward_machineconfig::changes::empty::EmptyMembers;
use bronzeward_machineconfig::changes::reason::{Reason, TextId, reason};
use bronzeward_machineconfig::changes::values::{Equal, as_shown};
use bronzeward_machineconfig::changes::{Change, compare};
use bronzeward_machineconfig::redact::paired;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::text::document::anchors::Anchors;
use bronzeward_machineconfig::text::document::{Content, Node, Stream, lookup, walk};
use bronzeward_words::EmbeddedFormat;
use bronzeward_words::id::ReleaseId;
use bronzeward_words::rules::Rules;

use crate::plan::sides::{Before, Sides, SourceText};
use crate::ports::renderer::{RenderError, Renderer};
pub use members::{of_adoption, of_application, of_preview};

/// Why there is no evidence to show now; a retry may find it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoRenderer;

/// One changed leaf, where it comes from and what it does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Told {
    pub change: Change,
    pub source: Option<Reason>,
    pub effect: Effect,
}

/// The difference a plan makes, as a reviewer may see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    pub from: Option<ReleaseId>,
    /// None in a preview.
    pub to: Option<ReleaseId>,
    /// None where a side has no redacted form.
    pub shown: Option<Shown>,
    /// The file is written anew beside what changes.
    pub rewritten: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shown {
    pub unified: String,
    pub changes: Vec<Told>,
}

/// Compares the sides of a plan.
pub async fn difference<R: Rules, N: Renderer>(
    rules: R,
    renderer: &N,
    sides: &Sides,
) -> Result<Difference, NoRenderer> {
    let mut shown = match sides.equal {
        true => Some(Shown::default()),
        false => compared(rules, renderer, sides).await?,
    };
    if let Some(shown) = &mut shown {
        shown.changes.extend(emptied(renderer, sides).await?);
    }
    Ok(Difference {
        from: sides.applied.map(|(from, _)| from),
        to: sides.to,
        shown,
        rewritten: sides.rewritten.is_some(),
    })
}

/// What the machine's own file has empty, and Talos misses.
async fn emptied<N: Renderer>(renderer: &N, sides: &Sides) -> Result<Vec<Told>, NoRenderer> {
    let (Some(file), Some(output)) = (&sides.rewritten, &sides.output) else {
        return Ok(Vec::new());
    };
    if !file.document.contains("[]") && !file.document.contains("{}") {
        return Ok(Vec::new());
    }
    let file = parsed(renderer, &file.document).await?;
    let (Some(file), Some(after)) = (file, parsed(renderer, output).await?) else {
        return Ok(Vec::new());
    };
    let gone = effect::emptied(sides.contract, &file, &after).into_iter();
    let told = gone.map(|change| Told {
        change,
        source: None,
        effect: Effect::Reboot,
    });
    Ok(told.collect())
}

async fn compared<R: Rules, N: Renderer>(
    rules: R,
    renderer: &N,
    sides: &Sides,
) -> Result<Option<Shown>, NoRenderer> {
    let Some(output) = &sides.output else {
        return Ok(None);
    };
    let (before, loose) = match &sides.before {
        Before::Released(None) => return Ok(None),
        Before::Released(Some(text)) if text == output => return Ok(Some(Shown::default())),
        Before::Released(Some(text)) => (tree(renderer, text).await?, false),
        Before::Imported { text, loose } => (source(renderer, text).await?, *loose),
    };
    let (Some(mut before), Some(mut after)) = (before, tree(renderer, output).await?) else {
        return Ok(None);
    };
    // The encoding of an import lacks the empty members that the machine and the release have.
    if let Some(file) = &sides.rewritten
        && let Some(file) = parsed(renderer, &file.document).await?
    {
        let kept = EmptyMembers::of(&file).shared_with(&EmptyMembers::of(&after));
        before = kept.added_to(&before).unwrap_or(before);
    }
    let equal = Equal::among(&sides.references, &after);
    equal.settle(&mut before);
    let settled = equal.settle(&mut after);
    let around = Around::of(sides.contract, &before, &after);
    let before = paired::base_side(rules, &before, &after);
    let compared = compare(&before, &after, loose);
    if compared.changes.is_empty() {
        return Ok(Some(Shown::default()));
    }
    let texts = texts(renderer, sides, &equal).await?;
    let Some(before) = written(renderer, &compared.before).await? else {
        return Ok(None);
    };
    let after = match settled {
        true => written(renderer, &after).await?,
        false => Some(Plaintext::new(output.clone())),
    };
    let Some(after) = after else {
        return Ok(None);
    };
    let changes = compared.changes.into_iter().map(|change| Told {
        source: reason(&change, &sides.differing, &texts).cloned(),
        effect: around.effect(&change),
        change,
    });
    Ok(Some(Shown {
        changes: changes.collect(),
        unified: unified(sides, before.expose(), after.expose()),
    }))
}

fn unified(sides: &Sides, before: &str, after: &str) -> String {
    let from = match sides.applied {
        Some((from, _)) => from.to_string(),
        None => "imported".to_owned(),
    };
    let to = sides.to.map_or("preview".to_owned(), |to| to.to_string());
    similar::TextDiff::from_lines(before, after)
        .unified_diff()
        .context_radius(3)
        .header(&from, &to)
        .to_string()
}

/// The differing sources as they are shown. One that cannot be read tells no reason.
async fn texts<N: Renderer>(
    renderer: &N,
    sides: &Sides,
    equal: &Equal,
) -> Result<BTreeMap<TextId, Stream>, NoRenderer> {
    let mut texts = BTreeMap::new();
    for (id, text) in &sides.texts {
        if let Some(mut stream) = source(renderer, text).await? {
            equal.settle(&mut stream);
            texts.insert(*id, stream);
        }
    }
    Ok(texts)
}

/// What the renderer answers; none where it refuses.
fn answered<T>(answer: Result<T, RenderError>) -> Result<Option<T>, NoRenderer> {
    match answer {
        Ok(answer) => Ok(Some(answer)),
        Err(RenderError::Refused(_)) => Ok(None),
        Err(RenderError::Unavailable(_)) => Err(NoRenderer),
    }
}

async fn written<N: Renderer>(
    renderer: &N,
    side: &Stream,
) -> Result<Option<Plaintext>, NoRenderer> {
    answered(renderer.encode(side).await)
}

async fn parsed<N: Renderer>(renderer: &N, text: &str) -> Result<Option<Stream>, NoRenderer> {
    let stream = renderer.parse(&Plaintext::new(text.to_owned())).await;
    Ok(answered(stream)?.map(Stream::without_empty))
}

/// A redacted configuration as a tree; none where it does not parse free of aliases.
async fn tree<N: Renderer>(renderer: &N, text: &str) -> Result<Option<Stream>, NoRenderer> {
    let stream = parsed(renderer, text).await?;
    let aliased = |stream: &Stream| {
        let mut aliased = false;
        for root in &stream.documents {
            walk::every(root, &mut |visit| {
                aliased |= matches!(visit.node.content, Content::Alias(_));
            });
        }
        aliased
    };
    Ok(stream.filter(|stream| !aliased(stream)))
}

/// A sanitized source as a redacted configuration has it, embedded documents too.
async fn source<N: Renderer>(
    renderer: &N,
    text: &SourceText,
) -> Result<Option<Stream>, NoRenderer> {
    let Some(mut stream) = parsed(renderer, &text.document).await? else {
        return Ok(None);
    };
    for (path, format) in &text.declarations.embedded {
        let Some(root) = stream.documents.get_mut(path.document) else {
            continue;
        };
        let found = Anchors::of(root).ok().and_then(|anchors| {
            let (place, node) = lookup::find(root, &anchors, &path.tokens)?;
            Some((place, Plaintext::new(node.text()?.to_owned())))
        });
        let Some((place, held)) = found else {
            continue;
        };
        // Sanitized, both are kept as YAML.
        let inner = renderer.parse_embedded(EmbeddedFormat::Yaml, &held).await;
        let Some(mut inner) = answered(inner)? else {
            continue;
        };
        as_shown(&mut inner, &text.declarations);
        let format = match format {
            EmbeddedFormat::Yaml => EmbeddedFormat::Yaml,
            EmbeddedFormat::Json => EmbeddedFormat::Json,
        };
        let inner = renderer.encode_embedded(format, &inner).await;
        if let (Some(inner), Some(holder)) = (answered(inner)?, root.at_mut(&place)) {
            let style = holder.style;
            holder.replace(Node::string(inner.expose()));
            holder.style = style;
        }
    }
    for root in &mut stream.documents {
        as_shown(root, &text.declarations);
    }
    Ok(Some(stream))
}

/// A change that Talos takes in no mode: its plan is not made.
pub fn refused(difference: &Difference) -> Option<Problem> {
    let shown = difference.shown.as_ref()?;
    let mut refused = shown
        .changes
        .iter()
        .filter(|told| told.effect == Effect::Refused);
    let path = refused.next()?.change.shown();
    let problem = Problem::validation("refused-change").say("Talos takes this change in no mode.");
    Some(problem.naming("path", path.as_str()))
}
