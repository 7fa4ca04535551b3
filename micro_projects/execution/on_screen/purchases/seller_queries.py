"""Queries for sellers that receipt claims pay directly."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import PayeeAccount
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.extensions import db


def list_claims(seller: Contractor) -> Sequence[PaymentRequest]:
    """Return the claims that name a seller, except returned ones."""
    query = select(PaymentRequest).filter_by(direct_payee=seller.credit_code)
    return db.session.scalars(query.where(PaymentRequest.state != "returned")).all()


def is_named_by_claim(payee: Contractor) -> bool:
    """Return whether this is a seller or another payer, whose account a claimant enters."""
    return payee.kind == "seller" or (payee.kind == "staff" and bool(list_claims(payee)))


def locate_latest_claim(seller: Contractor) -> tuple[str, int]:
    """Return the project code and number of a seller's latest claim. A seller is only ever added by a claim."""
    query = (
        select(SubjectRow.code, PaymentRequest.number)
        .join_from(PaymentRequest, SubjectRow, SubjectRow.id == PaymentRequest.project_id)
        .where(PaymentRequest.direct_payee == seller.credit_code)
    )
    code, number = db.session.execute(query.order_by(PaymentRequest.id.desc()).limit(1)).one()
    return code, number


def list_account_owners(number_index: bytes) -> list[tuple[Contractor, PayeeAccount]]:
    """Return every payee for which this account number was ever entered, with that entry."""
    query = select(Contractor, PayeeAccount).join(PayeeAccount, PayeeAccount.contractor_id == Contractor.id)
    rows = db.session.execute(query.where(PayeeAccount.number_index == number_index))
    return [(owner, account) for owner, account in rows]
