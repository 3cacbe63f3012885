//! `diff`: what a folder would change, in the sources or on each machine.

use std::path::PathBuf;

use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::plan::ChangeEffect;
use bronzeward_client::api::bodies::preview::{Preview, PreviewState};
use bronzeward_client::api::routes;
use bronzeward_client::wording::{self, count};
use clap::Args;
use serde_json::json;

use super::comment::Comment;
use super::compare::{Compared, Difference, compare};
use super::files;
use super::fill::{discard, fill};
use super::secrets::{Found, Marks};
use super::standing::Standing;
use crate::drafting::Drafting;
use crate::failure::{Done, Exit, Failure, What};
use crate::follow;
use crate::out::Format;
use crate::reach::reach;
use crate::session::{Got, Session};

reach! {
    "diff": CreateDraft, PreviewDraft, ReadPreview;
}

#[derive(Args)]
#[command(
    after_help = "Exit: 0 without a difference, 2 with one. Without --preview any role will do."
)]
pub struct Diff {
    /// The folder with bronzeward.yaml
    #[arg(short, long, value_name = "DIR", default_value = ".")]
    folder: PathBuf,
    /// Count what the folder does not have as removed
    #[arg(long)]
    prune: bool,
    /// Have the server check the folder and show what changes on each machine
    #[arg(long)]
    preview: bool,
}

impl Diff {
    pub fn run(self, s: &Session) -> Done {
        let folder = files::read(&self.folder).what("the folder was not read")?;
        let cluster = folder.cluster(s)?;
        let mut standing = Standing::read(s, &cluster, &[])?;
        Found::bared(&standing.folder, &folder, &Marks::new()).refuse(&folder)?;
        let Compared { differences, notes } = compare(&standing, &folder, self.prune, &[])?;
        notes.iter().for_each(|note| s.out.note(note));
        let mut comment = Comment {
            summary: match differences.len() {
                0 => format!("{}: the folder is what is published", cluster.name),
                all => format!(
                    "{}: {} from what is published",
                    cluster.name,
                    count(all, "difference")
                ),
            },
            blocks: differences.iter().map(Difference::lines).collect(),
        };
        let mut data = json!({ "items": Vec::from_iter(differences.iter().map(Difference::json)) });
        let mut refused = None;
        if self.preview && !differences.is_empty() {
            let mut drafting = Drafting::create(s, cluster.id, "Preview of a folder")?;
            let filled = fill(
                &mut drafting,
                &folder,
                &differences,
                &Marks::new(),
                &mut standing.revisions,
            );
            let preview = filled.and_then(|()| previewed(s, &mut drafting));
            discard(s, &mut drafting, &preview);
            let Got { body, raw, .. } = preview?;
            data["preview"] = raw;
            if let Some(result) = &body.result {
                let called = |id| {
                    standing
                        .machines
                        .iter()
                        .find(|(_, one)| **one == id)
                        .map_or(id.to_string(), |(name, _)| name.clone())
                };
                comment = Comment::of_preview(&cluster.name, result, called, comment.blocks);
                let mut changes = result.machines.iter().flat_map(|one| &one.changes);
                refused = changes
                    .find(|one| one.effect == ChangeEffect::Refused)
                    .map(wording::field);
            }
        }
        match s.out.format {
            Format::Markdown => s.out.line(comment.markdown()),
            Format::Name => differences.iter().for_each(|one| s.out.line(&one.name)),
            _ if s.out.data(&data) => {}
            _ => {
                s.out.heading(&comment.summary);
                s.out.diff(&comment.blocks.concat().join("\n"));
            }
        }
        if let Some(field) = refused {
            return Err(
                Failure::new(format!("Talos takes the change of {field} in no mode."))
                    .what("the folder could not be planned"),
            );
        }
        if differences.is_empty() {
            return Ok(());
        }
        if !self.preview {
            s.out
                .note("--preview shows the values, and what they do on each machine.");
        }
        Err(Failure::silent(Exit::Changes))
    }
}

fn previewed(s: &Session, drafting: &mut Drafting<'_>) -> Done<Got<Preview>> {
    let preview = drafting
        .change(routes::PreviewDraft::new(drafting.draft.id), &Nothing {})?
        .id;
    let mut ended = follow::until(s, "Run it again with a longer --timeout.", || {
        let read = s.read(routes::ReadPreview { preview })?;
        Ok((read.state != PreviewState::Running).then_some(read))
    })?;
    match ended.body.error.take() {
        Some(problem) => Err(Failure::from(problem).what("the folder could not be published")),
        None => Ok(ended),
    }
}
