//! The configuration and the files that it names, as a starting server takes them.

use std::path::Path;

use bronzeward_engine::ports::provider::KeyName;
use bronzeward_words::rules::Enforced;
use rustix::fs::{Access, access};

use super::Report;
use crate::config::{Config, Faults, Provider};
use crate::run::ServeError;
use crate::{database, identity, pages, peers, provider};

pub(super) fn look(file: &Path, report: &mut Report) -> Option<Config> {
    let mut tolerated = None;
    let examined = Config::examine(file, |config, faults| {
        let password = config.database.password_file.as_deref();
        tolerated = password.and_then(|file| bronzeward_files::read_judged(file).ok()?.fault);
        parts(config, faults);
    });
    if let Some(fault) = tolerated {
        report.warn(
            "database.passwordFile",
            format!("rule: {fault}"),
            "Change its owner or mode. The server reads it all the same.",
        );
    }
    match &examined {
        Ok(config) => {
            report.ok("configuration", "keys, values and files are in order");
            for place in config.clone().closed_to_a_service(file) {
                report.warn(
                    place,
                    "only its owner can read it, and the service may run as somebody else",
                    "Pass a secret by LoadCredential. Give any other file the mode 0644.",
                );
            }
        }
        Err(faults) => {
            for fault in &faults.0 {
                report.fail(&fault.place, format!("rule: {}", fault.rule), "");
            }
        }
    }
    examined.ok()
}

/// Makes the parts that need no peer. Making one ends at its first fault, so each file is also
/// looked at alone.
fn parts(config: &Config, faults: &mut Faults) {
    let mut refused = vec![
        database::sessions(&config.database).err(),
        identity::identity_provider(config, Enforced).err(),
        identity::access(config).err(),
    ];
    refused.extend(config.web.iter().map(|web| pages::client_secret(web).err()));
    refused.extend(
        config
            .provider
            .iter()
            .map(|named| provider::endpoint(named).err()),
    );
    for error in refused.into_iter().flatten() {
        if let ServeError::Part { place, rule } = error {
            faults.add(place, rule);
        }
    }
    if let Some(Err(bad)) = config
        .database
        .password_file
        .as_deref()
        .map(bronzeward_files::read_judged)
    {
        faults.add("database.passwordFile", bad.rule());
    }
    if let Some(named) = &config.provider {
        of_provider(named, faults);
    }
    if let Some(renderer) = &config.renderer {
        let one = renderer.worker.iter().map(|file| ("renderer.worker", file));
        let each = renderer
            .programs
            .values()
            .map(|file| ("renderer.programs", file));
        let evaluator = config.observed.worker.iter();
        let evaluator = evaluator.map(|file| ("observed.worker", file));
        for (place, file) in one.chain(each).chain(evaluator) {
            if !is_program(file) {
                faults.add(place, RUNNABLE);
            }
        }
    }
    if let Some(apps) = &config.apps {
        faults.0.extend(apps.bucket().err());
        if !apps.power_check.as_deref().is_none_or(is_program) {
            faults.add("apps.powerCheck", RUNNABLE);
        }
    }
    if config.listen.port() != 0 && config.operations.listen == Some(config.listen) {
        faults.add("operations.listen", "is another address than listen");
    }
}

const RUNNABLE: &str = "names a program that this user may run";

fn is_program(file: &Path) -> bool {
    file.is_file() && access(file, Access::EXEC_OK).is_ok()
}

fn of_provider(named: &Provider, faults: &mut Faults) {
    if named
        .keys
        .each()
        .iter()
        .any(|(_, key)| KeyName::parse(key).is_none())
    {
        faults.add("provider.keys", "are names of Transit keys");
    }
    let secret_ids = named
        .auth
        .as_ref()
        .and_then(|auth| auth.secret_id_files.as_ref());
    for (identity, name) in peers::SERVING {
        let (place, file) = match secret_ids {
            Some(files) => (
                format!("provider.auth.secretIdFiles.{name}"),
                files.of(identity),
            ),
            None => (
                format!("provider.{name}TokenFile"),
                named.token_file(identity),
            ),
        };
        if let Some(Err(bad)) =
            file.map(|file| bronzeward_files::read(file, named.token_file_modes.into()))
        {
            faults.add(place, bad.rule());
        }
    }
}
