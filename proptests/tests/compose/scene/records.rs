//! A cell's dependencies and provenance beside those of its case.

use std::collections::BTreeSet;

use bronzeward_machineconfig::compose::{Fate, Output};
use bronzeward_machineconfig::redact::paths;
use bronzeward_machineconfig::refusal::Origin;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::text::document::{Stream, walk};
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::rules::Enforced;

use super::{Scene, leaf_at, place_of};
use crate::bench::Bench;
use crate::cell::Failures;

impl<'a> Scene<'a> {
    pub fn dependencies(&self, output: &Output, failures: &mut Failures) {
        let expected = self.case.expected();
        if expected.get("effective").0.is_some() {
            let own = output
                .report
                .effective
                .iter()
                .filter(|one| self.own(one.name.as_str()));
            let actual: BTreeSet<String> = own.map(|one| one.written()).collect();
            let wanted: BTreeSet<String> = expected.get("effective").texts().into_iter().collect();
            failures.equal("effective", actual, wanted);
        }
        if expected.get("reproduction").0.is_some() {
            let own = output
                .report
                .reproduction
                .iter()
                .filter_map(|one| match one.origin {
                    Origin::Fragment(index) => {
                        let name = self.case.fragments[index].name.clone();
                        Some((one.version.written(), name))
                    }
                    Origin::Base => None,
                });
            let actual: BTreeSet<(String, String)> = own.collect();
            let wanted = expected
                .get("reproduction")
                .list()
                .into_iter()
                .map(|one| (one.get("reference").string(), one.get("fragment").string()));
            failures.equal("reproduction", actual, wanted.collect());
        }
        if expected.get("overridden").0.is_some() {
            let own =
                output
                    .report
                    .provenance
                    .iter()
                    .filter_map(|one| match (&one.fate, one.origin) {
                        (Fate::Overridden(by), Origin::Fragment(_)) => {
                            let by = self.case.fragments[*by].name.clone();
                            Some((one.version.written(), by))
                        }
                        _ => None,
                    });
            let actual: BTreeSet<(String, String)> = own.collect();
            let wanted = expected
                .get("overridden")
                .list()
                .into_iter()
                .map(|one| (one.get("reference").string(), one.get("by").string()));
            failures.equal("overridden", actual, wanted.collect());
        }
        if let Some(occurrences) = expected.get("occurrences").number() {
            let own = output.report.reproduction.iter();
            let own = own.filter(|one| one.origin != Origin::Base).count();
            failures.equal("occurrences", own, occurrences);
        }
        if let Some(resolved) = expected.get("resolved_paths").number() {
            let own = output
                .report
                .provenance
                .iter()
                .filter(|one| one.origin != Origin::Base);
            let reached = own.map(|one| match &one.fate {
                Fate::Effective(paths) => paths.len(),
                Fate::Overridden(_) | Fate::NotComposed => 0,
            });
            failures.equal("resolved_paths", reached.sum::<usize>(), resolved);
        }
    }

    pub fn provenance(&self, output: &Output, failures: &mut Failures) {
        let expected = self.case.expected().get("provenance");
        if expected.0.is_none() {
            return;
        }
        let mut actual: Vec<String> = Vec::new();
        for record in &output.report.provenance {
            let Origin::Fragment(index) = record.origin else {
                continue;
            };
            let fate = match &record.fate {
                Fate::Effective(paths) => {
                    let mut paths: Vec<&str> = paths.iter().map(|path| path.as_str()).collect();
                    paths.sort_unstable();
                    format!("effective {paths:?}")
                }
                Fate::Overridden(by) => format!("overridden by {}", self.case.fragments[*by].name),
                Fate::NotComposed => "not-composed".to_string(),
            };
            actual.push(format!(
                "{} {:?} {} {} {fate}",
                record.version.written(),
                record.member,
                self.case.fragments[index].name,
                record.path.as_str(),
            ));
        }
        let mut wanted: Vec<String> = Vec::new();
        for row in expected.list() {
            let fate = match row.get("outcome").string().as_str() {
                "effective" => {
                    let paths = row.get("output").texts();
                    let mut paths: Vec<String> =
                        paths.iter().map(|path| self.shown(path)).collect();
                    paths.sort_unstable();
                    format!("effective {paths:?}")
                }
                "overridden" => format!("overridden by {}", row.get("overridden_by").string()),
                other => other.to_string(),
            };
            let source = Path::parse(&row.get("source").string()).ok();
            let source = source.map(|path| paths::shown(Enforced, &path, &self.forms));
            wanted.push(format!(
                "{}@{} {:?} {} {} {fate}",
                row.get("reference").string(),
                row.get("version").string(),
                row.get("member").number(),
                row.get("fragment").string(),
                source.as_ref().map_or("", |path| path.as_str()),
            ));
        }
        actual.sort();
        wanted.sort();
        failures.equal("provenance", actual, wanted);
    }

    /// Finds a leaf of a stream, going into an embedded document.
    pub async fn leaf(&self, bench: &Bench, stream: &Stream, path: &Path) -> Option<String> {
        let root = stream.documents.get(path.document)?;
        let place = place_of(root, &path.tokens)?;
        leaf_at(bench, stream, path.document, &place, path.inner.as_ref()).await
    }

    pub async fn effect(&self, bench: &Bench, literals: &[Plaintext], failures: &mut Failures) {
        let Some(composed) = &self.composed else {
            return;
        };
        let mut decided: BTreeSet<String> = BTreeSet::new();
        for (text, value) in self.case.expected().get("composed_effect").entries() {
            let Some(path) = self.path(&text) else {
                failures.check(false, &text, "names no document of the composition");
                continue;
            };
            let leaf = self.leaf(bench, composed, &path).await;
            failures.equal(&text, leaf, value.text().map(str::to_string));
            decided.insert(path.holder().written());
        }
        let mut written: BTreeSet<String> = BTreeSet::new();
        for literal in literals {
            for root in &bench.parse(literal.expose()).await.documents {
                walk::every(root, &mut |visit| {
                    written.extend(visit.node.text().map(str::to_string));
                });
            }
        }
        for (document, root) in composed.documents.iter().enumerate() {
            let base = self.base.documents.get(document);
            for leaf in walk::leaves(root).into_iter().flatten() {
                let path = Path::new(document, leaf.tokens.clone()).written();
                let text = leaf.node.text().unwrap_or_default();
                let same = base.and_then(|base| {
                    let place = place_of(base, &leaf.tokens)?;
                    base.at(&place)?.text()
                });
                let known = text.is_empty() || same == Some(text) || written.contains(text);
                let known = known || decided.contains(&path);
                failures.check(known, &path, "is neither the base's nor a literal's");
            }
        }
    }
}
