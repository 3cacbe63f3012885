//! Checking a folder of modules, bringing it in, and what was brought in before.

use std::path::{Path, PathBuf};

use base64::prelude::{BASE64_STANDARD, Engine};
use bronzeward_client::api::bodies::observed::{
    ActionRole, Configuration, ModuleFailure, ModuleFile, PutModules,
};
use bronzeward_client::api::{InputText, routes};
use bronzeward_client::wording::count;
use bronzeward_client::wording::observed::spelled;
use clap::{Args, Subcommand, ValueHint};
use serde::Deserialize;
use serde_json::json;

use super::folder::{Folder, Found};
use crate::commands::common::{Listing, NEWEST, rows};
use crate::failure::{Done, Failure, What};
use crate::reach::reach;
use crate::session::{Got, Session};
use crate::value::{self, joined, quoted};

reach! {
    "modules put": CreateObservationConfiguration;
    "modules check": CreateObservationConfiguration;
    "modules list": ListObservationConfigurations;
    "modules show": ReadObservationConfiguration;
}

#[derive(Subcommand)]
pub enum Command {
    /// Bring a folder in, in place of all modules that are there; approvals of decisions end
    Put(Named),
    /// Say whether a folder would be taken, and keep nothing of it
    Check(Named),
    /// List what was brought in, newest first
    List(Listing),
    /// Show a revision of the modules: its actions and its files
    Show {
        /// Its identifier, or the start of it; by default the current one
        id: Option<String>,
    },
}

#[derive(Args)]
pub struct Named {
    /// The folder with bronzeward.toml and a folder for each module; hidden files and editors' copies are left out
    #[arg(value_hint = ValueHint::DirPath)]
    dir: PathBuf,
}

impl Command {
    pub fn run(self, s: &Session) -> Done {
        match self {
            Self::Put(Named { dir }) => {
                let kept = send(s, &dir, false).what("the modules were not brought in")?;
                let id = joined(kept.id.map(|id| s.out.id(id)));
                s.out.done(
                    &kept.raw,
                    format!("The modules are {id} now: {}.", contents(&kept)),
                );
                s.out.next("bronzectl collection list");
            }
            Self::Check(Named { dir }) => {
                let checked = send(s, &dir, true).what("the modules would not be taken")?;
                let said = format!(
                    "They would be taken: {}. Nothing was kept.",
                    contents(&checked)
                );
                s.out.done(&checked.raw, said);
                s.out.next(format!(
                    "bronzectl modules put {}",
                    quoted(&dir.to_string_lossy())
                ));
            }
            Self::List(listing) => {
                listing.show(s, "modules", &["ID", "BROUGHT IN", "BY", "HAS"], &|| {
                    let route = routes::ListObservationConfigurations;
                    rows(s.first(listing.bound(), route, &[NEWEST])?, |one| {
                        Ok(vec![
                            joined(one.id.map(|id| s.out.id(id))),
                            joined(one.created_at.as_ref().map(value::time)),
                            author(s, one),
                            contents(one),
                        ])
                    })
                })?;
            }
            Self::Show { id } => show(s, &find(s, id.as_deref())?),
        }
        Ok(())
    }
}

fn send(s: &Session, dir: &Path, check: bool) -> Done<Got<Configuration>> {
    let folder = Folder::read(dir)?;
    let place = |path: &str| {
        let whole = dir.join(path);
        spelled(&whole.strip_prefix(".").unwrap_or(&whole).to_string_lossy())
    };
    if !folder.left_out.is_empty() {
        let all = joined(folder.left_out.iter().map(|path| place(path)));
        s.out.note(format!("Left out: {all}"));
    }
    for file in &folder.files {
        if let Some(why) = file.would_not_start() {
            s.out.warn(format!("{}: {why}.", place(&file.path)));
        }
    }
    let mut failures = folder.failures.clone();
    // What only the disk shows refuses the folder too, and is said with all that the server finds.
    let body = PutModules {
        files: folder.files.iter().map(sent).collect(),
        check: check || !failures.is_empty(),
    };
    let mut refusal = None;
    if !folder.is_too_large() {
        match s.write(routes::CreateObservationConfiguration, &body) {
            Ok(taken) if failures.is_empty() => {
                for unused in &taken.unused {
                    s.out
                        .note(format!("{}: nothing here uses it", place(unused)));
                }
                return Ok(taken);
            }
            Ok(_) => {}
            Err(failure) => {
                let listed = failure
                    .problem
                    .as_ref()
                    .and_then(|it| it.members.get("failures"));
                match listed.and_then(|all| Vec::<ModuleFailure>::deserialize(all).ok()) {
                    Some(listed) => failures.extend(listed),
                    None => return Err(failure),
                }
                refusal = failure.problem;
            }
        }
    }
    failures.sort_by_key(|one| (one.path.clone(), one.line));
    s.out.data(&json!({ "failures": failures }));
    for one in &failures {
        let message = spelled(&one.message);
        s.out.note(format!(
            "{}:{}: {}: {message}",
            place(&one.path),
            one.line,
            one.rule
        ));
    }
    let why = format!(
        "The folder fails {}. Nothing has changed.",
        count(failures.len(), "check")
    );
    Err(Failure {
        problem: refusal,
        ..Failure::new(why).next("Correct what is named above, then try again.")
    })
}

/// Byte for byte, in either form.
fn sent(file: &Found) -> ModuleFile {
    let text = str::from_utf8(&file.content)
        .ok()
        .filter(|text| !text.contains('\0'));
    let encoded = || InputText::new(BASE64_STANDARD.encode(&file.content));
    ModuleFile {
        path: file.path.clone(),
        text: text.map(|text| InputText::new(text.to_owned())),
        base64: text.is_none().then(encoded),
        executable: file.executable,
    }
}

fn find(s: &Session, given: Option<&str>) -> Done<Got<Configuration>> {
    let all = routes::ListObservationConfigurations;
    match given {
        Some(given) => s.read(routes::ReadObservationConfiguration::new(
            s.id("modules", all, given)?,
        )),
        None => s.first(Some(1), all, &[NEWEST])?.pop().ok_or_else(|| {
            Failure::new("No modules are here yet.").next("bronzectl modules put DIR")
        }),
    }
}

fn contents(modules: &Configuration) -> String {
    let (actions, files) = (modules.actions.len(), modules.files.len());
    format!("{} in {}", count(actions, "action"), count(files, "file"))
}

fn author(s: &Session, modules: &Configuration) -> String {
    joined(
        modules
            .author
            .iter()
            .map(|author| s.called(author.principal)),
    )
}

fn show(s: &Session, modules: &Got<Configuration>) {
    let lines = |all: Vec<&String>| Vec::from_iter(all.iter().map(|one| spelled(one))).join("\n");
    let actions = |role| {
        let its = modules.actions.iter().filter(|action| action.role == role);
        lines(its.map(|action| &action.name).collect())
    };
    s.out.record(
        &modules.raw,
        &[
            ("Modules", joined(modules.id)),
            (
                "Brought in",
                joined(modules.created_at.as_ref().map(value::time)),
            ),
            ("By", author(s, modules)),
            ("Producers", actions(ActionRole::Producer)),
            ("Subscribers", actions(ActionRole::Subscriber)),
            ("Unused", lines(modules.unused.iter().collect())),
            ("Evaluator", modules.evaluator.clone()),
        ],
    );
    if s.out.for_people() {
        let rows = modules.files.iter().map(|file| {
            let mark = if file.executable { " (executable)" } else { "" };
            vec![
                format!("{}{mark}", spelled(&file.path)),
                file.sha256.clone(),
            ]
        });
        s.out.say("");
        s.out.table(&["FILE", "SHA-256"], rows.collect());
    }
}
