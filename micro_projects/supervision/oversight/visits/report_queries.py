"""Queries for supervisors' final reports and who owes one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Exists, Select, exists, func, literal, or_, select

from micro_projects.community.audit_trail.queries import LATELY
from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.supervision.oversight.visits.report_models import SupervisorReport


def _has_served() -> ColumnElement[bool]:
    """Return the SQL condition that a supervisor has served rather than only been a reserve."""
    return Supervisor.holding_id.is_not(None)


def _unreminded() -> ColumnElement[bool]:
    """Match supervisors who served and had no reminder, as the index `ix_supervisor_unreminded` does."""
    return _has_served() & Supervisor.reminded_at.is_(None)


def _is_report_due() -> ColumnElement[bool]:
    """The report is due once the term has ended, or the project is accepted or terminated."""
    return or_(Supervisor.state == "ended", Project.state.in_(rules.REPORTING))


def seat(project_id: int, person_id: int) -> Supervisor:
    query = select(Supervisor).where(
        Supervisor.project_id == project_id, Supervisor.person_id == person_id, _has_served()
    )
    return require_found(db.session.scalar(query), rules.NOT_SERVED)


def to_ask() -> Sequence[tuple[Supervisor, datetime]]:
    """Return (seat, due since) for supervisors whose report is due and who have not been asked."""
    return [
        (supervisor, supervisor.state_since if supervisor.state == "ended" else since)
        for supervisor, since in db.session.execute(*_select_to_ask())
    ]


@built_once
def _select_to_ask() -> Executable:
    return _filter_unasked(select(Supervisor, Project.state_since)).order_by(Supervisor.id)


def _filter_unasked(query: Select[*tuple[Any, ...]]) -> Select[*tuple[Any, ...]]:
    query = query.join_from(Supervisor, Project, Project.id == Supervisor.project_id)
    return query.where(_unreminded(), Supervisor.asked_at.is_(None), _is_report_due(), _nothing_written())


def to_remind(now: datetime) -> Sequence[Supervisor]:
    return db.session.scalars(*_select_to_remind(now - timedelta(days=rules.REPORT_DAYS))).all()


@built_once
def _select_to_remind(until: datetime) -> Select[Supervisor]:
    return select(Supervisor).where(_needs_reminder(until)).order_by(Supervisor.asked_at, Supervisor.id)


def _needs_reminder(until: datetime) -> ColumnElement[bool]:
    return _unreminded() & (Supervisor.asked_at <= until) & _nothing_written()


def may_owe(now: Moment) -> Exists:
    """Return the SQL condition that a supervisor may owe a final report.

    This cheap pre-check for a due request or reminder can give false positives.
    """
    waited = exists().where(_unreminded(), Supervisor.asked_at <= now - timedelta(days=rules.REPORT_DAYS))
    return select(literal(1)).where(waited | _filter_unasked(select(Supervisor.id)).exists()).exists()


def owing_lately(now: datetime) -> set[tuple[Any, ...]]:
    """Return the seats to ask for a report, or recently due a reminder, for change detection."""
    until = now - timedelta(days=rules.REPORT_DAYS)
    return {tuple(row) for row in db.session.execute(*_select_recently_due(until - LATELY, until))}


@built_once
def _select_recently_due(since: datetime, until: datetime) -> Executable:
    """Select seats not yet asked for a due report, and those to remind, asked from `since` to `until`."""
    seat = select(Supervisor.id, Supervisor.state_since)
    silent = seat.add_columns(Supervisor.asked_at).where(_needs_reminder(until), Supervisor.asked_at > since)
    return _filter_unasked(seat.add_columns(Project.state_since)).union_all(silent)


def _nothing_written() -> ColumnElement[bool]:
    return ~select(SupervisorReport.at).where(SupervisorReport.supervisor_id == Supervisor.id).exists()


def visits_by(project_id: int, person_id: int) -> int:
    query = select(func.count()).where(Inspection.project_id == project_id, Inspection.by_id == person_id)
    return db.session.scalar(query.where(Inspection.shows == "")) or 0


class ReportRow(NamedTuple):
    name: str
    report: SupervisorReport


def list_reports(project_id: int) -> Sequence[ReportRow]:
    """Return the reports written. Writing one is voluntary, so nobody is listed for not having done so."""
    return [ReportRow(*row) for row in db.session.execute(*_select_reports(project_id))]


@built_once
def _select_reports(project_id: int) -> Executable:
    return (
        select(Person.public_name, SupervisorReport)
        .select_from(Supervisor)
        .join(Person, Person.id == Supervisor.person_id)
        .join(SupervisorReport, SupervisorReport.supervisor_id == Supervisor.id)
        .where(Supervisor.project_id == project_id)
        .order_by(Supervisor.rank)
    )
