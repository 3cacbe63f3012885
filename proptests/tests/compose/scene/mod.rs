//! A composed cell beside what its case says of leaves, records and what is shown.

mod records;

use std::collections::BTreeMap;

use bronzeward_machineconfig::compose::Output;
use bronzeward_machineconfig::compose::Review;
use bronzeward_machineconfig::redact::{PAIRED, paired, paths};
use bronzeward_machineconfig::secret::forms::Forms;
use bronzeward_machineconfig::secret::{Plaintext, Value};
use bronzeward_machineconfig::text::document::anchors::Anchors;
use bronzeward_machineconfig::text::document::{Node, Place, Stream, lookup, walk};
use bronzeward_machineconfig::text::path::{Inner, Path};
use bronzeward_words::rules::Enforced;

use super::bench::Bench;
use super::case::Case;
use super::cell::{Compiled, Failures};
use super::oracle::Oracle;

/// What a case is compared on once it is composed.
pub struct Scene<'a> {
    case: &'a Case,
    /// The composition the machinery gives, parsed.
    composed: Option<Stream>,
    base: Stream,
    base_text: String,
    forms: Forms,
    values: Vec<Value>,
    secrets: Vec<Value>,
}

impl<'a> Scene<'a> {
    pub async fn new(
        bench: &Bench,
        case: &'a Case,
        base: &Plaintext,
        compiled: &Compiled,
        composed: Option<&Plaintext>,
    ) -> Scene<'a> {
        let values: Vec<Value> = case.provider.values().cloned().collect();
        let ingested = compiled.base.iter().chain(&compiled.fragments);
        let secrets: Vec<Value> = ingested
            .flat_map(|one| one.values.values().cloned())
            .collect();
        let composed = match composed {
            Some(text) => Some(bench.parse(text.expose()).await),
            None => None,
        };
        let pinned = case.fragments.iter().flat_map(|fragment| {
            let declared = fragment.declarations.references.iter();
            declared.map(|(name, one)| (name.as_str().to_string(), one.version))
        });
        let pinned: Vec<&Value> = pinned.filter_map(|key| case.provider.get(&key)).collect();
        Scene {
            case,
            composed,
            base: bench.parse(base.expose()).await,
            base_text: base.expose().to_string(),
            forms: Forms::of(pinned.into_iter().chain(&secrets)),
            values,
            secrets,
        }
    }

    /// A path of a case as a path of the composed stream: `Kind[name]` found.
    pub fn path(&self, text: &str) -> Option<Path> {
        if text.starts_with("doc[") {
            return Path::parse(text).ok();
        }
        let (kind, rest) = text.split_once('[')?;
        let (name, rest) = rest.split_once(']')?;
        let documents = &self.composed.as_ref()?.documents;
        let member = |root: &Node, key: &str| {
            let anchors = Anchors::of(root).ok()?;
            let (_, node) = lookup::find(root, &anchors, &[key.to_string()])?;
            node.text().map(str::to_string)
        };
        let index = documents.iter().position(|root| {
            member(root, "kind").as_deref() == Some(kind)
                && (name.is_empty() || member(root, "name").as_deref() == Some(name))
        })?;
        Path::parse(&format!("doc[{index}]{rest}")).ok()
    }

    /// A path as records show it.
    pub fn shown(&self, text: &str) -> String {
        match self.path(text) {
            Some(path) => paths::shown(Enforced, &path, &self.forms)
                .as_str()
                .to_string(),
            None => format!("no path: {text}"),
        }
    }

    fn own(&self, name: &str) -> bool {
        self.case.provider.keys().any(|(held, _)| held == name)
    }

    pub async fn redaction(&self, bench: &Bench, output: &Output, failures: &mut Failures) {
        let (Some(composed), Review::Shown(review)) = (&self.composed, &output.report.review)
        else {
            let wanted = self
                .case
                .expected()
                .get("redacted_leaves")
                .entries()
                .is_empty();
            failures.check(wanted, "review", "nothing is shown");
            return;
        };
        let review = bench.parse(review).await;
        let mut covered: BTreeMap<String, String> = BTreeMap::new();
        for (text, token) in self.case.expected().get("redacted_leaves").entries() {
            let Some(path) = self.path(&text) else {
                failures.check(false, &text, "names no document of the composition");
                continue;
            };
            // A key may be hidden, so the leaf is found by its place.
            let place = composed
                .documents
                .get(path.document)
                .and_then(|root| place_of(root, &path.tokens));
            let shown = match &place {
                Some(place) => {
                    leaf_at(bench, &review, path.document, place, path.inner.as_ref()).await
                }
                None => None,
            };
            failures.equal(&text, shown, token.text().map(str::to_string));
            covered.insert(path.holder().written(), token.string());
            if place.is_some() {
                self.paired(bench, &review, &path, failures).await;
            }
        }
        if self.case.expected().get("redacted_leaves").0.is_none() {
            return;
        }
        for (document, root) in review.documents.iter().enumerate() {
            for leaf in walk::leaves(root).into_iter().flatten() {
                let text = leaf.node.text().unwrap_or_default();
                let own = self
                    .case
                    .provider
                    .keys()
                    .any(|(name, _)| text.contains(&format!("redacted:{name}@")));
                let real = composed
                    .documents
                    .get(document)
                    .and_then(|root| path_at(root, &leaf.place));
                let path = real.map(|tokens| Path::new(document, tokens).written());
                let path = path.unwrap_or_default();
                let known = !own || covered.contains_key(&path);
                failures.check(known, &path, "is hidden and the case does not expect it");
            }
        }
    }

    /// The base side of a diff against this output.
    async fn paired(&self, bench: &Bench, review: &Stream, path: &Path, failures: &mut Failures) {
        let expected = self.case.expected().get("paired_base_leaf");
        let literal = match self.base.documents.get(path.document) {
            Some(root) => place_of(root, &path.tokens),
            None => None,
        };
        if expected.is("false") {
            failures.check(
                literal.is_none(),
                "paired_base_leaf",
                "the base has a leaf there",
            );
            return;
        }
        let Some(literal) = literal.filter(|_| expected.is("true")) else {
            failures.check(
                !expected.is("true"),
                "paired_base_leaf",
                "the base has no leaf there",
            );
            return;
        };
        let side = paired::base_side(Enforced, &self.base, review);
        let shown = leaf_at(bench, &side, path.document, &literal, None).await;
        failures.equal("paired_base_leaf", shown.as_deref(), Some(PAIRED));
    }

    /// Nothing that is shown holds a form of a value.
    pub async fn leaks(&self, bench: &Bench, compiled: &Compiled, failures: &mut Failures) {
        let placed = self.placed();
        let mut open = vec![self.base_text.as_str()];
        open.extend(self.case.fragments.iter().map(|one| one.document.as_str()));
        let oracle = Oracle::new(self.values.iter().chain(&self.secrets), &placed, &open);
        for (surface, text) in surfaces(compiled) {
            let found = oracle.leaks(&text);
            failures.check(
                found.is_empty(),
                surface,
                format!("shows a value ({found:?})"),
            );
        }
        if let Some(Review::Shown(review)) = compiled.output.as_ref().map(|one| &one.report.review)
        {
            let side = paired::base_side(Enforced, &self.base, &bench.parse(review).await);
            for (text, _) in self.case.expected().get("redacted_leaves").entries() {
                let Some(path) = self.path(&text) else {
                    continue;
                };
                let leaf = self.leaf(bench, &side, &path.holder()).await;
                let hidden = leaf.is_none_or(|leaf| oracle.leaks(&leaf).is_empty());
                failures.check(hidden, &text, "the base side of a diff shows a value");
            }
        }
        if let Some(form) = oracle.first_form() {
            let planted = format!("a: 1\nb: {form}\n");
            failures.check(
                !oracle.leaks(&planted).is_empty(),
                "oracle",
                "misses a planted value",
            );
        }
    }

    fn placed(&self) -> Vec<String> {
        let leaves = self.case.expected().get("redacted_leaves").entries();
        let paths = leaves.iter().filter_map(|(text, _)| self.path(text));
        paths
            .filter_map(|path| path.all_tokens().last().cloned())
            .collect()
    }
}

/// Everything of a compilation that somebody may read.
pub fn surfaces(compiled: &Compiled) -> Vec<(&'static str, String)> {
    let mut surfaces = Vec::new();
    if let Some(refusal) = &compiled.refused {
        surfaces.push(("refusal", format!("{refusal:?}")));
    }
    // What is stored of a base whose values were extracted.
    if let Some(base) = &compiled.base {
        surfaces.push(("sanitized base", base.text.clone()));
    }
    let Some(output) = &compiled.output else {
        return surfaces;
    };
    if let Err(refusal) = &output.outcome {
        surfaces.push(("refusal", format!("{refusal:?}")));
    }
    let report = &output.report;
    surfaces.push(("provenance", format!("{:?}", report.provenance)));
    surfaces.push(("reproduction", format!("{:?}", report.reproduction)));
    surfaces.push(("compose message", format!("{:?}", report.compose)));
    surfaces.push(("validate message", format!("{:?}", report.validate)));
    if let Review::Shown(review) = &report.review {
        surfaces.push(("review", review.clone()));
    }
    surfaces
}

pub fn place_of(root: &Node, tokens: &[String]) -> Option<Place> {
    let anchors = Anchors::of(root).ok()?;
    lookup::find(root, &anchors, tokens).map(|(place, _)| place)
}

fn path_at(root: &Node, place: &[usize]) -> Option<Vec<String>> {
    let leaves = walk::leaves(root)?;
    let found = leaves.into_iter().find(|leaf| leaf.place == place);
    found.map(|leaf| leaf.tokens)
}

async fn leaf_at(
    bench: &Bench,
    stream: &Stream,
    document: usize,
    place: &[usize],
    inner: Option<&Inner>,
) -> Option<String> {
    let node = stream.documents.get(document)?.at(place)?;
    let text = node.text()?;
    let Some(inner) = inner else {
        return Some(text.to_string());
    };
    let root = bench.embedded(inner.format, text).await?;
    let place = place_of(&root, &inner.tokens)?;
    root.at(&place)?.text().map(str::to_string)
}
