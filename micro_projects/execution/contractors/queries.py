"""Queries for the contractor register, suspensions and changes of representative."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Select, exists, func, select

from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person, PersonKey
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.db.text_search import match_words
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.execution.contractors.models import Contractor, Hearing, RepresentativeChange, Suspension
from micro_projects.execution.contractors.rules import PAYEE_KINDS
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.kernel.text import normalize_width

HOLDERS = "firm_holders"


def sealed_holders(person_id: int, holders: Sequence[str]) -> bytes | None:
    """Encrypt a shareholder list with the representative's data key; None if the list or key is missing."""
    key = db.session.get(PersonKey, person_id)
    if not holders or key is None or key.wrapped is None:
        return None
    return people_queries.vault().seal(key.wrapped, HOLDERS, "\n".join(holders))


def registration_data(firm: Contractor) -> dict[str, str]:
    """Return a contractor's registration form data, with shareholders decrypted. Show it only to the contractor."""
    public = {name: getattr(firm, name) for name in ("name", "credit_code", "owner", "address", "phone")}
    key = db.session.get(PersonKey, firm.person_id)
    if firm.holders is None or key is None or key.wrapped is None:
        return public
    return {**public, "holders": people_queries.vault().open(key.wrapped, HOLDERS, firm.holders)}


def has_quoted(contractor_id: int) -> bool:
    """Return whether the contractor has ever submitted a quotation, even a withdrawn one."""
    query = select(Quotation.id).where(Quotation.contractor_id == contractor_id)
    return db.session.scalar(query.limit(1)) is not None


def suspended_until(contractor_id: int, now: datetime) -> datetime | None:
    return db.session.scalar(*_select_suspended_until(contractor_id, now))


@built_once
def _select_suspended_until(contractor_id: int, now: datetime) -> Select[datetime | None]:
    return select(func.max(Suspension.ends_at)).where(
        Suspension.contractor_id == contractor_id, Suspension.state == "imposed", Suspension.ends_at > now
    )


def select_suspended(now: datetime) -> Select[int]:
    """Select the person ids of the representatives of currently suspended contractors."""
    query = select(Contractor.person_id).join(Suspension, Suspension.contractor_id == Contractor.id)
    return query.where(Suspension.state == "imposed", Suspension.ends_at > now)


def own_suspended_until(person_id: int, now: datetime) -> datetime | None:
    query = select_suspended(now).where(Contractor.person_id == person_id)
    return db.session.scalar(query.with_only_columns(func.max(Suspension.ends_at)))


def suspension(
    project_id: int, contractor_id: int, ground: str, known_at: datetime | None = None
) -> Suspension | None:
    """Return the suspension for this project, contractor and ground, or None.

    A voided suspension counts only if voided at or after `known_at`, when the fact was known.
    """
    not_void = Suspension.state != inline_literal("void")
    query = select(Suspension).where(
        Suspension.project_id == project_id,
        Suspension.contractor_id == contractor_id,
        Suspension.ground == ground,
        not_void if known_at is None else not_void | (Suspension.state_since >= known_at),
    )
    return db.session.scalar(query.limit(1))


def to_impose(project_id: int) -> Sequence[tuple[Suspension, Contractor]]:
    """Return a project's suspensions whose notice has taken effect but which are not yet imposed."""
    query = (
        select(Suspension, Contractor)
        .join(Contractor, Contractor.id == Suspension.contractor_id)
        .join(NoticeSubject, NoticeSubject.notice_id == Suspension.notice_id)
        .where(
            Suspension.project_id == project_id,
            Suspension.state == "noticed",
            ~Suspension.awaits_review,
            NoticeSubject.released_at.is_not(None),
        )
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def find_hearing(project_id: int, number: int) -> Hearing | None:
    return db.session.scalar(select(Hearing).filter_by(project_id=project_id, number=number))


def of_notice(notice_id: int) -> Suspension | None:
    return db.session.scalar(select(Suspension).where(Suspension.notice_id == notice_id))


def suspensions(contractor_id: int) -> Sequence[tuple[Suspension, Project, Notice]]:
    return [(row[0], row[1], row[2]) for row in db.session.execute(*_select_suspensions(contractor_id))]


@built_once
def _select_suspensions(contractor_id: int) -> Select[Suspension, Project, Notice]:
    return (
        select(Suspension, Project, Notice)
        .join(Project, Project.id == Suspension.project_id)
        .join(Notice, Notice.id == Suspension.notice_id)
        .where(Suspension.contractor_id == contractor_id)
        .order_by(Suspension.id.desc())
        .limit(20)
    )


def listed(words: str, now: datetime, after: int, limit: int) -> Sequence[tuple[Contractor, datetime | None]]:
    """Return a page with each suspension's end; `words` matches in a name or starts a credit code."""
    until = (
        select(func.max(Suspension.ends_at))
        .where(
            Suspension.contractor_id == Contractor.id, Suspension.state == "imposed", Suspension.ends_at > now
        )
        .correlate(Contractor)
        .scalar_subquery()
    )
    query = (
        select(Contractor, until)
        .where(Contractor.id > after, Contractor.kind.not_in(PAYEE_KINDS))
        .order_by(Contractor.id)
        .limit(limit)
    )
    if words:
        query = query.where(
            match_words(words, Contractor.name)
            | Contractor.credit_code.startswith(normalize_width(words).upper(), autoescape=True)
        )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def open_change(contractor_id: int) -> RepresentativeChange | None:
    query = select(RepresentativeChange).where(RepresentativeChange.contractor_id == contractor_id)
    return db.session.scalar(query.where(RepresentativeChange.confirmed.is_(None)))


def office_for(by: Actor, firm: Contractor) -> Holding | None:
    """Return the role under which `by` may change the contractor's representative, or None.

    The officer's area must contain one of the contractor's projects, unless it has none.
    """
    paths = [project.path for project in works_in(firm.id)]
    offices = (holding for holding in by.holdings if holding.role == "officer")
    return next(
        (holding for holding in offices if not paths or any(path.startswith(holding.path) for path in paths)),
        None,
    )


def live_bids(contractor_id: int) -> Sequence[tuple[Project, Procurement]]:
    """Return the (project, opened invitation) pairs that the contractor has won or may still win."""
    won = select(Award.id).where(Award.quotation_id == Quotation.id, Award.cancelled_at.is_(None)).exists()
    query = (
        select(Project, Procurement)
        .join(Procurement, Procurement.project_id == Project.id)
        .join(Quotation, Quotation.procurement_id == Procurement.id)
        .where(Quotation.contractor_id == contractor_id, Quotation.amount.is_not(None))
        .where(won | (Project.state == "procuring"))
    )
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(Procurement.id))]


def works_in(contractor_id: int) -> Sequence[Project]:
    """Return the projects in which the contractor has a current award, a contract without one or a repair order."""
    won = select(Award.project_id).where(Award.contractor_id == contractor_id, Award.cancelled_at.is_(None))
    repairs = select(RepairOrder.project_id).where(RepairOrder.contractor_id == contractor_id)
    direct = select(Contract.project_id).where(
        Contract.contractor_id == contractor_id, Contract.award_id.is_(None)
    )
    return db.session.scalars(
        select(Project).where(Project.id.in_(won.union(repairs, direct))).order_by(Project.id)
    ).all()


def list_free_representatives(now: datetime) -> list[directory.KnownPerson]:
    """Return the holders of the contractor's role who represent no firm yet."""
    return directory.list_role_accounts("contractor", now, ~exists().where(Contractor.person_id == Person.id))
