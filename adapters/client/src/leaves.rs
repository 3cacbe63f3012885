//! The single values of a configuration's text, each with its place.

use saphyr_parser::{Event, Parser};

/// It has no Debug: its value may be a secret.
pub struct Leaf {
    /// As a mark names it: `doc[0]/machine/token`.
    pub path: String,
    pub value: String,
    /// A reference stands there, or a token in place of a secret.
    pub withheld: bool,
}

enum Within {
    /// With the key whose value comes next.
    Mapping(Option<String>),
    List(usize),
}

/// Of a text that the API gave, which is well-formed. An empty document is not counted.
pub fn of(text: &str) -> Vec<Leaf> {
    let (mut leaves, mut open, mut document) = (Vec::new(), Vec::new(), 0);
    for (event, _) in Parser::new_from_str(text).map_while(Result::ok) {
        match event {
            Event::Scalar(..) if open.is_empty() => {}
            Event::MappingStart(..) => open.push(Within::Mapping(None)),
            Event::SequenceStart(..) => open.push(Within::List(0)),
            Event::MappingEnd | Event::SequenceEnd => {
                open.pop();
                document += usize::from(open.is_empty());
                step(&mut open);
            }
            Event::Alias(_) => step(&mut open),
            Event::Scalar(value, _, _, tag) => {
                if let Some(Within::Mapping(key @ None)) = open.last_mut() {
                    *key = Some(value.replace('~', "~0").replace('/', "~1"));
                    continue;
                }
                let keys = open.iter().map(|within| match within {
                    Within::Mapping(key) => format!("/{}", key.as_deref().unwrap_or_default()),
                    Within::List(index) => format!("/{index}"),
                });
                leaves.push(Leaf {
                    path: format!("doc[{document}]{}", String::from_iter(keys)),
                    withheld: tag.is_some_and(|tag| tag.suffix == "bwref")
                        || value.contains("<redacted"),
                    value: value.into_owned(),
                });
                step(&mut open);
            }
            _ => {}
        }
    }
    leaves
}

fn step(open: &mut [Within]) {
    match open.last_mut() {
        Some(Within::Mapping(key)) => *key = None,
        Some(Within::List(index)) => *index += 1,
        None => {}
    }
}

impl Leaf {
    /// Its place without the numbers of documents and list entries, which move.
    pub fn keys(&self) -> Vec<&str> {
        let keys = self.path.split('/').skip(1);
        keys.filter(|key| key.parse::<usize>().is_err()).collect()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_value_has_the_place_that_a_mark_names() {
        let leaves = super::of("a/b: [{c: 1}, {}, 2]\nenv: {A: x, B: !bwref b}\n---\nd: 3\n");
        let found = leaves
            .iter()
            .map(|leaf| (leaf.path.as_str(), leaf.withheld));
        let expected = [
            ("doc[0]/a~1b/0/c", false),
            ("doc[0]/a~1b/2", false),
            ("doc[0]/env/A", false),
            ("doc[0]/env/B", true),
            ("doc[1]/d", false),
        ];
        assert_eq!(Vec::from_iter(found), expected);
    }
}
