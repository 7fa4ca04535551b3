"""The demo as it was played once and is kept in the repository: unpacked and migrated instead of played again.

Its log is signed, so no date in it can be moved: whoever loads it lives at the instant it was left (`KeptClock`).
Its keys are in the archive, where everybody can read them; a demo proves nothing.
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

from micro_projects.cycles.pack import Pack
from micro_projects.demo.positions import STANDS

FILE = Path(__file__).with_name("snapshot.tar.xz")
PASSWORD = "micro-projects-demo"
"""Everybody's."""
DATABASE, KEYS, FILES = "micro-projects.sqlite3", "keys", "files"
LEFT = "left.json"
"""In the archive: when the story was left, and what played it."""
_AROUND = ("browsing", "filling", "guide", "moving", "positions", "snapshot")
"""Beside the scripts: what keeps and serves what they played."""


def script() -> str:
    """A hash of what the story is made of: the scripts beside this file, and the rules' usual values."""
    found = hashlib.sha256(repr(Pack()).encode())
    for path in sorted(Path(__file__).parent.glob("*.py")):
        if path.stem not in _AROUND:
            found.update(path.read_bytes())
    return found.hexdigest()


def is_stale(file: Path = FILE) -> bool:
    """Whether another script or other rules played it: it still opens, but shows what was usual then."""
    with lzma.open(file) as packed, tarfile.open(fileobj=packed, mode="r|") as archive:
        told = next(json.loads(_body(archive, member)) for member in archive if member.name == LEFT)
    return bool(told["script"] != script())


def pack(home: Path, database: Path, at: datetime, file: Path = FILE) -> None:
    """Keep a played home folder and its database, left at the instant `at`; nobody may be writing."""
    compact = home / "compact.sqlite3"
    compact.unlink(missing_ok=True)
    with sqlite3.connect(database) as source:
        source.execute("VACUUM INTO ?", (str(compact),))
    source.close()
    told = json.dumps({"at": at.isoformat(), "script": script()}).encode()
    fresh = file.with_name(f"{file.name}.new")
    with lzma.open(fresh, "w", preset=6) as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        archive.addfile(_named(LEFT, len(told)), io.BytesIO(told))
        for name, path in ((DATABASE, compact), *_stored(home)):
            with path.open("rb") as body:
                archive.addfile(_named(name, path.stat().st_size), body)
    fresh.replace(file)
    compact.unlink()


def unpack(home: Path, elsewhere: Mapping[str, Path] | None = None, file: Path = FILE) -> datetime:
    """Put everything into `home`, but DATABASE or FILES where they are told to lie; when the story was left."""
    at = {name: home / name for name in (DATABASE, KEYS, FILES)} | dict(elsewhere or {})
    with lzma.open(file) as packed, tarfile.open(fileobj=packed, mode="r|") as archive:
        told = {}
        for member in archive:
            if member.name == LEFT:
                told = json.loads(_body(archive, member))
                continue
            first, _, rest = member.name.partition("/")
            path = at.get(first, home / first) / rest
            path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
            path.unlink(missing_ok=True)
            path.touch(0o600)
            path.write_bytes(_body(archive, member))
    return datetime.fromisoformat(told["at"])


def _stored(home: Path) -> Iterator[tuple[str, Path]]:
    if (home / STANDS).exists():
        yield STANDS, home / STANDS
    for folder in (KEYS, FILES):
        for path in sorted((home / folder).rglob("*")):
            if path.is_file() and path.name != "log.lock":
                yield str(path.relative_to(home)), path


def _named(name: str, size: int) -> tarfile.TarInfo:
    """Without owners and dates of whoever packs."""
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode = size, 0o600
    return entry


def _body(archive: tarfile.TarFile, member: tarfile.TarInfo) -> bytes:
    body = archive.extractfile(member)
    assert body is not None, "the kept demo holds files only"
    return body.read()
