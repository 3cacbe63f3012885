//! What is recorded of a version that releases depend on, and the alert that a change of it
//! raises.

use std::collections::BTreeSet;

use bronzeward_words::id::ReleaseId;
use bronzeward_words::rules::{Rule, Rules};

use super::{Class, Classification, Reason};
use crate::time::{DbTime, Span};

/// The latest classification of a version, and what was told of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    pub class: Class,
    pub reason: Option<Reason>,
    /// When it was first recorded as retained.
    pub first_retained: Option<DbTime>,
    /// Since when its class is unknown.
    pub unknown_since: Option<DbTime>,
    /// When the latest alert of the kind `persistent` was raised.
    pub lasting_alert: Option<DbTime>,
    /// A deletion time still to come, as the provider writes it.
    pub scheduled: Option<String>,
    /// The deletion time that was last told.
    pub warned: Option<String>,
    /// Read just before the provider was asked.
    pub observed_from: DbTime,
    pub recorded_at: DbTime,
    /// The time that the provider gave its answer.
    pub answered: Option<DbTime>,
}

/// A classification that is about to be recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seen {
    pub classification: Classification,
    pub observed_from: DbTime,
    pub answered: Option<DbTime>,
}

/// What an alert is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AlertKind {
    Lost,
    Blocked,
    Regression,
    Persistent,
    DeletionScheduled,
    MonitorStalled,
}

impl AlertKind {
    pub const ALL: [AlertKind; 6] = [
        AlertKind::Lost,
        AlertKind::Blocked,
        AlertKind::Regression,
        AlertKind::Persistent,
        AlertKind::DeletionScheduled,
        AlertKind::MonitorStalled,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            AlertKind::Lost => "lost",
            AlertKind::Blocked => "blocked",
            AlertKind::Regression => "regression",
            AlertKind::Persistent => "persistent",
            AlertKind::DeletionScheduled => "deletion-scheduled",
            AlertKind::MonitorStalled => "monitor-stalled",
        }
    }

    pub fn parse(text: &str) -> Option<AlertKind> {
        AlertKind::ALL.into_iter().find(|kind| kind.name() == text)
    }

    /// What an operator is told.
    pub const fn said(self) -> &'static str {
        match self {
            AlertKind::Lost => "a secret value or key version that releases need is gone for good",
            AlertKind::Blocked => {
                "a secret value or key version that releases need is withheld, which can be undone"
            }
            AlertKind::Regression => {
                "the provider no longer says that it keeps what releases need; an absent name is \
                 a deletion, or a provider that was restored to before this database"
            }
            AlertKind::Persistent => {
                "for a long time the provider has not said whether it keeps what releases need"
            }
            AlertKind::DeletionScheduled => {
                "a secret value that releases need will be deleted at the time scheduled"
            }
            AlertKind::MonitorStalled => {
                "nobody has looked at what releases need for a while: no monitor gets on"
            }
        }
    }
}

impl Status {
    /// What a publication records of a version that no release has named before.
    pub fn first(classification: &Classification, classified_from: DbTime, at: DbTime) -> Status {
        let class = classification.class;
        Status {
            class,
            reason: classification.reason,
            first_retained: (class == Class::Retained).then_some(classified_from),
            unknown_since: (class == Class::Unknown).then_some(classified_from),
            lasting_alert: None,
            scheduled: classification.scheduled.clone(),
            warned: None,
            observed_from: classified_from,
            recorded_at: at,
            answered: None,
        }
    }

    /// The status after another classification, with the kind of alert that this one is worth.
    /// An unknown class is told again each time that `lasting` has passed.
    pub fn record<R: Rules>(
        &self,
        rules: &R,
        seen: &Seen,
        at: DbTime,
        lasting: Span,
    ) -> (Status, Option<AlertKind>) {
        let class = seen.classification.class;
        let unknown_since = match class {
            Class::Unknown => Some(self.unknown_since.unwrap_or(at)),
            Class::Retained | Class::Blocked | Class::Lost => None,
        };
        let alert = match (self.class, class) {
            (Class::Lost, Class::Lost) | (Class::Blocked, Class::Blocked) => None,
            (_, Class::Lost) => Some(AlertKind::Lost),
            (_, Class::Blocked) => Some(AlertKind::Blocked),
            (Class::Retained | Class::Blocked, Class::Unknown) => Some(AlertKind::Regression),
            (Class::Lost | Class::Unknown, Class::Unknown) => {
                let lasts = unknown_since.is_some_and(|since| at - since >= lasting);
                let last = self.lasting_alert;
                let due = last.is_none_or(|last| at - last >= lasting);
                let due = lasts && rules.holds(Rule::LastingPaced, due);
                due.then_some(AlertKind::Persistent)
            }
            (_, Class::Retained) => {
                let scheduled = seen.classification.scheduled.is_some();
                scheduled.then_some(AlertKind::DeletionScheduled)
            }
        };
        let retained = (class == Class::Retained).then_some(at);
        let status = Status {
            class,
            reason: seen.classification.reason,
            first_retained: self.first_retained.or(retained),
            unknown_since,
            lasting_alert: match alert {
                Some(AlertKind::Persistent) => Some(at),
                _ => self.lasting_alert,
            },
            scheduled: seen.classification.scheduled.clone(),
            warned: self.warned.clone(),
            observed_from: seen.observed_from,
            recorded_at: at,
            answered: seen.answered,
        };
        (status, alert)
    }

    /// Whether the provider was last asked longer ago than the monitor may take.
    pub fn stale(&self, now: DbTime, bound: Span) -> bool {
        now - self.observed_from > bound
    }
}

/// The releases that an alert names: all that depend on its version. Of a scheduled deletion
/// each release is told once; none where every one was `told` of that time.
pub fn named<R: Rules>(
    rules: &R,
    kind: AlertKind,
    dependents: BTreeSet<ReleaseId>,
    told: &BTreeSet<ReleaseId>,
) -> Option<BTreeSet<ReleaseId>> {
    if kind != AlertKind::DeletionScheduled {
        return Some(dependents);
    }
    let dependents = match told.is_empty() {
        true => dependents,
        // A release that came after the first alert is told too.
        false => rules.when(Rule::DeletionToldToAll, dependents)?,
    };
    let untold = |release: &ReleaseId| rules.holds(Rule::DeletionToldOnce, !told.contains(release));
    let named: BTreeSet<ReleaseId> = dependents.into_iter().filter(untold).collect();
    (!named.is_empty()).then_some(named)
}

/// How the monitors of all processes get on together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// When one of them last recorded a version, or had been through all.
    pub at: DbTime,
    /// When one of them had last been through all.
    pub last_pass: Option<DbTime>,
    /// When an alert last told of a stall.
    pub last_stall: Option<DbTime>,
    /// The number of the last alert that has a line in a log.
    pub logged: i64,
}

impl Progress {
    /// Whether nothing was recorded for so long, and nobody was told for as long.
    pub fn stalled(&self, now: DbTime, bound: Span) -> bool {
        let last = self.last_stall.map_or(self.at, |told| told.max(self.at));
        now - last >= bound
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use bronzeward_without::Without;
    use bronzeward_words::rules::Enforced;

    const LASTING: Span = Span::seconds(900);

    fn at(second: i64) -> DbTime {
        DbTime::from_seconds(second)
    }

    fn classified(reason: Option<Reason>) -> Classification {
        Classification {
            class: reason.map_or(Class::Retained, Reason::class),
            reason,
            scheduled: (reason == Some(Reason::DeletionScheduled))
                .then(|| "2026-12-01T00:00:00Z".to_owned()),
        }
    }

    fn seen(reason: Option<Reason>, from: i64) -> Seen {
        Seen {
            classification: classified(reason),
            observed_from: at(from),
            answered: None,
        }
    }

    /// One classification after another, a minute apart; the kinds of their alerts.
    fn told(
        rules: &impl Rules,
        first: &Status,
        reasons: &[Option<Reason>],
    ) -> Vec<Option<&'static str>> {
        let mut status = first.clone();
        let minutes = (1..).map(|minute| minute * 60);
        let records = reasons.iter().zip(minutes).map(|(reason, second)| {
            let seen = seen(*reason, second);
            let (next, alert) = status.record(rules, &seen, at(second), LASTING);
            status = next;
            alert.map(AlertKind::name)
        });
        records.collect()
    }

    fn published() -> Status {
        Status::first(&classified(None), at(0), at(1))
    }

    #[test]
    fn an_entry_into_a_class_is_told_once_and_a_return_is_not() {
        let reasons = [
            None,
            Some(Reason::SoftDeleted),
            Some(Reason::SoftDeleted),
            None,
            Some(Reason::Absent),
            Some(Reason::Denied),
            Some(Reason::Destroyed),
            Some(Reason::Pruned),
            Some(Reason::Unavailable),
            Some(Reason::Destroyed),
        ];
        let expected = [
            None,
            Some("blocked"),
            None,
            None,
            Some("regression"),
            None,
            Some("lost"),
            None,
            None,
            Some("lost"),
        ];
        assert_eq!(told(&Enforced, &published(), &reasons), expected);
    }

    // covers-part: DM-3 (what a publication recorded makes the first absence a regression)
    #[test]
    fn a_version_that_was_retained_is_told_at_once_and_one_that_never_was_after_a_while() {
        let absent = [Some(Reason::Absent); 3];
        let first = told(&Enforced, &published(), &absent);
        assert_eq!(first, [Some("regression"), None, None]);
        // The control: nothing says that it was ever there.
        let never = Status::first(&classified(Some(Reason::Absent)), at(0), at(1));
        assert_eq!(told(&Enforced, &never, &absent), [None; 3]);
    }

    // covers: DM-4 (a lasting doubt is told after 15 minutes and every 15 after, never earlier)
    #[test]
    fn an_unknown_class_is_told_each_time_that_its_length_has_passed() {
        let reasons = [Some(Reason::Unavailable); 47];
        let told_at = |rules: &dyn Fn() -> Vec<Option<&'static str>>| -> Vec<usize> {
            let found = rules().into_iter().enumerate();
            let persistent = found.filter(|(_, kind)| *kind == Some("persistent"));
            persistent.map(|(minute, _)| minute + 1).collect()
        };
        // It is unknown from the first minute on.
        let enforced = told_at(&|| told(&Enforced, &published(), &reasons));
        assert_eq!(enforced, [16, 31, 46]);
        let without = Without::rules(&[Rule::LastingPaced]);
        let every_pass = told_at(&|| told(&without, &published(), &reasons));
        assert_eq!(every_pass, (16..=47).collect::<Vec<_>>());
    }

    #[test]
    fn a_status_keeps_since_when_and_forgets_it_with_the_doubt() {
        let (status, _) = published().record(&Enforced, &seen(None, 60), at(61), LASTING);
        assert_eq!(status.first_retained, Some(at(0)));
        let absent = seen(Some(Reason::Absent), 120);
        let (status, _) = status.record(&Enforced, &absent, at(121), LASTING);
        assert_eq!(status.unknown_since, Some(at(121)));
        let denied = seen(Some(Reason::Denied), 180);
        let (status, _) = status.record(&Enforced, &denied, at(181), LASTING);
        assert_eq!(status.unknown_since, Some(at(121)));
        let (status, _) = status.record(&Enforced, &seen(None, 240), at(241), LASTING);
        assert_eq!((status.unknown_since, status.reason), (None, None));
    }

    #[test]
    fn a_release_is_told_once_of_a_scheduled_deletion() {
        let release = ReleaseId::from_bits;
        let both = BTreeSet::from([release(1), release(2)]);
        let first = BTreeSet::from([release(1)]);
        let kind = AlertKind::DeletionScheduled;
        let of =
            |rules: &Without, told: &BTreeSet<ReleaseId>| named(rules, kind, both.clone(), told);
        let all = Without::nothing();
        assert_eq!(of(&all, &BTreeSet::new()), Some(both.clone()));
        assert_eq!(of(&all, &first), Some(BTreeSet::from([release(2)])));
        assert_eq!(of(&all, &both), None);
        let again = Without::rules(&[Rule::DeletionToldOnce]);
        assert_eq!(of(&again, &both), Some(both.clone()));
        let never = Without::rules(&[Rule::DeletionToldToAll]);
        assert_eq!(of(&never, &first), None);
        // Any other alert names them all.
        let lost = named(&all, AlertKind::Lost, both.clone(), &both);
        assert_eq!(lost, Some(both));
    }

    #[test]
    fn a_stall_is_told_after_its_bound_and_again_after_another() {
        let bound = Span::seconds(180);
        let mut progress = Progress {
            at: at(100),
            last_pass: None,
            last_stall: None,
            logged: 0,
        };
        assert!(!progress.stalled(at(279), bound));
        assert!(progress.stalled(at(280), bound));
        progress.last_stall = Some(at(280));
        assert!(!progress.stalled(at(459), bound));
        assert!(progress.stalled(at(460), bound));
        progress.at = at(400);
        assert!(!progress.stalled(at(460), bound));
    }

    #[test]
    fn a_status_is_stale_by_its_own_request() {
        let status = published();
        assert!(!status.stale(at(180), Span::seconds(180)));
        assert!(status.stale(at(181), Span::seconds(180)));
    }

    #[test]
    fn kinds_are_read_back() {
        for kind in AlertKind::ALL {
            assert_eq!(AlertKind::parse(kind.name()), Some(kind));
        }
    }
}
