//! A value of a TOML file that knows its line, and records a flaw where it is not what is asked.

use bronzeward_words::observed::{ModuleRule, ValueKind};
use serde_json::Value as Json;
use toml::de::{DeTable, DeValue};

use super::Flaw;
use super::files::{Folder, Lines};
use crate::limits::DEPTH;
use crate::output::is_name;
use crate::secret::{holds_secret, looks_secret};

/// A hundred years: no sum of such times overflows.
const LONGEST_SECONDS: i64 = 100 * 366 * 24 * 3600;

pub(super) struct Item<'f> {
    folder: &'f Folder<'f>,
    path: &'f str,
    line: u32,
    /// Its key; of an element that of its list, as far as a message repeats it.
    pub name: String,
    content: Content<'f>,
}

enum Content<'f> {
    Scalar(Json),
    /// A date, a number that JSON lacks, or what is nested too deep.
    Other,
    List(Vec<Item<'f>>),
    /// In the order of their names.
    Table(Vec<Item<'f>>),
}

impl<'f> Item<'f> {
    pub fn parse(folder: &'f Folder<'f>, path: &'f str, text: &str) -> Option<Self> {
        let lines = Lines::of(text);
        let mut root = Self {
            folder,
            path,
            line: 1,
            name: String::new(),
            content: Content::Other,
        };
        match DeTable::parse(text) {
            Ok(table) => {
                root.content = root.content(&lines, &DeValue::Table(table.into_inner()), 0)
            }
            Err(error) => {
                let line = lines.at(error.span().unwrap_or_default().start);
                let message = format!("it is no TOML: {}", error.message());
                folder.flaw(path, line, ModuleRule::Syntax, message);
                return None;
            }
        }
        Some(root)
    }

    fn content(&self, lines: &Lines, value: &DeValue<'_>, depth: usize) -> Content<'f> {
        let child = |name: &str, at: usize, value: &DeValue<'_>| {
            let mut child = Self {
                line: lines.at(at),
                name: name.to_owned(),
                content: Content::Other,
                ..*self
            };
            child.content = child.content(lines, value, depth + 1);
            child
        };
        let scalar = match value {
            DeValue::String(text) => Some(Json::from(text.as_ref())),
            DeValue::Boolean(truth) => Some(Json::from(*truth)),
            DeValue::Integer(whole) => {
                let whole = i64::from_str_radix(whole.as_str(), whole.radix());
                whole.ok().map(Json::from)
            }
            DeValue::Float(float) => {
                let float = float.as_str().parse::<f64>().ok();
                float.filter(|float| float.is_finite()).map(Json::from)
            }
            DeValue::Array(items) if depth < DEPTH / 2 => {
                let name = self.shown_name();
                let each = items.iter();
                let each = each.map(|item| child(name, item.span().start, item.get_ref()));
                return Content::List(each.collect());
            }
            DeValue::Table(table) if depth < DEPTH / 2 => {
                let each = table.iter();
                let each =
                    each.map(|(key, to)| child(key.get_ref(), key.span().start, to.get_ref()));
                let mut members: Vec<_> = each.collect();
                members.sort_by(|one, other| one.name.cmp(&other.name));
                return Content::Table(members);
            }
            DeValue::Datetime(_) | DeValue::Array(_) | DeValue::Table(_) => None,
        };
        scalar.map_or(Content::Other, Content::Scalar)
    }

    fn shown_name(&self) -> &str {
        shown(&self.name)
    }

    /// `message` goes on from its key.
    pub fn as_flaw(&self, rule: ModuleRule, message: &str) -> Flaw {
        Flaw {
            path: self.path.to_owned(),
            line: self.line,
            rule,
            message: match self.name.as_str() {
                "" => format!("the file {message}"),
                _ => format!("`{}` {message}", self.shown_name()),
            },
        }
    }

    pub fn flaw(&self, rule: ModuleRule, message: &str) {
        let message = self.as_flaw(rule, message).message;
        self.folder.flaw(self.path, self.line, rule, message);
    }

    /// Passes on what was found, and records a flaw where that is nothing.
    pub fn expect<T>(&self, found: Option<T>, rule: ModuleRule, message: &str) -> Option<T> {
        if found.is_none() {
            self.flaw(rule, message);
        }
        found
    }

    pub fn leave_unused(&self) {
        let part = format!("{}#{}", self.path, self.name);
        self.folder.leave_unused(part);
    }

    /// Records a secret where `value` is one under that name.
    pub fn is_no_secret(&self, name: &str, value: &Json) {
        if value != "" && looks_secret(name, value) {
            self.folder.secret(self.path, self.line);
        }
    }

    pub fn is_table(&self) -> bool {
        matches!(self.content, Content::Table(_))
    }

    pub fn is_list(&self) -> bool {
        matches!(self.content, Content::List(_))
    }

    pub fn get(&self, name: &str) -> Option<&Self> {
        match &self.content {
            Content::Table(members) => {
                let at = members.binary_search_by(|member| member.name.as_str().cmp(name));
                members.get(at.ok()?)
            }
            Content::Scalar(_) | Content::Other | Content::List(_) => None,
        }
    }

    pub fn required(&self, name: &str, rule: ModuleRule) -> Option<&Self> {
        self.expect(self.get(name), rule, &format!("lacks `{name}`"))
    }

    pub fn has_only(&self, keys: &[&str]) {
        for member in self.members(ModuleRule::Type) {
            if !keys.contains(&member.name.as_str()) {
                let message = format!("is none of the keys here: {}", keys.join(", "));
                member.flaw(ModuleRule::UnknownKey, &message);
            }
        }
    }

    pub fn members(&self, rule: ModuleRule) -> &[Self] {
        let members = match &self.content {
            Content::Table(members) => Some(members.as_slice()),
            Content::Scalar(_) | Content::Other | Content::List(_) => None,
        };
        let members = self.expect(members, rule, "must be a table");
        members.unwrap_or_default()
    }

    pub fn members_of(table: Option<&Self>, rule: ModuleRule) -> &[Self] {
        table.map_or(&[], |table| table.members(rule))
    }

    pub fn elements(&self, rule: ModuleRule) -> &[Self] {
        let elements = match &self.content {
            Content::List(elements) => Some(elements.as_slice()),
            Content::Scalar(_) | Content::Other | Content::Table(_) => None,
        };
        let elements = self.expect(elements, rule, "must be a list");
        elements.unwrap_or_default()
    }

    pub fn elements_of(list: Option<&Self>, rule: ModuleRule) -> &[Self] {
        list.map_or(&[], |list| list.elements(rule))
    }

    pub fn names_of(list: Option<&Self>, rule: ModuleRule) -> Vec<(&str, &Self)> {
        let each = Self::elements_of(list, rule).iter();
        each.filter_map(|item| Some((item.as_name(rule)?, item)))
            .collect()
    }

    fn scalar(&self) -> Option<&Json> {
        match &self.content {
            Content::Scalar(json) => Some(json),
            Content::Other | Content::List(_) | Content::Table(_) => None,
        }
    }

    pub fn text(&self, rule: ModuleRule) -> Option<&str> {
        let text = self.scalar().and_then(Json::as_str);
        let text = text.filter(|text| !text.contains('\0'));
        self.expect(text, rule, "must be a text, without NUL")
    }

    pub fn as_name(&self, rule: ModuleRule) -> Option<&str> {
        let name = Some(self.text(rule)?).filter(|text| is_name(text));
        self.expect(name, rule, "must not be blank, nor longer than 2,048 bytes")
    }

    /// Its key, where that can name something.
    pub fn key(&self, rule: ModuleRule) -> Option<&str> {
        let name = Some(self.name.as_str()).filter(|text| is_name(text));
        self.expect(name, rule, "is a key that is blank, too long or has a NUL")
    }

    pub fn truth(&self, rule: ModuleRule) -> Option<bool> {
        let truth = self.scalar().and_then(Json::as_bool);
        self.expect(truth, rule, "must be true or false")
    }

    pub fn word<'w>(&self, words: &[&'w str], rule: ModuleRule) -> Option<&'w str> {
        let text = self.scalar().and_then(Json::as_str);
        let word = words.iter().copied().find(|word| Some(*word) == text);
        self.expect(word, rule, &format!("must be one of: {}", words.join(", ")))
    }

    pub fn kind(&self, kinds: &[ValueKind]) -> Option<ValueKind> {
        let words: Vec<&str> = kinds.iter().map(|kind| kind.as_str()).collect();
        ValueKind::parse(self.word(&words, ModuleRule::Type)?)
    }

    pub fn seconds(&self, rule: ModuleRule) -> Option<i64> {
        let spelled = |text: &str| {
            let digits = text.bytes().take_while(u8::is_ascii_digit).count();
            let unit = match &text[digits..] {
                "" | "s" => 1,
                "m" => 60,
                "h" => 3600,
                _ => return None,
            };
            text[..digits].parse::<i64>().ok()?.checked_mul(unit)
        };
        let scalar = self.scalar();
        let seconds = scalar.and_then(|json| json.as_i64().or_else(|| spelled(json.as_str()?)));
        let seconds = seconds.filter(|seconds| (1..=LONGEST_SECONDS).contains(seconds));
        let message =
            "must be whole seconds from 1 to a hundred years, as 90, \"90s\", \"5m\" or \"1h\"";
        self.expect(seconds, rule, message)
    }

    /// Members stand in the order of their names.
    pub fn json(&self, rule: ModuleRule) -> Option<Json> {
        let mut json = match &self.content {
            Content::Scalar(json) => json.clone(),
            Content::Other => {
                let message = "is a date, a number out of range, or nested too deep";
                return self.expect(None, rule, message);
            }
            Content::List(items) => items
                .iter()
                .map(|item| item.json(rule))
                .collect::<Option<_>>()?,
            Content::Table(members) => {
                let each = members.iter();
                let each = each.map(|member| Some((member.name.clone(), member.json(rule)?)));
                each.collect::<Option<_>>()?
            }
        };
        json.sort_all_objects();
        Some(json)
    }
}

/// A key or a column as a message names it.
pub(super) fn shown(name: &str) -> &str {
    match name.len() > 100 || name.contains(char::is_control) || holds_secret(name) {
        true => "…",
        false => name,
    }
}
