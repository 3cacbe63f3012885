//! The sources of a machine's configuration, read back from the heads of its release.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::head::{AssignmentContent, composition_order};
use bronzeward_machineconfig::changes::reason::{Composition, Selected};
use bronzeward_words::HeadKind;
use bronzeward_words::id::{
    AssignmentRevisionId, FragmentRevisionId, ImportBaseRevisionId, ProfileRevisionId, RevisionId,
};
use bronzeward_words::name::Name;

use crate::ports::store::{FragmentRevisionRow, ReleaseSourceRow, StoreError, StoreReads};

/// What a machine's configuration is composed of, with the heads as a release leaves them.
pub(crate) async fn composed<S: StoreReads>(
    snapshot: &mut S,
    heads: &[ReleaseSourceRow],
    base: ImportBaseRevisionId,
    assignment: Option<AssignmentRevisionId>,
) -> Result<Composition, StoreError> {
    let mut composition = Composition {
        base,
        fragments: Vec::new(),
        profiles: BTreeMap::new(),
        assignment,
    };
    let Some(assignment) = assignment else {
        return Ok(composition);
    };
    let assignments = BTreeSet::from([assignment]);
    let rows = snapshot.find(&assignments).await?;
    let content = rows.into_iter().next().ok_or(StoreError::Fault)?.content;
    for name in &content.profiles {
        if let Some(RevisionId::Profile(revision)) = at(heads, HeadKind::Profile, name) {
            composition.profiles.insert(name.clone(), revision);
        }
    }
    let ids: BTreeSet<_> = composition.profiles.values().copied().collect();
    let profiles = snapshot.find(&ids).await?;
    let pins: BTreeMap<ProfileRevisionId, Vec<FragmentRevisionId>> = profiles
        .into_iter()
        .map(|row| (row.id, row.content.fragments))
        .collect();
    let own = content.fragments.values().flatten();
    let own = own.filter_map(|name| match at(heads, HeadKind::Fragment, name) {
        Some(RevisionId::Fragment(revision)) => Some(revision),
        _ => None,
    });
    let ids: BTreeSet<_> = pins.values().flatten().copied().chain(own).collect();
    let rows = snapshot.find(&ids).await?;
    composition.fragments = selected(&content, &composition.profiles, &pins, &rows);
    Ok(composition)
}

/// The revision of a head as a release left it.
fn at(heads: &[ReleaseSourceRow], kind: HeadKind, name: &Name) -> Option<RevisionId> {
    let mut heads = heads.iter();
    let head = heads.find(|head| head.kind == kind && head.subject == name.as_str());
    head?.revision
}

fn selected(
    content: &AssignmentContent,
    profiles: &BTreeMap<Name, ProfileRevisionId>,
    pins: &BTreeMap<ProfileRevisionId, Vec<FragmentRevisionId>>,
    rows: &[FragmentRevisionRow],
) -> Vec<Selected> {
    let rows: BTreeMap<FragmentRevisionId, &FragmentRevisionRow> =
        rows.iter().map(|row| (row.id, row)).collect();
    let mut by = BTreeMap::new();
    let mut pinned = Vec::new();
    for name in &content.profiles {
        let own = profiles.get(name).and_then(|revision| pins.get(revision));
        let own = own.into_iter().flatten();
        let own = own.filter_map(|pin| Some((rows.get(pin)?.layer, *pin)));
        let own: Vec<_> = own.collect();
        for (_, pin) in &own {
            by.entry(*pin).or_insert_with(|| name.clone());
        }
        pinned.push(own);
    }
    let mut chosen = BTreeMap::new();
    for (layer, names) in &content.fragments {
        // A name stands for one revision: the pins of it may be others.
        let of = |name: &Name| {
            let own = rows
                .values()
                .filter(|row| row.name == *name && !by.contains_key(&row.id));
            own.map(|row| row.id).next()
        };
        chosen.insert(*layer, names.iter().filter_map(of).collect());
    }
    let mut seen = BTreeSet::new();
    let order = composition_order(&pinned, &chosen).into_iter();
    let order = order.filter(|placed| seen.insert(placed.revision));
    let selected = order.filter_map(|placed| {
        Some(Selected {
            name: rows.get(&placed.revision)?.name.clone(),
            layer: placed.layer,
            revision: placed.revision,
            profile: by.get(&placed.revision).cloned(),
        })
    });
    selected.collect()
}
