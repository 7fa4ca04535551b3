"""Queries for activities. Only `list_attendees` returns names; its caller checks who is reading."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Label, ScalarSelect, Select, and_, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.db.query_cache import built_once
from micro_projects.execution.activities import rules
from micro_projects.execution.activities.models import Activity, Participant
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


@dataclass(frozen=True, slots=True)
class Listing:
    """An activity with its counts, as one reader sees it at one time."""

    activity: Activity
    own: Participant | None
    taken: int
    rated: int
    satisfied: int
    now: datetime

    @property
    def places_left(self) -> int | None:
        """The free places; None without a limit."""
        return None if self.activity.capacity is None else max(0, self.activity.capacity - self.taken)

    @property
    def is_over(self) -> bool:
        return self.activity.ends_at <= self.now

    @property
    def status(self) -> str:
        """`cancelled`, `ended`, `started`, `joined`, `drop_in`, `full` or `open`."""
        if self.activity.cancelled_at:
            return "cancelled"
        if self.activity.starts_at <= self.now:
            return "ended" if self.is_over else "started"
        if self.own:
            return "joined"
        if not self.activity.takes_sign_ups:
            return "drop_in"
        return "full" if self.places_left == 0 else "open"

    @property
    def attended(self) -> bool:
        return self.own is not None and self.own.attended

    @property
    def can_withdraw(self) -> bool:
        return self.status == "joined" and not self.attended

    @property
    def can_rate(self) -> bool:
        came = self.attended or (self.own is not None and self.activity.is_unticked)
        return came and self.activity.takes_ratings(self.now)

    @property
    def awaits_rating(self) -> bool:
        return self.can_rate and self.own is not None and self.own.satisfied is None

    @property
    def shows_ratings(self) -> bool:
        return self.rated >= rules.MIN_PUBLIC_RATINGS


class Attendee(NamedTuple):
    """A line of the organiser's list. `entry` is None for somebody who has left the roll."""

    participant: Participant
    name: str
    entry: RollEntry | None


def get_activity(project: Project, number: int) -> Activity:
    query = select(Activity).where(Activity.project_id == project.id, Activity.number == number)
    return require_found(db.session.scalar(query), rules.NOT_FOUND)


def list_activities(project: Project) -> Sequence[Activity]:
    if project.kind != "service":
        return []
    query = select(Activity).where(Activity.project_id == project.id)
    return db.session.scalars(query.order_by(Activity.starts_at, Activity.id)).all()


def list_scheduled(project: Project) -> list[Activity]:
    """Return a project's past and coming activities, without the cancelled ones."""
    return [activity for activity in list_activities(project) if activity.cancelled_at is None]


def list_for_project(project: Project, person_id: int | None, now: datetime) -> list[Listing]:
    return _load_listings(_select_for_project(project.id, person_id or 0), now)


def list_for_community(place_id: int, person_id: int | None, now: datetime) -> list[Listing]:
    """Return a community's coming activities, and the person's own that were cancelled or await their rating."""
    return _load_listings(
        _select_for_community(place_id, person_id or 0, now, now - rules.RATING_PERIOD), now
    )


def list_for_person(person_id: int, now: datetime) -> list[Listing]:
    return _load_listings((_select_listings(person_id).where(Participant.person_id == person_id),), now)


def _load_listings(statement: Any, now: datetime) -> list[Listing]:
    return [
        Listing(activity, own, taken, rated, satisfied, now)
        for activity, own, taken, rated, satisfied in db.session.execute(*statement)
    ]


@built_once
def _select_for_project(project_id: int, person_id: int) -> Select[Activity, Participant, int, int, int]:
    return _select_listings(person_id).where(Activity.project_id == project_id)


@built_once
def _select_for_community(
    place_id: int, person_id: int, now: datetime, since: datetime
) -> Select[Activity, Participant, int, int, int]:
    came = Participant.attended | (Participant.id.is_not(None) & Activity.is_unticked)
    unrated = came & Participant.satisfied.is_(None) & Activity.cancelled_at.is_(None)
    return _select_listings(person_id).where(
        Activity.place_id == place_id,
        Activity.ends_at > since,
        or_(Activity.ends_at > now, unrated),
        or_(Activity.cancelled_at.is_(None), Participant.id.is_not(None)),
    )


def _select_listings(person_id: int) -> Select[Activity, Participant, int, int, int]:
    other = aliased(Participant)

    def count(*conditions: ColumnElement[bool]) -> ScalarSelect[int]:
        return (
            select(func.count(other.id))
            .where(other.activity_id == Activity.id, *conditions)
            .scalar_subquery()
        )

    came = other.attended.is_(True) | Activity.is_unticked
    rated = count(came, other.satisfied.is_not(None))
    satisfied = count(came, other.satisfied.is_(True))
    return (
        select(Activity, Participant, count(), rated, satisfied)
        .select_from(Activity)
        .outerjoin(
            Participant, and_(Participant.activity_id == Activity.id, Participant.person_id == person_id)
        )
        .order_by(Activity.starts_at, Activity.id)
    )


def list_participants(activity: Activity) -> Sequence[Participant]:
    return db.session.scalars(select(Participant).where(Participant.activity_id == activity.id)).all()


def count_participants(activity: Activity) -> int:
    return db.session.scalar(select(func.count()).where(Participant.activity_id == activity.id)) or 0


def find_participant(activity: Activity, person_id: int) -> Participant | None:
    query = select(Participant).where(Participant.activity_id == activity.id)
    return db.session.scalar(query.where(Participant.person_id == person_id))


def list_attendees(activity: Activity) -> list[Attendee]:
    """Return an activity's list with full names, in order of signing up. Erased people are left out."""
    on_roll = and_(RollEntry.place_id == activity.place_id, RollEntry.removed_at.is_(None))
    rows = db.session.execute(
        select(Participant, Person, RollEntry)
        .join(Person, Person.id == Participant.person_id)
        .outerjoin(RollEntry, and_(RollEntry.person_id == Person.id, on_roll))
        .where(Participant.activity_id == activity.id)
        .order_by(Participant.id)
    ).all()
    names = people_queries.secrets([person.id for _row, person, _entry in rows], "name")
    return [Attendee(row, names.get(person.id) or person.public_name, entry) for row, person, entry in rows]


def build_export_columns() -> list[Label[Any]]:
    """Return the columns that say, in a person's data export, which activity a participant's row is for."""
    return [
        select(column)
        .join_from(Activity, Project, Project.id == Activity.project_id)
        .where(Activity.id == Participant.activity_id)
        .label(label)
        for label, column in (("project", Project.title), ("starts_at", Activity.starts_at))
    ]


def list_series(activity: Activity) -> list[Activity]:
    """Return the weekly activities that were scheduled together with one, including it."""
    if activity.series is None:
        return [activity]
    query = select(Activity).filter_by(project_id=activity.project_id, series=activity.series)
    return list(db.session.scalars(query.order_by(Activity.number)))


def list_later_weeks(activity: Activity, now: datetime) -> list[Activity]:
    """Return the rest of a series that is still to come; for a cancelled activity, what was cancelled with it."""
    return [
        other
        for other in list_series(activity)
        if other.number > activity.number
        and other.cancelled_at == activity.cancelled_at
        and now < other.starts_at
        and not other.attendance
    ]
