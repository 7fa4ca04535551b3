"""The audited period and the subjects that fall within it."""

from __future__ import annotations

from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Select, exists, select, true

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.execution.facts.queries import is_between, select_facts
from micro_projects.execution.facts.rules import KINDS
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.web.formatting import ZONE


class Period(NamedTuple):
    """The first and last audited days; by default, all time."""

    since: date = date(2000, 1, 1)
    until: date = date(9000, 1, 1)

    @property
    def starts_at(self) -> datetime:
        return midnight(self.since, ZONE)

    @property
    def ends_at(self) -> datetime:
        return midnight(self.until, ZONE, 1)

    def includes(self, when: date) -> bool:
        return (
            self.since <= (when.astimezone(ZONE).date() if isinstance(when, datetime) else when) <= self.until
        )


ALL_TIME = Period()


class SubjectLocation(NamedTuple):
    """A subject's kind and area, and whether anything was done on it in the period."""

    kind: str
    path: str
    active: bool
    is_corrected: bool = False


def _select_by_real_days(period: Period) -> tuple[Select[int], Select[int]]:
    """Select the projects that were settled before the period, and those in which something happened in it.

    An evaluation, a follower or the return of retention does not bring last year's project into an audit.
    """
    accounts, steps = select_facts("account"), select_facts(*(kind for kind in KINDS if kind != "release"))
    return (
        select(accounts.c.project_id).where(is_between(accounts, ALL_TIME.starts_at, period.starts_at)),
        select(steps.c.project_id).where(is_between(steps, period.starts_at, period.ends_at)).distinct(),
    )


def locate_subjects(period: Period) -> dict[str, SubjectLocation]:
    """Return the district's batches, proposals, rounds and projects by code. A project replaces its proposal."""
    acted = exists().where(
        AuditEntry.about_id == SubjectRow.id,
        AuditEntry.at >= period.starts_at,
        AuditEntry.at < period.ends_at,
    )
    query = (
        select(SubjectRow.id, SubjectRow.code, SubjectRow.kind, SubjectRow.path, SubjectRow.cycle_id)
        .add_columns((true() if period == ALL_TIME else acted).label("active"), SubjectRow.is_corrected)
        .where(SubjectRow.kind.in_(("cycle", "proposal", "round", "project")))
        .order_by(SubjectRow.id)
    )
    rows = db.session.execute(query).all()
    corrected = {row.code for row in rows if row.is_corrected}
    if period == ALL_TIME:
        return {
            code: SubjectLocation(kind, path, True, code in corrected) for _, code, kind, path, *_ in rows
        }
    cycles = {row.cycle_id for row in rows if row.active and row.kind == "proposal"}
    finished, dated = (set(db.session.scalars(query)) for query in _select_by_real_days(period))
    active = {row.code for row in rows if row.active or row.id in cycles}
    active -= {row.code for row in rows if row.id in finished}
    active |= {row.code for row in rows if row.id in dated}
    return {
        code: SubjectLocation(kind, path, code in active, code in corrected)
        for _, code, kind, path, *_ in rows
    }
