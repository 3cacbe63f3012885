//! Completion in shells, and manual pages.

use std::path::PathBuf;
use std::time::Duration;

use bronzeward_client::api::routes;
use clap::{Args, FromArgMatches};
use clap_complete::env::{Bash, EnvCompleter, Fish, Zsh};
use clap_complete::{ArgValueCandidates, CompletionCandidate};

use crate::failure::{Done, Failure};
use crate::reach::reach;
use crate::session::{Options, Session};

reach! {
    "completion": ;
    "man": ;
}

/// Set by a shell that asks for candidates.
pub const COMPLETE: &str = "BRONZECTL_COMPLETE";
/// How long the Tab key may take.
const PATIENCE: Duration = Duration::from_secs(5);

#[derive(Args)]
pub struct Completion {
    /// Load it with `source <(bronzectl completion bash)`; in fish, pipe it into `source`
    #[arg(value_parser = ["bash", "zsh", "fish"])]
    shell: String,
}

impl Completion {
    pub fn run(self, s: &Session) -> Done {
        let shell: &dyn EnvCompleter = match self.shell.as_str() {
            "zsh" => &Zsh,
            "fish" => &Fish,
            _ => &Bash,
        };
        let mut script = Vec::new();
        shell
            .write_registration(COMPLETE, "bronzectl", "bronzectl", "bronzectl", &mut script)
            .map_err(|error| Failure::new(error.to_string()))?;
        s.out.line(String::from_utf8_lossy(&script));
        Ok(())
    }
}

#[derive(Args)]
pub struct Man {
    /// The folder; it is made if it is not there
    dir: PathBuf,
}

impl Man {
    pub fn run(self) -> Done {
        std::fs::create_dir_all(&self.dir)
            .and_then(|()| clap_mangen::generate_to(crate::command(), &self.dir))
            .map_err(|error| Failure::file(&self.dir, &error))
    }
}

pub fn machines() -> ArgValueCandidates {
    candidates(|s| {
        let all = s.list(routes::ListMachines, &[("cluster", &s.within()?)])?;
        Ok(all
            .into_iter()
            .filter_map(|machine| machine.body.name)
            .collect())
    })
}

pub fn fragments() -> ArgValueCandidates {
    candidates(|s| {
        let all = s.list(routes::ListFragments, &[("cluster", &s.within()?)])?;
        Ok(all.into_iter().map(|fragment| fragment.body.name).collect())
    })
}

pub fn apps() -> ArgValueCandidates {
    candidates(|s| {
        let all = s.list(routes::ListApps, &[])?;
        Ok(all.into_iter().map(|app| app.body.name).collect())
    })
}

pub fn hosts() -> ArgValueCandidates {
    candidates(|s| {
        let all = s.list(routes::ListHosts, &[])?.into_iter();
        let present = all.filter(|host| host.lost_at.is_none());
        Ok(present.map(|host| host.body.name).collect())
    })
}

/// Names from the server. Whatever goes wrong, there are none and nothing is said.
fn candidates(names: fn(&Session) -> Done<Vec<String>>) -> ArgValueCandidates {
    let ask = move || {
        let typed = std::env::args_os().skip_while(|word| word != "--").skip(1);
        let matches = crate::command()
            .ignore_errors(true)
            .try_get_matches_from(typed)
            .ok()?;
        names(&Session::open(Options::from_arg_matches(&matches).ok()?).ok()?).ok()
    };
    ArgValueCandidates::new(move || {
        let (answer, answered) = std::sync::mpsc::channel();
        std::thread::spawn(move || answer.send(ask()));
        let mut names = answered
            .recv_timeout(PATIENCE)
            .ok()
            .flatten()
            .unwrap_or_default();
        names.sort();
        names.dedup();
        names.into_iter().map(CompletionCandidate::new).collect()
    })
}
