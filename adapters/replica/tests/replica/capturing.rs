//! Whatever an app commits is in the files, and nothing else.

use std::cell::Cell;
use std::fs;
use std::os::unix::fs::FileExt;

use bronzeward_custody::Span;
use bronzeward_hosting::ports::Replicas;

use crate::stay::{App, DATABASE, Stay, contents, unfit};

/// How often the write-ahead log has begun again, by its first salt, which counts that.
fn salt(stay: &Stay) -> u32 {
    let mut salt = [0; 4];
    let log = fs::File::open(stay.beside_database("-wal")).unwrap();
    log.read_exact_at(&mut salt, 16).unwrap();
    u32::from_be_bytes(salt)
}

#[tokio::test]
async fn every_commit_of_steady_writers_is_captured_across_checkpoints() {
    let mut stay = Stay::new();
    let (mut one, mut other) = (stay.app().await, App::on(&stay.database()));
    stay.capture().await;
    let first = salt(&stay);
    let (committed, enough) = (Cell::new(0), Cell::new(false));
    let write = async |app: &mut App| {
        while !enough.get() {
            app.write(1).await;
            committed.set(committed.get() + 1);
            app.run("SELECT count(*) FROM sqlite_schema").await;
        }
    };
    let (mut reached, mut full) = (Vec::new(), Vec::new());
    let follow = async {
        while salt(&stay).wrapping_sub(first) < 3 {
            assert!(committed.get() < 50_000, "the log never begins again");
            let before = committed.get();
            stay.capture().await;
            reached.push((before, stay.files.len()));
            if full.len() < salt(&stay).wrapping_sub(first) as usize {
                full.push(stay.full().await);
            }
        }
        enough.set(true);
    };
    tokio::join!(write(&mut one), write(&mut other), follow);
    stay.capture().await;

    assert_eq!(stay.stored_notes().await, one.notes().await);
    let (before, files) = reached[reached.len() / 2];
    let midway = stay.restored(&stay.files[..files]).await.notes().await;
    assert!(midway[0].as_u64().unwrap() >= before);
    let span = full[0].span;
    assert_eq!((span.level, span.min), (Span::FULL, 1));
    let by_changes = stay.restored(&stay.files[..span.max as usize]).await;
    let by_full = stay.restored(&full[..1]).await;
    assert!(fs::read(by_full.database()).unwrap() == fs::read(by_changes.database()).unwrap());
}

#[tokio::test]
async fn an_apps_own_checkpoints_lose_nothing_and_cost_no_file_with_every_page() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    app.run("PRAGMA busy_timeout = 0").await;
    app.write(100).await;
    stay.capture().await;
    let first = salt(&stay);
    for mode in ["PASSIVE", "FULL", "RESTART", "TRUNCATE"] {
        // With and without a capture between a write and a checkpoint, and between two checkpoints.
        for steps in ["wkwc", "wckwkwc", "wckckwc", "wckckwkwkwc"] {
            for step in steps.chars() {
                match step {
                    'w' => app.write(1).await,
                    'k' => drop(app.run(&format!("PRAGMA wal_checkpoint({mode})")).await),
                    _ => drop(stay.capture().await),
                }
            }
        }
    }
    assert!(salt(&stay) != first);
    assert!(stay.files[1..].iter().all(|file| file.bytes < 50_000));
    assert_eq!(stay.stored_notes().await, app.notes().await);
}

#[tokio::test]
async fn merged_overlapping_and_full_files_make_the_same_database_also_of_one_that_shrank() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    let mut full = Vec::new();
    for round in 0..8 {
        app.write(10).await;
        app.run("UPDATE notes SET body = randomblob(90) WHERE id % 7 = 0")
            .await;
        if round % 3 == 1 {
            app.run("DELETE FROM notes WHERE id % 5 != 0").await;
            app.run("VACUUM").await;
        }
        stay.capture().await;
        full.push(stay.full().await);
    }
    let early = stay.merge(1, &stay.files[..2]).await;
    let late = stay.merge(1, &stay.files[2..7]).await;
    let both = stay.merge(2, &[early.clone(), late.clone()]).await;
    let span = |level, min, max| Span { level, min, max };
    assert_eq!([late.span, both.span], [span(1, 3, 7), span(2, 1, 7)]);
    assert_eq!(full[4].span, span(Span::FULL, 1, 5));

    let by_changes = stay.restored(&stay.files).await;
    let (expected, last) = (fs::read(by_changes.database()).unwrap(), &stay.files[7]);
    assert_eq!(by_changes.notes().await, app.notes().await);
    for plan in [
        vec![early, late.clone(), last.clone()],
        vec![both, last.clone()],
        vec![full[4].clone(), late, last.clone()],
        vec![full[7].clone()],
    ] {
        assert!(fs::read(stay.restored(&plan).await.database()).unwrap() == expected);
    }
}

#[tokio::test]
async fn files_stay_as_they_were_given_and_an_idle_database_gives_none() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    stay.capture().await;
    app.run("INSERT INTO notes (body) VALUES (zeroblob(5000000))")
        .await;
    stay.capture().await;
    let (given, before) = (stay.files.clone(), contents(&stay.files));
    for _ in 0..3 {
        assert_eq!(stay.capture().await, []);
    }
    let (one, other) = (stay.full().await, stay.full().await);
    assert!(one.span == other.span && one.file != other.file);
    app.write(1).await;
    assert_eq!(stay.capture().await.len(), 1);
    assert_eq!(stay.capture_after(0).await.unwrap(), stay.files);
    assert!(contents(&given) == before);
    let tables = app.run("SELECT name FROM sqlite_schema").await;
    assert_eq!(tables.to_string(), r#"[["notes"]]"#);

    for file in stay.files.iter().chain([&one, &other]) {
        fs::remove_file(&file.file.0).unwrap();
    }
    assert_eq!(stay.spooled(), ["position"]);
    assert_eq!(
        stay.capture_after(1).await,
        unfit("change file 2 was discarded")
    );
    app.write(1).await;
    assert_eq!(stay.capture().await.len(), 1);
}

#[tokio::test]
async fn the_first_file_in_an_emptied_spool_is_number_one_and_has_every_page() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    for released in [true, false] {
        for _ in 0..2 {
            app.write(3).await;
            stay.capture().await;
        }
        if released {
            stay.replicas.release(stay.place).await;
        }
        fs::remove_dir_all(stay.spool()).unwrap();
        stay.files.clear();
        assert_eq!(stay.capture().await.len(), 1);
        assert_eq!(stay.stored_notes().await, app.notes().await);
    }
}

#[tokio::test]
async fn a_database_is_taken_up_with_all_that_its_killed_writer_committed() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    app.write(20).await;
    let committed = app.notes().await;
    app.run("PRAGMA cache_size = 2").await;
    app.run("BEGIN").await;
    app.write(20).await;
    app.kill().await;
    assert_eq!(fs::metadata(stay.database()).unwrap().len(), 4096);

    assert_eq!(stay.capture().await.len(), 1);
    assert_eq!(stay.stored_notes().await, committed);
}

#[tokio::test]
async fn a_commit_that_its_killed_writer_had_not_made_known_is_in_no_file() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    stay.capture().await;
    // A writer's last step is to count its frames in the index's header.
    let mut options = fs::File::options();
    let index = options.read(true).write(true);
    let (index, mut header) = (index.open(stay.beside_database("-shm")).unwrap(), [0; 96]);
    index.read_exact_at(&mut header, 0).unwrap();
    app.write(1).await;
    app.kill().await;
    index.write_all_at(&header, 0).unwrap();
    assert_eq!(stay.capture().await, []);

    let mut app = App::on(&stay.database());
    app.write(2).await;
    stay.capture().await;
    assert_eq!(app.notes().await[0], 2);
    assert_eq!(stay.stored_notes().await, app.notes().await);
}

#[tokio::test]
async fn a_database_that_its_app_has_replaced_is_followed() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    app.write(9).await;
    stay.capture().await;
    app.end().await;
    fs::remove_dir_all(stay.database().parent().unwrap()).unwrap();
    let mut app = stay.app().await;
    app.write(2).await;
    stay.capture().await;
    assert_eq!(stay.stored_notes().await, app.notes().await);
}

#[tokio::test]
async fn pages_of_each_size_are_captured() {
    for size in [512, 65536] {
        let mut stay = Stay::new();
        let mut app = App::on(&stay.database());
        app.run(&format!("PRAGMA page_size = {size}")).await;
        app.run("PRAGMA journal_mode = WAL").await;
        assert_eq!(stay.capture().await.len(), 1);
        app.run("CREATE TABLE notes (id INTEGER PRIMARY KEY, body)")
            .await;
        app.write(3).await;
        stay.capture().await;
        assert_eq!(stay.stored_notes().await, app.notes().await);
    }
}

#[tokio::test]
async fn a_missing_or_empty_database_gives_no_file_and_is_not_made() {
    let mut stay = Stay::new();
    assert_eq!(stay.capture().await, []);
    assert!(!stay.database().parent().unwrap().exists());
    let full = stay.replicas.full(stay.place, DATABASE).await;
    assert_eq!(full, unfit("there is no database yet"));
    fs::create_dir_all(stay.database().parent().unwrap()).unwrap();
    fs::write(stay.database(), "").unwrap();
    assert_eq!(stay.capture().await, []);
    assert_eq!(fs::read(stay.database()).unwrap(), b"");

    let _app = stay.app().await;
    assert_eq!(stay.capture().await.len(), 1);
}

#[tokio::test]
async fn what_is_no_database_in_wal_mode_is_refused_and_left_as_it_is() {
    let stay = Stay::new();
    let mut app = App::on(&stay.database());
    app.run("CREATE TABLE notes (body)").await;
    app.end().await;
    for (content, say) in [
        (fs::read(stay.database()).unwrap(), "not in WAL mode"),
        (b"a private text ".repeat(500), "no SQLite file"),
        (b"SQLite format 3\0".to_vec(), "no SQLite file"),
    ] {
        fs::write(stay.database(), &content).unwrap();
        let say = format!("the database is {say}");
        assert_eq!(stay.capture_after(0).await, unfit(&say));
        assert!(fs::read(stay.database()).unwrap() == content);
        let folder = fs::read_dir(stay.database().parent().unwrap()).unwrap();
        assert_eq!(folder.count(), 1);
    }
    fs::remove_file(stay.database()).unwrap();
    fs::create_dir(stay.database()).unwrap();
    let say = "the database is no regular file";
    assert_eq!(stay.capture_after(0).await, unfit(say));
    for path in ["", ".", "../notes.db", "/notes.db"] {
        let say = "the database is not a path below the app's folder";
        assert_eq!(stay.replicas.capture(stay.place, path, 0).await, unfit(say));
    }
}
