//! `apply`: fills a draft from a folder.

use std::path::PathBuf;

use bronzeward_client::api::bodies::draft::DraftEntry;
use bronzeward_client::api::routes;
use bronzeward_client::wording::count;
use bronzeward_words::id::ClusterId;
use clap::Args;

use super::compare::{Compared, Difference, compare};
use super::fill::{discard, fill};
use super::secrets::{self, Found};
use super::standing::Standing;
use super::{Folder, files};
use crate::drafting::Drafting;
use crate::failure::{Done, Failure, What};
use crate::publish::Publishing;
use crate::reach::reach;
use crate::session::Session;
use crate::value::joined;

reach! {
    "apply": PutDraftFragment, PublishDraft;
}

#[derive(Args)]
pub struct Apply {
    /// The folder with bronzeward.yaml
    #[arg(short, long, value_name = "DIR", default_value = ".")]
    folder: PathBuf,
    /// Also remove what the folder does not have
    #[arg(long)]
    prune: bool,
    /// Move the value at this place to OpenBao, and write its reference into the file
    #[arg(long, value_name = "[FRAGMENT:]PLACE")]
    secret: Vec<String>,
    /// What approvers read as the name of a new draft
    #[arg(long)]
    title: Option<String>,
    /// Also publish the draft
    #[arg(long)]
    publish: bool,
    #[command(flatten)]
    publishing: Publishing,
}

impl Apply {
    pub fn run(self, s: &Session) -> Done {
        if self.publishing.plan && !self.publish {
            return Err(Failure::usage("--plan needs --publish."));
        }
        let mut folder = files::read(&self.folder).what("the folder was not read")?;
        let marks = secrets::marks(&folder, &self.secret)?;
        let cluster = folder.cluster(s)?;
        let current = Drafting::current(s, cluster.id)?;
        let proposed = current.as_ref().map_or(&[][..], |one| &one.draft.entries);
        let mut standing = Standing::read(s, &cluster, proposed)?;
        Found::bared(&standing.folder, &folder, &marks).refuse(&folder)?;
        let Compared { differences, notes } = compare(
            &standing,
            &folder,
            self.prune,
            &Vec::from_iter(marks.keys()),
        )?;
        notes.iter().for_each(|note| s.out.note(note));
        if differences.is_empty() && proposed.is_empty() {
            s.out.say(format!(
                "Nothing to change: the folder is what {} has published.",
                cluster.name
            ));
            return self.plan_again(s, cluster.id);
        }
        if self.publish
            && !proposed
                .iter()
                .all(|entry| self.decides(&folder, &standing, entry))
        {
            return Err(
                Failure::new("Your open draft holds changes that are not the folder's.")
                    .next("Publish or discard it first.\nbronzectl draft show"),
            );
        }
        let removed = joined(
            differences
                .iter()
                .filter(|one| one.removes())
                .map(Difference::subject),
        );
        if !removed.is_empty() {
            s.confirm(format!("Remove {removed}?"))?;
        }
        if !proposed.is_empty() {
            s.out.note(format!(
                "Going on with your draft, which keeps its title and holds {} already.",
                count(proposed.len(), "change")
            ));
        }
        let own = current.is_none();
        let mut drafting = match current {
            Some(current) => current,
            None => Drafting::create(s, cluster.id, &self.title(&differences))?,
        };
        let done = fill(
            &mut drafting,
            &folder,
            &differences,
            &marks,
            &mut standing.revisions,
        )
        .and_then(|()| {
            differences
                .iter()
                .for_each(|one| s.out.diff(&one.lines().join("\n")));
            for name in marks.keys() {
                let stored = s.read(routes::ReadFragmentRevision::new(standing.revisions[name]))?;
                secrets::write_back(&mut folder, name, stored.body)?;
                s.out.say(format!(
                    "{} now holds references in place of its secrets.",
                    folder.fragments[name].file.display()
                ));
            }
            self.go_on(s, &mut drafting)
        });
        if own && done.is_err() {
            discard(s, &mut drafting, &done);
        }
        done
    }

    /// Whether the folder has the last word on what a draft's entry is about.
    fn decides(&self, folder: &Folder, standing: &Standing, entry: &DraftEntry) -> bool {
        let manifest = &folder.manifest;
        match entry {
            DraftEntry::ImportBase(_) => false,
            _ if self.prune => true,
            DraftEntry::Fragment(one) => folder
                .fragments
                .keys()
                .any(|name| name.as_str() == one.name),
            DraftEntry::Profile(one) => manifest
                .profiles
                .keys()
                .any(|name| name.as_str() == one.name),
            DraftEntry::Assignment(one) => manifest
                .machines
                .keys()
                .any(|name| standing.machines.get(name) == Some(&one.machine)),
        }
    }

    /// An earlier run may have ended between publishing and planning.
    fn plan_again(&self, s: &Session, cluster: ClusterId) -> Done {
        if !self.publishing.plan {
            return Ok(());
        }
        let newest = [("cluster", cluster.as_str()), ("order", "newest")];
        let release = s.first(Some(1), routes::ListReleases, &newest)?.pop();
        release.map_or(Ok(()), |release| {
            self.publishing.planning.run(s, &release, &[], None)
        })
    }

    fn title(&self, differences: &[Difference]) -> String {
        self.title.clone().unwrap_or_else(|| {
            let first = String::from_iter(differences.first().map(Difference::subject));
            match differences.len() {
                ..2 => format!("Change {first:.200}"),
                all => format!("Change {first:.200} and {} more", all - 1),
            }
        })
    }

    fn go_on(&self, s: &Session, drafting: &mut Drafting<'_>) -> Done {
        if self.publish {
            return self.publishing.run(s, drafting);
        }
        drafting.remember();
        let draft = s.read(routes::ReadDraft::new(drafting.draft.id))?;
        s.out.next("bronzectl draft publish --plan");
        s.out.done(
            &draft.raw,
            format!(
                "The folder is in draft {}. Nothing was sent to a machine.",
                s.out.id(draft.id)
            ),
        );
        Ok(())
    }
}
