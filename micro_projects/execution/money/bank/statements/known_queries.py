"""Queries that detect previously imported statements and lines."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from sqlalchemy import select

from micro_projects.execution.money.bank.models import BankLine, BankStatement
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


def statements(account_id: int, digests: Sequence[bytes]) -> dict[bytes, int]:
    """Return digest -> statement number for those digests already imported for the account."""
    query = select(BankStatement.digest, BankStatement.number).where(BankStatement.account_id == account_id)
    return {row[0]: row[1] for row in db.session.execute(query.where(BankStatement.digest.in_(digests)))}


def opening(account_id: int, digest: bytes) -> Money | None:
    """Return the opening balance of the statement imported with this digest, or None."""
    query = select(BankStatement.opening).where(BankStatement.account_id == account_id)
    return db.session.scalar(query.where(BankStatement.digest == digest))


def last_used(account_ids: Sequence[int]) -> int | None:
    """Return the id of the account, among these, with the most recently imported statement, or None."""
    query = select(BankStatement.account_id).where(BankStatement.account_id.in_(account_ids))
    return db.session.scalar(query.order_by(BankStatement.id.desc()).limit(1))


def line_fingerprints(account_id: int, since: date, until: date) -> set[bytes]:
    """Return the fingerprints of the account's lines booked from `since` to `until` inclusive."""
    query = select(BankLine.mark).where(
        BankLine.account_id == account_id, BankLine.booked_on.between(since, until)
    )
    return set(db.session.scalars(query))
