"""Scheduled jobs for redactions: destruction, overdue appeals, the external record and replay after a restore."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from flask import current_app
from sqlalchemy import select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.disclosure.masks.jobs import JOBS as MASK_JOBS
from micro_projects.disclosure.redactions import actions, external_record, overdue, queries, rules
from micro_projects.disclosure.redactions.models import Redaction, RedactionAppeal
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job

LENGTHEN = "redaction.lengthen"


def find_due_for_destruction(now: datetime) -> Iterator[Due]:
    """Yield a job item for each redaction whose appeal period has ended with no open appeal."""
    for row in queries.to_destroy(now):
        assert row.due_at is not None
        yield Due(f"{row.code}:{row.due_at.isoformat()}", row.due_at)


def destroy(due: Due, now: datetime) -> None:
    row = _load_redaction(due.key.partition(":")[0])
    if external_record.was_destroyed(_get_record_folder(), row) or not actions.lengthen(
        CLOCK_ACTOR, row, now
    ):
        actions.destroy(CLOCK_ACTOR, row, now)


def over_but_appealed(now: datetime) -> Iterator[Due]:
    """Yield a job item for each expired redaction with an open appeal, since others may still be owed appeal days."""
    rows = queries.kept_for_appeal(now)
    done = set(db.session.scalars(select(DueWork.key).where(DueWork.job == LENGTHEN))) if rows else set()
    for row in rows:
        assert row.due_at is not None
        key = f"{row.code}:{row.due_at.isoformat()}"
        if key not in done:
            yield Due(key, row.due_at)


def lengthen(due: Due, now: datetime) -> None:
    """Extend a redaction's appeal period by any days lost to outages or new holidays."""
    row = _load_redaction(due.key.partition(":")[0])
    if not external_record.was_destroyed(_get_record_folder(), row):
        actions.lengthen(CLOCK_ACTOR, row, now)


def find_unrecorded(now: datetime) -> Iterator[Due]:
    """Yield the redactions whose state is not yet in `withheld.jsonl`, which survives restores."""
    for row in external_record.unlisted(_get_record_folder()):
        yield Due(f"{row.code}:{row.state}", row.state_since)


def record_externally(due: Due, now: datetime) -> None:
    """Append the redaction's state to `withheld.jsonl`, which survives database restores."""
    external_record.append_state(_get_record_folder(), _load_redaction(due.key.rpartition(":")[0]))


def find_lost_in_restore(now: datetime) -> Iterator[Due]:
    """Yield the redactions and restorations that a restored database lacks.

    Restorations are backdated so that they run before any destruction.
    """
    for line in external_record.list_lost_in_restore(_get_record_folder()):
        if line["state"] == "restored":
            yield Due(f"{line['code']}:restored", datetime.fromisoformat(line["requested_at"]))
        else:
            yield Due(line["code"], now)


def reapply_redaction(due: Due, now: datetime) -> None:
    """Reapply a redaction or restoration that was lost by restoring a backup."""
    for line in external_record.list_lost_in_restore(_get_record_folder()):
        if line["code"] == due.key.partition(":")[0]:
            external_record.reapply(line, now)


def _load_redaction(code: str) -> Redaction:
    return db.session.scalars(select(Redaction).where(Redaction.code == code)).one()


def _get_record_folder() -> Path:
    """Return the folder that holds `withheld.jsonl`, the record of redactions kept outside the database."""
    home: Path = current_app.extensions["settings"].common
    return home


def late(now: datetime) -> Iterator[Due]:
    for late_appeal in overdue.late(now):
        yield Due(str(late_appeal.appeal.id), late_appeal.due_at)


def note_late(due: Due, now: datetime) -> None:
    """Publish that a redaction appeal is overdue and notify the officers."""
    overdue.publish_overdue(CLOCK_ACTOR, db.session.get_one(RedactionAppeal, int(due.key)), now)


JOBS = (
    *MASK_JOBS,
    Job(overdue.JOB, late, note_late, among=RedactionAppeal.decided_at.is_(None)),
    Job("redaction.again", find_lost_in_restore, reapply_redaction),
    Job(LENGTHEN, over_but_appealed, lengthen, among=RedactionAppeal.decided_at.is_(None)),
    Job("redaction.destroy", find_due_for_destruction, destroy, among=Redaction.state == "hidden"),
    Job("redaction.list", find_unrecorded, record_externally, among=Redaction.state.in_(rules.SHOWN_STATES)),
)
