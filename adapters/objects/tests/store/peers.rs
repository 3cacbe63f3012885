//! Peers that answer as a good store does not: with errors, by halves, slowly, or ignoring what
//! they are asked.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bronzeward_apps::ports::{Condition, ControlObjects, Fault, RegionObjects};
use bronzeward_custody::Version;
use bronzeward_harness::certificates::{Authority, in_days};
use bronzeward_objects::{BucketKeys, ControlBucket, Modes, RegionBucket, Timing};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use crate::{assert_unfit, credentials, file, now};

const PLANTED: &str = "planted-text";

struct Peer {
    keys: BucketKeys,
    connections: Arc<AtomicUsize>,
    folder: TempDir,
}

impl Peer {
    async fn new<F>(serve: impl Fn(TcpStream) -> F + Send + 'static) -> Self
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let folder = TempDir::new().unwrap();
        let keys = serde_json::json!({
            "endpoint": format!("http://{}", listener.local_addr().unwrap()),
            "bucket": "apps",
            "credentials": file(folder.path(), credentials(PLANTED, PLANTED)).0,
        });
        let connections = Arc::new(AtomicUsize::new(0));
        let counted = connections.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                counted.fetch_add(1, Ordering::SeqCst);
                tokio::spawn(serve(stream));
            }
        });
        Self {
            keys: serde_json::from_value(keys).unwrap(),
            connections,
            folder,
        }
    }

    async fn answering(text: String) -> Self {
        Self::new(move |stream| reply(stream, text.clone())).await
    }

    fn control(&self) -> ControlBucket {
        ControlBucket::open(&self.keys, &Timing::default(), Modes::Closed).unwrap()
    }

    fn region(&self, request_most: Duration) -> RegionBucket {
        let timing = Timing {
            request_most,
            ..Timing::default()
        };
        RegionBucket::open(&self.keys, &timing, Modes::Closed).unwrap()
    }
}

/// Answers, and reads on until the client closes.
async fn reply(mut stream: impl AsyncRead + AsyncWrite + Unpin, text: String) {
    let _request = stream.read(&mut [0; 4096]).await;
    let _client_may_be_gone = stream.write_all(text.as_bytes()).await;
    let _ended = stream.read_to_end(&mut Vec::new()).await;
}

fn answer(status: u16, headers: &str, body: &str) -> String {
    let length = body.len();
    format!(
        "HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-length: {length}\r\n{headers}\r\n{body}"
    )
}

fn error(status: u16, code: &str) -> String {
    let body = format!("<Error><Code>{code}</Code><Message>{PLANTED}</Message></Error>");
    answer(status, "location: /elsewhere\r\n", &body)
}

#[tokio::test]
async fn a_failure_is_told_in_our_words_after_one_request() {
    for (text, away) in [
        (error(500, "InternalError"), true),
        (error(503, "SlowDown"), true),
        (error(409, "ConditionalRequestConflict"), true),
        (error(403, "AccessDenied"), false),
        (error(400, PLANTED), false),
        (error(307, "TemporaryRedirect"), false),
        (answer(404, "", PLANTED), false),
        (answer(200, "", PLANTED), true),
        (error(200, "InternalError"), true),
        (format!("{PLANTED}\r\n\r\n"), true),
    ] {
        let peer = Peer::answering(text.clone()).await;
        let (control, region) = (peer.control(), peer.region(Duration::from_secs(60)));
        let written = control.write("k", vec![1], Condition::Absent, now()).await;
        let faults = [
            written.err(),
            control.read("k").await.err(),
            control.list("k", None).await.err(),
            region.versions("k", None).await.err(),
            region.folders("k", None).await.err(),
            region
                .copy("k", &Version("1".into()), "l", now())
                .await
                .err(),
        ];
        assert_eq!(peer.connections.load(Ordering::SeqCst), faults.len());
        for fault in faults {
            let fault = fault.unwrap_or_else(|| panic!("{text} was taken for a success"));
            assert_eq!(matches!(fault, Fault::Away(_)), away, "{text}: {fault}");
            let said = fault.to_string();
            assert!(!said.contains(PLANTED) && !said.contains("X-Amz"), "{said}");
        }
    }
}

#[tokio::test]
async fn a_store_that_ignores_conditions_fails_the_check() {
    let stored = answer(200, "etag: \"e\"\r\nx-amz-version-id: v\r\n", "");
    let checked = Peer::answering(stored).await.control().check(None).await;
    assert_unfit(checked, "ignores If-None-Match");
}

#[tokio::test]
async fn a_request_that_stands_still_is_given_up_and_leaves_no_half_file() {
    let half = "HTTP/1.1 200 X\r\ncontent-length: 9\r\n\r\nhalf";
    for text in ["", half] {
        let peer = Peer::answering(text.into()).await;
        let bucket = peer.region(Duration::from_millis(100));
        let local = file(peer.folder.path(), "whole");
        for fault in [
            bucket.read("k").await.err(),
            bucket.put("k", &local, now()).await.err(),
            bucket.fetch("k", None, &local).await.err(),
        ] {
            assert!(matches!(&fault, Some(Fault::Away(say)) if say.contains("in time")));
        }
        let left = std::fs::read_to_string(&local.0).ok();
        assert!(matches!(left.as_deref(), None | Some("whole")), "{left:?}");
    }
}

#[tokio::test]
async fn a_file_may_take_longer_than_a_request_while_it_moves() {
    let peer = Peer::new(async |mut stream: TcpStream| {
        let _request = stream.read(&mut [0; 4096]).await;
        let head = b"HTTP/1.1 200 X\r\ncontent-length: 30\r\n\r\n";
        stream.write_all(head).await.unwrap();
        for _ in 0..30 {
            tokio::time::sleep(Duration::from_millis(50)).await;
            let _client_may_be_gone = stream.write_all(b"x").await;
        }
    });
    let peer = peer.await;
    let bucket = peer.region(Duration::from_secs(1));
    let into = file(peer.folder.path(), "");
    let (fetched, read) = tokio::join!(bucket.fetch("k", None, &into), bucket.read("k"));
    assert_eq!(fetched, Ok(30));
    assert!(matches!(read, Err(Fault::Away(_))));
}

#[tokio::test]
async fn a_private_authority_is_trusted_only_where_it_is_named() {
    bronzeward_harness::tls::use_ring();
    let authority = Authority::new().unwrap();
    let issued = authority.issue(&["127.0.0.1"], in_days(1)).unwrap();
    let chain = vec![CertificateDer::from_pem_slice(issued.certificate.as_bytes()).unwrap()];
    let key = PrivateKeyDer::from_pem_slice(issued.key.as_bytes()).unwrap();
    let config = rustls::ServerConfig::builder().with_no_client_auth();
    let config = Arc::new(config.with_single_cert(chain, key).unwrap());
    let serve = move |stream| {
        let accepting = tokio_rustls::TlsAcceptor::from(config.clone()).accept(stream);
        async move {
            if let Ok(stream) = accepting.await {
                reply(stream, error(404, "NoSuchKey")).await;
            }
        }
    };
    let mut peer = Peer::new(serve).await;
    peer.keys.endpoint = peer.keys.endpoint.replace("http:", "https:");
    let untrusted = peer.control().read("k").await;
    assert!(matches!(untrusted, Err(Fault::Away(say)) if say.contains("certificate")));
    peer.keys.ca_file = Some(file(peer.folder.path(), authority.certificate()).0.into());
    assert!(peer.control().read("k").await.unwrap().is_none());
}
