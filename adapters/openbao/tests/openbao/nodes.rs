//! Several nodes of one provider: which calls go on to the next.

use std::sync::atomic::Ordering;

use bronzeward_engine::ports::provider::{Creation, Failure, IngestionSecrets};
use bronzeward_harness::openbao::Identity;
use bronzeward_openbao::{Compiler, Endpoint, Ingestion, Settings};

use crate::common::{artifact_of, cluster, ingestion_keys, key, path_in, shared, string, text};
use crate::responder::Responder;

fn endpoint(first: &str) -> Endpoint {
    let mut settings = Settings::new(first);
    settings.addresses.push(shared().address().to_owned());
    Endpoint::new(&settings).unwrap()
}

fn ingestion(first: &str) -> Ingestion {
    let file = shared().token_file(Identity::Ingestion);
    Ingestion::new(&endpoint(first), file, ingestion_keys())
}

async fn created(ingestion: &Ingestion) -> Creation {
    let path = path_in(cluster());
    ingestion.create_generation(&path, &string("v")).await
}

#[tokio::test]
async fn a_node_that_cannot_be_reached_was_sent_nothing_so_the_next_one_gets_any_call() {
    // Nobody listens there, and nobody else is given the port.
    let closed = tokio::net::TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let address = format!("http://{}", closed.local_addr().unwrap());
    let outcome = created(&ingestion(&address)).await;
    assert!(matches!(outcome, Creation::Created { .. }), "{outcome:?}");
}

#[tokio::test]
async fn a_node_that_is_not_available_is_passed_over_but_never_by_a_write_that_it_was_sent() {
    for status in ["503 Service Unavailable", "307 Temporary Redirect"] {
        let away = Responder::with_body(status, "", "").await;
        let asked = || away.connections.load(Ordering::SeqCst);

        let file = shared().token_file(Identity::Compiler);
        let compiler = Compiler::new(&endpoint(&away.address), file, key("bw-artifact"));
        let encrypted = artifact_of(&compiler, &text("machine: {}")).await;
        assert_eq!((encrypted.map(drop), asked()), (Ok(()), 1), "{status}");
        // The node that answered is asked first from then on.
        let encrypted = artifact_of(&compiler, &text("machine: {}")).await;
        assert_eq!((encrypted.map(drop), asked()), (Ok(()), 1), "{status}");

        let ingestion = ingestion(&away.address);
        let unknown = Creation::Unknown(Failure::Unavailable);
        assert_eq!(
            (created(&ingestion).await, asked()),
            (unknown, 2),
            "{status}"
        );
        let next = created(&ingestion).await;
        assert!(matches!(next, Creation::Created { .. }), "{next:?}");
        assert_eq!(asked(), 2);
    }
}
