//! Counts and ages of an installation's records, for whoever watches it. No decision rests on them.

use bronzeward_engine::ports::store::StoreError;
use bronzeward_words::apps::{AppAlert, CustodyKind, MoveState};
use bronzeward_words::observed::DecisionState;
use diesel::prelude::*;
use diesel::sql_types::{Array, Double, Text};

use crate::session::Pool;
use crate::tx::Mode;

/// One figure, with the words that say what it is of.
#[derive(Clone, Debug, QueryableByName)]
pub struct Figure {
    #[diesel(sql_type = Array<Text>)]
    pub words: Vec<String>,
    #[diesel(sql_type = Double)]
    pub value: f64,
}

/// Lengths in seconds, with the words that say what took them.
#[derive(Clone, Debug, QueryableByName)]
pub struct Lengths {
    #[diesel(sql_type = Array<Text>)]
    pub words: Vec<String>,
    #[diesel(sql_type = Array<Double>)]
    pub seconds: Vec<f64>,
}

/// One state of the database. Ages are seconds, and a cluster is its identifier.
#[derive(Clone, Debug)]
pub struct Census {
    /// By identifier and name: the cluster's place among those of that name, from 1.
    pub clusters: Vec<Figure>,
    pub recovery_mode: Vec<Figure>,
    /// By cluster and state.
    pub machines: Vec<Figure>,
    /// By cluster.
    pub oldest_reading: Vec<Figure>,
    /// By cluster and state.
    pub plans: Vec<Figure>,
    /// By cluster and state.
    pub oldest_plan: Vec<Figure>,
    /// By kind and state.
    pub open_operations: Vec<Figure>,
    /// By kind and state.
    pub ended_operations: Vec<Figure>,
    /// By cluster.
    pub oldest_unresolved: Vec<Figure>,
    /// By cluster, in seconds since 1970.
    pub access_expires: Vec<Figure>,
    /// By class.
    pub dependencies: Vec<Figure>,
    pub pending_inputs: Vec<Figure>,
    pub oldest_input: Vec<Figure>,
    /// By state, those that are not archived.
    pub decisions: Vec<Figure>,
    pub overdue_runs: Vec<Figure>,
    /// By kind.
    pub apps: Vec<Figure>,
    /// By state.
    pub moves: Vec<Figure>,
    /// By alert, those that stand.
    pub app_alerts: Vec<Figure>,
    /// By an app's identifier and name, as the three that follow.
    pub tenures: Vec<Figure>,
    pub losses: Vec<Figure>,
    /// What its last move was said to need.
    pub move_needs: Vec<Figure>,
    /// And by kind: how long its last move was in each.
    pub move_kinds: Vec<Figure>,
    /// From approval to completion, by cluster.
    pub applies: Vec<Lengths>,
    /// From request to end, by state.
    pub publications: Vec<Lengths>,
}

const CLUSTERS: &str = "
    SELECT ARRAY[id::text, name], row_number() OVER (PARTITION BY name ORDER BY created_at, id)
      FROM cluster";

const RECOVERY_MODE: &str = "SELECT ARRAY[]::text[], recovery_mode::int FROM installation_state";

const MACHINES: &str = "
    WITH stated AS MATERIALIZED (
        SELECT m.cluster_id, CASE
               WHEN m.id IN (SELECT machine_id FROM drift_record WHERE state = 'open') THEN 'drifted'
               WHEN m.frozen THEN 'frozen'
               WHEN m.scope_state NOT IN ('normal', 'released')
                 OR m.id IN (SELECT machine_id FROM operation WHERE state = 'unresolved' AND NOT retired)
               THEN 'held'
               WHEN latest.answered IS NOT TRUE THEN 'unread'
               WHEN desired.configuration_digest = s.applied_digest THEN 'converged'
               ELSE 'waiting' END AS state
          FROM machine m
          LEFT JOIN machine_state s ON s.machine_id = m.id
          LEFT JOIN release_machine desired
            ON desired.machine_id = m.id AND desired.release_id = s.desired_release
          LEFT JOIN LATERAL (
               SELECT talos_cluster_id IS NOT NULL AND (configuration_digest IS NOT NULL
                      OR unread->>'configuration' = 'not-asked') AS answered
                 FROM observation WHERE machine_id = m.id ORDER BY revision DESC LIMIT 1) latest ON true
         WHERE m.scope_state <> 'retired')
    SELECT ARRAY[c.id::text, word], count(stated.state)
      FROM cluster c
     CROSS JOIN unnest(ARRAY['drifted', 'frozen', 'held', 'unread', 'converged', 'waiting']) word
      LEFT JOIN stated ON stated.cluster_id = c.id AND stated.state = word
     GROUP BY 1";

/// Machines without Applied are not read at intervals.
const OLDEST_READING: &str = "
    SELECT ARRAY[m.cluster_id::text], extract(epoch FROM clock_timestamp() - min(o.recorded_at))
      FROM machine m
      JOIN machine_state s ON s.machine_id = m.id AND s.applied_release IS NOT NULL
     CROSS JOIN LATERAL (
           SELECT recorded_at FROM observation
            WHERE machine_id = m.id AND configuration_digest IS NOT NULL
            ORDER BY revision DESC LIMIT 1) o
     WHERE m.scope_state <> 'retired'
     GROUP BY 1";

/// A plan has expired when its time is over, whatever its row still says.
fn plans(figure: &str) -> String {
    format!(
        "SELECT ARRAY[c.id::text, word], {figure}
           FROM cluster c
          CROSS JOIN unnest(ARRAY['proposed', 'approved']) word
           LEFT JOIN (plan p JOIN plan_state s ON s.plan_id = p.id
                      LEFT JOIN approval a ON a.id = s.approval_id
                      LEFT JOIN principal approver ON approver.id = a.principal_id)
             ON p.cluster_id = c.id AND s.state = word AND p.expires_at > now()
            AND approver.revoked IS NOT TRUE
          GROUP BY 1"
    )
}

const PLAN_AGE: &str = "extract(epoch FROM clock_timestamp() - min(coalesce(a.at, p.created_at)))";

const OPEN_OPERATIONS: &str = "
    SELECT ARRAY[kind, state], count(*) FROM operation
     WHERE state NOT IN ('succeeded', 'completed', 'failed', 'rejected', 'cancelled') AND NOT retired
     GROUP BY 1";

const ENDED_OPERATIONS: &str = "
    SELECT ARRAY[kind, state], count(*) FROM operation
     WHERE state IN ('succeeded', 'completed', 'failed', 'rejected', 'cancelled')
     GROUP BY 1";

/// Of plans: a run has no such entry, and is counted where it is overdue.
const OLDEST_UNRESOLVED: &str = "
    SELECT ARRAY[c.id::text], extract(epoch FROM clock_timestamp() - min((
           SELECT max(e.at) FROM timeline_event e
            WHERE e.operation_id = o.id AND e.kind = 'operation-state')))
      FROM cluster c
      LEFT JOIN operation o ON o.cluster_id = c.id AND o.state = 'unresolved' AND NOT o.retired
     GROUP BY 1";

const ACCESS_EXPIRES: &str = "
    SELECT DISTINCT ON (m.cluster_id) ARRAY[m.cluster_id::text], extract(epoch FROM o.access_expires)
      FROM machine m
     CROSS JOIN LATERAL (
           SELECT access_expires, recorded_at FROM observation
            WHERE machine_id = m.id AND access_expires IS NOT NULL
            ORDER BY revision DESC LIMIT 1) o
     ORDER BY m.cluster_id, o.recorded_at DESC";

const DEPENDENCIES: &str = "
    SELECT ARRAY[word], count(d.id)
      FROM unnest(ARRAY['retained', 'blocked', 'lost', 'unknown']) word
      LEFT JOIN dependency_status d ON d.class = word
     GROUP BY 1";

/// A pending input has its body, and those that have one have an index.
fn pending_inputs(figure: &str) -> String {
    format!(
        "SELECT ARRAY[]::text[], {figure} FROM observed_input
          WHERE body IS NOT NULL AND normalization = 'pending'"
    )
}

const INPUT_AGE: &str = "extract(epoch FROM clock_timestamp() - min(received_at))";

fn decisions() -> String {
    let kept = "(SELECT state FROM observed_decision WHERE NOT archived) kept";
    by_word(DecisionState::WORDS, kept, "state")
}

const OVERDUE_RUNS: &str = "
    SELECT ARRAY[]::text[], count(*) FROM observed_run
     WHERE closed_at IS NULL AND overdue AND outcome IS NULL";

/// How many of `rows` have each word in `column`.
fn by_word(words: &[&str], rows: &str, column: &str) -> String {
    format!(
        "SELECT ARRAY[word], count({column}) FROM unnest('{{{}}}'::text[]) word
           LEFT JOIN {rows} ON {column} = word
          GROUP BY 1",
        words.join(",")
    )
}

const STANDING: &str = "(SELECT alert FROM app_alert WHERE stands) standing";

const TENURES: &str = "
    SELECT ARRAY[a.id::text, a.name],
           (SELECT count(*) FROM app_entry WHERE app_id = a.id AND what = 'tenure-begun')
      FROM app a WHERE a.kind <> 'gone'";

const LOSSES: &str = "SELECT ARRAY[id::text, name], losses FROM app WHERE kind <> 'gone'";

/// Of each app, the last move that was ever ready.
const LAST_MOVES: &str = "
    app a CROSS JOIN LATERAL (
        SELECT id, needs_s FROM app_move
         WHERE app_id = a.id AND a.kind <> 'gone' AND needs_s IS NOT NULL
         ORDER BY at DESC LIMIT 1) m";

fn move_needs() -> String {
    format!("SELECT ARRAY[a.id::text, a.name], m.needs_s FROM {LAST_MOVES}")
}

fn move_kinds() -> String {
    format!(
        "SELECT ARRAY[a.id::text, a.name, e.from_kind], sum(e.took_ms) / 1000 FROM {LAST_MOVES}
           JOIN app_entry e ON e.move_id = m.id AND e.from_kind <> 'serving'
          GROUP BY 1"
    )
}

const APPLIES: &str = "
    SELECT o.cluster_id::text, e.at - a.at
      FROM operation o
      JOIN plan_state s ON s.plan_id = o.plan_id
      JOIN approval a ON a.id = s.approval_id
     CROSS JOIN LATERAL (
           SELECT at FROM timeline_event WHERE operation_id = o.id AND kind = 'operation-state'
            ORDER BY number DESC LIMIT 1) e
     WHERE o.kind <> 'adopt' AND o.state = 'completed'";

const PUBLICATIONS: &str = "
    SELECT o.state, e.at - o.created_at
      FROM operation o
      JOIN timeline_event e
        ON e.operation_id = o.id AND e.machine_id IS NULL AND e.number = o.last_event
     WHERE o.kind = 'publish' AND o.state IN ('succeeded', 'failed')";

/// The age of nothing is zero.
fn figures(query: &str) -> diesel::query_builder::SqlQuery {
    diesel::sql_query(format!(
        "SELECT words, coalesce(value, 0)::float8 AS value FROM ({query}) found (words, value)"
    ))
}

fn lengths(query: &str) -> diesel::query_builder::SqlQuery {
    diesel::sql_query(format!(
        "SELECT ARRAY[word] AS words, array_agg(extract(epoch FROM length)::float8) AS seconds
           FROM ({query}) found (word, length) GROUP BY word"
    ))
}

impl Census {
    pub async fn take(pool: &Pool) -> Result<Self, StoreError> {
        let mut tx = pool.begin(Mode::Snapshot).await?;
        let census = Self {
            clusters: tx.load(figures(CLUSTERS)).await?,
            recovery_mode: tx.load(figures(RECOVERY_MODE)).await?,
            machines: tx.load(figures(MACHINES)).await?,
            oldest_reading: tx.load(figures(OLDEST_READING)).await?,
            plans: tx.load(figures(&plans("count(p.id)"))).await?,
            oldest_plan: tx.load(figures(&plans(PLAN_AGE))).await?,
            open_operations: tx.load(figures(OPEN_OPERATIONS)).await?,
            ended_operations: tx.load(figures(ENDED_OPERATIONS)).await?,
            oldest_unresolved: tx.load(figures(OLDEST_UNRESOLVED)).await?,
            access_expires: tx.load(figures(ACCESS_EXPIRES)).await?,
            dependencies: tx.load(figures(DEPENDENCIES)).await?,
            pending_inputs: tx.load(figures(&pending_inputs("count(*)"))).await?,
            oldest_input: tx.load(figures(&pending_inputs(INPUT_AGE))).await?,
            decisions: tx.load(figures(&decisions())).await?,
            overdue_runs: tx.load(figures(OVERDUE_RUNS)).await?,
            apps: tx
                .load(figures(&by_word(CustodyKind::WORDS, "app", "kind")))
                .await?,
            moves: tx
                .load(figures(&by_word(MoveState::WORDS, "app_move", "state")))
                .await?,
            app_alerts: tx
                .load(figures(&by_word(AppAlert::WORDS, STANDING, "alert")))
                .await?,
            tenures: tx.load(figures(TENURES)).await?,
            losses: tx.load(figures(LOSSES)).await?,
            move_needs: tx.load(figures(&move_needs())).await?,
            move_kinds: tx.load(figures(&move_kinds())).await?,
            applies: tx.load(lengths(APPLIES)).await?,
            publications: tx.load(lengths(PUBLICATIONS)).await?,
        };
        tx.rollback().await;
        Ok(census)
    }
}
