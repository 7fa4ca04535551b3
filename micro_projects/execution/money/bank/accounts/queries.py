"""Queries for usable and rejected payee accounts and for replaced paying accounts."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from sqlalchemy import ColumnElement, Subquery, and_, exists, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import PersonKey
from micro_projects.db.expressions import inline_literal
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import PayeeAccount, PayingAccount
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.extensions import db
lazy from micro_projects.execution.money.bank.accounts import encryption


def usable(account: Any, payee: Any) -> ColumnElement[bool]:
    """Match a confirmed, decryptable account of `payee`; erasing whoever entered it destroys its key."""
    key = exists().where(PersonKey.person_id == account.person_id, PersonKey.wrapped.is_not(None))
    return and_(account.state == inline_literal("confirmed"), account.holder == payee, key.correlate(account))


def is_usable_or_pending(payee: Any) -> ColumnElement[bool]:
    return (PayeeAccount.state == inline_literal("entered")) | usable(PayeeAccount, payee)


def usable_or_pending(
    payee: str, *, contractor: int | None = None, pledge: int | None = None
) -> dict[str, PayeeAccount]:
    """Return a contractor's or pledge's accounts, keyed by state (`entered`, `confirmed`)."""
    owner_filter = PayeeAccount.pledge_id == pledge if pledge else PayeeAccount.contractor_id == contractor
    return {
        account.state: account
        for account in db.session.scalars(
            select(PayeeAccount).where(owner_filter, is_usable_or_pending(payee))
        )
    }


def refused(*, contractor: int | None = None, pledge: int | None = None) -> PayeeAccount | None:
    """Return the latest bank account of a contractor or pledge if finance rejected it, otherwise None."""
    owner_filter = PayeeAccount.pledge_id == pledge if pledge else PayeeAccount.contractor_id == contractor
    last = db.session.scalar(
        select(PayeeAccount).where(owner_filter).order_by(PayeeAccount.id.desc()).limit(1)
    )
    return last if last is not None and last.state == "refused" else None


def last_entered(accounts: Iterable[PayingAccount]) -> dict[int, PayingAccount]:
    """Map each id to its area's latest record of that number; to the bank they are one account."""
    in_order = sorted(accounts, key=lambda account: account.id)
    keys = {
        account: (
            account.place_id,
            encryption.details(account.wrapped, encryption.OWN, account.sealed).number or account.id,
        )
        for account in in_order
    }
    last = {key: account for account, key in keys.items()}
    return {account.id: last[key] for account, key in keys.items()}


def select_engaged_contractors(there: ColumnElement[bool]) -> Subquery:
    """Select (contractor, project, area id, path) for contracts, repairs and sellers matching `there`."""
    selects = (
        select(model.contractor_id, model.project_id, SubjectRow.place_id, SubjectRow.path)
        .join(SubjectRow, SubjectRow.id == model.project_id)
        .where(there)
        for model in (Contract, RepairOrder)
    )
    sellers = (
        select(Contractor.id, PaymentRequest.project_id, SubjectRow.place_id, SubjectRow.path)
        .join_from(SubjectRow, PaymentRequest, PaymentRequest.project_id == SubjectRow.id)
        .join(Contractor, Contractor.credit_code == PaymentRequest.direct_payee)
        .where(there, PaymentRequest.state != "returned")
    )
    return union_all(*selects, sellers).subquery()
