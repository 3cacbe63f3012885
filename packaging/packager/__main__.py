"""Packs built programs. `./dev package` builds them and calls this."""

import argparse
import os
import sys
import tempfile
from pathlib import Path

from . import release
from .inputs import PARTS, VERSION, Build, PackagingError, output


def main() -> None:
    parser = argparse.ArgumentParser(prog="packager", description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder that cargo built into")
    parser.add_argument("out", type=Path, help="the folder to write into")
    parser.add_argument("--fast", action="store_true", help="do not compress")
    parser.add_argument("--no-evaluation", action="store_true", help="leave that package out")
    asked = parser.parse_args()
    time = os.environ.get("SOURCE_DATE_EPOCH") or output("git", "log", "-1", "--format=%ct")
    if not time.strip().isdecimal():
        raise PackagingError("SOURCE_DATE_EPOCH is a number of seconds")
    with tempfile.TemporaryDirectory(dir=PARTS) as scratch:
        programs, out = asked.programs.resolve(), asked.out.resolve()
        build = Build(programs, out, Path(scratch), VERSION, int(time), asked.fast)
        for file in release.write(build, with_evaluation=not asked.no_evaluation):
            print(f"{file.stat().st_size / 1e6:7.1f} MB  {out.name}/{file.name}")


try:
    main()
except PackagingError as error:
    sys.exit(f"packager: {error}")
