//! What a plan says of its changes, held to Talos's own machinery and to a node.
//!
//! A reason is right when the change goes with it; an effect is right when the node answers as it
//! says.

mod effects;

#[allow(dead_code)]
#[path = "../compose/bench.rs"]
mod bench;

use std::collections::BTreeMap;

use bench::Bench;
use bronzeward_machineconfig::changes::reason::{
    Composition, Differing, Reason, Selected, TextId, differing, reason,
};
use bronzeward_machineconfig::changes::{Change, compare};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_machineconfig::text::document::Stream;
use bronzeward_words::Layer;
use bronzeward_words::id::{FragmentRevisionId, ImportBaseRevisionId, ProfileRevisionId};
use bronzeward_words::name::Name;

/// A fragment by name, and its text.
type Fragments = &'static [(&'static str, &'static str)];

const WORKERS: &str = "workers";

fn revision(text: &str) -> FragmentRevisionId {
    let letters = text.bytes().map(u128::from);
    FragmentRevisionId::from_bits(letters.fold(7, |sum, letter| sum.wrapping_mul(31) ^ letter))
}

fn composition(fragments: Fragments) -> Composition {
    let name = |text| Name::parse(text).expect("a name");
    let own = fragments.iter().map(|(own, text)| Selected {
        name: name(own),
        layer: Layer::Cluster,
        revision: revision(text),
        profile: Some(name(WORKERS)),
    });
    let profile = ProfileRevisionId::from_bits(1);
    Composition {
        base: ImportBaseRevisionId::from_bits(1),
        fragments: own.collect(),
        profiles: BTreeMap::from([(name(WORKERS), profile)]),
        assignment: None,
    }
}

async fn composed(bench: &Bench, base: &Plaintext, fragments: &[&str]) -> Stream {
    let fragments = fragments
        .iter()
        .map(|text| Plaintext::new((*text).to_owned()));
    let text = bench.compose(base, &fragments.collect::<Vec<_>>()).await;
    let text = text.unwrap_or_else(|error| panic!("it composes: {error}"));
    bench.parse(text.expose()).await
}

/// The newer fragments with one of the differing ones as it was before.
fn taken_back(before: Fragments, after: Fragments, one: &Differing) -> Vec<&'static str> {
    let id = |text: &str| Some(TextId::Fragment(revision(text)));
    let old = before.iter().find(|(_, text)| id(text) == one.before);
    let mut texts: Vec<&str> = Vec::new();
    for (_, text) in after {
        match id(text) == one.after {
            true => texts.extend(old.map(|(_, text)| *text)),
            false => texts.push(text),
        }
    }
    if one.after.is_none() {
        let place = before.iter().position(|(_, text)| id(text) == one.before);
        texts.insert(
            place.unwrap_or_default().min(texts.len()),
            old.expect("a text").1,
        );
    }
    texts
}

const CASES: [(Fragments, Fragments); 8] = [
    // Several fragments come at once, two of them into one list.
    (
        &[],
        &[
            (
                "sysctls",
                "machine: {sysctls: {vm.swappiness: 10, vm.dirty_ratio: 5}}\n",
            ),
            (
                "hosts",
                "machine: {network: {extraHostEntries: [{ip: 10.1.0.1, aliases: [a.test]}]}}\n",
            ),
            (
                "more",
                "machine: {network: {extraHostEntries: [{ip: 10.1.0.2, aliases: [b.test]}]}}\n",
            ),
        ],
    ),
    // Each changes its own part of one block.
    (
        &[
            ("one", "machine: {sysctls: {a.one: 1, a.both: 1}}\n"),
            ("two", "machine: {sysctls: {a.two: 1, a.gone: 1}}\n"),
        ],
        &[
            ("one", "machine: {sysctls: {a.one: 2, a.both: 1}}\n"),
            ("two", "machine: {sysctls: {a.two: 2}}\n"),
        ],
    ),
    // Two set the same value: the later one wins.
    (
        &[
            ("one", "machine: {sysctls: {a.x: 1}}\n"),
            ("two", "machine: {sysctls: {a.y: 1}}\n"),
        ],
        &[
            ("one", "machine: {sysctls: {a.x: 2}}\n"),
            ("two", "machine: {sysctls: {a.y: 1, a.x: 3}}\n"),
        ],
    ),
    // A fragment is no longer selected while another changes.
    (
        &[
            (
                "mounts",
                "machine: {kubelet: {extraMounts: [{destination: /var/a, source: /var/a, type: bind}]}}\n",
            ),
            ("labels", "machine: {nodeLabels: {pool: a}}\n"),
        ],
        &[("labels", "machine: {nodeLabels: {pool: b}}\n")],
    ),
    // A new fragment deletes what another one had set.
    (
        &[("labels", "machine: {nodeLabels: {pool: a, zone: b}}\n")],
        &[
            ("labels", "machine: {nodeLabels: {pool: a, zone: b}}\n"),
            ("tidy", "machine: {nodeLabels: {zone: {$patch: delete}}}\n"),
            ("sysctls", "machine: {sysctls: {a.x: 1}}\n"),
        ],
    ),
    // Lists of two fragments, entries in each exchanged.
    (
        &[
            ("one", "machine: {certSANs: [a.test, b.test]}\n"),
            ("two", "machine: {certSANs: [c.test]}\n"),
        ],
        &[
            ("one", "machine: {certSANs: [a.test]}\n"),
            ("two", "machine: {certSANs: [c.test, d.test]}\n"),
        ],
    ),
    // Documents come, change and go.
    (
        &[
            (
                "oom",
                "apiVersion: v1alpha1\nkind: WatchdogTimerConfig\ndevice: /dev/watchdog0\ntimeout: 2m0s\n",
            ),
            (
                "dummy",
                "apiVersion: v1alpha1\nkind: DummyLinkConfig\nname: dummy1\n",
            ),
        ],
        &[
            (
                "oom",
                "apiVersion: v1alpha1\nkind: WatchdogTimerConfig\ndevice: /dev/watchdog0\ntimeout: 3m0s\n",
            ),
            (
                "other",
                "apiVersion: v1alpha1\nkind: DummyLinkConfig\nname: dummy2\n",
            ),
        ],
    ),
    // Entries that merge by their name.
    (
        &[(
            "net",
            "machine: {network: {interfaces: [{interface: eth1, addresses: [10.0.0.2/24]}]}}\n",
        )],
        &[
            (
                "net",
                "machine: {network: {interfaces: [{interface: eth1, addresses: [10.0.0.3/24]}]}}\n",
            ),
            (
                "mtu",
                "machine: {network: {interfaces: [{interface: eth1, mtu: 9000}]}}\n",
            ),
        ],
    ),
];

// covers: OPS-API-1 (each change in a plan names the source without which there is no such change)
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_changed_leaf_has_a_source_that_taken_back_takes_the_change_back() {
    let bench = Bench::start().await;
    let base = bench.bases().await.remove(0).text;
    for (number, (before, after)) in CASES.into_iter().enumerate() {
        let differing = differing(&composition(before), &composition(after));
        let mut texts = BTreeMap::new();
        for (_, text) in before.iter().chain(after) {
            texts.insert(TextId::Fragment(revision(text)), bench.parse(text).await);
        }
        let all = |fragments: Fragments| -> Vec<&str> {
            fragments.iter().map(|(_, text)| *text).collect()
        };
        let old = composed(&bench, &base, &all(before)).await;
        let new = composed(&bench, &base, &all(after)).await;
        let changes = compare(&old, &new, false).changes;
        assert!(!changes.is_empty(), "case {number}");
        for change in &changes {
            let found = reason(change, &differing, &texts).expect("a reason");
            let own = differing.iter().find(|one| one.reason == *found);
            let without = taken_back(before, after, own.expect("it differs"));
            let without = composed(&bench, &base, &without).await;
            let left = compare(&old, &without, false).changes;
            let same = |other: &Change| {
                let name = |change: &Change| change.path.tokens.last().cloned();
                let entry = name(change).is_some_and(|name| name.parse::<usize>().is_ok());
                let place = entry || other.path.tokens == change.path.tokens;
                place
                    && other.document == change.document
                    && other.was == change.was
                    && other.now == change.now
            };
            assert!(
                !left.iter().any(same),
                "case {number}: {change:?} is not {found:?}'s"
            );
        }
    }
}

#[test]
fn a_fragment_that_is_no_longer_selected_is_named_by_what_selected_it() {
    let (before, after) = CASES[3];
    let all = differing(&composition(before), &composition(after));
    let dropped = |one: &Differing| matches!(&one.reason, Reason::Profile { name, .. } if name.as_str() == WORKERS);
    assert!(all.iter().any(dropped));
}
