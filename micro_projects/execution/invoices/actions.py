"""Commands to store, complete and correct the invoice details of a payment request."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.invoices import queries, rules
from micro_projects.execution.invoices.models import Invoice, InvoiceCorrection
from micro_projects.execution.invoices.rules import InvoiceDetails
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.refusals import REASON_NEEDED
from micro_projects.execution.purchases.rules import NOT_FOR_PURCHASE
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def store(request: PaymentRequest, firm: Contractor, details: InvoiceDetails, now: datetime) -> None:
    """Store a payment request's invoice details. Raises `Refused` if they do not match the request."""
    _require_matching_invoice(request, firm, details, now)
    db.session.add(
        Invoice(
            payment_id=request.id,
            issued_on=details.issued_on,
            seller=details.said.seller if details.said else firm.name,
            buyer=details.said.buyer if details.said else None,
            buyer_code=details.said.buyer_code if details.said else None,
            total=request.amount,
            tax=details.tax,
            is_read=details.said is not None,
            at=now,
        )
    )
    db.session.flush()


def _require_matching_invoice(
    request: PaymentRequest, contractor: Contractor, details: InvoiceDetails, now: datetime
) -> None:
    """Raise `Refused` if the invoice does not match the contractor and request, or predates the award or repair
    order.
    """
    seller = (contractor.name, contractor.credit_code)
    rules.compare(details, seller, request.invoice_number, request.amount, now.astimezone(ZONE).date())
    awarded = queries.find_assignment_date(request)
    too_early_error = rules.BEFORE_AWARD if request.mending_id is None else rules.BEFORE_MENDING
    require(details.issued_on >= awarded, too_early_error, day=awarded)


def correct(
    by: Actor, project: Project, request: PaymentRequest, details: InvoiceDetails, reason: str, now: datetime
) -> None:
    """Add a correction to a manually entered invoice's date and tax; the original values are retained."""
    permit(by, "project.complete_invoice", project.place_id, project.path)
    require(not project.purchase, NOT_FOR_PURCHASE)
    invoice = queries.of_request(request).invoice
    require(invoice is not None and not invoice.is_read, rules.NOT_TYPED)
    require(reason.strip(), REASON_NEEDED)
    _require_matching_invoice(request, queries.issuer(request), details, now)
    values = {"issued_on": details.issued_on, "tax": details.tax, "reason": reason.strip()}
    db.session.add(InvoiceCorrection(payment_id=request.id, **values, by_id=by.id, at=now))
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.correct_invoice", project.ref, now, number=request.number)


def complete(
    by: Actor, project: Project, request: PaymentRequest, details: InvoiceDetails, now: datetime
) -> None:
    """Store the invoice date and tax that the contractor omitted, entered by staff checking the request."""
    permit(by, "project.complete_invoice", project.place_id, project.path)
    require(not project.purchase, NOT_FOR_PURCHASE)
    require(not request.used_before and queries.of_request(request).invoice is None, rules.KNOWN)
    store(request, queries.issuer(request), details, now)
    audit_trail.write_audit_entry(by, "project.complete_invoice", project.ref, now, number=request.number)
