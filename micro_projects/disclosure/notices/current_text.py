"""A notice as it reads after its corrections. Its own log entry never changes."""

from __future__ import annotations

from typing import Any

from sqlalchemy import select

from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections import rules as correction_rules
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.disclosure.notices import display
from micro_projects.extensions import db

KIND = "notice"


def read_notice(
    notice: Notice, entry: LogEntry, facts: dict[str, Any] | None
) -> tuple[str, dict[str, Any] | None]:
    """Return a notice's summary and `facts` as corrected. Only a corrected notice costs a query."""
    summary = display.sentence(entry)
    if notice.corrected_at is None:
        return summary, facts
    values = correction_queries.load_new_values(notice.code, KIND)
    if entry.shown_facts:  # otherwise it is redacted
        summary = values.get(correction_rules.SUMMARY, summary)
    return summary, correction_rules.patch_facts(facts, values)


def read_summary(notice: Notice, entry: LogEntry) -> str:
    """Return a notice's summary as corrected."""
    return read_notice(notice, entry, None)[0]


def find_latest_correction(notice: Notice) -> LogEntry | None:
    """Return the log entry of the latest correction of a notice's text."""
    query = (
        select(LogEntry)
        .join(Correction, (Correction.log_id == LogEntry.log_id) & (Correction.log_index == LogEntry.index))
        .where(Correction.code == notice.code, Correction.kind == KIND)
        .order_by(LogEntry.log_id.desc(), LogEntry.index.desc())
    )
    return db.session.scalar(query.limit(1)) if notice.corrected_at else None
