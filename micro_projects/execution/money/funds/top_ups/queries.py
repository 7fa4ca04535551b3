"""Queries for top-ups."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import Select, func, select

from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.execution.money.funds.income_reversals.filter_queries import unstruck
from micro_projects.execution.money.funds.rules import paper_number
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.money.funds.top_ups.rules import NO_TOP_UP
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found

STANDS = (TopUp.state == "posted") & ~TopUp.is_cut & unstruck("top_up", TopUp.id)
"""A SQL condition that a `TopUp` adds money, is posted and is not reversed."""


def by_number(cycle_id: int, number: int) -> TopUp:
    query = select(TopUp).where(TopUp.cycle_id == cycle_id, TopUp.number == number)
    return require_found(db.session.scalar(query), NO_TOP_UP)


def list_changes(cycle_id: int) -> Sequence[TopUp]:
    """Return a cycle's posted and unreversed top-ups and cuts in the order of posting."""
    return db.session.scalars(*_select_changes(cycle_id)).all()


@built_once
def _select_changes(cycle_id: int) -> Select[TopUp]:
    is_in_force = (TopUp.state == "posted") & unstruck("top_up", TopUp.id) & unstruck("cut", TopUp.id)
    return select(TopUp).where(TopUp.cycle_id == cycle_id, is_in_force).order_by(TopUp.state_since)


def is_known(cycle_id: int, document: str) -> bool:
    """Return whether the cycle has a recorded or posted top-up with this document number."""
    query = select(TopUp.document).where(
        TopUp.cycle_id == cycle_id, TopUp.state != inline_literal("declined")
    )
    return paper_number(document) in map(paper_number, db.session.scalars(query).all())


def next_number(cycle_id: int) -> int:
    return (db.session.scalar(select(func.max(TopUp.number)).where(TopUp.cycle_id == cycle_id)) or 0) + 1
