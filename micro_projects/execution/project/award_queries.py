"""Queries for contractors, invitations, quotations and awards."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import Select, select

from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.project.refusals import NO_SUCH_FIRM
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


def contractor_of(person_id: int) -> Contractor | None:
    return db.session.scalar(*_select_contractor_of(person_id))


@built_once
def _select_contractor_of(person_id: int) -> Select[Contractor]:
    return select(Contractor).where(Contractor.person_id == person_id)


def contractor(credit_code: str) -> Contractor:
    return require_found(db.session.scalar(*_select_contractor(credit_code)), NO_SUCH_FIRM)


@built_once
def _select_contractor(credit_code: str) -> Select[Contractor]:
    return select(Contractor).where(Contractor.credit_code == credit_code)


def procurement(project_id: int) -> Procurement | None:
    return db.session.scalar(*_select_procurement(project_id))


@built_once
def _select_procurement(project_id: int) -> Select[Procurement]:
    query = select(Procurement).where(Procurement.project_id == project_id)
    return query.order_by(Procurement.number.desc()).limit(1)


def quotations(procurement_id: int) -> Sequence[tuple[Quotation, Contractor]]:
    """Return an invitation's quotations with their bidders, lowest first; empty before the opening."""
    return [(row[0], row[1]) for row in db.session.execute(*_select_quotations(procurement_id))]


@built_once
def _select_quotations(procurement_id: int) -> Select[Quotation, Contractor]:
    return (
        select(Quotation, Contractor)
        .join(Contractor, Contractor.id == Quotation.contractor_id)
        .where(Quotation.procurement_id == procurement_id, Quotation.amount.is_not(None))
        .order_by(Quotation.amount, Quotation.id)
    )


def own_quotation(procurement_id: int, contractor_id: int) -> Quotation | None:
    """Return a contractor's quotation for an invitation, even a withdrawn one, or None."""
    return db.session.scalar(
        select(Quotation).where(
            Quotation.procurement_id == procurement_id, Quotation.contractor_id == contractor_id
        )
    )


def award(project_id: int) -> Award | None:
    return db.session.scalar(*_select_award(project_id))


@built_once
def _select_award(project_id: int) -> Select[Award]:
    return select(Award).where(Award.project_id == project_id, Award.cancelled_at.is_(None))


def get_representative_id(contractor_id: int) -> int:
    return db.session.scalars(*_select_representative_id(contractor_id)).one()


@built_once
def _select_representative_id(contractor_id: int) -> Select[int]:
    return select(Contractor.person_id).where(Contractor.id == contractor_id)


def was_awarded(procurement_id: int) -> bool:
    """Return whether an invitation has led to an award, even one since cancelled."""
    query = select(Award.id).join(Quotation, Quotation.id == Award.quotation_id)
    return db.session.scalar(query.where(Quotation.procurement_id == procurement_id).limit(1)) is not None
