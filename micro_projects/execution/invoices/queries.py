"""Reading invoices: one payment's, and the register of a place."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, select

from micro_projects.community.files.models import File
from micro_projects.community.journal.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.execution.invoices.models import Invoice
from micro_projects.execution.project.models import (
    Award,
    Contract,
    Contractor,
    Mending,
    PaymentRequest,
    Project,
)
from micro_projects.extensions import db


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
