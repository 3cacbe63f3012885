//! The runner's configuration file.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bronzeward_words::observed::Take;
use reqwest::Url;
use serde_json::{Map, Value};

use crate::Refused;

pub const KEYS: [&str; 8] = [
    "server",
    "tokenFile",
    "take",
    "modules",
    "secrets",
    "work",
    "caFile",
    "interval",
];

const INTERVAL: Duration = Duration::from_secs(5);

/// The variable by which systemd says where a service's credentials are.
const CREDENTIALS: &str = "CREDENTIALS_DIRECTORY";

#[derive(Debug, PartialEq, Eq)]
pub struct Config {
    pub server: Url,
    pub token_file: PathBuf,
    pub take: Take,
    /// All without it.
    pub modules: Option<Vec<String>>,
    pub secrets: Option<PathBuf>,
    pub work: PathBuf,
    pub ca_file: Option<PathBuf>,
    pub interval: Duration,
}

impl Config {
    pub fn read(file: &Path) -> Result<Self, Refused> {
        let unread = |_| Refused::at("file", "can be read as text");
        let text = std::fs::read_to_string(file).map_err(unread)?;
        let file = std::path::absolute(file).map_err(unread)?;
        let credentials = std::env::var_os(CREDENTIALS).map(PathBuf::from);
        let folder = file.parent().unwrap_or(&file);
        Self::parse(&text, folder, credentials.as_deref())
    }

    /// Relative paths are from `folder`. A refusal lists every fault.
    pub fn parse(text: &str, folder: &Path, credentials: Option<&Path>) -> Result<Self, Refused> {
        let malformed = |place: &str| Refused::at(place, "is YAML: one document of distinct keys");
        let tree = match serde_saphyr::from_str(text.trim_start_matches('\u{feff}')) {
            Ok(Value::Object(tree)) => tree,
            Ok(_) => return Err(malformed("file")),
            Err(error) => {
                let line = error.location().map(|at| format!("line {}", at.line()));
                return Err(malformed(line.as_deref().unwrap_or("file")));
            }
        };
        let mut keys = Keys {
            tree,
            faults: Vec::new(),
        };
        let path = |value: &Value| whole(value.as_str()?, folder, credentials);
        let a_path = "is a path; one below ${CREDENTIALS_DIRECTORY} needs that variable";
        let an_address = "is an https or http address without user, query or fragment";
        let server = keys.required("server", an_address, address);
        let token_file = keys.required("tokenFile", a_path, path);
        let take = keys.required("take", "is `actions` or `reads`", |value| {
            Take::parse(value.as_str()?)
        });
        let modules = keys.optional("modules", "is a list of at least one name", names);
        let secrets = keys.optional("secrets", a_path, path);
        let work = keys.required("work", a_path, path);
        let ca_file = keys.optional("caFile", a_path, path);
        let interval = keys.optional("interval", "is a length from 10ms to 5m, as `5s`", length);
        let known = KEYS.join(", ");
        let unknown = keys.tree.keys();
        let unknown = unknown.map(|key| format!("{key}: is no key of a runner ({known})"));
        keys.faults.extend(unknown);
        match (server, token_file, take, work) {
            (Some(server), Some(token_file), Some(take), Some(work)) if keys.faults.is_empty() => {
                Ok(Self {
                    server,
                    token_file,
                    take,
                    modules,
                    secrets,
                    work,
                    ca_file,
                    interval: interval.unwrap_or(INTERVAL),
                })
            }
            _ => Err(Refused(keys.faults.join("; "))),
        }
    }

    pub fn serves(&self, module: &str) -> bool {
        let named = |modules: &Vec<String>| modules.iter().any(|one| one == module);
        self.modules.as_ref().is_none_or(named)
    }
}

/// The keys that were not read yet.
struct Keys {
    tree: Map<String, Value>,
    faults: Vec<String>,
}

impl Keys {
    fn optional<T>(
        &mut self,
        key: &str,
        rule: &str,
        read: impl Fn(&Value) -> Option<T>,
    ) -> Option<T> {
        let value = read(&self.tree.remove(key)?);
        if value.is_none() {
            self.faults.push(format!("{key}: {rule}"));
        }
        value
    }

    fn required<T>(
        &mut self,
        key: &str,
        rule: &str,
        read: impl Fn(&Value) -> Option<T>,
    ) -> Option<T> {
        if !self.tree.contains_key(key) {
            self.faults.push(format!("{key}: is required"));
        }
        self.optional(key, rule, read)
    }
}

fn address(value: &Value) -> Option<Url> {
    let url = Url::parse(value.as_str()?).ok()?;
    let more = url.password().or(url.query()).or(url.fragment());
    let bare = url.username().is_empty() && more.is_none();
    (bare && matches!(url.scheme(), "https" | "http")).then_some(url)
}

fn whole(text: &str, folder: &Path, credentials: Option<&Path>) -> Option<PathBuf> {
    match Path::new(text).strip_prefix(format!("${{{CREDENTIALS}}}")) {
        Ok(inner) => Some(credentials?.join(inner)),
        Err(_) => (!text.is_empty()).then(|| folder.join(text)),
    }
}

fn names(value: &Value) -> Option<Vec<String>> {
    let name = |one: &Value| Some(one.as_str().filter(|name| !name.contains(':'))?.to_owned());
    let list = value.as_array().filter(|list| !list.is_empty())?;
    list.iter().map(name).collect()
}

fn length(value: &Value) -> Option<Duration> {
    let text = value.as_str()?;
    let (number, unit) = text.split_at(text.find(|sign: char| !sign.is_ascii_digit())?);
    let units = [("ms", 1), ("s", 1_000), ("m", 60_000)];
    let (_, factor) = units.into_iter().find(|(name, _)| *name == unit)?;
    let millis = number.parse::<u64>().ok()?.checked_mul(factor)?;
    (10..=300_000)
        .contains(&millis)
        .then(|| Duration::from_millis(millis))
}
