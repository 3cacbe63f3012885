"""What the tests share: one release, one installation of it and one running evaluation."""

import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from packager.inputs import VERSION

from .dist import Dist
from .evaluation import Evaluation, started
from .from_git import Installation, begun
from .roots import Debian, give, succeeds


@pytest.fixture(scope="session")
def work() -> Iterator[Path]:
    """Unlike pytest's own folders, the unprivileged user reaches this one."""
    with tempfile.TemporaryDirectory(prefix="bronzeward-packages-") as folder:
        yield give(Path(folder))


@pytest.fixture(scope="session")
def dist(work: Path) -> Dist:
    return Dist(work / "dist")


@pytest.fixture(scope="session")
def installed(work: Path, dist: Dist) -> Debian:
    debian = Debian(work)
    debian.install(*dist.folder.glob("*.deb"))
    return debian


@pytest.fixture(scope="session")
def peers(work: Path, installed: Debian) -> Iterator[Evaluation]:
    """Database, OpenBao, identity provider and nodes for the servers that tests start."""
    with started(installed, work) as evaluation:
        evaluation.shell.succeeds("bronzeward-evaluation stop-server")
        yield evaluation


@pytest.fixture(scope="session")
def bundle(work: Path, dist: Dist) -> Path:
    """The image as a runtime gets it: `rootfs` and `config.json`."""
    archive, layout = dist.file("bronzeward", "oci.tar"), f"{work}/layout:{VERSION}"
    succeeds(["skopeo", "copy", f"oci-archive:{archive}:{VERSION}", f"oci:{layout}"])
    succeeds(["umoci", "unpack", "--rootless", "--image", layout, work / "bundle"])
    return give(work / "bundle")


@pytest.fixture(scope="session")
def from_git() -> Iterator[Installation]:
    with tempfile.TemporaryDirectory() as folder, begun(Path(folder)) as installation:
        yield installation


@pytest.fixture(scope="session", autouse=True)
def compile_meanwhile(request: pytest.FixtureRequest) -> None:
    """Cargo takes longer than every other test, so it begins before them."""
    if any("from_git" in getattr(test, "fixturenames", ()) for test in request.session.items):
        request.getfixturevalue("from_git")
