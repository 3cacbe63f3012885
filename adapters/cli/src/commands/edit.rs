//! Puts a fragment's text into the draft, from an editor or a file.

use std::path::Path;
use std::process::Command;

use bronzeward_client::api::bodies::draft::PutFragment;
use bronzeward_client::api::bodies::head::{Declarations, FragmentRevision};
use bronzeward_client::api::{InputText, routes};
use bronzeward_words::Layer;
use bronzeward_words::id::ClusterId;
use bronzeward_words::name::Name;
use clap::Args;
use tempfile::TempDir;
use tokio::signal::unix::{SignalKind, signal};

use super::common::{Secrets, taken};
use super::selection::{self, Use};
use super::shell;
use crate::drafting::Drafting;
use crate::failure::{Done, Exit, Failure, What};
use crate::folder::manifest::Declared;
use crate::folder::yaml;
use crate::reach::reach;
use crate::session::Session;
use crate::{home, value};

reach! {
    "edit": PutDraftFragment;
}

/// Begins the lines that are written for the person in the editor, and taken out again.
const NOTICE: &str = "#> ";
const NEW: &str = "A new fragment: a Talos configuration patch, such as\n  machine:\n    sysctls:\n      vm.max_map_count: \"262144\"\nSecrets in it are moved to OpenBao. These lines are not stored.";

#[derive(Args)]
pub struct Edit {
    /// The fragment; a new name makes one
    #[arg(add = shell::fragments())]
    name: Name,
    /// Also have these machines use it: names, or `workers`, `control-planes` or `all`
    #[arg(long, value_delimiter = ',', value_name = "MACHINES", add = shell::machines())]
    on: Vec<String>,
    /// Where it stands in the order of patches, of which later ones win; `cluster` for a new one
    #[arg(long, value_parser = value::word::<Layer>(Layer::WORDS))]
    layer: Option<Layer>,
    /// What approvers read as the title, if this begins a draft
    #[arg(long)]
    title: Option<String>,
    #[command(flatten)]
    secrets: Secrets,
}

impl Edit {
    /// Without a file the text comes from the editor.
    pub fn run(self, s: &Session, file: Option<&Path>) -> Done {
        value::optional::<bronzeward_client::api::form::Title>("--title", self.title.as_deref())?;
        let cluster = s.cluster()?.id;
        let machines = selection::chosen(s, cluster, &self.on)?;
        let before = selection::fragment(s, cluster, self.name.as_str())?;
        let stored = match file {
            Some(file) => {
                patch(file).and_then(|text| self.store(s, cluster, before.as_ref(), &text))
            }
            None => self.edit(s, cluster, before.clone()),
        };
        if !stored.what(format!("{} was not stored", self.name))? {
            s.out.say("The text is as it was, so it was not written.");
            if machines.is_empty() || before.is_none() {
                return Ok(());
            }
        }
        if !machines.is_empty() {
            selection::select(
                s,
                cluster,
                &machines,
                self.name.as_str(),
                Use::Fragment(Some(self.layer(before.as_ref()))),
            )?;
        } else if before.is_none() {
            s.out.note(format!(
                "No machine uses it yet: bronzectl edit {} --on workers{}",
                self.name,
                s.naming(cluster)
            ));
        }
        super::draft::changed(s, cluster)
    }

    fn layer(&self, before: Option<&FragmentRevision>) -> Layer {
        self.layer
            .or(before.map(|before| before.layer))
            .unwrap_or(Layer::Cluster)
    }

    /// Opens the text again after any failure, so that no work is lost before the person gives up.
    fn edit(
        &self,
        s: &Session,
        cluster: ClusterId,
        mut before: Option<FragmentRevision>,
    ) -> Done<bool> {
        let folder = scratch().map_err(|error| {
            Failure::new(format!(
                "There is no folder for the editor's file: {}.",
                error.kind()
            ))
        })?;
        let path = folder.path().join(format!("{}.yaml", self.name));
        let mut text = before
            .as_ref()
            .map(|before| before.document.clone())
            .unwrap_or_default();
        let mut notice = if before.is_none() {
            NEW.to_owned()
        } else {
            String::new()
        };
        let mut refused = None;
        loop {
            let saved = opened(s, &path, &notice, &text)?;
            if let Some(failure) = refused.filter(|_| saved == text) {
                return Err(failure);
            }
            text = saved;
            let mut store = || {
                selection::fragment(s, cluster, self.name.as_str()).and_then(|now| {
                    let untouched = before
                        .as_ref()
                        .is_some_and(|before| before.document == text);
                    if now.as_ref().map(|now| now.id) == before.as_ref().map(|before| before.id) {
                        return self.store(s, cluster, before.as_ref(), &text);
                    } else if untouched {
                        return Ok(false);
                    }
                    before = now;
                    Err(
                    Failure::new("Somebody changed the fragment meanwhile.").next(format!(
                        "Bring their change into this text:\nbronzectl fragment history {} --diff",
                        self.name
                    )),
                )
                })
            };
            let mut stored = store();
            while let Err(failure) = &stored
                && matches!(failure.exit, Exit::NoAnswer | Exit::NotSignedIn)
            {
                s.out.note(failure.details().join("\n"));
                if !s.agrees(
                    "Your text is kept while you mend that in another terminal. Try again?",
                    true,
                )? {
                    break;
                }
                stored = store();
            }
            let Err(failure) = stored else { return stored };
            notice = format!(
                "This text was not stored. Change it to try again, or leave it as it is to give up.\n{}\nLines are counted from below this one.",
                failure.details().join("\n")
            );
            refused = Some(failure);
        }
    }

    /// Whether there was anything to store.
    fn store(
        &self,
        s: &Session,
        cluster: ClusterId,
        before: Option<&FragmentRevision>,
        text: &str,
    ) -> Done<bool> {
        let layer = self.layer(before);
        let same = before.map_or(text.trim().is_empty(), |before| {
            before.document == text && before.layer == layer && self.secrets.secret.is_empty()
        });
        if same {
            return Ok(false);
        }
        let served = before.map(|before| &before.declarations);
        let declared = served.cloned().map(Declared::of).unwrap_or_default();
        // The server says what is wrong with a text that cannot be read.
        let references = yaml::parse(text)
            .ok()
            .map(|documents| declared.references_in(&documents));
        let declarations = Some(Declarations {
            references: references.or(served.map(|served| served.references.clone())),
            embedded: served.map(|served| served.embedded.clone()),
        });
        let body = PutFragment {
            layer,
            document: InputText::new(text.to_owned()),
            marks: value::places(&self.secrets.secret),
            not_secret: value::places(&self.secrets.not_secret),
            declarations,
        };
        let title = self.title.clone().unwrap_or(format!(
            "{} {}",
            if before.is_some() { "Change" } else { "Add" },
            self.name
        ));
        let mut drafting = Drafting::current_or_new(s, cluster, &title)?;
        if self.title.is_some() && drafting.draft.title != title {
            s.out.note(
                "Your open draft keeps its title. `bronzectl draft new TITLE` begins another one.",
            );
        }
        let update = drafting.change(
            routes::PutDraftFragment::new(drafting.draft.id, self.name.clone()),
            &body,
        )?;
        s.out
            .say(format!("{} is stored, in the layer {layer}.", self.name));
        for secret in update.secrets.iter().flatten() {
            s.out.say(format!("  moved to OpenBao: {}", taken(secret)));
        }
        Ok(true)
    }
}

/// The text of a file that holds some YAML.
fn patch(file: &Path) -> Done<String> {
    let text = value::file(file)?;
    if text.trim().is_empty() {
        return Err(Failure::new(format!("{} is empty.", file.display())));
    }
    yaml::parse(&text).map_err(|fault| fault.of(file))?;
    Ok(text)
}

/// A private folder that also goes, with the editor's own files, when a signal ends this process.
fn scratch() -> std::io::Result<TempDir> {
    use std::os::unix::fs::PermissionsExt;

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_io()
        .build()?;
    let listen = |kind| runtime.block_on(async { signal(kind) });
    let (mut interrupt, mut terminate, mut hangup) = (
        listen(SignalKind::interrupt())?,
        listen(SignalKind::terminate())?,
        listen(SignalKind::hangup())?,
    );
    let mut builder = tempfile::Builder::new();
    builder
        .prefix("bronzectl-")
        .permissions(std::fs::Permissions::from_mode(0o700));
    // These are in memory, and the text may hold a password.
    let in_memory = std::env::var_os("XDG_RUNTIME_DIR")
        .into_iter()
        .chain(["/dev/shm".into()])
        .find_map(|dir| builder.tempdir_in(dir).ok());
    let folder = in_memory.map_or_else(|| builder.tempdir(), Ok)?;
    let path = folder.path().to_owned();
    std::thread::spawn(move || {
        runtime.block_on(async {
            tokio::select! {
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
                _ = hangup.recv() => {}
            }
        });
        let _gone_already = std::fs::remove_dir_all(path);
        std::process::exit(1);
    });
    Ok(folder)
}

/// The text as the person saved it.
fn opened(s: &Session, path: &Path, notice: &str, text: &str) -> Done<String> {
    if !s.attended() {
        return Err(Failure::new("There is no terminal for an editor.")
            .next("bronzectl draft put fragment NAME --file FILE"));
    }
    let notice: String = notice
        .lines()
        .map(|line| format!("{NOTICE}{line}\n"))
        .collect();
    home::replace(path, &format!("{notice}{text}"))?;
    let editor = ["VISUAL", "EDITOR"]
        .into_iter()
        .flat_map(std::env::var)
        .find(|editor| !editor.is_empty());
    let line = format!("{} \"$1\"", editor.as_deref().unwrap_or("vi"));
    if !Command::new("sh")
        .args(["-c", &line, "editor"])
        .arg(path)
        .status()
        .is_ok_and(|status| status.success())
    {
        return Err(
            Failure::new("The editor was interrupted, or ended with an error.")
                .next("Try again. The variable EDITOR names your editor."),
        );
    }
    let saved = value::file(path)?;
    Ok(saved
        .split_inclusive('\n')
        .filter(|line| !(line.starts_with(NOTICE) && notice.contains(line.trim_end())))
        .collect())
}
