//! `export`: writes what a cluster has published into a folder.

use std::path::PathBuf;

use bronzeward_client::wording::count;
use clap::Args;

use super::compare::spots;
use super::manifest::Declared;
use super::standing::Standing;
use super::{Folder, files};
use crate::failure::{Done, Failure, What};
use crate::reach::reach;
use crate::session::Session;
use crate::value::{joined, quoted};

reach! {
    "export": ReadFragmentRevision;
}

#[derive(Args)]
pub struct Export {
    /// A new folder, or one to bring up to date. Files that mean the same are left alone
    #[arg(value_name = "DIR")]
    folder: PathBuf,
}

impl Export {
    pub fn run(self, s: &Session) -> Done {
        let root = &self.folder;
        let (old, cluster, old_text) = match files::either(root, files::MANIFEST)? {
            Some(file) => {
                let old = files::read(root).what("the folder was not read")?;
                let cluster = old.cluster(s)?;
                (old, cluster, files::text(&file)?)
            }
            None => (
                Folder {
                    manifest_file: root.join(files::MANIFEST),
                    ..Folder::default()
                },
                s.cluster()?,
                String::new(),
            ),
        };
        let mut new = Standing::read(s, &cluster, &[])?.folder;
        let (mut writes, mut gone) = (Vec::new(), Vec::new());
        for (name, fragment) in &new.fragments {
            // The server does not keep these.
            let not_secret = old.manifest.declared(name).not_secret;
            new.manifest.declare(
                name,
                Declared {
                    not_secret,
                    ..new.manifest.declared(name)
                },
            );
            match old
                .fragments
                .get(name)
                .filter(|one| one.layer == fragment.layer)
            {
                Some(_) if spots(&old, &new, name).is_empty() => {}
                Some(before) => writes.push((before.file.clone(), &fragment.text)),
                None => writes.push((root.join(&fragment.file), &fragment.text)),
            }
        }
        for (name, before) in &old.fragments {
            if new
                .fragments
                .get(name)
                .is_none_or(|one| one.layer != before.layer)
            {
                gone.push(&before.file);
            }
        }
        let manifest = new.manifest.written_over(&old_text);
        if manifest != old_text {
            writes.push((old.manifest_file.clone(), &manifest));
        }
        let replaced = writes
            .iter()
            .filter(|(file, _)| file.exists())
            .map(|(file, _)| format!("replace {}", file.display()));
        let lost =
            joined(replaced.chain(gone.iter().map(|file| format!("delete {}", file.display()))));
        if !lost.is_empty() {
            s.confirm(format!("This will {lost}. Go on?"))?;
        }
        for (file, text) in &writes {
            files::write(file, text)?;
        }
        for file in gone {
            std::fs::remove_file(file).map_err(|error| Failure::file(file, &error))?;
        }
        s.out.say(format!(
            "{} holds {}: {}, {}, {}.",
            root.display(),
            cluster.name,
            count(new.fragments.len(), "fragment"),
            count(new.manifest.profiles.len(), "profile"),
            count(new.manifest.machines.len(), "machine"),
        ));
        s.out.next(format!(
            "change a file, then bronzectl diff -f {} --preview",
            quoted(&root.to_string_lossy())
        ));
        Ok(())
    }
}
