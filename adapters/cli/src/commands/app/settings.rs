//! An app's settings as people write them, and the encryption of their secrets.

use std::collections::BTreeMap;
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bronzeward_words::apps::{AppProgram, AppSettings, EncryptedVariables, Restart};
use serde_json::json;

use crate::failure::{Done, Failure};
use crate::folder::yaml::{self, Fault, Node, Read, Value};
use crate::value;

const KEYS: [&str; 8] = [
    "program",
    "database",
    "readyPath",
    "listen",
    "environment",
    "secrets",
    "reach",
    "restart",
];
const PROGRAM_KEYS: [&str; 3] = ["path", "sha256", "arguments"];

// No Debug: it holds the secrets as they were typed.
pub struct SettingsFile {
    settings: AppSettings,
    secrets: BTreeMap<String, String>,
}

impl SettingsFile {
    pub fn read(path: &Path) -> Done<Self> {
        Self::parse(&value::file(path)?).map_err(|fault| fault.of(path))
    }

    /// A fault has a line and a rule. It quotes no key either, since a value may stand for one.
    fn parse(text: &str) -> Read<Self> {
        let documents = yaml::parse(text).map_err(|fault| without_characters(text, fault))?;
        let root = match &documents[..] {
            [root] => root,
            [] => return Node::from(Value::Null).refuse("it has no settings"),
            [_, second, ..] => return second.refuse("settings are one document"),
        };
        only(root, &KEYS)?;
        let program = root.at("program");
        if program.value == Value::Null {
            return root.refuse("`program` is missing");
        }
        only(program, &PROGRAM_KEYS)?;
        let restart = match root.at("restart") {
            absent if absent.value == Value::Null => Restart::Manual,
            given => match given.text().and_then(Restart::parse) {
                Some(restart) => restart,
                None => return given.refuse("`restart` must be manual or anywhere"),
            },
        };
        let settings = AppSettings {
            program: AppProgram {
                path: program.needed("path")?.to_owned(),
                sha256: program.needed("sha256")?.to_owned(),
                arguments: texts(program.at("arguments"))?,
            },
            database: root.needed("database")?.to_owned(),
            ready_path: root.needed("readyPath")?.to_owned(),
            listen: port(root)?,
            environment: variables(root.at("environment"))?,
            secrets: None,
            reach: texts(root.at("reach"))?,
            restart,
        };
        if let Some(misfit) = settings.misfits("").first() {
            let places = root.places(String::new());
            let place = places.iter().find(|(path, _)| *path == misfit.pointer);
            let member = misfit.pointer[1..].replace('/', ".");
            let rule = format!("`{member}` {}", misfit.rule);
            return place.map_or(root, |(_, node)| node).refuse(rule);
        }
        let secrets = variables(root.at("secrets"))?;
        let mut named = root.at("secrets").map()?.iter();
        match named.find(|(name, _)| settings.environment.contains_key(*name)) {
            Some((_, twice)) => twice.refuse("this variable stands in `environment` too"),
            None => Ok(Self { settings, secrets }),
        }
    }

    pub fn encrypted(self, recipient: &str) -> Done<AppSettings> {
        let mut settings = self.settings;
        if self.secrets.is_empty() {
            return Ok(settings);
        }
        let plain = json!(self.secrets).to_string();
        let file = encrypt(recipient, plain.as_bytes()).ok_or_else(|| {
            Failure::new("The server names a recipient to which nothing can be encrypted.")
        })?;
        settings.secrets = Some(EncryptedVariables {
            recipient: recipient.to_owned(),
            file: STANDARD.encode(file),
        });
        Ok(settings)
    }
}

/// `age-keygen` makes keys of two kinds.
#[expect(deprecated, reason = "the classic kind is what it makes unless asked")]
fn encrypt(recipient: &str, plain: &[u8]) -> Option<Vec<u8>> {
    match recipient.parse::<age::x25519::Recipient>() {
        Ok(key) => age::encrypt(&key, plain).ok(),
        Err(_) => age::encrypt(&recipient.parse::<age::pq::Recipient>().ok()?, plain).ok(),
    }
}

/// The parser may quote a character, which may be a secret's.
fn without_characters(text: &str, fault: Fault) -> Fault {
    if !fault.rule.starts_with(yaml::NOT_YAML) {
        return fault;
    }
    // The parser may name the line before the tab.
    let mut rest = (1..).zip(text.lines()).skip(fault.line.saturating_sub(1));
    let tab = rest.find(|(_, line)| line.contains('\t'));
    let blanked = yaml::parse(&text.replace('\t', "  ")).err();
    let mended = blanked.is_none_or(|other| other.line > fault.line);
    let (line, rule) = match tab.filter(|_| mended) {
        Some((line, _)) => (line, "a tab stands here, where YAML takes only blanks"),
        None => (
            fault.line,
            "this is neither YAML nor JSON; a text may need quotes",
        ),
    };
    let rule = rule.to_owned();
    Fault { line, rule }
}

/// In quotes too, as templates write it.
fn port(root: &Node) -> Read<u32> {
    let digits = root.needed("listen")?.trim();
    match digits.bytes().all(|byte| byte.is_ascii_digit()) {
        // One that is too long gets the words of any that is out of range.
        true => Ok(digits.parse().unwrap_or(0)),
        false => (root.at("listen")).refuse("`listen` must be a port's number alone, as 8090"),
    }
}

fn only(node: &Node, keys: &[&str]) -> Read<()> {
    let mut members = node.map()?.iter();
    match members.find(|(key, _)| !keys.contains(&key.as_str())) {
        Some((_, other)) => other.refuse(format!("the keys here are {}", keys.join(", "))),
        None => Ok(()),
    }
}

fn text(node: &Node) -> Read<String> {
    match node.text() {
        Some(text) => Ok(text.to_owned()),
        None => node.refuse("a text belongs here, perhaps in quotes"),
    }
}

fn texts(node: &Node) -> Read<Vec<String>> {
    node.list()?.iter().map(text).collect()
}

fn variables(node: &Node) -> Read<BTreeMap<String, String>> {
    let variable = |(name, node): (&String, &Node)| match text(node)? {
        text if AppSettings::may_set(name, &text) => Ok((name.clone(), text)),
        _ => node.refuse(format!("a variable {}", AppSettings::VARIABLE_RULE)),
    };
    node.map()?.iter().map(variable).collect()
}
