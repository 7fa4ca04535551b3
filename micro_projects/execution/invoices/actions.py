"""What an invoice says is kept beside the claim it stands behind, once both agree."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.journal import actions as journal
from micro_projects.execution.invoices import queries, rules
from micro_projects.execution.invoices.models import Invoice
from micro_projects.execution.invoices.rules import Details
from micro_projects.execution.project.models import Contractor, PaymentRequest, Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.show import ZONE


def keep(request: PaymentRequest, firm: Contractor, details: Details, now: datetime) -> None:
    """With the request that names it; refused when it speaks of another firm, number or sum."""
    whose = (firm.name, firm.credit_code)
    rules.compare(details, whose, request.invoice_number, request.amount, now.astimezone(ZONE).date())
    awarded = queries.awarded_at(request).astimezone(ZONE).date()
    early = rules.BEFORE_AWARD if request.mending_id is None else rules.BEFORE_MENDING
    require(details.issued_on >= awarded, early, day=awarded)
    db.session.add(
        Invoice(
            payment_id=request.id,
            issued_on=details.issued_on,
            seller=details.said.seller if details.said else firm.name,
            total=request.amount,
            tax=details.tax,
            is_read=details.said is not None,
            at=now,
        )
    )
    db.session.flush()


def complete(by: Actor, project: Project, request: PaymentRequest, details: Details, now: datetime) -> None:
    """Whoever checks a request types what the firm left out, from the invoice in hand."""
    permit(by, "project.complete_invoice", project.place_id, project.path)
    require(not request.used_before and queries.of(request).invoice is None, rules.KNOWN)
    keep(request, queries.firm(request), details, now)
    journal.write(by, "project.complete_invoice", project.ref, now, number=request.number)
