//! How an app's program is run, as the API takes it and the control bucket holds it.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Restart;
use crate::canonical::Digest;

/// How an app's program is run. They never change: other settings get another identifier.
// No Debug: a variable may hold what its author should have encrypted.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AppSettings {
    pub program: AppProgram,
    /// The SQLite file, relative to the app's folder.
    pub database: String,
    /// What the program answers with 200 to 399 once it serves.
    pub ready_path: String,
    /// The port at which its host's agent takes the app's clients, from 1024 to 65535.
    pub listen: u32,
    #[serde(default)]
    pub environment: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secrets: Option<EncryptedVariables>,
    /// Addresses that the app needs, each as `host:port`.
    #[serde(default)]
    pub reach: Vec<String>,
    #[serde(default = "by_a_person")]
    pub restart: Restart,
}

/// A program that is installed on each host that may run the app.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AppProgram {
    /// An absolute path.
    pub path: String,
    /// Of that file, as 64 hexadecimal digits in lower case.
    pub sha256: String,
    /// `$(PORT)` in one stands for the port on which the program is to listen.
    #[serde(default)]
    pub arguments: Vec<String>,
}

/// Variables that only the agents can read.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EncryptedVariables {
    /// The `age` recipient to which they were encrypted.
    pub recipient: String,
    /// In base64, an `age` file of one JSON object from names to texts.
    pub file: String,
}

fn by_a_person() -> Restart {
    Restart::Manual
}

/// A member that breaks a rule: its JSON pointer below the settings, never its value.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{pointer} {rule}")]
pub struct Misfit {
    pub pointer: String,
    pub rule: &'static str,
}

impl AppSettings {
    /// What an agent gives each program, and settings therefore cannot.
    pub const OWN_VARIABLES: [&str; 5] = ["PORT", "BW_APP", "BW_HOST", "BW_REGION", "BW_TRIAL"];

    pub const VARIABLE_RULE: &str = "must be named by letters, digits and _, not beginning with a \
        digit, and not PORT, BW_APP, BW_HOST, BW_REGION or BW_TRIAL; its text may hold no NUL, \
        and 64 KiB at most";

    pub fn may_set(name: &str, text: &str) -> bool {
        let spelled = name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_');
        let begins = name.bytes().next().is_some_and(|b| !b.is_ascii_digit());
        spelled && begins && !Self::OWN_VARIABLES.contains(&name) && is_passable(text)
    }

    /// Every rule that is broken. `recipient` is the deployment's.
    pub fn misfits(&self, recipient: &str) -> Vec<Misfit> {
        let mut found = Vec::new();
        let mut must = |holds: bool, pointer: String, rule| {
            found.extend((!holds).then_some(Misfit { pointer, rule }));
        };
        let program = &self.program;
        must(
            program.path.strip_prefix('/').is_some_and(is_below),
            "/program/path".into(),
            "must be an absolute path without . and .., of 1,024 bytes at most and 200 in a name",
        );
        must(
            Digest::from_hex(&program.sha256).is_some(),
            "/program/sha256".into(),
            "must be 64 hexadecimal digits in lower case",
        );
        for (place, argument) in program.arguments.iter().enumerate() {
            let pointer = format!("/program/arguments/{place}");
            must(
                is_passable(argument),
                pointer,
                "may hold no NUL, and 64 KiB at most",
            );
        }
        must(
            is_below(&self.database),
            "/database".into(),
            "must be a path below the app's folder without . and .., of 1,024 bytes at most and \
             200 in a name",
        );
        must(
            Self::is_request_path(&self.ready_path),
            "/readyPath".into(),
            "must begin with / and hold only visible ASCII characters",
        );
        must(
            (1024..=65535).contains(&self.listen),
            "/listen".into(),
            "must be from 1024 to 65535",
        );
        let mut variables = self.environment.iter();
        must(
            variables.all(|(name, text)| Self::may_set(name, text)),
            "/environment".into(),
            Self::VARIABLE_RULE,
        );
        for (place, address) in self.reach.iter().enumerate() {
            must(
                is_address(address),
                format!("/reach/{place}"),
                "must be host:port",
            );
        }
        must(
            self.reach.len() <= 32,
            "/reach".into(),
            "may name 32 addresses at most",
        );
        if let Some(secrets) = &self.secrets {
            must(
                secrets.recipient == recipient && is_age(&secrets.file),
                "/secrets".into(),
                "must be an age file that was encrypted to the deployment's recipient",
            );
        }
        found
    }

    /// Whether a text can stand in the first line of an HTTP request.
    pub fn is_request_path(path: &str) -> bool {
        path.starts_with('/') && path.bytes().all(|byte| byte.is_ascii_graphic())
    }
}

/// The kernel gives a program no text of 128 KiB.
fn is_passable(text: &str) -> bool {
    text.len() <= 64 << 10 && !text.contains('\0')
}

/// A name leaves room for the endings of SQLite's other files.
fn is_below(path: &str) -> bool {
    let plain = |part: &str| !matches!(part, "" | "." | "..") && part.len() <= 200;
    path.split('/').all(plain) && path.len() < 1024 && !path.contains('\0')
}

fn is_address(address: &str) -> bool {
    address.rsplit_once(':').is_some_and(|(host, port)| {
        let named = !host.is_empty() && host.bytes().all(|b| b.is_ascii_graphic() && b != b'/');
        named && port.parse::<u16>().is_ok_and(|port| port > 0)
    })
}

/// A header does not say whose key opens it: only a host's check of the settings shows that.
fn is_age(file: &str) -> bool {
    let bytes = data_encoding::BASE64.decode(file.as_bytes());
    bytes.is_ok_and(|bytes| bytes.starts_with(b"age-encryption.org/v1\n-> "))
}
