//! Judges: what must hold after every step, whatever the code under test says.
//!
//! A judge keeps what it needs of the past and never asks a decision of core or the engine; it
//! looks at rows, requests and nodes.

mod accounting;
mod adoption;
mod artifacts;
mod case;
mod changes;
mod classification;
mod control_plane;
mod delivery;
mod dependency;
mod disclosure;
mod dispatch;
mod draft;
mod drift;
mod effects;
mod evidence;
mod ingestion;
mod locks;
mod nodes;
mod observed;
mod operations;
mod places;
mod plan;
mod principal;
mod published;
mod quiet;
mod records;
mod recovery;
mod references;
mod release;
mod request;
mod scope;
mod sometimes;
mod spelling;
mod timeline;

use crate::change::Outside;
use crate::journal::Event;
use crate::sim::State;

use case::Case;

/// An invariant that did not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The invariant's name: stable, as expected outcomes quote it.
    pub invariant: &'static str,
    pub said: String,
}

pub(crate) fn violation<T>(
    invariant: &'static str,
    said: impl Into<String>,
) -> Result<T, Violation> {
    Err(Violation {
        invariant,
        said: said.into(),
    })
}

pub use changes::Moves;
pub use observed::sometimes::SOMETIMES as OF_OBSERVED;
pub use sometimes::{NOT_YET, SOMETIMES};

pub type Verdict = Result<(), Violation>;

/// Every judge, in the order in which they are asked.
#[derive(Clone, Debug, Default)]
pub struct Judges {
    nodes: nodes::Nodes,
    records: records::Records,
    recovery: recovery::Recovery,
    authority: principal::Authority,
    idempotency: request::Idempotency,
    dependencies: dependency::Dependencies,
    observed: observed::Observed,
}

impl Judges {
    /// Asks every judge of what happened in a step.
    pub fn look(&mut self, state: &mut State, events: &[Event]) -> Verdict {
        let tables = &state.db.tables;
        let now = state.sched.now();
        for event in events {
            match event {
                Event::Outside(outside) => {
                    if matches!(outside, Outside::Restored) {
                        self.records.restored(tables);
                        self.recovery.restored();
                        self.authority.restored(now);
                        self.dependencies.restored();
                    }
                    if let Outside::Answered(answered) = outside {
                        self.idempotency.answered(answered)?;
                        self.recovery.answered(answered)?;
                    }
                    if let Outside::Orphans(paths) = outside {
                        self.recovery.reported(tables, paths)?;
                    }
                    if let Outside::Alerted { alert, .. } = outside {
                        self.dependencies.told(alert);
                    }
                    if let Outside::Circle(processes) = outside {
                        locks::circle(processes)?;
                    }
                    self.nodes.outside(now, outside)?;
                    self.observed.outside(tables, outside)?;
                    sometimes::outside(tables, outside, &mut state.outside.seen);
                }
                Event::Commit {
                    process,
                    held,
                    changes,
                } => {
                    let case = Case {
                        tables,
                        now,
                        process: *process,
                        recovering: state.house.recovering.contains(process),
                        owner: state.house.owners.get(process),
                        began_in: state.house.began_in.get(process).copied(),
                        denied: state.house.denied.get(process),
                        held,
                        changes,
                    };
                    self.records.look(&case)?;
                    ingestion::look(&case)?;
                    draft::look(&case, &state.house.expected)?;
                    self.idempotency.look(&case)?;
                    let entered = self.recovery.entered_at;
                    self.authority.look(&case, &state.house.asked, entered)?;
                    effects::look(&case)?;
                    disclosure::look(&case)?;
                    references::look(&case, &state.outside.vault)?;
                    self.recovery.look(&case)?;
                    scope::look(&case)?;
                    accounting::look(&case)?;
                    operations::look(&case)?;
                    dispatch::look(&case)?;
                    release::look(&case)?;
                    published::look(&case)?;
                    artifacts::look(&case, &state.outside.vault)?;
                    evidence::look(&case)?;
                    classification::look(&case)?;
                    spelling::look(&case, &state.outside.nodes)?;
                    adoption::look(&case, &state.outside.nodes)?;
                    plan::look(&case)?;
                    control_plane::look(&case)?;
                    delivery::look(&case)?;
                    drift::look(&case)?;
                    self.dependencies.look(&case)?;
                    self.nodes.look(&case)?;
                    places::look(&case)?;
                    self.observed.look(&case, &state.outside)?;
                    let seen = &mut state.outside.seen;
                    sometimes::look(&case, seen);
                    observed::sometimes::look(&case, seen);
                    changes::look(&case, &mut seen.moves);
                    timeline::look(&case)?;
                }
            }
        }
        Ok(())
    }

    /// What holds once the world is healed and quiet: the final oracle, which only reads.
    pub fn at_the_end(&self, state: &State) -> Verdict {
        self.recovery.at_the_end(&state.db.tables)?;
        disclosure::at_the_end(&state.db.tables)?;
        observed::quiet::look(state)?;
        quiet::look(state)
    }
}
