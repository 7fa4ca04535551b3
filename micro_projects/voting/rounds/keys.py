"""A round's key pair. The private key is stored in its own file, never in the database or its backups."""

from __future__ import annotations

from pathlib import Path

from flask import current_app
from nacl.public import PrivateKey

from micro_projects.extensions import db
from micro_projects.kernel import atomic_file
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees.models import KeySplit


def path(code: str, what: str = "key") -> Path:
    folder: Path = current_app.extensions["settings"].keys / "rounds"
    return folder / f"{code}.{what}"


def make(code: str) -> bytes:
    """Generate a round's key pair, write the private key durably before the commit, and return the public key.

    A file left by a rolled-back transaction is replaced, since nothing was encrypted to it.
    """
    file = path(code)
    file.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    key = PrivateKey.generate()
    atomic_file.write_atomically(file, key.encode())
    return bytes(key.public_key)


def private(code: str) -> PrivateKey:
    return PrivateKey(path(code).read_bytes())


def has_private_key(code: str) -> bool:
    return path(code).exists()


def list_round_codes() -> set[str]:
    """Return the codes of the rounds whose private key is on this server."""
    return {file.stem for file in path("").parent.glob("*.key")}


def destroy(code: str) -> None:
    """Shred the round's private key and any share files, if they exist."""
    for file in sorted(path(code).parent.glob(f"{code}.*")):
        atomic_file.shred(file)


def note_end(round_: Round) -> None:
    """Record the round's final Merkle roots in the key folder, if it has key trustees.

    Their paper shares outlive the key, so this file is how a round restored from a backup with different ballots is
    detected.
    """
    if round_.keepers and round_.public_key is not None:
        _get_end_marker_path(round_).parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        atomic_file.write_atomically(_get_end_marker_path(round_), _join_roots(round_))


def is_lost(round_: Round) -> bool:
    """Return whether the round's key is missing, or already ended with other ballots."""
    if round_.public_key is None or round_.resolve_by != "residents" or round_.ballots is not None:
        return False
    if round_.keepers:
        if _get_end_marker_path(round_).exists() and _get_end_marker_path(round_).read_bytes() != _join_roots(
            round_
        ):
            return True
        split = db.session.get(KeySplit, round_.id)
        if split is None or split.restored_at is None:
            return False  # The key is still on the trustees' paper shares.
    return not _may_hold_key(path(round_.code), round_.public_key)


def _may_hold_key(file: Path, public_key: bytes) -> bool:
    """Return whether the file may hold the key for `public_key`.

    An unreadable file may hold the private key, so it does not count as lost.
    """
    try:
        key_bytes = file.read_bytes()
    except FileNotFoundError:
        return False
    except PermissionError:
        return True
    return len(key_bytes) == PrivateKey.SIZE and bytes(PrivateKey(key_bytes).public_key) == public_key


def _get_end_marker_path(round_: Round) -> Path:
    """Return the path of the file that records the Merkle roots with which a round with key trustees ended."""
    folder: Path = current_app.extensions["settings"].keys / "ended"
    return folder / (round_.public_key or b"").hex()


def _join_roots(round_: Round) -> bytes:
    return (round_.mark_root or b"") + (round_.sealed_root or b"")
