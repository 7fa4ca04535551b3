"""A batch that repeats rules already in effect is logged (C1) without a notice period."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import Select, select

from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_year_ids
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.queries import holding
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def _select_released_notices(cycle: Cycle) -> Select[str]:
    """Build the query for the codes of the year's notices that put the same rules into effect, newest first."""
    return (
        select(Notice.code)
        .join(Cycle, Cycle.id == Notice.cycle_id)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(Cycle.id.in_(select_year_ids(cycle.id)), Cycle.pack_json == cycle.pack_json)
        .where(Notice.kind == "C1", NoticeSubject.released_at.is_not(None))
        .order_by(Notice.id.desc())
    )


def find_reusable_notice(cycle: Cycle) -> str | None:
    """Return the code of an uncontested notice that put the cycle's rules into effect, if they allow reusing it."""
    if not cycle.pack.skip_repeated_notice:
        return None
    return db.session.scalar(_select_released_notices(cycle).where(~holding("C1", Cycle.id)))


def check_skipped_periods() -> Iterator[Finding]:
    """Yield a finding for each batch that skipped the notice period of its rules without being entitled to."""
    query = select(Cycle, Notice).join(Notice, Notice.cycle_id == Cycle.id)
    for cycle, notice in db.session.execute(query.where(Notice.kind == "C1", Notice.ends_at.is_(None))).all():
        earlier = _select_released_notices(cycle).where(NoticeSubject.released_at <= notice.posted_at)
        if not (cycle.pack.skip_repeated_notice and db.session.scalar(earlier)):
            yield Finding("batches", f"notice {notice.code} has no period, but its rules needed one")
