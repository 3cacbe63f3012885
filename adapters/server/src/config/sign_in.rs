//! The parts `web` and `auth.signIn`: how people sign in at the pages and at the command line.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;

use serde::Deserialize;
use url::{Host, Url};

use super::{Config, Faults};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Web {
    pub address: Option<String>,
    pub client_id: String,
    pub client_secret_file: Option<PathBuf>,
    /// A line that stands on each page.
    pub notice: Option<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct SignIn {
    /// For a server without pages.
    pub address: Option<String>,
    pub cli_client_id: Option<String>,
    pub scopes: Vec<String>,
    pub parameters: BTreeMap<String, String>,
}

impl Default for SignIn {
    fn default() -> Self {
        Self {
            address: None,
            cli_client_id: None,
            scopes: ["openid", "profile", "offline_access"]
                .map(str::to_owned)
                .into(),
            parameters: BTreeMap::new(),
        }
    }
}

/// Parameters that the clients set themselves, or that strangers must not be served.
const RESERVED: [&str; 9] = [
    "client_id",
    "client_secret",
    "code_challenge",
    "code_challenge_method",
    "redirect_uri",
    "response_mode",
    "response_type",
    "scope",
    "state",
];

impl Config {
    /// Whether a client is named that people can sign in with.
    pub(crate) fn signs_in(&self) -> bool {
        self.web.is_some() || self.auth.sign_in.cli_client_id.is_some()
    }

    /// Where people reach a server that listens at `bound`, as a browser spells an origin.
    pub(crate) fn public_address(&self, bound: SocketAddr) -> Option<String> {
        let of_pages = self.web.as_ref().and_then(|web| web.address.as_ref());
        match of_pages.or(self.auth.sign_in.address.as_ref()) {
            Some(named) => origin(named),
            None => origin(&format!("http://{bound}")),
        }
    }

    pub(super) fn check_sign_in(&self, faults: &mut Faults) {
        let (sign_in, web) = (&self.auth.sign_in, self.web.as_ref());
        let of_pages = web.and_then(|web| web.address.as_deref());
        if let (Some(one), Some(other)) = (of_pages, &sign_in.address) {
            faults.unless(
                origin(one) == origin(other),
                "auth.signIn.address",
                "is left out beside web.address, or the same",
            );
        }
        let place = match (web, of_pages, &sign_in.address) {
            (Some(_), Some(_), _) | (Some(_), _, None) => "web.address",
            _ => "auth.signIn.address",
        };
        let reached = !self.signs_in() || self.public_address(self.listen).is_some();
        faults.unless(
            reached,
            place,
            "is https://HOST or https://HOST:PORT; http is for localhost alone",
        );
        for (place, text) in [
            ("auth.signIn.cliClientId", sign_in.cli_client_id.as_ref()),
            ("web.clientId", web.map(|web| &web.client_id)),
            ("web.notice", web.and_then(|web| web.notice.as_ref())),
        ] {
            let line = |text: &String| !text.is_empty() && !text.contains(char::is_control);
            faults.unless(text.is_none_or(line), place, "is one line, and not empty");
        }
        let word =
            |scope: &String| !scope.is_empty() && scope.bytes().all(|one| one.is_ascii_graphic());
        faults.unless(
            sign_in.scopes.iter().all(word),
            "auth.signIn.scopes",
            "is a list of words without spaces",
        );
        let reserved = RESERVED
            .iter()
            .any(|name| sign_in.parameters.contains_key(*name));
        faults.unless(
            !reserved,
            "auth.signIn.parameters",
            "holds no secret, and nothing that the clients set themselves",
        );
    }
}

/// A browser keeps the pages' cookie over plain HTTP from its own machine alone.
fn origin(address: &str) -> Option<String> {
    let url = Url::parse(address).ok()?;
    let local = match url.host()? {
        Host::Domain(name) => name == "localhost",
        Host::Ipv4(address) => address.is_loopback(),
        Host::Ipv6(address) => address.is_loopback(),
    };
    let protected = url.scheme() == "https" || (url.scheme() == "http" && local);
    let origin = url.origin().ascii_serialization();
    (protected && url.as_str() == format!("{origin}/")).then_some(origin)
}
