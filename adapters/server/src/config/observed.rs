//! The block `observed`: how far differences with outside systems are acted on.

use std::path::PathBuf;
use std::time::Duration;

use bronzeward_engine::observed::Settings;
use bronzeward_words::observed::Mode;
use serde::Deserialize;

use super::{Faults, Lasting};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct Observed {
    pub ceiling: Mode,
    /// The program that evaluates normalisers, where it is not the renderer's.
    pub worker: Option<PathBuf>,
    pub confirmations: u8,
    pub automatic_once_per: Option<Lasting>,
    pub interval: Lasting,
}

impl Default for Observed {
    fn default() -> Self {
        let settings = Settings::default();
        Self {
            ceiling: settings.ceiling,
            worker: None,
            confirmations: 1,
            automatic_once_per: None,
            interval: Lasting(settings.interval),
        }
    }
}

impl Observed {
    pub(super) fn check(&self, faults: &mut Faults) {
        let counted = (1..=10).contains(&self.confirmations);
        faults.unless(counted, "observed.confirmations", "is 1 to 10");
        let within = |length: Lasting, seconds| {
            !length.0.is_zero() && length.0 <= Duration::from_secs(seconds)
        };
        let paced = within(self.interval, 60);
        faults.unless(paced, "observed.interval", "is from 1ms to 1m");
        let once = self.automatic_once_per;
        let once = once.is_none_or(|length| within(length, 8_760 * 3_600));
        faults.unless(once, "observed.automaticOncePer", "is from 1ms to 8760h");
    }

    pub fn settings(&self) -> Settings {
        Settings {
            ceiling: self.ceiling,
            confirmations: self.confirmations.into(),
            automatic_once_per: self.automatic_once_per.map(|length| length.0.into()),
            interval: self.interval.0,
            ..Settings::default()
        }
    }
}
