"""Queries for paper ballot entry: passes, entries, progress and differences between the two entries."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import Calendar, add_working_days
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refusal
from micro_projects.voting.paper import rules as paper_rules
from micro_projects.voting.paper.models import PaperEntry, PaperPass, PaperSerial, PaperSettlement
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round


def deadline(round_: Round, working_days: Calendar | None = None) -> datetime:
    """Count `entering_days` working days from the last voting day; `working_days` saves a query."""
    last_day = (
        round_.closes_at - timedelta.resolution
    )  # A round that closes at midnight ends on the previous day.
    return add_working_days(last_day, round_.entering_days, working_days or place_queries.calendar())


def numbers(round_id: int) -> dict[int, str]:
    """Map each project's number on the paper ballot to its code, omitting withdrawn projects."""
    return {line.place: line.code for line in queries.projects(round_id) if not line.withdrawn}


def serial(round_id: int, digits: str) -> PaperSerial | None:
    """Return None if the serial number is unknown or its print run is not yet counted."""
    row = db.session.get(PaperSerial, (round_id, digits))
    return row if row is not None and row.run_id is None else None


def open_pass(round_id: int, person_id: int) -> PaperPass | None:
    return db.session.scalar(*_select_open_pass(round_id, person_id))


@built_once
def _select_open_pass(round_id: int, person_id: int) -> Select[PaperPass]:
    return select(PaperPass).where(
        PaperPass.round_id == round_id, PaperPass.by_id == person_id, PaperPass.finished_at.is_(None)
    )


def count_unfinished_passes(round_id: int) -> int:
    query = select(func.count()).where(PaperPass.round_id == round_id, PaperPass.finished_at.is_(None))
    return db.session.scalar(query) or 0


def entries(round_id: int, digits: str) -> Sequence[PaperEntry]:
    """Return the entries of the ballot with this serial, oldest first, excluding undone ones."""
    query = select(PaperEntry).where(
        PaperEntry.round_id == round_id, PaperEntry.serial == digits, PaperEntry.undone_at.is_(None)
    )
    return db.session.scalars(query.order_by(PaperEntry.id)).all()


class SerialSets(NamedTuple):
    """A round's ballot serials: all valid ones, those cancelled, those one worker entered, and those entered twice."""

    counted: set[str]
    cancelled: set[str]
    mine: set[str]
    twice: set[str]

    def against(self, digits: str) -> Refusal | None:
        """Return the reason why the worker cannot enter the ballot with this serial, or None if they can."""
        if digits not in self.counted:
            return paper_rules.NO_SERIAL
        if digits in self.cancelled:
            return paper_rules.CANCELLED
        if digits in self.mine:
            return paper_rules.ENTERED_BY_YOU
        return paper_rules.ENTERED_BY_TWO if digits in self.twice else None


def sheets(round_id: int, person_id: int, but: PaperPass | None = None) -> SerialSets:
    """Return the serials issued, cancelled, entered by this worker and entered twice, bar pass `but`."""
    counted = select(PaperSerial.serial).where(PaperSerial.round_id == round_id, PaperSerial.run_id.is_(None))
    entered = select(PaperEntry.serial).where(PaperEntry.round_id == round_id, PaperEntry.undone_at.is_(None))
    if but is not None:
        entered = entered.where(PaperEntry.pass_id != but.id)
    lists = (
        counted.subquery(),
        counted.where(PaperSerial.cancelled).subquery(),
        entered.where(PaperEntry.by_id == person_id).subquery(),
        entered.group_by(PaperEntry.serial).having(func.count() > 1).subquery(),
    )
    joined = (select(func.aggregate_strings(subquery.c.serial, " ")).scalar_subquery() for subquery in lists)
    return SerialSets(*(set((text or "").split()) for text in db.session.execute(select(*joined)).one()))


def list_latest_entries(pass_id: int, limit: int) -> Sequence[PaperEntry]:
    query = select(PaperEntry).where(PaperEntry.pass_id == pass_id, PaperEntry.undone_at.is_(None))
    return db.session.scalars(query.order_by(PaperEntry.id.desc()).limit(limit)).all()


def count_pass_entries(pass_id: int) -> int:
    query = select(func.count()).where(PaperEntry.pass_id == pass_id, PaperEntry.undone_at.is_(None))
    return db.session.scalar(query) or 0


class Progress(NamedTuple):
    """How many ballots one worker has entered, and whether they have a pass open."""

    person_id: int
    name: str
    ballots: int
    going_on: bool


def progress(round_id: int) -> list[Progress]:
    open_ = func.max(PaperPass.finished_at.is_(None).cast(db.Integer))
    query = (
        select(PaperPass.by_id, Person.public_name, func.count(PaperEntry.id), open_)
        .join(Person, Person.id == PaperPass.by_id)
        .outerjoin(PaperEntry, and_(PaperEntry.pass_id == PaperPass.id, PaperEntry.undone_at.is_(None)))
        .where(PaperPass.round_id == round_id)
        .group_by(PaperPass.by_id, Person.public_name)
        .order_by(PaperPass.by_id)
    )
    return [Progress(row[0], row[1], row[2], bool(row[3])) for row in db.session.execute(query)]


def count_entered_once(round_id: int) -> int:
    return db.session.scalar(*_select_entered_once_count(round_id)) or 0


@built_once
def _select_entered_once_count(round_id: int) -> Select[int]:
    entered_once = (
        select(PaperEntry.serial)
        .where(PaperEntry.round_id == round_id, PaperEntry.undone_at.is_(None))
        .group_by(PaperEntry.serial)
        .having(func.count() == 1)
        .subquery()
    )
    return select(func.count()).select_from(entered_once)


def match_entered_twice(round_id: Any) -> ColumnElement[bool]:
    """Return the SQL condition that both entries are finished, so that only rulings and the declaration remain."""
    serials = select(PaperEntry.serial).where(PaperEntry.round_id == round_id, PaperEntry.undone_at.is_(None))
    is_going_on = exists().where(PaperPass.round_id == round_id, PaperPass.finished_at.is_(None))
    return (
        serials.exists()
        & ~serials.group_by(PaperEntry.serial).having(func.count() == 1).exists()
        & ~is_going_on
    )


class Difference(NamedTuple):
    """A ballot that two workers entered differently in finished passes, with its settlement if there is one."""

    serial: str
    first: PaperEntry
    second: PaperEntry
    first_name: str
    second_name: str
    settlement: PaperSettlement | None


def differences(round_id: int, digits: str = "") -> list[Difference]:
    """Return the ballots entered differently, settled or not; with `digits`, only that serial. One query."""
    query = _select_difference(round_id, digits) if digits else _select_differences(round_id)
    return [Difference(row[0].serial, *row) for row in db.session.execute(*query)]


@built_once
def _select_differences(round_id: int) -> Executable:
    return _select_differing_entries([round_id], None)


@built_once
def _select_difference(round_id: int, digits: str) -> Executable:
    return _select_differing_entries([round_id], digits)


def list_unsettled(round_ids: Sequence[int]) -> list[Difference]:
    """Return the ballots of these rounds that were entered differently and await a ruling."""
    rows = db.session.execute(*_select_all_differences(round_ids)) if round_ids else ()
    return [Difference(row[0].serial, *row) for row in rows if row.PaperSettlement is None]


@built_once
def _select_all_differences(round_ids: Sequence[int]) -> Executable:
    return _select_differing_entries(round_ids, None)


def _select_differing_entries(round_ids: Sequence[int], digits: str | None) -> Executable:
    """Select differing readings from finished passes; `digits` limits them to one serial number."""
    first = aliased(PaperEntry)
    second = aliased(PaperEntry)
    first_pass = aliased(PaperPass)
    second_pass = aliased(PaperPass)
    first_person = aliased(Person)
    second_person = aliased(Person)
    query = (
        select(first, second, first_person.public_name, second_person.public_name, PaperSettlement)
        .join(
            second,
            and_(second.round_id == first.round_id, second.serial == first.serial, second.id > first.id),
        )
        .join(first_pass, first_pass.id == first.pass_id)
        .join(second_pass, second_pass.id == second.pass_id)
        .join(first_person, first_person.id == first.by_id)
        .join(second_person, second_person.id == second.by_id)
        .outerjoin(
            PaperSettlement,
            and_(PaperSettlement.round_id == first.round_id, PaperSettlement.serial == first.serial),
        )
        .where(
            first.round_id.in_(round_ids),
            first.undone_at.is_(None),
            second.undone_at.is_(None),
            first_pass.finished_at.is_not(None),
            second_pass.finished_at.is_not(None),
            (first.content != second.content) | (first.reason != second.reason),
        )
        .order_by(first.serial)
    )
    return query if digits is None else query.where(first.serial == digits)


def is_entered_twice(round_id: int) -> bool:
    return bool(db.session.scalar(select(match_entered_twice(round_id))))
