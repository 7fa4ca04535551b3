"""Queries for calls for supervisors, seats and site visits."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, SQLColumnExpression, func, select
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person, RoleHolding, RollEntry
from micro_projects.community.people.queries import has_left_roll, in_force, list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.execution.project.hook_queries import has_interest
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.models import Candidate, Consent, Supervision, Supervisor
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.visits.models import Inspection, InspectionItem, InspectionPhoto
from micro_projects.web import context
from micro_projects.web.formatting import ZONE

PURPOSE = "supervisors"


# Calls and seats (X2)


def supervision(project_id: int) -> Supervision:
    return require_found(db.session.get(Supervision, project_id), rules.NO_CALL)


def call_of(project_id: int) -> Supervision | None:
    return db.session.get(Supervision, project_id)


def consent(project_id: int, person_id: int) -> Consent | None:
    """Return the person's application to supervise the project, or None if there is none or it was withdrawn."""
    row = db.session.get(Consent, (project_id, person_id))
    return row if row is not None and row.withdrawn_at is None else None


def consenting(project_id: int) -> set[int]:
    """Return the ids of the project's volunteers who are still on its community's roll."""
    query = (
        select(Consent.person_id)
        .join(SubjectRow, SubjectRow.id == Consent.project_id)
        .join(RollEntry, RollEntry.person_id == Consent.person_id)
        .where(
            Consent.project_id == project_id,
            Consent.withdrawn_at.is_(None),
            RollEntry.place_id == SubjectRow.place_id,
            RollEntry.removed_at.is_(None),
        )
    )
    return set(db.session.scalars(query))


def consents(project_id: int) -> int:
    query = select(func.count()).where(Consent.project_id == project_id, Consent.withdrawn_at.is_(None))
    return db.session.scalar(query) or 0


def council(path: str, now: datetime) -> set[int]:
    return _list_council_members([path], now)


def neighbouring_council(path: str, now: datetime) -> set[int]:
    """Return the ids of current council members of the other communities in the same subdistrict."""
    upper = path[: path.rstrip("/").rfind("/") + 1]
    paths = db.session.scalars(
        select(Place.path).where(
            Place.level == "community",
            Place.path.startswith(upper, autoescape=True),
            Place.path != path,
        )
    ).all()
    return _list_council_members(paths, now)


def _list_council_members(paths: Sequence[str], now: datetime) -> set[int]:
    query = (
        select(RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(
            RoleHolding.role == "council_member",
            Place.path.in_(paths),
            in_force(now.astimezone(ZONE).date()),
        )
    )
    return set(db.session.scalars(query))


def list_barred_by_role(path: str, now: datetime) -> set[int]:
    """Return the ids of people whose role in or above the area bars them from supervising."""
    query = (
        select(RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(
            RoleHolding.role.in_(rules.NOT_FREE),
            Place.path.in_(list_ancestor_paths(path)),
            in_force(now.astimezone(ZONE).date()),
        )
    )
    return set(db.session.scalars(query))


def candidates(lot_id: int) -> dict[int, str]:
    """Return each person's tier by id: `resident`, `council` or `neighbour` (a neighbouring council)."""
    query = select(Candidate.person_id, Candidate.tier).where(Candidate.lot_id == lot_id)
    return {row[0]: row[1] for row in db.session.execute(query)}


def lots(project_id: int) -> Sequence[RandomDraw]:
    return db.session.scalars(*_select_lots(project_id)).all()


@built_once
def _select_lots(project_id: int) -> Select[RandomDraw]:
    query = select(RandomDraw).where(RandomDraw.subject_id == project_id, RandomDraw.purpose == PURPOSE)
    return query.order_by(RandomDraw.id)


def seats(project_id: int) -> Sequence[Supervisor]:
    query = select(Supervisor).where(Supervisor.project_id == project_id)
    return db.session.scalars(query.order_by(Supervisor.rank)).all()


def serving(project_id: int) -> set[int]:
    return set(db.session.scalars(*_select_serving(project_id)))


@built_once
def _select_serving(project_id: int) -> Select[int]:
    return select(Supervisor.person_id).where(
        Supervisor.project_id == project_id, Supervisor.state == "serving"
    )


def may_supervise(project_id: int, person_id: int) -> bool:
    """Return whether the person serves without a conflict; this decides which buttons to show."""
    return db.session.scalar(*_select_unrecused_seat(project_id, person_id)) is not None


@built_once
def _select_unrecused_seat(project_id: int, person_id: int) -> Select[int]:
    """Build the query for the person's serving seat on a project, provided they have no conflict of interest."""
    seat = select(Supervisor.id).join(Project, Project.id == Supervisor.project_id)
    seat = seat.where(
        Project.id == project_id, Supervisor.person_id == person_id, Supervisor.state == "serving"
    )
    return seat.where(~has_interest(person_id))


def supervised_by(person_id: int) -> set[int]:
    query = select(Supervisor.project_id).where(
        Supervisor.person_id == person_id, Supervisor.state == "serving"
    )
    return set(db.session.scalars(query))


def seat_of(project_id: int, person_id: int) -> Supervisor:
    query = select(Supervisor).where(
        Supervisor.project_id == project_id,
        Supervisor.person_id == person_id,
        Supervisor.state == "serving",
    )
    return require_found(db.session.scalar(query), rules.NOT_SERVING)


class Seat(NamedTuple):
    person_id: int
    name: str
    state: str
    tier: str
    rank: int
    since: datetime
    left_for: str | None
    read_at: datetime | None
    seated: bool = True
    """Whether they serve or have served, rather than only being a reserve."""


def seats_shown(project_id: int) -> Sequence[Seat]:
    return [Seat(*row) for row in db.session.execute(*_select_named_seats(project_id))]


@built_once
def _select_named_seats(project_id: int) -> Executable:
    return (
        select(
            Supervisor.person_id,
            Person.public_name,
            Supervisor.state,
            Supervisor.tier,
            Supervisor.rank,
            Supervisor.state_since,
            Supervisor.left_for,
            Supervisor.read_at,
            Supervisor.holding_id.is_not(None),
        )
        .join(Person, Person.id == Supervisor.person_id)
        .where(Supervisor.project_id == project_id)
        .order_by(Supervisor.rank)
    )


def overdue_lots(now: datetime) -> Sequence[Supervision]:
    """Return the unfinished projects' calls whose draw is overdue and not yet published as such."""
    query = select(Supervision).where(Supervision.lot_due_at <= now, Supervision.overdue_at.is_(None))
    query = query.join(Project, Project.id == Supervision.project_id).where(Project.state.not_in(FINISHED))
    return db.session.scalars(query.order_by(Supervision.lot_due_at)).all()


def to_discharge(now: datetime | None = None) -> Sequence[tuple[Supervisor, datetime]]:
    """Return (seat, due time) for serving supervisors whose project is final or who can no longer serve."""
    now = now or context.now()
    rows = db.session.execute(*_select_to_discharge(now.astimezone(ZONE).date()))
    return [(seat, since if state in PROJECT.finals else now) for seat, state, since in rows]


@built_once
def _select_to_discharge(today: date) -> Executable:
    return (
        select(Supervisor, Project.state, Project.state_since)
        .join(Project, Project.id == Supervisor.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(Supervisor.state == "serving", Project.state.in_(PROJECT.finals) | _cannot_serve(today))
        .order_by(Supervisor.id)
    )


def cannot_serve(seat: Supervisor, now: datetime) -> bool:
    query = select(_cannot_serve(now.astimezone(ZONE).date())).select_from(Supervisor)
    query = query.join(SubjectRow, SubjectRow.id == Supervisor.project_id)
    return bool(db.session.scalar(query.where(Supervisor.id == seat.id)))


def _cannot_serve(today: date) -> ColumnElement[bool]:
    """Return the SQL condition that a supervisor has left, lost the role or taken an incompatible one."""
    held = (
        select(RoleHolding.id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.person_id == Supervisor.person_id, in_force(today))
        .where(starts_with(SubjectRow.path, Place.path))
        .correlate(Supervisor, SubjectRow)
    )
    handles = held.where(
        RoleHolding.role.in_(sorted(rules.NOT_FREE)),
        (Supervisor.tier != rules.NAMED_TIER) | RoleHolding.role.in_(sorted(rules.NEVER_FREE)),
        (Supervisor.tier != rules.NAMED_TIER) | (RoleHolding.role != "finance") | ~RoleHolding.acting,
    ).exists()
    return (
        handles
        | has_left(today, Supervisor.state_since)
        | ~held.where(RoleHolding.id == Supervisor.holding_id).exists()
    )


def has_left(today: date, since: SQLColumnExpression[datetime]) -> ColumnElement[bool]:
    """Return the SQL condition that a `Supervisor` has left the roll `since`, or the council that supplied them."""
    seat = select(RoleHolding.id).where(
        RoleHolding.person_id == Supervisor.person_id, RoleHolding.role == "council_member", in_force(today)
    )
    has_no_seat = (Supervisor.tier != "resident") & ~seat.correlate(Supervisor).exists()
    return has_no_seat | has_left_roll(Supervisor.person_id, since)


# Site visits


class Visit(NamedTuple):
    inspection: Inspection
    by: str
    wrong: int
    """The number of failed checklist items."""
    photos: int


def visits(project_id: int, limit: int = 50, before: int = 0) -> Sequence[Visit]:
    return [
        Visit(*row)
        for row in db.session.execute(*_select_visits(project_id, limit, before, paged=bool(before)))
    ]


@built_once
def _select_visits(project_id: int, limit: int, before: int, *, paged: bool) -> Executable:
    wrong = (
        select(func.count())
        .where(InspectionItem.inspection_id == Inspection.id, InspectionItem.found == "no")
        .correlate(Inspection)
        .scalar_subquery()
    )
    photos = (
        select(func.count())
        .where(InspectionPhoto.inspection_id == Inspection.id)
        .correlate(Inspection)
        .scalar_subquery()
    )
    query = (
        select(Inspection, Person.public_name, wrong, photos)
        .options(undefer(Inspection.told))
        .join(Person, Person.id == Inspection.by_id)
        .where(Inspection.project_id == project_id, Inspection.shows == "")
        .order_by(Inspection.id.desc())
        .limit(limit)
    )
    return query.where(Inspection.id < before) if paged else query


def inspection(code: str) -> Inspection:
    query = select(Inspection).options(undefer(Inspection.told)).where(Inspection.code == code)
    return require_found(db.session.scalar(query), rules.NO_INSPECTION)


def next_visit(project_id: int) -> int:
    query = select(func.max(Inspection.number)).where(Inspection.project_id == project_id)
    return (db.session.scalar(query) or 0) + 1


def items(inspection_id: int) -> dict[str, str]:
    query = select(InspectionItem.item, InspectionItem.found).where(
        InspectionItem.inspection_id == inspection_id
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def photos(inspection_id: int) -> Sequence[File]:
    query = select(File).join(InspectionPhoto, InspectionPhoto.file_id == File.id)
    return db.session.scalars(
        query.where(InspectionPhoto.inspection_id == inspection_id).order_by(File.id)
    ).all()
