//! The block `renderer`: the worker programs, and what their processes may use.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use bronzeward_words::talos::Contract;
use serde::Deserialize;

use super::Faults;
use super::value::{Bytes, Lasting};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Renderer {
    /// A worker of whatever Talos minor it is.
    pub worker: Option<PathBuf>,
    /// A worker for each Talos minor, as `v1.13`.
    #[serde(default)]
    pub programs: BTreeMap<String, PathBuf>,
    /// How many processes of each.
    #[serde(default = "default_workers")]
    pub workers: usize,
    #[serde(default = "default_render_deadline")]
    pub deadline: Lasting,
    #[serde(default = "default_render_memory")]
    pub memory: Bytes,
    #[serde(default)]
    pub confinement: Confinement,
}

fn default_workers() -> usize {
    2
}

fn default_render_deadline() -> Lasting {
    Lasting(Duration::from_secs(30))
}

fn default_render_memory() -> Bytes {
    Bytes(512 << 20)
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Confinement {
    #[default]
    Required,
    BestEffort,
}

impl Renderer {
    pub(super) fn check(&self, faults: &mut Faults) {
        let mut minors = self.programs.keys();
        if !minors.all(|minor| Contract::parse(minor).is_some()) {
            faults.add(
                "renderer.programs",
                "names each worker by its Talos minor, as v1.13",
            );
        }
        let named = self.worker.is_some() || !self.programs.is_empty();
        faults.unless(named, "renderer", "names a worker, or programs");
    }
}
