//! The table of effects, held to what a node answers.

use bronzeward_harness::node::{MachineType, Options, TalosNode};
use bronzeward_harness::run_dir::RunDir;
use bronzeward_machineconfig::changes::compare;
use bronzeward_machineconfig::changes::effect::{Around, Effect, LINES};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::talos::Contract;

use super::bench::Bench;

/// A node, and the configuration that it made for itself.
fn node() -> (TalosNode, String, RunDir) {
    let dir = RunDir::new("effects").expect("a folder");
    let state = dir.path().join("state");
    let options = Options {
        machine_type: MachineType::ControlPlane,
        platform: "metal",
        state: Some(state.clone()),
        ..Options::default()
    };
    let node = TalosNode::start(&options).expect("a node");
    let running = std::fs::read_to_string(state.join("config.yaml")).expect("its configuration");
    (node, running, dir)
}

/// A change for each line of the table, and some that fall under none.
const EXAMPLES: [(&str, &str); 44] = [
    (
        "RegistryAuthConfig/",
        "apiVersion: v1alpha1\nkind: RegistryAuthConfig\nname: a.test\nusername: a\npassword: b\n",
    ),
    ("debug", "debug: true\n"),
    (
        "cluster",
        "cluster: {discovery: {registries: {service: {disabled: true}}}}\n",
    ),
    ("cluster/etcd", "cluster: {etcd: {extraArgs: {a: b}}}\n"),
    (
        "cluster/externalCloudProvider",
        "cluster: {externalCloudProvider: {enabled: true}}\n",
    ),
    (
        "cluster/network/dnsDomain",
        "cluster: {network: {dnsDomain: kelp.test}}\n",
    ),
    (
        "cluster/network/serviceSubnets",
        "cluster: {network: {serviceSubnets: [10.97.0.0/16]}}\n",
    ),
    (
        "machine/acceptedCAs",
        "machine: {acceptedCAs: [{crt: CRT}]}\n",
    ),
    ("machine/ca", "machine: {ca: {crt: CRT, key: KEY}}\n"),
    ("machine/certSANs", "machine: {certSANs: [kelp.test]}\n"),
    (
        "machine/controlPlane",
        "machine: {controlPlane: {scheduler: {disabled: true}}}\n",
    ),
    (
        "machine/features/hostDNS",
        "machine: {features: {hostDNS: {resolveMemberNames: true}}}\n",
    ),
    (
        "machine/features/imageCache",
        "machine: {features: {imageCache: {localEnabled: true}}}\n",
    ),
    (
        "machine/features/kubePrism",
        "machine: {features: {kubePrism: {port: 7447}}}\n",
    ),
    (
        "machine/features/kubernetesTalosAPIAccess",
        "machine: {features: {kubernetesTalosAPIAccess: {enabled: false}}}\n",
    ),
    (
        "machine/features/nodeAddressSortAlgorithm",
        "machine: {features: {nodeAddressSortAlgorithm: v1}}\n",
    ),
    ("machine/install", "machine: {install: {disk: /dev/vdb}}\n"),
    (
        "machine/kernel",
        "machine: {kernel: {modules: [{name: btrfs}]}}\n",
    ),
    (
        "machine/kubelet",
        "machine: {kubelet: {extraArgs: {v: \"2\"}}}\n",
    ),
    (
        "machine/logging",
        "machine: {logging: {destinations: [{endpoint: \"tcp://127.0.0.1:5140\", format: json_lines}]}}\n",
    ),
    (
        "machine/network",
        "machine: {network: {extraHostEntries: [{ip: 10.1.0.1, aliases: [a.test]}]}}\n",
    ),
    (
        "machine/nodeAnnotations",
        "machine: {nodeAnnotations: {a: b}}\n",
    ),
    ("machine/nodeLabels", "machine: {nodeLabels: {a: b}}\n"),
    (
        "machine/nodeTaints",
        "machine: {nodeTaints: {a: \"b:NoSchedule\"}}\n",
    ),
    (
        "machine/pods",
        "machine: {pods: [{apiVersion: v1, kind: Pod, metadata: {name: a}}]}\n",
    ),
    (
        "machine/registries",
        "machine: {registries: {mirrors: {a.test: {endpoints: [\"https://b.test\"]}}}}\n",
    ),
    (
        "machine/registries/config/*/auth",
        "machine: {registries: {config: {a.test: {auth: {username: a}}}}}\n",
    ),
    (
        "machine/seccompProfiles",
        "machine: {seccompProfiles: [{name: a.json, value: {a: b}}]}\n",
    ),
    (
        "machine/sysctls",
        "machine: {sysctls: {vm.swappiness: 10}}\n",
    ),
    ("machine/sysfs", "machine: {sysfs: {a.b: c}}\n"),
    ("machine/time", "machine: {time: {servers: [time.test]}}\n"),
    (
        "EnvironmentConfig/variables",
        "apiVersion: v1alpha1\nkind: EnvironmentConfig\nvariables: {A: b}\n",
    ),
    (
        "VolumeConfig/encryption",
        "apiVersion: v1alpha1\nkind: VolumeConfig\nname: EPHEMERAL\nencryption: {provider: luks2, keys: [{slot: 0, nodeID: {}}]}\n",
    ),
    (
        "",
        "apiVersion: v1alpha1\nkind: DummyLinkConfig\nname: dummy1\n",
    ),
    (
        "",
        "machine: {files: [{path: /var/a, op: create, permissions: 0o600, content: a}]}\n",
    ),
    ("", "machine: {env: {A: b}}\n"),
    ("", "machine: {udev: {rules: [a]}}\n"),
    (
        "",
        "machine: {disks: [{device: /dev/vdb, partitions: [{mountpoint: /var/a}]}]}\n",
    ),
    ("", "machine: {baseRuntimeSpecOverrides: {a: b}}\n"),
    ("", "machine: {features: {diskQuotaSupport: false}}\n"),
    ("", "machine: {features: {apidCheckExtKeyUsage: false}}\n"),
    ("", "machine: {features: {$patch: delete}}\n"),
    ("", "machine: {token: abcdef.0123456789abcdef}\n"),
    (
        "",
        "machine: {systemDiskEncryption: {ephemeral: {provider: luks2, keys: [{slot: 0, nodeID: {}}]}}}\n",
    ),
];

// covers: OPS-API-2 (the effect that a plan shows for a change is what a node does with it)
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_answers_each_change_as_the_table_of_effects_says() {
    let bench = Bench::start().await;
    let (node, running, _dir) = node();
    let running = bench.compose(&Plaintext::new(running), &[]).await;
    let running = running.unwrap_or_else(|error| panic!("it is encoded: {error}"));
    let text = running.expose().as_bytes().to_vec();
    node.control()
        .edit_whole(text)
        .await
        .expect("it is written anew");
    let before = bench.parse(running.expose()).await;
    // Another authority's certificate and key than the machine's own.
    let last = |name: &str| {
        let lines = running.expose().lines();
        let mut own = lines.filter_map(|line| line.trim().strip_prefix(name));
        own.next_back().expect("a member").to_owned()
    };
    let (crt, key) = (last("crt: "), last("key: "));
    for line in LINES {
        let kind = line.kind.map_or(String::new(), |kind| format!("{kind}/"));
        let name = format!("{kind}{}", line.path);
        assert!(
            EXAMPLES.iter().any(|(path, _)| *path == name),
            "{name} is not asked"
        );
    }
    let contract = Contract {
        major: 1,
        minor: 13,
    };
    for (path, fragment) in EXAMPLES {
        let fragment = Plaintext::new(fragment.replace("CRT", &crt).replace("KEY", &key));
        let wanted = bench
            .compose(&running, std::slice::from_ref(&fragment))
            .await;
        let wanted = wanted.unwrap_or_else(|error| panic!("{path} {}: {error}", fragment.expose()));
        let after = bench.parse(wanted.expose()).await;
        let changes = compare(&before, &after, false).changes;
        let around = Around::of(contract, &before, &after);
        let effects: Vec<Effect> = changes.iter().map(|one| around.effect(one)).collect();
        let said = effects.iter().copied().max().expect("it changes something");
        let kind = LINES.iter().find(|line| {
            let kind = line.kind.map_or(String::new(), |kind| format!("{kind}/"));
            format!("{kind}{}", line.path) == path
        });
        assert!(
            kind.is_none_or(|line| effects.contains(&line.effect)),
            "{path}: {effects:?}"
        );
        let answer = node
            .control()
            .edit_whole(wanted.expose().as_bytes().to_vec())
            .await;
        let refusal = answer
            .err()
            .map(|error| error.to_string())
            .unwrap_or_default();
        let reboot = refusal.contains("would have to reboot");
        assert_eq!(
            reboot,
            !refusal.is_empty(),
            "{}: {refusal}",
            fragment.expose()
        );
        assert_eq!(reboot, said == Effect::Reboot, "{}", fragment.expose());
    }
}

// covers-part: OPS-API-2 (a change that no node takes)
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_takes_no_configuration_without_its_main_document() {
    let bench = Bench::start().await;
    let (node, running, _dir) = node();
    let before = bench.parse(&running).await;
    let bare = "apiVersion: v1alpha1\nkind: DummyLinkConfig\nname: dummy1\n";
    let after = bench.parse(bare).await;
    let around = Around::of(
        Contract {
            major: 1,
            minor: 13,
        },
        &before,
        &after,
    );
    let changes = compare(&before, &after, false).changes;
    let gone = changes
        .iter()
        .filter(|change| change.document.kind.is_none());
    assert!(
        gone.map(|change| around.effect(change))
            .all(|effect| effect == Effect::Refused)
    );
    let refusal = node.control().edit_whole(bare.as_bytes().to_vec()).await;
    assert!(
        refusal
            .expect_err("it is refused")
            .to_string()
            .contains("refuses")
    );
}
