"""The agent's package, and the agent under what its unit asks for."""

import re
import socket
import subprocess
import tempfile
from pathlib import Path

import yaml

from packager.inputs import PACKAGING, VERSION

from .dist import Dist
from .roots import Debian, Words, confined, give, new_folder, run, succeeds
from .unit import DYNAMIC_USER, _write_filter

UNIT = "usr/lib/systemd/system/bronzeward-agent.service"
CONFIG = "etc/bronzeward/agent.yaml"
CREDENTIALS = "/run/credentials/bronzeward-agent.service"

# Of 32 bytes 0x42.
KEY = "AGE-SECRET-KEY-1" + "GFPYYSJZ" * 6 + "GFPQ4EGAEX"


def values(debian: Debian, key: str) -> list[str]:
    return re.findall(rf"^{key}=(.*)", (debian.root / UNIT).read_text(), re.MULTILINE)


def configure(debian: Debian, endpoint: str) -> None:
    config = yaml.safe_load((debian.root / CONFIG).read_text()) | {"host": "hst_" + "a" * 26}
    for bucket in (config["objects"]["control"], *config["objects"]["regions"].values()):
        bucket["endpoint"] = endpoint
    (debian.root / CONFIG).write_text(yaml.dump(config))
    access = "aws_access_key_id = a\naws_secret_access_key = b\n"
    for name, secret in (("key", KEY), ("control", access), ("region", access)):
        (debian.root / "etc/bronzeward/agent" / name).write_text(secret)
    give(debian.root / "etc")


def check(debian: Debian, work: Path, *further: str) -> dict[str, str]:
    """By each thing that the unit's command tries, `ok` or what is said of it."""
    credentials = new_folder(work)
    for name, source in (one.split(":/") for one in values(debian, "LoadCredential")):
        (credentials / name).write_bytes((debian.root / source).read_bytes())
        (credentials / name).chmod(0o400)
    [state], [command] = values(debian, "StateDirectory"), values(debian, "ExecStart")
    with tempfile.TemporaryFile() as program:
        _write_filter(values(debian, "SystemCallFilter"), program.fileno())
        start: Words = [
            *confined(debian.root, DYNAMIC_USER),
            *("--cap-drop", "ALL", "--seccomp", "0", *further),
            *("--tmpfs", "/var/lib", "--bind", new_folder(work), f"/var/lib/private/{state}"),
            *("--symlink", f"private/{state}", f"/var/lib/{state}"),
            *("--tmpfs", "/run", "--ro-bind", give(credentials), CREDENTIALS),
            *("--setenv", "CREDENTIALS_DIRECTORY", CREDENTIALS),
        ]
        words = command.replace(" run ", " check ").split()
        done = subprocess.run(
            [*start, *words], stdin=program, capture_output=True, text=True, check=False
        )
    lines = re.findall(r"^(ok|fail) +(\S+) +(.*)", done.stdout, re.MULTILINE)
    assert lines, done.stderr
    return {about: "ok" if verdict == "ok" else said for verdict, about, said in lines}


# covers-part: MOV-OPS-2 (the agent's package installs on a bare Debian; under its unit's settings, which the test makes without a systemd, `check` passes the machine, and names a store that is away and namespaces that are forbidden)
def test_the_installed_agent_names_what_its_host_lacks_and_a_purge_leaves_the_key(
    work: Path, dist: Dist
) -> None:
    debian = Debian(work)
    guide = debian.install(dist.file("bronzeward-agent")).split("follow /")[1].split()[0]
    assert (debian.root / guide).is_file()
    assert (debian.root / "etc/bronzeward/agent").stat().st_mode & 0o777 == 0o700
    with socket.socket() as not_listening:
        not_listening.bind(("127.0.0.1", 0))
        configure(debian, f"http://127.0.0.1:{not_listening.getsockname()[1]}")
        found = check(debian, work)
        forbidden = check(debian, work, "--disable-userns")
    for bucket in ("objects.control", "objects.regions.uk"):
        assert "cannot be reached" in found.pop(bucket)
    assert found == dict.fromkeys(["namespaces", "data", "key", "worker", "address"], "ok")
    assert [about for about in found if forbidden[about] != "ok"] == ["namespaces"]

    debian.dpkg("--purge", "bronzeward-agent")
    assert not (debian.root / CONFIG).exists()
    assert (debian.root / "etc/bronzeward/agent/key").read_text() == KEY


def test_systemd_takes_every_line_of_the_unit(tmp_path: Path) -> None:
    unit = PACKAGING / "systemd/bronzeward-agent.service"
    misspelled = tmp_path / unit.name
    misspelled.write_text(unit.read_text().replace("OOMPolicy", "OomPolicy"))
    for file, faults in ((unit, 0), (misspelled, 1)):
        # It also misses the program, which is not installed here; that names no line.
        _, said = run(["systemd-analyze", "verify", "--man=no", file])
        assert len(re.findall(rf"{unit.name}:\d+:", said)) == faults, said


def test_the_image_has_the_agent_and_its_worker(bundle: Path) -> None:
    agent = [*confined(bundle / "rootfs", 65532), "bronzeward-agent", "--version"]
    assert succeeds(agent).split() == ["bronzeward-agent", VERSION]
    assert (bundle / "rootfs/usr/lib/bronzeward/replica-worker").is_file()
