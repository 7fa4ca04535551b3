"""Reading pledges and what became of their money."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import ScalarSelect, Select, func, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.execution.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.funds.pledges.rules import NO_PLEDGE, NO_PROJECT
from micro_projects.execution.funds.rules import bank_reference
from micro_projects.execution.funds.strikes.standing_queries import unstruck
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found

STANDS = unstruck(PledgeMove.act, PledgeMove.id)
"""Of a `PledgeMove` in a query: no counter-entry took it back."""


class Pledged(NamedTuple):
    """A pledge with what arrived of it and what went back."""

    pledge: Pledge
    arrived: Money
    back: Money

    @property
    def balance(self) -> Money:
        """What of it is in the project."""
        return self.arrived - self.back

    @property
    def held(self) -> Money:
        """`balance`, as released programs call it."""
        return self.balance


def of_project(project_id: int) -> Sequence[Pledged]:
    """A project's pledges in order, with their money: one statement."""
    rows = [
        (row[0], _money(row[1]), _money(row[2]))
        for row in db.session.execute(*_select_of_project(project_id))
    ]
    return [Pledged(pledge, came, every - came) for pledge, came, every in rows]


@built_once
def _select_of_project(project_id: int) -> Select[Pledge, Money, Money]:
    arrived = func.sum(PledgeMove.amount).filter(PledgeMove.act == "contribute")
    return (
        select(Pledge, arrived, func.sum(PledgeMove.amount))
        .outerjoin(PledgeMove, (PledgeMove.pledge_id == Pledge.id) & STANDS)
        .where(Pledge.project_id == project_id)
        .group_by(Pledge.id)
        .order_by(Pledge.number)
    )


def _money(value: object) -> Money:
    if isinstance(value, Money):
        return value
    return Money(int(value or 0))  # type: ignore[call-overload]


def contributed(project_id: Any) -> ScalarSelect[Any]:
    """What arrived for a project beside public money, as part of a larger statement."""
    arrived = select(func.sum(PledgeMove.amount)).join(Pledge, Pledge.id == PledgeMove.pledge_id)
    arrived = arrived.where(Pledge.project_id == project_id, PledgeMove.act == "contribute", STANDS)
    return arrived.scalar_subquery()


def one(project_id: int, number: int) -> Pledged:
    """One pledge; refused (404) when there is none."""
    return require_found(
        next((p for p in of_project(project_id) if p.pledge.number == number), None), NO_PLEDGE
    )


def has_arrived(pledge_id: int, amount: Money, reference: str) -> bool:
    """Whether that sum was recorded for a pledge under that number of the bank."""
    query = select(PledgeMove.reference).where(PledgeMove.pledge_id == pledge_id, STANDS)
    same = query.where(PledgeMove.act == "contribute", PledgeMove.amount == amount)
    return bank_reference(reference) in map(bank_reference, db.session.scalars(same).all())


def project(code: str) -> SubjectRow:
    """The project of that code; refused (404) when there is none."""
    query = select(SubjectRow).where(SubjectRow.kind == "project", SubjectRow.code == code)
    return require_found(db.session.scalar(query), NO_PROJECT)


def next_number(project_id: int) -> int:
    """The number of a project's next pledge."""
    return (
        db.session.scalar(select(func.max(Pledge.number)).where(Pledge.project_id == project_id)) or 0
    ) + 1
