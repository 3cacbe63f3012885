//! Observed state, held against the outside system: its rows, its decisions and their runs.

mod decisions;
mod evidence;
pub mod quiet;
mod rows;
mod runs;
pub mod sometimes;

use std::collections::BTreeSet;
use std::fmt::Display;

use bronzeward_core::principal::Subject;
use bronzeward_words::id::PrincipalId;

use super::case::{Case, SEEN};
use super::{Verdict, violation};
use crate::change::Outside as Event;
use crate::pg::Tables;
use crate::ports::Outside;

#[derive(Clone, Debug, Default)]
pub struct Observed {
    rows: rows::Rows,
    runs: runs::Runs,
}

impl Observed {
    pub fn look(&mut self, case: &Case<'_>, outside: &Outside) -> Verdict {
        self.rows.look(case, outside)?;
        decisions::look(case, outside)?;
        self.runs.look(case, outside)
    }

    pub fn outside(&mut self, tables: &Tables, event: &Event) -> Verdict {
        match event {
            Event::Restored => {
                self.rows.restored();
                self.runs.restored();
                Ok(())
            }
            Event::Acknowledged(report, sequence) => self.rows.acknowledged(report, *sequence),
            Event::Viewed(view) => decisions::viewed(tables, view),
            Event::Worked(run) => self.runs.worked(*run),
            _ => Ok(()),
        }
    }
}

fn ensure(holds: bool, invariant: &'static str, of: impl Display) -> Verdict {
    match holds {
        true => Ok(()),
        false => violation(invariant, of.to_string()),
    }
}

/// Whether it is a service identity with one of these names.
fn is_named(tables: &Tables, id: PrincipalId, names: &BTreeSet<String>) -> bool {
    let subject = tables
        .principal
        .principals
        .get(SEEN, &id)
        .map(|row| &row.subject);
    matches!(subject, Some(Subject::Service { name, .. }) if names.contains(name))
}

fn is_revoked(tables: &Tables, id: PrincipalId) -> bool {
    let row = tables.principal.principals.get(SEEN, &id);
    row.is_none_or(|row| row.revoked_at.is_some())
}
