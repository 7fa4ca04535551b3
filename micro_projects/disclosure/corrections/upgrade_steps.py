"""Check each corrected record once for what its corrections did not reach, as those before release 1.6.0 could."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.disclosure.corrections import actions, queries
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.rebuilding import Rebuilding, find_differences, list_subjects
from micro_projects.disclosure.notices import voiding
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job

_IS_APPLIED = Correction.accepted & Correction.kind.not_in(("note", "posting"))


def _list_corrected_codes(now: datetime) -> Iterator[Due]:
    query = select(Correction.code, func.min(Correction.requested_at)).where(_IS_APPLIED)
    for code, at in db.session.execute(query.group_by(Correction.code)):
        yield Due(code, at)


def _propose_rebuilding(due: Due, now: datetime) -> None:
    source = queries.load_published(Correction.code == due.key, _IS_APPLIED)[-1].correction
    if not list_subjects(due.key) and source.kind != "notice":  # its proposal has left the pool
        return
    voiding.review_notices([subject.id for subject in list_subjects(due.key)], now)
    records = queries.list_records(due.key)
    if records and any(find_differences(records[0])):
        actions.propose_rebuilding(source, Rebuilding.of(records[0]), now)


JOB = Job("correction.rebuild", _list_corrected_codes, _propose_rebuilding, among=_IS_APPLIED)
