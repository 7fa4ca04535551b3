"""A witness's state folder: its key, and each log's trusted keys and last checkpoint. All writes are synced.

If it is lost, the witness can vouch for a log only from then on.
"""

from __future__ import annotations

import fcntl
import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from typing import Any

from micro_projects.kernel import atomic_file
from micro_projects.kernel.tlog import checkpoint, cosignature, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.verification.verifying import handovers

PRIVATE = "witness.key"


@dataclass(slots=True)
class LogState:
    origin: str
    keys: list[note.Verifier]
    last: Checkpoint | None
    folder: Path
    since: int = 0
    """Keys announced before this index are already trusted or retired; 0 if unknown."""


class WitnessState:
    """A witness's state folder, created with a new key if needed. `name` names that key, typically after the host."""

    def __init__(self, folder: Path, name: str) -> None:
        folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        self.folder = folder
        path = folder / PRIVATE
        if not path.exists():
            note.check_name(name)
            _write_file(path, f"{name}\n{os.urandom(note.KEY_BYTES).hex()}\n", mode=0o600)
        self.name, seed = path.read_text(encoding="utf-8").split()
        self.private = bytes.fromhex(seed)

    @property
    def line(self) -> str:
        """Return the witness's public key line, to give to log operators."""
        return cosignature.Verifier(self.name, note.public_of(self.private)).line

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Lock across processes, so that two checkpoints are never compared with the same previous one."""
        with (self.folder / "lock").open("a", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    def log(self, origin: str) -> LogState | None:
        folder = self._folder(origin)
        if not (folder / "keys").exists():
            return None
        keys = [note.parse_key(line) for line in (folder / "keys").read_text(encoding="utf-8").splitlines()]
        checkpoint_path = folder / "checkpoint"
        last = (
            checkpoint.parse(note.split(checkpoint_path.read_bytes())[0])
            if checkpoint_path.exists()
            else None
        )
        since_path = folder / "since"
        return LogState(
            origin, keys, last, folder, int(since_path.read_bytes()) if since_path.exists() else 0
        )

    def begin(self, keys: Sequence[note.Verifier], origin: str) -> LogState:
        folder = self._folder(origin)
        folder.mkdir(parents=True, exist_ok=True)
        _write_file(folder / "origin", origin + "\n")
        _write_file(folder / "keys", "".join(f"{key.line}\n" for key in keys))
        return LogState(origin, list(keys), None, folder)

    def learn(
        self, log: LogState, read: note.Note, told: Sequence[note.Verifier], shown: Sequence[Any] = ()
    ) -> None:
        """Trust the keys in `told` that signed the note `read` and that the proofs `shown` vouch for."""
        proven_keys = handovers.follow(log.keys, shown, log.since)
        signatures = {
            (signature.name, signature.key_hash): signature.signature for signature in read.signatures
        }
        new_keys = [
            key
            for key in told
            if key in proven_keys
            and key.verify(read.text.encode(), signatures.get((key.name, key.key_hash), b""))
        ]
        if new_keys:
            _save_trusted_keys(log, log.keys + new_keys)
            self.knows_keys(log, 1 + max(proven_keys[key] for key in new_keys))

    def knows_keys(self, log: LogState, size: int) -> None:
        """Save that all keys in the first `size` entries were seen, so retired ones stay untrusted."""
        log.since = size
        _write_file(log.folder / "since", str(size))

    def retire(self, log: LogState, read: note.Note) -> None:
        """If the oldest trusted key did not sign the checkpoint `read`, trust only the keys that did."""
        if log.keys[0] not in read.keys:
            _save_trusted_keys(log, [key for key in log.keys if key in read.keys])

    def stays(self, address: str, origin: str) -> bool:
        """Return whether the log still has the origin first seen at `address`; the first call records it."""
        path = self.folder / f"address-{sha256(address.encode()).hexdigest()[:16]}"
        if not path.exists():
            _write_file(path, origin)
        return path.read_text(encoding="utf-8") == origin

    def remember(self, log: LogState, raw: str) -> None:
        """Save a log's latest checkpoint to disk. This must happen before it is cosigned."""
        _write_file(log.folder / "checkpoint", raw)

    def keep_evidence(self, log: LogState, why: str, raw: str, proof: Sequence[bytes]) -> Path:
        """Save two contradictory signed checkpoints and the proof offered as evidence; return their folder."""
        folder = log.folder / f"{why}-{sha256(raw.encode()).hexdigest()[:16]}"
        folder.mkdir(exist_ok=True)
        _write_file(folder / "remembered", (log.folder / "checkpoint").read_text(encoding="utf-8"))
        _write_file(folder / "offered", raw)
        _write_file(folder / "proof", "".join(f"{node.hex()}\n" for node in proof))
        return folder

    def _folder(self, origin: str) -> Path:
        return self.folder / "logs" / sha256(origin.encode()).hexdigest()[:16]


def _save_trusted_keys(log: LogState, keys: list[note.Verifier]) -> None:
    log.keys = keys
    _write_file(log.folder / "keys", "".join(f"{key.line}\n" for key in keys))


def _write_file(path: Path, text: str, mode: int = 0o644) -> None:
    atomic_file.write_atomically(path, text.encode(), mode)
