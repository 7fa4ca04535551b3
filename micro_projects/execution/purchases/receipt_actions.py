"""Checking a receipt against its file and against every other claim. Callers check permissions."""

from __future__ import annotations

from micro_projects.community.files.models import File
from micro_projects.execution.invoices import use_queries
from micro_projects.execution.invoices.contents import InvoiceContents, load_contents
from micro_projects.execution.invoices.queries import find_paying_bodies
from micro_projects.execution.invoices.rules import check_buyer
from micro_projects.execution.invoices.warnings import compare_and_warn, describe_differences
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.execution.purchases import queries, rules
from micro_projects.execution.purchases.rules import Receipt
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import slips


def require_unused(
    project: Project, receipt: Receipt, row: int, reimbursed: Money, *, replacing: int | None = None
) -> None:
    """Raise `Refused` if a receipt is in use, unless projects share it openly and `reimbursed` still fits its total.

    `replacing` is the id under which this same entry is already stored.
    """
    others = []
    for payment, other in queries.list_uses(receipt, replacing):
        if other is not None and other.project_id == project.id and not receipt.number:
            raise Refused(rules.RECEIPT_REPEATED, row=row)
        if other is None or other.project_id == project.id or not (receipt.share or other.share):
            raise Refused(rules.RECEIPT_USED, row=row, code=project_queries.by_id(payment.project_id).code)
        others.append(other)
    if not others and not receipt.share:
        return
    known = use_queries.find_known(receipt.identity, db.session.get_one(File, receipt.file_id))
    total = min(
        [
            (known.total if known else None) or receipt.amount,
            receipt.amount,
            *(other.amount for other in others),
        ]
    )
    left = max(total - Money.sum(map(queries.compute_reimbursed, others)), ZERO)
    fits = reimbursed <= left and receipt.charged <= total
    require(fits, rules.OVER_SHARED, row=row, total=total, left=left)


def compare_with_invoice(project: Project, receipt: Receipt) -> dict[str, str]:
    """Return a receipt's columns that come from reading its invoice, and warn of what does not fit."""
    file = db.session.get_one(File, receipt.file_id)
    own = load_contents(file.invoice_reading)
    known = use_queries.find_known(receipt.identity, file)
    typed = InvoiceContents(receipt.number, receipt.issued_on, receipt.amount, seller=receipt.seller)
    invoice = known or typed
    return {
        "source": own.source if own else "typed",
        "seller_code": invoice.seller_code,
        "buyer": invoice.buyer,
        "items": "\n".join(invoice.items),
        "differences": compare_and_warn(known, typed, project.path) if known else "",
    }


def check_before_acceptance(project: Project, claim_id: int) -> None:
    """Refuse a claim that can never be paid, and repeat its typed differences in the preview."""
    bodies = find_paying_bodies(project.path)
    for row, (receipt, _scan) in enumerate(queries.list_receipts(claim_id), 1):
        require(not receipt.buyer or check_buyer(receipt.buyer, bodies).met, rules.WRONG_BUYER, row=row)
        slips.warn(*describe_differences(receipt.differences))


def list_sharing_projects(receipt: Receipt, receipt_id: int) -> list[str]:
    """Return the codes of the other projects that use a stored receipt."""
    uses = queries.list_uses(receipt, receipt_id)
    return sorted({project_queries.by_id(use.payment.project_id).code for use in uses})
