"""An installed evaluation, and a person who types what it printed."""

import json
import re
import socket
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .roots import Debian, Shell, confined, new_folder, shell


class Evaluation:
    def __init__(self, session: Shell) -> None:
        self.shell = session
        self.guide = session.succeeds("bronzeward-evaluation up")
        self.lines: list[str] = re.findall(r"^     (\S.*)", self.guide, re.MULTILINE)
        self.address: str = re.findall(r"http://[\d.:]+", self.guide)[0]
        self.type("eval ")
        self.config = json.loads(session.succeeds('cat "$EVALUATION/config.yaml"'))

    def line(self, start: str) -> str:
        return next(line for line in self.lines if line.startswith(start))

    def type(self, start: str) -> str:
        """The guide's line that begins so. There is no terminal to answer a question on."""
        line = self.line(start)
        return self.shell.succeeds(f"{line} --yes" if line.startswith("bronzectl") else line)

    def use(self, server: str) -> None:
        """Has `bronzectl` call this server with every role, and remember nothing of another."""
        home = f"/tmp/{uuid.uuid4().hex}"
        self.shell.succeeds(
            f"export XDG_CONFIG_HOME={home} XDG_STATE_HOME={home} BRONZECTL_SERVER={server} "
            "BRONZECTL_TOKEN=$(bronzeward-evaluation token h-all)"
        )

    def take_in(self) -> str:
        for start in ("cluster add", "cluster access", "import start"):
            self.type(f"bronzectl {start}")
        return self.type("bronzectl draft publish")

    def nothing_waits(self) -> bool:
        return self.shell.run("bronzectl status --check")[0] == 0

    def new_database(self) -> str:
        """Its connection string."""
        suffix = uuid.uuid4().hex
        self.shell.succeeds(f"createdb --owner=bronzeward bronzeward{suffix}")
        return f"{self.config['database']['dsn']}{suffix}"

    def secrets(self) -> dict[str, str]:
        """By the names that unit and chart have for them."""
        tokens = ("ingestion", "compiler", "executor", "metadata")
        files = {name: self.config["provider"][f"{name}TokenFile"] for name in tokens}
        files["database"] = f"$EVALUATION/{self.config['database']['passwordFile']}"
        return {name: self.shell.succeeds(f"cat {file}") for name, file in files.items()}


@contextmanager
def started(debian: Debian, work: Path) -> Iterator[Evaluation]:
    with shell([*confined(debian.root, 1000), "--unshare-ipc"], new_folder(work)) as session:
        yield Evaluation(session)
        session.succeeds("bronzeward-evaluation down --remove")


def link(said: str) -> str:
    return str(re.findall(r"http://\S+", said)[-1])


def free_ports() -> tuple[int, int]:
    anywhere = ("127.0.0.1", 0)
    with socket.create_server(anywhere) as one, socket.create_server(anywhere) as other:
        return one.getsockname()[1], other.getsockname()[1]
