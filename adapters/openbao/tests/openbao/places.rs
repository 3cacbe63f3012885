//! A shared provider: everything in a namespace, at other mounts, and identities that log in.

use std::sync::atomic::Ordering;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bronzeward_core::dependency::Answer;
use bronzeward_engine::ports::provider::{
    CompilerSecrets, Creation, DependencyMetadata, Failure, IngestionSecrets, TokenProbe,
    TokenState,
};
use bronzeward_files::Modes;
use bronzeward_harness::openbao::{Identity, OpenBao, TRANSIT_KEYS, write_private};
use bronzeward_openbao::{
    Compiler, Credential, Endpoint, Ingestion, Metadata, Mounts, Proof, Settings,
};
use serde_json::json;

use crate::common::{artifact_of, cluster, ingestion_keys, key, path_in, string, text};
use crate::responder::Responder;

/// What the guide has an operator do, in the namespace `ops` with KV at `team/kv`.
async fn set_up(bao: &OpenBao) {
    let root = bao.root();
    let kv = json!({ "type": "kv", "options": { "version": "2" } });
    for (path, body, status) in [
        ("sys/namespaces/ops", json!({}), 200),
        ("ops/sys/mounts/team/kv", kv, 204),
        (
            "ops/sys/mounts/team/transit",
            json!({ "type": "transit" }),
            204,
        ),
        ("ops/sys/auth/approle", json!({ "type": "approle" }), 204),
    ] {
        root.expect("POST", path, Some(body), status).await.unwrap();
    }
    for name in TRANSIT_KEYS {
        let path = format!("ops/team/transit/keys/{name}");
        root.expect("POST", &path, Some(json!({})), 200)
            .await
            .unwrap();
    }
    for identity in [Identity::Ingestion, Identity::Compiler, Identity::Metadata] {
        let policy = identity.policy_text();
        let policy = policy.replace("\"secret/", "\"team/kv/");
        let policy = policy.replace("\"transit/", "\"team/transit/");
        let path = format!("ops/sys/policies/acl/{}", identity.policy());
        let body = json!({ "policy": policy });
        root.expect("PUT", &path, Some(body), 204).await.unwrap();
        let role = json!({
            "token_policies": [identity.policy()],
            "token_no_default_policy": true,
            "token_ttl": "1h",
        });
        let path = format!("ops/auth/approle/role/{}", identity.policy());
        root.expect("POST", &path, Some(role), 204).await.unwrap();
    }
}

async fn login(bao: &OpenBao, identity: Identity) -> Credential {
    let role = format!("ops/auth/approle/role/{}", identity.policy());
    let (id, secret) = (format!("{role}/role-id"), format!("{role}/secret-id"));
    let root = bao.root();
    let id = root.expect("GET", &id, None, 200).await.unwrap();
    let id = id.body["data"]["role_id"].clone();
    let secret = root.expect("POST", &secret, Some(json!({})), 200).await;
    let secret = secret.unwrap().body["data"]["secret_id"].clone();
    let secret_id_file = bao.dir().join(format!("{}.secret-id", identity.name()));
    write_private(&secret_id_file, secret.as_str().unwrap()).unwrap();
    let role_id = id.as_str().unwrap().to_owned();
    let proof = Proof::AppRole {
        role_id,
        secret_id_file,
        modes: Modes::Closed,
    };
    Credential::login("approle", proof)
}

#[tokio::test]
async fn identities_log_in_to_a_namespace_and_again_when_their_token_is_gone() {
    let bao = OpenBao::own().await.unwrap();
    set_up(&bao).await;
    let mut settings = Settings::new(bao.address());
    settings.namespace = Some("ops".to_owned());
    settings.mounts = Mounts {
        kv: "team/kv".to_owned(),
        transit: "team/transit".to_owned(),
    };
    let endpoint = Endpoint::new(&settings).unwrap();
    let credential = login(&bao, Identity::Ingestion).await;
    let ingestion = Ingestion::new(&endpoint, credential, ingestion_keys());
    let credential = login(&bao, Identity::Compiler).await;
    let compiler = Compiler::new(&endpoint, credential, key("bw-artifact"));
    let metadata = Metadata::new(&endpoint, login(&bao, Identity::Metadata).await);

    // Twice: in between, the provider forgets every token of a login, and a write is done once.
    for round in 0..2 {
        let path = path_in(cluster());
        let outcome = ingestion.create_generation(&path, &string("v")).await;
        assert!(matches!(outcome, Creation::Created { .. }), "{outcome:?}");
        let read = compiler.read_generation(&path, 1).await;
        assert_eq!(read.map(drop), Ok(()), "{round}");
        let encrypted = artifact_of(&compiler, &text("machine: {}")).await;
        assert_eq!(encrypted.map(drop), Ok(()), "{round}");
        let known = metadata.kv_metadata(&path.to_string()).await;
        assert!(matches!(known, Answer::Answered { facts: Some(_), .. }));
        assert_eq!(compiler.probe_token().await, TokenState::Valid);
        let all = "ops/sys/leases/revoke-prefix/auth/approle/login";
        let root = bao.root();
        root.expect("PUT", all, Some(json!({ "sync": true })), 204)
            .await
            .unwrap();
        assert_eq!(compiler.probe_token().await, TokenState::Dead);
    }
}

/// A projected token as Kubernetes lays it. Its signature is the API server's to judge.
fn service_account_token(name: &str) -> String {
    let claims = json!({
        "iss": "https://kubernetes.example",
        "sub": format!("system:serviceaccount:ops:{name}"),
        "iat": 1_700_000_000,
        "exp": 4_000_000_000_u32,
        "kubernetes.io": { "namespace": "ops", "serviceaccount": { "name": name, "uid": "7" } },
    });
    let parts = [json!({ "alg": "RS256" }), claims, json!("signature")];
    parts
        .map(|part| URL_SAFE_NO_PAD.encode(part.to_string()))
        .join(".")
}

#[tokio::test]
async fn a_pod_logs_in_once_by_its_service_account_and_another_account_does_not() {
    let user = json!({ "username": "system:serviceaccount:ops:bronzeward", "uid": "7" });
    let review = json!({ "status": { "authenticated": true, "user": user } });
    let kubernetes = Responder::with_body("201 Created", "", &review.to_string()).await;
    let bao = OpenBao::own().await.unwrap();
    let config = json!({
        "kubernetes_host": kubernetes.address,
        "kubernetes_ca_cert": "unused over plain HTTP",
        "disable_local_ca_jwt": true,
    });
    let role = json!({
        "bound_service_account_names": "bronzeward",
        "bound_service_account_namespaces": "ops",
        "token_policies": [Identity::Compiler.policy()],
        "token_no_default_policy": true,
    });
    for (path, body) in [
        ("sys/auth/pods", json!({ "type": "kubernetes" })),
        ("auth/pods/config", config),
        ("auth/pods/role/compiler", role),
    ] {
        bao.root()
            .expect("POST", path, Some(body), 204)
            .await
            .unwrap();
    }
    let file = bao.dir().join("service-account");
    let proof = Proof::Kubernetes {
        role: "compiler".to_owned(),
        token_file: file.clone(),
    };
    let endpoint = Endpoint::new(&Settings::new(bao.address())).unwrap();
    let compiler = Compiler::new(
        &endpoint,
        Credential::login("pods", proof),
        key("bw-artifact"),
    );
    for (account, expected) in [
        ("default", Err(Failure::Credential)),
        ("bronzeward", Ok(())),
        ("bronzeward", Ok(())),
    ] {
        std::fs::write(&file, service_account_token(account)).unwrap();
        let encrypted = artifact_of(&compiler, &text("machine: {}")).await;
        assert_eq!(encrypted.map(drop), expected, "{account}");
    }
    assert_eq!(kubernetes.connections.load(Ordering::SeqCst), 1);
}
