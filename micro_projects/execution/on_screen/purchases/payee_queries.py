"""Who really receives a payment."""

from __future__ import annotations

from sqlalchemy import ScalarSelect, case, select

from micro_projects.db.query_cache import get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.project import award_queries


def select_public_payee() -> ScalarSelect[str]:
    """Select the public name of the outer `PaymentRequest`'s payee. A seller's is on its receipt, as redacted."""
    payee = get_alias(Contractor, "payee")
    on_receipt = (
        select(PurchaseReceipt.seller_told)
        .where(PurchaseReceipt.payment_id == PaymentRequest.id)
        .order_by(PurchaseReceipt.id)
        .limit(1)
        .correlate(PaymentRequest)
    )
    is_seller = PaymentRequest.direct_payee.is_not(None) & (payee.kind != "staff")
    query = select(case((is_seller, on_receipt.scalar_subquery()), else_=payee.name))
    return query.where(payee.credit_code == PAYEE_CODE).correlate(PaymentRequest).scalar_subquery()


def get_payee(payment: PaymentRequest) -> Contractor:
    """Return the record of whoever receives a payment."""
    return award_queries.contractor(payment.direct_payee or payment.invoice_issuer)
