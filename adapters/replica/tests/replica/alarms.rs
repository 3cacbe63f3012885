//! The rows of `bw_alarm` that are due.

use bronzeward_apps::ports::Fault;
use bronzeward_custody::Moment;
use bronzeward_hosting::ports::{Alarm, Replicas};

use crate::stay::{DATABASE, Stay, unfit};

/// 2030-01-02 03:04:05 UTC.
const NOW: i64 = 1_893_553_445;

async fn due(stay: &Stay) -> Result<Vec<Alarm>, Fault> {
    let now = Moment(NOW * 1000);
    stay.replicas.alarms(stay.place, DATABASE, now).await
}

#[tokio::test]
async fn alarms_are_due_in_each_spelling_of_a_time_and_malformed_rows_are_skipped() {
    let stay = Stay::new();
    let mut app = stay.app().await;
    let rows = format!(
        "('seconds', {NOW}, '/a', NULL), ('digits', '{NOW}' - 1 || '', '/b?c=d', 60),
        ('rfc', '2030-01-02T03:04:03Z', '/c', 0), ('offset', '2030-01-02T04:04:02+01:00', '/d', 7),
        ('sqlite', '2030-01-02 03:04:01', '/e', NULL), ('part', '2030-01-02 03:04:00.5Z', '/f', NULL),
        ('later', {NOW} + 1, '/g', NULL), ('later text', '2030-01-02T03:04:05.001Z', '/g', NULL),
        ('never', NULL, '/h', NULL), ('word', 'now', '/h', NULL), ('empty', '', '/h', NULL),
        ('no day', '2030-13-45', '/h', NULL), ('bytes', x'01', '/h', NULL), (NULL, 1, '/h', NULL),
        ('relative', 1, 'h', NULL), ('no path', 1, NULL, NULL), ('space', 1, '/h h', NULL),
        ('two lines', 1, '/h' || char(10), NULL), ('backwards', 1, '/h', -5),
        ('often', 1, '/h', 'often'), ('fraction', 1, '/h', 0.5)"
    );
    let alarm = |name: &str, before_ms, path: &str, every_s| Alarm {
        name: name.into(),
        due: Moment(NOW * 1000 - before_ms),
        path: path.into(),
        every_s,
    };
    let expected = [
        alarm("part", 4500, "/f", None),
        alarm("sqlite", 4000, "/e", None),
        alarm("offset", 3000, "/d", Some(7)),
        alarm("rfc", 2000, "/c", None),
        alarm("digits", 1000, "/b?c=d", Some(60)),
        alarm("seconds", 0, "/a", None),
    ];
    for columns in [
        "name, due, path, every",
        "name TEXT, due TEXT, path TEXT, every TEXT",
        "name TEXT, due DATETIME, path TEXT, every REAL",
    ] {
        app.run("DROP TABLE IF EXISTS bw_alarm").await;
        app.run(&format!("CREATE TABLE bw_alarm ({columns})")).await;
        app.run(&format!("INSERT INTO bw_alarm VALUES {rows}"))
            .await;
        assert_eq!(due(&stay).await.unwrap(), expected, "{columns}");
    }
    app.run("DELETE FROM bw_alarm WHERE name != 'seconds'")
        .await;
    assert_eq!(due(&stay).await.unwrap(), expected[5..]);
}

#[tokio::test]
async fn there_are_no_alarms_without_the_table_and_one_with_other_columns_is_named() {
    let stay = Stay::new();
    assert_eq!(due(&stay).await, Ok(Vec::new()));
    let mut app = stay.app().await;
    assert_eq!(due(&stay).await, Ok(Vec::new()));
    app.run("CREATE TABLE bw_alarm (name, at)").await;
    let say = "the table bw_alarm needs the columns name, due, path and every";
    assert_eq!(due(&stay).await, unfit(say));
}
