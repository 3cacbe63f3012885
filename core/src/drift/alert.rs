//! When an open drift record is worth an alert.

use bronzeward_words::rules::{Rule, Rules};

use crate::time::{DbTime, Span};

/// How much longer than the delay a machine may show a new text at every reading.
const RESTLESS: Span = Span::seconds(3_600);

/// An open record after a reading that did not close it.
#[derive(Clone, Copy, Debug)]
pub struct AlertFacts {
    pub opened_at: DbTime,
    /// When the text that the record names was first read.
    pub shown_since: DbTime,
    /// When this reading was recorded. It showed that text, or none: a change can make a node
    /// unreachable.
    pub read_at: DbTime,
    /// The text is that of a request of ours which was taken for lost.
    pub late_landing: bool,
    /// The end of the work that was last announced for the cluster.
    pub expected_until: Option<DbTime>,
}

/// Talos's tools write several texts in a row, so a text must have stood for `delay`.
pub fn alerts<R: Rules>(rules: &R, delay: Span, facts: &AlertFacts) -> bool {
    let now = facts.read_at;
    let lasts = |until| rules.holds(Rule::AnnouncedWorkEnds, now < until);
    let stood = now >= facts.shown_since + delay || now >= facts.opened_at + delay + RESTLESS;
    facts.late_landing || stood && !facts.expected_until.is_some_and(lasts)
}

#[cfg(test)]
mod tests {
    use bronzeward_words::rules::Enforced;

    use super::*;

    fn read(shown_since: i64, read_at: i64) -> AlertFacts {
        AlertFacts {
            opened_at: DbTime::from_seconds(0),
            shown_since: DbTime::from_seconds(shown_since),
            read_at: DbTime::from_seconds(read_at),
            late_landing: false,
            expected_until: None,
        }
    }

    fn told(facts: AlertFacts) -> bool {
        alerts(&Enforced, Span::seconds(120), &facts)
    }

    #[test]
    fn a_text_alerts_after_the_delay_and_a_machine_that_never_rests_an_hour_later() {
        assert!(!told(read(300, 419)) && told(read(300, 420)));
        assert!(!told(read(3_719, 3_719)) && told(read(3_720, 3_720)));
    }

    #[test]
    fn announced_work_holds_back_every_alert_until_its_end_but_that_of_a_late_landing() {
        let announced = |facts| AlertFacts {
            expected_until: Some(DbTime::from_seconds(9_000)),
            ..facts
        };
        assert!(!told(announced(read(0, 8_999))) && told(announced(read(0, 9_000))));
        assert!(told(AlertFacts {
            late_landing: true,
            ..announced(read(0, 0))
        }));
    }
}
