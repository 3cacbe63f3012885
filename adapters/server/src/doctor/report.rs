//! Findings, and how they are printed. None holds a value of the configuration or a peer's text.

use std::fmt::Display;

use serde_json::json;

use crate::run::ServeError;

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub(super) enum Format {
    Text,
    Json,
}

#[derive(serde::Serialize)]
struct Finding {
    result: &'static str,
    check: String,
    found: String,
    #[serde(skip_serializing_if = "str::is_empty")]
    next: &'static str,
}

#[derive(Default)]
pub(super) struct Report(Vec<Finding>);

impl Report {
    pub fn ok(&mut self, check: &str, found: impl Display) {
        self.add("ok", check, &found, "");
    }

    pub fn warn(&mut self, check: &str, found: impl Display, next: &'static str) {
        self.add("warn", check, &found, next);
    }

    pub fn fail(&mut self, check: &str, found: impl Display, next: &'static str) {
        self.add("fail", check, &found, next);
    }

    fn add(&mut self, result: &'static str, check: &str, found: &dyn Display, next: &'static str) {
        let (check, found) = (check.replace(char::is_control, "?"), found.to_string());
        self.0.push(Finding {
            result,
            check,
            found,
            next,
        });
    }

    pub fn failures(&self) -> usize {
        self.0.iter().filter(|one| one.result == "fail").count()
    }

    pub fn lines(&self) -> Vec<String> {
        let widths = self.0.iter().map(|one| one.check.chars().count());
        let width = widths.max().unwrap_or_default().min(40);
        let mut lines = Vec::new();
        for one in &self.0 {
            lines.push(format!(
                "{:4}  {:width$}  {}",
                one.result, one.check, one.found
            ));
            if !one.next.is_empty() {
                lines.push(format!("      {:width$}  next: {}", "", one.next));
            }
        }
        lines
    }

    /// An error after the printing, where something failed.
    pub fn print(&self, format: Format) -> Result<(), ServeError> {
        let lines = match format {
            Format::Text => self.lines(),
            Format::Json => vec![format!("{:#}", json!(self.0))],
        };
        crate::commands::print(&lines).map_err(|_| ServeError::Output)?;
        match self.failures() {
            0 => Ok(()),
            failed => Err(ServeError::Checks(failed)),
        }
    }
}
