//! What a configuration may say, and how a mistake in it is named.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use bronzeward_postgres::session::TlsMode;

use super::value::Bytes;
use super::*;

const LEAST: &str = "
listen: 127.0.0.1:0
database: {dsn: 'postgres://bronzeward@localhost/bronzeward'}
auth:
  oidc: {issuer: 'https://idp.example', audience: bronzeward, groupsClaim: groups}
  roles: {viewer: [bw-viewers], recovery-admin: [bw-recovery]}
";

fn refused(text: &str) -> ConfigError {
    let config = parse(text).and_then(|config| config.check().map(|()| config));
    match config {
        Ok(_) => panic!("the configuration was accepted"),
        Err(error) => error,
    }
}

#[test]
fn the_least_configuration_has_the_documented_defaults() {
    let config = parse(LEAST).unwrap();
    config.check().unwrap();
    assert_eq!(
        config.auth.oidc.max_token_lifetime.0,
        Duration::from_secs(5_400)
    );
    assert_eq!(config.auth.roles.recovery_admin, ["bw-recovery"]);
    let defaults = PlanDefaults::default();
    assert_eq!(defaults.max_attempts, 3);
    assert_eq!(defaults.transport_deadline.0, Duration::from_secs(60));
}

#[test]
fn the_identity_provider_has_one_audience_or_several_and_each_of_its_settings() {
    let oidc = |members: &str| {
        let text = LEAST.replace("audience: bronzeward", members);
        parse(&text).map(|config| config.auth.oidc)
    };
    let least = oidc("audience: bronzeward").unwrap();
    assert_eq!(least.audience.0, ["bronzeward"]);
    assert!(!least.refuse_id_tokens && !least.system_authorities);
    let all = oidc(
        "audience: [a, 'api://a'], discoveryURL: 'https://b/c', refuseIDTokens: true, \
         caFile: ca.pem, systemAuthorities: true",
    );
    let all = all.unwrap();
    assert_eq!(all.audience.0, ["a", "api://a"]);
    assert_eq!(all.discovery_url.as_deref(), Some("https://b/c"));
    assert_eq!(all.ca_file.as_deref(), Some(Path::new("ca.pem")));
    assert!(all.refuse_id_tokens && all.system_authorities);
    for none in ["audience: []", "audience: ['']", "audience: {a: b}"] {
        let refused = oidc(none).unwrap_err();
        assert_eq!(refused.place, "auth.oidc.audience", "{none}");
    }
}

/// A provider whose token files are in one folder.
fn with_tokens(folder: &str) -> String {
    format!(
        "{LEAST}
renderer: {{worker: /bin/worker}}
ingestion: {{instance: a}}
provider:
  address: https://openbao.example
  keys: {{baseline: a, staging: b, digest: c, artifact: d}}
  ingestionTokenFile: {folder}/ingestion
  compilerTokenFile: {folder}/compiler
  executorTokenFile: {folder}/executor
  metadataTokenFile: {folder}/metadata
"
    )
}

#[test]
fn a_path_is_from_the_credentials_of_the_service_or_from_the_configurations_folder() {
    let resolved = |folder: &str, credentials: Option<&str>| -> Result<PathBuf, ConfigError> {
        let mut config = parse(&with_tokens(folder)).unwrap();
        let credentials = credentials.map(Into::into);
        paths::resolve(&mut config, Path::new("/etc/bronzeward"), credentials).first()?;
        Ok(config.provider.unwrap().executor_token_file.unwrap())
    };
    let run = Some("/run/credentials/bronzeward.service");
    for (folder, credentials, expected) in [
        ("tokens", run, "/etc/bronzeward/tokens/executor"),
        ("/tokens", run, "/tokens/executor"),
        (
            "${CREDENTIALS_DIRECTORY}",
            run,
            "/run/credentials/bronzeward.service/executor",
        ),
    ] {
        let path = resolved(folder, credentials).unwrap();
        assert_eq!(path, Path::new(expected));
    }
    let refused = resolved("${CREDENTIALS_DIRECTORY}", None).unwrap_err();
    assert_eq!(refused.place, "provider.ingestionTokenFile");
    assert!(refused.rule.contains("CREDENTIALS_DIRECTORY"));
}

#[test]
fn a_token_file_that_everybody_may_read_is_refused_unless_any_mode_is_asked_for() {
    let folder = tempfile::tempdir().unwrap();
    for name in ["ingestion", "compiler", "executor", "metadata"] {
        let file = folder.path().join(name);
        fs::write(&file, "s.planted").unwrap();
        fs::set_permissions(&file, Permissions::from_mode(0o440)).unwrap();
    }
    let config = parse(&with_tokens(folder.path().to_str().unwrap())).unwrap();
    config.check().unwrap();
    config.provider.as_ref().unwrap().check_tokens().unwrap();
    let open = folder.path().join("executor");
    fs::set_permissions(open, Permissions::from_mode(0o644)).unwrap();
    let refused = config.check().unwrap_err();
    assert_eq!(refused.place, "provider.executorTokenFile");
    assert!(refused.rule.contains("0440"));
    assert!(config.provider.unwrap().check_tokens().is_err());

    let any = with_tokens(folder.path().to_str().unwrap());
    let config = parse(&format!("{any}  tokenFileModes: any\n")).unwrap();
    config.check().unwrap();
    config.provider.unwrap().check_tokens().unwrap();
}

#[test]
fn an_unknown_key_is_refused_by_its_place() {
    let error = refused(&format!("{LEAST}colour: red\n"));
    assert_eq!(error.place, "colour");
    assert!(!error.to_string().contains("red"));
}

#[test]
fn a_value_of_the_wrong_form_is_named_by_place_and_never_shown() {
    let error = refused(&LEAST.replace("127.0.0.1:0", "planted-value"));
    assert_eq!(error.place, "listen");
    assert!(!error.to_string().contains("planted-value"));
}

#[test]
fn a_password_in_the_connection_string_is_refused() {
    for dsn in [
        "postgres://bronzeward:planted@localhost/bronzeward",
        "host=localhost password=planted",
        "postgres://localhost/bronzeward?password=planted",
    ] {
        let text = LEAST.replace("postgres://bronzeward@localhost/bronzeward", dsn);
        let error = refused(&text);
        assert_eq!(error.place, "database.dsn");
        assert!(!error.to_string().contains("planted"));
    }
}

#[test]
fn a_repeated_key_is_refused() {
    assert_eq!(
        refused(&format!("{LEAST}listen: 127.0.0.1:1\n")).place,
        "file"
    );
}

#[test]
fn execution_needs_a_maximum_transport_deadline_and_a_settle_of_thirty_seconds() {
    let error = refused(&format!("{LEAST}execution: {{instance: a}}\n"));
    assert_eq!(error.place, "execution");
    let short = "execution: {instance: a, maxTransportDeadline: 60s, settleFloor: 29s}";
    assert_eq!(
        refused(&format!("{LEAST}{short}\n")).place,
        "execution.settleFloor"
    );
}

#[test]
fn what_plans_take_by_default_is_something_that_a_plan_can_bind() {
    let with = |most: &str, defaults: &str| {
        let execution =
            format!("instance: a, maxTransportDeadline: {most}, planDefaults: {defaults}");
        format!("{LEAST}execution: {{{execution}}}\n")
    };
    let good = with("60s", "{expiresIn: 168h, checkValidity: 1000ms}");
    parse(&good).unwrap().check().unwrap();
    for (most, defaults, place) in [
        (
            "500ms",
            "{transportDeadline: 500ms}",
            "maxTransportDeadline",
        ),
        ("60s", "{expiresIn: 169h}", "planDefaults.expiresIn"),
        (
            "60s",
            "{maxObservationAge: 0s}",
            "planDefaults.maxObservationAge",
        ),
        (
            "60s",
            "{checkValidity: 1500ms}",
            "planDefaults.checkValidity",
        ),
    ] {
        let refused = refused(&with(most, defaults));
        assert_eq!(refused.place, format!("execution.{place}"));
    }
}

#[test]
fn ingestion_timers_are_in_order() {
    let text = "ingestion: {instance: a, heartbeat: 15s, lease: 15s}";
    assert_eq!(refused(&format!("{LEAST}{text}\n")).place, "ingestion");
}

#[test]
fn a_denied_subject_names_a_human_or_a_service_identity_and_not_both() {
    for subject in ["{iss: a}", "{iss: a, sub: b, identity: c}", "{}"] {
        let text = LEAST.replace(
            "auth:\n",
            &format!("auth:\n  deniedSubjects: [{subject}]\n"),
        );
        assert_eq!(refused(&text).place, "auth.deniedSubjects[0]");
    }
}

#[test]
fn a_renderer_names_one_worker_or_one_for_each_talos_minor() {
    for renderer in [
        "{worker: /a}",
        "{worker: /a, workers: 3}",
        "{programs: {v1.13: /a, v1.14: /b}, workers: 3}",
        "{worker: /a, programs: {v1.14: /b}}",
    ] {
        let config = parse(&format!("{LEAST}renderer: {renderer}\n")).unwrap();
        config.check().unwrap();
    }
    let without = refused(&format!("{LEAST}renderer: {{workers: 2}}\n"));
    assert_eq!(without.place, "renderer");
    for minor in ["planted", "1.13", "v1.13.6"] {
        let error = refused(&format!("{LEAST}renderer: {{programs: {{{minor}: /a}}}}\n"));
        assert_eq!(error.place, "renderer.programs");
        assert!(!error.to_string().contains("planted"));
    }
}

#[test]
fn durations_and_sizes_need_their_unit() {
    assert_eq!(
        Lasting::parse("200ms"),
        Some(Lasting(Duration::from_millis(200)))
    );
    assert_eq!(
        Lasting::parse("5m"),
        Some(Lasting(Duration::from_secs(300)))
    );
    for text in ["30", "s", "-1s", "1.5s", "1d", "18446744073709551615h"] {
        assert_eq!(Lasting::parse(text), None, "{text}");
    }
    assert_eq!(Bytes::parse("512MiB"), Some(Bytes(512 << 20)));
    assert_eq!(Bytes::parse("512MB"), None);
}

#[test]
fn the_configuration_that_a_released_guide_shows_still_loads_whole() {
    let text = include_str!("../../../../fixtures/released/76a4d2c/config.yaml");
    let config = parse(text).unwrap();
    let execution = config.execution.unwrap();
    assert_eq!(execution.instance, "a");
    let defaults = &execution.plan_defaults;
    assert_eq!(defaults.verification_deadline.0, Duration::from_secs(600));
    let renamed = text.replace("settleFloor", "settledFloor");
    assert_eq!(refused(&renamed).place, "execution.settledFloor");
}

#[test]
fn tls_to_the_database_is_verified_in_full_unless_the_configuration_says_less() {
    let with = |tls: &str| {
        let dsn = "'postgres://bronzeward@localhost/bronzeward'";
        LEAST.replace(dsn, &format!("{dsn}, maxLifetime: 7m, tls: {tls}"))
    };
    let asked = |tls: &str| {
        let mut config = parse(&with(tls)).unwrap();
        paths::resolve(&mut config, Path::new("/etc/bw"), None)
            .first()
            .unwrap();
        config.check().unwrap();
        assert_eq!(config.database.max_lifetime.0, Duration::from_secs(420));
        config.database.tls.unwrap().asked()
    };
    let full = asked("{caFile: ca.pem, certFile: a.crt, keyFile: a.key}");
    assert_eq!(full.mode, Some(TlsMode::VerifyFull));
    assert_eq!(full.ca, Some("/etc/bw/ca.pem".into()));
    assert_eq!(full.certificate, Some("/etc/bw/a.crt".into()));
    assert_eq!(full.key, Some("/etc/bw/a.key".into()));
    for (word, mode) in [
        ("disable", TlsMode::Disable),
        ("prefer", TlsMode::Prefer),
        ("require", TlsMode::Require),
        ("verify-ca", TlsMode::VerifyCa),
    ] {
        assert_eq!(asked(&format!("{{mode: {word}}}")).mode, Some(mode));
    }
    assert_eq!(refused(&with("{certFile: a.crt}")).place, "database.tls");
    assert_eq!(refused(&with("{mode: planted}")).place, "database.tls.mode");
}

#[test]
fn identities_have_token_files_or_log_in() {
    let with = |more: &str| {
        let keys = "{baseline: a, staging: b, digest: c, artifact: d}";
        let renderer = "renderer: {worker: /worker}\ningestion: {instance: a}";
        let provider = format!("address: [https://a, https://b], keys: {keys}");
        format!("{LEAST}{renderer}\nprovider: {{{provider}{more}}}\n")
    };
    let roles = "roles: {ingestion: i, compiler: c, executor: e, metadata: m}";
    let kubernetes = format!(", auth: {{method: kubernetes, {roles}}}");
    let config = parse(&with(&kubernetes)).unwrap();
    config.check().unwrap();
    assert_eq!(
        config.provider.unwrap().address.0,
        ["https://a", "https://b"]
    );
    for (more, place) in [
        (String::new(), "provider.ingestionTokenFile"),
        (
            format!("{kubernetes}, executorTokenFile: t"),
            "provider.executorTokenFile",
        ),
        (
            kubernetes.replace("kubernetes", "approle"),
            "provider.auth.secretIdFiles",
        ),
    ] {
        assert_eq!(refused(&with(&more)).place, place);
    }
}

#[test]
fn a_slip_in_how_a_server_is_watched_is_named_by_its_key() {
    for (part, place) in [
        ("operations: {listen: 9464}", "operations.listen"),
        ("operations: {interval: 0s}", "operations.interval"),
        ("operations: {interval: 61m}", "operations.interval"),
        ("operations: {drain: 6m}", "operations.drain"),
        ("log: {format: xml}", "log.format"),
    ] {
        assert_eq!(refused(&format!("{LEAST}{part}")).place, place);
    }
}
