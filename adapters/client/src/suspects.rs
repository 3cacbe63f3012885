//! Values in the text of an import's review that a person should be asked about.
//!
//! The server has taken out what it is sure of. A wrong guess here costs one question.

use crate::leaves::{self, Leaf};

/// Members whose values are random and public.
const PUBLIC: [&str; 9] = [
    "crt",
    "ca",
    "certificates",
    "id",
    "clusterID",
    "image",
    "publicKey",
    "wwid",
    "disk",
];

/// It has no Debug: its value may be a secret.
pub struct Suspect {
    /// As a mark names it: `doc[0]/machine/files/0/content`.
    pub place: String,
    pub value: String,
}

/// Values with a random word in them, and files that consist of one word.
pub fn suspects(text: &str) -> Vec<Suspect> {
    let asked = |leaf: &Leaf| {
        let key = leaf.path.rsplit('/').next().unwrap_or_default();
        !leaf.withheld && suspect(key, &leaf.value)
    };
    let found = leaves::of(text).into_iter().filter(asked);
    found
        .map(|leaf| Suspect {
            place: leaf.path,
            value: leaf.value,
        })
        .collect()
}

fn suspect(key: &str, value: &str) -> bool {
    let random = |word: &str| {
        let digits = word.bytes().filter(u8::is_ascii_digit).count();
        word.len() >= 16 && (3..word.len()).contains(&digits)
    };
    let lone = key == "content" && value.len() >= 8 && value.split_whitespace().count() == 1;
    !PUBLIC.contains(&key)
        && (lone
            || value
                .split(|c: char| !c.is_ascii_alphanumeric())
                .any(random))
}

#[cfg(test)]
mod tests {
    #[test]
    fn random_values_are_named_as_marks_name_them_and_references_and_certificates_are_not() {
        let text = "machine:\n  token: !bwref ingested/a1b2c3d4e5f6g7h8i9\n  ca: {crt: a1b2c3d4e5f6g7h8i9}\n  \
                    files:\n  - content: two words\n  - content: wal-kehre-ufer\n\
                    ---\n---\na/b: [plain, x=a1b2c3d4e5f6g7h8i9]\n";
        let places: Vec<_> = super::suspects(text)
            .into_iter()
            .map(|one| one.place)
            .collect();
        assert_eq!(places, ["doc[0]/machine/files/1/content", "doc[1]/a~1b/1"]);
    }
}
