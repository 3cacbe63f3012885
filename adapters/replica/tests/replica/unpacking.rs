//! Files that are damaged or out of order make no database.

use std::fs;
use std::os::unix::fs::FileExt;

use bronzeward_apps::ports::Fault;
use bronzeward_hosting::ports::{Replicas, Verify};

use crate::stay::{ALL, App, Stay, contents, unfit};

/// Nothing in it repeats, so it stands in a compressed page as it is.
const TEXT: &str = "Qw3rTy7uIo9pAs1dFg5hJk";

/// Three files of level 0, of which the last holds `TEXT`.
async fn written() -> Stay {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    for _ in 0..2 {
        app.write(2).await;
        stay.capture().await;
    }
    app.run(&format!(
        "INSERT INTO notes VALUES (99, CAST('{TEXT}' AS BLOB))"
    ))
    .await;
    stay.capture().await;
    stay
}

fn flipped(files: &[Vec<u8>], file: usize, byte: usize) -> Vec<Vec<u8>> {
    let mut files = files.to_vec();
    files[file][byte] ^= 1;
    files
}

async fn refused(stay: &Stay, files: &[Vec<u8>]) -> String {
    let Err(Fault::Unfit(say)) = stay.unpack(files, ALL).await else {
        panic!("not refused");
    };
    assert!(!stay.database().exists());
    assert_eq!(stay.spooled(), [""; 0]);
    say
}

// covers: MOV-RES-2 (a flipped bit in a full, merged or change file refuses the unpacking that a start needs, and leaves no database; unverified, it becomes the app's data)
#[tokio::test]
async fn a_flipped_bit_in_any_file_leaves_no_database() {
    let mut source = Stay::new();
    let mut app = source.app().await;
    let mut plan = vec![source.full().await];
    for text in ["a", "b", TEXT] {
        app.run(&format!(
            "INSERT INTO notes (body) VALUES (CAST('{text}' AS BLOB))"
        ))
        .await;
        source.capture().await;
    }
    plan.push(source.merge(1, &source.files[1..3]).await);
    plan.push(source.files[3].clone());
    let (files, target) = (contents(&plan), source.beside());

    for (file, content) in files.iter().enumerate() {
        // The header's size of the database and its time, a page's number, its content, the
        // index, the checksum.
        let end = content.len();
        for byte in [12, 39, 103, 119, end - 26, end - 1] {
            let say = refused(&target, &flipped(&files, file, byte)).await;
            assert_eq!(say, format!("file {} of 3 is damaged", file + 1));
        }
    }
    let mut windows = files[2].windows(TEXT.len());
    let text = windows.position(|bytes| bytes == TEXT.as_bytes()).unwrap();
    let damaged = flipped(&files, 2, text);
    assert_eq!(refused(&target, &damaged).await, "file 3 of 3 is damaged");

    // Without `FileVerified`.
    let unverified = Verify {
        files: false,
        ..ALL
    };
    target.unpack(&damaged, unverified).await.unwrap();
    let mut app = App::on(&target.database());
    let read = app.run("SELECT CAST(body AS TEXT) FROM notes WHERE id = 3");
    assert_eq!(read.await[0][0], TEXT.replace('Q', "P"));
}

#[tokio::test]
async fn a_bit_that_flipped_before_packing_is_found_by_the_integrity_check() {
    let mut source = Stay::new();
    let mut app = source.app().await;
    app.run("CREATE INDEX bodies ON notes (body)").await;
    app.run(&format!("INSERT INTO notes (body) VALUES ('{TEXT}')"))
        .await;
    app.end().await;
    let content = fs::read(source.database()).unwrap();
    let mut windows = content.windows(TEXT.len());
    let text = windows.position(|bytes| bytes == TEXT.as_bytes()).unwrap();
    let database = fs::File::options().write(true).open(source.database());
    database.unwrap().write_all_at(b"P", text as u64).unwrap();
    let (files, target) = (contents(&source.capture().await), source.beside());

    let say = refused(&target, &files).await;
    assert_eq!(say, "the database fails SQLite's integrity check");

    // Without `DatabaseChecked`.
    let unchecked = Verify {
        database: false,
        ..ALL
    };
    target.unpack(&files, unchecked).await.unwrap();
    let mut app = App::on(&target.database());
    let read = app.run("SELECT body FROM notes NOT INDEXED").await;
    assert_eq!(read[0][0], TEXT.replace('Q', "P"));
}

#[tokio::test]
async fn files_that_end_early_or_do_not_follow_each_other_are_refused() {
    let source = written().await;
    let (files, target) = (contents(&source.files), source.beside());
    for (order, say) in [
        (&[1, 2][..], "file 1 of 2 does not have every page"),
        (&[0, 2], "file 2 of 2 does not follow the one before it"),
        (
            &[0, 1, 2, 1],
            "file 4 of 4 does not follow the one before it",
        ),
    ] {
        let files: Vec<_> = order.iter().map(|n| files[*n].clone()).collect();
        assert_eq!(refused(&target, &files).await, say);
    }
    let end = files[1].len();
    for length in [0, 50, 100, 106, end / 2, end - 40, end - 8] {
        let cut = [files[0].clone(), files[1][..length].to_vec()];
        assert_eq!(refused(&target, &cut).await, "file 2 of 2 is damaged");
    }
}

#[tokio::test]
async fn files_that_are_damaged_or_have_a_gap_are_not_merged() {
    let stay = written().await;
    let (before, whole) = (stay.spooled().len(), contents(&stay.files));
    let expected = unfit("the files to merge are damaged, or do not follow each other");
    let merge = async |files| stay.replicas.merge(stay.place, 1, files).await;
    let gap = [stay.files[0].clone(), stay.files[2].clone()];
    assert_eq!(merge(&gap).await, expected);
    for byte in [0, 39, whole[1].len() / 2] {
        fs::write(&stay.files[1].file.0, &flipped(&whole, 1, byte)[1]).unwrap();
        assert_eq!(merge(&stay.files).await, expected);
    }
    assert_eq!(stay.spooled().len(), before);
}

#[tokio::test]
async fn nothing_of_an_earlier_database_or_its_log_is_left_in_an_unpacked_one() {
    let source = written().await;
    let mut target = source.beside();
    let mut earlier = target.app().await;
    earlier.write(30).await;
    target.capture().await;
    earlier.kill().await;

    target.unpack(&contents(&source.files), ALL).await.unwrap();
    assert_eq!(target.worker(), None);
    assert_eq!(target.notes().await, source.notes().await);
}
