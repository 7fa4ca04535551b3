"""The evidence that a project's review adds to its compliance row and its dossier."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import Row, exists, func, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.text_search import match_words
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import BankLine, BankMatch, BankStatement
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.scope import within


def search_projects(
    paths: Sequence[str], words: str, before: int, limit: int
) -> Sequence[Row[Project, Place]]:
    """Return the areas' projects whose title or code has `words`, newest first, with ids below `before` if given."""
    query = (
        select(Project, Place)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(within(SubjectRow.path, paths))
        .where(match_words(words, Project.title, SubjectRow.code))
    )
    if before:
        query = query.where(Project.id < before)
    return db.session.execute(query.order_by(Project.id.desc()).limit(limit)).all()


def find_last_change(project: Project) -> datetime | None:
    """Return when anything was last recorded about the project's batch, or its proposals, meetings and projects."""
    in_batch = select(SubjectRow.id).where(
        (SubjectRow.cycle_id == project.cycle_id) | (SubjectRow.id == project.cycle_id),
        SubjectRow.kind.in_(("cycle", "proposal", "session", "round", "project")),
    )
    return db.session.scalar(select(func.max(AuditEntry.at)).where(AuditEntry.about_id.in_(in_batch)))


def find_screening_deadline(project: Project) -> datetime | None:
    """Return the deadline that was published as missed, or else the one that the batch's rules give."""
    if project.proposal_id is None:
        return None
    query = select(AuditEntry).where(
        AuditEntry.subject_id == project.proposal_id,
        AuditEntry.act.in_(("proposal.second", "proposal.skip_seconding", "proposal.overdue")),
    )
    for entry in db.session.scalars(query.order_by(AuditEntry.id.desc())).all():
        if entry.act != "proposal.overdue":
            days = db.session.get_one(Cycle, project.cycle_id).pack.screening_days
            return place_queries.due_after(entry.at, days)
        if (facts := json.loads(entry.facts))["step"] == "screening":
            return datetime.fromisoformat(facts["until"])
    return None


def list_objections(project: Project) -> Sequence[Row[str, Objection]]:
    """Return the objections to the project or to its notices' procedure, each after its notice's code."""
    query = (
        select(Notice.code, Objection)
        .join_from(NoticeSubject, Notice, Notice.id == NoticeSubject.notice_id)
        .join(Objection, Objection.notice_id == Notice.id)
        .where(NoticeSubject.subject_id.in_((project.id, project.proposal_id or project.id)))
        .where(Objection.concerns(NoticeSubject.subject_id))
    )
    return db.session.execute(query.order_by(Objection.id)).all()


def list_quotations(project: Project) -> Sequence[Row[str, Money | None, datetime, bool]]:
    """Return each opened quotation's bidder, amount and time, and whether it won."""
    won = exists().where(Award.quotation_id == Quotation.id, Award.cancelled_at.is_(None))
    query = (
        select(Contractor.name, Quotation.amount, Quotation.at, won.label("won"))
        .join_from(Procurement, Quotation, Quotation.procurement_id == Procurement.id)
        .join(Contractor, Contractor.id == Quotation.contractor_id)
        .where(Procurement.project_id == project.id, Quotation.amount.is_not(None))
    )
    return db.session.execute(query.order_by(Procurement.id, Quotation.amount)).all()


def list_contracts(project: Project) -> Sequence[Row[Contract, str]]:
    """Return the project's contracts, replaced ones included, each with its contractor's name."""
    query = select(Contract, Contractor.name).join(Contractor, Contractor.id == Contract.contractor_id)
    return db.session.execute(query.where(Contract.project_id == project.id).order_by(Contract.id)).all()


def list_variations(project: Project) -> Sequence[Row[Money, datetime | None, str]]:
    """Return the amount, date and published reason of each variation that took effect."""
    query = select(Variation.amount, Variation.effective_at, Variation.reason_told).where(
        Variation.project_id == project.id, Variation.effective_at.is_not(None)
    )
    return db.session.execute(query.order_by(Variation.number)).all()


def list_bank_lines(project: Project) -> Sequence[Row[int, date, Money, str, int]]:
    """Return the bank lines of the project's payments and their returns, with their statement's area and number."""
    query = (
        select(PaymentRequest.id, BankLine.booked_on, BankLine.amount, Place.code, BankStatement.number)
        .join_from(PaymentRequest, Posting, Posting.voucher_id == PaymentRequest.id)
        .join(BankMatch, (BankMatch.posting_id == Posting.id) & BankMatch.undone_at.is_(None))
        .join(BankLine, BankLine.id == BankMatch.line_id)
        .join(BankStatement, BankStatement.id == BankLine.statement_id)
        .join(Place, Place.id == BankStatement.place_id)
        .where(PaymentRequest.project_id == project.id)
        .where(Posting.act.in_(("pay", "release_retention", "reverse")))
    )
    return db.session.execute(query.order_by(BankLine.id)).all()
