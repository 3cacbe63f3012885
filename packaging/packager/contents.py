"""What the packages of server, command line and agent hold."""

import gzip
from dataclasses import dataclass
from pathlib import Path

from . import licences
from .inputs import CHECKOUT, PACKAGING, PARTS, Build, PackagingError, output
from .tree import Tree, below

RUNNER_UNIT = "bronzeward-runner@.service"
AGENT_UNIT = "bronzeward-agent.service"

COMPLETIONS = {
    "bash": "usr/share/bash-completion/completions/{}",
    "zsh": "usr/share/zsh/vendor-completions/_{}",
    "fish": "usr/share/fish/vendor_completions.d/{}.fish",
}


@dataclass(frozen=True)
class Package:
    name: str
    # The image takes these alone.
    programs: Tree
    further: Tree
    works: set[licences.Work]

    def tree(self) -> Tree:
        return self.programs | self.further | copyright_of(self.name, self.works)


def server(build: Build) -> Package:
    renderers = sorted((PARTS / "bin").glob("renderer-worker*"))
    programs: Tree = {f"usr/lib/bronzeward/{one.name}": stripped(build, one) for one in renderers}
    programs["usr/bin/bronzeward"] = stripped(build, build.programs / "bronzeward")
    further: Tree = {
        "etc/bronzeward/config.yaml": PACKAGING / "systemd/config.yaml",
        "usr/lib/systemd/system/bronzeward.service": PACKAGING / "systemd/bronzeward.service",
        f"usr/lib/systemd/system/{RUNNER_UNIT}": PACKAGING / "systemd" / RUNNER_UNIT,
        "usr/share/bronzeward/alerts.yaml": PACKAGING / "alerts.yaml",
        "usr/share/bronzeward/dashboard.json": PACKAGING / "dashboard.json",
        **below("usr/share/bronzeward/openbao", CHECKOUT / "fixtures/openbao"),
        **below("usr/share/doc/bronzeward", CHECKOUT / "docs"),
        **_help(build, "bronzeward"),
    }
    works = licences.crates("bronzeward-server").union(*map(licences.go_modules, renderers))
    return Package("bronzeward", programs, further, works)


def command_line(build: Build) -> Package:
    programs: Tree = {"usr/bin/bronzectl": stripped(build, build.programs / "bronzectl")}
    return Package(
        "bronzectl", programs, _help(build, "bronzectl"), licences.crates("bronzeward-cli")
    )


def agent(build: Build) -> Package:
    worker = PARTS / "bin/replica-worker"
    programs: Tree = {
        "usr/bin/bronzeward-agent": stripped(build, build.programs / "bronzeward-agent"),
        f"usr/lib/bronzeward/{worker.name}": stripped(build, worker),
    }
    further: Tree = {
        "etc/bronzeward/agent.yaml": PACKAGING / "systemd/agent.yaml",
        f"usr/lib/systemd/system/{AGENT_UNIT}": PACKAGING / "systemd" / AGENT_UNIT,
        **below("usr/share/doc/bronzeward-agent", CHECKOUT / "docs"),
    }
    works = licences.crates("bronzeward-agent") | licences.go_modules(worker)
    return Package("bronzeward-agent", programs, further, works)


def copyright_of(name: str, works: set[licences.Work]) -> Tree:
    return {f"usr/share/doc/{name}/copyright": licences.page(works)}


def stripped(build: Build, program: Path) -> Path:
    """A copy without symbols of a program that needs no library."""
    if "INTERP" in output("readelf", "--program-headers", program):
        raise PackagingError(
            f"{program.name} is not linked statically: that takes the archives of glibc 2.34 or "
            "later (libc6-dev, glibc-static), and BRONZEWARD_LINK unset"
        )
    output("strip", "-o", build.scratch / program.name, program)
    return build.scratch / program.name


def _help(build: Build, name: str) -> Tree:
    """Man pages and completions, as the program prints them."""
    program, pages = build.programs / name, build.scratch / f"{name}.man"
    pages.mkdir()
    output(program, "man", pages)
    tree: Tree = {}
    for page in pages.iterdir():
        packed = gzip.compress(page.read_bytes(), mtime=0)
        tree[f"usr/share/man/man{page.suffix[1:]}/{page.name}.gz"] = packed
    for shell, place in COMPLETIONS.items():
        tree[place.format(name)] = output(program, "completion", shell).encode()
    return tree
