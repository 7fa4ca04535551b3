"""Queries that let the verification page find the log entry justifying a redacted or masked part."""

from __future__ import annotations

import json
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks.log_entries import load_disclosed_copies
from micro_projects.extensions import db


class LogPosition(NamedTuple):
    log: str
    number: int


def redactions_of(entry: LogEntry, log: str) -> dict[str, LogPosition]:
    """Return the position of the newest log entry recording the redaction or masked copy of each part of `entry`."""
    query = (
        select(Log.code, LogEntry.index, ContentPart.body)
        .join(Log, Log.id == LogEntry.log_id)
        .join(ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index))
        .where(
            LogEntry.kind == "redaction",
            LogEntry.place_id == entry.place_id,
            LogEntry.subject_code == entry.subject_code
            if entry.subject_code is not None
            else LogEntry.subject_code.is_(None),
            ContentPart.name == "facts",
            ContentPart.body.is_not(None),
        )
        .order_by(LogEntry.log_id, LogEntry.index)
    )
    positions: dict[str, LogPosition] = {}
    for code, index, body in db.session.execute(query):
        facts = json.loads(body or b"{}")
        if facts.get("index") == entry.index and facts.get("log", code) == log:
            for part in facts["parts"]:
                positions[part] = LogPosition(code, index)
    for (of_log, of_index, part), (line, code, index) in load_disclosed_copies([entry.place_id]).items():
        if (of_log, of_index) == (log, entry.index) and line["copy_hash"]:
            positions[part] = LogPosition(code, index)
    return positions
