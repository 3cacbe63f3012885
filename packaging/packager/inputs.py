"""What packages are made of, and how other programs are asked."""

import platform
import subprocess
import tomllib
from dataclasses import dataclass
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
PACKAGING = CHECKOUT / "packaging"
PARTS = CHECKOUT / ".dev"

MANIFEST = tomllib.loads((CHECKOUT / "Cargo.toml").read_text(encoding="utf-8"))
VERSION: str = MANIFEST["workspace"]["package"]["version"]

# Debian and the image format name processors alike.
ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}.get(platform.machine(), platform.machine())


class PackagingError(Exception):
    """Something a person has to know; printed without a traceback."""


@dataclass(frozen=True)
class Build:
    """One run. Equal programs, version and time give equal bytes."""

    programs: Path
    out: Path
    scratch: Path
    version: str
    # Of every file, in seconds since 1970.
    time: int
    # Compresses as little as each format allows.
    fast: bool


def output(*command: str | Path, environment: dict[str, str] | None = None) -> str:
    """What a program prints."""
    try:
        done = subprocess.run(
            command, cwd=CHECKOUT, env=environment, capture_output=True, text=True, check=False
        )
    except FileNotFoundError:
        raise PackagingError(f"{command[0]} is not installed") from None
    if done.returncode != 0:
        raise PackagingError(f"`{' '.join(map(str, command))}` failed:\n{done.stderr}")
    return done.stdout
