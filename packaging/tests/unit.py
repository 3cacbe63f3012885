"""What the installed unit asks of systemd, done without one: its user without rights, read-only
root, credentials, view of /proc, filter of system calls and commands."""

import ctypes
import errno
import os
import socket
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from packager.inputs import output

from .roots import UNPRIVILEGED, Debian, Shell, Words, give, new_folder, sandbox, shell, until

UNIT = "usr/lib/systemd/system/bronzeward.service"
CREDENTIALS = "/run/credentials/bronzeward.service"
DYNAMIC_USER = 61184

# Of libseccomp.
ALLOW, REFUSE = 0x7FFF0000, 0x00050000 | errno.EPERM


class Service:
    def __init__(self, debian: Debian, session: Shell, credentials: Path) -> None:
        self.debian, self.shell, self.credentials = debian, session, credentials

    def command(self, word: str) -> tuple[int, str]:
        return self.shell.run(f"bronzeward {word} --config /etc/bronzeward/config.yaml")

    def log(self) -> str:
        return (self.shell.home / "log").read_text()

    @contextmanager
    def started(self) -> Iterator[None]:
        """From the moment at which the server tells its manager that it is ready."""
        [before], [start] = values(self.debian, "ExecStartPre"), values(self.debian, "ExecStart")
        self.shell.succeeds(before.removeprefix("-"))
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as manager:
            manager.bind(str(self.shell.home / "manager"))
            give(self.shell.home)
            self.shell.succeeds(f"NOTIFY_SOCKET=/tmp/manager {start} 2>log & server=$!")

            def is_ready() -> bool:
                assert self.shell.run("kill -0 $server")[0] == 0, self.log()
                try:
                    return b"READY=1" in manager.recv(100)
                except BlockingIOError:
                    return False

            until("the server is ready", is_ready)
            yield
            self.shell.succeeds("kill $server; wait $server && rm manager")


def values(debian: Debian, key: str) -> list[str]:
    lines = (line.partition("=") for line in (debian.root / UNIT).read_text().splitlines())
    return [value for name, _, value in lines if name == key]


@contextmanager
def service(debian: Debian, work: Path) -> Iterator[Service]:
    credentials, proc = new_folder(work), new_folder(work)
    for name, source in (one.split(":/") for one in values(debian, "LoadCredential")):
        (credentials / name).write_bytes((debian.root / source).read_bytes())
        (credentials / name).chmod(0o400)
    [hidden], [subset] = values(debian, "ProtectProc"), values(debian, "ProcSubset")
    mount = f'mount -t proc -o hidepid={hidden},subset={subset} proc "$0" && exec "$@"'
    with tempfile.TemporaryFile() as program:
        _write_filter(values(debian, "SystemCallFilter"), program.fileno())
        start: Words = [
            *UNPRIVILEGED,
            *("unshare", "--map-root-user", "--pid", "--kill-child", "--mount-proc"),
            *("sh", "-c", mount, proc),
            *sandbox(debian.root, DYNAMIC_USER),
            *("--cap-drop", "ALL", "--bind", proc, "/proc", "--seccomp", str(program.fileno())),
            *("--tmpfs", "/run", "--ro-bind", give(credentials), CREDENTIALS),
            *(
                "--tmpfs",
                "/etc/bronzeward/secrets",
                "--setenv",
                "CREDENTIALS_DIRECTORY",
                CREDENTIALS,
            ),
        ]
        with shell(start, new_folder(work), [program.fileno()]) as session:
            yield Service(debian, session, credentials)


def _calls(names: list[str]) -> set[str]:
    """With systemd's groups spelled out."""
    calls = {name for name in names if not name.startswith("@")}
    if groups := set(names) - calls:
        lines = output("systemd-analyze", "syscall-filter", *groups).splitlines()
        calls |= _calls([line.strip() for line in lines if line[:1] == " " and "#" not in line])
    return calls


def _write_filter(lines: list[str], descriptor: int) -> None:
    allowed: set[str] = set()
    for line in lines:
        calls = _calls(line.removeprefix("~").split())
        allowed = allowed - calls if line.startswith("~") else allowed | calls
    seccomp = ctypes.CDLL("libseccomp.so.2")
    seccomp.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(seccomp.seccomp_init(REFUSE))
    for call in allowed:
        # Those of other processors have negative numbers.
        if (number := seccomp.seccomp_syscall_resolve_name(call.encode())) >= 0:
            assert seccomp.seccomp_rule_add(rules, ALLOW, number, 0) == 0
    assert seccomp.seccomp_export_bpf(rules, descriptor) == 0
    os.lseek(descriptor, 0, os.SEEK_SET)
