"""What contractors owe, have repaid and have had written off."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from typing import Any

from sqlalchemy import ColumnElement, Select, exists, func, select, type_coerce

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts.models import Repayment, WriteOff
from micro_projects.execution.on_screen.debts.rules import Debt
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest, Reversal
from micro_projects.execution.on_screen.payments.queries import unearned_fen
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


def select_repaid(contract_id: Any) -> Select[Money]:
    """Select the total of a contract's repayments that were not reversed; `contract_id` may be a column."""
    return (
        select(func.coalesce(func.sum(Repayment.amount), 0))
        .join_from(Repayment, Posting)
        .where(Repayment.contract_id == contract_id, is_not_reversed())
        .correlate_except(Repayment, Posting)
    )


def sum_repaid(contract_id: int) -> Money:
    return db.session.scalars(select_repaid(contract_id)).one()


@cache
def _select_debts() -> Select[*tuple[Any, ...]]:
    advances = (PaymentRequest.contract_id == Contract.id, PaymentRequest.kind == "advance")
    unsent = select(func.coalesce(func.sum(PaymentRequest.amount), 0)).where(
        *advances, PaymentRequest.state == "released", sending_queries.select_state() == "unsent"
    )
    written_off = select(func.coalesce(func.sum(WriteOff.amount), 0)).where(
        WriteOff.contract_id == Contract.id, WriteOff.confirmed.is_(True)
    )
    proposer = select(WriteOff.proposed_by).where(
        WriteOff.contract_id == Contract.id, WriteOff.decided_at.is_(None)
    )
    reversing = exists().where(
        *advances, Reversal.request_id == PaymentRequest.id, Reversal.decided_at.is_(None)
    )
    replaced = (AdvanceOwed.contract_id == Contract.id) & AdvanceOwed.returned_at.is_(None)
    terminated = (
        (Termination.project_id == Contract.project_id)
        & Contract.ended_at.is_(None)
        & (Termination.reclaim > ZERO)
        & Termination.reclaimed_at.is_(None)
    )
    due_at = func.coalesce(AdvanceOwed.due_at, Termination.reclaim_due_at)
    return (
        select(Contract.id, Contract.number, Contract.ended_at.is_not(None))
        .add_columns(Project.id, SubjectRow.code, Project.title, SubjectRow.place_id, SubjectRow.cycle_id)
        .add_columns(Contractor.id, Contractor.name, Contractor.credit_code, Contractor.person_id, due_at)
        .add_columns(
            type_coerce(unearned_fen(), Contract.amount.type),
            *(total.scalar_subquery() for total in (select_repaid(Contract.id), written_off, unsent)),
            reversing | freeze_queries.in_force(SubjectRow.id, SubjectRow.cycle_id),
            proposer.scalar_subquery(),
        )
        .add_columns(Cycle.pack_json, Award.by_id, Contract.by_id)
        .join_from(Contract, Project, Project.id == Contract.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(Award, Award.id == Contract.award_id)
        .outerjoin(AdvanceOwed, replaced)
        .outerjoin(Termination, terminated)
        .where(due_at.is_not(None))
    )


def _build_debt(row: Sequence[Any]) -> Debt:
    *columns, rules_json, awarded_by, signed_by = row
    debt = Debt(*columns)
    if not Ruleset.thawed(rules_json.encode()).streamlined:
        return debt
    return replace(debt, deciding_role="district", barred_ids=(awarded_by, signed_by))


def list_debts(*conditions: ColumnElement[bool]) -> list[Debt]:
    """Return the debts that meet conditions on `Contract`, `Contractor` or the project's `SubjectRow`, in one query."""
    rows = db.session.execute(_select_debts().where(*conditions))
    return sorted((_build_debt(row) for row in rows), key=lambda debt: debt.contract_id)


def list_area_debts(place_ids: Sequence[int]) -> list[Debt]:
    return [_build_debt(row) for row in db.session.execute(*_select_area_debts(place_ids))]


@built_once
def _select_area_debts(place_ids: Sequence[int]) -> Select[*tuple[Any, ...]]:
    return _select_debts().where(SubjectRow.kind == "project", SubjectRow.place_id.in_(place_ids))


def list_project_debts(project_id: int) -> list[Debt]:
    return list_debts(Contract.project_id == project_id)


def find_debt(contract_id: int) -> Debt | None:
    return next(iter(list_debts(Contract.id == contract_id)), None)


def find_pending_write_off(contract_id: int) -> WriteOff | None:
    return db.session.scalar(
        select(WriteOff).where(WriteOff.contract_id == contract_id, WriteOff.decided_at.is_(None))
    )


def sum_unsent_payments(debt: Debt) -> Money:
    """Return what the debtor has claimed under other contracts and not yet been sent."""
    is_unsent = (PaymentRequest.state == "released") & (sending_queries.select_state() == "unsent")
    query = select(func.coalesce(func.sum(PaymentRequest.amount), 0)).where(
        PaymentRequest.invoice_issuer == debt.credit_code,
        PaymentRequest.contract_id != debt.contract_id,
        PaymentRequest.state.in_(("requested", "verified")) | is_unsent,
    )
    return db.session.scalars(query).one()
