//! A cluster's Talos endpoints: where calls go that a control plane passes on to another node.

use std::fmt;
use std::net::Ipv6Addr;

use bronzeward_words::name::Malformed;

use super::{TALOS_PORT, parse_port};

/// A control plane, or a load balancer in front of several. It may have a name, since nothing rests
/// on which one answers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Forwarder {
    name: String,
    port: u16,
}

impl Forwarder {
    /// As a talosconfig has them: `cp.example.test`, `10.55.0.2:50000`, `[fd00::2]`, `fd00::2`.
    pub fn parse(text: &str) -> Result<Self, Malformed> {
        let bare = text.parse::<Ipv6Addr>().map(|address| Self {
            name: address.to_string(),
            port: TALOS_PORT,
        });
        let found = bare.ok().or_else(|| Self::of_authority(text));
        found.ok_or(Malformed {
            member: "talosEndpoints",
            rule: "must be names or addresses, each with a port from 1 to 65535 or none",
        })
    }

    pub(super) fn of_authority(text: &str) -> Option<Self> {
        let (name, port) = match text.strip_prefix('[') {
            Some(rest) => {
                let (inner, port) = rest.split_once(']')?;
                (inner.parse::<Ipv6Addr>().ok()?.to_string(), port)
            }
            None => {
                let (name, port) = text.split_at(text.find(':').unwrap_or(text.len()));
                (is_name(name).then(|| name.to_ascii_lowercase())?, port)
            }
        };
        parse_port(port).map(|port| Self { name, port })
    }

    /// What its certificate must name: a DNS name, or an address without brackets.
    pub fn name(&self) -> &str {
        &self.name
    }

    pub const fn port(&self) -> u16 {
        self.port
    }
}

fn is_name(text: &str) -> bool {
    let known = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
    text.len() <= 253
        && text.split('.').all(|label| {
            (1..=63).contains(&label.len())
                && !label.starts_with('-')
                && !label.ends_with('-')
                && label.bytes().all(known)
        })
}

impl fmt::Display for Forwarder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name.contains(':') {
            true => write!(f, "[{}]:{}", self.name, self.port),
            false => write!(f, "{}:{}", self.name, self.port),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_forwarder_is_a_name_or_an_address_with_an_optional_port() {
        for (text, stored) in [
            ("CP.example.test", "cp.example.test:50000"),
            ("10.55.0.2:443", "10.55.0.2:443"),
            ("fd00::2", "[fd00::2]:50000"),
            ("[FD00:0::2]:1", "[fd00::2]:1"),
        ] {
            assert_eq!(Forwarder::parse(text).unwrap().to_string(), stored);
        }
        for text in ["", "https://cp", "cp/a", "u@cp", "cp:0", "a..b", "[cp]"] {
            assert!(Forwarder::parse(text).is_err(), "{text}");
        }
    }
}
