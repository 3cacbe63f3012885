//! Values in the text of an import's review that a person should be asked about.
//!
//! The server has taken out what it is sure of. A wrong guess here costs one question.

use saphyr_parser::{Event, Parser};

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

enum Step {
    /// In a mapping; none where a key comes next.
    Key(Option<String>),
    Position(usize),
}

/// Values with a random word in them, and files that consist of one word.
pub fn suspects(text: &str) -> Vec<Suspect> {
    let (mut found, mut path) = (Vec::new(), Vec::new());
    let mut document = 0;
    for (event, _) in Parser::new_from_str(text).map_while(Result::ok) {
        match event {
            Event::MappingStart(..) => path.push(Step::Key(None)),
            Event::SequenceStart(..) => path.push(Step::Position(0)),
            Event::MappingEnd | Event::SequenceEnd => {
                path.pop();
                document += usize::from(path.is_empty());
                advance(&mut path);
            }
            Event::Alias(_) => advance(&mut path),
            Event::Scalar(value, _, _, tag) => {
                let key = match path.last_mut() {
                    Some(Step::Key(key @ None)) => {
                        *key = Some(value.into_owned());
                        continue;
                    }
                    Some(Step::Key(Some(key))) => key.as_str(),
                    Some(Step::Position(_)) | None => "",
                };
                if tag.is_none() && suspect(key, &value) {
                    found.push(Suspect {
                        place: place(document, &path),
                        value: value.into_owned(),
                    });
                }
                advance(&mut path);
            }
            _ => {}
        }
    }
    found
}

fn advance(path: &mut [Step]) {
    match path.last_mut() {
        Some(Step::Key(key)) => *key = None,
        Some(Step::Position(position)) => *position += 1,
        None => {}
    }
}

fn place(document: usize, path: &[Step]) -> String {
    let steps = path.iter().map(|step| match step {
        Step::Key(key) => key
            .as_deref()
            .unwrap_or_default()
            .replace('~', "~0")
            .replace('/', "~1"),
        Step::Position(position) => position.to_string(),
    });
    format!("doc[{document}]/{}", steps.collect::<Vec<_>>().join("/"))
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
