//! The server's own sentences, in the words of the clients.

use super::capital;

/// Words of the API for which the clients have another one.
pub const API_WORDS: &[&str] = &[
    "ingestion",
    "epoch",
    "scope",
    "unresolved",
    "accounting",
    "commitment",
    "attempt",
    "drift",
    "adoption",
    "convergence",
    "desired",
    "observed",
    "observation",
    "self-approval",
];

/// Of two phrases that begin alike, the longer one stands first.
const PHRASES: &[(&str, &str)] = &[
    (
        "change the source that `changes` names for it",
        "edit the fragment that sets it",
    ),
    (
        "a plan of the operation `adopt`",
        "a plan that accepts what the machine has",
    ),
    ("accounted for", "settled"),
    ("adopt it", "accept what it has"),
    ("adoption", "acceptance"),
    ("an attempt", "a request"),
    ("an observation", "a reading"),
    ("attempt", "request"),
    ("attempts", "requests"),
    ("desired release", "wanted release"),
    ("desired", "wanted release"),
    ("epoch", "restore"),
    ("first (POST /api/v1/ingestions)", "first"),
    ("has no Applied", "has no applied configuration"),
    (
        "has no open drift record",
        "was not changed by someone else",
    ),
    ("has not drifted", "nobody else has changed it"),
    ("in an earlier epoch", "before a restore"),
    ("in the current epoch", "since the restore"),
    ("ingestion", "import"),
    ("machine's scope", "machine"),
    ("mark it again", "check it again"),
    ("marked for", "checked for"),
    ("observation", "reading"),
    ("observations", "readings"),
    ("of an earlier epoch", "from before a restore"),
    ("pre-restore unaccounted", "waiting to be settled"),
    ("scope", "machine"),
    ("scopes", "machines"),
    ("since its Applied", "since its last change"),
    ("staging claim", "import"),
    ("that a mark moves", "in which it can be checked"),
    ("unresolved", "held"),
];

/// A sentence of the server with the clients' words. Names of rules, paths and keys stay.
pub fn plain(sentence: &str) -> String {
    let mut said = String::new();
    let mut rest = sentence;
    while !rest.is_empty() {
        match PHRASES.iter().find(|(phrase, _)| begins(rest, phrase)) {
            Some((phrase, ours)) => {
                let opens = said.is_empty() || said.ends_with(". ");
                match opens && rest.starts_with(char::is_uppercase) {
                    true => said.push_str(&capital(ours)),
                    false => said.push_str(ours),
                }
                rest = &rest[phrase.len()..];
            }
            None => {
                let (word, after) = rest.split_at(rest.find(' ').map_or(rest.len(), |at| at + 1));
                said.push_str(word);
                rest = after;
            }
        }
    }
    said
}

fn begins(text: &str, phrase: &str) -> bool {
    text.split_at_checked(phrase.len())
        .is_some_and(|(head, after)| {
            let after = after.strip_prefix("'s").unwrap_or(after);
            let after = after.trim_start_matches(['.', ',', ';', ':']);
            head.eq_ignore_ascii_case(phrase) && (after.is_empty() || after.starts_with(' '))
        })
}
