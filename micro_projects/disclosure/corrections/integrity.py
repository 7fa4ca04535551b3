"""Integrity checks of corrections against invariants 9 and 12."""

from __future__ import annotations

import json
from collections.abc import Iterator

from sqlalchemy import select

from micro_projects.disclosure.corrections import rules
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def check_corrections() -> Iterator[Finding]:
    """Yield a finding for each correction that is unfinished, unpublished, or lacks its second person."""
    query = (
        select(Correction, LogEntry.kind, LogEntry.subject_code)
        .outerjoin(
            LogEntry, (LogEntry.log_id == Correction.log_id) & (LogEntry.index == Correction.log_index)
        )
        .where(Correction.accepted)
    )
    for correction, kind, code in db.session.execute(query):
        label = f"correction {correction.number} of {correction.code}"
        if correction.decided_at is None or (kind, code) != (rules.ENTRY_KIND, correction.code):
            yield Finding("12 disclosed", f"{label} is unfinished or missing from the public log")
        kept = {name for name, (old, new) in json.loads(correction.changes).items() if old != new}
        needs_two = not correction.is_clerical or kept - {"photo"}
        if needs_two and correction.decided_by in {correction.requested_by, *correction.barred_ids}:
            yield Finding("9 three people", f"{label} was not confirmed by a second person")
