//! A fragment's head says in which layer the fragment is now.

use bronzeward_core::revision::EtagToken;
use bronzeward_engine::ports::store::{Guard, HeadMove, Save, Store, StoreTx, Written};
use bronzeward_words::Layer;
use bronzeward_words::id::{FragmentId, FragmentRevisionId, HeadId, RevisionId};
use tokio_postgres::Client;

use super::revisions;
use super::support::{self, id};
use crate::store::PgStore;

/// A head that stands in another layer than its revision.
pub fn left_behind() -> String {
    format!(
        "{}; INSERT INTO head (id, kind, cluster_id, subject, layer, revision_id, etag_token)
         VALUES ('{}', 'fragment', '{}', 'f', 'site', '{}', '{}')",
        revisions::fragment(0),
        id("frg", 0),
        id("cl", 0),
        id("frv", 0),
        "a".repeat(26),
    )
}

pub async fn layer(client: &Client) -> String {
    let row = client.query_one("SELECT layer::text FROM head", &[]).await;
    row.expect("a head").get(0)
}

#[tokio::test]
async fn a_fragments_head_moves_to_the_layer_of_its_new_revision_and_keeps_it_once_removed() {
    let database = support::migrated().await;
    let client = support::session(&database).await;
    support::inventory(&client).await;
    support::run(&client, &left_behind()).await;
    let store = PgStore::new(support::pool(&database, 1));
    let head = HeadId::Fragment(FragmentId::parse(&id("frg", 0)).expect("an identifier"));
    let revision = FragmentRevisionId::parse(&id("frv", 0)).expect("an identifier");
    let moved = (Some(RevisionId::Fragment(revision)), Some(Layer::Cluster));
    for (revision, layer_of) in [moved, (None, None)] {
        let mut tx = store.begin().await.expect("a transaction");
        let (token, always) = (EtagToken::from_bits(1), Guard::new());
        let advanced = tx.save(
            head,
            &always,
            HeadMove {
                revision,
                layer: layer_of,
                token,
            },
        );
        assert_eq!(advanced.await, Ok(Written::Written));
        tx.commit().await.expect("a commit");
        assert_eq!(layer(&client).await, "cluster");
    }
}
