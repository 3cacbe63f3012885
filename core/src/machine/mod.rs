//! Machines and clusters: how their members are written, and the identity a machine is recorded
//! under.
//!
//! A refusal names the member and the rule, never the text. A machine's endpoint is an address and
//! no host name, since a name can move between two connections.

mod forwarder;
mod sighting;

pub use forwarder::Forwarder;
pub use sighting::{Sighting, Sightings};

use bronzeward_words::name::Malformed;
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

const fn malformed<T>(member: &'static str, rule: &'static str) -> Result<T, Malformed> {
    Err(Malformed { member, rule })
}

/// Where a node is called: an address literal, a port, and the way there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Endpoint {
    pub address: IpAddr,
    pub port: u16,
    /// Whether the node is dialled itself. If not, a [`Forwarder`] of its cluster is, and gets the
    /// address alone: Talos forwards to its own port.
    pub direct: bool,
}

/// What follows the address of an endpoint that is not dialled itself, wherever it is recorded.
const FORWARDED: &str = " forwarded";

/// The port of Talos's API, when an endpoint names none.
pub const TALOS_PORT: u16 = 50_000;

impl Endpoint {
    /// `10.55.0.3`, `10.55.0.3:50000`, `[fd00::3]`, `[fd00::3]:50000`, `10.55.0.3:50000 forwarded`.
    pub fn parse(text: &str) -> Result<Self, Malformed> {
        const MEMBER: &str = "talosEndpoint";
        const LITERAL: &str = "must be an IPv4 literal or an IPv6 literal in brackets";
        let forwarded = text.strip_suffix(FORWARDED);
        let (text, direct) = (forwarded.unwrap_or(text), forwarded.is_none());
        let (address, port) = match text.strip_prefix('[') {
            Some(rest) => {
                let Some((inner, port)) = rest.split_once(']') else {
                    return malformed(MEMBER, LITERAL);
                };
                let Ok(address) = inner.parse::<Ipv6Addr>() else {
                    return malformed(MEMBER, LITERAL);
                };
                (IpAddr::V6(address), port)
            }
            None => {
                let end = text.find(':').unwrap_or(text.len());
                let (literal, port) = text.split_at(end);
                let Ok(address) = literal.parse::<Ipv4Addr>() else {
                    return malformed(MEMBER, LITERAL);
                };
                (IpAddr::V4(address), port)
            }
        };
        match parse_port(port) {
            Some(port) => Ok(Self {
                address,
                port,
                direct,
            }),
            None => malformed(MEMBER, "must have a port from 1 to 65535, or none"),
        }
    }

    pub const fn socket(self) -> SocketAddr {
        SocketAddr::new(self.address, self.port)
    }
}

fn parse_port(text: &str) -> Option<u16> {
    if text.is_empty() {
        return Some(TALOS_PORT);
    }
    let digits = text.strip_prefix(':')?;
    if digits.is_empty() || digits.len() > 5 || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    digits.parse().ok().filter(|port| *port != 0)
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let way = if self.direct { "" } else { FORWARDED };
        write!(f, "{}{way}", self.socket())
    }
}

/// An SMBIOS UUID in lower case. Nil and all-ones are accepted: the index keeps a
/// second machine from using them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SmbiosUuid(String);

impl SmbiosUuid {
    pub fn parse(text: &str) -> Result<Self, Malformed> {
        let groups = [8, 13, 18, 23];
        let shaped = text.len() == 36
            && text.bytes().enumerate().all(|(at, byte)| {
                if groups.contains(&at) {
                    byte == b'-'
                } else {
                    byte.is_ascii_hexdigit()
                }
            });
        if !shaped {
            return malformed("smbiosUuid", "must be a UUID of 36 characters");
        }
        Ok(Self(text.to_ascii_lowercase()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// 1 to 128 printable ASCII characters without blanks.
fn printable(text: &str) -> bool {
    (1..=128).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic())
}

/// A Talos node ID, compared byte for byte.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TalosNodeId(String);

impl TalosNodeId {
    pub fn parse(text: &str) -> Result<Self, Malformed> {
        if !printable(text) {
            return malformed("talosNodeId", "must be 1 to 128 printable ASCII characters");
        }
        Ok(Self(text.to_owned()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// A Talos cluster ID, compared byte for byte. Talos never decodes it: it makes standard or
/// URL-safe base64, by its version, and people write names.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TalosClusterId(String);

impl TalosClusterId {
    pub fn parse(text: &str) -> Result<Self, Malformed> {
        if !printable(text) {
            return malformed(
                "talosClusterId",
                "must be 1 to 128 printable ASCII characters without blanks",
            );
        }
        Ok(Self(text.to_owned()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// What a machine is recorded by: exactly one of the two, fixed at inventory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum IdentityKey {
    SmbiosUuid(SmbiosUuid),
    TalosNodeId(TalosNodeId),
}

impl IdentityKey {
    /// From a body's two members.
    pub fn from_members(
        smbios_uuid: Option<&str>,
        talos_node_id: Option<&str>,
    ) -> Result<Self, Malformed> {
        match (smbios_uuid, talos_node_id) {
            (Some(uuid), None) => SmbiosUuid::parse(uuid).map(IdentityKey::SmbiosUuid),
            (None, Some(node)) => TalosNodeId::parse(node).map(IdentityKey::TalosNodeId),
            (Some(_), Some(_)) | (None, None) => malformed(
                "hardware",
                "must name exactly one of smbiosUuid and talosNodeId",
            ),
        }
    }
}

/// A machine's recorded identity: its key and its cluster's Talos cluster ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineIdentity {
    pub key: IdentityKey,
    pub talos_cluster: TalosClusterId,
}

/// A display text: 1 to `limit` bytes without control characters.
pub fn parse_text(member: &'static str, text: &str, limit: usize) -> Result<String, Malformed> {
    if text.is_empty() || text.len() > limit {
        return malformed(member, "is empty or too long");
    }
    if text.chars().any(char::is_control) {
        return malformed(member, "holds a control character");
    }
    Ok(text.to_owned())
}

/// A cluster's name: 1 to 128 bytes without control characters.
pub fn parse_cluster_name(text: &str) -> Result<String, Malformed> {
    parse_text("name", text, 128)
}

/// A reason: given, not blank, at most 1,024 bytes.
pub fn parse_reason(text: &str) -> Result<String, Malformed> {
    if text.trim().is_empty() || text.len() > 1_024 || text.contains('\0') {
        return malformed("reason", "must be 1 to 1024 bytes and not blank");
    }
    Ok(text.to_owned())
}

/// A cluster's Kubernetes endpoint: `https://host[:port]` and nothing after it.
pub fn parse_cluster_endpoint(text: &str) -> Result<String, Malformed> {
    const MEMBER: &str = "endpoint";
    const RULE: &str = "must be https://host[:port] without a path";
    let Some(authority) = text.strip_prefix("https://") else {
        return malformed(MEMBER, RULE);
    };
    if Forwarder::of_authority(authority).is_none() {
        return malformed(MEMBER, RULE);
    }
    Ok(text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    // covers-part: PA-INV-2 (the grammar, without a server)
    #[test]
    fn an_endpoint_is_an_address_literal_with_an_optional_port() {
        for (text, stored) in [
            ("10.55.0.3", "10.55.0.3:50000"),
            ("10.55.0.3:1", "10.55.0.3:1"),
            ("10.55.0.3:65535", "10.55.0.3:65535"),
            ("[fd00::3]", "[fd00::3]:50000"),
            ("[fd00::3] forwarded", "[fd00::3]:50000 forwarded"),
            ("[FD00:0::3]:6443", "[fd00::3]:6443"),
        ] {
            assert_eq!(Endpoint::parse(text).unwrap().to_string(), stored);
        }
        for text in [
            "",
            "https://10.55.0.3",
            "10.55.0.3/path",
            "10.55.0.3:50000/",
            "user@10.55.0.3",
            " 10.55.0.3",
            "10.55.0.3 ",
            "10.55.0.3:50000\n",
            "node.example.test",
            "localhost",
            "fd00::3",
            "fd00::3:50000",
            "[fd00::3",
            "[fd00::3%eth0]",
            "[10.55.0.3]",
            "[fd00::3]50000",
            "10.55.0.3:",
            "10.55.0.3:0",
            "10.55.0.3:65536",
            "10.55.0.3:+80",
            "10.55.0.3:080000",
            "010.55.0.3",
            "10.55.3",
        ] {
            assert_eq!(
                Endpoint::parse(text).map_err(|refused| refused.member),
                Err("talosEndpoint"),
                "{text}"
            );
        }
    }

    #[test]
    fn a_machine_is_recorded_by_exactly_one_key() {
        let uuid = "12345678-ABCD-ef01-2345-6789abcdef01";
        let key = IdentityKey::from_members(Some(uuid), None).unwrap();
        assert_eq!(
            key,
            IdentityKey::SmbiosUuid(SmbiosUuid::parse(&uuid.to_lowercase()).unwrap())
        );
        assert!(IdentityKey::from_members(None, Some("abc")).is_ok());
        assert!(IdentityKey::from_members(Some(uuid), Some("abc")).is_err());
        assert!(IdentityKey::from_members(None, None).is_err());
        assert!(SmbiosUuid::parse("12345678ABCDef0123456789abcdef01").is_err());
        assert!(TalosNodeId::parse("").is_err());
        assert!(TalosNodeId::parse("with space").is_err());
        assert!(TalosNodeId::parse(&"x".repeat(129)).is_err());
    }

    #[test]
    fn a_cluster_id_is_any_word_that_talos_may_hold_and_is_kept_as_it_is() {
        let since_1_14 = format!("+/+/{}=", "a".repeat(39));
        let until_1_13 = data_encoding::BASE64URL.encode(&[0xfb; 32]);
        let longest = "x".repeat(128);
        for text in [&since_1_14, &until_1_13, "prod-1", "Prod-1", &longest] {
            assert_eq!(TalosClusterId::parse(text).unwrap().as_str(), text);
        }
        for text in ["", "prod 1", " prod", "prod\n", "é", &"x".repeat(129)] {
            let refused = TalosClusterId::parse(text).map_err(|refused| refused.member);
            assert_eq!(refused, Err("talosClusterId"), "{text}");
        }
    }

    #[test]
    fn names_reasons_and_cluster_endpoints_keep_their_bounds() {
        assert!(parse_cluster_name("prod").is_ok());
        assert!(parse_cluster_name("a\nb").is_err());
        assert!(parse_cluster_name(&"x".repeat(129)).is_err());
        assert!(parse_reason("  ").is_err());
        assert!(parse_reason(&"x".repeat(1_024)).is_ok());
        assert!(parse_reason(&"x".repeat(1_025)).is_err());
        for text in [
            "https://k8s.example.test",
            "https://10.0.0.1:6443",
            "https://[fd00::1]:6443",
        ] {
            assert!(parse_cluster_endpoint(text).is_ok(), "{text}");
        }
        for text in [
            "http://k8s.example.test",
            "https://k8s.example.test/",
            "https://u@k8s.example.test",
            "https://",
            "https://k8s..test",
            "https://k8s.example.test:0",
            "https://-a.test",
        ] {
            assert!(parse_cluster_endpoint(text).is_err(), "{text}");
        }
    }
}
