"""A tree as a Debian package, with the control files of `packaging/debian`."""

import os
import shutil
from pathlib import Path
from string import Template

from .inputs import ARCHITECTURE, PACKAGING, Build, output
from .tree import Tree, below, lay_out, size


def write(build: Build, name: str, tree: Tree) -> Path:
    own = PACKAGING / "debian" / name
    control = Template((own / "control").read_text(encoding="utf-8")).substitute(
        # For dpkg, only a tilde makes 1.0.0-rc.1 older than 1.0.0.
        version=build.version.replace("-", "~"),
        architecture=ARCHITECTURE,
        size=sum(map(size, tree.values())) // 1024,
    )
    root = build.scratch / f"{name}.deb"
    lay_out(build, {**tree, **below("DEBIAN", own), "DEBIAN/control": control.encode()}, root)
    file = build.out / f"{name}_{build.version}_{ARCHITECTURE}.deb"
    compression = ["-Znone"] if build.fast else ["-Zzstd", "-z12"]
    dated = {**os.environ, "SOURCE_DATE_EPOCH": str(build.time)}
    output("dpkg-deb", "--root-owner-group", *compression, "--build", root, file, environment=dated)
    shutil.rmtree(root)
    return file
