//! The shipped alerts and dashboard, as Prometheus reads them.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use bronzeward_harness::tool;
use serde_json::{Value, json};

use crate::{read, rows};

/// Each series by the minute, in an hour of ordinary work: what goes wrong mends itself in time.
const QUIET: &str = r#"
    operation_unresolved_seconds{cluster="a"} 0x9 60 120 0x300
    log_events_total{event="digest-mismatch"} 3x20 0x300
    log_events_total{event="dependency-alert"} 0x300
    log_events_total{event="reloaded"} 0+1x300
    provider_calls_total{outcome="ok"} 0+9x300
    provider_calls_total{outcome="unavailable"} 0+1x300
    recovery_mode 1x50 0x300
    ready{instance="a"} 1x9 0 1x300
    ready{instance="b"} 0x300
    machines{cluster="a",state="drifted"} 1x8 0x300
    machines{cluster="a",state="converged"} 9x300
    machine_reading_age_seconds{cluster="a"} 890x300
    runs_overdue 1x3 0x300
    app_alerts{alert="stranded"} 0x300
    app_alerts{alert="loss"} 0x300
    input_oldest_seconds 0+60x5 0x300
    decisions{instance="a",state="closed_and_rearmed"} 8990x300
    decisions{instance="b",state="closed_and_rearmed"} 8990x300
    decisions{instance="a",state="rejected"} 9x300
    decisions_limit 10000x300
    plan_oldest_seconds{cluster="a",state="proposed"} 0+60x300
    plan_oldest_seconds{cluster="a",state="approved"} 40000x300
    provider_token_expiry_timestamp_seconds{identity="compiler"} 1300000x300
    talos_access_expiry_timestamp_seconds{cluster="a"} 1300000x300"#;

/// An alert, the minute in which it begins, and the one series that is not quiet.
const CAUSES: &str = r#"
    AnswerLost 3 operation_unresolved_seconds{cluster="a"} 0+60x9
    DigestMismatch 3 log_events_total{event="digest-mismatch"} 0x2 1x9
    SecretAtRisk 3 log_events_total{event="dependency-alert"} 0x2 1x9
    ProviderDown 6 provider_calls_total{outcome="ok"} 9x20
    Recovery 240 recovery_mode 1x300
    Down 3 ready{instance="a"} 1 0x9
    Down 3 ready{instance="a"} 1 stale
    Drift 10 machines{cluster="a",state="drifted"} 1x20
    NotRead 16 machine_reading_age_seconds{cluster="a"} 0+60x20
    RunOverdue 5 runs_overdue 1x20
    AppIncident 3 app_alerts{alert="stranded"} 0x2 1x9
    AppWarning 3 app_alerts{alert="loss"} 0x2 1x9
    InputsWait 6 input_oldest_seconds 0+60x9
    DecisionsNearLimit 3 decisions{instance="a",state="rejected"} 7+1x9
    ApprovalWaits 1 plan_oldest_seconds{cluster="a",state="proposed"} 28800+60x9
    ExpiresSoon 1 provider_token_expiry_timestamp_seconds{identity="compiler"} 1209600x9
    ExpiresSoon 1 talos_access_expiry_timestamp_seconds{cluster="a"} 1209600x9"#;

fn first_word(line: &str) -> (&str, &str) {
    line.trim().split_once(' ').unwrap()
}

/// Nothing fires before this minute, and then this alert alone.
fn case(changed: Option<&str>, minute: u32, alert: Option<&str>) -> Value {
    let series: BTreeMap<_, _> = QUIET
        .lines()
        .skip(1)
        .chain(changed)
        .map(first_word)
        .collect();
    let series = series
        .iter()
        .map(|(name, values)| json!({"series": format!("bronzeward_{name}"), "values": values}));
    let fired = |minute: u32, alert: Option<&str>| {
        let sample =
            alert.map(|name| json!({"labels": format!("{{alertname={name:?}}}"), "value": 1}));
        json!({
            "expr": r#"max by (alertname) (max_over_time(ALERTS{alertstate="firing"}[5h]))"#,
            "eval_time": format!("{minute}m"),
            "exp_samples": Vec::from_iter(sample),
        })
    };
    json!({
        "interval": "1m",
        "input_series": Vec::from_iter(series),
        "promql_expr_test": [fired(minute - 1, None), fired(minute, alert)],
    })
}

fn promtool(verb: &str, document: &Value) {
    let file = tempfile::NamedTempFile::new().unwrap();
    serde_json::to_writer(&file, document).unwrap();
    let mut command = Command::new(tool::program("promtool").unwrap());
    let ran = command
        .args([verb, "rules"])
        .arg(file.path())
        .output()
        .unwrap();
    assert!(ran.status.success(), "{ran:?}");
}

// covers: OPS-RUN-5 (each shipped alert fires on its cause, and none in a quiet hour)
#[test]
fn each_alert_fires_on_its_cause_alone_and_none_in_a_quiet_hour() {
    let (mut cases, mut caused) = (vec![case(None, 60, None)], BTreeSet::new());
    for (alert, rest) in CAUSES.lines().skip(1).map(first_word) {
        let (alert, (minute, series)) = (format!("Bronzeward{alert}"), first_word(rest));
        cases.push(case(Some(series), minute.parse().unwrap(), Some(&alert)));
        caused.insert(alert);
    }
    let rules = tool::checkout().join("packaging/alerts.yaml");
    promtool("test", &json!({"rule_files": [rules], "tests": cases}));
    assert_eq!(
        read("packaging/alerts.yaml").matches("- alert:").count(),
        caused.len()
    );
    assert!(caused.is_subset(&rows("docs/operator/monitoring.md")));
}

#[test]
fn prometheus_understands_every_query_of_the_dashboard() {
    let dashboard = read("packaging/dashboard.json").replace("$__rate_interval", "1m");
    let dashboard: Value = serde_json::from_str(&dashboard).unwrap();
    let panels = dashboard["panels"].as_array().unwrap().iter();
    let rule = |panel: &Value| json!({"record": format!("panel{}", panel["id"]), "expr": panel["targets"][0]["expr"]});
    let rules: Vec<_> = panels
        .filter(|panel| panel["type"] != "row")
        .map(rule)
        .collect();
    promtool(
        "check",
        &json!({"groups": [{"name": "panels", "rules": rules}]}),
    );
}
