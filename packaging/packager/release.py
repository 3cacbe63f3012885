"""Every file of a release."""

from collections.abc import Iterator
from pathlib import Path

from . import contents, deb, evaluation, image, licences
from .inputs import ARCHITECTURE, PACKAGING, Build
from .tree import below, sha256, write_tar_gz


def write(build: Build, *, with_evaluation: bool = True) -> list[Path]:
    build.out.mkdir(parents=True, exist_ok=True)
    files = sorted(_files(build, with_evaluation))
    sums = build.out / "SHA256SUMS"
    sums.write_text("".join(f"{sha256(file)}  {file.name}\n" for file in files))
    return [*files, sums]


def _files(build: Build, with_evaluation: bool) -> Iterator[Path]:
    server, command_line = contents.server(build), contents.command_line(build)
    agent = contents.agent(build)
    for package in (server, command_line, agent):
        tree = package.tree()
        yield deb.write(build, package.name, tree)
        top = f"{package.name}_{build.version}_{ARCHITECTURE}"
        moved = {f"{top}/{name}": source for name, source in tree.items()}
        yield write_tar_gz(build, moved, f"{top}.tar.gz")
    works = server.works | command_line.works | agent.works
    programs = server.programs | command_line.programs | agent.programs
    yield image.write(build, programs | contents.copyright_of(server.name, works))
    yield _chart(build)
    if with_evaluation:
        package = evaluation.package(build)
        works |= package.works
        yield deb.write(build, package.name, package.tree())
    (build.out / "LICENCES.txt").write_bytes(licences.page(works))
    yield build.out / "LICENCES.txt"


def _chart(build: Build) -> Path:
    """What `helm package` writes, without the time of its run."""
    tree = below("bronzeward", PACKAGING / "chart")
    about = (PACKAGING / "chart/Chart.yaml").read_bytes()
    tree["bronzeward/Chart.yaml"] = about.replace(b"0.0.0", build.version.encode())
    return write_tar_gz(build, tree, f"bronzeward-{build.version}.tgz")
