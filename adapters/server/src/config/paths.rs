//! Where the files are that a configuration names.

use std::ffi::OsString;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::{Apps, Config, Faults, Provider};

/// The variable by which systemd says where a service's credentials are.
pub(super) const CREDENTIALS: &str = "CREDENTIALS_DIRECTORY";

const IN_CREDENTIALS: &str = "${CREDENTIALS_DIRECTORY}";

/// Makes every path whole: those that begin with `${CREDENTIALS_DIRECTORY}` are from the folder
/// that this variable names, relative ones from the configuration's own.
pub(super) fn resolve(config: &mut Config, folder: &Path, credentials: Option<OsString>) -> Faults {
    let mut faults = Faults::default();
    let credentials = credentials.map(PathBuf::from);
    for (place, path) in paths(config) {
        match (path.strip_prefix(IN_CREDENTIALS), &credentials) {
            (Err(_), _) => *path = folder.join(&*path),
            (Ok(inner), Some(credentials)) => *path = credentials.join(inner),
            (Ok(_), None) => faults.add(place, "needs the variable CREDENTIALS_DIRECTORY"),
        }
    }
    faults
}

impl Config {
    /// The places of files that a service's passing user cannot read: they are not among its
    /// credentials, and their owner alone may read them. `own` is the configuration's file.
    pub(crate) fn closed_to_a_service(mut self, own: &Path) -> Vec<&'static str> {
        let Some(credentials) = std::env::var_os(CREDENTIALS) else {
            return Vec::new();
        };
        let mut own = own.to_owned();
        let mut files = paths(&mut self);
        files.push(("file", &mut own));
        files.retain(|(place, file)| {
            let closed = file.metadata().is_ok_and(|file| file.mode() & 0o044 == 0);
            closed && !file.starts_with(&credentials) && *place != "provider.reportTokenFile"
        });
        files.into_iter().map(|(place, _)| place).collect()
    }
}

fn paths(config: &mut Config) -> Vec<(&'static str, &mut PathBuf)> {
    let mut paths: Vec<_> = config.database.files().collect();
    let authorities = config.auth.oidc.ca_file.as_mut();
    paths.extend(authorities.map(|file| ("auth.oidc.caFile", file)));
    if let Some(renderer) = &mut config.renderer {
        let worker = renderer.worker.as_mut();
        paths.extend(worker.map(|file| ("renderer.worker", file)));
        let programs = renderer.programs.values_mut();
        paths.extend(programs.map(|file| ("renderer.programs", file)));
    }
    let evaluator = config.observed.worker.as_mut();
    paths.extend(evaluator.map(|file| ("observed.worker", file)));
    paths.extend(config.apps.iter_mut().flat_map(Apps::files));
    let secret = config
        .web
        .as_mut()
        .and_then(|web| web.client_secret_file.as_mut());
    paths.extend(secret.map(|file| ("web.clientSecretFile", file)));
    let provider = config.provider.iter_mut();
    paths.extend(provider.flat_map(Provider::files));
    paths
}
