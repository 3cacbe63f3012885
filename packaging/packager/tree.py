"""Files by the place where they are installed, written as a folder or as an archive."""

import gzip
import hashlib
import io
import os
import shutil
import tarfile
from pathlib import Path, PurePosixPath

from .inputs import Build

# By a path without its first slash: a file to copy, a content, or None for an empty folder.
Tree = dict[str, Path | bytes | None]


def below(place: str, folder: Path, pattern: str = "**/*") -> Tree:
    """The files of a folder, at another place."""
    files = (file for file in folder.glob(pattern) if file.is_file())
    return {f"{place}/{file.relative_to(folder)}": file for file in files}


def size(source: Path | bytes | None) -> int:
    return source.stat().st_size if isinstance(source, Path) else len(source or b"")


def sha256(file: Path) -> str:
    with file.open("rb") as content:
        return hashlib.file_digest(content, "sha256").hexdigest()


def lay_out(build: Build, tree: Tree, root: Path) -> None:
    entries = [(root / name, source) for name, source in [(".", None), *_entries(tree)]]
    for path, source in entries:
        if source is None:
            path.mkdir()
        elif isinstance(source, Path):
            shutil.copyfile(source, path)
        else:
            path.write_bytes(source)
    for path, source in entries:
        path.chmod(_mode(source))
        os.utime(path, (build.time, build.time))


def write_tar(build: Build, tree: Tree, file: Path) -> Path:
    with tarfile.open(file, "w") as archive:
        for name, source in _entries(tree):
            entry = tarfile.TarInfo(name)
            entry.mtime, entry.mode, entry.size = build.time, _mode(source), size(source)
            if source is None:
                entry.type = tarfile.DIRTYPE
                archive.addfile(entry)
                continue
            with source.open("rb") if isinstance(source, Path) else io.BytesIO(source) as content:
                archive.addfile(entry, content)
    return file


def compress(build: Build, plain: Path, file: Path) -> Path:
    """Replaces a file by its gzip form, which holds no name and no time."""
    with (
        plain.open("rb") as source,
        file.open("wb") as target,
        gzip.GzipFile("", "wb", 0 if build.fast else 6, target, mtime=0) as packed,
    ):
        shutil.copyfileobj(source, packed)
    plain.unlink()
    return file


def write_tar_gz(build: Build, tree: Tree, name: str) -> Path:
    return compress(build, write_tar(build, tree, build.scratch / name), build.out / name)


def _entries(tree: Tree) -> list[tuple[str, Path | bytes | None]]:
    """Each folder before what it holds."""
    folders = {str(folder) for name in tree for folder in PurePosixPath(name).parents[:-1]}
    return [(name, tree.get(name)) for name in sorted(folders | tree.keys())]


def _mode(source: Path | bytes | None) -> int:
    """Whatever the builder's umask is."""
    program = isinstance(source, Path) and source.stat().st_mode & 0o100
    return 0o755 if source is None or program else 0o644
