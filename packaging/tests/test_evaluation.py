"""A newcomer's first minutes, with the three Debian packages and nothing else."""

import json
import time
from contextlib import suppress
from pathlib import Path

from .browser import Browser
from .evaluation import Evaluation, link, started
from .roots import Debian, Shell, until

LIMITS = ["not for a cluster that matters", "no password", "unseal key", "no backup", "data along"]


def listening(shell: Shell) -> list[str]:
    """The addresses of the session's listeners, as /proc spells them."""
    sockets = set()
    for pid in shell.processes():
        for descriptor in Path(f"/proc/{pid}/fd").glob("*"):
            with suppress(OSError):
                sockets.add(str(descriptor.readlink()))
    tables = "".join(table.read_text() for table in Path("/proc/net").glob("tcp*"))
    rows = map(str.split, tables.splitlines())
    return [row[1] for row in rows if row[3] == "0A" and f"socket:[{row[9]}]" in sockets]


def log_in(evaluation: Evaluation) -> None:
    shell, browser = evaluation.shell, Browser()
    shell.succeeds(f": >login; {evaluation.line('bronzectl login')} >login 2>&1 &")
    until("it shows a code", lambda: "Your code" in shell.succeeds("cat login"))
    browser.press(browser.open(link(shell.succeeds("cat login"))), "h-all")
    shell.succeeds("wait $!")


def counted(shell: Shell, event: str) -> dict[str, int]:
    """By each node itself."""
    nodes = json.loads(shell.succeeds('cat "$EVALUATION/data/state.json"'))["nodes"]
    said = {one["hostname"]: Browser().open(f"{one['control']}/counters").text for one in nodes}
    return {name: json.loads(text)["counts"].get(event, 0) for name, text in said.items()}


# covers: OPS-PKG-8 (installed packages give a signed-in page in under a minute, on loopback alone, and `down` leaves no process)
def test_it_is_up_within_a_minute_on_loopback_and_down_leaves_nothing(
    work: Path, installed: Debian
) -> None:
    began = time.monotonic()
    with started(installed, work) as evaluation:
        shell, browser = evaluation.shell, Browser()
        page = browser.press(browser.open(evaluation.address), "h-approver")
        assert time.monotonic() - began < 60
        assert "h-approver" in browser.open(f"{evaluation.address}/me").text
        for text in (evaluation.guide.splitlines()[0], page.text):
            assert all(limit in text for limit in LIMITS)

        # PostgreSQL has one port; server, OpenBao, identity provider and each node have two.
        assert [one.partition(":")[0] for one in listening(shell)] == ["0100007F"] * 13
        for word in ("up", "status"):
            assert evaluation.address in shell.succeeds(f"bronzeward-evaluation {word}")
        printed = evaluation.guide + shell.succeeds("bronzeward-evaluation env")
        token, password = shell.succeeds("echo $BAO_TOKEN $PGPASSWORD").split()
        assert token not in printed
        assert password not in printed
        shell.succeeds("pg_dump -Fc -f dump && bao operator raft snapshot save snapshot")

        assert {"postgres", "bao", "talos-node", "bronzeward"} < set(shell.processes().values())
        shell.succeeds("bronzeward-evaluation down")
        assert set(shell.processes().values()) == {"bwrap", "sh"}
        folder = shell.home / ".local/state/bronzeward-evaluation"
        assert (folder / "server.log").is_file()
        assert not (folder / "data").exists()
    assert not folder.exists()


def test_the_printed_steps_take_a_cluster_in_and_change_its_workers(
    work: Path, installed: Debian
) -> None:
    with started(installed, work) as evaluation:
        shell, approver = evaluation.shell, Browser()
        log_in(evaluation)

        page = approver.press(approver.open(link(evaluation.take_in())), "h-approver")
        approver.press(page, "Approve")
        until("the machines are taken in", evaluation.nothing_waits)

        evaluation.type("bronzectl draft put")
        page = approver.open(link(evaluation.type("bronzectl draft publish")))
        assert "262144" in page.text
        assert counted(shell, "landed") == {"cp-1": 0, "worker-1": 0, "worker-2": 0}
        approver.press(page, "Approve")
        until("the change is applied", evaluation.nothing_waits)
        assert counted(shell, "landed") == {"cp-1": 0, "worker-1": 1, "worker-2": 1}
        assert "demo" in evaluation.type("bronzectl status")
        assert "h-approver" in evaluation.type("bronzectl machine timeline")

        shell.succeeds("bronzeward-evaluation reboot worker-1")
        assert counted(shell, "reboots") == {"cp-1": 0, "worker-1": 1, "worker-2": 0}
        shell.succeeds("bronzeward-evaluation drift worker-2")
        assert (
            len(
                [
                    file
                    for file in shell.home.rglob("state/config.yaml")
                    if "by hand" in file.read_text()
                ]
            )
            == 1
        )
