"""A project's payments with their payees, invoices and signers, in a constant number of queries."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy import select

from micro_projects.community.people.models import Person
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.purchases.payee_queries import select_public_payee
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.reports.rules import group_rows


@dataclass(frozen=True, slots=True)
class PaymentRecord:
    """A payment request. The invoice's details, the buyers and who claimed for a contractor are not public."""

    request: PaymentRequest
    payee: str
    invoice: Invoice | None
    receipts: Sequence[PurchaseReceipt]
    requested_by: str
    verified_by: str
    released_by: str


def list_payments(project: Project) -> list[PaymentRecord]:
    """Return all of a project's payment requests by number, returned and reversed ones included."""
    signers = (
        select(Person.public_name).where(Person.id == signer).scalar_subquery()
        for signer in (PaymentRequest.requested_by, PaymentRequest.verified_by, PaymentRequest.released_by)
    )
    query = (
        select(PaymentRequest, select_public_payee(), Invoice)
        .add_columns(*signers)
        .select_from(PaymentRequest)
        .outerjoin(Invoice, Invoice.payment_id == PaymentRequest.id)
        .where(PaymentRequest.project_id == project.id)
        .order_by(PaymentRequest.number)
    )
    claimed = (
        select(PurchaseReceipt).where(PurchaseReceipt.project_id == project.id).order_by(PurchaseReceipt.id)
    )
    receipts = group_rows(db.session.scalars(claimed), lambda receipt: receipt.payment_id)
    return [
        PaymentRecord(
            request=request,
            payee=payee,
            invoice=invoice,
            receipts=receipts[request.id],
            requested_by=requester,
            verified_by=verifier or "",
            released_by=releaser or "",
        )
        for request, payee, invoice, requester, verifier, releaser in db.session.execute(query)
    ]
