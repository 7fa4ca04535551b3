"""Queries on council seats, terms, vacancies and by-elections."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Day
from micro_projects.community.people.deaths.models import DeathReport
from micro_projects.community.people.models import Person, RoleHolding, RollEntry
from micro_projects.community.people.queries import in_force, secrets
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.seats import rules
from micro_projects.deliberation.council.seats.models import (
    ByElection,
    Candidate,
    CouncilMember,
    CouncilSeat,
    Vacancy,
)
from micro_projects.deliberation.council.seats.rules import LATEST, NO_BY_ELECTION, NO_SEAT
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


def seats(place_id: int, on: date) -> Sequence[CouncilSeat]:
    return db.session.scalars(*_select_seats(place_id, on)).all()


@built_once
def _select_seats(place_id: int, on: date) -> Select[CouncilSeat]:
    query = select(CouncilSeat).where(
        CouncilSeat.place_id == place_id,
        CouncilSeat.from_on <= on,
        or_(CouncilSeat.until_on.is_(None), CouncilSeat.until_on > on),
    )
    return query.order_by(CouncilSeat.number)


def seat(place_id: int, number: int) -> CouncilSeat:
    query = select(CouncilSeat).where(CouncilSeat.place_id == place_id, CouncilSeat.number == number)
    return require_found(db.session.scalar(query), NO_SEAT)


def number_taken(place_id: int, number: int) -> bool:
    """Return whether the community's council has ever had a seat with this number."""
    return db.session.scalar(*_select_by_number(place_id, number)) is not None


@built_once
def _select_by_number(place_id: int, number: int) -> Select[int]:
    return select(CouncilSeat.id).where(CouncilSeat.place_id == place_id, CouncilSeat.number == number)


def is_occupied(seat_id: int, from_on: date, until_on: date | None) -> bool:
    """Return whether the seat is occupied at any time from `from_on` until `until_on` (None: indefinitely)."""
    query = (
        select(CouncilMember.holding_id)
        .join(RoleHolding, RoleHolding.id == CouncilMember.holding_id)
        .where(CouncilMember.seat_id == seat_id, _overlaps_period(from_on, until_on))
    )
    return db.session.scalar(query.limit(1)) is not None


def renewals(seat_id: int, person_id: int, on: date) -> Sequence[RoleHolding]:
    """Return a person's terms of office on a council seat that start on or after the date `on`."""
    query = select(RoleHolding).join(CouncilMember, CouncilMember.holding_id == RoleHolding.id)
    query = query.where(CouncilMember.seat_id == seat_id, RoleHolding.person_id == person_id)
    return db.session.scalars(query.where(RoleHolding.from_on >= on)).all()


def in_office(place_id: int, from_on: date, until_on: date | None) -> set[int]:
    """Return the ids of everyone on a community's council at any time from `from_on` until `until_on`."""
    query = select(RoleHolding.person_id).where(
        RoleHolding.place_id == place_id,
        RoleHolding.role == "council_member",
        _overlaps_period(from_on, until_on),
    )
    return set(db.session.scalars(query))


def _overlaps_period(from_on: date, until_on: date | None) -> ColumnElement[bool]:
    """Return the SQL condition for role holdings that overlap the period; None means no end date."""
    lasts = and_(RoleHolding.until_on > from_on, RoleHolding.until_on > RoleHolding.from_on)
    return and_(RoleHolding.from_on < (until_on or LATEST), or_(RoleHolding.until_on.is_(None), lasts))


class Term(NamedTuple):
    seat_id: int
    person_id: int
    name: str
    chosen: str
    from_on: date
    until_on: date | None
    left_why: str
    letter_on: date | None


def terms(seat_id: int) -> list[Term]:
    query = (
        select(
            CouncilMember.seat_id,
            Person.id,
            Person.public_name,
            CouncilMember.chosen,
            RoleHolding.from_on,
            RoleHolding.until_on,
            CouncilMember.left_why,
            CouncilMember.letter_on,
        )
        .join(Person, Person.id == CouncilMember.person_id)
        .join(RoleHolding, RoleHolding.id == CouncilMember.holding_id)
        .where(CouncilMember.seat_id == seat_id)
    )
    return [Term(*row) for row in db.session.execute(query.order_by(RoleHolding.from_on.desc()))]


def open_vacancy(seat_id: int) -> Vacancy | None:
    return db.session.scalars(*_select_open_vacancy(seat_id)).first()


@built_once
def _select_open_vacancy(seat_id: int) -> Select[Vacancy]:
    return select(Vacancy).where(Vacancy.seat_id == seat_id, Vacancy.filled_at.is_(None))


def vacancies(place_id: int) -> dict[int, Vacancy]:
    query = select(Vacancy).join(CouncilSeat, CouncilSeat.id == Vacancy.seat_id)
    query = query.where(CouncilSeat.place_id == place_id, Vacancy.filled_at.is_(None))
    return {row.seat_id: row for row in db.session.scalars(query)}


class EmptySeat(NamedTuple):
    seat_id: int
    since_on: date


def list_unrecorded_vacancies(on: date) -> list[EmptySeat]:
    """Return the seats, in all communities, with no current or incoming member on `on` and no open vacancy record."""
    return [EmptySeat(*row) for row in db.session.execute(*_select_unrecorded_vacancies(on))]


@built_once
def _select_unrecorded_vacancies(on: date) -> Select[int, date]:
    return select_unnoted(on)


def select_unnoted(on: Day) -> Select[int, date]:
    """Build the query for empty seats without a vacancy record; rows are (seat id, empty since)."""
    ended: ColumnElement[Any] = (
        select(func.max(RoleHolding.until_on))
        .join(CouncilMember, RoleHolding.id == CouncilMember.holding_id)
        .where(CouncilMember.seat_id == CouncilSeat.id)
        .correlate(CouncilSeat)
        .scalar_subquery()
    )
    sits_or_comes = or_(
        RoleHolding.until_on.is_(None),
        and_(RoleHolding.until_on > on, RoleHolding.until_on > RoleHolding.from_on),
    )
    sitting = (
        select(CouncilMember.holding_id)
        .join(RoleHolding, RoleHolding.id == CouncilMember.holding_id)
        .where(CouncilMember.seat_id == CouncilSeat.id, sits_or_comes)
        .correlate(CouncilSeat)
        .exists()
    )
    noted = select(Vacancy.id).where(Vacancy.seat_id == CouncilSeat.id, Vacancy.filled_at.is_(None)).exists()
    return (
        select(CouncilSeat.id, func.coalesce(ended, CouncilSeat.from_on))
        .where(
            CouncilSeat.from_on <= on,
            or_(CouncilSeat.until_on.is_(None), CouncilSeat.until_on > on),
            ~sitting,
            ~noted,
        )
        .order_by(CouncilSeat.id)
    )


def overdue(on: date) -> Sequence[Vacancy]:
    """Return the unfilled vacancies that are past their deadline on `on` and not yet published as overdue."""
    query = select(Vacancy).where(
        Vacancy.filled_at.is_(None), Vacancy.due_on < on, Vacancy.overdue_at.is_(None)
    )
    return db.session.scalars(query.order_by(Vacancy.due_on, Vacancy.id)).all()


def terms_ending(on: date, until: date) -> list[tuple[int, int, date, str]]:
    """Return (holding id, person id, end date, community code) for council terms ending after `on` and by `until`."""
    rows = db.session.execute(select_terms_ending(on, until))
    return [(row[0], row[1], row[2], row[3]) for row in rows if row[2] is not None]


def select_terms_ending(on: Day, until: Day) -> Select[int, int, date | None, str]:
    return (
        select(RoleHolding.id, RoleHolding.person_id, RoleHolding.until_on, Place.code)
        .join(CouncilMember, CouncilMember.holding_id == RoleHolding.id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.from_on <= on, RoleHolding.until_on > on, RoleHolding.until_on <= until)
        .where(CouncilMember.left_why == "")
        .order_by(RoleHolding.until_on, RoleHolding.id)
    )


def off_roll(paths: Sequence[str], on: date) -> list[tuple[str, str, str]]:
    """Return the members who represent a grid or a building but are no longer on the roll."""
    entry = (
        select(RollEntry.id)
        .where(
            RollEntry.person_id == CouncilMember.person_id,
            RollEntry.place_id == CouncilMember.place_id,
            RollEntry.removed_at.is_(None),
        )
        .correlate(CouncilMember)
        .exists()
    )
    query = (
        select(Place.code, Person.token, Person.public_name)
        .select_from(CouncilMember)
        .join(CouncilSeat, CouncilSeat.id == CouncilMember.seat_id)
        .join(RoleHolding, RoleHolding.id == CouncilMember.holding_id)
        .join(Person, Person.id == CouncilMember.person_id)
        .join(Place, Place.id == CouncilMember.place_id)
        .where(
            in_or_below(Place.path, paths),
            CouncilSeat.kind != "group",
            in_force(on),
            ~entry,
            # a reported death waits for its second person
            Person.id.not_in(select(DeathReport.person_id).filter_by(closed_at=None).correlate(None)),
        )
    )
    return [(row[0], row[1], row[2]) for row in db.session.execute(query)] if paths else []


def by_election(place_id: int, by_election_id: int) -> ByElection:
    row = db.session.get(ByElection, by_election_id)
    return require_found(row if row and row.place_id == place_id else None, NO_BY_ELECTION)


def running(vacancy_id: int) -> ByElection | None:
    """Return the announced or counted by-election for the vacancy's seat, or None."""
    query = select(ByElection).join(Vacancy, Vacancy.seat_id == ByElection.seat_id)
    query = query.where(Vacancy.id == vacancy_id, ByElection.state.in_(("announced", "counted")))
    return db.session.scalar(query)


def by_elections(place_id: int, seat_id: int | None = None) -> Sequence[ByElection]:
    query = select(ByElection).where(ByElection.place_id == place_id)
    if seat_id is not None:
        query = query.where(ByElection.seat_id == seat_id)
    return db.session.scalars(query.order_by(ByElection.id.desc()).limit(50)).all()


class NamedCandidate(NamedTuple):
    row: Candidate
    name: str
    token: str


def candidates(by_election_id: int) -> list[NamedCandidate]:
    """Return them in announced order, with unmasked names so that voters can identify them."""
    query = (
        select(Candidate, Person.public_name, Person.token)
        .join(Person, Person.id == Candidate.person_id)
        .where(Candidate.by_election_id == by_election_id)
    )
    rows = [NamedCandidate(*row) for row in db.session.execute(query.order_by(Candidate.number))]
    full_names = secrets([candidate.row.person_id for candidate in rows], "name")
    return [
        candidate._replace(name=full_names.get(candidate.row.person_id, candidate.name)) for candidate in rows
    ]


def waiting_in(paths: Sequence[str]) -> list[tuple[Place, ByElection, int]]:
    """Return (community, by-election, seat number) for those awaiting a count or certification."""
    return (
        [(row[0], row[1], row[2]) for row in db.session.execute(*_select_pending_by_elections(paths))]
        if paths
        else []
    )


@built_once
def _select_pending_by_elections(below: Sequence[str]) -> Executable:
    return (
        select(Place, ByElection, CouncilSeat.number)
        .join(Place, Place.id == ByElection.place_id)
        .join(CouncilSeat, CouncilSeat.id == ByElection.seat_id)
        .where(in_or_below(Place.path, below), ByElection.state.in_(("announced", "counted")))
    )


def vacancies_in(paths: Sequence[str]) -> list[tuple[Place, CouncilSeat, Vacancy]]:
    """Return (community, seat, vacancy) for open vacancies under `paths` that have no by-election running."""
    return (
        [(row[0], row[1], row[2]) for row in db.session.execute(*_select_vacancies(paths))] if paths else []
    )


@built_once
def _select_vacancies(below: Sequence[str]) -> Executable:
    started = select(ByElection.id).where(
        ByElection.seat_id == Vacancy.seat_id, ByElection.state.in_(("announced", "counted"))
    )
    return (
        select(Place, CouncilSeat, Vacancy)
        .join(CouncilSeat, CouncilSeat.id == Vacancy.seat_id)
        .join(Place, Place.id == CouncilSeat.place_id)
        .where(in_or_below(Place.path, below), Vacancy.filled_at.is_(None), ~started.exists())
    )


def find_seat_subject(place: Place, row: CouncilSeat) -> SubjectRow | None:
    code = rules.format_seat_code(place.code, row.number)
    return db.session.scalar(select(SubjectRow).filter_by(kind="seat", code=code))
