"""Queries for a year's instalments. `cycle_id` is always that of its first batch."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.execution.money.funds.instalments.models import Instalment
from micro_projects.execution.money.funds.instalments.rules import NO_INSTALMENT
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require_found

_IS_LIVE = Instalment.confirmed.is_not(False) & ~Instalment.is_withdrawn


def get_instalment(cycle_id: int, number: int) -> Instalment:
    query = select(Instalment).filter_by(cycle_id=cycle_id, number=number)
    return require_found(db.session.scalar(query), NO_INSTALMENT)


def list_instalments(cycle_id: int) -> Sequence[Instalment]:
    """Return those that count or await confirmation, in the order of arrival."""
    query = select(Instalment).where(Instalment.cycle_id == cycle_id, _IS_LIVE)
    return db.session.scalars(query.order_by(Instalment.happened_on, Instalment.number)).all()


def list_received(cycle_ids: Select[int]) -> Sequence[tuple[Instalment, int]]:
    """Return those that count, in the order of arrival, each with its community's id."""
    query = select(Instalment, SubjectRow.place_id).join(SubjectRow, SubjectRow.id == Instalment.cycle_id)
    query = query.where(Instalment.cycle_id.in_(cycle_ids), _IS_LIVE, Instalment.confirmed.is_(True))
    return db.session.execute(query.order_by(Instalment.happened_on, Instalment.number)).all()


def sum_received(cycle_ids: Sequence[int] | Select[int]) -> Money:
    query = select(func.sum(Instalment.amount)).where(Instalment.cycle_id.in_(cycle_ids), _IS_LIVE)
    return db.session.scalar(query.where(Instalment.confirmed.is_(True))) or ZERO


def find_same(cycle_id: int, amount: Money, day: date) -> Instalment | None:
    query = select(Instalment).filter_by(cycle_id=cycle_id, amount=amount, happened_on=day)
    return db.session.scalar(query.where(_IS_LIVE).limit(1))


def find_next_number(cycle_id: int) -> int:
    return (db.session.scalar(select(func.max(Instalment.number)).filter_by(cycle_id=cycle_id)) or 0) + 1


def list_waiting(place_ids: Sequence[int]) -> Sequence[tuple[Instalment, str, int]]:
    """Return those that await confirmation, each with its year's code and its community's id."""
    return db.session.execute(*_select_waiting(place_ids)).all()


@built_once
def _select_waiting(place_ids: Sequence[int]) -> Select[Instalment, str, int]:
    return (
        select(Instalment, SubjectRow.code, SubjectRow.place_id)
        .join(SubjectRow, SubjectRow.id == Instalment.cycle_id)
        .where(SubjectRow.kind == "cycle", SubjectRow.place_id.in_(place_ids))
        .where(Instalment.decided_at.is_(None))
    )
