"""Queries for invitations, quotations and awards."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Executable, Select, case, func, or_, select

from micro_projects.community.files.models import File
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.procurement.models import (
    Award,
    BidderTie,
    Procurement,
    ProcurementFile,
    Quotation,
    Withdrawal,
)
from micro_projects.execution.on_screen.procurement.rules import FIRM_SUSPENDED, PAPERS
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money


def sealed(procurement_id: int) -> Sequence[tuple[Quotation, Contractor]]:
    """Return an invitation's still-encrypted quotations with their bidders, in order of submission."""
    query = (
        select(Quotation, Contractor)
        .join(Contractor, Contractor.id == Quotation.contractor_id)
        .where(Quotation.procurement_id == procurement_id, Quotation.sealed.is_not(None))
        .order_by(Quotation.id)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


class InvitationDocument(NamedTuple):
    what: str
    """A key of `rules.PAPERS`."""
    file: File


def papers_of(invitation: Procurement | None) -> Sequence[InvitationDocument]:
    if invitation is None:
        return []
    papers = (InvitationDocument(*row) for row in db.session.execute(*_select_documents(invitation.id)))
    return sorted(papers, key=lambda paper: list(PAPERS).index(paper.what))


@built_once
def _select_documents(procurement_id: int) -> Select[str, File]:
    query = select(ProcurementFile.what, File).join(File, File.id == ProcurementFile.file_id)
    return query.where(ProcurementFile.procurement_id == procurement_id)


def list_reusable_documents(before: Procurement | None) -> Sequence[InvitationDocument]:
    """Return the documents that carry over to the next invitation.

    None of the documents of `before` carry over if the scope has changed.
    """
    return papers_of(before) if before and before.void_why != "rescoped" else []


def rescoped_since(invitation: Procurement) -> bool:
    """Return whether a pre-contract variation took effect after the invitation was opened."""
    if invitation.opened_at is None:
        return False
    query = select(Variation.id).where(
        Variation.project_id == invitation.project_id,
        Variation.contract_id.is_(None),
        Variation.effective_at >= invitation.opened_at,
    )
    return db.session.scalar(query.limit(1)) is not None


def open_at(moment: datetime) -> Sequence[tuple[Project, Procurement]]:
    query = (
        select(Project, Procurement)
        .join(Procurement, Procurement.project_id == Project.id)
        .where(Project.state == "procuring", Procurement.opened_at.is_(None), Procurement.opens_at > moment)
        .where(Procurement.void_at.is_(None))
    )
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(Procurement.id))]


def running_keys() -> set[bytes]:
    """Return the public keys of invitations still sealed, except those of terminated projects."""
    query = select(Procurement.public_key).join(Project, Project.id == Procurement.project_id)
    query = query.where(Procurement.void_at.is_(None))
    return set(
        db.session.scalars(query.where(Procurement.opened_at.is_(None), Project.state != "terminated"))
    )


def ties(procurement_id: int) -> Sequence[BidderTie]:
    return db.session.scalars(*_select_ties(procurement_id)).all()


@built_once
def _select_ties(procurement_id: int) -> Select[BidderTie]:
    return select(BidderTie).where(BidderTie.procurement_id == procurement_id).order_by(BidderTie.id)


def awarded_before(procurement_id: int) -> set[int]:
    """Return the ids of an invitation's quotations whose award was cancelled; they cannot win again."""
    return set(db.session.scalars(*_select_cancelled_quotation_ids(procurement_id)))


@built_once
def _select_cancelled_quotation_ids(procurement_id: int) -> Executable:
    query = select(Award.quotation_id).join(Quotation, Quotation.id == Award.quotation_id)
    return query.where(Quotation.procurement_id == procurement_id, Award.cancelled_at.is_not(None))


def find_cancelled_by_suspension(procurement_id: int) -> set[int]:
    query = select(Award.quotation_id).join(Quotation, Quotation.id == Award.quotation_id)
    conditions = (Quotation.procurement_id == procurement_id, Award.cancelled_reason == FIRM_SUSPENDED)
    return set(db.session.scalars(query.where(*conditions)))


def replaced(procurement_id: int) -> set[int]:
    """Return the ids of an invitation's quotations whose bidder signed a contract and was replaced."""
    query = (
        select(Award.quotation_id)
        .join(Quotation, Quotation.id == Award.quotation_id)
        .join(Contract, Contract.award_id == Award.id)
    )
    conditions = (Quotation.procurement_id == procurement_id, Contract.ended_at.is_not(None))
    return set(db.session.scalars(query.where(*conditions)))


def get_remaining_budget(invitation: Procurement) -> Money | None:
    """Return the budget left at the invitation, or None if no contractor had been replaced by then."""
    debit = get_alias(LedgerAccount, "debit")
    signed_amount = case((debit.kind == "committed", Posting.amount), else_=-Posting.amount)
    credit = get_alias(LedgerAccount, "credit")
    query = (
        select(func.sum(signed_amount), func.count().filter(Posting.act == "replace"))
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .where(
            Posting.subject_id == invitation.project_id,
            Posting.at <= invitation.invited_at,
            or_(debit.kind == "committed", credit.kind == "committed"),
        )
    )
    remaining, replacement_count = db.session.execute(query).one()
    return (
        (remaining if isinstance(remaining, Money) else Money(int(remaining))) if replacement_count else None
    )


def of_person(procurement_id: int, person_id: int) -> Quotation | None:
    query = select(Quotation).join(Contractor, Contractor.id == Quotation.contractor_id)
    return db.session.scalar(
        query.where(Quotation.procurement_id == procurement_id, Contractor.person_id == person_id)
    )


def of_bidder(by: Actor | None, invitation: Procurement | None) -> Quotation | None:
    """Return the quotation of `by`'s company for an invitation, or None if there is none or it was withdrawn."""
    if by is None or invitation is None or "contractor" not in by.roles:
        return None
    quotation = of_person(invitation.id, by.id)
    return quotation if quotation and quotation.withdrawn_at is None else None


def open_to_objections(project_id: int, now: datetime) -> Notice | None:
    newest = log_queries.newest(project_id, "E1")
    notice = newest[0] if newest else None
    return notice if notice and notice.ends_at and now < notice.ends_at else None


def is_award_effective(project_id: int) -> bool:
    newest = log_queries.newest(project_id, "E1")
    in_force = select(Award.id).where(Award.project_id == project_id, Award.cancelled_at.is_(None))
    return bool(newest and newest[1].released_at and db.session.scalar(in_force))


def is_award_notice_holding(project_id: int) -> bool:
    """Return whether any award notice of the project is still running or has an open objection."""
    return bool(db.session.scalar(select(log_queries.holding("E1", project_id))))


def list_withdrawals(project_id: int) -> Sequence[Withdrawal]:
    """Return a project's confirmed withdrawals and any that can still be decided, oldest first."""
    is_open = (Withdrawal.state == "proposed") & (Project.state == "procuring")
    query = select(Withdrawal).join(Project, Project.id == Withdrawal.project_id)
    query = query.where(Project.id == project_id, is_open | (Withdrawal.state == "confirmed"))
    return db.session.scalars(query.order_by(Withdrawal.id)).all()


def find_open_withdrawal(project_id: int) -> Withdrawal | None:
    return next((row for row in list_withdrawals(project_id) if row.state == "proposed"), None)


def list_barred_from_withdrawal(project_id: int) -> set[int | None]:
    """Return who asked for the open withdrawal, and who has a recorded tie to any of its bidders."""
    withdrawal = find_open_withdrawal(project_id)
    if withdrawal is None:
        return set()
    return {withdrawal.proposed_by, *(tie.person_id for tie in ties(withdrawal.procurement_id))}


def list_bidder_ids(procurement_id: int) -> Sequence[int]:
    """Return the representatives of an invitation's bidders, also before the opening."""
    query = select(Contractor.person_id).join(Quotation, Quotation.contractor_id == Contractor.id)
    return db.session.scalars(query.where(Quotation.procurement_id == procurement_id)).all()
