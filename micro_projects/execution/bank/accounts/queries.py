"""What became of an account that is not in use."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.execution.bank.models import PayeeAccount
from micro_projects.extensions import db


def refused(*, contractor: int | None = None, pledge: int | None = None) -> PayeeAccount | None:
    """The account entered last for a firm or a contribution, when it did not pass the call."""
    whose = PayeeAccount.pledge_id == pledge if pledge else PayeeAccount.contractor_id == contractor
    last = db.session.scalar(select(PayeeAccount).where(whose).order_by(PayeeAccount.id.desc()).limit(1))
    return last if last is not None and last.state == "refused" else None
