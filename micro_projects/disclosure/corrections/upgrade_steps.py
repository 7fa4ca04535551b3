"""Check each corrected record once for what its corrections did not reach, as those up to release 1.5.0 could."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.disclosure.corrections import actions, queries
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.rebuilding import Rebuilding, find_differences, list_subjects
from micro_projects.disclosure.notices import voiding
from micro_projects.extensions import db
from micro_projects.kernel.upgrade_steps import UpgradeStep

_IS_APPLIED = Correction.accepted & Correction.kind.not_in(("note", "posting"))


def _list_corrected_codes() -> Iterable[str]:
    query = select(Correction.code).where(_IS_APPLIED).group_by(Correction.code)
    return db.session.scalars(query.order_by(func.min(Correction.requested_at)))


def _propose_rebuilding(code: str, now: datetime) -> None:
    source = queries.load_published(Correction.code == code, _IS_APPLIED)[-1].correction
    if not list_subjects(code) and source.kind != "notice":  # its proposal has left the pool
        return
    voiding.review_notices([subject.id for subject in list_subjects(code)], now)
    records = queries.list_records(code)
    if records and any(find_differences(records[0])):
        actions.propose_rebuilding(source, Rebuilding.of(records[0]), now)


STEPS = (UpgradeStep("correction.rebuild", _propose_rebuilding, _list_corrected_codes),)
