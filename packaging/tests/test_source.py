"""The command line, installed from a git address."""

import shutil
from pathlib import Path

from .evaluation import started
from .from_git import Installation
from .roots import Debian


# covers: OPS-PKG-7 (`cargo install --git` from a bare repository gives a working bronzectl)
def test_the_pages_cargo_install_gives_one_program_and_it_takes_a_cluster_in(
    from_git: Installation, work: Path, installed: Debian
) -> None:
    assert "multiple packages with binaries" in from_git.unnamed
    _, said = from_git.cargo.communicate()
    assert from_git.cargo.returncode == 0, said
    [program] = (from_git.root / "bin").iterdir()
    with started(installed, work) as evaluation:
        shell = evaluation.shell
        shutil.copy(program, shell.home)
        assert shell.succeeds("PATH=/tmp:$PATH; command -v bronzectl") == "/tmp/bronzectl\n"
        evaluation.use(evaluation.address)
        evaluation.take_in()
        assert len(shell.succeeds("bronzectl plan list -o name").split()) == 3
