"""`cargo install` from a bare repository with the checkout's files."""

import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from packager.inputs import CHECKOUT, output

from .dist import PROGRAMS
from .roots import Words, run

PAGE = (CHECKOUT / "docs/operator/install.md").read_text()
[LINE] = re.findall(r"^cargo install .*", PAGE, re.MULTILINE)


@dataclass
class Installation:
    root: Path
    cargo: subprocess.Popen[str]
    # What cargo says where no package is named.
    unnamed: str


@contextmanager
def begun(folder: Path) -> Iterator[Installation]:
    bare, fetched = folder / "bronzeward.git", folder / "fetched"
    output("git", "init", "--bare", bare)
    git = ["git", f"--git-dir={bare}", f"--work-tree={CHECKOUT}"]
    author = ["-c", "user.name=Test", "-c", "user.email=test@example.com"]
    output(*git, "add", "--all")
    output(*git, *author, "commit", "--no-gpg-sign", "--message=All")
    fetched.mkdir()
    home = Path(os.environ.get("CARGO_HOME", Path.home() / ".cargo"))
    *words, package = LINE.replace("URL", bare.as_uri()).split()
    install: Words = [
        # Cargo's copy of the repository goes with the test. The libraries that are compiled already
        # are used, and the programs beside them are left alone.
        *("bwrap", "--dev-bind", "/", "/", "--bind", fetched, home / "git"),
        *("--unshare-pid", "--proc", "/proc", "--die-with-parent", "--chdir", CHECKOUT),
        *("--setenv", "CARGO_BUILD_BUILD_DIR", PROGRAMS.parent),
        *(*words, "--debug", "--quiet", "--root", folder, "--target-dir", folder / "target"),
    ]
    # This also fetches, which cargo refuses offline even from a folder.
    _, unnamed = run(install)
    with subprocess.Popen(
        [*install, "--offline", package], stderr=subprocess.PIPE, text=True
    ) as cargo:
        try:
            yield Installation(folder, cargo, unnamed)
        finally:
            cargo.kill()
