//! Reads fragments, profiles and what machines use, with their histories.

use bronzeward_client::api::bodies::head::{AssignmentRevision, FragmentRevision, ProfileRevision};
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_words::HeadKind;
use bronzeward_words::id::{ClusterId, HeadId, MachineId, PrincipalId, RevisionId};
use clap::Subcommand;
use serde::Deserialize;
use serde_json::Value;

use super::common::{Listing, rows};
use crate::failure::{Done, Failure};
use crate::reach::reach;
use crate::session::{Got, Session};
use crate::value::{self, joined};

reach! {
    "fragment list": ListFragments;
    "fragment show": ReadFragment, ReadFragmentRevision;
    "fragment history": ListFragmentRevisions;
    "profile list": ListProfiles;
    "profile show": ReadProfile, ReadProfileRevision;
    "profile history": ListProfileRevisions;
}

#[derive(Subcommand)]
pub enum Command {
    /// List what is published
    List(Listing),
    /// Print what is published under a name
    Show {
        /// The name of the fragment, profile or machine
        name: String,
        /// Another revision, by its identifier or the start of it
        #[arg(long, value_name = "ID")]
        revision: Option<String>,
    },
    /// List the revisions, published or not, oldest first
    History {
        /// The name of the fragment, profile or machine
        name: String,
        /// Show what each revision changed
        #[arg(long)]
        diff: bool,
    },
}

/// What the heads of all three kinds have.
#[derive(Deserialize)]
pub struct Head {
    id: HeadId,
    cluster: ClusterId,
    pub name: Option<String>,
    pub machine: Option<MachineId>,
    layer: Option<String>,
    pub revision: Option<RevisionId>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Revision {
    id: RevisionId,
    author: PrincipalId,
    created_at: Timestamp,
}

fn alike<T, U: serde::de::DeserializeOwned>(items: Vec<Got<T>>) -> Done<Vec<Got<U>>> {
    items
        .into_iter()
        .map(|item| Got::of(item.raw, None))
        .collect()
}

pub fn heads(s: &Session, kind: HeadKind, cluster: &str) -> Done<Vec<Got<Head>>> {
    let within = &[("cluster", cluster)];
    match kind {
        HeadKind::Fragment => alike(s.list(routes::ListFragments, within)?),
        HeadKind::Profile => alike(s.list(routes::ListProfiles, within)?),
        HeadKind::Assignment => alike(s.list(routes::ListAssignments, within)?),
    }
}

/// The revision that is published for a head.
pub fn published(s: &Session, head: HeadId) -> Done<Option<RevisionId>> {
    Ok(match head {
        HeadId::Fragment(id) => s
            .read(routes::ReadFragment::new(id))?
            .revision
            .map(Into::into),
        HeadId::Profile(id) => s
            .read(routes::ReadProfile::new(id))?
            .revision
            .map(Into::into),
        HeadId::Assignment(id) => s
            .read(routes::ReadAssignment::new(id))?
            .revision
            .map(Into::into),
    })
}

fn history(s: &Session, head: HeadId) -> Done<Vec<Got<Revision>>> {
    let oldest = &[("order", "oldest")];
    match head {
        HeadId::Fragment(id) => alike(s.list(routes::ListFragmentRevisions::new(id), oldest)?),
        HeadId::Profile(id) => alike(s.list(routes::ListProfileRevisions::new(id), oldest)?),
        HeadId::Assignment(id) => alike(s.list(routes::ListAssignmentRevisions::new(id), oldest)?),
    }
}

/// A revision's body, and its lines for people.
pub fn content(s: &Session, revision: Option<RevisionId>) -> Done<(Value, String)> {
    Ok(match revision {
        Some(RevisionId::Fragment(id)) => {
            let read: Got<FragmentRevision> = s.read(routes::ReadFragmentRevision::new(id))?;
            (read.raw, read.body.document)
        }
        Some(RevisionId::Profile(id)) => {
            let read: Got<ProfileRevision> = s.read(routes::ReadProfileRevision::new(id))?;
            let pins = read.body.fragments.into_iter().map(|pin| {
                Ok(format!(
                    "fragment {} at {}\n",
                    s.read(routes::ReadFragmentRevision::new(pin))?.name,
                    s.out.id(pin)
                ))
            });
            (read.raw, pins.collect::<Done<_>>()?)
        }
        Some(RevisionId::Assignment(id)) => {
            let read: Got<AssignmentRevision> = s.read(routes::ReadAssignmentRevision::new(id))?;
            let profiles = read
                .body
                .profiles
                .iter()
                .map(|name| format!("profile {name}\n"));
            let fragments = read.body.fragments.iter().flat_map(|(layer, names)| {
                names
                    .iter()
                    .map(move |name| format!("fragment {name} ({layer})\n"))
            });
            (read.raw, profiles.chain(fragments).collect())
        }
        Some(RevisionId::ImportBase(_)) | None => Default::default(),
    })
}

pub fn difference(before: &str, after: &str) -> String {
    let unified = similar::TextDiff::from_lines(before, after)
        .unified_diff()
        .missing_newline_hint(false)
        .to_string();
    // The first line says only where the first lines stand.
    unified.split_once('\n').unwrap_or_default().1.to_owned()
}

fn find(s: &Session, kind: HeadKind, name: &str) -> Done<HeadId> {
    let found = match kind {
        HeadKind::Assignment => {
            let machine = s.machine(name)?;
            heads(s, kind, machine.cluster.as_str())?
                .into_iter()
                .find(|head| head.machine == Some(machine.id))
        }
        _ => heads(s, kind, s.cluster()?.id.as_str())?
            .into_iter()
            .find(|head| head.name.as_deref() == Some(name) || head.id.as_str() == name),
    };
    found.map(|head| head.id).ok_or_else(|| {
        Failure::new("Nothing is published for this name.")
            .next(format!("bronzectl {kind} list\nbronzectl draft show"))
    })
}

impl Command {
    pub fn run(self, s: &Session, kind: HeadKind) -> Done {
        match self {
            Self::List(listing) => list(s, kind, &listing)?,
            Self::Show { name, revision } => {
                let head = find(s, kind, &name)?;
                let fitting: Vec<_> = match revision {
                    Some(given) => history(s, head)?
                        .iter()
                        .map(|one| one.id)
                        .filter(|id| id.as_str().starts_with(&given))
                        .collect(),
                    None => published(s, head)?.into_iter().collect(),
                };
                let [revision] = fitting[..] else {
                    return Err(Failure::new(
                        "It was removed, or --revision does not name exactly one revision.",
                    )
                    .next(format!("bronzectl {kind} history {name}")));
                };
                let (raw, text) = content(s, Some(revision))?;
                if !s.out.data(&raw) {
                    s.out.line(text.strip_suffix('\n').unwrap_or(&text));
                }
            }
            Self::History { name, diff } => {
                let head = find(s, kind, &name)?;
                let (all, now) = (history(s, head)?, published(s, head)?);
                if s.out.items(all.iter().map(|one| &one.raw)) {
                    return Ok(());
                }
                let cells = |one: &Got<Revision>| {
                    vec![
                        s.out.id(one.id),
                        value::time(&one.created_at),
                        s.called(one.author),
                        joined((now == Some(one.id)).then_some("published")),
                    ]
                };
                if !diff {
                    s.out.table(
                        &["REVISION", "WRITTEN", "BY", "NOW"],
                        all.iter().map(cells).collect(),
                    );
                    return Ok(());
                }
                let mut before = String::new();
                for one in &all {
                    let (_, after) = content(s, Some(one.id))?;
                    s.out.heading(cells(one).join("  "));
                    s.out.diff(&difference(&before, &after));
                    before = after;
                }
            }
        }
        Ok(())
    }
}

fn list(s: &Session, kind: HeadKind, listing: &Listing) -> Done {
    let (what, third) = match kind {
        HeadKind::Fragment => ("published fragments", "LAYER"),
        HeadKind::Profile => ("published profiles", "HOLDS"),
        HeadKind::Assignment => ("machine uses a fragment or profile", "USES"),
    };
    listing.show(s, what, &["NAME", "CLUSTER", third, "REVISION"], &|| {
        let mut rows = rows(heads(s, kind, &s.within()?)?, |head| {
            Ok(vec![
                head.machine
                    .map_or(joined(&head.name), |machine| s.called(machine)),
                s.called(head.cluster),
                match &head.layer {
                    Some(layer) => layer.clone(),
                    None => joined(content(s, head.revision)?.1.lines()),
                },
                head.revision
                    .map_or("removed".into(), |revision| s.out.id(revision)),
            ])
        })?;
        rows.sort_by(|one, other| one.1.cmp(&other.1));
        Ok(rows)
    })
}
