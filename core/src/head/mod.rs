//! Heads and what stands behind them: fragments, profiles, assignments.

use std::collections::{BTreeMap, BTreeSet};

use crate::revision::{EtagToken, Revision};
use bronzeward_words::Layer;
use bronzeward_words::id::{
    AssignmentId, FragmentRevisionId, HeadId, MachineId, PrincipalId, ProfileRevisionId,
};
use bronzeward_words::name::Name;
use bronzeward_words::rules::{Rule, Rules};

/// A machine's assignment head as something was made on it; none is a machine that never
/// had one. The head revision is compared, so that a change away and back is a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AssignmentAt {
    pub head: AssignmentId,
    pub revision: Revision,
}

/// What a head is the head of. The order is that of a draft's entries.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Subject {
    Fragment(Name),
    Profile(Name),
    Assignment(MachineId),
}

/// A head's row. `R` is its kind of revision; none after a removal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Head<R> {
    pub id: HeadId,
    pub subject: Subject,
    pub current: Option<R>,
    pub revision: Revision,
    pub etag: EtagToken,
}

/// A profile revision: the fragment revisions it pins, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProfileContent {
    pub fragments: Vec<FragmentRevisionId>,
}

/// An assignment revision: profiles by name, then fragments by layer and name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AssignmentContent {
    pub profiles: Vec<Name>,
    pub fragments: BTreeMap<Layer, Vec<Name>>,
}

/// Who wrote a revision, for self-approval and reading.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Authored<R> {
    pub revision: R,
    pub author: PrincipalId,
}

/// A fragment revision as a pin finds it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PinTarget {
    pub name: Name,
    pub layer: Layer,
}

/// A fragment or profile name as the draft and the heads together have it: the draft's
/// own entry decides over the head.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing<R> {
    Proposed(R),
    /// The draft removes it.
    Removed,
    /// No entry; the head's revision.
    Published(R),
    /// No entry, and no head with a revision.
    Absent,
}

impl<R: Copy> Standing<R> {
    pub const fn of(entry: Option<Option<R>>, head: Option<R>) -> Self {
        match (entry, head) {
            (Some(Some(revision)), _) => Standing::Proposed(revision),
            (Some(None), _) => Standing::Removed,
            (None, Some(revision)) => Standing::Published(revision),
            (None, None) => Standing::Absent,
        }
    }

    pub const fn revision(self) -> Option<R> {
        match self {
            Standing::Proposed(revision) | Standing::Published(revision) => Some(revision),
            Standing::Removed | Standing::Absent => None,
        }
    }
}

/// What a pin or a selection is checked against, read under the heads' locks.
#[derive(Clone, Debug, Default)]
pub struct Names {
    pub fragments: BTreeMap<Name, (Standing<FragmentRevisionId>, Option<Layer>)>,
    pub profiles: BTreeMap<Name, Standing<ProfileRevisionId>>,
    /// Every pinned revision that exists in this cluster.
    pub pins: BTreeMap<FragmentRevisionId, PinTarget>,
}

/// A pin or selection that does not stand; `path` is the body's JSON pointer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unselectable {
    pub path: String,
    pub rule: &'static str,
}

impl Unselectable {
    /// The rule in words, with what to do.
    pub fn words(&self) -> &'static str {
        match self.rule {
            "pin-stale" => " The pinned revision is no longer the fragment's current one.",
            "pin-removed" => " The pinned fragment is removed: write the profile without it.",
            "pin-unknown" => " No fragment of the cluster has the pinned revision.",
            "selection-missing" => " Nothing of the selected name exists: propose it first.",
            "selection-removed" => " What is selected is removed: write the assignment without it.",
            "selection-layer" => " The fragment is of another layer than it is selected in.",
            _ => "",
        }
    }
}

/// Checks a profile's pins: each the revision this draft proposes for its
/// fragment or, without an entry, the head's.
pub fn check_profile<R: Rules>(
    rules: &R,
    profile: &ProfileContent,
    names: &Names,
) -> Result<(), Unselectable> {
    match unstanding_pins(rules, profile, names).into_iter().next() {
        None => Ok(()),
        Some(first) => Err(first),
    }
}

/// Every pin of a profile that does not stand, in order.
pub fn unstanding_pins<R: Rules>(
    rules: &R,
    profile: &ProfileContent,
    names: &Names,
) -> Vec<Unselectable> {
    let mut found = Vec::new();
    for (position, pin) in profile.fragments.iter().enumerate() {
        let path = || format!("/fragments/{position}");
        let Some(target) = names.pins.get(pin) else {
            found.push(Unselectable {
                path: path(),
                rule: "pin-unknown",
            });
            continue;
        };
        let standing = names
            .fragments
            .get(&target.name)
            .map_or(Standing::Absent, |(standing, _)| *standing);
        let rule = match standing {
            Standing::Removed | Standing::Absent => "pin-removed",
            Standing::Proposed(_) | Standing::Published(_) => "pin-stale",
        };
        if !rules.holds(Rule::PinIsCurrent, standing.revision() == Some(*pin)) {
            found.push(Unselectable { path: path(), rule });
        }
    }
    found
}

/// Checks an assignment's selections.
pub fn check_assignment<R: Rules>(
    rules: &R,
    assignment: &AssignmentContent,
    names: &Names,
) -> Result<(), Unselectable> {
    for (position, name) in assignment.profiles.iter().enumerate() {
        let standing = names.profiles.get(name).copied();
        let stands = standing.and_then(Standing::revision).is_some();
        if !rules.holds(Rule::SelectionExists, stands) {
            return Err(Unselectable {
                path: format!("/profiles/{position}"),
                rule: missing_or_removed(standing.is_some_and(is_removed)),
            });
        }
    }
    for (layer, selected) in &assignment.fragments {
        for (position, name) in selected.iter().enumerate() {
            let path = || format!("/fragments/{}/{position}", layer.as_str());
            let found = names.fragments.get(name);
            let stands = found.is_some_and(|(standing, _)| standing.revision().is_some());
            if !rules.holds(Rule::SelectionExists, stands) {
                let removed = found.is_some_and(|(standing, _)| is_removed(*standing));
                return Err(Unselectable {
                    path: path(),
                    rule: missing_or_removed(removed),
                });
            }
            let carried = found.and_then(|(_, layer)| *layer);
            if !rules.holds(
                Rule::SelectionLayer,
                carried.is_none() || carried == Some(*layer),
            ) {
                return Err(Unselectable {
                    path: path(),
                    rule: "selection-layer",
                });
            }
        }
    }
    Ok(())
}

fn is_removed<R>(standing: Standing<R>) -> bool {
    matches!(standing, Standing::Removed)
}

const fn missing_or_removed(removed: bool) -> &'static str {
    if removed {
        "selection-removed"
    } else {
        "selection-missing"
    }
}

/// A fragment in a machine's composition, with the layer it is composed in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Placed {
    pub layer: Layer,
    pub revision: FragmentRevisionId,
}

/// The order a machine's fragments are composed in: by layer, and within one
/// the profiles' pins by the assignment's profile position and then the pin's, then the
/// assignment's own fragments by position.
pub fn composition_order(
    profile_pins: &[Vec<(Layer, FragmentRevisionId)>],
    selected: &BTreeMap<Layer, Vec<FragmentRevisionId>>,
) -> Vec<Placed> {
    let mut order = Vec::new();
    for layer in Layer::ALL {
        let pinned = profile_pins.iter().flatten().filter(|(of, _)| *of == layer);
        order.extend(pinned.map(|(_, revision)| Placed {
            layer,
            revision: *revision,
        }));
        let own = selected.get(&layer).into_iter().flatten();
        order.extend(own.map(|revision| Placed {
            layer,
            revision: *revision,
        }));
    }
    order
}

/// The names an update's checks read heads for, so that they are locked in id order
/// before the draft.
pub fn names_of(assignment: &AssignmentContent) -> (BTreeSet<Name>, BTreeSet<Name>) {
    let profiles = assignment.profiles.iter().cloned().collect();
    let fragments = assignment.fragments.values().flatten().cloned().collect();
    (profiles, fragments)
}

#[cfg(test)]
mod tests;
