//! Keeps secrets out of a folder: refuses those in it, and puts references where it is asked to.

use std::collections::BTreeMap;

use bronzeward_client::api::bodies::head::{FragmentRevision, TakenSecret};
use bronzeward_client::wording;
use bronzeward_words::name::Name;

use super::compare::spots;
use super::manifest::Declared;
use super::{Folder, files, yaml};
use crate::failure::{Done, Failure};
use crate::value::{joined, quoted};

/// What the server leaves of a comment that tells a secret.
const TAKEN_OUT: &str = "(taken out: it held a secret)";

/// The places that `--secret` names, by fragment.
pub type Marks = BTreeMap<Name, Vec<String>>;

/// The paths in a text that a person means by `machine.files[0].content` or by the server's form.
pub fn meant(documents: &[yaml::Node], given: &str) -> Vec<String> {
    let paths = yaml::places(documents).into_iter().map(|(path, _)| path);
    paths
        .filter(|path| {
            path == given
                || wording::place(path) == given
                || path
                    .split_once('/')
                    .is_some_and(|(_, below)| below == given.trim_start_matches('/'))
        })
        .collect()
}

pub fn marks(folder: &Folder, given: &[String]) -> Done<Marks> {
    let mut marks = Marks::new();
    for (number, one) in (1..).zip(given) {
        let mut found = Vec::new();
        for (name, fragment) in &folder.fragments {
            let paths = meant(
                &fragment.documents,
                one.strip_prefix(&format!("{name}:")).unwrap_or(one),
            );
            found.extend(paths.iter().map(|path| format!("{name}:{path}")));
            for (path, node) in yaml::places(&fragment.documents) {
                if paths.contains(&path) && node.reference().is_none() {
                    marks.entry(name.clone()).or_default().push(path);
                }
            }
            // The server reads embedded documents, and names their places behind a bar.
            if let Some(inner) = one
                .strip_prefix(&format!("{name}:"))
                .filter(|path| path.contains('|'))
            {
                marks
                    .entry(name.clone())
                    .or_default()
                    .push(inner.to_owned());
                found.push(one.clone());
            }
        }
        if found.len() > 1 {
            return Err(Failure::usage(format!(
                "--secret fits several places. Name one of {}.",
                joined(found)
            )));
        }
        if found.is_empty() {
            return Err(Failure::usage(format!(
                "No fragment has the place of --secret number {number}. Write one as machine.files[0].content."
            )));
        }
    }
    Ok(marks)
}

/// The secrets of a folder that nobody asked to move.
#[derive(Default)]
pub struct Found {
    lines: Vec<String>,
    flags: Vec<String>,
}

impl Found {
    /// Values where the server has references: these need no asking.
    pub fn bared(old: &Folder, new: &Folder, marks: &Marks) -> Self {
        let mut found = Self::default();
        for (name, fragment) in &new.fragments {
            let open = new.manifest.declared(name).not_secret;
            let open = Vec::from_iter(open.iter().flat_map(|one| meant(&fragment.documents, one)));
            for spot in spots(old, new, name) {
                let outer = || !meant(&fragment.documents, &spot.path).is_empty();
                if spot.bared && outer() && !open.contains(&spot.path) {
                    found.add(new, name, marks, &spot.path, "a reference stood here");
                }
            }
        }
        found
    }

    /// What the server took out of a fragment before it stored `stored`.
    pub fn taken(
        &mut self,
        folder: &Folder,
        name: &Name,
        marks: &Marks,
        taken: &[TakenSecret],
        stored: &str,
    ) {
        for one in taken {
            self.add(
                folder,
                name,
                marks,
                &one.path,
                wording::secret_reason(one.why),
            );
        }
        let fragment = &folder.fragments[name];
        if !marks.contains_key(name)
            && stored.matches(TAKEN_OUT).count() > fragment.text.matches(TAKEN_OUT).count()
        {
            self.lines.push(format!(
                "{}: a comment holds a secret",
                fragment.file.display()
            ));
        }
    }

    fn add(&mut self, folder: &Folder, name: &Name, marks: &Marks, path: &str, why: &str) {
        if marks
            .get(name)
            .is_some_and(|marked| marked.iter().any(|one| one == path))
        {
            return;
        }
        let fragment = &folder.fragments[name];
        let node = yaml::places(&fragment.documents)
            .into_iter()
            .find(|(one, _)| one == path);
        let line = node
            .map(|(_, node)| format!(":{}", node.line))
            .unwrap_or_default();
        let place = wording::place(path);
        self.lines.push(format!(
            "{}{line}: {place} ({why})",
            fragment.file.display()
        ));
        let place = if meant(&fragment.documents, &place) == [path] {
            &place
        } else {
            path
        };
        self.flags
            .push(format!(" --secret {}", quoted(&format!("{name}:{place}"))));
    }

    pub fn refuse(self, folder: &Folder) -> Done {
        if self.lines.is_empty() {
            return Ok(());
        }
        let mend = match self.flags.is_empty() {
            true => "Delete the comment.".to_owned(),
            false => format!(
                "A place that only looks like one goes under fragments.NAME.notSecret in bronzeward.yaml.\n\
                 This moves the values to OpenBao and writes references into the files:\nbronzectl apply -f {}{}",
                quoted(&folder.manifest_file.to_string_lossy()),
                self.flags.concat(),
            ),
        };
        Err(Failure::new(self.lines.join("\n"))
            .what("the folder holds a secret")
            .next(format!(
                "A secret that was pushed to git must be replaced.\n{mend}"
            )))
    }
}

/// Gives a file the text that the server stored for it.
pub fn write_back(folder: &mut Folder, name: &Name, stored: FragmentRevision) -> Done {
    let not_secret = folder.manifest.declared(name).not_secret;
    folder.manifest.declare(
        name,
        Declared {
            not_secret,
            ..Declared::of(stored.declarations)
        },
    );
    let old = files::text(&folder.manifest_file)?;
    let new = folder.manifest.written_over(&old);
    if new != old {
        files::write(&folder.manifest_file, &new)?;
    }
    files::write(&folder.fragments[name].file, &stored.document)
}
