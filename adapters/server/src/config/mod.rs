//! The server's configuration file: YAML, every key known, secrets only by file.
//!
//! An error names the place and the rule, never the value that stands there. What only the
//! operator can know has no default (`execution.maxTransportDeadline`).

mod apps;
mod auth;
mod database;
mod examine;
mod observed;
mod operations;
mod paths;
pub mod provider;
mod renderer;
mod sign_in;
mod value;

use std::fs;
use std::path::Path;
use std::time::Duration;

use serde::Deserialize;

pub use apps::Apps;
pub use auth::{Auth, DeniedSubject, Oidc, Roles};
pub use database::Database;
pub use observed::Observed;
pub use operations::{Log, LogFormat, Operations};
pub use provider::Provider;
pub use renderer::{Confinement, Renderer};
pub use sign_in::{SignIn, Web};
use value::{Lasting, OneOrMore};

/// Why a configuration is refused: where, and by which rule.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("configuration: {place}: {rule}")]
pub struct ConfigError {
    pub place: String,
    pub rule: &'static str,
}

fn refuse(place: impl Into<String>, rule: &'static str) -> ConfigError {
    ConfigError {
        place: place.into(),
        rule,
    }
}

/// All that is wrong with a configuration, in the order in which it was found.
#[derive(Debug, Default)]
pub(crate) struct Faults(pub Vec<ConfigError>);

impl Faults {
    pub(crate) fn add(&mut self, place: impl Into<String>, rule: &'static str) {
        self.0.push(refuse(place, rule));
    }

    fn first(self) -> Result<(), ConfigError> {
        self.0.into_iter().next().map_or(Ok(()), Err)
    }

    fn unless(&mut self, holds: bool, place: &str, rule: &'static str) {
        if !holds {
            self.add(place, rule);
        }
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Config {
    /// `host:port`, plain HTTP: TLS ends in front of the server.
    pub listen: std::net::SocketAddr,
    pub database: Database,
    pub auth: Auth,
    pub renderer: Option<Renderer>,
    pub provider: Option<Provider>,
    pub ingestion: Option<Ingestion>,
    pub execution: Option<Execution>,
    #[serde(default)]
    pub observed: Observed,
    pub apps: Option<Apps>,
    #[serde(default)]
    pub operations: Operations,
    #[serde(default)]
    pub log: Log,
    pub web: Option<Web>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Ingestion {
    pub instance: String,
    #[serde(default = "default_heartbeat")]
    pub heartbeat: Lasting,
    #[serde(default = "default_ingestion_lease")]
    pub lease: Lasting,
    #[serde(default = "default_absolute_expiry")]
    pub absolute_expiry: Lasting,
    #[serde(default = "default_sweep")]
    pub sweep: Lasting,
}

fn default_heartbeat() -> Lasting {
    Lasting(Duration::from_secs(5))
}

fn default_ingestion_lease() -> Lasting {
    Lasting(Duration::from_secs(15))
}

fn default_absolute_expiry() -> Lasting {
    Lasting(Duration::from_secs(600))
}

fn default_sweep() -> Lasting {
    Lasting(Duration::from_secs(15))
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Execution {
    pub instance: String,
    #[serde(default = "default_settle_floor")]
    pub settle_floor: Lasting,
    pub max_transport_deadline: Lasting,
    #[serde(default = "default_execution_lease")]
    pub lease: Lasting,
    #[serde(default = "default_recovery_interval")]
    pub recovery_interval: Lasting,
    #[serde(default = "default_drift_interval")]
    pub drift_interval: Lasting,
    #[serde(default = "default_drift_alert_delay")]
    pub drift_alert_delay: Lasting,
    #[serde(default)]
    pub plan_defaults: PlanDefaults,
}

/// The least a settle may be, whatever the deployment says.
pub const LEAST_SETTLE_FLOOR: Duration = Duration::from_secs(30);

/// The longest time that a plan binds, in seconds.
const LONGEST_OF_PLAN: u64 = 168 * 3_600;

fn default_settle_floor() -> Lasting {
    Lasting(LEAST_SETTLE_FLOOR)
}

fn default_execution_lease() -> Lasting {
    Lasting(Duration::from_secs(30))
}

fn default_recovery_interval() -> Lasting {
    Lasting(Duration::from_secs(15))
}

fn default_drift_alert_delay() -> Lasting {
    Lasting(Duration::from_secs(120))
}

fn default_drift_interval() -> Lasting {
    Lasting(Duration::from_secs(300))
}

/// What a plan takes where its request leaves a value out. A plan keeps the values it was
/// made with.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct PlanDefaults {
    pub expires_in: Lasting,
    pub max_observation_age: Lasting,
    pub check_validity: Lasting,
    pub transport_deadline: Lasting,
    pub verification_deadline: Lasting,
    pub max_attempts: u8,
}

impl Default for PlanDefaults {
    fn default() -> Self {
        let seconds = |seconds| Lasting(Duration::from_secs(seconds));
        Self {
            expires_in: seconds(24 * 3600),
            max_observation_age: seconds(300),
            check_validity: seconds(300),
            transport_deadline: seconds(60),
            verification_deadline: seconds(600),
            max_attempts: 3,
        }
    }
}

impl Config {
    /// Reads and checks a file. Relative paths are from its folder.
    pub fn read(path: &Path) -> Result<Config, ConfigError> {
        let text = fs::read_to_string(path).map_err(|_| refuse("file", "cannot be read"))?;
        let mut config = parse(&text)?;
        let folder = path.parent().unwrap_or(Path::new("."));
        paths::resolve(&mut config, folder, std::env::var_os(paths::CREDENTIALS)).first()?;
        config.check()?;
        Ok(config)
    }

    fn check(&self) -> Result<(), ConfigError> {
        let mut faults = Faults::default();
        self.check_all(&mut faults);
        faults.first()
    }

    fn check_all(&self, faults: &mut Faults) {
        self.database.check(faults);
        self.auth.check(faults);
        self.check_sign_in(faults);
        self.observed.check(faults);
        self.apps.iter().for_each(|part| part.check(faults));
        self.operations.check(faults);
        if let Some(provider) = &self.provider {
            provider.check(faults);
            if self.ingestion.is_none() {
                faults.add("ingestion", "is required with a provider");
            }
            if self.renderer.is_none() {
                faults.add("renderer", "is required with a provider");
            }
        }
        self.renderer.iter().for_each(|part| part.check(faults));
        self.ingestion.iter().for_each(|part| part.check(faults));
        self.execution.iter().for_each(|part| part.check(faults));
    }
}

impl Ingestion {
    fn check(&self, faults: &mut Faults) {
        instance("ingestion.instance", &self.instance, faults);
        if self.heartbeat.0.is_zero() || self.sweep.0.is_zero() {
            faults.add("ingestion", "heartbeat and sweep are longer than zero");
        }
        // A lease has to outlast a heartbeat, and to end before the ingestion itself does.
        if self.heartbeat.0 >= self.lease.0 || self.lease.0 >= self.absolute_expiry.0 {
            faults.add(
                "ingestion",
                "heartbeat is shorter than lease, and lease than absoluteExpiry",
            );
        }
    }
}

impl Execution {
    fn check(&self, faults: &mut Faults) {
        instance("execution.instance", &self.instance, faults);
        if self.settle_floor.0 < LEAST_SETTLE_FLOOR {
            faults.add("execution.settleFloor", "is at least 30s");
        }
        for (place, length) in [
            (
                "execution.maxTransportDeadline",
                self.max_transport_deadline,
            ),
            ("execution.lease", self.lease),
            ("execution.recoveryInterval", self.recovery_interval),
            ("execution.driftInterval", self.drift_interval),
        ] {
            if length.0.is_zero() {
                faults.add(place, "is longer than zero");
            }
        }
        let defaults = &self.plan_defaults;
        if self.max_transport_deadline.0 < Duration::from_secs(1) {
            faults.add("execution.maxTransportDeadline", "is at least 1s");
        }
        for (place, length) in [
            ("expiresIn", defaults.expires_in),
            ("maxObservationAge", defaults.max_observation_age),
            ("checkValidity", defaults.check_validity),
            ("transportDeadline", defaults.transport_deadline),
            ("verificationDeadline", defaults.verification_deadline),
        ] {
            // What a plan can bind: another length would refuse every plan that leaves it out.
            let seconds = length.0.as_secs();
            if length.0 != Duration::from_secs(seconds) || !(1..=LONGEST_OF_PLAN).contains(&seconds)
            {
                let place = format!("execution.planDefaults.{place}");
                faults.add(place, "is whole seconds, from 1s to 168h");
            }
        }
        if defaults.transport_deadline.0 > self.max_transport_deadline.0
            || defaults.transport_deadline.0 > defaults.verification_deadline.0
        {
            faults.add(
                "execution.planDefaults.transportDeadline",
                "is at most maxTransportDeadline and verificationDeadline",
            );
        }
        if !(1..=10).contains(&defaults.max_attempts) {
            faults.add("execution.planDefaults.maxAttempts", "is 1 to 10");
        }
    }
}

/// The first part of an owner string.
fn instance(place: &'static str, text: &str, faults: &mut Faults) {
    let spelled = text
        .bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.'));
    let named = spelled && (1..=64).contains(&text.len());
    faults.unless(named, place, "is 1 to 64 characters of A-Z a-z 0-9 . _ -");
}

/// Whether a connection string carries a password, as a URL or as key and value pairs.
fn password_in(dsn: &str) -> bool {
    let in_url = dsn
        .split_once("://")
        .and_then(|(_, rest)| rest.split_once('@'))
        .is_some_and(|(user, _)| user.contains(':'));
    in_url || dsn.to_ascii_lowercase().contains("password")
}

fn parse(text: &str) -> Result<Config, ConfigError> {
    let tree: serde_json::Value = serde_saphyr::from_str(text)
        .map_err(|_| refuse("file", "is not one YAML document of distinct keys"))?;
    serde_path_to_error::deserialize(tree).map_err(|error| {
        let place = error.path().to_string();
        refuse(
            place,
            "is unknown, missing or of another form; `bronzeward check-config` says more",
        )
    })
}

#[cfg(test)]
mod tests;
