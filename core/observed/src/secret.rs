//! What looks like a secret in rows and in the files of modules. It is a net, not a proof.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use serde_json::Value as Json;

/// In lower case, without `_` and `-`.
const NAMES: [&str; 8] = [
    "password",
    "passwd",
    "secret",
    "token",
    "privatekey",
    "userdata",
    "kubeconfig",
    "talosconfig",
];

/// Whether a member is or holds a secret, by its name or by its looks.
pub fn looks_secret(name: &str, value: &Json) -> bool {
    let inside = match value {
        Json::Null | Json::Bool(_) | Json::Number(_) => return false,
        Json::String(text) => holds_secret(text),
        Json::Array(items) => items.iter().any(|item| looks_secret("", item)),
        Json::Object(members) => members
            .iter()
            .any(|(name, value)| holds_secret(name) || looks_secret(name, value)),
    };
    let letters = || name.bytes().filter(|byte| !b"_-".contains(byte));
    let named = |known: &&str| letters().map(|b| b.to_ascii_lowercase()).eq(known.bytes());
    inside || NAMES.iter().any(named)
}

/// Whether a text is a token of Talos, or has a private key or another token in it.
pub fn holds_secret(text: &str) -> bool {
    let in_word = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    let may_be_token = text.contains('.') || text.contains("bwt_");
    text.len() >= 12
        && (is_talos_token(text.trim())
            || has_private_key(text)
            || (may_be_token && text.split(|c| !in_word(c)).any(is_token))
            || has_encoded_private_key(text))
}

fn is_talos_token(text: &str) -> bool {
    let plain = |part: &str, length| {
        let allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit();
        part.len() == length && part.bytes().all(allowed)
    };
    text.split_once('.')
        .is_some_and(|(id, secret)| plain(id, 6) && plain(secret, 16))
}

fn has_private_key(text: &str) -> bool {
    let mut labels = text.split("-----BEGIN ").skip(1);
    labels.any(|rest| {
        let label = rest.split('-').next();
        label.is_some_and(|label| label.contains("PRIVATE KEY"))
    })
}

fn has_encoded_private_key(text: &str) -> bool {
    let in_run = |c: char| c.is_ascii_alphanumeric() || matches!(c, '+' | '/' | '\n' | '\r');
    let mut runs = text.split(|c| !in_run(c)).filter(|run| run.len() >= 36);
    runs.any(|run| {
        let run = run.replace(['\n', '\r'], "");
        // Whatever stands before the encoded text shifts its groups of four.
        (0..4.min(run.len())).any(|shift| {
            let whole = &run[shift..shift + (run.len() - shift) / 4 * 4];
            let decoded = STANDARD_NO_PAD.decode(whole).unwrap_or_default();
            has_private_key(&String::from_utf8_lossy(&decoded))
        })
    })
}

fn is_token(word: &str) -> bool {
    if word.len() < 12 {
        return false;
    }
    let parts: Vec<&str> = word.split('.').collect();
    let of_openbao = |pair: &[&str]| match pair[0].rsplit(['_', '-']).next() {
        Some("hvs" | "hvb" | "hvr") => pair[1].len() >= 20,
        Some("s") => pair[1].len() == 24 && pair[1].bytes().all(|b| b.is_ascii_alphanumeric()),
        _ => false,
    };
    let web_token = |three: &[&str]| {
        let mut pieces = three[0].split(['_', '-']);
        pieces.any(|piece| piece.starts_with("eyJ")) && three[1].len() >= 3
    };
    word.split_once("bwt_")
        .is_some_and(|(_, rest)| rest.len() >= 8)
        || parts.windows(2).any(of_openbao)
        || parts.windows(3).any(web_token)
}
