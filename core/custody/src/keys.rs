//! What lies where in the buckets. No key is made of a name.

use std::fmt;

use bronzeward_words::id::{AppId, AppSettingsId, ChoreId, HostId, LineageId, MoveId};
use serde::{Deserialize, Serialize};

use crate::Way;

/// The name of the hosts that share one bucket.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Region(pub String);

impl fmt::Display for Region {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// One version of an object, as its store names it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version(pub String);

/// All that lies below one prefix of one region's bucket.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Extent {
    pub region: Region,
    /// With its last slash.
    pub prefix: String,
}

impl Extent {
    pub fn holds(&self, key: &str) -> bool {
        key.starts_with(&self.prefix)
    }

    pub fn is_lane(&self) -> bool {
        self.prefix.starts_with(LANES)
    }

    /// Whether it lies within what is this app's.
    pub fn is_of(&self, app: AppId) -> bool {
        let below = self.prefix.starts_with(&lineages(app)) || self.prefix.starts_with(&lanes(app));
        below && self.prefix.ends_with('/')
    }
}

pub const CUSTODIES: &str = "custody/";
pub const HOSTS: &str = "hosts/";
pub const POWER: &str = "power/";
pub const PROTOCOL: &str = "protocol.json";
pub const APPS: &str = "apps/";
pub const LANES: &str = "lanes/";

pub fn custody(app: AppId) -> String {
    format!("{CUSTODIES}{app}.json")
}

pub fn card(host: HostId) -> String {
    format!("{HOSTS}{host}.json")
}

pub fn notes(host: HostId) -> String {
    format!("{HOSTS}{host}/apps/")
}

pub fn note(host: HostId, app: AppId) -> String {
    format!("{}{app}", notes(host))
}

pub fn power(host: HostId) -> String {
    format!("{POWER}{host}.json")
}

pub fn settings(settings: AppSettingsId) -> String {
    format!("settings/{settings}.json")
}

/// The identifier in a key of the form `PREFIX<id>.json`.
pub fn named<I: std::str::FromStr>(prefix: &str, key: &str) -> Option<I> {
    let id = key.strip_prefix(prefix)?.strip_suffix(".json")?;
    id.parse().ok()
}

pub fn lineages(app: AppId) -> String {
    format!("{APPS}{app}/")
}

pub fn lineage(app: AppId, lineage: LineageId) -> String {
    format!("{}{lineage}/", lineages(app))
}

pub fn lanes(app: AppId) -> String {
    format!("{LANES}{app}/")
}

pub fn lane(app: AppId, of: MoveId, way: Way) -> String {
    match way {
        Way::There => format!("{}{of}/", lanes(app)),
        Way::Back => format!("{}{of}-back/", lanes(app)),
    }
}

pub fn parked(app: AppId, chore: ChoreId) -> String {
    format!("parked/{app}/{chore}/")
}
