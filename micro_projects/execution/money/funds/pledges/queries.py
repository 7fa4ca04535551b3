"""Queries for pledges and their receipts and refunds."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Row, ScalarSelect, Select, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.db.types import to_money
from micro_projects.execution.money.funds.income_reversals.filter_queries import unstruck
from micro_projects.execution.money.funds.models import COUNTED_AT, Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.money.funds.pledges.rules import NO_PLEDGE, NO_PROJECT, SETTLED, SIGNED
from micro_projects.execution.money.funds.queries import balance, sum_overspent, total
from micro_projects.execution.money.funds.rules import bank_reference
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.machine import FOLLOWS_PAPERS
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refusal, require_found

STANDS = unstruck(PledgeMove.act, PledgeMove.id)
"""A SQL condition that a `PledgeMove` has not been reversed."""


class PledgeTotals(NamedTuple):
    pledge: Pledge
    arrived: Money
    back: Money

    @property
    def balance(self) -> Money:
        return self.arrived - self.back


def of_project(project_id: int) -> Sequence[PledgeTotals]:
    rows = [
        (row[0], to_money(row[1]), to_money(row[2]))
        for row in db.session.execute(*_select_of_project(project_id))
    ]
    return [PledgeTotals(pledge, received, total_moved - received) for pledge, received, total_moved in rows]


@built_once
def _select_of_project(project_id: int) -> Select[Pledge, Money, Money]:
    arrived = func.sum(PledgeMove.amount).filter(PledgeMove.act == "contribute")
    return (
        select(Pledge, arrived, func.sum(PledgeMove.amount))
        .outerjoin(PledgeMove, (PledgeMove.pledge_id == Pledge.id) & STANDS)
        .where(Pledge.project_id == project_id)
        .group_by(Pledge.id)
        .order_by(Pledge.number)
    )


def contributed(project_id: Any) -> ScalarSelect[Any]:
    arrived = select(func.sum(PledgeMove.amount)).join(Pledge, Pledge.id == PledgeMove.pledge_id)
    arrived = arrived.where(Pledge.project_id == project_id, PledgeMove.act == "contribute", STANDS)
    return arrived.scalar_subquery()


def sum_available(project_id: int, approved: Money) -> Money:
    """Return all that a project may spend: its approval, supplements and gifts."""
    gifts = db.session.scalar(select(contributed(project_id))) or ZERO
    return approved + total(project_id, "supplement") + gifts


def find_obstacle(project_id: int) -> Refusal | None:
    """Return why a project takes no more contributions. Papers come late, so theirs count until the final account."""
    row = project_queries.by_id(project_id)
    holds_money = balance(project_id, "committed") > ZERO
    if not row.on_paper:  # a repaid advance can refill that account after the next contract is signed
        return None if holds_money and project_queries.contract(project_id) is None else SIGNED
    is_running = row.state in FOLLOWS_PAPERS and row.state != "settled"
    return None if is_running or holds_money or sum_overspent([project_id]) else SETTLED


def _is_running() -> ColumnElement[bool]:
    """Match the projects that take contributions as a rule. `find_obstacle` also admits those with debts."""
    before_account = [inline_literal(state) for state in FOLLOWS_PAPERS if state != "settled"]
    before_contract = [inline_literal(state) for state in ("funded", "procuring")]
    return (Project.on_paper & Project.state.in_(before_account)) | Project.state.in_(before_contract)


def list_running_projects(cycle_ids: Collection[int]) -> Sequence[tuple[str, str]]:
    """Return the code and title of each project of these batches to which a contribution can be offered."""
    query = select(SubjectRow.code, Project.title).join_from(Project, SubjectRow, SubjectRow.id == Project.id)
    query = query.where(SubjectRow.cycle_id.in_(cycle_ids), _is_running())
    return db.session.execute(query.order_by(SubjectRow.code)).all()


class Contribution(NamedTuple):
    """Money that arrived for a project."""

    donor: str
    amount: Money
    happened_at: datetime
    booked_at: datetime
    code: str
    title: str


def list_contributions(cycle_ids: Collection[int] | Select[int]) -> list[Contribution]:
    """Return the unreversed contributions to the projects of these batches as they happened."""
    query = (
        select(Pledge.name_told, Posting.amount, COUNTED_AT, Posting.at, SubjectRow.code, Project.title)
        .join_from(Posting, PledgeMove, PledgeMove.id == Posting.voucher_id)
        .join(Pledge, Pledge.id == PledgeMove.pledge_id)
        .join(Project, Project.id == Pledge.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(Posting.cycle_id.in_(cycle_ids), Posting.act == "contribute", STANDS)
    )
    return [Contribution(*row) for row in db.session.execute(query.order_by(COUNTED_AT))]


def list_reported(place_ids: Sequence[int]) -> Sequence[Row[*tuple[Any, ...]]]:
    """Return the pledges whose money is said to have arrived, and which finance can still record."""
    return db.session.execute(*_select_reported(place_ids)).all()


@built_once
def _select_reported(place_ids: Sequence[int]) -> Select[*tuple[Any, ...]]:
    return (
        select(Pledge.number, Pledge.amount, Project.title)
        .add_columns(SubjectRow.code, SubjectRow.place_id, SubjectRow.cycle_id)
        .join_from(Pledge, Project, Project.id == Pledge.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(SubjectRow.place_id.in_(place_ids), _is_running())
        .where(Pledge.reported_on.is_not(None), Pledge.ended_at.is_(None))
        .where(~exists().where(PledgeMove.pledge_id == Pledge.id))
    )


def list_arrivals(project_id: int) -> Sequence[tuple[int, Posting]]:
    """Return the unreversed postings of a project's contributions, each with its pledge's id."""
    query = (
        select(PledgeMove.pledge_id, Posting)
        .join_from(Posting, PledgeMove, PledgeMove.id == Posting.voucher_id)
        .where(Posting.subject_id == project_id, Posting.act == "contribute", STANDS)
    )
    return db.session.execute(query.order_by(Posting.id)).all()


def by_number(project_id: int, number: int) -> PledgeTotals:
    return require_found(
        next((totals for totals in of_project(project_id) if totals.pledge.number == number), None), NO_PLEDGE
    )


def has_arrived(pledge_id: int, amount: Money, reference: str) -> bool:
    query = select(PledgeMove.reference).where(PledgeMove.pledge_id == pledge_id, STANDS)
    same = query.where(PledgeMove.act == "contribute", PledgeMove.amount == amount)
    return bank_reference(reference) in map(bank_reference, db.session.scalars(same).all())


def project(code: str) -> SubjectRow:
    query = select(SubjectRow).where(SubjectRow.kind == "project", SubjectRow.code == code)
    return require_found(db.session.scalar(query), NO_PROJECT)


def next_number(project_id: int) -> int:
    return (
        db.session.scalar(select(func.max(Pledge.number)).where(Pledge.project_id == project_id)) or 0
    ) + 1
