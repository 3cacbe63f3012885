//! What is printed: results on standard output, everything else on standard error.

use std::fmt::Display;
use std::io::{IsTerminal, Write, stderr, stdout};

use clap::{ColorChoice, ValueEnum};
use comfy_table::{ContentArrangement, Table, presets};
use console::{Style, Term};
use serde_json::{Value, json};

use crate::failure::Failure;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    Table,
    Json,
    Yaml,
    Name,
    Markdown,
}

pub struct Out {
    pub format: Format,
    pub color: ColorChoice,
}

impl Out {
    pub fn for_people(&self) -> bool {
        matches!(self.format, Format::Table | Format::Markdown)
    }

    pub fn on_terminal(&self) -> bool {
        self.format == Format::Table && stdout().is_terminal()
    }

    pub fn coloured(&self, terminal: bool) -> bool {
        match self.color {
            ColorChoice::Always => true,
            ColorChoice::Never => false,
            ColorChoice::Auto => {
                terminal && std::env::var_os("NO_COLOR").is_none_or(|set| set.is_empty())
            }
        }
    }

    /// A result, in any format.
    pub fn line(&self, text: impl AsRef<str>) {
        self.print(true, Style::new(), text.as_ref());
    }

    /// A result in words. It steps aside to standard error where a program reads the output.
    pub fn say(&self, text: impl AsRef<str>) {
        self.print(self.for_people(), Style::new(), text.as_ref());
    }

    pub fn heading(&self, text: impl AsRef<str>) {
        self.print(self.for_people(), Style::new().bold(), text.as_ref());
    }

    pub fn warn(&self, text: impl AsRef<str>) {
        self.print(
            self.for_people(),
            Style::new().yellow(),
            &format!("Warning: {}", text.as_ref()),
        );
    }

    pub fn note(&self, text: impl AsRef<str>) {
        self.print(false, Style::new(), text.as_ref());
    }

    /// Names the command that usually follows.
    pub fn next(&self, command: impl AsRef<str>) {
        self.print(
            false,
            Style::new().cyan(),
            &format!("Next: {}", command.as_ref()),
        );
    }

    pub fn failure(&self, failure: &Failure) {
        if !failure.why.is_empty() {
            let what = failure.what.as_deref().unwrap_or("it was not done");
            self.print(false, Style::new().red().bold(), &format!("error: {what}"));
            self.note(failure.details().join("\n"));
        }
    }

    pub fn diff(&self, unified: &str) {
        let indent = if self.format == Format::Markdown {
            "    "
        } else {
            ""
        };
        for line in unified.lines() {
            let style = match line.chars().next() {
                Some('+') => Style::new().green(),
                Some('-') => Style::new().red(),
                _ => Style::new(),
            };
            self.print(self.for_people(), style, &format!("{indent}{line}"));
        }
    }

    /// Prints a body of the API where a program reads the output, and says whether it did.
    pub fn data(&self, body: &Value) -> bool {
        match self.format {
            Format::Table | Format::Markdown => return false,
            Format::Json => emit(true, &json_text(body)),
            Format::Yaml => {
                let yaml = serde_saphyr::to_string(body)
                    .ok()
                    .filter(|yaml| !yaml.contains(is_unseen));
                // JSON is YAML too.
                let yaml = yaml.unwrap_or_else(|| json_text(body));
                emit(true, &format!("---\n{}", yaml.trim_end()));
            }
            Format::Name => {
                let items = body["items"]
                    .as_array()
                    .map_or(std::slice::from_ref(body), Vec::as_slice);
                for item in items {
                    let members = [
                        "id",
                        "plan",
                        "machine",
                        "draft",
                        "ingestion",
                        "principal",
                        "act",
                    ];
                    if let Some(id) = members.iter().find_map(|member| item[member].as_str()) {
                        self.line(id);
                    }
                }
            }
        }
        true
    }

    /// The same for several bodies, as one page.
    pub fn items<'a>(&self, bodies: impl IntoIterator<Item = &'a Value>) -> bool {
        !self.for_people() && self.data(&json!({ "items": bodies.into_iter().collect::<Vec<_>>() }))
    }

    /// The answer to a write.
    pub fn done(&self, body: &Value, sentence: impl AsRef<str>) {
        self.data(body);
        self.say(sentence);
    }

    /// One record. Empty fields are left out.
    pub fn record(&self, body: &Value, fields: &[(&str, String)]) {
        if !self.data(body) {
            self.fields(fields);
        }
    }

    pub fn fields(&self, fields: &[(&str, String)]) {
        let fields = fields.iter().filter(|(_, text)| !text.is_empty());
        let width = fields
            .clone()
            .map(|(label, _)| label.len() + 2)
            .max()
            .unwrap_or(0);
        let bullet = if self.format == Format::Markdown {
            "* "
        } else {
            ""
        };
        for (label, text) in fields {
            let text = text.replace('\n', &format!("\n{:width$}", ""));
            self.say(format!("{bullet}{label:width$}{text}"));
        }
    }

    pub fn table(&self, heads: &[&str], rows: Vec<Vec<String>>) {
        if self.format == Format::Markdown {
            self.say(format!(
                "\n| {} |\n|{}",
                heads.join(" | "),
                " --- |".repeat(heads.len())
            ));
            for row in rows {
                let cells: Vec<_> = row.iter().map(|cell| markdown(cell)).collect();
                self.say(format!("| {} |", cells.join(" | ")));
            }
            return self.say("");
        }
        let mut table = Table::new();
        table
            .load_style(presets::NOTHING)
            .set_header(heads.to_vec())
            .add_rows(rows);
        if self.on_terminal() {
            table
                .set_content_arrangement(ContentArrangement::Dynamic)
                .set_width(Term::stdout().size().1);
        }
        for column in table.column_iter_mut() {
            column.set_padding((0, 2));
        }
        let text = table.trim_fmt();
        let (head, rest) = text.split_once('\n').unwrap_or((&text, ""));
        self.heading(head);
        self.say(rest);
    }

    /// An identifier: on a terminal its start, which commands take in its place.
    pub fn id(&self, id: impl Display) -> String {
        let whole = id.to_string();
        match whole.find('_').filter(|_| self.on_terminal()) {
            Some(at) => whole.chars().take(at + 9).collect(),
            None => whole,
        }
    }

    fn print(&self, result: bool, style: Style, text: &str) {
        let terminal = if result {
            stdout().is_terminal()
        } else {
            stderr().is_terminal()
        };
        let styled = style
            .force_styling(self.coloured(terminal))
            .apply_to(harmless(text));
        emit(result, &styled.to_string());
    }
}

/// Titles, reasons and values are other people's text, and must not steer an approver's terminal.
pub fn harmless(text: &str) -> String {
    text.replace(is_unseen, "\u{fffd}")
}

fn is_unseen(c: char) -> bool {
    c.is_control() && !matches!(c, '\n' | '\t')
        || matches!(c, '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// The same value, with such characters as escapes.
pub fn json_text(body: &Value) -> String {
    let mut text = String::new();
    for c in format!("{body:#}").chars() {
        match is_unseen(c) {
            true => text += &format!("\\u{:04x}", u32::from(c)),
            false => text.push(c),
        }
    }
    text
}

pub fn markdown(cell: &str) -> String {
    let special = ['\\', '|', '<', '[', '*', '`', '&'];
    let escaped = special.iter().fold(cell.to_owned(), |text, c| {
        text.replace(*c, &format!("\\{c}"))
    });
    escaped.replace('\n', "<br>")
}

thread_local! {
    /// Why a result could not be written. Writes to the server go on all the same.
    pub static UNWRITTEN: std::cell::Cell<Option<std::io::ErrorKind>> = const { std::cell::Cell::new(None) };
}

fn emit(result: bool, text: &str) {
    if !result {
        let _nobody_to_tell = writeln!(stderr(), "{text}");
    } else if let Err(error) = writeln!(stdout(), "{text}") {
        UNWRITTEN.set(Some(error.kind()));
    }
}
