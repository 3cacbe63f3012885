//! A program's arguments and environment, from its settings.

use std::collections::BTreeMap;

use bronzeward_apps::ports::Fault;
use bronzeward_hosting::ports::{Launch, Place};
use bronzeward_words::apps::{AppSettings, EncryptedVariables};

use super::Host;
use crate::folder::DataFolder;
use crate::key::Key;
use crate::namespace::Order;

/// A secret takes the place of a plain variable of its name.
pub fn of(
    folder: &DataFolder,
    host: &Host,
    place: Place,
    launch: Launch<'_>,
    port: u16,
) -> Result<Order, Fault> {
    let (settings, port) = (launch.settings, port.to_string());
    let mut environment = allowed(settings.environment.clone(), "variable")?;
    if let Some(secrets) = &settings.secrets {
        environment.extend(opened(folder.key(), secrets)?);
    }
    let own = [
        ("PORT", port.as_str()),
        ("BW_APP", place.app.as_str()),
        ("BW_HOST", &host.name),
        ("BW_REGION", &host.region),
        ("BW_TRIAL", if launch.trial { "1" } else { "0" }),
    ];
    environment.extend(own.map(|(name, text)| (name.to_owned(), text.to_owned())));
    let arguments = settings.program.arguments.iter();
    Ok(Order {
        path: settings.program.path.clone(),
        arguments: arguments.map(|one| one.replace("$(PORT)", &port)).collect(),
        environment,
        folder: folder.layout().folder(place),
        tied: launch.tied,
    })
}

pub fn opened(key: &Key, secrets: &EncryptedVariables) -> Result<BTreeMap<String, String>, Fault> {
    let plain = key.open(&secrets.file);
    let plain = plain.ok_or(Fault::Unfit(
        "this host's key does not open the secrets".into(),
    ))?;
    let plain = plain.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&plain);
    let variables = serde_json::from_slice(plain).map_err(|_| {
        Fault::Unfit("the secrets must be one JSON object from names to texts".into())
    })?;
    allowed(variables, "secret")
}

fn allowed(
    variables: BTreeMap<String, String>,
    called: &str,
) -> Result<BTreeMap<String, String>, Fault> {
    if variables
        .iter()
        .all(|(name, text)| AppSettings::may_set(name, text))
    {
        return Ok(variables);
    }
    Err(Fault::Unfit(format!(
        "each {called} {}",
        AppSettings::VARIABLE_RULE
    )))
}
