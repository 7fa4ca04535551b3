"""What of a bank's file was brought in before."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from sqlalchemy import select

from micro_projects.execution.bank.models import BankLine, BankStatement
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


def statements(account_id: int, digests: Sequence[bytes]) -> dict[bytes, int]:
    """The numbers of those statements that came from the same file."""
    query = select(BankStatement.digest, BankStatement.number).where(BankStatement.account_id == account_id)
    return {row[0]: row[1] for row in db.session.execute(query.where(BankStatement.digest.in_(digests)))}


def opening(account_id: int, digest: bytes) -> Money | None:
    """With which balance a file was brought in; None when it was not."""
    query = select(BankStatement.opening).where(BankStatement.account_id == account_id)
    return db.session.scalar(query.where(BankStatement.digest == digest))


def last_used(account_ids: Sequence[int]) -> int | None:
    """Which of these accounts has the newest statement."""
    query = select(BankStatement.account_id).where(BankStatement.account_id.in_(account_ids))
    return db.session.scalar(query.order_by(BankStatement.id.desc()).limit(1))


def marks(account_id: int, since: date, until: date) -> set[bytes]:
    """The lines of these days that are there; a line's day is part of its mark."""
    query = select(BankLine.mark).where(
        BankLine.account_id == account_id, BankLine.booked_on.between(since, until)
    )
    return set(db.session.scalars(query))
