//! What the artifacts of a release are made of, and encrypted under.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_words::HeadKind;
use bronzeward_words::id::{ReleaseId, RevisionId};

use super::case::{Case, SEEN};
use super::{Verdict, violation};
use crate::change::Change;
use crate::ports::provider::{Key, Vault};
use crate::store::release::{MachineOfRelease, Release};

pub fn look(case: &Case<'_>, vault: &Vault) -> Verdict {
    for change in case.changes {
        if let Change::Release(changed) = change
            && let (None, Some(release)) = (&changed.before, &changed.after)
        {
            let all = case.tables.release.release_machines.values(SEEN);
            for of in all.filter(|of| of.release == release.row.id) {
                of_its_sources(case, release, of)?;
                under_the_newest_key(case, vault, of)?;
            }
        }
    }
    Ok(())
}

/// No two encryptions give one ciphertext, so one that two releases hold was taken over.
fn of_its_sources(case: &Case<'_>, release: &Release, of: &MachineOfRelease) -> Verdict {
    let tables = case.tables;
    for other in tables.release.release_machines.values(SEEN) {
        if other.release == of.release || other.new.ciphertext != of.new.ciphertext {
            continue;
        }
        let Some(earlier) = tables.release.releases.get(SEEN, &other.release) else {
            continue;
        };
        if other.new.machine != of.new.machine
            || earlier.epoch != release.epoch
            || composition(case, other) != composition(case, of)
        {
            let said = format!("{}: that of {}", of.new.machine, other.release);
            return violation("an artifact is of its release's sources", said);
        }
    }
    Ok(())
}

fn composition(case: &Case<'_>, of: &MachineOfRelease) -> BTreeSet<RevisionId> {
    let tables = case.tables;
    let mut composed = BTreeSet::from([RevisionId::ImportBase(of.new.import_base)]);
    let assignment = of.new.assignment.and_then(|(_, revision)| revision);
    let Some(assignment) = assignment.and_then(|id| tables.head.assignments.get(SEEN, &id)) else {
        return composed;
    };
    let named = named(case, of.release);
    for name in &assignment.content.profiles {
        if let Some(RevisionId::Profile(id)) = named.get(&(HeadKind::Profile, name.as_str()))
            && let Some(profile) = tables.head.profiles.get(SEEN, id)
        {
            let pins = profile.content.fragments.iter();
            composed.extend(pins.map(|pin| RevisionId::Fragment(*pin)));
        }
    }
    for name in assignment.content.fragments.values().flatten() {
        composed.extend(named.get(&(HeadKind::Fragment, name.as_str())).copied());
    }
    composed
}

fn named<'a>(case: &Case<'a>, release: ReleaseId) -> BTreeMap<(HeadKind, &'a str), RevisionId> {
    let sources = case.tables.release.release_sources.iter(SEEN);
    let own = sources.filter(|((of, _), _)| *of == release);
    own.filter_map(|(_, source)| Some(((source.kind, source.subject.as_str()), source.revision?)))
        .collect()
}

/// No later version of the key was there when the machine's reading began.
fn under_the_newest_key(case: &Case<'_>, vault: &Vault, of: &MachineOfRelease) -> Verdict {
    let reading = case
        .tables
        .node_observation
        .starts
        .get(SEEN, &of.new.observation);
    let (Some(reading), Some(facts)) = (reading, vault.transit_facts(Key::Artifact.name())) else {
        return Ok(());
    };
    let between = of.new.key.created + 1..reading.started_at.as_seconds();
    match facts.keys.values().any(|created| between.contains(created)) {
        true => violation(
            "an artifact is under the key's newest version",
            format!("{}: version {}", of.new.machine, of.new.key.version),
        ),
        false => Ok(()),
    }
}
