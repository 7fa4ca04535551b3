"""Commands to store, complete and correct the invoice details of a payment request."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.models import File
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.invoices import queries, rules, use_queries
from micro_projects.execution.money.invoices.contents import InvoiceContents, load_contents
from micro_projects.execution.money.invoices.identity import Identity
from micro_projects.execution.money.invoices.models import Invoice, InvoiceCorrection
from micro_projects.execution.money.invoices.rules import InvoiceDetails
from micro_projects.execution.money.invoices.warnings import compare_and_warn
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.rules import NOT_FOR_PURCHASE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import by_id
from micro_projects.execution.project.refusals import INVOICE_USED, REASON_NEEDED
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.payee_codes import get_official_code
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def register_invoice(
    project: Project, request: PaymentRequest, firm: Contractor, details: InvoiceDetails | None, now: datetime
) -> None:
    """Store a new request's invoice with all that is known about its number. Raises `Refused` if it is in use."""
    file = db.session.get(File, request.file_id) if request.file_id else None
    number = request.invoice_number
    code = get_official_code(firm.credit_code)
    identity = Identity(number, firm.name, details.issued_on if details else None, request.amount, code)
    for payment, _receipt in use_queries.list_uses(identity, file):
        if payment.id != request.id:
            other = by_id(payment.project_id)
            raise Refused(
                INVOICE_USED, invoice=number, code=other.code, title=other.title, number=payment.number
            )
    known = use_queries.find_known(identity, file)
    if known is not None:
        if details is None and (known.buyer or known.tax is not None):
            details = InvoiceDetails(known.issued_on, known.tax or ZERO)
        issued_on, tax = (details.issued_on, details.tax) if details else (known.issued_on, None)
        typed = InvoiceContents(number, issued_on, request.amount, tax, seller=firm.name, seller_code=code)
        request.invoice_differences = compare_and_warn(known, typed, project.path)
        _require_matching_invoice(request, firm, details or InvoiceDetails(issued_on, ZERO), now)
    if details is not None:
        own = load_contents(file.invoice_reading) if file else None
        is_read = own is not None and own.tax is not None and not request.invoice_differences
        store(request, firm, details, now, known=known, is_read=is_read)


def store(
    request: PaymentRequest,
    firm: Contractor,
    details: InvoiceDetails,
    now: datetime,
    *,
    known: InvoiceContents | None = None,
    is_read: bool = False,
) -> None:
    """Store a payment request's invoice details. Raises `Refused` if they do not match the request."""
    parties = known or details.said
    _require_matching_invoice(request, firm, details, now)
    db.session.add(
        Invoice(
            payment_id=request.id,
            issued_on=details.issued_on,
            seller=parties.seller if parties and parties.seller else firm.name,
            buyer=parties.buyer if parties else None,
            buyer_code=parties.buyer_code if parties else None,
            total=request.amount,
            tax=details.tax,
            is_read=is_read or details.said is not None,
            at=now,
        )
    )
    db.session.flush()


def _require_matching_invoice(
    request: PaymentRequest, contractor: Contractor, details: InvoiceDetails, now: datetime
) -> None:
    """The invoice must match the contractor and request, and not predate the award or repair order."""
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
