//! What a program is launched with, what is not launched, and whose answer counts.

use std::fs::{self, Permissions};
use std::net::Ipv4Addr;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::time::{Duration, SystemTime};

use bronzeward_apps::ports::Fault;
use bronzeward_host::Key;
use bronzeward_hosting::ports::{Answer, AppFolder, Launch, Programs};
use bronzeward_words::apps::EncryptedVariables;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use crate::bench::{self, Bench, Client, DATABASE, NOTHING, unfit, until};

const PLANTED: &str = "planted-7f3a91";

fn secrets(key: &Key, plain: &str) -> EncryptedVariables {
    EncryptedVariables {
        recipient: key.recipient().into(),
        file: key.encrypt(plain.as_bytes()).unwrap(),
    }
}

fn holds_planted(path: &Path) -> bool {
    match fs::read_dir(path) {
        Ok(entries) => entries.flatten().any(|entry| holds_planted(&entry.path())),
        Err(_) => String::from_utf8_lossy(&fs::read(path).unwrap_or_default()).contains(PLANTED),
    }
}

// covers: MOV-AGT-3 (a program's environment is its settings' variables and secrets and the five of the agent, and nothing else)
#[tokio::test]
async fn a_program_gets_its_variables_its_secrets_and_five_more_and_nothing_of_the_agents() {
    let bench = Bench::new().await;
    let mut settings = bench.notes("");
    settings.program.arguments = vec!["--http=:$(PORT),$(PORT)".into(), "$(HOME) a".into()];
    settings
        .environment
        .insert("GREETING".into(), "grüß\n= dich".into());
    settings.secrets = Some(secrets(
        &bench::key(),
        &json!({"TOKEN": PLANTED}).to_string(),
    ));
    for (trial, told) in [(true, "1"), (false, "0")] {
        let launch = Launch {
            settings: &settings,
            trial,
            tied: true,
        };
        bench.programs.launch(bench.place, launch).await.unwrap();
        bench.answers().await;
        let port = bench.port();
        let expected = json!({
            "NOTES_DATABASE": DATABASE,
            "NOTES_FAULTS": "",
            "NOTES_JOURNAL": bench.dir.path().join("journal"),
            "GREETING": "grüß\n= dich",
            "TOKEN": PLANTED,
            "PORT": port.to_string(),
            "BW_APP": bench.place.app,
            "BW_HOST": "lon-1",
            "BW_REGION": "uk",
            "BW_TRIAL": told,
        });
        assert_eq!(bench::json(port, "/environment").await, expected);
        let arguments = json!([format!("--http=:{port},{port}"), "$(HOME) a"]);
        assert_eq!(bench::json(port, "/arguments").await, arguments);
    }

    let mut processes = fs::read_dir("/proc").unwrap().flatten();
    assert!(!processes.any(|process| holds_planted(&process.path().join("cmdline"))));
    assert!(!holds_planted(bench.dir.path()));
    bench.write("a/file", PLANTED);
    assert!(holds_planted(bench.dir.path()));
}

#[tokio::test]
async fn secrets_that_cannot_be_given_refuse_the_launch_without_being_quoted() {
    let (bench, key) = (Bench::new().await, bench::key());
    let good = format!(r#"{{"TOKEN":"{PLANTED}"}}"#);
    let refused = [
        (secrets(&bench::other_key(), &good), "does not open"),
        (
            secrets(&key, &format!("TOKEN={PLANTED}")),
            "one JSON object",
        ),
        (
            secrets(&key, &format!(r#"{{"TOKEN":["{PLANTED}"]}}"#)),
            "one JSON object",
        ),
        (
            secrets(&key, &format!(r#"{{"PORT":"{PLANTED}"}}"#)),
            "each secret must be named",
        ),
        (
            secrets(&key, &format!(r#"{{"{PLANTED}":""}}"#)),
            "each secret must be named",
        ),
    ];
    for (secrets, words) in refused {
        assert_eq!(
            bench.programs.opens(&secrets.file),
            words != "does not open"
        );
        let say = unfit(bench.programs.can_set(&secrets), words);
        assert!(!say.contains(PLANTED));
        let mut settings = bench.notes("");
        settings.secrets = Some(secrets);
        assert_eq!(bench.launch(&settings).await, Err(Fault::Unfit(say)));
    }
    assert_eq!(bench.see().await, NOTHING);
    assert!(!bench.programs.opens("no base64"));
    assert_eq!(bench.programs.can_set(&secrets(&key, &good)), Ok(()));
}

#[tokio::test]
async fn a_file_that_is_missing_changed_or_not_to_be_run_is_not_launched() {
    let bench = Bench::new().await;
    let (path, mut settings) = (bench.dir.path().join("program"), bench.notes(""));
    fs::write(&path, "#!/no/such/shell\n# one").unwrap();
    settings.program = bench::program(&path);
    unfit(
        bench.launch(&settings).await,
        "cannot be run by the agent's user",
    );

    fs::set_permissions(&path, Permissions::from_mode(0o755)).unwrap();
    let changed = SystemTime::now();
    unfit(bench.launch(&settings).await, "the program cannot be run");
    assert!(!bench.programs.runs(bench.place).await);

    // Only the digest of a file that has been at rest is remembered.
    until("it is at rest", async || {
        changed.elapsed().unwrap() > Duration::from_secs(2)
    })
    .await;
    assert_eq!(bench.programs.installed(&settings.program).await, Ok(()));
    let modified = fs::metadata(&path).unwrap().modified().unwrap();
    fs::write(&path, "#!/no/such/shell\n# two").unwrap();
    fs::File::open(&path)
        .unwrap()
        .set_modified(modified)
        .unwrap();
    unfit(bench.launch(&settings).await, "another digest");

    fs::remove_file(&path).unwrap();
    unfit(bench.launch(&settings).await, "is not installed");
}

#[tokio::test]
async fn nothing_runs_without_the_apps_lock_or_before_its_launch_is_recorded() {
    let bench = Bench::new().await;
    bench.folder.unlock(bench.place.app);
    assert!(matches!(
        bench.launch(&bench.notes("")).await,
        Err(Fault::Away(_))
    ));

    bench.folder.lock(bench.place.app).await.unwrap();
    fs::create_dir(bench.at("../launch.new")).unwrap();
    let fault = bench.launch(&bench.notes("")).await.unwrap_err();
    assert!(
        fault.to_string().contains("launch.json cannot be written"),
        "{fault}"
    );

    fs::remove_dir(bench.at("../launch.new")).unwrap();
    bench.serve("").await;
    assert_eq!(bench.journal("launched").len(), 1);
}

#[tokio::test]
async fn the_answer_of_another_process_at_the_programs_port_is_foreign() {
    let bench = Bench::new().await;
    bench.launch(&bench.notes("never-answers")).await.unwrap();
    until("it runs", async || !bench.journal("launched").is_empty()).await;
    assert_eq!(
        bench.programs.ask(bench.place, "/ready").await,
        Answer::None
    );

    let other = tokio::net::TcpListener::bind((Ipv4Addr::LOCALHOST, bench.port())).await;
    let other = other.unwrap();
    for (status, is) in [
        (200, Answer::Foreign),
        (399, Answer::Foreign),
        (400, Answer::None),
    ] {
        let answer = async {
            let (mut stream, _) = other.accept().await.unwrap();
            assert!(stream.read(&mut [0; 1024]).await.unwrap() > 0);
            let head = format!("HTTP/1.1 {status} So\r\nContent-Length: 0\r\n\r\n");
            stream.write_all(head.as_bytes()).await.unwrap();
        };
        assert_eq!(
            tokio::join!(bench.programs.ask(bench.place, "/ready"), answer).0,
            is
        );
    }
}

#[tokio::test]
async fn a_program_that_dies_after_its_answer_has_answered_and_no_longer_runs() {
    let bench = Bench::new().await;
    bench.serve("dies-after-answer").await;
    until("it has ended", async || {
        !bench.programs.runs(bench.place).await
    })
    .await;
    assert_eq!(
        bench.programs.ask(bench.place, "/ready").await,
        Answer::None
    );
    until("nothing is left", async || bench.see().await == NOTHING).await;

    bench
        .launch(&bench.notes("descendant,exits"))
        .await
        .unwrap();
    until("it has ended", async || {
        !bench.programs.runs(bench.place).await
    })
    .await;
    assert_eq!(bench.see().await.processes, 2);
}

#[tokio::test]
async fn a_call_counts_where_the_program_answers_it_with_success() {
    let bench = Bench::new().await;
    assert!(!bench.programs.call(bench.place, "/rings/tea").await);
    bench.serve("").await;
    let mut client = Client::to(bench.port()).await;
    assert_eq!(client.ask("PUT /alarms/tea?due=5", "").await.status, 201);
    assert_eq!(bench::json(bench.port(), "/alarms").await, json!(["tea"]));

    assert!(bench.programs.call(bench.place, "/rings/tea").await);
    assert!(!bench.programs.call(bench.place, "/no/such/path").await);
    let rings = json!([{"name": "tea", "host": "lon-1"}]);
    assert_eq!(bench::json(bench.port(), "/rings").await, rings);
    assert_eq!(bench::json(bench.port(), "/alarms").await, json!([]));
}

#[tokio::test]
async fn an_address_is_reached_where_somebody_listens() {
    let bench = Bench::new().await;
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
    let address = socket.local_addr().unwrap().to_string();
    assert!(!bench.programs.reaches(&address).await);
    let _listening = socket.listen(1).unwrap();
    assert!(bench.programs.reaches(&address).await);
}
