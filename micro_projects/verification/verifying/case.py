"""The state shared by the checks: each log's checkpoint, Merkle tree and hash-verified entries."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.verification.verifying.heads import Head
from micro_projects.verification.verifying.reading.record import LogSource
from micro_projects.verification.verifying.tree import Tree
from micro_projects.verification.verifying.trusted_checkpoints import TrustedCheckpoint

KEPT = (
    "calendar.",
    "conduct.",
    "evaluation.",
    "correction",
    "departure",
    "forum.",
    "log.",
    "lot.",
    "mask.",
    "money.",
    "notice.",
    "objection.",
    "project.awarded_elsewhere",
    "project.debt_written_off",
    "project.invite",
    "project.opened",
    "project.paper",
    "project.sending",
    "redaction",
    "replacement",
    "round.",
    "session.",
    "supervision.",
)
"""Prefixes of the entry kinds whose facts the checks need. For others only kind and subject are retained."""
LogPosition = tuple[int, int]
"""An entry's position, as (log number, index), which sorts chronologically."""
AS_TEXT = {"text/plain", "application/json"}
"""The media types of the parts that an entry's JSON form holds itself."""
RECORDS = "records.csv"
"""The name of the part that holds cast-vote records."""
MINUTES = "minutes"
"""The part of `session.minutes` that holds their text."""
LEAVES = "leaves"
"""The part of `log.begun` that lists the previous log's leaf hashes after its last checkpoint."""


@dataclass(slots=True)
class Entry:
    """A log entry that matches its leaf. `facts` is None if they are redacted or fail their hash."""

    log: str
    index: int
    where: str
    kind: str
    place: str
    subject: str
    issued_at: datetime
    supersedes: int | None
    facts: dict[str, Any] | None = None
    records: bytes | None = None
    said: dict[str, str] = field(default_factory=dict)
    """The text of quotations, minutes and corrections, by part name."""
    withheld: list[str] = field(default_factory=list, kw_only=True)
    """The names of its redacted or missing parts."""
    masked: list[str] = field(default_factory=list, kw_only=True)
    """The names of the parts that were read from a masked copy."""
    leaves: bytes = field(default=b"", kw_only=True)

    @property
    def code(self) -> str:
        """Return the subject's code without its `kind:` prefix."""
        return self.subject.partition(":")[2]

    def is_before(self, at: datetime) -> bool:
        """Return whether the entry was certainly issued before `at`, given that its time is in whole seconds."""
        return self.issued_at < at.replace(microsecond=0)


class MaskedCopy(NamedTuple):
    """What was read instead of a part with hidden text."""

    entry: Entry
    part: str
    digest: str
    is_bound: bool
    """False for JSON whose figures were not signed by themselves, as in releases up to 1.5.0."""


class CouncilDecision(NamedTuple):
    """The council's vote on funding one proposal."""

    minutes: Entry
    carried: bool
    is_recounted: bool


@dataclass(frozen=True, slots=True)
class Stated:
    """A notice period as stated in a log entry. Values it omits are None."""

    posted: datetime
    calendar: str
    days: int
    ends: datetime
    confirmed: datetime | None
    unconfirmed: datetime | None
    provisional: bool | None


@dataclass(slots=True)
class Log:
    """One log under verification. Anything unreadable is None and is reported by the check that reads it."""

    id: str
    head: Head | None = None
    keys: list[bytes] = field(default_factory=list)
    """The log's valid 32-byte public keys; after the signature check, only those that signed the checkpoint."""
    witnessed: bool = False
    """Whether the checkpoint was cosigned by a witness whose key the user supplied."""
    tree: Tree | None = None
    entries: dict[int, Entry] = field(default_factory=dict)
    """The entries of the kinds in `KEPT`, and all corrections, by index."""
    subjects: dict[int, tuple[str, str]] = field(default_factory=dict)
    """The kind and subject of every entry that matches its leaf."""
    contents: dict[int, bytes] = field(default_factory=dict)
    """The content hash of every entry that matches its leaf."""
    withheld: list[tuple[int, str, str]] = field(default_factory=list)
    """The (index, part name, location) of each redacted or missing part."""
    copies: list[MaskedCopy] = field(default_factory=list, kw_only=True)
    told: list[tuple[Entry, dict[str, bytes]]] = field(default_factory=list, kw_only=True)
    """For a bundle, each verified entry with its human-readable parts."""
    whole: bool = False
    """Whether the source contains every entry of the log."""
    page_revision: int = field(default=0, kw_only=True)
    """The oldest revision of `index.html` that its signed entries allow; 0 if they name none."""

    @property
    def size(self) -> int:
        """Return the log's provable size: its signed entries plus any that its successor lists."""
        return self.tree.size if self.tree else self.head.size if self.head else 0


@dataclass(slots=True)
class VerificationRun:
    """One verification run: the source being checked, the user's trusted inputs and the data read so far."""

    record: LogSource
    known: tuple[TrustedCheckpoint, ...] = ()
    """Checkpoints that the user obtained independently."""
    witnesses: tuple[str, ...] = ()
    """Witness key lines supplied by the user."""
    cosignatures: bytes | None = None
    manifest: dict[str, Any] | None = None
    logs: dict[str, Log] = field(default_factory=dict)
    doubted: set[str] = field(default_factory=set, kw_only=True)
    """The paths of files with faults. Nothing is regenerated from them."""
    periods: dict[str, list[tuple[LogPosition, Stated]]] = field(default_factory=dict)
    """Each notice's successive periods and the entries that set them, by code. Filled by the `period` check."""
    decisions: dict[tuple[str, str], CouncilDecision] = field(default_factory=dict, kw_only=True)
    """By session and proposal code. Filled by the `council` check."""
    reductions: dict[tuple[str, str], int] = field(default_factory=dict, kw_only=True)
    """The amount in fen of each of `decisions` that was on a reduced motion."""

    def place(self, entry: Entry) -> LogPosition:
        """Return an entry's sortable position across all logs, as (log number, index)."""
        return list(self.logs).index(entry.log), entry.index

    def rotated(self, log: Log) -> bool:
        """Return whether a log announces a new signing key.

        An entry announcing a new key is not proof of a rotation: any signer can add one.
        """
        return any(kind == "log.key_added" for kind, _ in log.subjects.values())

    def untold(self, *kinds: str) -> list[Entry]:
        """Return the entries whose facts are redacted or fail their hash, and so cannot be verified."""
        return [entry for entry in self.of(*kinds) if entry.facts is None]

    def of(self, *kinds: str) -> Iterator[Entry]:
        """Yield the entries of these kinds in log order. A kind ending in a dot matches as a prefix."""
        for log in self.logs.values():
            for index in sorted(log.entries):
                entry = log.entries[index]
                if any(
                    entry.kind == kind or (kind[-1] == "." and entry.kind.startswith(kind)) for kind in kinds
                ):
                    yield entry
