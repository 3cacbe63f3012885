//! Who may use the server: the identity provider, and what its groups are worth.

use std::path::PathBuf;
use std::time::Duration;

use serde::Deserialize;

use super::{Faults, Lasting, OneOrMore, SignIn};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Auth {
    pub oidc: Oidc,
    pub roles: Roles,
    #[serde(default)]
    pub denied_subjects: Vec<DeniedSubject>,
    #[serde(default)]
    pub sign_in: SignIn,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Oidc {
    pub issuer: String,
    /// Whom a token may be meant for: one name or several.
    pub audience: OneOrMore,
    /// The address of the discovery document, where it is not below the issuer.
    #[serde(rename = "discoveryURL")]
    pub discovery_url: Option<String>,
    /// A claim, or the way to it.
    pub groups_claim: String,
    pub display_claim: Option<String>,
    #[serde(default = "default_max_token_lifetime")]
    pub max_token_lifetime: Lasting,
    /// Whether a token with `nonce` or `at_hash` is taken for an ID token.
    #[serde(default, rename = "refuseIDTokens")]
    pub refuse_id_tokens: bool,
    /// Authorities (PEM) that are trusted beside the public ones.
    pub ca_file: Option<PathBuf>,
    /// Whether the operating system's authorities are trusted too.
    #[serde(default)]
    pub system_authorities: bool,
    #[serde(default, rename = "plainHTTPHosts")]
    pub plain_http_hosts: Vec<String>,
}

fn default_max_token_lifetime() -> Lasting {
    Lasting(Duration::from_secs(90 * 60))
}

/// Groups per role.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Roles {
    pub viewer: Vec<String>,
    pub author: Vec<String>,
    pub publisher: Vec<String>,
    pub approver: Vec<String>,
    pub recovery_admin: Vec<String>,
}

/// A human by issuer and subject, or a service identity by identifier, name, or both.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeniedSubject {
    pub iss: Option<String>,
    pub sub: Option<String>,
    pub identity: Option<String>,
    pub name: Option<String>,
}

impl Auth {
    pub(super) fn check(&self, faults: &mut Faults) {
        for (number, subject) in self.denied_subjects.iter().enumerate() {
            let human = subject.iss.is_some() && subject.sub.is_some();
            let service = subject.identity.is_some() || subject.name.is_some();
            let mixed = service && (subject.iss.is_some() || subject.sub.is_some());
            if mixed || human == service {
                faults.add(
                    format!("auth.deniedSubjects[{number}]"),
                    "names a human by iss and sub, or a service identity by identity and name",
                );
            }
        }
    }
}
