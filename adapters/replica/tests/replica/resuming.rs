//! Files that follow those of an earlier worker.

use std::fs;
use std::os::unix::fs::FileExt;
use std::path::Path;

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

    async fn resumes(&self) -> bool {
        let (stay, position) = (&self.stay, self.files.len() as u64);
        let resumed = (stay.replicas).resume(stay.place, DATABASE, position, Some(&self.mark));
        resumed.await.unwrap()
    }

    /// Writes a row there, sees that all files give its database, and says how large the new are.
    async fn goes_on_in(&self, stay: &Stay) -> u64 {
        let position = self.files.len() as u64;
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
}

#[tokio::test]
async fn a_database_that_is_as_it_was_left_or_unpacked_goes_on_with_its_changes_alone() {
    for last in [
        &["DELETE FROM notes WHERE id > 60", "VACUUM"],
        &["PRAGMA busy_timeout = 0", "PRAGMA wal_checkpoint(TRUNCATE)"],
    ] {
        let run = async |app: &mut App, _: &Stay| {
            for statement in last {
                app.run(statement).await;
            }
        };
        let closed = Closed::after(run).await;
        let (other, position) = (closed.stay.beside(), closed.files.len() as u64);
        other.unpack(&closed.files, ALL).await.unwrap();
        let unpacked = other.replicas.resume(other.place, DATABASE, position, None);
        assert!(unpacked.await.unwrap());
        assert_eq!(other.replicas.mark(other.place).await.unwrap(), closed.mark);
        assert!(closed.goes_on_in(&other).await < SMALL);

        // A look with a tool empties the log, and changes no page.
        let mut tool = App::on(&closed.stay.database());
        tool.notes().await;
        tool.end().await;
        assert!(closed.resumes().await);
        assert!(closed.goes_on_in(&closed.stay).await < SMALL);
    }
}

#[tokio::test]
async fn a_database_that_was_written_or_lost_its_log_between_two_tenures_is_not_resumed() {
    let closed = Closed::after(async |_, _| ()).await;
    let mut tool = App::on(&closed.stay.database());
    tool.run("UPDATE notes SET body = x'00' WHERE id = 7").await;
    tool.kill().await;
    assert!(!closed.resumes().await);
    assert_eq!(closed.stay.capture_after(0).await.unwrap()[0].span.min, 1);

    let closed = Closed::after(async |_, _| ()).await;
    fs::remove_file(closed.stay.beside_database("-wal")).unwrap();
    assert!(!closed.resumes().await);
}

#[tokio::test]
async fn a_database_with_a_write_that_its_files_lack_is_not_resumed() {
    // Its writer was killed between the log and the log's index: it counts at the next opening.
    let half_done = async |app: &mut App, stay: &Stay| {
        let index = opened(&stay.beside_database("-shm"));
        let mut header = [0; 96];
        index.read_exact_at(&mut header, 0).unwrap();
        app.run("UPDATE notes SET body = x'00' WHERE id = 7").await;
        index.write_all_at(&header, 0).unwrap();
    };
    assert!(!Closed::after(half_done).await.resumes().await);

    let past_the_log = async |app: &mut App, stay: &Stay| {
        app.run("PRAGMA wal_checkpoint(PASSIVE)").await;
        app.run("PRAGMA busy_timeout = 0").await;
        stay.capture_after(1).await.unwrap();
        assert_eq!(app.run("PRAGMA wal_checkpoint(TRUNCATE)").await[0][0], 0);
        let file = opened(&stay.database());
        file.write_all_at(b"from a backup", 51 * 4096 - 100)
            .unwrap();
    };
    assert!(!Closed::after(past_the_log).await.resumes().await);
}

#[tokio::test]
async fn a_worker_that_follows_a_dead_one_stores_every_page_and_gives_no_mark() {
    let closed = Closed::after(async |_, _| ()).await;
    let stay = &closed.stay;
    assert!(closed.resumes().await);
    stay.signal_worker(Signal::KILL);
    assert!(closed.goes_on_in(stay).await > SMALL);
    assert_eq!(stay.replicas.mark(stay.place).await.unwrap(), "");
}

fn opened(file: &Path) -> fs::File {
    let mut options = fs::File::options();
    options.read(true).write(true).open(file).unwrap()
}
