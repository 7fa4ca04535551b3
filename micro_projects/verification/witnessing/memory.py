"""A witness's folder: its key, and of each log the keys it trusts and the last head it signed. All fsynced.

Losing it is losing what was witnessed: a witness that starts anew can only say *from now on*.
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
class Log:
    """What is known of one log."""

    origin: str
    keys: list[note.Verifier]
    last: Checkpoint | None
    folder: Path
    since: int = 0
    """A key disclosed before this entry is trusted already, or has ended; 0: not known."""


class Memory:
    """The folder, made with a new key when it is not there. `name` is what the key is called: a host, say."""

    def __init__(self, folder: Path, name: str) -> None:
        folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        self.folder = folder
        kept = folder / PRIVATE
        if not kept.exists():
            note.check_name(name)
            _write(kept, f"{name}\n{os.urandom(note.KEY_BYTES).hex()}\n", mode=0o600)
        self.name, seed = kept.read_text(encoding="utf-8").split()
        self.private = bytes.fromhex(seed)

    @property
    def line(self) -> str:
        """The key line to give to the operators of the logs witnessed."""
        return cosignature.Verifier(self.name, note.public_of(self.private)).line

    @contextmanager
    def alone(self) -> Iterator[None]:
        """One at a time, over all processes: two heads must never be compared with the same last one."""
        with (self.folder / "lock").open("a", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    def log(self, origin: str) -> Log | None:
        """What is known of the log of that origin; None: nothing yet."""
        folder = self._folder(origin)
        if not (folder / "keys").exists():
            return None
        keys = [note.parse_key(line) for line in (folder / "keys").read_text(encoding="utf-8").splitlines()]
        head = folder / "checkpoint"
        last = checkpoint.parse(note.split(head.read_bytes())[0]) if head.exists() else None
        since = folder / "since"
        return Log(origin, keys, last, folder, int(since.read_bytes()) if since.exists() else 0)

    def begin(self, keys: Sequence[note.Verifier], origin: str) -> Log:
        """Trust these keys for a log from now on."""
        folder = self._folder(origin)
        folder.mkdir(parents=True, exist_ok=True)
        _write(folder / "origin", origin + "\n")
        _write(folder / "keys", "".join(f"{key.line}\n" for key in keys))
        return Log(origin, list(keys), None, folder)

    def learn(
        self, log: Log, read: note.Note, told: Sequence[note.Verifier], shown: Sequence[Any] = ()
    ) -> None:
        """Trust those of `told` that signed a head, where the handovers `shown` lead to them from a trusted key."""
        proved = handovers.follow(log.keys, shown, log.since)
        by = {(one.name, one.key_hash): one.signature for one in read.signatures}
        new = [
            key
            for key in told
            if key in proved and key.verify(read.text.encode(), by.get((key.name, key.key_hash), b""))
        ]
        if new:
            _trust(log, log.keys + new)
            self.knows_keys(log, 1 + max(proved[key] for key in new))

    def knows_keys(self, log: Log, size: int) -> None:
        """No key that the log's first `size` entries disclose is learnt from now on."""
        log.since = size
        _write(log.folder / "since", str(size))

    def retire(self, log: Log, read: note.Note) -> None:
        """Once an accepted head lacks the oldest key, only those that signed it are trusted."""
        if log.keys[0] not in read.keys:
            _trust(log, [key for key in log.keys if key in read.keys])

    def stays(self, address: str, origin: str) -> bool:
        """Whether the log at an address is called what it was at the first look there, which is remembered."""
        kept = self.folder / f"address-{sha256(address.encode()).hexdigest()[:16]}"
        if not kept.exists():
            _write(kept, origin)
        return kept.read_text(encoding="utf-8") == origin

    def remember(self, log: Log, raw: str) -> None:
        """The head, on the disk before anything is signed."""
        _write(log.folder / "checkpoint", raw)

    def keep_evidence(self, log: Log, why: str, raw: str, proof: Sequence[bytes]) -> Path:
        """Both heads that contradict each other, each with its signature: what convicts an operator."""
        folder = log.folder / f"{why}-{sha256(raw.encode()).hexdigest()[:16]}"
        folder.mkdir(exist_ok=True)
        _write(folder / "remembered", (log.folder / "checkpoint").read_text(encoding="utf-8"))
        _write(folder / "offered", raw)
        _write(folder / "proof", "".join(f"{node.hex()}\n" for node in proof))
        return folder

    def _folder(self, origin: str) -> Path:
        return self.folder / "logs" / sha256(origin.encode()).hexdigest()[:16]


def _trust(log: Log, keys: list[note.Verifier]) -> None:
    log.keys = keys
    _write(log.folder / "keys", "".join(f"{key.line}\n" for key in keys))


def _write(path: Path, text: str, mode: int = 0o644) -> None:
    atomic_file.write_atomically(path, text.encode(), mode)
