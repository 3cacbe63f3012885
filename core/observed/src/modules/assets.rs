//! The vertices that modules declare themselves, as rows of `assets/<type>.csv`.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_words::observed::ModuleRule::{Reference, Syntax, Type};
use bronzeward_words::observed::ValueKind;
use serde_json::Value as Json;

use super::files::{Folder, Lines};
use super::item::{Item, shown};
use super::manifest::Module;
use crate::limits::DEPTH;
use crate::output::is_name;
use crate::secret::looks_secret;
use crate::value::kind_of;
use crate::vertex::{CLUSTER, MACHINE, Properties};

const COLUMN_KINDS: [ValueKind; 6] = [
    ValueKind::String,
    ValueKind::Integer,
    ValueKind::Float,
    ValueKind::Boolean,
    ValueKind::Array,
    ValueKind::Object,
];

/// By type, and of each type in the order of their identifiers.
pub(super) fn read(
    folder: &Folder<'_>,
    modules: &[Module<'_>],
) -> BTreeMap<String, Vec<Properties>> {
    let mut types: BTreeMap<String, BTreeMap<String, Properties>> = BTreeMap::new();
    for module in modules {
        let mut files = BTreeMap::new();
        for (within, path) in &module.files {
            let name = within.strip_prefix("assets/");
            if let Some(name) = name.filter(|name| name.ends_with(".csv") && !name.contains('/')) {
                files.insert(name, (*path, None));
            }
        }
        for declared in Item::members_of(module.part("assets"), Type) {
            declared.members(Type);
            let name = declared.name.trim_start_matches("assets/");
            let path = module.files.get(format!("assets/{name}").as_str());
            if let Some(path) = declared.expect(path, Reference, "is no file of `assets`") {
                files.insert(name, (*path, Some(declared)));
            }
        }
        for (name, (path, declared)) in files {
            let named = declared.and_then(|declared| declared.get("resource_type"));
            let kind = named.and_then(|named| named.as_name(Type));
            let kind = kind.unwrap_or(name.trim_end_matches(".csv"));
            if [MACHINE, CLUSTER].contains(&kind) {
                let message = "machines and clusters are the inventory's: \
                               give its rows another `resource_type`";
                folder.flaw(path, 1, Type, message);
            }
            let columns = Item::members_of(declared.and_then(|of| of.get("columns")), Type);
            let kinds = columns.iter().filter_map(|column| {
                column.members(Type);
                Some((&*column.name, column.get("type")?.kind(&COLUMN_KINDS)?))
            });
            let table = Table {
                folder,
                path,
                kinds: kinds.collect(),
            };
            table.read_into(types.entry(kind.to_owned()).or_default());
        }
    }
    let each = types.into_iter();
    each.map(|(kind, rows)| (kind, rows.into_values().collect()))
        .collect()
}

struct Table<'t> {
    folder: &'t Folder<'t>,
    path: &'t str,
    kinds: BTreeMap<&'t str, ValueKind>,
}

impl Table<'_> {
    fn read_into(&self, rows: &mut BTreeMap<String, Properties>) {
        let mut records = self.records().into_iter();
        let Some((line, columns)) = records.next() else {
            return;
        };
        let long = format!("the row has more fields than line {line} names columns");
        let different: BTreeSet<&String> = columns.iter().filter(|name| is_name(name)).collect();
        if different.len() != columns.len() {
            let message = "the first row must give each column a name of its own";
            return self.folder.flaw(self.path, line, Syntax, message);
        }
        for column in columns
            .iter()
            .filter(|name| !self.kinds.contains_key(name.as_str()))
        {
            if self
                .kinds
                .keys()
                .any(|typed| typed.eq_ignore_ascii_case(column))
            {
                let message = format!(
                    "`{}` has its type in `module.toml` under other capitals",
                    shown(column)
                );
                self.folder.flaw(self.path, line, Reference, message);
            }
        }
        for hidden in columns[1..]
            .iter()
            .filter(|name| *name == "id" || *name == "name")
        {
            self.folder.leave_unused(format!("{}#{hidden}", self.path));
        }
        for (line, fields) in records {
            let flaw = |message| self.folder.flaw(self.path, line, Syntax, message);
            if fields.len() > columns.len() {
                flaw(long.as_str());
            } else if !is_name(&fields[0]) {
                flaw("the first field names the row: it is not empty and has at most 2,048 bytes");
            } else if let Some((id, row)) = self.row(line, &columns, &fields)
                && rows.insert(id, row).is_some()
            {
                flaw("another row of this type has the same first field");
            }
        }
    }

    /// The rows that hold something, each with its line, and without empty fields at their ends.
    fn records(&self) -> Vec<(u32, Vec<String>)> {
        // The reader takes a quote that is never closed for a long field, which then swallows this.
        const END: &str = "\0";
        let Some(text) = self.folder.text(self.path, Syntax) else {
            return Vec::new();
        };
        let text = format!("{}\n{END}", text.replace("\r\n", "\n").replace('\r', "\n"));
        let lines = Lines::of(&text);
        let first = text.trim_start().lines().next().unwrap_or_default();
        let delimiter = first.bytes().find(|byte| b",;\t".contains(byte));
        let mut reader = csv::ReaderBuilder::new();
        let reader = reader.has_headers(false).flexible(true);
        let reader = reader.delimiter(delimiter.unwrap_or(b','));
        let mut records = Vec::new();
        for record in reader.from_reader(text.as_bytes()).records().flatten() {
            let at = record.position().map_or(0, |at| at.byte() as usize);
            let blank = text.bytes().skip(at).take_while(|byte| *byte == b'\n');
            let mut fields: Vec<String> = record.iter().map(|one| one.trim().to_owned()).collect();
            while fields.pop_if(|field| field.is_empty()).is_some() {}
            if !fields.is_empty() {
                records.push((lines.at(at + blank.count()), fields));
            }
        }
        if let Some((line, _)) = records.pop().filter(|(_, fields)| *fields != [END]) {
            let message = "a quote of this row is never closed";
            self.folder.flaw(self.path, line, Syntax, message);
        }
        records
    }

    fn row(
        &self,
        line: u32,
        columns: &[String],
        fields: &[String],
    ) -> Option<(String, Properties)> {
        let mut row = Properties::new();
        let filled = columns.iter().zip(fields);
        for (column, field) in filled.filter(|(_, field)| !field.is_empty()) {
            let kind = self.kinds.get(column.as_str());
            let kind = kind.copied().unwrap_or(ValueKind::String);
            let Some(json) = typed(field, kind) else {
                let (column, kind) = (shown(column), kind.as_str());
                let message = format!("`{column}` must be of its column's type, {kind}");
                self.folder.flaw(self.path, line, Type, message);
                continue;
            };
            if looks_secret(column, &json) {
                self.folder.secret(self.path, line);
            }
            row.insert(column.clone(), json);
        }
        let first = row.get(&columns[0])?.clone();
        let id = first
            .as_str()
            .map_or_else(|| first.to_string(), str::to_owned);
        row.extend(["id", "name"].map(|name| (name.to_owned(), first.clone())));
        Some((id, row))
    }
}

fn typed(field: &str, kind: ValueKind) -> Option<Json> {
    let mut json = match kind {
        ValueKind::String => Json::from(field),
        ValueKind::Integer => serde_json::Number::from_i128(field.parse().ok()?)?.into(),
        ValueKind::Float => Json::from(field.parse::<f64>().ok()?),
        ValueKind::Boolean => Json::from(field.to_ascii_lowercase().parse::<bool>().ok()?),
        _ => serde_json::from_str(field).ok()?,
    };
    json.sort_all_objects();
    (kind_of(&json) == kind && depth(&json) <= DEPTH).then_some(json)
}

fn depth(json: &Json) -> usize {
    let inner = match json {
        Json::Array(items) => items.iter().map(depth).max(),
        Json::Object(members) => members.values().map(depth).max(),
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => return 0,
    };
    inner.unwrap_or_default() + 1
}
