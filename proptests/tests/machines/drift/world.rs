//! Each command carried out by `core`, beside what the model expects of it.

use bronzeward_core::drift::{AccountedOperation, Detection, Facts, OpenDrift, Resolution, detect};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::release::Applied;
use bronzeward_core::revision::{BaselineRevision, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_words::AppliedSource;
use bronzeward_words::id::{MachineId, OperationId, ReleaseId};
use bronzeward_words::rules::Rules;

use super::{Begun, Command, Entry, Kind, LATE, Model, Record, SHOWN, World, digest};
use crate::check::{Held, ensure, same};
use crate::furniture::{accounting, attempt, epoch, fence, observation};

impl<R: Rules> World<R> {
    pub(super) fn new(rules: R, heeds_scope: bool) -> Self {
        World {
            rules,
            begun: Vec::new(),
            recorded: Vec::new(),
            applied: Applied {
                release: ReleaseId::from_bits(1),
                digest: digest(0),
                source: AppliedSource::Adoption,
                baseline: BaselineRevision::FIRST,
            },
            open: None,
            holder: false,
            touched: None,
            attempts: Vec::new(),
            model: Model {
                heeds_scope,
                timeline: Vec::new(),
                records: Vec::new(),
                accounted: false,
            },
        }
    }

    fn append(&mut self, entry: Entry) -> usize {
        self.model.timeline.push(entry);
        self.model.timeline.len() - 1
    }

    pub(super) fn act(&mut self, command: Command) -> Held {
        match command {
            Command::Begin(purpose) => {
                let basis = self.append(Entry::Began);
                let baseline = self.applied.baseline;
                self.begun.push(Begun {
                    purpose,
                    basis,
                    baseline,
                });
            }
            Command::End { reading, shows } if !self.begun.is_empty() => {
                let reading = self.begun.remove(reading % self.begun.len());
                self.end(&reading, shows)?;
            }
            Command::End { .. } => {}
            Command::Take if !self.model.held() => {
                let revision = self.append(Entry::Taken);
                self.holder = true;
                self.touched = Some(revision as i64);
            }
            Command::Leave if self.model.held() => self.leave(Entry::Left),
            Command::Complete(shows) if self.model.held() => {
                self.change(shows, AppliedSource::Operation, Resolution::Reverted);
            }
            Command::Adopt if !self.model.held() => self.adopt(),
            Command::Take | Command::Leave | Command::Complete(_) | Command::Adopt => {}
            Command::Account => self.account(),
        }
        Ok(())
    }

    fn leave(&mut self, entry: Entry) {
        let revision = self.append(entry);
        if std::mem::take(&mut self.holder) {
            self.touched = Some(revision as i64);
        }
    }

    fn change(&mut self, shows: usize, source: AppliedSource, resolution: Resolution) {
        self.leave(Entry::Applied(shows));
        self.applied = Applied {
            digest: digest(shows),
            source,
            baseline: BaselineRevision::after(Some(self.applied.baseline)),
            ..self.applied
        };
        self.open = None;
        if let Some(record) = self.model.records.last_mut() {
            record.ended = record.ended.or(Some(resolution));
        }
    }

    fn adopt(&mut self) {
        if let Some(last) = self.model.open().map(|record| record.last) {
            self.change(last, AppliedSource::Adoption, Resolution::Adopted);
        }
    }

    fn account(&mut self) {
        self.model.accounted = true;
        let mut lost = attempt(1, fence(1, 1, epoch(1)), TimelineRevision(1), 1);
        lost.accounting = Some(accounting(TimelineRevision(1), 1));
        self.attempts = vec![lost];
    }

    fn end(&mut self, reading: &Begun, shows: Option<usize>) -> Held {
        let basis = reading.basis as i64;
        let configuration = shows.map(|shows| SHOWN[shows]);
        let mut ended = observation(reading.purpose, basis, basis, configuration, Some(true));
        ended.revision = TimelineRevision(self.model.timeline.len() as i64);
        ended.started.baseline = Some(reading.baseline);
        let superseded = self
            .recorded
            .iter()
            .any(|other| other.digest().is_some() && other.started.basis > ended.started.basis);
        let code = detect(
            &self.rules,
            &Facts {
                observation: &ended,
                applied: Some(&self.applied),
                superseded,
                held_since_basis: self.holder || self.touched.is_some_and(|at| at >= basis),
                open: self.open.as_ref(),
                accounted: Some(AccountedOperation {
                    operation: OperationId::from_bits(1),
                    artifact: digest(LATE),
                    attempts: &self.attempts,
                }),
            },
        );
        let model = match shows {
            None => Kind::Nothing,
            Some(shows) => self.model.detects(reading.purpose, reading.basis, shows),
        };
        let (kind, late) = match code {
            Detection::Nothing => (Kind::Nothing, None),
            Detection::Return => (Kind::Return, None),
            Detection::Open { late_landing, .. } => (Kind::Open, Some(late_landing)),
            Detection::Extend { late_landing, .. } => (Kind::Extend, Some(late_landing)),
        };
        same("a reading", kind, model)?;
        if let Some(late) = late {
            let linked = self.model.accounted && shows == Some(LATE);
            same("a late landing", late.is_some(), linked)?;
        }
        self.apply(&ended, code, shows.unwrap_or(0))?;
        let basis = reading.basis;
        self.append(Entry::Read {
            basis,
            digest: shows.is_some(),
        });
        self.recorded.push(ended);
        Ok(())
    }

    /// Carries a detection out on the rows and in the model.
    fn apply(&mut self, reading: &Observation, detection: Detection, shows: usize) -> Held {
        let entry = self.model.timeline.len();
        match detection {
            Detection::Nothing => {}
            Detection::Open {
                applied,
                observed,
                late_landing,
            } => {
                ensure(self.open.is_none(), "a second record was opened")?;
                ensure(applied != observed, "a record without a difference")?;
                same("Applied", applied, self.applied.digest)?;
                self.open = Some(OpenDrift {
                    machine: MachineId::from_bits(1),
                    revision: TimelineRevision(entry as i64),
                    applied_digest: applied,
                    observed_digest: observed,
                    shown_since: DbTime::from_seconds(0),
                    observation: reading.started.id,
                    last_observation: reading.started.id,
                    late_landing,
                });
                self.model.records.push(Record {
                    first: entry,
                    last: shows,
                    late: late_landing.is_some(),
                    ended: None,
                });
            }
            Detection::Extend {
                observed,
                late_landing,
            } => {
                let open = self.open.as_mut().ok_or("nothing is open to extend")?;
                open.observed_digest = observed;
                open.last_observation = reading.started.id;
                open.late_landing = open.late_landing.or(late_landing);
                if let Some(record) = self.model.records.last_mut() {
                    record.last = shows;
                    record.late |= late_landing.is_some();
                }
            }
            Detection::Return => {
                ensure(self.open.take().is_some(), "nothing was open to return")?;
                if let Some(record) = self.model.records.last_mut() {
                    record.ended = Some(Resolution::Returned);
                }
            }
        }
        Ok(())
    }
}
