"""The packed chart rendered by Helm, and its pod run as a kubelet would set it up."""

import json
import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from packager.inputs import CHECKOUT, PARTS

from .roots import Words, confined, give, new_folder, run, succeeds, until

HELM = PARTS / "helm/bin/helm"

# The values that the operator's page gives.
PAGE = (CHECKOUT / "docs/operator/install.md").read_text()
[EXAMPLE] = re.findall(r"```yaml\n(.*?)```", PAGE, re.DOTALL)


def helm(word: str, chart: Path, values: dict[str, Any]) -> tuple[int, str]:
    """With these values, by their dotted names, over those of the page."""
    given = [f"--set-json={name}={json.dumps(value)}" for name, value in values.items()]
    with tempfile.NamedTemporaryFile("w") as example:
        print(EXAMPLE, file=example, flush=True)
        return run([HELM, word, chart, "--values", example.name, *given])


def render(chart: Path, values: dict[str, Any]) -> dict[str, Any]:
    """The objects by their kinds."""
    code, said = helm("template", chart, values)
    assert code == 0, said
    return {one["kind"]: one for one in yaml.safe_load_all(said)}


class Pod:
    def __init__(
        self,
        work: Path,
        root: Path,
        entry: Words,
        objects: dict[str, Any],
        given: dict[str, dict[str, str]],
    ) -> None:
        """`given` has the operator's own Secrets and ConfigMaps by name."""
        self.root, self.entry, self.log = root, entry, new_folder(work) / "log"
        self.spec = objects["Deployment"]["spec"]["template"]["spec"]
        [self.server] = self.spec["containers"]
        data = given | {objects["ConfigMap"]["metadata"]["name"]: objects["ConfigMap"]["data"]}
        self.volumes = {}
        for volume in self.spec["volumes"]:
            source = volume.get("secret") or volume["configMap"]
            files = data[source.get("secretName") or source["name"]]
            self.volumes[volume["name"]] = _project(work, files, source.get("defaultMode", 0o644))

    def command(self, container: dict[str, Any]) -> Words:
        words = [*confined(self.root, self.spec["securityContext"]["runAsUser"])]
        for mount in container["volumeMounts"]:
            (self.root / mount["mountPath"][1:]).mkdir(parents=True, exist_ok=True)
            words += ["--ro-bind", self.volumes[mount["name"]], mount["mountPath"]]
        return [*words, "--as-pid-1", *self.entry, *container["args"]]

    def address(self, port: str) -> str:
        [number] = (one["containerPort"] for one in self.server["ports"] if one["name"] == port)
        return f"http://127.0.0.1:{number}"

    def probes(self) -> list[str]:
        asked = (
            self.server[f"{one}Probe"]["httpGet"] for one in ("startup", "liveness", "readiness")
        )
        return [self.address(one["port"]) + one["path"] for one in asked]

    @contextmanager
    def started(self) -> Iterator[None]:
        for container in self.spec["initContainers"]:
            succeeds(self.command(container))
        with (
            self.log.open("w") as log,
            subprocess.Popen(self.command(self.server), stderr=log) as server,
        ):
            try:
                until("it serves", lambda: server.poll() or '"serving"' in self.log.read_text())
                assert server.poll() is None, self.log.read_text()
                yield
            finally:
                server.kill()


def _project(work: Path, files: dict[str, str], mode: int) -> Path:
    """A volume: each name is a link through `..data` into a folder that Kubernetes swaps."""
    volume = new_folder(work)
    (volume / "..1").mkdir()
    (volume / "..data").symlink_to("..1")
    for name, text in files.items():
        (volume / "..1" / name).write_text(text)
        (volume / "..1" / name).chmod(mode)
        (volume / name).symlink_to(f"..data/{name}")
    return give(volume)
