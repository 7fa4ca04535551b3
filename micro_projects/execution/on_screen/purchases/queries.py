"""Queries for reimbursements and their receipts."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.files.models import File
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.extensions import db


def find_claim(project_id: int) -> PaymentRequest | None:
    """Return a purchase's latest reimbursement request. Any earlier ones were returned or reversed."""
    query = select(PaymentRequest).where(PaymentRequest.project_id == project_id)
    return db.session.scalar(query.order_by(PaymentRequest.number.desc()).limit(1))


def list_receipts(payment_id: int) -> list[tuple[PurchaseReceipt, File]]:
    query = select(PurchaseReceipt, File).join(File, File.id == PurchaseReceipt.file_id)
    query = query.where(PurchaseReceipt.payment_id == payment_id).order_by(PurchaseReceipt.id)
    return [(receipt, scan) for receipt, scan in db.session.execute(query)]
