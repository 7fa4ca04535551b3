"""Supervisors' own reports: who is asked, who wrote, who has not."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Exists, Select, exists, func, literal, or_, select

from micro_projects.community.journal.queries import LATELY
from micro_projects.community.journal.waiting import Moment
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.models import Inspection, Supervisor, SupervisorReport


def _served() -> ColumnElement[bool]:
    """Who ever held a seat, as opposed to standing by."""
    return Supervisor.holding_id.is_not(None)


def _unreminded() -> ColumnElement[bool]:
    """The seats of ``ix_supervisor_unreminded``; nobody is reminded before being asked."""
    return _served() & Supervisor.reminded_at.is_(None)


def _over() -> ColumnElement[bool]:
    """Accepted, or the term is over: now there is something to look back at."""
    return or_(Supervisor.state == "ended", Project.state.in_(rules.REPORTING))


def seat(project_id: int, person_id: int) -> Supervisor:
    """The seat somebody holds or held; refused for everybody else."""
    query = select(Supervisor).where(
        Supervisor.project_id == project_id, Supervisor.person_id == person_id, _served()
    )
    return require_found(db.session.scalar(query), rules.NOT_SERVED)


def to_ask() -> Sequence[tuple[Supervisor, datetime]]:
    """Whose time has come and whom nobody asked yet, with since when."""
    return [
        (one, one.state_since if one.state == "ended" else since)
        for one, since in db.session.execute(*_to_ask())
    ]


@built_once
def _to_ask() -> Executable:
    return _unasked(select(Supervisor, Project.state_since)).order_by(Supervisor.id)


def _unasked(query: Select[*tuple[Any, ...]]) -> Select[*tuple[Any, ...]]:
    query = query.join_from(Supervisor, Project, Project.id == Supervisor.project_id)
    return query.where(_unreminded(), Supervisor.asked_at.is_(None), _over(), _nothing_written())


def to_remind(now: datetime) -> Sequence[Supervisor]:
    """Who was asked a week ago and has not written."""
    return db.session.scalars(*_to_remind(now - timedelta(days=rules.REPORT_DAYS))).all()


@built_once
def _to_remind(until: datetime) -> Select[Supervisor]:
    return select(Supervisor).where(_silent(until)).order_by(Supervisor.asked_at, Supervisor.id)


def _silent(until: datetime) -> ColumnElement[bool]:
    return _unreminded() & (Supervisor.asked_at <= until) & _nothing_written()


def may_owe(now: Moment) -> Exists:
    """That somebody was asked a week ago and not reminded, whether or not they wrote; or that `to_ask` has somebody."""
    waited = exists().where(_unreminded(), Supervisor.asked_at <= now - timedelta(days=rules.REPORT_DAYS))
    return select(literal(1)).where(waited | _unasked(select(Supervisor.id)).exists()).exists()


def owing_lately(now: datetime) -> set[tuple[Any, ...]]:
    """Everybody of `to_ask`, and those of `to_remind` whose week has just ended: who wrote in time stays unread."""
    until = now - timedelta(days=rules.REPORT_DAYS)
    return {tuple(row) for row in db.session.execute(*_owing_lately(until - LATELY, until))}


@built_once
def _owing_lately(since: datetime, until: datetime) -> Executable:
    seat = select(Supervisor.id, Supervisor.state_since)
    silent = seat.add_columns(Supervisor.asked_at).where(_silent(until), Supervisor.asked_at > since)
    return _unasked(seat.add_columns(Project.state_since)).union_all(silent)


def _nothing_written() -> ColumnElement[bool]:
    return ~select(SupervisorReport.at).where(SupervisorReport.supervisor_id == Supervisor.id).exists()


def visits_by(project_id: int, person_id: int) -> int:
    """How often somebody went and looked."""
    query = select(func.count()).where(Inspection.project_id == project_id, Inspection.by_id == person_id)
    return db.session.scalar(query) or 0


class Told(NamedTuple):
    """A supervisor's report as the page shows it; `report` None: not written."""

    name: str
    asked_at: datetime | None
    report: SupervisorReport | None


def told(project_id: int) -> Sequence[Told]:
    """Everybody who was asked for a report on a project, with it: one statement."""
    return [Told(*row) for row in db.session.execute(*_told(project_id))]


@built_once
def _told(project_id: int) -> Executable:
    return (
        select(Person.public_name, Supervisor.asked_at, SupervisorReport)
        .select_from(Supervisor)
        .join(Person, Person.id == Supervisor.person_id)
        .outerjoin(SupervisorReport, SupervisorReport.supervisor_id == Supervisor.id)
        .where(
            Supervisor.project_id == project_id,
            or_(Supervisor.asked_at.is_not(None), SupervisorReport.at.is_not(None)),
        )
        .order_by(Supervisor.rank)
    )
