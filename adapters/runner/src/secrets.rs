//! The secrets of the runner's host: they are put into variables, and taken out of what is posted.

use std::path::Path;

use bronzeward_files::Modes;
use serde_json::Value;
use zeroize::Zeroizing;

use crate::Refused;

const OPENING: &str = "${secrets.";

/// What stands in a payload where a secret stood.
const STRUCK: &str = "<secret>";

/// A shorter value stands in other texts by chance.
const SHORTEST_STRUCK: usize = 8;

pub type Secret = Zeroizing<String>;

/// A secret file's text, without what an editor puts around it.
pub fn read(place: &str, file: &Path) -> Result<Secret, Refused> {
    let bytes = bronzeward_files::read(file, Modes::Closed).map_err(|refusal| {
        let rule = refusal.rule().replace("server", "runner");
        Refused::at(place, &format!("{rule} — that must be so, and is not"))
    })?;
    let text = std::str::from_utf8(&bytes).unwrap_or_default();
    let text = text.trim_start_matches('\u{feff}');
    match text.trim_end_matches(['\r', '\n']) {
        text if text.is_empty() || text.contains('\0') => Err(Refused::at(place, "holds text")),
        text => Ok(Zeroizing::new(text.to_owned())),
    }
}

/// The secrets that one run was given.
#[derive(Default)]
pub struct Given(Vec<Secret>);

impl Given {
    /// `text` with the content of the file `a/b` of `folder`, or else `a.b`, for each `${secrets.a.b}`.
    pub fn fill(&mut self, text: &str, folder: Option<&Path>) -> Result<Secret, Refused> {
        let mut pieces = text.split(OPENING);
        let mut filled = Zeroizing::new(pieces.next().unwrap_or_default().to_owned());
        for piece in pieces {
            let named = piece.split_once('}').filter(|(name, _)| is_name(name));
            let rule = "names a secret as ${secrets.a.b}, with letters, digits, `_` and `-`";
            let (name, rest) = named.ok_or_else(|| Refused::at("env", rule))?;
            let place = format!("secrets.{name}");
            let folder = folder.ok_or_else(|| Refused::at(&place, "needs the key `secrets`"))?;
            // systemd and Kubernetes lay secrets side by side, without folders.
            let (nested, flat) = (folder.join(name.replace('.', "/")), folder.join(name));
            let is_flat = !nested.exists() && flat.exists();
            let secret = read(&place, if is_flat { &flat } else { &nested })?;
            filled.push_str(&secret);
            filled.push_str(rest);
            self.0.push(secret);
        }
        // One that holds another is struck first.
        self.0.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
        Ok(filled)
    }

    /// The same JSON without these secrets, which a cloud's answer may repeat.
    pub fn struck(&self, value: Value) -> Value {
        match value {
            Value::String(text) => Value::String(self.struck_text(text)),
            Value::Array(items) => items.into_iter().map(|item| self.struck(item)).collect(),
            Value::Object(members) => members
                .into_iter()
                .map(|(name, value)| (self.struck_text(name), self.struck(value)))
                .collect(),
            Value::Null | Value::Bool(_) | Value::Number(_) => value,
        }
    }

    fn struck_text(&self, text: String) -> String {
        let long = self.0.iter().filter(|one| one.len() >= SHORTEST_STRUCK);
        long.fold(text, |text, secret| text.replace(secret.as_str(), STRUCK))
    }
}

/// No name leads out of the folder.
fn is_name(name: &str) -> bool {
    let plain = |sign: char| sign.is_alphanumeric() || sign == '_' || sign == '-';
    name.split('.')
        .all(|part| !part.is_empty() && part.chars().all(plain))
}
