"""Queries for the register of findings. A `condition` may refer to `Finding` and its own `SubjectRow`."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Label, func, select, true
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.execution.payments.models import Recovery
from micro_projects.execution.payments.recovery_queries import select_recovered
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.oversight.findings.models import Finding


class Entry(NamedTuple):
    """A finding with its area, its project's title and the money recovered."""

    finding: Finding
    place: Place
    title: str | None
    recovered: Money | None


class Totals(NamedTuple):
    """The register's totals. `amount` leaves out withdrawn findings."""

    findings: int
    overdue: int
    amount: Money
    recovered: Money


def build_condition(place: Place, year: int | None, status: str, now: datetime) -> ColumnElement[bool]:
    """Return the condition for an area's findings, optionally of one budget year and status."""
    by_status = {
        "open": Finding.state != "closed",
        "overdue": Finding.due_at <= now,
        "closed": Finding.state == "closed",
    }
    in_year = SubjectRow.cycle_id.in_(select(Cycle.id).where(Cycle.year == year)) if year else true()
    return SubjectRow.path.startswith(place.path, autoescape=True) & in_year & by_status.get(status, true())


def list_entries(condition: ColumnElement[bool], offset: int = 0, limit: int | None = None) -> list[Entry]:
    """Return open findings by deadline, then closed ones, newest first."""
    query = (
        select(Finding, Place, Project.title, _build_recovered_column())
        .join_from(Finding, SubjectRow, SubjectRow.id == Finding.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .outerjoin(Project, Project.id == Finding.about_id)
        .options(undefer(Finding.told))
        .where(condition)
        .order_by(Finding.due_at.is_(None), Finding.due_at, Finding.id.desc())
    )
    return [Entry(*row) for row in db.session.execute(query.offset(offset).limit(limit))]


def load_totals(condition: ColumnElement[bool], now: datetime) -> Totals:
    """Return the totals of all matching findings."""
    not_withdrawn = (Finding.state != "closed") | (Finding.answers > 0)
    query = select(
        func.count(),
        func.count().filter(Finding.due_at <= now),
        func.sum(Finding.amount).filter(not_withdrawn),
        func.sum(_build_recovered_column()),
    ).join_from(Finding, SubjectRow, SubjectRow.id == Finding.id)
    findings, overdue, amount, recovered = db.session.execute(query.where(condition)).one()
    return Totals(findings, overdue, amount or ZERO, recovered or ZERO)


def _build_recovered_column() -> Label[Money]:
    """Return the money recovered on the enclosing query's finding."""
    return select_recovered().where(Recovery.finding_id == Finding.id).label("recovered")
