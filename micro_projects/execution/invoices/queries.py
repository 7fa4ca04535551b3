"""Reading invoices: one payment's, and the register of a place."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, select

from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people import queries as people
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.execution.bank.models import PayingAccount
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.invoices.models import Invoice
from micro_projects.execution.invoices.reading import read
from micro_projects.execution.invoices.rules import PayingBody
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.procurement.models import Award
from micro_projects.execution.project.models import Project
from micro_projects.execution.settlement.models import Mending
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused


class Known(NamedTuple):
    """What is known of a request's invoice, and the file that came with it."""

    invoice: Invoice | None
    file: File | None


def of(request: PaymentRequest) -> Known:
    """One statement."""
    return Known(*db.session.execute(*_select_of(request.id)).one())


@built_once
def _select_of(request_id: int) -> Select[Invoice, File]:
    return (
        select(Invoice, File)
        .select_from(PaymentRequest)
        .outerjoin(Invoice, Invoice.payment_id == PaymentRequest.id)
        .outerjoin(File, File.id == PaymentRequest.file_id)
        .where(PaymentRequest.id == request_id)
    )


class Buyer(NamedTuple):
    """Whom an invoice is made out to; empty when that could not be read."""

    name: str = ""
    code: str = ""


def read_buyer(known: Known) -> Buyer:
    """The stored buyer. Electronic invoices from before schema 0051 have none, so their file is read again."""
    invoice, file = known
    if invoice is None or not invoice.is_read:
        return Buyer()
    if invoice.buyer is not None:
        return Buyer(invoice.buyer, invoice.buyer_code or "")
    if file is None:
        return Buyer()
    try:
        said, _ = read(storage.read(file.token, "document"))
    except (FileNotFoundError, Refused):
        return Buyer()
    return Buyer(said.buyer, said.buyer_code)


def find_paying_bodies(path: str) -> list[PayingBody]:
    """The owner of the account that pays for a place; until one is registered, the sub-district or the community."""
    in_use = (PayingAccount.place_id == Place.id) & PayingAccount.closed_at.is_(None)
    rows = db.session.execute(
        select(Place.name, Place.level, PayingAccount.holder)
        .outerjoin(PayingAccount, in_use)
        .where(Place.path.in_(people.list_ancestor_paths(path)))
        .order_by(Place.path)
    ).all()
    names = [row.name for row in rows]
    bodies = [(row.level, PayingBody(names[:depth], row.holder or "")) for depth, row in enumerate(rows, 1)]
    with_account = [body for _, body in bodies if body.holder]
    return with_account[-1:] or [body for level, body in bodies if level in ("subdistrict", "community")]


def firm(request: PaymentRequest) -> Contractor:
    """Whose invoice it is."""
    return db.session.scalars(
        select(Contractor).where(Contractor.credit_code == request.invoice_issuer)
    ).one()


def awarded_at(request: PaymentRequest) -> datetime:
    """When the work that it asks money for was given to the firm."""
    if request.mending_id is not None:
        return db.session.get_one(Mending, request.mending_id).at
    query = select(Award.at).join(Contract, Contract.award_id == Award.id)
    return db.session.scalars(query.where(Contract.id == request.contract_id)).one()


class Registered(NamedTuple):
    """One invoice of the register."""

    request: PaymentRequest
    invoice: Invoice | None
    firm: str
    project: str
    title: str


def register(path: str, since: datetime, until: datetime) -> Sequence[Registered]:
    """Every invoice that was handed in for a place and below it in a stretch of time: one statement.

    One that was handed in again stands there once, with its newest request.
    """
    query = (
        select(PaymentRequest, Invoice, Contractor.name, SubjectRow.code, Project.title)
        .join(Project, Project.id == PaymentRequest.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.credit_code == PaymentRequest.invoice_issuer)
        .outerjoin(Invoice, Invoice.payment_id == PaymentRequest.id)
        .where(
            SubjectRow.path.startswith(path, autoescape=True),
            PaymentRequest.used_before.is_(False),
            PaymentRequest.requested_at >= since,
            PaymentRequest.requested_at < until,
        )
        .order_by(PaymentRequest.id)
    )
    found = (Registered(*row) for row in db.session.execute(query))
    newest = {(one.request.invoice_issuer, one.request.invoice_number): one for one in found}
    return sorted(newest.values(), key=lambda one: one.request.id)
