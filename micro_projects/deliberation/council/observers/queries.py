"""Queries on a session's observers and their waiting list."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.people.models import Person, RollEntry
from micro_projects.deliberation.council.observers.models import SessionObserver
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db


class Observer(NamedTuple):
    """A signed-up observer. `seat` is the seat number, or None on the waiting list."""

    row: SessionObserver
    name: str
    entry: str | None
    seat: int | None


def observers(session: CouncilSession) -> list[Observer]:
    """Return observers and the waiting list in sign-up order; the names are for door staff only."""
    query = (
        select(SessionObserver, Person.public_name, RollEntry.code)
        .join(Person, Person.id == SessionObserver.person_id)
        .outerjoin(RollEntry, (RollEntry.person_id == Person.id) & (RollEntry.removed_at.is_(None)))
        .where(SessionObserver.session_id == session.id, SessionObserver.cancelled_at.is_(None))
        .order_by(SessionObserver.id)
    )
    rows = db.session.execute(query).all()
    return [
        Observer(row[0], row[1], row[2], position if position <= session.observers else None)
        for position, row in enumerate(rows, 1)
    ]


class SeatAvailability(NamedTuple):
    """Public figures on observer seats, plus the current user's own position."""

    seats: int
    taken: int
    waiting: int
    mine: str
    """``seat``, ``waiting`` or empty."""
    ahead: int
    """Number of people ahead of the current user on the waiting list."""


def places(session: CouncilSession, person_id: int | None) -> SeatAvailability:
    """Return how many observer seats are taken and how many people wait, with the position of `person_id`."""
    query = select(SessionObserver.person_id).where(
        SessionObserver.session_id == session.id, SessionObserver.cancelled_at.is_(None)
    )
    people = list(db.session.scalars(query.order_by(SessionObserver.id)))
    rank = people.index(person_id) if person_id in people else None
    own_status = "" if rank is None else "seat" if rank < session.observers else "waiting"
    taken = min(len(people), session.observers)
    ahead = max(0, rank - session.observers) if rank is not None else 0
    return SeatAvailability(session.observers, taken, len(people) - taken, own_status, ahead)
