"""The server's Debian package, and the server under its unit."""

import json
import re
import shutil
from pathlib import Path

import yaml

from packager import contents, deb
from packager.inputs import CHECKOUT

from .browser import Browser
from .dist import Dist, build
from .evaluation import Evaluation, free_ports
from .roots import Debian, confined, give, run, succeeds, until
from .unit import UNIT, service

CONFIG = "etc/bronzeward/config.yaml"


def configure(debian: Debian, peers: Evaluation, **renderer: object) -> tuple[str, str]:
    """Edits the installed file and lays the secrets. Answers the addresses of API and metrics."""
    api, operations = (f"127.0.0.1:{port}" for port in free_ports())
    config = yaml.safe_load((debian.root / CONFIG).read_text())
    config |= {"listen": api, "operations": {"listen": operations}}
    config["database"] |= {"dsn": peers.new_database(), "tls": {"mode": "disable"}}
    config["auth"]["oidc"] = peers.config["auth"]["oidc"]
    config["provider"] |= {
        key: peers.config["provider"][key] for key in ("address", "plainHTTPHosts")
    }
    config["renderer"] |= renderer
    (debian.root / CONFIG).write_text(yaml.dump(config))
    for name, secret in peers.secrets().items():
        file = debian.root / "etc/bronzeward/secrets" / name
        file.write_text(secret)
        file.chmod(0o600)
    give(debian.root / "etc")
    return f"http://{api}", f"http://{operations}"


def follow(page: str, debian: Debian) -> None:
    """Runs as root what an installed page says to ask of the server's program."""
    text = (debian.root / "usr/share/doc/bronzeward/operator" / page).read_text()
    lines = re.findall(r"^   ((?:export|bronzeward) .*)", text, re.MULTILINE)
    assert len(lines) == 4
    succeeds([*confined(debian.root, 0), "--tmpfs", "/tmp", "sh", "-ec", "\n".join(lines)])


def files(debian: Debian) -> set[str]:
    found = (path for top in ("etc", "usr") for path in (debian.root / top).rglob("*"))
    return {str(path.relative_to(debian.root)) for path in found if path.is_file()}


# covers: OPS-PKG-2 (the package is installed, configured, started, upgraded, removed and purged; an edited configuration survives the upgrade)
def test_a_package_keeps_the_operators_files_from_its_installation_to_its_purge(
    work: Path, dist: Dist, peers: Evaluation
) -> None:
    debian = Debian(work)
    before = files(debian)
    assert "install.md" in debian.install(dist.file("bronzeward"))
    assert (debian.root / "etc/bronzeward/secrets").stat().st_mode & 0o777 == 0o700
    api, _ = configure(debian, peers)
    edited = (debian.root / CONFIG).read_text()
    follow("install.md", debian)
    with service(debian, work) as unit, unit.started():
        peers.use(api)
        peers.type("bronzectl cluster add")

    newer = build(work, version="99.0.0")
    tree = contents.server(newer).tree() | {"usr/share/bronzeward/newer": b""}
    assert "upgrade.md" in debian.install(deb.write(newer, "bronzeward", tree))
    assert "usr/share/bronzeward/newer" in files(debian)
    assert (debian.root / CONFIG).read_text() == edited
    follow("upgrade.md", debian)
    with service(debian, work) as unit, unit.started():
        assert "worker-2" in peers.shell.succeeds("bronzectl machine list")

    secrets = {f"etc/bronzeward/secrets/{name}" for name in peers.secrets()}
    debian.dpkg("--remove", "bronzeward")
    assert files(debian) == before | secrets | {CONFIG}
    debian.dpkg("--purge", "bronzeward")
    assert files(debian) == before | secrets
    for folder in (newer.out, newer.scratch):
        shutil.rmtree(folder)


def test_help_and_the_files_for_peers_are_installed_and_name_no_place_of_the_build(
    installed: Debian,
) -> None:
    share = installed.root / "usr/share"
    for name in ("bronzeward", "bronzectl"):
        assert (share / f"man/man1/{name}.1.gz").is_file()
        for place in contents.COMPLETIONS.values():
            script = (installed.root / place.format(name)).read_text()
            assert name in script
            assert str(CHECKOUT) not in script
    assert yaml.safe_load((share / "bronzeward/alerts.yaml").read_text())["groups"]
    assert json.loads((share / "bronzeward/dashboard.json").read_text())["panels"]
    assert (share / "bronzeward/openbao/policies/bw-executor.hcl").is_file()


def test_the_installed_configuration_shows_every_key_of_the_reference(installed: Debian) -> None:
    text = (installed.root / CONFIG).read_text()
    shown = yaml.safe_load(re.sub(r"^( *)# ( *[a-z]\w*:)", r"\1\2", text, flags=re.MULTILINE))
    page = (installed.root / "usr/share/doc/bronzeward/reference/configuration.md").read_text()
    keys = re.findall(r"^\| `(\S+)` \|.*\|.*\|$", page, re.MULTILINE)
    assert "execution.planDefaults.maxAttempts" in keys
    for key in keys:
        blocks = [shown]
        # As `database.tls.{certFile,keyFile}`. Members of a list's entries are told in words.
        for names in key.split("."):
            blocks = [one[name] for one in blocks if one for name in names.strip("{}").split(",")]
        assert None not in blocks, key


# covers: OPS-PKG-6 (secrets as systemd and Kubernetes lay them are taken, and refused where others can read them)
def test_a_credential_is_taken_with_either_mode_of_systemd_and_refused_when_all_can_read_it(
    work: Path, installed: Debian, peers: Evaluation
) -> None:
    configure(installed, peers, memory="512MiB")
    with service(installed, work) as unit:
        # Where systemd grants access by an ACL, its mask shows as the group's right.
        (unit.credentials / "executor").chmod(0o440)
        assert unit.command("migrate")[0] == 0
        with unit.started():
            assert unit.shell.run("cat /etc/bronzeward/secrets/executor")[0] != 0
        (unit.credentials / "executor").chmod(0o444)
        for word in ("check-config", "serve"):
            code, said = unit.command(word)
            assert code != 0
            assert re.search(r"provider.executorTokenFile\b.* is closed to all but", said)
            assert peers.secrets()["executor"].strip() not in said


# covers-part: OPS-PKG-9 (the unit's exposure is 1.5 at most)
def test_systemd_rates_the_units_exposure_at_one_and_a_half_or_less(
    installed: Debian, tmp_path: Path
) -> None:
    rate = ["systemd-analyze", "security", "--offline=true", "--threshold=15"]
    assert "bronzeward.service:" not in succeeds([*rate, installed.root / UNIT]).split("Overall")[0]
    weaker = tmp_path / "bronzeward.service"
    weaker.write_text((installed.root / UNIT).read_text().replace("CapabilityBoundingSet=\n", ""))
    assert run([*rate, weaker])[0] != 0


# covers: OPS-PKG-9 (the unit is hardened, and the renderer's memory limit holds under its settings)
def test_a_renderer_that_proc_hides_is_ended_when_it_passes_its_limit(
    work: Path, installed: Debian, peers: Evaluation
) -> None:
    api, operations = configure(installed, peers, memory="64MiB", workers=1)

    def was_ended() -> bool:
        metrics = Browser().open(f"{operations}/metrics").text
        return bool(re.search(r'renderer_requests_total\{outcome="memory"\} [1-9]', metrics))

    for name, count in (("small", 1), ("large", 500_000)):
        (peers.shell.home / name).write_text(f"machine:\n  certSANs: [{'a,' * count}]\n")
    with service(installed, work) as unit:
        assert unit.command("migrate")[0] == 0
        with unit.started():
            assert "renderer-worker" in unit.shell.processes().values()
            seen = unit.shell.succeeds("cat /proc/[0-9]*/comm").split()
            assert "sh" in seen
            assert "renderer-worker" not in seen
            peers.use(api)
            peers.type("bronzectl cluster add")
            put = "bronzectl draft put fragment {0} --file {0}"
            peers.shell.succeeds(put.format("small"))
            assert not was_ended()
            # The command line would go on asking for a minute.
            peers.shell.succeeds(f"{put.format('large')} >/dev/null 2>&1 &")
            until("the renderer is ended", was_ended)
            peers.shell.run("kill $!; wait $!")
