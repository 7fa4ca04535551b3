"""Whether an account can be paid to, and what became of one that is not in use."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from sqlalchemy import ColumnElement, Subquery, and_, exists, select, union_all

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people.models import PersonKey
from micro_projects.db.expressions import inline_literal
from micro_projects.execution.bank.accounts import seals
from micro_projects.execution.bank.models import PayeeAccount, PayingAccount
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.settlement.models import Mending
from micro_projects.extensions import db


def usable(account: Any, payee: Any) -> ColumnElement[bool]:
    """It is confirmed, in its payee's name of today, and its number was not erased with whoever entered it."""
    key = exists().where(PersonKey.person_id == account.person_id, PersonKey.wrapped.is_not(None))
    return and_(account.state == inline_literal("confirmed"), account.holder == payee, key.correlate(account))


def counts(payee: Any) -> ColumnElement[bool]:
    """Of a `PayeeAccount` in a query: it is usable, or waits for its call."""
    return (PayeeAccount.state == inline_literal("entered")) | usable(PayeeAccount, payee)


def counting(
    payee: str, *, contractor: int | None = None, pledge: int | None = None
) -> dict[str, PayeeAccount]:
    """Those of a firm or a contribution, by state."""
    whose = PayeeAccount.pledge_id == pledge if pledge else PayeeAccount.contractor_id == contractor
    return {one.state: one for one in db.session.scalars(select(PayeeAccount).where(whose, counts(payee)))}


def refused(*, contractor: int | None = None, pledge: int | None = None) -> PayeeAccount | None:
    """The account entered last for a firm or a contribution, when it did not pass the call."""
    whose = PayeeAccount.pledge_id == pledge if pledge else PayeeAccount.contractor_id == contractor
    last = db.session.scalar(select(PayeeAccount).where(whose).order_by(PayeeAccount.id.desc()).limit(1))
    return last if last is not None and last.state == "refused" else None


def last_entered(accounts: Iterable[PayingAccount]) -> dict[int, PayingAccount]:
    """By a paying account's id, the last that its place entered with its number: at the bank they are one."""
    in_order = sorted(accounts, key=lambda one: one.id)
    keys = {one: (one.place_id, seals.details(one.wrapped, seals.OWN, one.sealed).number) for one in in_order}
    last = {key: one for one, key in keys.items()}
    return {one.id: last[key] for one, key in keys.items()}


def working(there: ColumnElement[bool]) -> Subquery:
    """Firms that work, under a contract or mending, for projects whose subjects are `there`, and where."""
    each = (
        select(model.contractor_id, model.project_id, SubjectRow.place_id, SubjectRow.path)
        .join(SubjectRow, SubjectRow.id == model.project_id)
        .where(there)
        for model in (Contract, Mending)
    )
    return union_all(*each).subquery()
