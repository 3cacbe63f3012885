"""What the evaluation package holds: the parts of the development stack."""

import json
import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from . import licences
from .contents import Package, stripped
from .inputs import CHECKOUT, PARTS, Build, output
from .licences import Work
from .tree import Tree, below

NAME = "bronzeward-evaluation"
PLACE = f"usr/lib/{NAME}"

# PostgreSQL and Node.js of conda-forge, which `./dev` installs here as if for PLACE.
RUNTIME = PARTS / "evaluation"
PROGRAMS = ["postgres", "initdb", "psql", "pg_dump", "pg_restore", "createdb", "dropdb", "node"]
# What PostgreSQL opens while it makes a database and runs.
DATA = [
    "lib/plpgsql.so",
    "lib/dict_snowball.so",
    "share/*.*",
    "share/extension/plpgsql*",
    "share/timezonesets/*",
    "share/tsearch_data/*",
    "share/zoneinfo/**/*",
]

PROVIDER = CHECKOUT / "fixtures/oidc"


def package(build: Build) -> Package:
    taken = {RUNTIME / "bin" / name for name in PROGRAMS}
    taken |= {library for library in libraries(taken) if library.is_relative_to(RUNTIME)}
    taken |= {file for pattern in DATA for file in RUNTIME.glob(pattern) if file.is_file()}
    programs: Tree = {
        f"usr/bin/{NAME}": stripped(build, build.programs / NAME),
        f"{PLACE}/bin/talos-node": stripped(build, PARTS / "bin/talos-node"),
        f"{PLACE}/bin/bao": PARTS / "bin/bao",
        **{f"{PLACE}/{file.relative_to(RUNTIME)}": file for file in taken},
        **below(f"{PLACE}/oidc", PROVIDER, "*.mjs"),
    }
    works = licences.crates(NAME) | licences.go_modules(PARTS / "bin/talos-node")
    works |= {_openbao(), *_from_conda(taken)}
    locked = json.loads((PROVIDER / "package-lock.json").read_bytes())["packages"]
    for place, module in locked.items():
        if place and not module.get("dev"):
            programs |= below(f"{PLACE}/oidc/{place}", PROVIDER / place)
            name, texts = place.rpartition("node_modules/")[2], licences.texts(PROVIDER / place)
            works.add(Work("npm", name, module["version"], module["license"], texts))
    return Package(NAME, programs, {}, works)


def libraries(programs: Iterable[Path]) -> set[Path]:
    """What these programs load, under the names by which they ask for it."""
    found = re.findall(r"(/.+) \(0x", output("ldd", *programs))
    return {Path(os.path.normpath(path)) for path in found}


def _openbao() -> Work:
    [notice] = (PARTS / "openbao").rglob("NOTICE")
    version = output(PARTS / "bin/bao", "version").split()[1]
    return Work("program", "OpenBao", version, "MPL-2.0", licences.texts(notice.parent))


def _from_conda(taken: set[Path]) -> Iterator[Work]:
    names = {str(file.relative_to(RUNTIME)) for file in taken}
    for record in (RUNTIME / "conda-meta").glob("*.json"):
        one = json.loads(record.read_bytes())
        if not names.isdisjoint(one["files"]):
            texts = licences.read(Path(one["extracted_package_dir"], "info/licenses").rglob("*"))
            yield Work("conda-forge", one["name"], one["version"], one["license"], texts)
