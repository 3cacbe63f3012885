"""The work of others in a package, each with its licence and that licence's text."""

import functools
import json
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any, NamedTuple

from .inputs import CHECKOUT, PackagingError, output

# A Go module does not name its licence. The first of these that its text has tells it.
KNOWN = {
    "Mozilla Public License": "MPL-2.0",
    "Apache License": "Apache-2.0",
    "Permission is hereby granted": "MIT",
    "endorse or promote": "BSD-3-Clause",
    "Redistribution and use": "BSD-2-Clause",
    "Permission to use, copy, modify": "ISC",
}


class Work(NamedTuple):
    kind: str
    name: str
    version: str
    licence: str
    texts: tuple[str, ...]


def texts(folder: Path) -> tuple[str, ...]:
    named = re.compile(r"(un)?licen[sc]e|copying|copyright|notice", re.IGNORECASE)
    return read(file for file in folder.iterdir() if named.match(file.name))


def read(files: Iterable[Path]) -> tuple[str, ...]:
    found = (file for file in sorted(files) if file.is_file())
    return tuple(file.read_text(encoding="utf-8", errors="replace").strip() for file in found)


def crates(package: str) -> set[Work]:
    """What a package of the workspace may link, with the C library."""
    workspace = _workspace()
    known = {one["id"]: one for one in workspace["packages"]}
    needs = {node["id"]: node["deps"] for node in workspace["resolve"]["nodes"]}
    reached = [key for key, one in known.items() if one["name"] == package]
    for key in reached:
        for needed in needs[key]:
            linked = any(use["kind"] is None for use in needed["dep_kinds"])
            if linked and needed["pkg"] not in reached:
                reached.append(needed["pkg"])
    glibc = output("getconf", "GNU_LIBC_VERSION").split()[1]
    lesser = read([Path("/usr/share/common-licenses/LGPL-2.1")])
    works = {Work("library", "glibc", glibc, "LGPL-2.1-or-later", lesser)}
    for one in (known[key] for key in reached if known[key]["source"]):
        own = texts(Path(one["manifest_path"]).parent)
        licence = one["license"] or _told_by(one["name"], own)
        works.add(Work("crate", one["name"], one["version"], licence, own))
    return works


def go_modules(program: Path) -> set[Work]:
    """What a Go program says that it was built from."""
    cache, go = map(Path, output("go", "env", "GOMODCACHE", "GOROOT").splitlines())
    first, *lines = output("go", "version", "-m", program).splitlines()
    modules: list[list[str]] = []
    for words in map(str.split, lines):
        if words[:1] == ["=>"]:
            modules[-1] = words[1:3]
        elif words[:1] == ["dep"]:
            modules.append(words[1:3])
    works = {Work("go", "std", first.split()[-1], "BSD-3-Clause", texts(go))}
    for name, version in modules:
        folder = re.sub("[A-Z]", lambda letter: f"!{letter[0].lower()}", f"{name}@{version}")
        own = texts(cache / folder)
        works.add(Work("go", name, version, _told_by(name, own), own))
    return works


def page(works: set[Work]) -> bytes:
    """The list, and then each text once."""
    numbers = {(CHECKOUT / "LICENSE").read_text(encoding="utf-8").strip(): 1}
    lines = [
        "Bronzeward is under the Apache License 2.0 [1]. It comes with this work of others:",
        "",
    ]
    for work in sorted(works):
        cited = "".join(f" [{numbers.setdefault(text, len(numbers) + 1)}]" for text in work.texts)
        lines.append(f"{work.kind} {work.name} {work.version}: {work.licence}{cited}")
    lines += [f"\n==== [{number}] ====\n\n{text}" for text, number in numbers.items()]
    return "\n".join([*lines, ""]).encode()


def _told_by(name: str, own: tuple[str, ...]) -> str:
    whole = " ".join(" ".join(own).split())
    for words, licence in KNOWN.items():
        if words in whole:
            return licence
    raise PackagingError(f"the licence of {name} is none of KNOWN in packager/licences.py")


@functools.cache
def _workspace() -> Any:
    host = output("rustc", "--print", "host-tuple").strip()
    asked = ["--format-version=1", "--locked", "--filter-platform", host]
    return json.loads(output("cargo", "metadata", *asked))
