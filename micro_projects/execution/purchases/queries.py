"""Queries for reimbursements and their receipts."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.files.models import File
from micro_projects.execution.invoices import use_queries
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.purchases.models import PurchaseReceipt
from micro_projects.execution.purchases.rules import Receipt, split_reimbursement
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


def find_claim(project_id: int) -> PaymentRequest | None:
    """Return a purchase's latest reimbursement request. Any earlier ones were returned or reversed."""
    query = select(PaymentRequest).where(PaymentRequest.project_id == project_id)
    return db.session.scalar(query.order_by(PaymentRequest.number.desc()).limit(1))


def list_receipts(payment_id: int) -> list[tuple[PurchaseReceipt, File]]:
    """Return a reimbursement's receipts with their scans, in the order entered."""
    query = select(PurchaseReceipt, File).join(File, File.id == PurchaseReceipt.file_id)
    query = query.where(PurchaseReceipt.payment_id == payment_id).order_by(PurchaseReceipt.id)
    return [(receipt, scan) for receipt, scan in db.session.execute(query)]


def list_redacted_receipts(payment_id: int) -> list[Receipt]:
    """Return a published reimbursement's receipts with redactions applied."""
    return [
        to_receipt(row)._replace(seller=row.seller_told, title=row.title_told)
        for row, _scan in list_receipts(payment_id)
    ]


def list_uses(receipt: Receipt, except_id: int | None = None) -> list[use_queries.Use]:
    """Return the reimbursements and contractors' payments, in any project, that already use this receipt."""
    uses = use_queries.list_uses(receipt.identity, db.session.get_one(File, receipt.file_id))
    return [use for use in uses if use.receipt is None or use.receipt.id != except_id]


def compute_reimbursed(receipt: PurchaseReceipt) -> Money:
    """Return how much of a stored receipt its claim reimburses."""
    rows = [row for row, _scan in list_receipts(receipt.payment_id)]
    claim = db.session.get_one(PaymentRequest, receipt.payment_id)
    return split_reimbursement([row.charged for row in rows], claim.amount)[rows.index(receipt)]


def to_receipt(row: PurchaseReceipt) -> Receipt:
    """Return a stored receipt as it was entered."""
    return Receipt(row.seller, row.title, row.number, row.issued_on, row.amount, row.file_id, row.share)


def compute_overrun(claim: PaymentRequest) -> Money:
    """Return by how much an open claim's receipts exceed what it reimburses; zero for a closed claim."""
    if claim.state not in project_queries.OPEN_PAYMENTS:
        return ZERO
    return Money.sum(receipt.charged for receipt, _scan in list_receipts(claim.id)) - claim.amount
