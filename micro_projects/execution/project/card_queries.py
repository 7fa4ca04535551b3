"""Queries for lists of project cards, including projects known only from an imported ledger."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import (
    ColumnElement,
    Row,
    Select,
    SQLColumnExpression,
    case,
    exists,
    func,
    literal,
    null,
    or_,
    select,
    tuple_,
    union,
    union_all,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.db.text_search import match_words
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.papers.facts import PUBLIC_PARTY, STANDS, select_latest
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project import photo_queries
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.updates.queries import has_updates
from micro_projects.extensions import db
from micro_projects.proposals.photos.queries import first as select_proposal_photo
from micro_projects.web.converters import parse_integer

FINISHED = ("accepted", "settling", "settled", "evaluating", "closed", "closed_with_reservations")
"""States in which the work is done, whatever paperwork remains."""
_COST_ACCOUNTS = ("paid", "retention", "contracted", "committed")
_PAPERS = select(Paper.id).where(Paper.project_id == Project.id, STANDS).correlate(Project)
_ACCEPTANCES = _PAPERS.where(Paper.kind == "acceptance")
_ON_SCREEN = aliased(Acceptance)
_COMPLETED = or_(
    _ACCEPTANCES.where(Paper.is_passed.is_(True)).exists(),
    _PAPERS.where(Paper.kind == "delivery", ~Paper.is_partial).exists() & ~_ACCEPTANCES.exists(),
    exists()
    .where(_ON_SCREEN.project_id == Project.id, _ON_SCREEN.confirmed_at.is_not(None))
    .correlate(Project),
)
UNFINISHED = Project.on_paper & Project.state.in_(FINISHED) & (Project.in_use_on.is_(None) | ~_COMPLETED)
"""The SQL condition that a project on paper stopped unfinished, or was settled with no record of completion."""
STAGE = case(
    (UNFINISHED, "unfinished"),
    (Project.state.in_(FINISHED), "finished"),
    (Project.state == "terminated", "terminated"),
    else_="running",
)
SPENT = case(
    (
        Project.state.in_(FINISHED[FINISHED.index("settled") :]),
        select(func.sum(LedgerAccount.balance))
        .where(LedgerAccount.owner_id == Project.id, LedgerAccount.kind.in_(_COST_ACCOUNTS))
        .correlate(Project)
        .scalar_subquery(),
    )
)
"""What a settled project cost; NULL until then."""
TERMINATION_REASON = (
    select(Termination.reason_told)
    .where(Termination.project_id == Project.id, Termination.contract_id.is_(None))
    .where(Termination.confirmed_at.is_not(None))
    .correlate(Project)
    .limit(1)
    .scalar_subquery()
)
_ON_PAPER = {
    "contractor": func.coalesce(
        select_latest(PUBLIC_PARTY, "comparison", "contract"),
        case((Project.purchase == "", Contractor.name)),
    ),
    "ends_on": case(
        (select_latest(Paper.kind, "contract", "ending") == "ending", null()),
        else_=func.coalesce(
            select_latest(Paper.until, "contract", "change"), case((Project.purchase == "", Contract.ends_on))
        ),
    ),
}
_FIRMS = select(func.count(Paper.party.distinct())).where(
    Paper.project_id == Project.id, Paper.kind == "contract", STANDS
)
# A card shows one sum, which must not stand under the name of one of several firms.
_CONTRACTOR = case(
    (Project.on_paper & (_FIRMS.correlate(Project).scalar_subquery() > 1), ""),
    (Project.on_paper, _ON_PAPER["contractor"]),
    else_=Contractor.name,
).label("contractor")
_ENDS_ON = case((Project.on_paper, _ON_PAPER["ends_on"]), else_=Contract.ends_on).label("ends_on")
_PURCHASE = case((Project.on_paper, ""), else_=Project.purchase).label("purchase")
_DONE_ON_PAPER = (Project.on_paper, case((Project.state.in_(FINISHED) & ~UNFINISHED, 100), else_=0))
_ONLY_IMPORTED = (ImportedProject.project_id.is_(None), ImportedProject.withdrawn_at.is_(None))


@dataclass(frozen=True, slots=True)
class ProjectFilter:
    """Which projects to list, and in what order. Empty fields match everything."""

    stage: str = ""
    kind: str = ""
    words: str = ""
    year: int = 0
    cycle_id: int = 0
    sort: str = ""


def select_terminated(proposal_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Return the SQL condition that a proposal's project was terminated."""
    return exists().where(Project.proposal_id == proposal_id, Project.state == "terminated")


def select_photo() -> ColumnElement[str]:
    """Select the token of the one photo that best shows the outer `Project` as it is now."""
    return func.coalesce(
        photo_queries.select_after(),
        photo_queries.select_latest(),
        photo_queries.select_before(),
        select_proposal_photo(Project.proposal_id).correlate(Project),
    )


def select_cards(place_id: int, now: datetime) -> Select[*tuple[Any, ...]]:
    """Build the query for what the cards of a community's projects show."""
    progress = select(func.coalesce(func.sum(Milestone.weight), 0)).where(
        Milestone.contract_id == Contract.id, Milestone.state == "verified"
    )
    overdue_count = select(func.count()).where(
        ProjectTask.project_id == Project.id, ProjectTask.met_at.is_(None), ProjectTask.due_at <= now
    )
    # Staff who are reimbursed only pass the money on, so a card names the seller, if there is just one.
    payee = (
        select(func.min(PurchaseReceipt.seller_told))
        .select_from(PurchaseReceipt)
        .join(PaymentRequest, PaymentRequest.id == PurchaseReceipt.payment_id)
        .where(PaymentRequest.project_id == Project.id, PaymentRequest.state.not_in(("returned", "reversed")))
        .having(func.count(PurchaseReceipt.seller.distinct()) == 1)
        .correlate(Project)
    )
    return (
        select(
            Project.id.label("id"),
            SubjectRow.code,
            SubjectRow.cycle_id,
            Cycle.year,
            Project.title,
            Project.kind,
            Project.state,
            STAGE.label("stage"),
            Project.in_use_on,
            Project.approved,
            _CONTRACTOR,
            _PURCHASE,
            case(
                (Project.on_paper, select_latest(PUBLIC_PARTY, "payment")),
                (Project.purchase != "", payee.scalar_subquery()),
            ).label("payee"),
            SPENT.label("spent"),
            _ENDS_ON,
            case(_DONE_ON_PAPER, else_=progress.correlate(Contract).scalar_subquery()).label("done"),
            overdue_count.correlate(Project).scalar_subquery().label("late"),
            case((photo_queries.select_after().is_not(None), photo_queries.select_before())).label("before"),
            select_photo().label("photo"),
            has_updates().label("has_updates"),
        )
        .select_from(SubjectRow)
        .join(Project, Project.id == SubjectRow.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(Contract, (Contract.project_id == Project.id) & Contract.ended_at.is_(None))
        .outerjoin(Contractor, Contractor.id == Contract.contractor_id)
        .where(SubjectRow.place_id == place_id, SubjectRow.kind == Project.KIND)
    )


def _select_imported_cards(place_id: int, columns: Sequence[str]) -> Select[*tuple[Any, ...]]:
    """Build the query for the same columns of imported projects; NULL where a ledger says nothing."""
    imported = ImportedProject
    imported_columns: dict[str, Any] = {
        "code": imported.code,
        "year": imported.year,
        "title": imported.title,
        "kind": imported.kind,
        "state": literal("imported"),
        "stage": case((imported.stage.in_(("finished", "terminated")), imported.stage), else_="running"),
        "approved": imported.budget,
        "contractor": imported.contractor,
    }
    query = select(*(imported_columns.get(name, null()).label(name) for name in columns))
    return query.where(imported.place_id == place_id, *_ONLY_IMPORTED)


def _get_sort_key(card: Any, sort: str) -> Any:
    return {"dearest": -card.approved, "cheapest": card.approved}.get(sort, -card.year)


@built_once
def _select_page(place_id: int, now: datetime, *, sort: str, limit: int) -> Select[*tuple[Any, ...]]:
    native_cards = select_cards(place_id, now)
    cards = union_all(
        native_cards, _select_imported_cards(place_id, native_cards.selected_columns.keys())
    ).cte("cards")
    return select(cards).order_by(_get_sort_key(cards.c, sort), cards.c.code).limit(limit)


def list_cards(
    place_id: int, wanted: ProjectFilter, now: datetime, after: str, limit: int
) -> Sequence[Row[*tuple[Any, ...]]]:
    """Return a page of cards that follows the project whose code (or id) is `after`."""
    query, values = _select_page(place_id, now, sort=wanted.sort, limit=limit)
    card = query.selected_columns
    stage = case((card.stage == "unfinished", "terminated"), else_=card.stage)
    for column, value in ((stage, wanted.stage), (card.kind, wanted.kind), (card.year, wanted.year)):
        if value:
            query = query.where(column == value)
    if wanted.cycle_id:
        query = query.where(or_(card.cycle_id == wanted.cycle_id, card.cycle_id.is_(None)))
    if wanted.words:
        query = query.where(match_words(wanted.words, card.title, card.code))
    if after:
        sort_key = _get_sort_key(card, wanted.sort)
        cursor = select(sort_key, card.code).where(
            (card.code == after) | (card.id == (parse_integer(after) or 0))
        )
        query = query.where(tuple_(sort_key, card.code) > cursor.correlate(None).scalar_subquery())
    return db.session.execute(query, values).all()


def list_years(place_id: int) -> list[int]:
    native_years = select(Cycle.year).join(SubjectRow, SubjectRow.cycle_id == Cycle.id)
    native_years = native_years.where(SubjectRow.place_id == place_id, SubjectRow.kind == Project.KIND)
    imported = select(ImportedProject.year).where(ImportedProject.place_id == place_id, *_ONLY_IMPORTED)
    return sorted(db.session.scalars(union(native_years, imported)), reverse=True)
