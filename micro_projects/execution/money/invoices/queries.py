"""Queries for a payment's invoice and for an area's invoice register."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import PayingAccount
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.money.invoices.parser import read
from micro_projects.execution.money.invoices.rules import PayingBody
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import ZONE


class InvoiceWithFile(NamedTuple):
    invoice: Invoice | None
    file: File | None


def of_request(request: PaymentRequest) -> InvoiceWithFile:
    return InvoiceWithFile(*db.session.execute(*_select_invoice_with_file(request.id)).one())


@built_once
def _select_invoice_with_file(request_id: int) -> Select[Invoice, File]:
    return (
        select(Invoice, File)
        .select_from(PaymentRequest)
        .outerjoin(Invoice, Invoice.payment_id == PaymentRequest.id)
        .outerjoin(File, File.id == PaymentRequest.file_id)
        .where(PaymentRequest.id == request_id)
    )


class Buyer(NamedTuple):
    """The buyer named on an invoice; empty if unknown."""

    name: str = ""
    code: str = ""


def read_buyer(known: InvoiceWithFile) -> Buyer:
    """Return an invoice's buyer.

    Invoices from before schema 0051 store no buyer, so their file is reparsed; empty if unreadable.
    """
    invoice, file = known
    if invoice is None:
        return Buyer()
    if invoice.buyer is not None:
        return Buyer(invoice.buyer, invoice.buyer_code or "")
    if file is None or not invoice.is_read:
        return Buyer()
    try:
        parsed, _ = read(storage.read(file.token, "document"))
    except FileNotFoundError, Refused:
        return Buyer()
    return Buyer(parsed.buyer, parsed.buyer_code)


def find_paying_bodies(path: str) -> list[PayingBody]:
    """Return the holder of the nearest paying account, or else the sub-district and the community."""
    return load_paying_bodies([path])[path]


def load_paying_bodies(paths: Iterable[str]) -> dict[str, list[PayingBody]]:
    ancestors = {path: sorted(people_queries.list_ancestor_paths(path)) for path in paths}
    in_use = (PayingAccount.place_id == Place.id) & PayingAccount.closed_at.is_(None)
    query = (
        select(Place.path, Place.name, Place.level, PayingAccount.holder)
        .outerjoin(PayingAccount, in_use)
        .where(Place.path.in_({above for chain in ancestors.values() for above in chain}))
    )
    rows = {row.path: row for row in db.session.execute(query)}
    return {
        path: _choose_paying_bodies([rows[above] for above in chain if above in rows])
        for path, chain in ancestors.items()
    }


def _choose_paying_bodies(rows: Sequence[Any]) -> list[PayingBody]:
    names = [row.name for row in rows]
    bodies = [(row.level, PayingBody(names[:depth], row.holder or "")) for depth, row in enumerate(rows, 1)]
    with_account = [body for _, body in bodies if body.holder]
    return with_account[-1:] or [body for level, body in bodies if level in ("subdistrict", "community")]


def issuer(request: PaymentRequest) -> Contractor:
    return db.session.scalars(
        select(Contractor).where(Contractor.credit_code == request.invoice_issuer)
    ).one()


def awarded_at(request: PaymentRequest) -> datetime:
    """Return when the work behind a payment request was assigned, by award or repair order."""
    if request.mending_id is not None:
        return db.session.get_one(RepairOrder, request.mending_id).at
    query = select(Award.at).join(Contract, Contract.award_id == Award.id)
    return db.session.scalars(query.where(Contract.id == request.contract_id)).one()


def find_assignment_date(request: PaymentRequest) -> date:
    """Return the day on which the work was assigned; for a contract without an award, the day it was signed."""
    contract = db.session.get_one(Contract, request.contract_id)
    if request.mending_id is None and contract.award_id is None:
        return contract.signed_on
    return awarded_at(request).astimezone(ZONE).date()


class RegisterRow(NamedTuple):
    request: PaymentRequest
    invoice: Invoice | None
    firm: str
    project: str
    title: str
    receipt: PurchaseReceipt | None = None
    """Set for a reimbursement, which has a row for each receipt."""


def register(path: str, since: datetime, until: datetime) -> Sequence[RegisterRow]:
    """List invoices submitted in [`since`, `until`), each once, with its newest request."""
    query = (
        select(PaymentRequest, Invoice, Contractor.name, SubjectRow.code, Project.title, PurchaseReceipt)
        .select_from(PaymentRequest)
        .join(Project, Project.id == PaymentRequest.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.credit_code == PaymentRequest.invoice_issuer)
        .outerjoin(Invoice, Invoice.payment_id == PaymentRequest.id)
        .outerjoin(PurchaseReceipt, PurchaseReceipt.payment_id == PaymentRequest.id)
        .where(
            SubjectRow.path.startswith(path, autoescape=True),
            PaymentRequest.used_before.is_(False),
            PaymentRequest.requested_at >= since,
            PaymentRequest.requested_at < until,
        )
        .order_by(PaymentRequest.id, PurchaseReceipt.id)
    )
    entries = (RegisterRow(*row) for row in db.session.execute(query))
    newest = {_identify_row(entry): entry for entry in entries}
    return sorted(newest.values(), key=lambda entry: entry.request.id)


def _identify_row(entry: RegisterRow) -> tuple[object, ...]:
    """Return what stays the same when a register's invoice is submitted again."""
    if receipt := entry.receipt:
        return receipt.project_id, receipt.seller, receipt.number or receipt.file_id
    return entry.request.invoice_issuer, entry.request.invoice_number
