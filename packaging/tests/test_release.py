"""The files of a release as such, and the programs of the archives."""

import re
import shutil
import sys
from pathlib import Path

import pytest
import yaml

from packager import contents, deb, image
from packager.inputs import PackagingError, output
from packager.tree import Tree, sha256

from . import name_server
from .dist import Dist, build
from .roots import succeeds


# covers: OPS-PKG-1 (packing twice gives the same bytes)
def test_a_later_run_with_another_umask_and_time_zone_writes_the_same_bytes(
    work: Path, dist: Dist
) -> None:
    again = Dist(work / "again", umask=0o077, zone="JST-9")
    sums = (dist.folder / "SHA256SUMS").read_text()
    assert (again.folder / "SHA256SUMS").read_text() == sums
    files = sorted(file for file in again.folder.iterdir() if file.name != "SHA256SUMS")
    assert sums.splitlines() == [f"{sha256(file)}  {file.name}" for file in files]
    assert len(files) == 10
    shutil.rmtree(again.folder)


def test_compressed_files_are_the_same_too_unless_the_time_in_them_differs(work: Path) -> None:
    tree: Tree = {"usr/share/text": b"text" * 1000}
    builds = [build(work, time=time, fast=False) for time in (1, 1, 2)]
    images = [sha256(image.write(one, tree)) for one in builds]
    packages = [sha256(deb.write(one, "bronzectl", tree)) for one in builds]
    for first, second, later in (images, packages):
        assert first == second != later


def test_the_licences_name_what_is_shipped_and_nothing_that_only_tests_use(dist: Dist) -> None:
    page = (dist.folder / "LICENCES.txt").read_text()
    for work, licence, words in [
        ("crate tokio", "MIT", "Tokio Contributors"),
        ("go github.com/siderolabs/talos/pkg/machinery", "MPL-2.0", "Mozilla Public License"),
        ("library glibc", "LGPL-2.1-or-later", "LESSER GENERAL PUBLIC"),
        ("program OpenBao", "MPL-2.0", "Mozilla Public License"),
        ("conda-forge postgresql", "PostgreSQL", "PostgreSQL Global Development Group"),
        ("npm jose", "MIT", "Permission is hereby granted"),
    ]:
        number = re.findall(rf"\n{work} \S+: {licence} (\[\d+\])", page)[0]
        assert words in page.split(f"==== {number} ====")[1].split("\n==== [")[0]
    assert "crate proptest " not in page


def test_a_program_that_needs_a_library_is_not_packed(work: Path) -> None:
    with pytest.raises(PackagingError, match="sh is not linked statically"):
        contents.stripped(build(work), Path("/bin/sh"))


# covers: OPS-PKG-3 (the programs run in a root without any library, and resolve names there)
def test_the_archives_programs_resolve_names_by_file_and_by_dns_without_a_library(
    dist: Dist, tmp_path: Path
) -> None:
    root = tmp_path / "root"
    (root / "tmp").mkdir(parents=True)
    for name in ("bronzeward", "bronzectl"):
        succeeds(["tar", "-xf", dist.file(name, "tar.gz"), "-C", root, "--strip-components=1"])
    assert not list(root.rglob("*.so*"))
    (root / "etc/hosts").write_text(f"{name_server.ADDRESS} listed.test\n")
    (root / "etc/resolv.conf").write_text("nameserver 127.0.0.1\n")
    # A host's sources of names are libraries, which a static program must not try.
    (root / "etc/nsswitch.conf").write_text("hosts: myhostname resolve\n")
    auth = yaml.safe_load((root / "etc/bronzeward/config.yaml").read_text())["auth"]
    network = ["bwrap", "--dev-bind", "/", "/", "--unshare-all", "--uid", "0", "--cap-add", "ALL"]
    network += ["--dev", f"{root}/dev"]
    in_root = ["env", "-i", "HOME=/tmp", "unshare", f"--root={root}"]
    for host in ("listed.test", "asked.test"):
        database = {"dsn": f"postgres://bronzeward@{host}:443/bronzeward"}
        (root / "own.yaml").write_text(
            yaml.dump({"listen": "127.0.0.1:0", "database": database, "auth": auth})
        )
        for line in ("bronzeward migrate --config /own.yaml", f"bronzectl login https://{host}"):
            asked = output(*network, sys.executable, name_server.__file__, *in_root, *line.split())
            assert (int(asked) > 0) == (host == "asked.test")
    shutil.rmtree(root)
