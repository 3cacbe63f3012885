//! `convert`: the patches of talhelper or topf as a folder. It asks no server.

mod list_patch;
mod patches;
mod talhelper;
#[cfg(test)]
mod tests;
mod topf;

use std::path::{Path, PathBuf};

use bronzeward_client::wording::count;
use clap::{Args, Subcommand};
use serde_json::json;

use crate::failure::{Done, Failure};
use crate::folder::{Fragment, files};
use crate::reach::reach;
use crate::session::Session;
use crate::value::quoted;

reach! {
    "convert talhelper": ;
    "convert topf": ;
}

#[derive(Subcommand)]
pub enum Convert {
    /// Write the patches of a talconfig.yaml into a new folder
    Talhelper {
        #[command(flatten)]
        places: Places,
        /// The value of ${NAME}. It is written into the folder, so give no secret
        #[arg(long, value_name = "NAME=VALUE")]
        set: Vec<String>,
    },
    /// Write the patches beside a topf.yaml into a new folder
    Topf(Places),
}

#[derive(Args)]
pub struct Places {
    /// The other tool's file, or the folder that holds it
    #[arg(default_value = ".")]
    source: PathBuf,
    /// The folder to make [default: the cluster's name]
    #[arg(short, long, value_name = "DIR")]
    folder: Option<PathBuf>,
}

impl Places {
    fn file(&self, name: &str) -> Done<PathBuf> {
        match self.source.is_dir() {
            true => {
                Ok(files::either(&self.source, name)?.unwrap_or_else(|| self.source.join(name)))
            }
            false => Ok(self.source.clone()),
        }
    }
}

fn beside(file: &Path) -> &Path {
    file.parent().unwrap_or(Path::new(""))
}

impl Convert {
    pub fn run(self, s: &Session) -> Done {
        let (mut patches, places) = match self {
            Self::Talhelper { places, set } => {
                let set = set
                    .iter()
                    .map(|one| one.split_once('='))
                    .collect::<Option<_>>();
                let set = set.ok_or_else(|| Failure::usage("--set takes NAME=VALUE."))?;
                (
                    talhelper::read(&places.file("talconfig.yaml")?, &set)?,
                    places,
                )
            }
            Self::Topf(places) => (topf::read(&places.file("topf.yaml")?)?, places),
        };
        if let Some(cluster) = &s.options.cluster {
            patches.cluster.clone_from(cluster);
        }
        let root = places
            .folder
            .unwrap_or_else(|| patches::name(&patches.cluster, |_| true).as_str().into());
        if files::either(&root, files::MANIFEST)?.is_some() || root.join("fragments").exists() {
            return Err(
                Failure::new(format!("{} holds a cluster already.", root.display()))
                    .next("Name a new folder with -f."),
            );
        }
        let manifest = patches.settle();
        let mut written = Vec::new();
        for patch in &patches.written {
            let file = Fragment::place(&root, patch.layer, &patch.name);
            files::write(&file, &patch.text)?;
            written.push(format!("{}  from {}", file.display(), patch.origin));
        }
        files::write(&root.join(files::MANIFEST), &manifest.written())?;
        if !s
            .out
            .data(&json!({"written": written, "left": patches.left, "check": patches.check}))
        {
            s.out.heading(format!(
                "{} for {} in {}",
                count(written.len(), "fragment"),
                count(manifest.machines.len(), "machine"),
                root.display()
            ));
            written
                .iter()
                .for_each(|line| s.out.say(format!("  {line}")));
            for (heading, lines) in [
                (
                    "Not converted; an imported machine keeps what it has of these",
                    &patches.left,
                ),
                ("To check", &patches.check),
            ] {
                if !lines.is_empty() {
                    s.out.heading(format!("\n{heading}"));
                    lines.iter().for_each(|line| s.out.say(format!("  {line}")));
                }
            }
        }
        s.out.note("\nBefore you commit the folder, have it checked for secrets. No machine should show a change.");
        s.out.next(format!(
            "bronzectl diff -f {} --preview",
            quoted(&root.to_string_lossy())
        ));
        Ok(())
    }
}
