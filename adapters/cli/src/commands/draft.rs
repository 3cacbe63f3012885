//! Drafts.

use std::collections::BTreeMap;
use std::path::PathBuf;

use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::draft::{Draft, DraftEntry, DraftState, PutProfile};
use bronzeward_client::api::routes;
use bronzeward_client::wording::count;
use bronzeward_words::HeadKind;
use bronzeward_words::id::ClusterId;
use bronzeward_words::name::Name;
use clap::{Args, Subcommand};

use super::common::{Listing, NEWEST, OneMachine, Record, rows};
use super::edit::Edit;
use super::{selection, shell, sources};
use crate::drafting::Drafting;
use crate::failure::{Done, Failure};
use crate::publish::Publishing;
use crate::reach::reach;
use crate::session::{Got, Session, name};
use crate::value::{self, joined};

reach! {
    "draft list": ListDrafts;
    "draft show": ReadDraft;
    "draft new": CreateDraft;
    "draft use": ReadDraft;
    "draft put fragment": PutDraftFragment;
    "draft put profile": PutDraftProfile;
    "draft put assignment": PutDraftAssignment;
    "draft rm": RemoveDraftFragment, RemoveDraftProfile, RemoveDraftAssignment;
    "draft renew": RenewPins;
    "draft discard": DiscardDraft;
    "draft publish": PublishDraft, CreatePlan;
}

#[derive(Subcommand)]
pub enum Command {
    /// List drafts, newest first
    List(Listing),
    /// Show what a draft proposes
    Show(Which),
    /// Begin a draft; `edit` and `import` do that by themselves
    New {
        /// What approvers will read
        title: String,
    },
    /// Go on with another draft, as one that somebody else began
    Use(Record),
    /// Propose a fragment, a profile, or all that a machine uses
    #[command(subcommand)]
    Put(Put),
    /// Propose to remove a fragment, a profile, or all that a machine uses
    Rm {
        /// What it is
        #[arg(value_parser = value::word::<HeadKind>(HeadKind::WORDS))]
        kind: HeadKind,
        /// The name of the fragment, profile or machine
        name: String,
    },
    /// Bring a draft's profiles up to the fragments that were published meanwhile
    Renew(Which),
    /// Throw a draft away
    Discard(Which),
    /// Compose and check a draft for every machine, as a release; nothing is sent
    Publish {
        #[command(flatten)]
        which: Which,
        #[command(flatten)]
        publishing: Publishing,
    },
}

#[derive(Args)]
pub struct Which {
    /// Its identifier, or the start of it; by default your last draft
    draft: Option<String>,
}

#[derive(Subcommand)]
pub enum Put {
    /// Take a fragment's text from a file
    Fragment {
        /// The Talos configuration patch, or - for standard input
        #[arg(long, short)]
        file: PathBuf,
        #[command(flatten)]
        edit: Edit,
    },
    /// Say which fragments a profile holds
    Profile {
        /// The profile; a new name makes one
        name: Name,
        /// Its fragments, in order
        #[arg(required = true, value_name = "FRAGMENT", add = shell::fragments())]
        fragments: Vec<String>,
    },
    /// Say all that a machine uses
    Assignment {
        #[command(flatten)]
        machine: OneMachine,
        /// Its profiles, in order
        #[arg(long, value_delimiter = ',', value_name = "NAMES")]
        profiles: Vec<String>,
        /// Its own fragments, in order
        #[arg(long, value_delimiter = ',', value_name = "NAMES", add = shell::fragments())]
        fragments: Vec<String>,
    },
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        let find = |which: Which| Drafting::named(s, which.draft.as_deref());
        match self {
            Self::List(listing) => listing.show(
                s,
                "drafts",
                &["ID", "CLUSTER", "STATE", "CHANGES", "TITLE"],
                &|| {
                    let all = s.first(
                        listing.bound(),
                        routes::ListDrafts,
                        &[("cluster", &s.within()?), NEWEST],
                    )?;
                    rows(all, |one| {
                        Ok(vec![
                            s.out.id(one.id),
                            s.called(one.cluster),
                            state(one).into(),
                            one.entries.len().to_string(),
                            one.title.clone(),
                        ])
                    })
                },
            ),
            Self::Show(which) => show(s, &find(which)?.draft),
            Self::New { title } => take(s, &Drafting::create(s, s.cluster()?.id, &title)?),
            Self::Use(draft) => take(s, &Drafting::named(s, Some(&draft.id))?),
            Self::Put(put) => put.run(s),
            Self::Rm { kind, name } => remove(s, kind, &name),
            Self::Renew(which) => {
                let mut drafting = find(which)?;
                show(
                    s,
                    &drafting.change(routes::RenewPins::new(drafting.draft.id), &Nothing {})?,
                )
            }
            Self::Discard(which) => {
                let mut drafting = find(which)?;
                let mut draft = drafting.draft.clone();
                if draft.state != DraftState::Discarded {
                    s.confirm(format!(
                        "Discard \"{}\" with {}?",
                        draft.title,
                        count(draft.entries.len(), "change")
                    ))?;
                    draft = drafting.change(routes::DiscardDraft::new(draft.id), &Nothing {})?;
                }
                s.out
                    .done(&draft.raw, format!("\"{}\" is discarded.", draft.title));
                Ok(())
            }
            Self::Publish { which, publishing } => publishing.run(s, &mut find(which)?),
        }
    }
}

fn state(draft: &Draft) -> &'static str {
    match draft.state {
        DraftState::Open => "open",
        DraftState::Published => "published",
        DraftState::Discarded => "discarded",
    }
}

fn take(s: &Session, drafting: &Drafting<'_>) -> Done {
    let draft = &drafting.draft;
    if draft.state != DraftState::Open {
        return Err(Failure::new(format!("The draft is {}.", state(draft)))
            .next("bronzectl draft new TITLE"));
    }
    drafting.remember();
    s.out.done(
        &draft.raw,
        format!(
            "Your changes now go into \"{}\" ({}).",
            draft.title,
            s.out.id(draft.id)
        ),
    );
    Ok(())
}

/// The last words of a command that changes the draft.
pub fn changed(s: &Session, cluster: ClusterId) -> Done {
    if let Some(Drafting { draft, .. }) = Drafting::current(s, cluster)? {
        s.out.done(
            &draft.raw,
            format!(
                "Draft \"{}\" ({}) has {}. Nothing was sent.",
                draft.title,
                s.out.id(draft.id),
                count(draft.entries.len(), "change")
            ),
        );
        s.out.next(format!(
            "bronzectl draft publish --plan{}",
            s.naming(cluster)
        ));
    }
    Ok(())
}

fn show(s: &Session, draft: &Got<Draft>) -> Done {
    let imported = draft.entries.iter().filter_map(|entry| match entry {
        DraftEntry::ImportBase(base) => Some(s.called(base.machine)),
        _ => None,
    });
    s.out.record(
        &draft.raw,
        &[
            ("Title", draft.title.clone()),
            ("Draft", draft.id.to_string()),
            ("Cluster", s.called(draft.cluster)),
            ("State", state(draft).into()),
            ("Imports", joined(imported)),
        ],
    );
    for entry in draft.entries.iter().filter(|_| s.out.for_people()) {
        let (what, head, revision) = match entry {
            DraftEntry::ImportBase(_) => continue,
            DraftEntry::Fragment(one) => (
                format!("fragment {}", one.name),
                one.head.map(Into::into),
                one.revision.map(Into::into),
            ),
            DraftEntry::Profile(one) => (
                format!("profile {}", one.name),
                one.head.map(Into::into),
                one.revision.map(Into::into),
            ),
            DraftEntry::Assignment(one) => (
                format!("what {} uses", s.called(one.machine)),
                one.head.map(Into::into),
                one.revision.map(Into::into),
            ),
        };
        s.out.heading(format!(
            "\n{what}{}",
            if revision.is_none() { ": removed" } else { "" }
        ));
        let before = head
            .filter(|_| draft.state == DraftState::Open)
            .map_or(Ok(None), |head| sources::published(s, head))?;
        s.out.diff(&sources::difference(
            &sources::content(s, before)?.1,
            &sources::content(s, revision)?.1,
        ));
    }
    Ok(())
}

impl Put {
    fn run(self, s: &Session) -> Done {
        match self {
            Self::Fragment { file, edit } => edit.run(s, Some(&file)),
            Self::Profile { name, fragments } => {
                let cluster = s.cluster()?.id;
                let fragments = fragments
                    .iter()
                    .map(|name| Ok(selection::existing(s, cluster, name)?.id))
                    .collect::<Done<_>>()?;
                let mut drafting = Drafting::current_or_new(s, cluster, &format!("Change {name}"))?;
                drafting.change(
                    routes::PutDraftProfile::new(drafting.draft.id, name),
                    &PutProfile { fragments },
                )?;
                changed(s, cluster)
            }
            Self::Assignment {
                machine,
                profiles,
                fragments,
            } => {
                let machine = machine.find(s)?;
                let mut layers = BTreeMap::<_, Vec<_>>::new();
                for name in fragments {
                    layers
                        .entry(selection::existing(s, machine.cluster, &name)?.layer)
                        .or_default()
                        .push(name);
                }
                let body = selection::assignment(&profiles, &layers)?;
                let mut drafting = Drafting::current_or_new(
                    s,
                    machine.cluster,
                    &format!("Change what {:.200} uses", name(&machine)),
                )?;
                drafting.change(
                    routes::PutDraftAssignment::new(drafting.draft.id, machine.id),
                    &body,
                )?;
                changed(s, machine.cluster)
            }
        }
    }
}

fn remove(s: &Session, kind: HeadKind, given: &str) -> Done {
    let cluster = s.cluster()?.id;
    let title = if kind == HeadKind::Assignment {
        format!("Take everything off {given}")
    } else {
        format!("Remove {given}")
    };
    let mut drafting = Drafting::current_or_new(s, cluster, &title)?;
    let draft = drafting.draft.id;
    let name = Name::parse(given).map_err(|malformed| Failure::usage(format!("The {malformed}.")));
    match kind {
        HeadKind::Fragment => drafting.change(routes::RemoveDraftFragment::new(name?, draft), &()),
        HeadKind::Profile => drafting.change(routes::RemoveDraftProfile::new(name?, draft), &()),
        HeadKind::Assignment => drafting.change(
            routes::RemoveDraftAssignment::new(draft, s.machine(given)?.id),
            &(),
        ),
    }?;
    changed(s, cluster)
}
