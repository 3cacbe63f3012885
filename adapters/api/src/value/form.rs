//! The forms of texts in requests.

use super::*;

fn within(text: &str, least: usize, most: usize) -> bool {
    (least..=most).contains(&text.len())
}

/// 1 to 128 bytes without control characters.
pub struct ClusterName;
impl TextForm for ClusterName {
    const RULE: &'static str = "cluster-name-form";
    const NAME: &'static str = "ClusterName";

    fn canonical(text: &str) -> Option<String> {
        let plain = !text.chars().any(char::is_control);
        (within(text, 1, 128) && plain).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"minLength": 1, "maxLength": 128, "pattern": "^[^\\u0000-\\u001f\\u007f-\\u009f]*$"})
    }
}

/// 1 to 256 bytes.
pub struct Title;
impl TextForm for Title {
    const RULE: &'static str = "title-form";
    const NAME: &'static str = "Title";

    fn canonical(text: &str) -> Option<String> {
        within(text, 1, 256).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"minLength": 1, "maxLength": 256})
    }
}

/// Not blank, at most 1024 bytes.
pub struct Reason;
impl TextForm for Reason {
    const RULE: &'static str = "reason-form";
    const NAME: &'static str = "Reason";

    fn canonical(text: &str) -> Option<String> {
        (within(text, 1, 1024) && !text.trim().is_empty()).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"minLength": 1, "maxLength": 1024, "pattern": "\\S"})
    }
}

/// The name of a fragment or profile.
pub struct SourceName;
impl TextForm for SourceName {
    const RULE: &'static str = "source-name-form";
    const NAME: &'static str = "SourceName";

    fn canonical(text: &str) -> Option<String> {
        let bytes = text.as_bytes();
        let inner = |byte: &u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
        let ends = bytes.first() != Some(&b'-') && bytes.last() != Some(&b'-');
        (within(text, 1, 63) && bytes.iter().all(inner) && ends).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"pattern": "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$"})
    }
}

/// A SMBIOS UUID, in any case on the way in and lower case after.
pub struct SmbiosUuid;
impl TextForm for SmbiosUuid {
    const RULE: &'static str = "smbios-uuid-form";
    const NAME: &'static str = "SmbiosUuid";

    fn canonical(text: &str) -> Option<String> {
        let hyphens = [8, 13, 18, 23];
        let spelled = text.bytes().enumerate().all(|(at, byte)| {
            if hyphens.contains(&at) {
                byte == b'-'
            } else {
                byte.is_ascii_hexdigit()
            }
        });
        (text.len() == 36 && spelled).then(|| text.to_ascii_lowercase())
    }

    fn keywords() -> Value {
        json!({"pattern": "^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$"})
    }
}

/// Any other UUID, spelled as that one is.
pub struct Uuid;
impl TextForm for Uuid {
    const RULE: &'static str = "uuid-form";
    const NAME: &'static str = "Uuid";

    fn canonical(text: &str) -> Option<String> {
        SmbiosUuid::canonical(text)
    }

    fn keywords() -> Value {
        SmbiosUuid::keywords()
    }
}

fn printable(text: &str) -> bool {
    within(text, 1, 128) && text.bytes().all(|byte| matches!(byte, 0x20..=0x7e))
}

/// A Talos node ID as Talos prints it; compared byte for byte.
pub struct TalosNodeId;
impl TextForm for TalosNodeId {
    const RULE: &'static str = "talos-node-id-form";
    const NAME: &'static str = "TalosNodeId";

    fn canonical(text: &str) -> Option<String> {
        printable(text).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"pattern": "^[ -~]{1,128}$"})
    }
}

/// A machine's serial number, hardware evidence only.
pub struct Serial;
impl TextForm for Serial {
    const RULE: &'static str = "serial-form";
    const NAME: &'static str = "Serial";

    fn canonical(text: &str) -> Option<String> {
        printable(text).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"pattern": "^[ -~]{1,128}$"})
    }
}

/// A machine's name, in the form of a host name in lower case.
pub struct MachineName;
impl TextForm for MachineName {
    const RULE: &'static str = "machine-name-form";
    const NAME: &'static str = "MachineName";

    fn canonical(text: &str) -> Option<String> {
        let name = bronzeward_words::name::MachineName::parse(text).ok()?;
        Some(name.as_str().to_owned())
    }

    fn keywords() -> Value {
        json!({"pattern": MACHINE_NAME})
    }
}

/// The form of a machine's name, as JSON Schema has patterns.
pub const MACHINE_NAME: &str = "^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$";

/// A Talos cluster ID as the cluster's configurations hold it; compared byte for byte.
pub struct TalosClusterId;
impl TextForm for TalosClusterId {
    const RULE: &'static str = "talos-cluster-id-form";
    const NAME: &'static str = "TalosClusterId";

    fn canonical(text: &str) -> Option<String> {
        (printable(text) && !text.contains(' ')).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"pattern": "^[!-~]{1,128}$"})
    }
}

/// The port a Talos endpoint has when none is written.
pub const TALOS_PORT: u16 = 50_000;

/// An IP literal with an optional port; no name, scheme, path or user.
pub struct TalosEndpoint;
impl TextForm for TalosEndpoint {
    const RULE: &'static str = "talos-endpoint-form";
    const NAME: &'static str = "TalosEndpoint";

    fn canonical(text: &str) -> Option<String> {
        let (host, port) = host_and_port(text)?;
        let address: IpAddr = host.parse().ok()?;
        if address.is_ipv6() != text.starts_with('[') {
            return None;
        }
        Some(SocketAddr::new(address, port.unwrap_or(TALOS_PORT)).to_string())
    }

    fn keywords() -> Value {
        json!({"pattern": "^([0-9.]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?$"})
    }
}

/// A name or an IP literal with an optional port.
pub struct Forwarder;
impl TextForm for Forwarder {
    const RULE: &'static str = "talos-endpoint-form";
    const NAME: &'static str = "Forwarder";

    fn canonical(text: &str) -> Option<String> {
        if text.starts_with('[') {
            return TalosEndpoint::canonical(text);
        }
        let (name, port) = host_and_port(text)?;
        let port = port.unwrap_or(TALOS_PORT);
        host_name(name).then(|| format!("{}:{port}", name.to_ascii_lowercase()))
    }

    fn keywords() -> Value {
        json!({"pattern": "^([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?$"})
    }
}

/// `https://host[:port]` of a cluster's Kubernetes API; stored with its port.
pub struct ClusterEndpoint;
impl TextForm for ClusterEndpoint {
    const RULE: &'static str = "cluster-endpoint-form";
    const NAME: &'static str = "ClusterEndpoint";

    fn canonical(text: &str) -> Option<String> {
        let authority = text.strip_prefix("https://")?;
        let (host, port) = host_and_port(authority)?;
        let port = port.unwrap_or(443);
        if authority.starts_with('[') {
            let address: std::net::Ipv6Addr = host.parse().ok()?;
            return Some(format!("https://[{address}]:{port}"));
        }
        host_name(host).then(|| format!("https://{}:{port}", host.to_ascii_lowercase()))
    }

    fn keywords() -> Value {
        json!({
            "maxLength": 300,
            "pattern": "^https://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?$"
        })
    }
}

/// An issuer or a subject named in an identity revocation.
pub struct Subject;
impl TextForm for Subject {
    const RULE: &'static str = "subject-form";
    const NAME: &'static str = "Subject";

    fn canonical(text: &str) -> Option<String> {
        within(text, 1, 1024).then(|| text.to_owned())
    }

    fn keywords() -> Value {
        json!({"minLength": 1, "maxLength": 1024})
    }
}

/// Splits `host[:port]`, a bracketed host without its brackets.
fn host_and_port(text: &str) -> Option<(&str, Option<u16>)> {
    let (host, rest) = match text.strip_prefix('[') {
        Some(after) => after.split_once(']')?,
        None => match text.find(':') {
            Some(at) => text.split_at(at),
            None => (text, ""),
        },
    };
    if rest.is_empty() {
        return Some((host, None));
    }
    let digits = rest.strip_prefix(':')?;
    // A leading zero would give one port two spellings; port 0 is no port.
    if digits.starts_with('0') || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    Some((host, Some(digits.parse().ok()?)))
}

fn host_name(host: &str) -> bool {
    within(host, 1, 253)
        && host.split('.').all(|label| {
            let inner = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
            within(label, 1, 63)
                && label.bytes().all(inner)
                && !label.starts_with('-')
                && !label.ends_with('-')
        })
}
