"""The money that has come back on findings."""

from collections.abc import Sequence

from sqlalchemy import ColumnElement, SQLColumnExpression, func, literal_column, select

from micro_projects.execution.facts.queries import select_facts
from micro_projects.execution.facts.sources import to_money
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money

_REFUNDS = select_facts("refund")
_BY_FINDING = (
    select(_REFUNDS.c.finding_id, to_money(func.sum(_REFUNDS.c.amount)).label("amount"))
    .where(_REFUNDS.c.finding_id.is_not(None))
    .group_by(_REFUNDS.c.finding_id)
)


def select_for_finding(finding_id: SQLColumnExpression[int]) -> ColumnElement[Money]:
    sums = _BY_FINDING.subquery()
    recovered = select(sums.c.amount).where(sums.c.finding_id == finding_id)
    return to_money(func.coalesce(recovered.scalar_subquery(), literal_column("0")))


def sum_for_finding(finding_id: int) -> Money:
    return sum_by_finding([finding_id]).get(finding_id, ZERO)


def sum_by_finding(finding_ids: Sequence[int]) -> dict[int, Money]:
    """Return the money recovered on those of the findings that have any."""
    rows = db.session.execute(_BY_FINDING.where(_REFUNDS.c.finding_id.in_(finding_ids)))
    return {finding_id: amount for finding_id, amount in rows if amount}
