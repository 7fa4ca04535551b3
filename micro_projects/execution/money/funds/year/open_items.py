"""How much of the projects' money was sent, and what is still to be paid or recovered."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.facts.outcome_queries import Published, list_published
from micro_projects.execution.money.funds import figures
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.money.funds.queries import sum_overspent
from micro_projects.execution.on_screen.debts import queries as debt_queries
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.sending import refund_queries
from micro_projects.execution.on_screen.sending.rules import Outstanding
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


class ProjectPosition(NamedTuple):
    """A project's amounts, by key of `figures.LABELS`."""

    code: str
    title: str
    cycle_id: int
    amounts: dict[str, Money]

    @property
    def allocated(self) -> Money:
        """What the project holds or has spent."""
        return self.amounts["committed"] + self.amounts["retention"] + self.amounts["paid"]


class OpenItem(NamedTuple):
    """One of a project's `figures.OPEN` that is not zero."""

    code: str
    title: str
    figure: str
    amount: Money


def list_positions(cycle_ids: Sequence[int]) -> list[ProjectPosition]:
    """Return where the money of these batches' projects stands now."""
    in_batches = (SubjectRow.kind == Project.KIND) & SubjectRow.cycle_id.in_(cycle_ids)
    balance = select(func.sum(LedgerAccount.balance)).where(LedgerAccount.owner_id == Project.id)
    columns = [
        balance.where(LedgerAccount.kind == "paid").label("paid"),
        balance.where(LedgerAccount.kind == "retention").label("retention"),
        balance.where(LedgerAccount.kind.in_(("committed", "contracted"))).label("committed"),
        refund_queries.select_unsent_sum(Project.id).label("unsent_refunds"),
        execution_hookspecs.select_unrecovered_sum(Project.id).label("unrecovered"),
    ]
    query = (
        select(SubjectRow.code, Project.title, SubjectRow.cycle_id, Project.on_paper)
        .add_columns(*columns, *sending_queries.list_outstanding_columns())
        .join_from(SubjectRow, Project, Project.id == SubjectRow.id)
        .where(in_batches)
    )
    positions = {}
    rows = db.session.execute(query).all()
    any_on_paper = any(row.on_paper for row in rows)
    for row in rows:
        amounts = dict.fromkeys(figures.OPEN, ZERO)
        amounts |= {column.name: getattr(row, column.name) or ZERO for column in columns}
        amounts |= Outstanding(row.unsent, row.unrecorded).split(amounts["paid"])
        positions[row.code] = ProjectPosition(row.code, row.title, row.cycle_id, amounts)
    overspent = sum_overspent(select(SubjectRow.id).where(in_batches)) if any_on_paper else {}
    for project_id, amount in overspent.items():
        positions[db.session.get_one(SubjectRow, project_id).code].amounts["overspent"] = amount
    for debt in debt_queries.list_debts(in_batches) if positions else ():
        if position := positions.get(debt.code):
            position.amounts["owed"] += debt.owed
            position.amounts["written_off"] += debt.written_off
    return [positions[code] for code in sorted(positions)]


def sum_sending(positions: Sequence[ProjectPosition]) -> dict[str, Money]:
    """Return the money released and its parts."""
    return {
        name: Money.sum(position.amounts[name] for position in positions)
        for name in ("paid", *figures.SENDING)
    }


def sum_sending_at(cycle_ids: Sequence[int], paid: dict[str, Money], at: datetime) -> dict[str, Money]:
    """Return the same at an earlier time; `paid` is what each project had released by then, by code."""
    query = (
        select(SubjectRow.code, *sending_queries.list_outstanding_columns(at))
        .join_from(SubjectRow, Project, Project.id == SubjectRow.id)
        .where(SubjectRow.kind == Project.KIND, SubjectRow.cycle_id.in_(cycle_ids))
    )
    parts = [Outstanding(*rest).split(paid.get(code, ZERO)) for code, *rest in db.session.execute(query)]
    return {name: Money.sum(part[name] for part in parts) for name in ("paid", *figures.SENDING)}


def list_open_items(positions: Sequence[ProjectPosition]) -> list[OpenItem]:
    """Return the unsettled amounts, most pressing first."""
    return [
        OpenItem(position.code, position.title, name, position.amounts[name])
        for name in figures.OPEN
        for position in positions
        if position.amounts[name]
    ]


def list_missing_papers(cycle_ids: Sequence[int] | Select[int]) -> list[Published]:
    """Return the papers that these batches' projects need, and that never came."""
    projects = select(SubjectRow.id).where(
        SubjectRow.kind == Project.KIND, SubjectRow.cycle_id.in_(cycle_ids)
    )
    return [row for row in list_published(projects) if row.outcome.is_missing]


def sum_open_items(items: Iterable[OpenItem]) -> dict[str, Money]:
    """Return the total of each figure that occurs."""
    totals: dict[str, Money] = {}
    for item in items:
        totals[item.figure] = totals.get(item.figure, ZERO) + item.amount
    return totals
