"""Who has died, and the reports that await a second person."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, SQLColumnExpression, exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.people.deaths.models import DeathReport, EndedTerm
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE


class NamedReport(NamedTuple):
    row: DeathReport
    place: Place
    name: str


def is_deceased(person_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Return the SQL condition that a person's death was confirmed and not reversed."""
    return exists().where(
        DeathReport.person_id == person_id, DeathReport.confirmed, DeathReport.closed_at.is_(None)
    )


def load_deceased(person_ids: Collection[int]) -> dict[int, str]:
    query = select(Person.id, Person.public_name).where(Person.id.in_(person_ids), is_deceased(Person.id))
    return {row[0]: row[1] for row in db.session.execute(query)}


def list_open() -> list[NamedReport]:
    return [NamedReport(*row) for row in db.session.execute(*_select_open())]


@built_once
def _select_open() -> Executable:
    return (
        select(DeathReport, Place, Person.public_name)
        .join(Place, Place.id == DeathReport.place_id)
        .join(Person, Person.id == DeathReport.person_id)
        .where(DeathReport.closed_at.is_(None))
        .order_by(DeathReport.id.desc())
    )


def find_undecided(person_id: int) -> DeathReport | None:
    return db.session.scalar(select(DeathReport).filter_by(person_id=person_id, decided_at=None))


def list_remaining_terms(person_id: int, now: datetime) -> Sequence[RoleHolding]:
    today = now.astimezone(ZONE).date()
    lasts = (RoleHolding.until_on > today) & (RoleHolding.until_on > RoleHolding.from_on)
    query = select(RoleHolding).filter_by(person_id=person_id).where(RoleHolding.until_on.is_(None) | lasts)
    return db.session.scalars(query.order_by(RoleHolding.from_on, RoleHolding.id)).all()


def list_ended_terms(
    report_ids: Collection[int], *, without_successor: bool = False
) -> list[tuple[EndedTerm, RoleHolding]]:
    """Return the terms that these deaths ended, earliest first."""
    query = (
        select(EndedTerm, RoleHolding)
        .join(RoleHolding, RoleHolding.id == EndedTerm.holding_id)
        .where(EndedTerm.report_id.in_(report_ids))
        .order_by(RoleHolding.from_on, RoleHolding.id)
    )
    if without_successor:
        query = query.where(_lacks_successor())
    return [(row[0], row[1]) for row in db.session.execute(query)]


def list_vacated_duties() -> set[tuple[str, str]]:
    """Return the (area path, role) of each term that a death ended and nobody has taken over."""
    query = (
        select(Place.path, RoleHolding.role)
        .join_from(EndedTerm, RoleHolding, RoleHolding.id == EndedTerm.holding_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .join(DeathReport, DeathReport.id == EndedTerm.report_id)
        .where(DeathReport.closed_at.is_(None), ~RoleHolding.acting, _lacks_successor())
    )
    return {(row[0], row[1]) for row in db.session.execute(query)}


def _lacks_successor() -> ColumnElement[bool]:
    later = aliased(RoleHolding)
    return ~exists().where(
        later.role == RoleHolding.role,
        later.place_id == RoleHolding.place_id,
        later.person_id != RoleHolding.person_id,
        later.id > RoleHolding.id,
        later.from_on >= RoleHolding.until_on,
        ~later.acting,
    )
