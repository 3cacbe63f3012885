//! An agent of one stay that tests can kill, or run as another user; also their namespaces' maker.
//!
//! It reads a line of JSON with what to launch, and then the lines `see`, `stop` and `stop whole`.
//! Each is answered on its standard error with what the machine shows.

use std::io::{self, Write};
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::time::Duration;

use bronzeward_host::{DataFolder, Host, Key, Launcher, OWN_EXECUTABLE};
use bronzeward_hosting::ports::{Answer, AppFolder, Launch, Place, Programs};
use bronzeward_words::apps::AppSettings;
use bronzeward_words::id::{AppId, StayId};

fn main() {
    bronzeward_host::enter();
    tokio::runtime::Runtime::new().unwrap().block_on(run());
}

async fn run() {
    let mut lines = io::stdin().lines().map(Result::unwrap);
    let (data, app, stay, settings, tied): (PathBuf, AppId, StayId, AppSettings, bool) =
        serde_json::from_str(&lines.next().unwrap()).unwrap();
    let key = Key::parse(Key::generate().as_bytes()).unwrap();
    let folder = DataFolder::open(&data, "boot".into(), key, 1 << 20).unwrap();
    let host = Host {
        name: "dub-1".into(),
        region: "ie".into(),
        address: Ipv4Addr::LOCALHOST.into(),
        executable: OWN_EXECUTABLE.into(),
    };
    let (programs, place) = (Launcher::new(&folder, host), Place { app, stay });
    folder.lock(app).await.unwrap();
    folder.prepare(place).await.unwrap();
    let launch = Launch {
        settings: &settings,
        trial: false,
        tied,
    };
    programs.launch(place, launch).await.unwrap();
    let mut launches = 1;
    while programs.ask(place, &settings.ready_path).await != Answer::Own {
        // Another may have taken the port before the program.
        if !programs.runs(place).await {
            launches += 1;
            assert!(launches <= 2, "the program ends before it answers");
            programs.launch(place, launch).await.unwrap();
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    for line in lines {
        if let Some(how) = line.strip_prefix("stop") {
            programs
                .stop(place, Duration::from_secs(5), how == " whole")
                .await;
        }
        let seen = programs.see(place, Some(&settings.database)).await.unwrap();
        let seen = serde_json::json!([seen.locked, seen.processes, seen.holders]);
        io::stderr()
            .write_all(format!("{seen}\n").as_bytes())
            .unwrap();
    }
}
