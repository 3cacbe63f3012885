//! What a compilation knows of its secrets, and the checks that rest on that.

use std::collections::BTreeSet;

use bronzeward_words::canonical::Digest;
use bronzeward_words::rules::{Rule, Rules};

use super::passes::{Composed, Passes};
use super::records::Report;
use super::{Known, output_check, passes, trace};
use crate::compose::provenance::{Attribution, Composition, Infidelity, Pair};
use crate::compose::resolve::{Pass, origin};
use crate::redact::message::View;
use crate::redact::paths;
use crate::refusal::{Origin, Refusal, Site, Stage};
use crate::renderer::Pause;
use crate::text::path::{Path, ShownPath};

impl<R: Rules> Known<'_, R> {
    pub(super) fn shown(&self, path: &Path) -> ShownPath {
        paths::shown(self.rules, path, self.forms)
    }

    pub(super) fn digest(&self, origin: Origin) -> Digest {
        match origin {
            Origin::Base => self.input.base.digest,
            Origin::Fragment(index) => self.input.fragments[index].digest,
        }
    }

    /// Two occurrences that no trace could tell apart refuse, both named.
    pub(super) fn distinct(&self) -> Result<(), Refusal> {
        let indistinct = self.resolution.indistinct();
        if self.rules.holds(Rule::TraceDistinct, indistinct.is_none()) {
            return Ok(());
        }
        let (first, second) = indistinct.unwrap_or_default();
        let mut named = vec![first, second];
        named.dedup();
        let sites = named.into_iter().map(|index| {
            let occurrence = &self.resolution.occurrences[index];
            Site::path(
                Some(origin(occurrence.source)),
                self.shown(&occurrence.path),
            )
        });
        Err(Refusal::new(
            Stage::Resolution,
            "trace-indistinct",
            sites.collect(),
        ))
    }

    /// Every pass over the import base and so many fragments.
    pub(super) fn wanted(&self, passes: &Passes, fragments: usize) -> BTreeSet<passes::Wanted> {
        let flips = passes.flips();
        let flips = flips.filter(|item| self.resolution.source_of(*item) <= fragments);
        let traced = passes.traced().then_some(Pass::Trace);
        let all = flips.map(Pass::Flip).chain(traced).chain([Pass::Real]);
        all.map(|pass| (pass, fragments)).collect()
    }

    pub(super) fn attributed(
        &self,
        composed: &Composed,
        passes: &Passes,
        report: &mut Report,
    ) -> Result<(Vec<Pair>, Attribution), Refusal> {
        trace::attribute(self, composed, passes).map_err(|infidelity| {
            report.compose = View::Withheld;
            self.unfaithful(&infidelity)
        })
    }

    fn unfaithful(&self, infidelity: &Infidelity) -> Refusal {
        let site = Site::path(None, self.shown(&infidelity.path));
        Refusal::new(Stage::Compose, infidelity.rule, vec![site])
    }

    pub(super) fn unfaithful_pause(&self, stopped: trace::Stopped) -> Pause {
        match stopped {
            trace::Stopped::Paused(pause) => pause,
            trace::Stopped::Unfaithful(infidelity) => self.unfaithful(&infidelity).into(),
        }
    }

    /// Reserved text, copies and overrides, in that order, before validation.
    pub(super) fn check_output(
        &self,
        real: &Composition,
        pairs: &[Pair],
        attribution: &Attribution,
        overrides: &trace::Overrides,
    ) -> Result<(), Refusal> {
        let findings = output_check::search(
            self.rules,
            self.resolution,
            real,
            pairs,
            attribution,
            self.forms,
        );
        let sites = |paths: &[Path]| {
            let sites = paths.iter().map(|path| Site::path(None, self.shown(path)));
            sites.collect::<Vec<_>>()
        };
        if !findings.reserved.is_empty() {
            let sites = sites(&findings.reserved);
            return Err(Refusal::new(Stage::Output, "reserved-text", sites));
        }
        if !findings.copies.is_empty() {
            let sites = sites(&findings.copies);
            return Err(Refusal::new(Stage::Output, "exact-copy", sites));
        }
        let base = overrides.iter().filter(|(item, _)| {
            let item = &self.resolution.items[**item];
            let occurrence = &self.resolution.occurrences[item.occurrence];
            occurrence.source == 0 && output_check::of_the_cluster(&occurrence.path)
        });
        let first = base.clone().map(|(_, fragment)| *fragment).min();
        if self.rules.holds(Rule::BaseOverride, first.is_none()) {
            return Ok(());
        }
        let fragment = first.unwrap_or_default();
        let mut sites: Vec<Site> = base
            .filter(|(_, by)| **by == fragment)
            .map(|(item, _)| {
                let item = &self.resolution.items[*item];
                let path = self.shown(&self.resolution.occurrences[item.occurrence].path);
                Site::path(Some(Origin::Fragment(fragment)), path)
            })
            .collect();
        sites.dedup();
        Err(Refusal::new(Stage::Output, "base-override", sites))
    }
}
