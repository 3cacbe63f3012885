//! Files that follow those of an earlier worker.

use std::fs;
use std::os::unix::fs::FileExt;

use bronzeward_hosting::ports::Replicas;
use rustix::process::Signal;

use crate::stay::{ALL, App, DATABASE, Stay, contents};

/// Far less than the hundred rows with which each test begins.
const SMALL: u64 = 50_000;

/// A stay as its tenure left it.
struct Closed {
    stay: Stay,
    files: Vec<Vec<u8>>,
    mark: String,
}

impl Closed {
    async fn after(last: impl AsyncFnOnce(&mut App, &Stay)) -> Closed {
        let mut stay = Stay::new();
        let mut app = stay.app().await;
        app.write(100).await;
        stay.capture().await;
        last(&mut app, &stay).await;
        app.kill().await;
        stay.capture().await;
        let mark = stay.replicas.mark(stay.place).await.unwrap();
        stay.replicas.release(stay.place).await;
        let files = contents(&stay.files);
        fs::remove_dir_all(stay.spool().join("packed")).unwrap();
        Closed { stay, files, mark }
    }

    /// Writes a row there, sees that all files give its database, and says how large the new are.
    async fn goes_on_in(&self, stay: &Stay, mark: Option<&str>, worker_dies: bool) -> u64 {
        let position = self.files.len() as u64;
        let resumed = stay.replicas.resume(stay.place, DATABASE, position, mark);
        resumed.await.unwrap();
        if worker_dies {
            stay.signal_worker(Signal::KILL);
        }
        let mut app = App::on(&stay.database());
        app.write(1).await;
        let new = stay.capture_after(position).await.unwrap();
        assert_eq!(new[0].span.min, position + 1);
        for added in [contents(&new), contents(&[stay.merge(1, &new).await])] {
            let (other, all) = (stay.beside(), [self.files.clone(), added]);
            other.unpack(&all.concat(), ALL).await.unwrap();
            assert_eq!(other.notes().await, app.notes().await);
        }
        new.iter().map(|file| file.bytes).sum()
    }

    async fn goes_on(&self) -> u64 {
        self.goes_on_in(&self.stay, Some(&self.mark), false).await
    }
}

#[tokio::test]
async fn a_database_that_is_as_it_was_left_or_unpacked_goes_on_with_its_changes_alone() {
    let closed = Closed::after(async |app, _| app.write(1).await).await;
    let elsewhere = closed.stay.beside();
    elsewhere.unpack(&closed.files, ALL).await.unwrap();
    assert!(closed.goes_on_in(&elsewhere, None, false).await < SMALL);
    assert!(closed.goes_on().await < SMALL);

    let emptied = async |app: &mut App, _: &Stay| {
        app.run("PRAGMA busy_timeout = 0").await;
        app.run("PRAGMA wal_checkpoint(TRUNCATE)").await;
    };
    assert!(Closed::after(emptied).await.goes_on().await < SMALL);
}

#[tokio::test]
async fn what_somebody_wrote_between_two_tenures_is_stored_with_every_page() {
    for ends_well in [true, false] {
        let closed = Closed::after(async |_, _| ()).await;
        let mut tool = App::on(&closed.stay.database());
        tool.run("UPDATE notes SET body = x'00' WHERE id = 7").await;
        match ends_well {
            true => tool.end().await,
            false => tool.kill().await,
        }
        assert!(closed.goes_on().await > SMALL);
    }
}

#[tokio::test]
async fn a_commit_that_counts_only_when_the_log_is_read_anew_is_stored() {
    // Its writer was killed between the log and the log's index.
    let half_done = async |app: &mut App, stay: &Stay| {
        let mut options = fs::File::options();
        let index = options.read(true).write(true);
        let index = index.open(stay.beside_database("-shm")).unwrap();
        let mut header = [0; 96];
        index.read_exact_at(&mut header, 0).unwrap();
        app.run("UPDATE notes SET body = x'00' WHERE id = 7").await;
        index.write_all_at(&header, 0).unwrap();
    };
    assert!(Closed::after(half_done).await.goes_on().await > SMALL);
}

#[tokio::test]
async fn a_worker_that_dies_after_it_resumed_is_followed_by_a_file_with_every_page() {
    let closed = Closed::after(async |_, _| ()).await;
    let new = closed.goes_on_in(&closed.stay, Some(&closed.mark), true);
    assert!(new.await > SMALL);
}
