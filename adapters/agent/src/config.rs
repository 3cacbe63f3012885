//! The agent's configuration file. A refusal names a key and a rule, never a value.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

use bronzeward_custody::Timing;
use bronzeward_hosting::Room;
use bronzeward_objects::{BucketKeys, Misconfigured, TimingKeys};
use bronzeward_words::id::HostId;
use bronzeward_words::name::Name;
use serde::Deserialize;
use serde::de::{Deserializer, Error as _};
use serde_json::Value;

const WORKER: &str = "replica-worker";
const PACKAGED: &str = "/usr/lib/bronzeward";

/// The variable by which systemd says where a service's credentials are.
const CREDENTIALS: &str = "CREDENTIALS_DIRECTORY";
const IN_CREDENTIALS: &str = "${CREDENTIALS_DIRECTORY}";

const NAMED: &str = "is 1 to 63 of a-z, 0-9 and inner hyphens";

/// How the reader's message ends, and the rule for it. The message itself may quote the value.
const FORMS: [(&str, &str); 8] = [
    (
        "not a duration",
        "is a whole number with ms, s, m or h, as 30s",
    ),
    ("not a size", "is a whole number with KiB, MiB or GiB"),
    ("socket address syntax", "is an IP address with a port"),
    ("socket address", "is an IP address with a port"),
    ("IP address syntax", "is an IP address without a port"),
    ("expected u64", "is a whole number"),
    ("a boolean", "is true or false"),
    ("string", "is text; a length or a size has its unit"),
];

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{place}: {rule}")]
pub struct ConfigError {
    pub place: String,
    pub rule: &'static str,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Config {
    pub host: HostId,
    pub name: String,
    pub region: String,
    /// A folder that only this agent writes.
    pub data: PathBuf,
    /// An `age` identity, the same on every host.
    pub key: PathBuf,
    pub objects: Objects,
    /// On which the ports of apps are opened.
    #[serde(default = "loopback")]
    pub address: IpAddr,
    /// The replicator's program.
    #[serde(default = "usual_worker")]
    pub worker: PathBuf,
    pub metrics: Option<SocketAddr>,
    /// The most that an app's folder may hold beside its database, in bytes.
    #[serde(default = "usual_files_most", deserialize_with = "size")]
    pub files_most: u64,
    /// What must stay free of the disk when an app moves here, in bytes.
    #[serde(default = "usual_spare", deserialize_with = "size")]
    pub disk_spare: u64,
    /// How full such a move may make the disk, in per cent.
    #[serde(default = "usual_fullest")]
    pub disk_fullest: u64,
    #[serde(default)]
    apps: TimingKeys,
    /// What `apps` says, with the defaults.
    #[serde(skip)]
    pub timing: Timing,
    #[serde(default)]
    pub log: Log,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Objects {
    pub control: BucketKeys,
    /// Its own, and each that its apps may move to or come from.
    pub regions: BTreeMap<String, BucketKeys>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Log {
    /// Without it text for a terminal, and JSON for everything else.
    pub format: Option<LogFormat>,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    Json,
    Text,
}

fn loopback() -> IpAddr {
    Ipv4Addr::LOCALHOST.into()
}

fn usual_worker() -> PathBuf {
    let own = std::env::current_exe().ok();
    let beside = own.map(|own| own.with_file_name(WORKER));
    let beside = beside.filter(|worker| worker.is_file());
    beside.unwrap_or_else(|| Path::new(PACKAGED).join(WORKER))
}

fn usual_files_most() -> u64 {
    256 << 20
}

fn usual_spare() -> u64 {
    Room::default().spare_bytes
}

fn usual_fullest() -> u64 {
    Room::default().fullest_percent
}

fn size<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    let text = String::deserialize(deserializer)?;
    let bytes = |(unit, factor): (&str, u64)| {
        let number = text.strip_suffix(unit)?.parse::<u64>().ok()?;
        number.checked_mul(factor)
    };
    let mut units = [("KiB", 1 << 10), ("MiB", 1 << 20), ("GiB", 1 << 30)].into_iter();
    (units.find_map(bytes)).ok_or_else(|| D::Error::custom("not a size"))
}

fn refuse(place: impl Into<String>, rule: &'static str) -> ConfigError {
    ConfigError {
        place: place.into(),
        rule,
    }
}

pub(crate) fn within(block: &str, Misconfigured { key, rule }: Misconfigured) -> ConfigError {
    refuse(format!("{block}.{key}"), rule)
}

pub(crate) const CONTROL: &str = "objects.control";

pub(crate) fn place_of(region: &str) -> String {
    format!("objects.regions.{region}")
}

impl Config {
    /// Opens none of the files that it names. Relative paths are from its own folder.
    pub fn read(file: &Path) -> Result<Config, ConfigError> {
        let unread = |_| refuse("file", "can be read, and is saved as UTF-8");
        let text = std::fs::read_to_string(file).map_err(unread)?;
        let mut config: Config = serde_path_to_error::deserialize(&tree(&text)?).map_err(misfit)?;
        config.examine()?;
        let file = std::path::absolute(file).map_err(unread)?;
        config.resolve(file.parent().unwrap_or(&file))?;
        Ok(config)
    }

    fn examine(&mut self) -> Result<(), ConfigError> {
        let regions = &self.objects.regions;
        let named = [("name", &self.name), ("region", &self.region)];
        if let Some((place, _)) = named.iter().find(|(_, name)| Name::parse(name).is_err()) {
            return Err(refuse(*place, NAMED));
        }
        if !(1..=1 << 40).contains(&self.files_most) {
            return Err(refuse("filesMost", "is from 1KiB to 1024GiB"));
        }
        if self.disk_spare > 1 << 50 {
            return Err(refuse("diskSpare", "is 1048576GiB at most"));
        }
        if !(1..=100).contains(&self.disk_fullest) {
            return Err(refuse("diskFullest", "is from 1 to 100"));
        }
        if regions.keys().any(|name| Name::parse(name).is_err()) {
            let rule = "names each region by 1 to 63 of a-z, 0-9 and inner hyphens";
            return Err(refuse("objects.regions", rule));
        }
        if !regions.contains_key(&self.region) {
            return Err(refuse("objects.regions", "has the host's own region"));
        }
        let mut seen: Vec<&BucketKeys> = Vec::new();
        for (region, keys) in regions {
            let place = place_of(region);
            keys.examine().map_err(|wrong| within(&place, wrong))?;
            // Each region's patrol would take what the other stores for left over.
            let same = |other: &&BucketKeys| {
                (&other.endpoint, &other.bucket) == (&keys.endpoint, &keys.bucket)
            };
            if seen.iter().any(same) {
                return Err(refuse(format!("{place}.bucket"), "is no other region's"));
            }
            seen.push(keys);
        }
        (self.objects.control.examine()).map_err(|wrong| within(CONTROL, wrong))?;
        self.timing = self.apps.timing().map_err(|wrong| within("apps", wrong))?;
        Ok(())
    }

    fn resolve(&mut self, folder: &Path) -> Result<(), ConfigError> {
        let credentials = std::env::var_os(CREDENTIALS).map(PathBuf::from);
        let mut paths = vec![
            ("data".to_owned(), &mut self.data),
            ("key".to_owned(), &mut self.key),
            ("worker".to_owned(), &mut self.worker),
        ];
        let regions = self.objects.regions.iter_mut();
        let buckets = regions.map(|(region, keys)| (place_of(region), keys));
        for (place, keys) in buckets.chain([(CONTROL.to_owned(), &mut self.objects.control)]) {
            let files = keys.files();
            paths.extend(files.map(|(key, file)| (format!("{place}.{key}"), file)));
        }
        for (place, path) in paths {
            *path = match (path.strip_prefix(IN_CREDENTIALS), &credentials) {
                _ if path.as_os_str().is_empty() => return Err(refuse(place, "is a path")),
                (Err(_), _) => folder.join(&*path),
                (Ok(inner), Some(credentials)) => credentials.join(inner),
                (Ok(_), None) => {
                    return Err(refuse(place, "needs the variable CREDENTIALS_DIRECTORY"));
                }
            };
        }
        Ok(())
    }
}

fn tree(text: &str) -> Result<Value, ConfigError> {
    let line = match serde_saphyr::from_str(text.trim_start_matches('\u{feff}')) {
        Ok(tree @ Value::Object(_)) => return Ok(tree),
        Ok(_) => None,
        Err(error) => error.location().map(|at| format!("line {}", at.line())),
    };
    let place = line.as_deref().unwrap_or("file");
    Err(refuse(place, "is YAML: one document of distinct keys"))
}

fn misfit(error: serde_path_to_error::Error<serde_json::Error>) -> ConfigError {
    let (mut place, message) = (error.path().to_string(), error.inner().to_string());
    let form = FORMS.iter().find(|(end, _)| message.ends_with(end));
    let rule = if let Some(key) = message.strip_prefix("missing field `") {
        place = format!("{place}.{}", key.trim_end_matches('`'));
        "is required"
    } else if message.starts_with("unknown field") {
        "is a key that this version knows"
    } else if place == "host" {
        "is the identifier that `bronzectl host add` printed"
    } else {
        form.map_or("has the form that the agent's reference gives", |form| {
            form.1
        })
    };
    // Without its space, `{password:VALUE}` is one key.
    let key = place.trim_start_matches('.').split([':', '=', ' ']).next();
    refuse(key.unwrap_or_default().replace(char::is_control, "?"), rule)
}
