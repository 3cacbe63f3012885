//! `bronzeward.yaml`: the cluster, its profiles, what each machine uses, and what fragments declare.

use std::collections::BTreeMap;

use bronzeward_client::api::Whole;
use bronzeward_client::api::bodies::head::{Declaration, ServedDeclarations};
use bronzeward_words::name::Name;
use bronzeward_words::{EmbeddedFormat, Encoding, ReferenceKind};

use super::yaml::{self, Node, Read, quoted};
use crate::value::joined;

#[derive(Default, PartialEq)]
pub struct Manifest {
    pub cluster: String,
    pub profiles: BTreeMap<Name, Vec<Name>>,
    pub machines: BTreeMap<String, Uses>,
    pub fragments: BTreeMap<Name, Declared>,
}

#[derive(Clone, Default, PartialEq)]
pub struct Uses {
    pub profiles: Vec<Name>,
    pub fragments: Vec<Name>,
}

/// What a fragment's text cannot say itself.
#[derive(Clone, Default, PartialEq)]
pub struct Declared {
    /// Those that are not [`usual`].
    pub references: BTreeMap<String, Declaration>,
    pub embedded: BTreeMap<String, EmbeddedFormat>,
    pub not_secret: Vec<String>,
}

/// A text at its first version, as nearly every reference is.
fn usual() -> Option<Declaration> {
    Some(Declaration {
        kind: ReferenceKind::String,
        version: Whole::new(1)?,
        encoding: None,
    })
}

impl Declared {
    pub fn of(mut served: ServedDeclarations) -> Self {
        served
            .references
            .retain(|_, one| Some(&*one) != usual().as_ref());
        let embedded = served
            .embedded
            .into_iter()
            .map(|one| (one.path.into_inner(), one.format));
        Self {
            references: served.references,
            embedded: embedded.collect(),
            not_secret: Vec::new(),
        }
    }

    /// The documents, with those that are embedded in texts read too.
    pub fn opened(&self, documents: &[Node]) -> Vec<Node> {
        let roots = documents.iter().enumerate();
        roots
            .map(|(at, root)| self.open(root, &format!("doc[{at}]")))
            .collect()
    }

    fn open(&self, node: &Node, path: &str) -> Node {
        let inner = node.text().filter(|_| self.embedded.contains_key(path));
        let inner = inner.and_then(|text| <[Node; 1]>::try_from(yaml::parse(text).ok()?).ok());
        let below = node
            .children()
            .into_iter()
            .map(|(step, child)| self.open(child, &format!("{path}/{step}")));
        let value = match (inner, &node.value) {
            (Some([inner]), _) => inner.value,
            (_, yaml::Value::List(_)) => yaml::Value::List(below.collect()),
            (_, yaml::Value::Map(members)) => {
                yaml::Value::Map(members.keys().cloned().zip(below).collect())
            }
            (_, scalar) => scalar.clone(),
        };
        Node {
            line: node.line,
            value,
        }
    }

    /// Every reference that the documents hold, and no other.
    pub fn references_in(&self, documents: &[Node]) -> BTreeMap<String, Declaration> {
        let opened = self.opened(documents);
        let names = yaml::places(&opened)
            .into_iter()
            .filter_map(|(_, node)| node.reference());
        names
            .filter_map(|name| {
                Some((
                    name.to_owned(),
                    self.references.get(name).cloned().or_else(usual)?,
                ))
            })
            .collect()
    }

    fn read(node: &Node) -> Read<Self> {
        let [references, embedded, not_secret] =
            members(node, ["references", "embedded", "notSecret"])?;
        let mut declared = Self::default();
        for (name, one) in references.map()? {
            let [kind, version, encoding] = members(one, ["kind", "version", "encoding"])?;
            one.needed("kind").and(one.needed("version"))?;
            let declaration = Declaration {
                kind: word(kind, ReferenceKind::parse, ReferenceKind::WORDS)?,
                version: word(
                    version,
                    |text| Whole::new(text.parse().ok()?),
                    &["a whole number from 1"],
                )?,
                encoding: encoding
                    .text()
                    .map(|_| word(encoding, Encoding::parse, Encoding::WORDS))
                    .transpose()?,
            };
            declared.references.insert(name.clone(), declaration);
        }
        for (path, format) in embedded.map()? {
            declared.embedded.insert(
                path.clone(),
                word(format, EmbeddedFormat::parse, EmbeddedFormat::WORDS)?,
            );
        }
        for path in not_secret.list()? {
            declared
                .not_secret
                .push(word(path, |text| Some(text.to_owned()), &["a place"])?);
        }
        Ok(declared)
    }

    fn written(&self) -> String {
        let references = self.references.iter().map(|(name, one)| {
            let encoding = one
                .encoding
                .map(|word| format!(", encoding: {word}"))
                .unwrap_or_default();
            format!(
                "{}: {{kind: {}, version: {}{encoding}}}\n",
                quoted(name),
                one.kind,
                one.version.value()
            )
        });
        let embedded = self
            .embedded
            .iter()
            .map(|(path, format)| format!("{}: {format}\n", quoted(path)));
        let open = self
            .not_secret
            .iter()
            .map(|path| format!("- {}\n", quoted(path)));
        block("references", references) + &block("embedded", embedded) + &block("notSecret", open)
    }
}

impl Manifest {
    pub fn read(root: &Node) -> Read<Self> {
        let [_, profiles, machines, fragments] =
            members(root, ["cluster", "profiles", "machines", "fragments"])?;
        let mut manifest = Self {
            cluster: root.needed("cluster")?.to_owned(),
            ..Self::default()
        };
        for (key, node) in profiles.map()? {
            manifest.profiles.insert(name(key, node)?, names(node)?);
        }
        for (key, node) in machines.map()? {
            let [profiles, fragments] = members(node, ["profiles", "fragments"])?;
            manifest.machines.insert(
                key.clone(),
                Uses {
                    profiles: names(profiles)?,
                    fragments: names(fragments)?,
                },
            );
        }
        for (key, node) in fragments.map()? {
            manifest.declare(&name(key, node)?, Declared::read(node)?);
        }
        Ok(manifest)
    }

    pub fn declared(&self, fragment: &Name) -> Declared {
        self.fragments.get(fragment).cloned().unwrap_or_default()
    }

    pub fn declare(&mut self, fragment: &Name, declared: Declared) {
        match declared == Declared::default() {
            true => self.fragments.remove(fragment),
            false => self.fragments.insert(fragment.clone(), declared),
        };
    }

    pub fn written(&self) -> String {
        let list = |key: &str, names: &[Name]| {
            format!(
                "{}: [{}]\n",
                quoted(key),
                joined(names.iter().map(|name| quoted(name.as_str())))
            )
        };
        let profiles = self
            .profiles
            .iter()
            .map(|(name, fragments)| list(name.as_str(), fragments));
        let machines = self.machines.iter().map(|(name, uses)| {
            block(
                name,
                [
                    list("profiles", &uses.profiles),
                    list("fragments", &uses.fragments),
                ],
            )
        });
        format!(
            "cluster: {}\n\n\
             # Lists of fragments, as `workers: [sysctls]` for fragments/role/sysctls.yaml.\n\
             profiles:\n{}\n\
             # What each machine uses on top of the configuration that it was imported with.\n\
             machines:\n{}{}",
            quoted(&self.cluster),
            indented(profiles),
            indented(machines),
            self.declarations(),
        )
    }

    fn declarations(&self) -> String {
        block(
            "fragments",
            self.fragments
                .iter()
                .map(|(name, one)| block(name.as_str(), [one.written()])),
        )
    }

    /// Where only what fragments declare has changed, the rest of `old` stays, and all comments.
    pub fn written_over(&self, old: &str) -> String {
        let mut inside = false;
        let kept = old.lines().filter_map(|line| {
            inside = line.starts_with("fragments:")
                || inside && (line.is_empty() || line.starts_with(' '));
            match inside {
                true => line.find(" #").map(|at| &line[at + 1..]),
                false => Some(line),
            }
        });
        let new = kept.flat_map(|line| [line, "\n"]).collect::<String>() + &self.declarations();
        let says_this = |text: &&str| match yaml::parse(text).as_deref() {
            Ok([root]) => Self::read(root).is_ok_and(|read| read == *self),
            _ => false,
        };
        [old, &new]
            .into_iter()
            .find(says_this)
            .map_or_else(|| self.written(), str::to_owned)
    }
}

fn indented(parts: impl IntoIterator<Item = String>) -> String {
    String::from_iter(parts)
        .lines()
        .flat_map(|line| ["  ", line, "\n"])
        .collect()
}

/// Nothing where there are no parts.
fn block(key: &str, parts: impl IntoIterator<Item = String>) -> String {
    match indented(parts) {
        lines if lines.is_empty() => lines,
        lines => format!("{}:\n{lines}", quoted(key)),
    }
}

fn members<'a, const N: usize>(node: &'a Node, keys: [&str; N]) -> Read<[&'a Node; N]> {
    match node
        .map()?
        .iter()
        .find(|(key, _)| !keys.contains(&key.as_str()))
    {
        Some((_, unknown)) => unknown.refuse(format!("the keys here are {}", joined(keys))),
        None => Ok(keys.map(|key| node.at(key))),
    }
}

fn word<T>(node: &Node, parse: impl Fn(&str) -> Option<T>, words: &[&str]) -> Read<T> {
    node.text().and_then(parse).map_or_else(
        || node.refuse(format!("this must be {}", words.join(" or "))),
        Ok,
    )
}

fn name(text: &str, at: &Node) -> Read<Name> {
    Name::parse(text).or_else(|malformed| at.refuse(format!("a {malformed}")))
}

fn names(node: &Node) -> Read<Vec<Name>> {
    let mut names = Vec::new();
    for item in node.list()? {
        let name = name(item.text().unwrap_or_default(), item)?;
        if names.contains(&name) {
            return item.refuse(format!("{name} stands twice in this list"));
        }
        names.push(name);
    }
    Ok(names)
}
