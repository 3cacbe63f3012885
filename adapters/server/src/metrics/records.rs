//! Metrics of what the database holds: every server of an installation gives the same.

use std::collections::BTreeMap;

use bronzeward_observed::limits::Limits;
use bronzeward_postgres::census::{Census, Figure, Lengths};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;

use super::{Labels, gauge};

/// From a label on one machine to a plan that waited for a day, in seconds.
const BUCKETS: [f64; 9] = [1.0, 2.5, 10.0, 30.0, 60.0, 300.0, 900.0, 3_600.0, 86_400.0];

/// A metric's name, labels and help.
type Declared = (&'static str, &'static [&'static str], &'static str);

const CLUSTER: &[&str] = &["cluster"];
const STATE: &[&str] = &["cluster", "state"];

/// Writes series in which a cluster has its name.
struct Named<'a> {
    registry: &'a mut Registry,
    clusters: BTreeMap<&'a str, String>,
}

pub(super) fn register(
    registry: &mut Registry,
    census: &Census,
    node_calls: &BTreeMap<[String; 3], u64>,
) {
    let clusters = census
        .clusters
        .iter()
        .filter_map(|row| match &row.words[..] {
            // Names may repeat. The first cluster of a name keeps its series when a second one comes.
            [id, name] if row.value > 1.0 => Some((id.as_str(), format!("{name} ({id})"))),
            [id, name] => Some((id.as_str(), name.clone())),
            _ => None,
        });
    let mut named = Named {
        registry,
        clusters: clusters.collect(),
    };
    named.gauge(
        ("recovery_mode", &[], "Whether recovery mode is on"),
        &census.recovery_mode,
    );
    named.gauge(("machines", STATE, "Machines"), &census.machines);
    named.gauge(
        (
            "machine_reading_age_seconds",
            CLUSTER,
            "Longest time unread",
        ),
        &census.oldest_reading,
    );
    named.gauge(("plans", STATE, "Plans that wait"), &census.plans);
    named.gauge(
        ("plan_oldest_seconds", STATE, "Longest wait of a plan"),
        &census.oldest_plan,
    );
    named.gauge(
        ("operations_open", &["kind", "state"], "Open operations"),
        &census.open_operations,
    );
    named.gauge(
        (
            "operation_unresolved_seconds",
            CLUSTER,
            "Longest time unresolved",
        ),
        &census.oldest_unresolved,
    );
    named.gauge(
        (
            "talos_access_expiry_timestamp_seconds",
            CLUSTER,
            "End of the Talos access last used",
        ),
        &census.access_expires,
    );
    named.gauge(
        ("dependencies", &["class"], "Versions that releases need"),
        &census.dependencies,
    );
    observed(&mut named, census);
    apps(&mut named, census);
    let ended = census.ended_operations.iter();
    named.counter(
        ("operations_ended", &["kind", "outcome"], "Ended operations"),
        ended.map(|row| (&row.words[..], row.value as u64)),
    );
    named.counter(
        (
            "talos_calls",
            &["cluster", "call", "class"],
            "Calls of nodes",
        ),
        node_calls.iter().map(|(words, count)| (&words[..], *count)),
    );
    named.histogram(
        ("apply_duration_seconds", CLUSTER, "Approval to completion"),
        &census.applies,
    );
    named.histogram(
        (
            "publication_duration_seconds",
            &["outcome"],
            "Request to end",
        ),
        &census.publications,
    );
}

fn observed(named: &mut Named<'_>, census: &Census) {
    named.gauge(
        ("inputs_pending", &[], "Inputs that wait to be normalised"),
        &census.pending_inputs,
    );
    named.gauge(
        ("input_oldest_seconds", &[], "Longest wait of an input"),
        &census.oldest_input,
    );
    named.gauge(
        ("decisions", &["state"], "Decisions that are not archived"),
        &census.decisions,
    );
    let limit = Figure {
        words: Vec::new(),
        value: Limits::default().decisions as f64,
    };
    named.gauge(
        ("decisions_limit", &[], "How many decisions there may be"),
        &[limit],
    );
    named.gauge(
        (
            "runs_overdue",
            &[],
            "Runs without a proven end after their timeout",
        ),
        &census.overdue_runs,
    );
}

fn apps(named: &mut Named<'_>, census: &Census) {
    const APP: &[&str] = &["app", "name"];
    named.gauge(("apps", &["kind"], "Apps"), &census.apps);
    named.gauge(("moves", &["state"], "Moves"), &census.moves);
    named.gauge(
        ("app_alerts", &["alert"], "Alerts that stand"),
        &census.app_alerts,
    );
    let tenures = census.tenures.iter();
    named.counter(
        ("app_tenures", APP, "Tenures begun"),
        tenures.map(|row| (&row.words[..], row.value as u64)),
    );
    named.gauge(
        ("app_losses", APP, "Losses that the custody names"),
        &census.losses,
    );
    named.gauge(
        (
            "app_move_needs_seconds",
            APP,
            "What the last move was to need",
        ),
        &census.move_needs,
    );
    named.gauge(
        (
            "app_move_seconds",
            &["app", "name", "kind"],
            "Time of the last move in each kind",
        ),
        &census.move_kinds,
    );
}

impl Named<'_> {
    /// None for a cluster that is newer than the census.
    fn labels(&self, names: &[&'static str], words: &[String]) -> Option<Labels> {
        let labels = names.iter().zip(words).map(|(name, word)| match *name {
            "cluster" => Some((*name, self.clusters.get(word.as_str())?.clone())),
            _ => Some((*name, word.clone())),
        });
        labels.collect()
    }

    fn gauge(&mut self, (name, labels, help): Declared, rows: &[Figure]) {
        let labelled = |row: &Figure| Some((self.labels(labels, &row.words)?, row.value));
        let family = gauge(rows.iter().filter_map(labelled));
        self.registry.register(name, help, family);
    }

    fn counter<'w>(
        &mut self,
        (name, labels, help): Declared,
        rows: impl Iterator<Item = (&'w [String], u64)>,
    ) {
        let family = Family::<Labels, Counter>::default();
        for (words, count) in rows {
            if let Some(labels) = self.labels(labels, words) {
                family.get_or_create(&labels).inc_by(count);
            }
        }
        self.registry.register(name, help, family);
    }

    fn histogram(&mut self, (name, labels, help): Declared, rows: &[Lengths]) {
        let family = Family::<Labels, Histogram>::new_with_constructor(|| Histogram::new(BUCKETS));
        for row in rows {
            if let Some(labels) = self.labels(labels, &row.words) {
                let series = family.get_or_create(&labels);
                row.seconds.iter().for_each(|one| series.observe(*one));
            }
        }
        self.registry.register(name, help, family);
    }
}
