//! The block `apps`: the control bucket, the hosts' key, and how a machine is known to be off.

use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bronzeward_objects::{BucketKeys, ControlBucket, Misconfigured, Modes, Timing};
use serde::Deserialize;

use super::{ConfigError, Faults, refuse};

bronzeward_objects::with_timing_keys! {
    #[derive(Clone, Debug, Deserialize)]
    #[serde(deny_unknown_fields, rename_all = "camelCase")]
    pub struct Apps {
        pub control: BucketKeys,
        /// The public half of the hosts' `age` key.
        pub recipient: String,
        pub power_check: Option<PathBuf>,
        #[serde(default)]
        pub power_automatic: bool,
    }
}

fn within(block: &str, Misconfigured { key, rule }: Misconfigured) -> ConfigError {
    refuse(format!("{block}.{key}"), rule)
}

impl Apps {
    pub(super) fn check(&self, faults: &mut Faults) {
        let bucket = self
            .control
            .examine()
            .map_err(|it| within("apps.control", it));
        let refused = [bucket.err(), self.probe().err(), self.lengths().err()];
        faults.0.extend(refused.into_iter().flatten());
        let can_ask = !self.power_automatic || self.power_check.is_some();
        faults.unless(
            can_ask,
            "apps.powerCheck",
            "is required with powerAutomatic",
        );
    }

    pub(super) fn files(&mut self) -> impl Iterator<Item = (&'static str, &mut PathBuf)> {
        let bucket = self.control.files().map(|(key, file)| match key {
            "caFile" => ("apps.control.caFile", file),
            _ => ("apps.control.credentials", file),
        });
        bucket.chain(
            self.power_check
                .as_mut()
                .map(|file| ("apps.powerCheck", file)),
        )
    }

    pub(crate) fn lengths(&self) -> Result<Timing, ConfigError> {
        self.timing().map_err(|it| within("apps", it))
    }

    /// It reads the bucket's files and asks the store nothing.
    pub(crate) fn bucket(&self) -> Result<ControlBucket, ConfigError> {
        let opened = ControlBucket::open(&self.control, &self.lengths()?, Modes::Closed);
        opened.map_err(|it| within("apps.control", it))
    }

    /// In base64, a text that only a host with the right key opens.
    #[expect(
        deprecated,
        reason = "the classic kind of key is what age-keygen makes unless asked"
    )]
    pub(crate) fn probe(&self) -> Result<String, ConfigError> {
        const TEXT: &[u8] = b"bronzeward";
        let file = match self.recipient.parse::<age::x25519::Recipient>() {
            Ok(key) => age::encrypt(&key, TEXT).ok(),
            Err(_) => (self.recipient.parse::<age::pq::Recipient>().ok())
                .and_then(|key| age::encrypt(&key, TEXT).ok()),
        };
        let rule = "is the public half of an age key, which begins with age1";
        let file = file.ok_or_else(|| refuse("apps.recipient", rule))?;
        Ok(STANDARD.encode(file))
    }
}
