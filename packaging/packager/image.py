"""A tree as an OCI image of one layer, in the archive form that skopeo and podman read."""

import hashlib
import json
from datetime import UTC, datetime
from pathlib import Path

from .inputs import ARCHITECTURE, Build
from .tree import Tree, compress, sha256, size, write_tar

USER = 65532
MEDIA = "application/vnd.oci.image"

# What a runtime mounts over, and a name for the user.
BASE: Tree = {
    "dev": None,
    "proc": None,
    "etc/bronzeward": None,
    "etc/passwd": f"bronzeward:x:{USER}:{USER}::/:/nonexistent\n".encode(),
    "etc/group": f"bronzeward:x:{USER}:\n".encode(),
}


def write(build: Build, tree: Tree) -> Path:
    layout: Tree = {"oci-layout": _json({"imageLayoutVersion": "1.0.0"})}

    def blob(kind: str, content: Path | bytes) -> dict[str, object]:
        digest = (
            sha256(content) if isinstance(content, Path) else hashlib.sha256(content).hexdigest()
        )
        layout[f"blobs/sha256/{digest}"] = content
        return {"mediaType": f"{MEDIA}.{kind}", "digest": f"sha256:{digest}", "size": size(content)}

    layer = write_tar(build, BASE | tree, build.scratch / "layer.tar")
    configuration = _configuration(build, sha256(layer))
    manifest = {
        "schemaVersion": 2,
        "mediaType": f"{MEDIA}.manifest.v1+json",
        "config": blob("config.v1+json", configuration),
        "layers": [blob("layer.v1.tar+gzip", compress(build, layer, layer.with_suffix(".tgz")))],
    }
    named = blob("manifest.v1+json", _json(manifest))
    named["annotations"] = {"org.opencontainers.image.ref.name": build.version}
    layout["index.json"] = _json({"schemaVersion": 2, "manifests": [named]})
    return write_tar(
        build, layout, build.out / f"bronzeward_{build.version}_{ARCHITECTURE}.oci.tar"
    )


def _configuration(build: Build, layer: str) -> bytes:
    process = {
        "User": f"{USER}:{USER}",
        "Env": ["PATH=/usr/bin"],
        "Entrypoint": ["/usr/bin/bronzeward"],
        "Cmd": ["serve", "--config", "/etc/bronzeward/config.yaml"],
        "ExposedPorts": {"8080/tcp": {}, "9464/tcp": {}},
        "Labels": {
            "org.opencontainers.image.title": "Bronzeward",
            "org.opencontainers.image.version": build.version,
            "org.opencontainers.image.licenses": "Apache-2.0",
        },
    }
    return _json(
        {
            "created": datetime.fromtimestamp(build.time, UTC).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "architecture": ARCHITECTURE,
            "os": "linux",
            "config": process,
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{layer}"]},
        }
    )


def _json(value: object) -> bytes:
    return json.dumps(value, sort_keys=True).encode()
