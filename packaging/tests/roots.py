"""Roots of a test's own, with nothing of the checkout in them, and shells that run there."""

import os
import select
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from packager.evaluation import libraries

Words = Sequence[str | Path]

PATIENCE = 120
NOBODY = 65534

# All that a root has beside the packages: dpkg with what it calls, and some essential programs.
ESSENTIAL = "sh dpkg dpkg-deb dpkg-split tar rm diff cat cp mkdir rmdir ldconfig start-stop-daemon"

# Root's tests give up their rights first, and so run as everybody else's do.
UNPRIVILEGED = (
    ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
    if os.geteuid() == 0
    else []
)


def give(folder: Path) -> Path:
    """Makes it the unprivileged user's."""
    if UNPRIVILEGED:
        for path in [folder, *folder.rglob("*")]:
            os.lchown(path, NOBODY, NOBODY)
    return folder


def new_folder(parent: Path) -> Path:
    return give(Path(tempfile.mkdtemp(dir=parent)))


def sandbox(root: Path, user: int, *, writable: bool = False) -> Words:
    """The start of a command whose `/` is this root."""
    return [
        *("bwrap", "--unshare-user", "--uid", str(user), "--gid", str(user), "--die-with-parent"),
        *("--bind" if writable else "--ro-bind", root, "/", "--dev", "/dev"),
        *("--clearenv", "--setenv", "PATH", "/usr/bin"),
    ]


def confined(root: Path, user: int, *, writable: bool = False) -> Words:
    """The same without rights, and with processes of its own, which end with it."""
    return [
        *UNPRIVILEGED,
        *sandbox(root, user, writable=writable),
        "--unshare-pid",
        "--proc",
        "/proc",
    ]


def run(command: Words) -> tuple[int, str]:
    done = subprocess.run(
        command, input="", capture_output=True, text=True, timeout=PATIENCE, check=False
    )
    return done.returncode, done.stdout + done.stderr


def succeeds(command: Words) -> str:
    code, said = run(command)
    assert code == 0, said
    return said


def until(what: str, holds: Callable[[], object]) -> None:
    end = time.monotonic() + PATIENCE
    while not holds():
        assert time.monotonic() < end, f"waited in vain until {what}"
        time.sleep(0.2)


class Debian:
    """The least that dpkg installs into."""

    def __init__(self, parent: Path) -> None:
        self.root = new_folder(parent)
        for folder in (
            "usr/bin",
            "etc",
            "dev",
            "proc",
            "run",
            "tmp",
            "mnt",
            "var/lib/dpkg/updates",
        ):
            (self.root / folder).mkdir(parents=True)
        (self.root / "bin").symlink_to("usr/bin")
        found = (shutil.which(name, path="/usr/bin:/bin:/sbin") for name in ESSENTIAL.split())
        programs = [Path(shutil.copy(str(one), self.root / "usr/bin")) for one in found]
        glibc = succeeds(["dpkg-query", "--listfiles", "libc6"]).split()
        for file in libraries(programs) | {
            one for one in map(Path, glibc) if one.match("lib*.so.*")
        }:
            (self.root / file.parent.relative_to("/")).mkdir(parents=True, exist_ok=True)
            shutil.copy(file, self.root / file.relative_to("/"))
        (self.root / "etc/passwd").write_text(
            "root:x:0:0::/:/bin/sh\nyou:x:1000:1000::/tmp:/bin/sh\n"
        )
        (self.root / "etc/group").write_text("root:x:0:\nyou:x:1000:\n")
        (self.root / "var/lib/dpkg/status").touch()
        give(self.root)

    def dpkg(self, *words: str, mounts: Words = ()) -> str:
        # The C library was copied, so dpkg has no record of it.
        dpkg = ["dpkg", "--force-unsafe-io", "--ignore-depends=libc6"]
        return succeeds([*confined(self.root, 0, writable=True), *mounts, *dpkg, *words])

    def install(self, *packages: Path) -> str:
        files = [f"/mnt/{package.name}" for package in packages]
        return self.dpkg("--install", *files, mounts=["--ro-bind", packages[0].parent, "/mnt"])


class Shell:
    """One session, which keeps variables and background jobs. Its home is /tmp."""

    def __init__(self, process: subprocess.Popen[bytes], home: Path) -> None:
        self.process, self.home = process, home

    def run(self, line: str) -> tuple[int, str]:
        keys, codes = self.process.stdin, self.process.stdout
        assert keys
        assert codes
        keys.write(f"{{ {line}\n}} </dev/null >/tmp/said 2>&1; echo $?\n".encode())
        ended = select.select([codes], [], [], PATIENCE)[0] and codes.readline()
        said = (self.home / "said").read_text()
        assert ended, f"{line}\n{said}"
        return int(ended), said

    def succeeds(self, line: str) -> str:
        code, said = self.run(line)
        assert code == 0, f"{line}\n{said}"
        return said

    def processes(self) -> dict[int, str]:
        """The names of all that live in the session, as this machine sees them."""
        living = {}
        for stat in Path("/proc").glob("[0-9]*/stat"):
            with suppress(OSError):
                name, _, rest = stat.read_text().partition("(")[2].rpartition(") ")
                if not rest.startswith("Z"):
                    living[int(stat.parent.name)] = (name, int(rest.split()[1]))
        family = [self.process.pid]
        for member in family:
            family += [pid for pid, (_, parent) in living.items() if parent == member]
        return {pid: living[pid][0] for pid in family}


@contextmanager
def shell(start: Words, home: Path, descriptors: Sequence[int] = ()) -> Iterator[Shell]:
    command = [*start, "--bind", home, "/tmp", "--setenv", "HOME", "/tmp", "--chdir", "/tmp", "sh"]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, 0, stdin=pipe, stdout=pipe, pass_fds=descriptors) as process:
        try:
            yield Shell(process, home)
        finally:
            process.kill()
