"""SQL conditions and queries for excluding or listing reversed ledger entries."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import get_alias
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.models import Posting
from micro_projects.extensions import db
from micro_projects.kernel.money import Money

_MIRRORS = ("strike", "cover")
"""Their voucher, if they have one, is the posting that they undo."""


def is_not_reversed() -> ColumnElement[bool]:
    counter = get_alias(Posting, "counter")
    is_reversed = exists().where(counter.act.in_(_MIRRORS), counter.voucher_id == Posting.id)
    is_reversal = Posting.act.in_(_MIRRORS) & Posting.voucher_id.is_not(None)
    return ~is_reversal & ~is_reversed.correlate_except(counter)


def unstruck(act: Any, voucher_id: Any) -> ColumnElement[bool]:
    """Return a SQL condition that the posting for a voucher (pledge movement or top-up) is not reversed."""
    posted = get_alias(Posting, "posted")
    counter = get_alias(Posting, "counter")
    is_reversed = exists().where(
        posted.act == act,
        posted.voucher_id == voucher_id,
        counter.act.in_(_MIRRORS),
        counter.voucher_id == posted.id,
    )
    return ~is_reversed.correlate_except(posted, counter)


def select_struck() -> Select[Money, datetime]:
    """Select the amount and original time of reversed income; the joined `SubjectRow` is its cycle."""
    return (
        select(IncomeReversal.amount, Posting.at)
        .join(
            Posting, (Posting.cycle_id == IncomeReversal.cycle_id) & (Posting.number == IncomeReversal.number)
        )
        .join(SubjectRow, SubjectRow.id == IncomeReversal.cycle_id)
        .where(IncomeReversal.confirmed.is_(True))
    )


def struck_sums(path: str) -> list[tuple[Money, datetime]]:
    """Return (amount, original time) for each income entry reversed as wrongly recorded."""
    query = select_struck().where(SubjectRow.path.startswith(path, autoescape=True))
    return [(row[0], row[1]) for row in db.session.execute(query)]


def pending_reversal_number(project: SubjectRow, act: str = "contribute") -> int | None:
    """Return the posting number of the project's income of this kind that has a pending reversal, or None."""
    query = select(IncomeReversal.number).join(
        Posting, (Posting.cycle_id == IncomeReversal.cycle_id) & (Posting.number == IncomeReversal.number)
    )
    query = query.where(IncomeReversal.cycle_id == project.cycle_id, IncomeReversal.decided_at.is_(None))
    return db.session.scalar(query.where(Posting.subject_id == project.id, Posting.act == act).limit(1))
