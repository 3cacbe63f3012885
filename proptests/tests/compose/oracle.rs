//! The leak oracle: nine forms of a value, looked for in everything that is shown.
//!
//! It shares no code with the searches of the product, and looks also for forms that the product
//! does not look for.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use aho_corasick::{AhoCorasick, AhoCorasickKind};
use bronzeward_machineconfig::secret::{Scalar, Value, base64};

/// What a case's value may look like where it should not be.
pub struct Oracle {
    /// Each form with the name of its kind.
    forms: Vec<(&'static str, String)>,
    searcher: OnceLock<AhoCorasick>,
}

const WINDOW: usize = 12;

impl Oracle {
    /// `placed` names where integers and booleans stand, as the keys beside them; `open`
    /// are the texts that may be shown: base and fragments.
    pub fn new<'a>(
        values: impl IntoIterator<Item = &'a Value>,
        placed: &[String],
        open: &[&str],
    ) -> Oracle {
        let mut oracle = Oracle {
            forms: Vec::new(),
            searcher: OnceLock::new(),
        };
        for value in values {
            match value {
                Value::Scalar(scalar) => oracle.add(scalar, placed, open),
                Value::Mapping(members) => {
                    for member in members.values() {
                        oracle.add(member, placed, open);
                    }
                }
            }
        }
        oracle
    }

    fn add(&mut self, scalar: &Scalar, placed: &[String], open: &[&str]) {
        let text = match scalar {
            Scalar::String(text) => text.expose().to_string(),
            Scalar::Integer(number) => return self.beside(placed, &number.to_string(), open),
            Scalar::Boolean(truth) => return self.beside(placed, &truth.to_string(), open),
        };
        if text.is_empty() {
            return;
        }
        let json = serde_json::Value::from(text.as_str()).to_string();
        self.forms.push(("exact", text.clone()));
        self.forms.push(("base64", base64(&text)));
        self.forms
            .push(("json-escaped", json[1..json.len() - 1].to_string()));
        self.forms.push(("yaml-escaped", yaml_escaped(&text)));
        if text.contains('\n') {
            let lines = text.lines().map(str::trim).filter(|line| line.len() >= 8);
            self.forms
                .extend(lines.map(|line| ("line", line.to_string())));
        }
        if let Some(prefix) = text.get(..7) {
            self.forms.push(("prefix", format!("{prefix}...")));
        }
        let windows = (0..text.len()).filter_map(|at| text.get(at..at + WINDOW));
        let windows: Vec<&str> = windows.collect();
        let shown = found(&searcher(&windows), &open.join("\0"));
        let hidden = (0..windows.len()).filter(|index| !shown.contains(index));
        self.forms
            .extend(hidden.map(|index| ("window", windows[index].to_string())));
    }

    /// An integer or boolean is no text of its own: only `key: value` shows it, where no
    /// literal of the case reads the same.
    fn beside(&mut self, placed: &[String], text: &str, open: &[&str]) {
        for key in placed {
            let form = format!("{key}: {text}\n");
            if !open.iter().any(|open| open.contains(&form)) {
                self.forms.push(("beside its key", form));
            }
        }
    }

    /// The kinds of forms that a text shows.
    pub fn leaks(&self, text: &str) -> Vec<&'static str> {
        let forms = self.forms.iter().map(|(_, form)| form);
        let searcher = self.searcher.get_or_init(|| searcher(forms));
        let found = found(searcher, &format!("{text}\n")).into_iter();
        let kinds: BTreeSet<&'static str> = found.map(|index| self.forms[index].0).collect();
        kinds.into_iter().collect()
    }

    pub fn first_form(&self) -> Option<&str> {
        self.forms.first().map(|(_, form)| form.as_str())
    }
}

fn searcher(forms: impl IntoIterator<Item: AsRef<[u8]>>) -> AhoCorasick {
    // The kind that is quickest to build: each searches a few texts.
    let kind = Some(AhoCorasickKind::NoncontiguousNFA);
    let built = AhoCorasick::builder()
        .kind(kind)
        .prefilter(false)
        .build(forms);
    built.expect("the forms of a case")
}

/// The positions, among the searcher's forms, of those in a text.
fn found(searcher: &AhoCorasick, text: &str) -> BTreeSet<usize> {
    let hits = searcher.find_overlapping_iter(text);
    hits.map(|hit| hit.pattern().as_usize()).collect()
}

fn yaml_escaped(text: &str) -> String {
    let mut escaped = String::new();
    for letter in text.chars() {
        match letter {
            '"' => escaped.push_str("\\\""),
            '\\' => escaped.push_str("\\\\"),
            '\n' => escaped.push_str("\\n"),
            '\t' => escaped.push_str("\\t"),
            '\u{85}' => escaped.push_str("\\N"),
            letter if (letter as u32) > 0xffff => {
                escaped.push_str(&format!("\\U{:08X}", letter as u32));
            }
            other => escaped.push(other),
        }
    }
    escaped
}
