"""A round's key pair: the private half lives in a file of its own, never in the database or its back-ups."""

from __future__ import annotations

from pathlib import Path

from flask import current_app
from nacl.public import PrivateKey

from micro_projects.extensions import db
from micro_projects.kernel import atomic_file
from micro_projects.voting.keepers.models import KeySplit
from micro_projects.voting.rounds.models import Round


def path(code: str, what: str = "key") -> Path:
    """A file of the round in the key folder."""
    folder: Path = current_app.extensions["settings"].keys / "rounds"
    return folder / f"{code}.{what}"


def make(code: str) -> bytes:
    """Make the pair of a round being frozen; the public half. On disk for good before the act commits.

    A file left by an act that was rolled back is replaced: nothing was ever sealed to it.
    """
    file = path(code)
    file.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    key = PrivateKey.generate()
    atomic_file.write_atomically(file, key.encode())
    return bytes(key.public_key)


def private(code: str) -> PrivateKey:
    """The private half, for opening after closing. FileNotFoundError when it is gone."""
    return PrivateKey(path(code).read_bytes())


def has_private_key(code: str) -> bool:
    """Whether the private half is there."""
    return path(code).exists()


def destroy(code: str) -> None:
    """Overwrite and remove the private half and any share of it; nothing when they are gone already."""
    for file in sorted(path(code).parent.glob(f"{code}.*")):
        atomic_file.shred(file)


def note_end(round_: Round) -> None:
    """Keepers' papers outlast the key. So the key folder remembers the roots with which their round ended."""
    if round_.keepers and round_.public_key is not None:
        _end(round_).parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        atomic_file.write_atomically(_end(round_), _roots(round_))


def is_lost(round_: Round) -> bool:
    """Whether a running round's ballots wait for a key that is gone, or that ended with other ballots than these."""
    if round_.public_key is None or round_.resolve_by != "residents" or round_.ballots is not None:
        return False
    if round_.keepers:
        if _end(round_).exists() and _end(round_).read_bytes() != _roots(round_):
            return True
        split = db.session.get(KeySplit, round_.id)
        if split is None or split.restored_at is None:
            return False  # it is on their papers, which are given back once
    return not _may_be(path(round_.code), round_.public_key)


def _may_be(file: Path, public_key: bytes) -> bool:
    """Whether a file may be the private half of `public_key`: one that this account cannot read is not lost."""
    try:
        kept = file.read_bytes()
    except FileNotFoundError:
        return False
    except PermissionError:
        return True
    return len(kept) == PrivateKey.SIZE and bytes(PrivateKey(kept).public_key) == public_key


def _end(round_: Round) -> Path:
    folder: Path = current_app.extensions["settings"].keys / "ended"
    return folder / (round_.public_key or b"").hex()


def _roots(round_: Round) -> bytes:
    return (round_.mark_root or b"") + (round_.sealed_root or b"")
