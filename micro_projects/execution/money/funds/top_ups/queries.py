"""Queries for top-ups."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed, unstruck
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.queries import LedgerLine
from micro_projects.execution.money.funds.rules import TOP_UP_ACTS, paper_number
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.money.funds.top_ups.rules import NO_TOP_UP
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found

STANDS = (TopUp.state == "posted") & ~TopUp.is_cut & (TopUp.donor == "") & unstruck("top_up", TopUp.id)
"""A SQL condition that a `TopUp` is a grant, posted and not reversed."""


def by_number(cycle_id: int, number: int) -> TopUp:
    query = select(TopUp).where(TopUp.cycle_id == cycle_id, TopUp.number == number)
    return require_found(db.session.scalar(query), NO_TOP_UP)


def list_changes(cycle_id: int) -> Sequence[TopUp]:
    """Return a cycle's posted and unreversed top-ups, gifts and cuts in the order of posting."""
    return db.session.scalars(*_select_changes(cycle_id)).all()


@built_once
def _select_changes(cycle_id: int) -> Select[TopUp]:
    query = select(TopUp).where(TopUp.cycle_id == cycle_id, TopUp.state == "posted")
    query = query.where(*(unstruck(act, TopUp.id) for act in TOP_UP_ACTS))
    return query.options(undefer(TopUp.donor_told)).order_by(TopUp.state_since)


class Gift(NamedTuple):
    """A gift to a year's money."""

    donor: str
    amount: Money
    happened_at: datetime
    booked_at: datetime


def list_gifts(cycle_ids: Collection[int] | Select[int]) -> list[Gift]:
    """Return the posted and unreversed gifts to these batches as they happened."""
    query = (
        select(TopUp.donor_told, Posting.amount, Posting.happened_at, Posting.at)
        .join_from(Posting, TopUp, TopUp.id == Posting.voucher_id)
        .where(Posting.cycle_id.in_(cycle_ids), Posting.act == "gift", is_not_reversed())
    )
    return [Gift._make(row) for row in db.session.execute(query.order_by(Posting.happened_at))]


def name_donors(lines: Iterable[LedgerLine]) -> dict[int, str]:
    """Return the donor of each gift among one batch's ledger lines, by posting number."""
    codes = {line.subject_code for line in lines if line.act == "gift"}
    query = (
        select(Posting.number, TopUp.donor_told)
        .join_from(Posting, TopUp, TopUp.id == Posting.voucher_id)
        .join(SubjectRow, SubjectRow.id == Posting.cycle_id)
        .where(SubjectRow.kind == "cycle", SubjectRow.code.in_(codes), Posting.act == "gift")
    )
    return dict(db.session.execute(query).all()) if codes else {}


def is_known(cycle_id: int, document: str) -> bool:
    """Return whether the cycle has a recorded or posted top-up with this document number."""
    query = select(TopUp.document).where(
        TopUp.cycle_id == cycle_id, TopUp.state != inline_literal("declined")
    )
    return paper_number(document) in map(paper_number, db.session.scalars(query).all())


def next_number(cycle_id: int) -> int:
    return (db.session.scalar(select(func.max(TopUp.number)).where(TopUp.cycle_id == cycle_id)) or 0) + 1
