"""Pack and unpack the demo snapshot, which is loaded instead of simulating the demo again.

Its log is signed, so its dates cannot be moved: the clock resumes where the snapshot ends (`StoredOffsetClock`).
Its keys are in the archive and therefore public.
"""

from __future__ import annotations

import hashlib
import io
import json
import lzma
import sqlite3
import tarfile
from collections.abc import Iterator, Mapping
from datetime import datetime
from pathlib import Path

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.positions import STANDS

FILE = Path(__file__).with_name("snapshot.tar.xz")
PASSWORD = "micro-projects-demo"
"""The password of every demo account."""
DATABASE = "micro-projects.sqlite3"
KEYS = "keys"
FILES = "files"
LEFT = "left.json"
"""The archive member that holds the snapshot's end time and script hash."""
_NON_SCRIPT_MODULES = (
    "browsing",
    "english",
    "filling",
    "guide",
    "journey",
    "moving",
    "positions",
    "snapshot",
)
"""Modules left out of the script hash, since they only store and serve the demo."""


def script() -> str:
    """Return a hash of the demo scripts and the default cycle rules."""
    digest = hashlib.sha256(repr(Ruleset()).encode())
    for path in sorted(Path(__file__).parent.glob("*.py")):
        if path.stem not in _NON_SCRIPT_MODULES:
            digest.update(path.read_bytes())
    return digest.hexdigest()


def is_stale(file: Path = FILE) -> bool:
    """Return whether the snapshot was made with different scripts or default rules. A stale snapshot still opens."""
    with lzma.open(file) as compressed, tarfile.open(fileobj=compressed, mode="r|") as archive:
        metadata = next(
            json.loads(_read_member(archive, member)) for member in archive if member.name == LEFT
        )
    return bool(metadata["script"] != script())


def pack(home: Path, database: Path, at: datetime, file: Path = FILE) -> None:
    """Archive a demo's database, keys and files with its end time `at`. Nothing may be writing meanwhile."""
    compact = home / "compact.sqlite3"
    compact.unlink(missing_ok=True)
    with sqlite3.connect(database) as source:
        source.execute("VACUUM INTO ?", (str(compact),))
    source.close()
    metadata = json.dumps({"at": at.isoformat(), "script": script()}).encode()
    new_file = file.with_name(f"{file.name}.new")
    with (
        lzma.open(new_file, "w", preset=8) as compressed,
        tarfile.open(fileobj=compressed, mode="w") as archive,
    ):
        archive.addfile(_build_tar_header(LEFT, len(metadata)), io.BytesIO(metadata))
        for name, path in ((DATABASE, compact), *_list_stored_files(home)):
            with path.open("rb") as body:
                archive.addfile(_build_tar_header(name, path.stat().st_size), body)
    new_file.replace(file)
    compact.unlink()


def unpack(home: Path, elsewhere: Mapping[str, Path] | None = None, file: Path = FILE) -> datetime:
    """Extract the snapshot into `home` and return its end time.

    `elsewhere` overrides the database or files location.
    """
    targets = {name: home / name for name in (DATABASE, KEYS, FILES)} | dict(elsewhere or {})
    with lzma.open(file) as compressed, tarfile.open(fileobj=compressed, mode="r|") as archive:
        metadata = {}
        for member in archive:
            if member.name == LEFT:
                metadata = json.loads(_read_member(archive, member))
                continue
            first, _, rest = member.name.partition("/")
            path = targets.get(first, home / first) / rest
            path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
            path.unlink(missing_ok=True)
            path.touch(0o600)
            path.write_bytes(_read_member(archive, member))
    return datetime.fromisoformat(metadata["at"])


def _list_stored_files(home: Path) -> Iterator[tuple[str, Path]]:
    """Yield (archive name, path) of the files packed into the demo snapshot besides the database: community phases,
    keys and uploads.
    """
    if (home / STANDS).exists():
        yield STANDS, home / STANDS
    for folder in (KEYS, FILES):
        for path in sorted((home / folder).rglob("*")):
            if path.is_file() and path.name != "log.lock":
                yield str(path.relative_to(home)), path


def _build_tar_header(name: str, size: int) -> tarfile.TarInfo:
    """Return a tar header without the packer's owner and dates."""
    entry = tarfile.TarInfo(name)
    entry.size = size
    entry.mode = 0o600
    return entry


def _read_member(archive: tarfile.TarFile, member: tarfile.TarInfo) -> bytes:
    """Read the contents of an archive member."""
    body = archive.extractfile(member)
    assert body is not None, "the kept demo holds files only"
    return body.read()
