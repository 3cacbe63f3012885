//! A run's commands with all that they need, or what this host lacks for them.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Component, Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bronzeward_client::api::bodies::observed::{Run, RunFile, Work};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tera::{Context, Tera};

use crate::folder::{self, Output, WorkFolder};
use crate::secrets::{Given, Secret};
use crate::{Refused, children, script};

const RUN_JSON: &str = "run.json";

/// Where programs are looked for by a runner that was given no `PATH`.
const PATH: &str = "/usr/local/bin:/usr/bin:/bin";

/// What the commands get of the runner's host.
pub struct Host<'a> {
    pub path: OsString,
    pub home: Option<OsString>,
    pub secrets: Option<&'a Path>,
}

impl<'a> Host<'a> {
    pub fn here(secrets: Option<&'a Path>) -> Self {
        Self {
            path: std::env::var_os("PATH").unwrap_or_else(|| PATH.into()),
            home: std::env::var_os("HOME"),
            secrets,
        }
    }
}

/// Nothing of it is on disk yet.
pub struct Job {
    /// Each with its program first.
    lines: Vec<Vec<String>>,
    files: Vec<File>,
    path: OsString,
    home: Option<OsString>,
    env: BTreeMap<String, Secret>,
    pub given: Given,
}

struct File {
    path: PathBuf,
    content: Vec<u8>,
    executable: bool,
}

/// A job in its folder.
pub struct Prepared {
    pub commands: Vec<Command>,
    output: Output,
}

impl Job {
    /// `work` is the run's own, or that of its reading.
    pub fn new(run: &Run, work: &Work, host: Host<'_>) -> Result<Self, Refused> {
        if run.decision.key.contains('\0') {
            return Err(Refused::at("key", "fits into a variable"));
        }
        let lines = lines(run, work)?;
        let files = work.files.iter().flatten();
        let files = files.map(|file| checked(file, &lines));
        let files = files.collect::<Result<Vec<_>, _>>()?;
        let (mut given, mut env) = (Given::default(), BTreeMap::new());
        for (name, text) in &work.env {
            if name.is_empty() || name.contains(['=', '\0']) || text.contains('\0') {
                return Err(Refused::at("env", "holds variables"));
            }
            env.insert(name.clone(), given.fill(text, host.secrets)?);
        }
        let job = Self {
            lines: in_engine(lines, work)?,
            files,
            path: env.get("PATH").map_or(host.path, |own| own.as_str().into()),
            home: host.home,
            env,
            given,
        };
        let mut numbered = job.lines.iter().enumerate();
        match numbered.find(|(number, line)| !job.finds(&line[0], *number == 0)) {
            Some((_, line)) => Err(Refused::at(
                &line[0],
                "is a program of this host, or among the action's `runtime.files`",
            )),
            None => Ok(job),
        }
    }

    /// A command that is not the first may be a file that an earlier one makes.
    fn finds(&self, program: &str, first: bool) -> bool {
        let runnable = |path: &Path| match path.is_absolute() {
            true => path
                .metadata()
                .is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0),
            false => self.files.iter().any(|file| is_same(path, &file.path)),
        };
        match program.contains('/') {
            true => !first || runnable(Path::new(program)),
            false => std::env::split_paths(&self.path).any(|one| runnable(&one.join(program))),
        }
    }

    /// Writes the files and `run.json` into a new folder.
    pub fn prepare(&self, run: &Run, work: &WorkFolder) -> Result<Prepared, Refused> {
        let unwritten = |error: std::io::Error| {
            Refused::at("work", &format!("takes the run's files ({})", error.kind()))
        };
        let output = work.begin(run.id).map_err(unwritten)?;
        let folder = work.files(run.id);
        for file in &self.files {
            folder::write(&folder.join(&file.path), &file.content, file.executable)
                .map_err(unwritten)?;
        }
        let told = format!("{:#}\n", told(run));
        folder::write(&folder.join(RUN_JSON), told.as_bytes(), false).map_err(unwritten)?;
        let command = |line: &Vec<String>| {
            let mut command = match line[0].contains('/') {
                true => Command::new(folder.join(&line[0])),
                false => Command::new(&line[0]),
            };
            command
                .args(&line[1..])
                .current_dir(&folder)
                .env_clear()
                .env("PATH", &self.path)
                .env("HOME", self.home.as_deref().unwrap_or(folder.as_os_str()))
                .envs(self.env.iter().map(|(name, value)| (name, value.as_str())))
                .env("BRONZEWARD_KEY", &run.decision.key)
                .env("BRONZEWARD_RUN", run.id.as_str());
            command
        };
        Ok(Prepared {
            commands: self.lines.iter().map(command).collect(),
            output,
        })
    }
}

impl Prepared {
    pub async fn run(self, deadline: Option<Instant>) -> Option<i32> {
        let run = move || children::run(self.commands, &self.output, deadline);
        tokio::task::spawn_blocking(run).await.ok().flatten()
    }
}

/// What `run.json` holds.
fn told(run: &Run) -> Value {
    let mut told = json!(run.decision);
    told["run"] = json!(run.id);
    told["ended"] = json!(run.ended_at.is_some());
    told["exit_code"] = json!(run.exit_code);
    told
}

/// The templates see nothing that was observed: outside text must not become a command.
fn lines(run: &Run, work: &Work) -> Result<Vec<Vec<String>>, Refused> {
    let mut context = Context::new();
    context.insert("input", &work.input);
    context.insert("params", &work.params);
    context.insert("origin_resource", &run.origin_resource);
    let tera = Tera::new();
    let line = |(number, templates): (usize, &Vec<String>)| {
        if templates.is_empty() {
            return Err(Refused::at(&format!("exec[{number}]"), "names a program"));
        }
        let word = |(index, template): (usize, &String)| {
            let word = tera.render_str(template, &context, false).ok();
            word.filter(|word| !word.contains('\0')).ok_or_else(|| {
                Refused::at(
                    &format!("exec[{number}][{index}]"),
                    "is a template over what `input`, `params` and `origin_resource` hold",
                )
            })
        };
        templates.iter().enumerate().map(word).collect()
    };
    work.commands.iter().enumerate().map(line).collect()
}

fn in_engine(lines: Vec<Vec<String>>, work: &Work) -> Result<Vec<Vec<String>>, Refused> {
    match work.engine.as_deref() {
        None => Ok(lines),
        Some("nix") => {
            let features = ["--extra-experimental-features", "nix-command flakes"];
            let shell = ["develop", work.flake.as_deref().unwrap_or("."), "--command"];
            let before = [&["nix"][..], &features, &shell].concat();
            let inside = |line| before.iter().map(ToString::to_string).chain(line).collect();
            Ok(lines.into_iter().map(inside).collect())
        }
        Some(_) => Err(Refused::at("runtime.engine", "is `nix`")),
    }
}

/// A file that a command names as its program is one, whatever its mode was.
fn checked(file: &RunFile, lines: &[Vec<String>]) -> Result<File, Refused> {
    let path = PathBuf::from(&file.path);
    let inside = |part| matches!(part, Component::Normal(_));
    if file.path.is_empty() || !path.components().all(inside) || path.starts_with(RUN_JSON) {
        let rule = "lies inside the run's folder, and is not `run.json`";
        return Err(Refused::at(&file.path, rule));
    }
    let content = match (&file.text, &file.base64) {
        (Some(text), _) => Some(text.clone().into_bytes()),
        (None, encoded) => encoded.as_ref().and_then(|one| STANDARD.decode(one).ok()),
    };
    let intact = |content: &Vec<u8>| format!("{:x}", Sha256::digest(content)) == file.sha256;
    let content = content.filter(intact);
    let content = content.ok_or_else(|| Refused::at(&file.path, "is as its hash says"))?;
    let called = |line: &Vec<String>| is_same(Path::new(&line[0]), &path);
    let executable = file.executable || lines.iter().any(called);
    let script = executable.then(|| script::runnable(&content)).flatten();
    Ok(File {
        path,
        content: script.unwrap_or(content),
        executable,
    })
}

fn is_same(named: &Path, file: &Path) -> bool {
    named.strip_prefix(".").unwrap_or(named) == file
}
