"""The chart's values, and the image under its pod."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from packager.inputs import PACKAGING, VERSION

from .browser import Browser
from .chart import Pod, helm, render
from .dist import Dist
from .evaluation import Evaluation, free_ports
from .roots import confined, run, succeeds

ROLES = {name: f"own-{name}" for name in ("ingestion", "compiler", "executor", "metadata")}

# Each value of the schema, other than its default.
VALUES: dict[str, Any] = {
    "image.repository": "other.example/server",
    "image.tag": "own-tag",
    "image.digest": "sha256:" + "ab" * 32,
    "image.pullPolicy": "Never",
    "image.pullSecrets": [{"name": "own-pull"}],
    "replicas": 7,
    "existingSecret": "own-secret",
    "authoritiesConfigMap": "own-authorities",
    "config.database.dsn": "postgres://own@db-1:5433,db-2/own",
    "config.database.connections": 9,
    "config.database.maxLifetime": "11m",
    "config.database.tls": {"mode": "verify-ca"},
    "config.auth.oidc.issuer": "https://own.example",
    "config.auth.roles": {"viewer": ["own-viewers"]},
    "config.auth.signIn": {"cliClientId": "own-command-line"},
    "config.auth.deniedSubjects": [{"iss": "https://own.example", "sub": "gone"}],
    "config.web.address": "https://pages.example",
    "config.web.clientId": "own-pages",
    "config.web.clientSecretFile": "/run/bronzeward/secrets/web",
    "config.web.notice": "Staging: nothing is real",
    "config.provider.address": ["https://bao-1.example", "https://bao-2.example"],
    "config.provider.plainHTTPHosts": ["plain.example"],
    "config.provider.caFile": "/run/bronzeward/authorities/bao.pem",
    "config.provider.namespace": "own-namespace",
    "config.provider.mounts": {"kv": "own-kv"},
    "config.provider.keys": {"digest": "own-digest"},
    "config.provider.auth": {"method": "kubernetes", "roles": ROLES},
    "config.provider.reportTokenFile": "/run/bronzeward/secrets/report",
    "config.renderer": {"memory": "300MiB"},
    "config.ingestion": {"lease": "21s"},
    "config.execution": {"driftInterval": "13m"},
    "config.observed": {"ceiling": "observe"},
    "config.apps": {"window": "95s"},
    "config.operations.interval": "17s",
    "config.operations.drain": "8s",
    "config.log": {"format": "text"},
    "listen.address": "[::]",
    "listen.api": 8181,
    "listen.operations": 9191,
    "networkPolicy.clients": [{"ipBlock": {"cidr": "192.0.2.0/25"}}],
    "networkPolicy.monitoring": [{"ipBlock": {"cidr": "192.0.2.128/25"}}],
    "networkPolicy.peers": {
        "talos": {"port": 50001, "to": [{"ipBlock": {"cidr": "198.51.100.0/24"}}]}
    },
    "resources": {"limits": {"memory": "3Gi"}},
    "podAnnotations": {"note": "own-note"},
    "nodeSelector": {"pool": "own-pool"},
    "tolerations": [{"key": "own-taint"}],
    "affinity": {
        "podAntiAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "own-zone"}]
        }
    },
}
# Those that take something away, and the one that Helm gives a subchart.
SWITCHES: dict[str, Any] = {"recovery.start": True, "networkPolicy.enabled": False, "global": {}}


def names(schema: dict[str, Any]) -> Iterator[str]:
    for name, inner in schema.get("properties", {}).items():
        yield from [f"{name}.{below}" for below in names(inner)] or [name]


def leaves(value: Any) -> set[Any]:
    inner = list(value.values()) if isinstance(value, dict) else value
    return set().union(*map(leaves, inner)) if isinstance(inner, list) else {value}


# covers-part: OPS-PKG-5 (the chart renders for each value of its schema)
def test_each_value_of_the_schema_reaches_the_objects(dist: Dist) -> None:
    schema = json.loads((PACKAGING / "chart/values.schema.json").read_text())
    assert set(names(schema)) == {*VALUES, *SWITCHES}
    objects = render(dist.chart, VALUES)
    config = yaml.safe_load(objects["ConfigMap"]["data"]["config.yaml"])
    joined = [
        VALUES[one] for one in ("image.repository", "image.tag", "image.digest", "listen.address")
    ]
    assert leaves(VALUES) - leaves([objects, config]) == set(joined)
    assert "{}:{}@{}".format(*joined) in leaves(objects)
    assert (config["listen"], config["operations"]["listen"]) == ("[::]:8181", "[::]:9191")
    assert "executorTokenFile" not in config["provider"]
    assert objects["Deployment"]["spec"]["template"]["spec"]["automountServiceAccountToken"]
    objects = render(dist.chart, VALUES | SWITCHES)
    assert objects["Deployment"]["spec"]["replicas"] == 1
    assert "NetworkPolicy" not in objects


# covers-part: OPS-PKG-5 (the chart refuses other values)
@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("replicaCount", 2),
        ("replicas", -1),
        ("existingSecret", ""),
        ("image.pullPolicy", "Sometimes"),
        ("recovery.start", "yes"),
        ("listen.api", 80),
        ("config.listen", "0.0.0.0:1"),
        ("config.database.password", "planted"),
        ("config.database.dsn", "postgres://bronzeward:planted@db.example/bronzeward"),
        ("config.database.dsn", "host=db.example password=planted"),
        ("config.provider.token", "planted"),
        ("config.web.clientSecret", "planted"),
    ],
)
def test_another_value_or_a_secret_is_refused_by_its_name(
    dist: Dist, name: str, value: object
) -> None:
    code, said = helm("template", dist.chart, {name: value})
    assert code != 0
    assert f"{name.rpartition('.')[2]}'" in said
    assert "planted" not in said


def test_the_pages_values_give_a_restricted_pod_without_a_right_in_its_cluster(dist: Dist) -> None:
    assert helm("lint", dist.chart, {})[0] == 0
    objects = render(dist.chart, {})
    assert set(objects) == {"ConfigMap", "Deployment", "NetworkPolicy", "Service", "ServiceAccount"}
    assert objects["Deployment"]["spec"]["strategy"] == {"type": "Recreate"}
    template = objects["Deployment"]["spec"]["template"]
    assert objects["Service"]["spec"]["selector"] == template["metadata"]["labels"]
    assert "operations" not in leaves(objects["NetworkPolicy"])
    pod = template["spec"]
    assert not pod["automountServiceAccountToken"]
    assert pod["securityContext"]["runAsNonRoot"]
    assert pod["securityContext"]["seccompProfile"] == {"type": "RuntimeDefault"}
    for container in pod["initContainers"] + pod["containers"]:
        assert container["image"] == f"registry.example/bronzeward:{VERSION}"
        assert container["securityContext"] == {
            "allowPrivilegeEscalation": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"]},
        }


def pod_on(
    peers: Evaluation, work: Path, dist: Dist, bundle: Path, *, recovery: bool = False
) -> Pod:
    api, operations = free_ports()
    values = {
        "listen": {"address": "127.0.0.1", "api": api, "operations": operations},
        "recovery.start": recovery,
        "config.database": {"dsn": peers.new_database(), "tls": {"mode": "disable"}},
        "config.auth.oidc": peers.config["auth"]["oidc"],
        "config.provider.address": peers.config["provider"]["address"],
        "config.provider.plainHTTPHosts": ["127.0.0.1"],
    }
    entry = json.loads((bundle / "config.json").read_text())["process"]["args"][:1]
    given = {"bronzeward": peers.secrets(), "authorities": {}}
    return Pod(work, bundle / "rootfs", entry, render(dist.chart, values), given)


# covers: OPS-PKG-4 (the image migrates, serves and publishes as user 65532 on a read-only root)
# covers: OPS-PKG-5 (the chart takes the values of its schema alone, and its command lines and mounts start the image's programs)
def test_the_image_migrates_serves_and_publishes_in_the_charts_pod(
    peers: Evaluation, work: Path, dist: Dist, bundle: Path
) -> None:
    pod = pod_on(peers, work, dist, bundle)
    user = json.loads((bundle / "config.json").read_text())["process"]["user"]["uid"]
    assert user == pod.spec["securityContext"]["runAsUser"] == 65532
    programs = {one.name for one in pod.root.glob("**/*bin/*")}
    assert programs == {"bronzeward", "bronzeward-agent", "bronzectl"}
    assert VERSION in succeeds([*confined(pod.root, user), "bronzectl", "--version"])
    with pod.started():
        for probe in pod.probes():
            Browser().open(probe)
        peers.use(pod.address("api"))
        peers.take_in()
        assert len(peers.shell.succeeds("bronzectl release list -o name").split()) == 1


def test_a_pod_that_is_started_for_recovery_gets_requests_before_the_entry(
    peers: Evaluation, work: Path, dist: Dist, bundle: Path
) -> None:
    pod = pod_on(peers, work, dist, bundle, recovery=True)
    with pod.started():
        for probe in pod.probes():
            Browser().open(probe)
        assert "recovery" in Browser().open(pod.address("operations") + "/readyz", status=503).text


# covers-part: OPS-PKG-6 (secrets as Kubernetes lays them)
def test_a_secrets_volume_is_taken_with_the_charts_mode_and_refused_with_the_usual_one(
    peers: Evaluation, work: Path, dist: Dist, bundle: Path
) -> None:
    pod = pod_on(peers, work, dist, bundle)
    check = pod.spec["initContainers"][0]
    succeeds(pod.command(check))
    (pod.volumes["secrets"] / "compiler").chmod(0o644)
    for container in (check, pod.server):
        code, said = run(pod.command(container))
        assert code != 0
        assert re.search(r"provider.compilerTokenFile\b.* is closed to all but", said)
