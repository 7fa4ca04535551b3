"""Where in the installation an invoice or receipt was used, and what is known about it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Nullable, or_, select

from micro_projects.community.files.models import File
from micro_projects.disclosure.corrections.history import list_earlier_versions
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.invoices import queries
from micro_projects.execution.money.invoices.contents import InvoiceContents, load_contents
from micro_projects.execution.money.invoices.identity import Identity, build_search_pattern, is_same_document
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.kernel.payee_codes import get_official_code


class Use(NamedTuple):
    """A paid or pending request that rests on a document; `receipt` is None for a contractor's."""

    payment: PaymentRequest
    receipt: PurchaseReceipt | None = None


def list_uses(typed: Identity, file: File | None) -> list[Use]:
    """Return the uses of this file, or of the document as typed or as read from the file."""
    wanted = _list_identities(typed, file)
    patterns = {build_search_pattern(identity.number) for identity in wanted if identity.number}
    digest = file.sha256 if file else b""

    def may_match(number: Any) -> ColumnElement[bool]:
        numbered = (column.like(pattern) for column in (number, File.invoice_number) for pattern in patterns)
        return or_(File.sha256 == digest, *numbered)

    def matches(stored: Identity, scan: File | None) -> bool:
        return (scan is not None and scan.sha256 == digest) or any(
            is_same_document(one, other) for other in _list_identities(stored, scan) for one in wanted
        )

    stands = PaymentRequest.state.not_in(VOID_PAYMENTS)
    is_same_sale = (PurchaseReceipt.issued_on == typed.issued_on) & (PurchaseReceipt.amount == typed.total)
    claimed = (
        select(PaymentRequest, PurchaseReceipt, File)
        .select_from(PurchaseReceipt)
        .join(PaymentRequest, PaymentRequest.id == PurchaseReceipt.payment_id)
        .join(File, File.id == PurchaseReceipt.file_id)
        .where(stands, may_match(PurchaseReceipt.number) | is_same_sale)
        .order_by(PurchaseReceipt.id)
    )
    is_same_invoice_sale = (Invoice.issued_on == typed.issued_on) & (Invoice.total == typed.total)
    invoiced = _iter_invoiced(stands & (may_match(PaymentRequest.invoice_number) | is_same_invoice_sale))
    versions = [
        (Use(payment, row), Identity(row.number, row.seller, row.issued_on, row.amount), scan)
        for payment, row, scan in db.session.execute(claimed)
    ]
    receipts = (use for use, stored, scan in (*versions, *_iter_paid_versions()) if matches(stored, scan))
    return [
        *(Use(payment) for payment, stored, known in invoiced if matches(stored, known.file)),
        *dict.fromkeys(receipts),
    ]


def _iter_paid_versions() -> Iterator[tuple[Use, Identity, File]]:
    """Yield what receipts said before each correction since their payment. A correction frees only an unpaid one."""
    paid = (
        select(PaymentRequest, PurchaseReceipt)
        .join_from(PurchaseReceipt, PaymentRequest, PaymentRequest.id == PurchaseReceipt.payment_id)
        .where(PaymentRequest.state.not_in(VOID_PAYMENTS))
    )
    was_paid = paid.where(
        PurchaseReceipt.id == Correction.record_id, PaymentRequest.released_at <= Correction.decided_at
    )
    versions = list_earlier_versions(Correction.kind == "receipt", was_paid.exists())
    if not versions:
        return
    corrected = paid.where(PurchaseReceipt.id.in_({version.correction.record_id for version in versions}))
    rows = {row.id: (payment, row) for payment, row in db.session.execute(corrected)}
    file_ids = [
        values.get("file_id", rows[correction.record_id][1].file_id)
        for correction, values, _shown in versions
    ]
    scans = {scan.id: scan for scan in db.session.scalars(select(File).where(File.id.in_(file_ids)))}
    for (correction, values, _shown), file_id in zip(versions, file_ids, strict=True):
        payment, row = rows[correction.record_id]
        issued_on = date.fromisoformat(values["issued_on"]) if "issued_on" in values else row.issued_on
        stored = Identity(
            values.get("number", row.number), values.get("seller", row.seller), issued_on, row.amount
        )
        yield Use(payment, row), stored, scans[file_id]


def find_known(typed: Identity, file: File | None) -> InvoiceContents | None:
    """Return what was first read about this invoice, from any file, even one whose request was returned."""
    own = load_contents(file.invoice_reading) if file else None
    readings = [
        contents
        for identity in reversed(_list_identities(typed, file))
        if identity.number
        for contents in _iter_readings(identity)
        if is_same_document(identity, _identify(contents))
    ]
    fullest = min(readings, key=lambda contents: contents.source != "file", default=own)
    if fullest is None:
        return None
    named = next((contents for contents in readings if contents.buyer), fullest)
    return replace(fullest, buyer=named.buyer, buyer_code=named.buyer_code)


def _iter_readings(identity: Identity) -> Iterator[InvoiceContents]:
    """Yield the readings of invoices with a similar number, oldest first."""
    pattern = build_search_pattern(identity.number)
    # Earlier releases kept what they read on the invoice alone.
    is_older = Invoice.is_read & File.invoice_reading.is_(None) & PaymentRequest.invoice_number.like(pattern)
    for _payment, stored, known in _iter_invoiced(is_older):
        if known.invoice and is_same_document(identity, stored):
            buyer = queries.read_buyer(known)
            yield InvoiceContents(
                stored.number,
                known.invoice.issued_on,
                known.invoice.total,
                known.invoice.tax,
                seller=known.invoice.seller,
                seller_code=stored.seller_code,
                buyer=buyer.name,
                buyer_code=buyer.code,
            )
    query = select(File.invoice_reading).where(File.invoice_number.like(pattern)).order_by(File.id)
    yield from filter(None, map(load_contents, db.session.scalars(query).all()))


def _iter_invoiced(
    condition: ColumnElement[bool],
) -> Iterator[tuple[PaymentRequest, Identity, queries.InvoiceWithFile]]:
    """Yield the matching requests of contractors that came with a new invoice."""
    query = (
        select(PaymentRequest, Contractor.name, Nullable(Invoice), File)
        .select_from(PaymentRequest)
        .join(Contractor, Contractor.credit_code == PaymentRequest.invoice_issuer)
        .outerjoin(Invoice, Invoice.payment_id == PaymentRequest.id)
        .outerjoin(File, File.id == PaymentRequest.file_id)
        .where(condition, Contractor.kind != "staff", PaymentRequest.used_before.is_(False))
        .order_by(PaymentRequest.id)
    )
    for payment, name, invoice, file in db.session.execute(query).all():
        issued_on = invoice.right_day if invoice else None
        code = get_official_code(payment.invoice_issuer)
        stored = Identity(payment.invoice_number, name, issued_on, payment.amount, code)
        yield payment, stored, queries.InvoiceWithFile(invoice, file)


def _identify(contents: InvoiceContents) -> Identity:
    return Identity(
        contents.full_number, contents.seller, contents.issued_on, contents.total, contents.seller_code
    )


def _list_identities(typed: Identity, file: File | None) -> list[Identity]:
    """Return the document as typed and, if it differs, as its file says."""
    contents = load_contents(file.invoice_reading) if file else None
    if contents is None:
        return [typed]
    read = replace(_identify(contents), seller=contents.seller or typed.seller)
    return [read] if typed.number in (contents.number, contents.full_number) else [typed, read]
