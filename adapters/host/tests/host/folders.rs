//! Locks, records, what is kept aside, and what is left alone.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::Tag;
use bronzeward_host::{DataFolder, NotOpened};
use bronzeward_hosting::ports::AppFolder;

use crate::bench::{self, Bench, DATABASE, place, unfit};

const DAY: Duration = Duration::from_secs(86_400);

fn below_app(bench: &Bench, path: &str) -> PathBuf {
    bench
        .folder
        .path()
        .join(format!("apps/{}/{path}", bench.place.app))
}

fn date_back(path: &Path, by: Duration) {
    File::open(path)
        .unwrap()
        .set_modified(SystemTime::now() - by)
        .unwrap();
}

// covers-part: MOV-AGT-1 (a data folder that one agent has is refused to another)
#[tokio::test]
async fn one_agent_has_a_folder_at_a_time_and_the_next_finds_its_records() {
    let Bench {
        folder,
        place: here,
        dir,
        programs,
    } = Bench::new().await;
    let second = DataFolder::open(folder.path(), "a boot".into(), bench::key(), 1);
    assert_eq!(second.err(), Some(NotOpened::Taken));

    let (other, tag) = (place(3, 4), |tenure| Tag {
        tenure,
        boot: folder.boot().into(),
    });
    for (app, revision) in [
        (here.app, 7),
        (here.app, 12),
        (here.app, 9),
        (other.app, 30),
    ] {
        folder.remember(app, revision).await.unwrap();
    }
    folder.set_tag(here, Some(&tag(5))).await.unwrap();
    folder.set_tag(here, Some(&tag(6))).await.unwrap();
    let last = tag(6);
    drop((folder, programs));

    let Bench {
        folder, dir: _dir, ..
    } = Bench::open(dir).await;
    folder.prepare(here).await.unwrap();
    assert_eq!(folder.tag(here).await, Ok(Some(last)));
    assert_eq!(folder.tag(other).await, Ok(None));
    folder.set_tag(here, None).await.unwrap();
    assert_eq!(folder.tag(here).await, Ok(None));
    folder.put_aside(here).await.unwrap();
    for (app, revision) in [(here.app, 12), (other.app, 30), (place(5, 6).app, 0)] {
        assert_eq!(folder.revision(app).await, Ok(revision));
    }
    let space = folder.space().await.unwrap();
    assert!(0 < space.free && space.free < space.total);
}

#[tokio::test]
async fn an_apps_lock_keeps_others_out_and_is_not_waited_for() {
    let bench = Bench::new().await;
    let (app, other) = (
        bench.place.app,
        File::open(below_app(&bench, "lock")).unwrap(),
    );
    bench.folder.lock(app).await.unwrap();
    assert!(other.try_lock().is_err());
    bench.folder.unlock(app);
    other.try_lock().unwrap();
    assert!(matches!(bench.folder.lock(app).await, Err(Fault::Away(_))));
    other.unlock().unwrap();
    bench.folder.lock(app).await.unwrap();
    fs::remove_file(below_app(&bench, "lock")).unwrap();
    assert!(!bench.see().await.locked);
}

#[tokio::test]
async fn preparing_empties_the_spool_and_keeps_the_programs_folder() {
    let bench = Bench::new().await;
    let (folder, place) = (&bench.folder, bench.place);
    assert_eq!(folder.has_database(place, DATABASE).await, Ok(false));
    bench.write(DATABASE, "");
    assert_eq!(folder.has_database(place, DATABASE).await, Ok(false));
    bench.write(DATABASE, "pages");
    let [one, two] = ["one", "two"].map(|name| folder.spooled(place, name));
    for file in [&one, &two] {
        fs::write(&file.0, "").unwrap();
    }
    folder.discard(&one).await;
    assert!(!Path::new(&one.0).exists() && Path::new(&two.0).exists());
    folder
        .discard(&LocalFile(bench.at(DATABASE).to_str().unwrap().into()))
        .await;

    folder.prepare(place).await.unwrap();
    assert!(!Path::new(&two.0).exists());
    assert_eq!(folder.has_database(place, DATABASE).await, Ok(true));
}

// covers-part: MOV-BAD-1 (another program's files below an app's folder are left alone and named)
#[tokio::test]
async fn what_no_agent_made_refuses_the_start_by_its_path_and_is_left_alone() {
    let bench = Bench::new().await;
    let stay = bench.place.stay;
    for name in [
        "backup.sql",
        "aside",
        &format!("{stay}/todo.txt"),
        &format!("{stay}/spare"),
    ] {
        let path = below_app(&bench, name);
        fs::write(&path, "somebody's").unwrap();
        unfit(
            bench.folder.prepare(bench.place).await,
            path.to_str().unwrap(),
        );
        assert_eq!(fs::read(&path).unwrap(), b"somebody's");
        bench.folder.prepare(place(3, 4)).await.unwrap();
        fs::remove_file(path).unwrap();
    }

    let (spool, elsewhere) = (bench.at("../spool"), bench.dir.path().join("elsewhere"));
    fs::create_dir_all(elsewhere.join("kept")).unwrap();
    fs::remove_dir(&spool).unwrap();
    std::os::unix::fs::symlink(&elsewhere, &spool).unwrap();
    unfit(
        bench.folder.prepare(bench.place).await,
        "/spool was made by no agent",
    );
    std::os::unix::fs::symlink(&elsewhere, bench.at("link")).unwrap();
    bench.folder.empty(bench.place, None).await.unwrap();
    assert!(elsewhere.join("kept").exists());
}

#[tokio::test]
async fn a_replaced_folder_is_kept_under_its_tenure_and_a_second_try_does_not_replace_that() {
    let bench = Bench::new().await;
    for (content, aside) in [
        ("of 7", Some(7)),
        ("half a copy", Some(7)),
        ("unwanted", None),
    ] {
        bench.write(DATABASE, content);
        bench.folder.empty(bench.place, aside).await.unwrap();
        assert_eq!(fs::read_dir(bench.at("")).unwrap().count(), 0);
    }
    assert_eq!(
        fs::read(below_app(&bench, "aside/7").join(DATABASE)).unwrap(),
        b"of 7"
    );
    assert_eq!(fs::read_dir(below_app(&bench, "aside")).unwrap().count(), 1);
}

#[tokio::test]
async fn stays_are_put_aside_and_forgotten_by_the_time_since_then() {
    let bench = Bench::new().await;
    let (folder, later, other) = (&bench.folder, place(1, 5), place(3, 4));
    bench.write("file", "kept");
    for place in [later, other] {
        folder.prepare(place).await.unwrap();
    }
    fs::create_dir(folder.path().join("apps/lost+found")).unwrap();
    date_back(&bench.at(".."), 30 * DAY);
    for _ in 0..2 {
        folder.put_aside(bench.place).await.unwrap();
    }
    assert_eq!(folder.apps().await, Ok(vec![later.app, other.app]));
    folder.prepare(bench.place).await.unwrap();
    folder.put_all_aside().await.unwrap();
    assert_eq!(folder.apps().await, Ok(Vec::new()));

    let [kept, old, foreign] = [bench.place.stay.as_str(), later.stay.as_str(), "somebody's"]
        .map(|name| below_app(&bench, "aside").join(name));
    fs::create_dir(&foreign).unwrap();
    date_back(&old, 8 * DAY);
    date_back(&foreign, 8 * DAY);
    folder.forget_aside(7 * DAY).await.unwrap();
    assert_eq!(fs::read(kept.join("folder/file")).unwrap(), b"kept");
    assert!(!old.exists());
    folder.forget_aside(Duration::ZERO).await.unwrap();
    assert_eq!(fs::read_dir(below_app(&bench, "aside")).unwrap().count(), 1);
    assert!(foreign.exists());
}
