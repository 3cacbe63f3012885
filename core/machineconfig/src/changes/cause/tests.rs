//! Causes on control planes and in the documents of Talos 1.14.

use super::*;
use crate::text::document::REFERENCE;
use crate::text::document::walk::tests::{map, text};

fn cluster(members: Vec<(&str, Node)>) -> Stream {
    Stream {
        documents: vec![map(vec![("cluster", map(members))])],
    }
}

fn image(name: &str) -> Node {
    map(vec![("image", text(name))])
}

fn upgraded(from: &str, to: &str) -> Option<Cause> {
    let (from, to) = (
        KubernetesVersion::parse(from),
        KubernetesVersion::parse(to)?,
    );
    Some(Cause::KubernetesUpgrade { from, to })
}

fn cause(ran: &Stream, shows: &Stream) -> Option<Cause> {
    suspect(ran, shows).map(|suspected| suspected.cause)
}

#[test]
fn an_upgrade_is_named_half_way_and_another_registry_or_a_further_change_is_none() {
    let with = |server, name| {
        cluster(vec![
            ("apiServer", image(server)),
            ("scheduler", image("k8s/scheduler:v1.35.4")),
            ("clusterName", text(name)),
        ])
    };
    let ran = with("k8s/server:v1.35.4", "one");
    let of = |server, name| cause(&ran, &with(server, name));
    assert_eq!(
        of("k8s:5000/server:v1.36.1@sha256:00", "one"),
        upgraded("v1.35.4", "v1.36.1")
    );
    assert_eq!(of("k8s/server:v1.36.1", "two"), None);
    assert_eq!(of("mirror/server:v1.35.4", "one"), None);
    assert_eq!(of("k8s/server:latest", "one"), None);
}

#[test]
fn an_image_that_was_left_to_talos_is_taken_back_with_its_mapping() {
    let ran = cluster(vec![]);
    let shows = cluster(vec![("proxy", image("k8s/proxy:v1.36.1"))]);
    let suspected = suspect(&ran, &shows).expect("an upgrade");
    assert_eq!(Some(suspected.cause), upgraded("", "v1.36.1"));
    assert!(suspected.taken_back == Some(ran));
}

#[test]
fn an_image_counts_in_the_documents_that_the_tool_writes_and_in_no_other() {
    let of = |kind| {
        let side = |name| Stream {
            documents: vec![map(vec![("kind", text(kind)), ("image", text(name))])],
        };
        cause(&side("a:v1.36.2-slim"), &side("a:v1.37.0-slim"))
    };
    assert_eq!(of("KubeletConfig"), upgraded("v1.36.2", "v1.37.0"));
    assert_eq!(of("KubeCoreDNSConfig"), None);
}

#[test]
fn an_authority_with_its_key_is_rotated_and_cannot_be_taken_back() {
    let side = |crt, key| cluster(vec![("ca", map(vec![("crt", text(crt)), ("key", key)]))]);
    let ran = side("old", Node::scalar(REFERENCE, "cluster/key"));
    let suspected = suspect(&ran, &side("new", text("a key"))).expect("a rotation");
    assert_eq!(suspected.cause, Cause::CaRotation);
    assert!(suspected.taken_back.is_none());
    assert_eq!(cause(&ran, &side("old", text("a key"))), None);
}
