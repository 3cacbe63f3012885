"""The files of a release, made of the programs that the other tests run."""

import os
import subprocess
import sys
from pathlib import Path

from packager.inputs import ARCHITECTURE, CHECKOUT, PACKAGING, VERSION, Build

from .roots import new_folder

PROGRAMS = Path(os.environ.get("BRONZEWARD_PROGRAMS", CHECKOUT / "target/debug"))


class Dist:
    def __init__(self, folder: Path, umask: int = 0o022, zone: str = "UTC0") -> None:
        self.folder = folder
        self.chart = folder / f"bronzeward-{VERSION}.tgz"
        command: list[str | Path] = [sys.executable, "-m", "packager", "--fast", PROGRAMS, folder]
        subprocess.run(
            command, cwd=PACKAGING, env=os.environ | {"TZ": zone}, umask=umask, check=True
        )

    def file(self, name: str, kind: str = "deb") -> Path:
        return self.folder / f"{name}_{VERSION}_{ARCHITECTURE}.{kind}"


def build(work: Path, version: str = VERSION, time: int = 1, *, fast: bool = True) -> Build:
    return Build(PROGRAMS, new_folder(work), new_folder(work), version, time, fast)
