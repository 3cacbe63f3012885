//! Which authorities may sign the provider's certificate.

use std::process::Command;
use std::sync::Arc;

use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use rustls::ServerConfig;
use rustls::pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

use super::{Signer, good_claims, now};
use crate::{Outage, Provider, Refusal, Settings, SettingsError};

type Authority = CertifiedIssuer<'static, KeyPair>;

fn authority() -> Authority {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
}

/// A provider behind TLS, under a certificate of this authority for this name. It gives its
/// issuer and a token.
async fn provider(authority: &Authority, name: &str) -> (String, String) {
    let key = KeyPair::generate().unwrap();
    let params = CertificateParams::new(vec![name.to_owned()]).unwrap();
    let certificate = params.signed_by(&key, authority).unwrap();
    let _chosen = rustls::crypto::ring::default_provider().install_default();
    let key = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(key.serialize_der()));
    let config = ServerConfig::builder()
        .with_no_client_auth()
        .with_single_cert(vec![certificate.der().clone()], key)
        .unwrap();
    let acceptor = TlsAcceptor::from(Arc::new(config));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let issuer = format!(
        "https://localhost:{}",
        listener.local_addr().unwrap().port()
    );
    let signer = Signer::new("k1");
    // One document is both: the issuer's own and its key set.
    let document = json!({
        "issuer": issuer, "jwks_uri": format!("{issuer}/keys"), "keys": [signer.jwk()],
    });
    let document = document.to_string();
    let token = signer.token(&good_claims(&issuer));
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let Ok(mut stream) = acceptor.accept(stream).await else {
                continue;
            };
            let mut head = Vec::new();
            while !head.ends_with(b"\r\n\r\n") {
                match stream.read_u8().await {
                    Ok(byte) => head.push(byte),
                    Err(_) => break,
                }
            }
            let length = document.len();
            let answer = format!(
                "HTTP/1.1 200 x\r\ncontent-length: {length}\r\nconnection: close\r\n\r\n{document}"
            );
            // A client that went away is no fault of the test's.
            let _sent = stream.write_all(answer.as_bytes()).await;
            let _closed = stream.shutdown().await;
        }
    });
    (issuer, token)
}

fn trusting(issuer: &str, pem: Option<String>) -> Settings {
    let mut settings = Settings::new(issuer, "bronzeward");
    settings.authorities = pem.map(String::into_bytes);
    settings
}

async fn outage(settings: Settings, token: &str) -> Option<Outage> {
    let provider = Provider::new(settings).unwrap();
    match provider.verify(token, now()).await {
        Ok(_) => None,
        Err(Refusal::Unavailable(outage)) => Some(outage),
        Err(Refusal::Token(defect)) => panic!("token refused: {}", defect.as_str()),
    }
}

#[tokio::test]
async fn a_certificate_of_an_own_authority_is_trusted_once_that_is_named() {
    let (ours, other) = (authority(), authority());
    let (issuer, token) = provider(&ours, "localhost").await;
    let untrusted = Some(Outage::CertificateUntrusted);
    assert_eq!(outage(trusting(&issuer, None), &token).await, untrusted);
    let wrong = trusting(&issuer, Some(other.pem()));
    assert_eq!(outage(wrong, &token).await, untrusted);
    // Several stand in one file, as while an authority is replaced.
    let both = trusting(&issuer, Some(other.pem() + &ours.pem()));
    assert_eq!(outage(both, &token).await, None);
    let (misnamed, token) = provider(&ours, "elsewhere.example").await;
    let named = trusting(&misnamed, Some(ours.pem()));
    assert_eq!(outage(named, &token).await, untrusted);
}

#[test]
fn a_file_without_a_certificate_is_refused_at_start() {
    for pem in [
        "",
        "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n",
    ] {
        let settings = trusting("https://idp.example", Some(pem.to_owned()));
        let refused = Provider::new(settings).err();
        assert_eq!(refused, Some(SettingsError::Authorities));
    }
}

const CHILD: &str = "BRONZEWARD_OIDC_STORE_CHILD";

#[tokio::test]
async fn the_systems_authorities_are_trusted_where_the_switch_says_so() {
    // Started again by itself with a store of its own: that is found by the environment.
    if let Ok(child) = std::env::var(CHILD) {
        let [switch, issuer, token] = child.split(' ').collect::<Vec<_>>()[..] else {
            panic!("the child was told something else");
        };
        let mut settings = trusting(issuer, None);
        settings.system_authorities = switch == "on";
        let expected = (switch != "on").then_some(Outage::CertificateUntrusted);
        assert_eq!(outage(settings, token).await, expected);
        return;
    }
    let ours = authority();
    let (issuer, token) = provider(&ours, "localhost").await;
    let folder = tempfile::tempdir().unwrap();
    let store = folder.path().join("store.pem");
    std::fs::write(&store, ours.pem()).unwrap();
    for switch in ["on", "off"] {
        let mut child = Command::new(std::env::current_exe().unwrap());
        child
            .args([
                "--exact",
                "tests::authorities::the_systems_authorities_are_trusted_where_the_switch_says_so",
            ])
            .env(CHILD, format!("{switch} {issuer} {token}"))
            .env("SSL_CERT_FILE", &store)
            .env_remove("SSL_CERT_DIR")
            .stdout(std::process::Stdio::null());
        let ended = tokio::task::spawn_blocking(move || child.status().unwrap()).await;
        assert!(ended.unwrap().success(), "{switch}");
    }
}

#[tokio::test]
async fn signing_in_trusts_the_same_authorities_and_never_leaves_tls() {
    let ours = authority();
    let (issuer, _) = provider(&ours, "localhost").await;
    for (pem, trusted) in [(None, false), (Some(ours.pem()), true)] {
        let (address, client) = Provider::new(trusting(&issuer, pem))
            .unwrap()
            .for_signing_in();
        assert_eq!(client.get(&address).send().await.is_ok(), trusted);
        let plain = client.get(address.replace("https", "http")).send().await;
        assert!(plain.unwrap_err().is_builder());
    }
}
