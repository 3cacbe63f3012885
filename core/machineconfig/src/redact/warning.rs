//! What may be shown of a node's warning about a configuration that it accepted.
//!
//! Whoever sends a configuration has no list of its secrets. It has the text and its redacted
//! form, and what only the first of them holds is hidden.

use std::collections::BTreeSet;

use bronzeward_words::rules::{Rule, Rules};

use super::VALUE;
use crate::ingest::telling::telling;
use crate::secret::Plaintext;

/// How many warnings of one answer are shown, and how many bytes one may have.
const MOST: usize = 20;
const LONGEST: usize = 1_000;

/// The warnings about `sent`, of which reviewers were shown `review`.
pub fn shown<R: Rules>(
    rules: R,
    warnings: &[Plaintext],
    sent: &Plaintext,
    review: &str,
) -> Vec<String> {
    let texts = Texts {
        sent: sent.expose(),
        sent_words: words(sent.expose()).collect(),
        review,
        review_words: words(review).collect(),
    };
    let short = warnings
        .iter()
        .map(Plaintext::expose)
        .filter(|text| text.len() <= LONGEST);
    let shown = short.take(MOST).map(|warning| {
        let pieces = pieces(warning).map(|piece| {
            match rules.holds(Rule::NodeWarningRedacted, texts.may_show(piece)) {
                true => piece,
                false => VALUE,
            }
        });
        pieces.collect::<Vec<_>>().join(" ")
    });
    shown.collect()
}

struct Texts<'a> {
    sent: &'a str,
    sent_words: BTreeSet<&'a str>,
    review: &'a str,
    review_words: BTreeSet<&'a str>,
}

impl Texts<'_> {
    fn may_show(&self, piece: &str) -> bool {
        if piece.contains(char::is_control) {
            return false;
        }
        let bare = piece.trim_matches(|sign| "\"'()[],.:;".contains(sign));
        // Talos quotes values, with escapes that no search for the value would find.
        if piece.contains('"') || telling(bare) && self.sent.contains(bare) {
            return self.review.contains(bare);
        }
        words(bare).all(|word| {
            let prose = word.chars().all(char::is_lowercase) || !telling(word);
            self.review_words.contains(word) || prose && !self.sent_words.contains(word)
        })
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|sign: char| !sign.is_alphanumeric())
        .filter(|word| !word.is_empty())
}

/// Cuts at blanks, but not between quotation marks.
fn pieces(warning: &str) -> impl Iterator<Item = &str> {
    let (mut quoted, mut escaped) = (false, false);
    let cut = warning.split(move |sign: char| {
        quoted ^= sign == '"' && !escaped;
        escaped = sign == '\\' && !escaped;
        sign.is_whitespace() && !quoted
    });
    cut.filter(|piece| !piece.is_empty())
}

#[cfg(test)]
mod tests {
    use bronzeward_words::rules::Enforced;

    use super::*;

    fn said(warnings: &[&str]) -> Vec<String> {
        let plain = |text: &&str| Plaintext::new((*text).to_owned());
        let sent = plain(&"link: eth0\nword: horse\nphrase: link-word-eth0\n");
        let review = "link: eth0\nword: <redacted:a@1>\nphrase: <redacted:b@1>\n";
        shown(
            Enforced,
            &warnings.iter().map(plain).collect::<Vec<_>>(),
            &sent,
            review,
        )
    }

    #[test]
    fn a_warning_keeps_its_prose_and_what_reviewers_saw_and_nothing_else() {
        let open =
            r#""eth0": machine.cidr is deprecated, see https://docs.example.test/installations"#;
        assert_eq!(said(&[open]), [open]);
        for value in [
            "horse",
            "word=horse,",
            "link-word-eth0",
            r#""a \" b\nhorse""#,
            "aG9yc2Ugc3RhcGxl",
            "a\0b",
        ] {
            let warning = format!("bad {value} here");
            assert_eq!(said(&[&warning]), ["bad <redacted:value> here"], "{value}");
        }
    }

    #[test]
    fn a_node_cannot_fill_the_timeline() {
        assert_eq!(said(&["old"; MOST + 1]).len(), MOST);
        assert!(said(&[&"old ".repeat(LONGEST)]).is_empty());
    }
}
