//! What machines use: fragments and profiles as the draft would leave them.

use std::collections::BTreeMap;

use bronzeward_client::api::bodies::draft::{DraftEntry, PutAssignment};
use bronzeward_client::api::bodies::head::FragmentRevision;
use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::routes;
use bronzeward_words::id::{ClusterId, RevisionId};
use bronzeward_words::{HeadKind, Layer};
use clap::{Args, Subcommand};

use super::{shell, sources};
use crate::drafting::Drafting;
use crate::failure::{Done, Failure};
use crate::reach::reach;
use crate::session::{Got, Session, name};
use crate::value::{self, joined};

reach! {
    "assignment list": ListAssignments;
    "assignment show": ReadAssignment, ReadAssignmentRevision;
    "assignment history": ListAssignmentRevisions;
    "assignment add": PutDraftAssignment;
    "assignment remove": PutDraftAssignment;
}

#[derive(Subcommand)]
pub enum Command {
    #[command(flatten)]
    Read(sources::Command),
    /// Have machines use a fragment or profile, in your draft
    Add(Selection),
    /// Take a fragment or profile off machines, in your draft
    Remove(Selection),
}

#[derive(Args)]
pub struct Selection {
    /// The fragment
    #[arg(add = shell::fragments())]
    name: String,
    /// The name is a profile's
    #[arg(long)]
    profile: bool,
    /// Machines, or `workers`, `control-planes` or `all`
    #[arg(long, required = true, value_delimiter = ',', value_name = "MACHINES", add = shell::machines())]
    on: Vec<String>,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        let (selection, wanted) = match self {
            Self::Read(command) => return command.run(s, HeadKind::Assignment),
            Self::Add(selection) => (selection, true),
            Self::Remove(selection) => (selection, false),
        };
        let cluster = s.cluster()?.id;
        let machines = chosen(s, cluster, &selection.on)?;
        let used = match (selection.profile, wanted) {
            (true, wanted) => Use::Profile(wanted),
            (false, true) => Use::Fragment(Some(existing(s, cluster, &selection.name)?.layer)),
            (false, false) => Use::Fragment(None),
        };
        select(s, cluster, &machines, &selection.name, used)?;
        super::draft::changed(s, cluster)
    }
}

/// The revisions of one kind, by name or machine: the draft's, or else the published ones.
fn proposed(
    s: &Session,
    cluster: ClusterId,
    kind: HeadKind,
) -> Done<BTreeMap<String, Option<RevisionId>>> {
    let heads = sources::heads(s, kind, cluster.as_str())?;
    let mut all: BTreeMap<_, _> = heads
        .iter()
        .map(|head| {
            (
                head.name.clone().unwrap_or(joined(head.machine)),
                head.revision,
            )
        })
        .collect();
    for entry in Drafting::current(s, cluster)?
        .into_iter()
        .flat_map(|own| own.draft.body.entries)
    {
        match (kind, entry) {
            (HeadKind::Fragment, DraftEntry::Fragment(one)) => {
                all.insert(one.name, one.revision.map(Into::into))
            }
            (HeadKind::Assignment, DraftEntry::Assignment(one)) => {
                all.insert(one.machine.to_string(), one.revision.map(Into::into))
            }
            _ => None,
        };
    }
    Ok(all)
}

pub fn fragment(s: &Session, cluster: ClusterId, name: &str) -> Done<Option<FragmentRevision>> {
    match proposed(s, cluster, HeadKind::Fragment)?
        .remove(name)
        .flatten()
    {
        Some(RevisionId::Fragment(revision)) => Ok(Some(
            s.read(routes::ReadFragmentRevision { revision })?.body,
        )),
        _ => Ok(None),
    }
}

pub fn existing(s: &Session, cluster: ClusterId, name: &str) -> Done<FragmentRevision> {
    fragment(s, cluster, name)?.ok_or_else(|| {
        Failure::new(format!("No fragment {name} is published or in your draft."))
            .next("bronzectl fragment list")
    })
}

/// The machines that `--on` names.
pub fn chosen(s: &Session, cluster: ClusterId, on: &[String]) -> Done<Vec<Got<Machine>>> {
    let all = s.machines(cluster)?;
    let mut chosen = BTreeMap::new();
    for word in on {
        let mut fitting = Vec::new();
        match word.as_str() {
            "all" => fitting.clone_from(&all),
            "workers" | "control-planes" => {
                for machine in &all {
                    match is_worker(s, machine)? {
                        Some(worker) => {
                            fitting.extend((worker == (word == "workers")).then(|| machine.clone()))
                        }
                        None => s.out.warn(format!(
                            "{} is left out: no release says whether it is a worker.",
                            name(machine)
                        )),
                    }
                }
            }
            given => fitting.push(s.machine_among(&all, given)?),
        }
        if fitting.is_empty() {
            return Err(Failure::new(format!("--on {word} fits no machine."))
                .next("bronzectl machine list"));
        }
        chosen.extend(fitting.into_iter().map(|machine| (name(&machine), machine)));
    }
    Ok(chosen.into_values().collect())
}

/// A machine's type stands in its configuration alone, which Talos's library has written.
fn is_worker(s: &Session, machine: &Machine) -> Done<Option<bool>> {
    let Some(release) = machine.desired else {
        return Ok(None);
    };
    let text = s
        .read(routes::ReadReleaseReview::new(release, machine.id))?
        .body
        .configuration
        .unwrap_or_default();
    let mut below = text.lines().skip_while(|line| *line != "machine:");
    Ok(below
        .find_map(|line| line.trim().strip_prefix("type: "))
        .map(|kind| kind == "worker"))
}

#[derive(Clone, Copy)]
pub enum Use {
    /// In this layer, or not at all.
    Fragment(Option<Layer>),
    Profile(bool),
}

/// Changes one name in what each machine uses, and keeps the others in their order.
pub fn select(
    s: &Session,
    cluster: ClusterId,
    machines: &[Got<Machine>],
    source: &str,
    used: Use,
) -> Done {
    let now = proposed(s, cluster, HeadKind::Assignment)?;
    let wanted = matches!(used, Use::Fragment(Some(_)) | Use::Profile(true));
    let set = |names: &mut Vec<String>, wanted: bool| match wanted {
        true if names.iter().any(|name| name == source) => {}
        true => names.push(source.to_owned()),
        false => names.retain(|name| name != source),
    };
    let mut changed = Vec::new();
    for machine in machines {
        let before = match now.get(machine.id.as_str()) {
            Some(Some(RevisionId::Assignment(id))) => s
                .read(routes::ReadAssignmentRevision::new(*id))
                .map(|read| (read.body.profiles, read.body.fragments))?,
            _ => Default::default(),
        };
        let (mut profiles, mut fragments) = before.clone();
        match used {
            Use::Profile(wanted) => set(&mut profiles, wanted),
            Use::Fragment(of) => Layer::ALL
                .into_iter()
                .for_each(|layer| set(fragments.entry(layer).or_default(), of == Some(layer))),
        }
        fragments.retain(|_, names| !names.is_empty());
        if (&profiles, &fragments) != (&before.0, &before.1) {
            let body = assignment(&profiles, &fragments)?;
            let mut drafting = Drafting::current_or_new(
                s,
                cluster,
                &format!("{} {source}", if wanted { "Use" } else { "Stop using" }),
            )?;
            drafting.change(
                routes::PutDraftAssignment::new(drafting.draft.id, machine.id),
                &body,
            )?;
            changed.push(name(machine));
        }
    }
    s.out.say(match (changed.is_empty(), wanted) {
        (true, true) => format!("They use {source} already."),
        (true, false) => format!("None of them names {source} itself. It may come with a profile."),
        (false, true) => format!("{source} is given to {}.", joined(changed)),
        (false, false) => format!("{source} is taken off {}.", joined(changed)),
    });
    Ok(())
}

pub fn assignment(
    profiles: &[String],
    fragments: &BTreeMap<Layer, Vec<String>>,
) -> Done<PutAssignment> {
    let texts = |names: &[String]| {
        names
            .iter()
            .map(|name| value::text("A name", name))
            .collect::<Done<Vec<_>>>()
    };
    let fragments = fragments
        .iter()
        .map(|(layer, names)| Ok((*layer, texts(names)?)));
    Ok(PutAssignment {
        profiles: texts(profiles)?,
        fragments: Some(fragments.collect::<Done<_>>()?),
    })
}
