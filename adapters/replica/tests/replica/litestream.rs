//! Our files and those of the program `litestream` are of one format.

use std::fs;
use std::path::{Path, PathBuf};

use bronzeward_custody::{Piece, Plan, Span};
use bronzeward_harness::{Without, tool};
use bronzeward_hosting::ports::Replicas;
use serde_json::json;
use tokio::process::Command;

use crate::stay::{ALL, App, DATABASE, Stay};

/// The program with a database and a folder of files, both below `home`.
struct Litestream {
    home: PathBuf,
}

impl Litestream {
    fn database(&self) -> PathBuf {
        self.home.join("litestream.db")
    }

    /// In a folder, unlike in a bucket, it writes a level without its leading zeros.
    fn level(&self, level: u8) -> PathBuf {
        self.home.join(format!("files/ltx/{level}"))
    }

    async fn run(&self, command: &str, arguments: &[&str]) {
        let replica = json!({"path": self.home.join("files")});
        let databases = json!([{"path": self.database(), "replica": replica}]);
        let settings = json!({"socket": {"enabled": false}, "dbs": databases});
        let file = self.home.join("litestream.yml");
        fs::write(&file, settings.to_string()).unwrap();
        let mut program = Command::new(tool::dev_dir().join("litestream/bin/litestream"));
        program.env_clear().args([command, "-config"]).arg(file);
        let ended = program.args(arguments).output().await;
        let ended = ended.expect("`./dev test` installs litestream");
        assert!(ended.status.success(), "{ended:?}");
    }

    fn path(&self, span: Span) -> PathBuf {
        let key = Piece::Database(span).to_string();
        (self.level(span.level)).join(Path::new(&key).file_name().unwrap())
    }

    fn pieces(&self) -> Vec<Piece> {
        let of_level = |level| {
            let files = fs::read_dir(self.level(level)).into_iter().flatten();
            files.map(move |file| {
                let name = file.unwrap().file_name().into_string().unwrap();
                Piece::parse(&format!("{level:04}/{name}")).unwrap()
            })
        };
        (0..=Span::FULL).flat_map(of_level).collect()
    }
}

// covers: MOV-RES-3 (the program litestream restores our full, merged and change files, and we restore its full and change files)
#[tokio::test]
async fn litestream_restores_our_files_and_we_restore_its() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    let mut stored = Vec::new();
    for round in 0..6 {
        app.write(5).await;
        stay.capture().await;
        if round == 1 {
            stored.push(stay.full().await);
        }
    }
    stored.push(stay.merge(1, &stay.files[2..5]).await);
    // With the file that a tenure begins with where it continues a lineage.
    let resumed = stay.replicas.resume(stay.place, DATABASE, 6, None);
    assert!(resumed.await.unwrap());
    app.write(5).await;
    stay.capture().await;
    stored.extend_from_slice(&stay.files[5..]);
    let theirs = Litestream { home: stay.path() };
    for file in stored {
        fs::create_dir_all(theirs.level(file.span.level)).unwrap();
        fs::copy(&file.file.0, theirs.path(file.span)).unwrap();
    }
    let database = theirs.database();
    theirs.run("restore", &[database.to_str().unwrap()]).await;
    assert_eq!(App::on(&database).notes().await, app.notes().await);

    let target = stay.beside();
    let theirs = Litestream {
        home: target.path(),
    };
    let mut app = App::new(&theirs.database()).await;
    for arguments in [&["-once", "-force-snapshot"][..], &["-once"], &["-once"]] {
        app.write(5).await;
        theirs.run("replicate", arguments).await;
    }
    let plan = Plan::of(&Without::nothing(), &theirs.pieces(), None).unwrap();
    assert!(plan.files[0].level == Span::FULL && plan.files.len() > 2);
    let read = |span: &Span| fs::read(theirs.path(*span)).unwrap();
    let files: Vec<_> = plan.files.iter().map(read).collect();
    target.unpack(&files, ALL).await.unwrap();
    assert_eq!(target.notes().await, app.notes().await);
}
