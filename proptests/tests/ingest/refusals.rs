//! Inputs that the real parser takes and an ingestion refuses.

use bronzeward_machineconfig::ingest::Purpose;

use super::bench::Bench;
use super::rule;

// covers: IC-ING-6 (a text is refused where no path could name a place or YAML would be misread)
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn inputs_that_no_path_could_name_or_that_read_otherwise_than_they_look_are_refused() {
    let bench = Bench::start().await;
    let base = [
        (
            "a key twice",
            "machine: {token: wren.b}\nmachine: {token: heron.c}\n",
            "parse",
        ),
        (
            "a key twice in another spelling",
            "machine:\n  nodeLabels: {\"a\": wren, \"\\x61\": heron}\n",
            "parse",
        ),
        (
            "a key twice in JSON",
            "{\"machine\":{\"token\":\"a\"},\"machine\":{\"token\":\"b\"}}",
            "parse",
        ),
        (
            "a key that is a list",
            "machine:\n  nodeLabels:\n    ? [wren]\n    : b\n",
            "parse",
        ),
        (
            "a key that holds a bar",
            "machine:\n  nodeLabels: {\"a|yaml\": wren}\n",
            "parse",
        ),
        (
            "a binary key",
            "machine:\n  nodeLabels:\n    !!binary d3Jlbg==: b\n",
            "parse",
        ),
        ("a tab as indentation", "machine:\n\ttoken: wren\n", "parse"),
        (
            "a lone surrogate",
            "machine: {env: {B: \"\\ud800\"}}\n",
            "parse",
        ),
        (
            "a zero byte",
            "machine: {env: {A: \"wren\\0y\"}}\n",
            "parse",
        ),
        ("nothing", "", "parse"),
        ("comments only", "# nothing yet\n", "parse"),
        ("markers only", "---\n---\n", "parse"),
        (
            "a list of operations",
            "- {op: replace, path: /cluster/clusterName, value: wren}\n",
            "parse",
        ),
        (
            "a local tag",
            "machine:\n  token: !vault wren\n",
            "local-tag",
        ),
        (
            "reserved text",
            "machine:\n  env: {A: \"echo '!bwref wren'\"}\n",
            "reserved-text",
        ),
        (
            "a directive in a configuration",
            "machine:\n  sysctls: {$patch: delete}\n",
            "patch-directive",
        ),
        (
            "an alias of itself",
            "machine:\n  kubelet:\n    extraConfig: &x {a: *x}\n",
            "parse",
        ),
    ];
    for (what, text, wanted) in base {
        let actual = rule(&bench, Purpose::Base, text).await;
        assert_eq!(actual.as_deref(), Some(wanted), "{what}");
    }
    let fragments = [
        (
            "a list of operations",
            "- {op: replace, path: /cluster/clusterName, value: wren}\n",
            "json-patch",
        ),
        (
            "operations as JSON",
            "[{\"op\":\"replace\",\"path\":\"/a\",\"value\":\"wren\"}]",
            "json-patch",
        ),
        (
            "a near miss",
            "machine:\n  sysctls: {$patch: Delete}\n",
            "patch-directive",
        ),
        (
            "another directive",
            "machine:\n  sysctls: {$patch: replace}\n",
            "patch-directive",
        ),
        (
            "a directive with company",
            "machine:\n  sysctls: {$patch: delete, a: wren}\n",
            "patch-directive",
        ),
        (
            "a directive in a list",
            "machine:\n  network:\n    interfaces:\n      - interface: eth0\n        $patch: delete\n",
            "patch-directive",
        ),
        (
            "a directive used twice",
            "machine:\n  sysctls: &d {$patch: delete}\n  nodeLabels: *d\n",
            "patch-directive",
        ),
        (
            "a tag on a key",
            "machine:\n  nodeLabels:\n    !bwref a/key: b\n",
            "tag-place",
        ),
        (
            "a tag on a list",
            "machine:\n  certSANs: !bwref [wren]\n",
            "tag-place",
        ),
        (
            "an undeclared name",
            "machine:\n  token: !bwref a/pass\n",
            "undeclared",
        ),
        (
            "a name out of the grammar",
            "machine:\n  token: !bwref Wren\n",
            "name-grammar",
        ),
        (
            "an unknown document",
            "apiVersion: v1\nkind: Secret\nstringData: {password: heron-55-lane}\n",
            "unknown-kind",
        ),
        (
            "an unknown field",
            "machine:\n  nosuch: wren\n",
            "unknown-field",
        ),
    ];
    for (what, text, wanted) in fragments {
        let actual = rule(&bench, Purpose::Fragment, text).await;
        assert_eq!(actual.as_deref(), Some(wanted), "{what}");
    }
    for accepted in [
        "machine:\n  sysctls: {$patch: delete}\n",
        "machine:\n  sysctls: {a.b: {$patch: delete}, e.f: \"3\"}\n",
    ] {
        assert_eq!(
            rule(&bench, Purpose::Fragment, accepted).await,
            None,
            "{accepted}"
        );
    }
    bench.renderer.stop().await;
}
