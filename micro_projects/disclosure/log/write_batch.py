"""Batched log writes for one transaction, using as few statements as the database triggers allow."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from sqlalchemy.orm import attributes

from micro_projects.db import bulk
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, LogNode
from micro_projects.extensions import db
from micro_projects.kernel.tlog import merkle

_COLUMNS = tuple(LogEntry.__table__.c.keys())
_INSERT_PREFIX = "INSERT INTO log_entry ({})".format(", ".join(f'"{name}"' for name in _COLUMNS))
_SQLITE = (
    "UPDATE log SET size = size + 1 WHERE id = ?",
    f"{_INSERT_PREFIX} VALUES ({', '.join('?' * len(_COLUMNS))})",
)
_POSTGRESQL = (
    "WITH grown AS (UPDATE log SET size = size + 1 WHERE id = %s RETURNING id) "  # noqa: S608  # nosec B608 - names of ours
    f"{_INSERT_PREFIX} SELECT {', '.join(['%s'] * len(_COLUMNS))} FROM grown"
)
"""One statement increments the log size and inserts the entry, so that the driver can pipeline many."""


class WriteBatch:
    """An in-memory buffer of new entries, parts and Merkle nodes for a locked log."""

    def __init__(self, log_id: int, size: int, stored: merkle.Read) -> None:
        """Create a buffer for appending to a public log of `size` entries; `stored` reads its saved Merkle nodes."""
        self.log_id = log_id
        self.size = size
        self._stored = stored
        self.places: dict[int, str] = {}
        """A cache of area codes by id."""
        self.outages: dict[datetime, Outage | None] = {}
        """A cache of the preceding outage by time, for entries that report a missed deadline."""
        self._entries: list[Mapping[str, Any]] = []
        self._nodes: dict[tuple[int, int], bytes] = {}
        self._parts: list[tuple[Any, ...]] = []

    def put(self, entry: LogEntry, parts: Mapping[str, tuple[str, bytes, bytes]]) -> None:
        """Buffer `entry` at the next index. `parts` maps each name to (media type, salt, bytes)."""
        entry.log_id = self.log_id
        entry.index = self.size
        self.size += 1
        self._entries.append(vars(entry))
        for level, index, digest in merkle.appended(entry.index, entry.leaf, self._read):
            self._nodes[level, index] = digest
        self._parts += [(self.log_id, entry.index, name, *part) for name, part in parts.items()]

    def _read(self, level: int, index: int) -> bytes:
        """Return a Merkle node's hash from the buffer, or else from the database."""
        return self._nodes.get((level, index)) or self._stored(level, index)

    def store(self) -> None:
        """Write the buffered entries, Merkle nodes and parts to the database and clear the buffer."""
        if not self._entries:
            return
        db.session.flush()
        database = db.session.connection()
        times = {at: bulk.encode_instant(at) for at in {entry["issued_at"] for entry in self._entries}}
        rows = [
            tuple(times[entry[name]] if name == "issued_at" else entry[name] for name in _COLUMNS)
            for entry in self._entries
        ]
        if database.dialect.name == "sqlite":
            for row in rows:
                database.exec_driver_sql(_SQLITE[0], (self.log_id,))
                database.exec_driver_sql(_SQLITE[1], row)
        else:
            database.exec_driver_sql(_POSTGRESQL, [(self.log_id, *row) for row in rows])
        nodes = [(self.log_id, level, index, digest) for (level, index), digest in self._nodes.items()]
        bulk.insert_rows(LogNode, "log_id level index hash", nodes)
        bulk.insert_rows(ContentPart, "log_id index name media salt body", self._parts)
        self._entries = []
        self._nodes = {}
        self._parts = []
        attributes.set_committed_value(db.session.get_one(Log, self.log_id), "size", self.size)
