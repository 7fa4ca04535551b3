"""Calculations of what contractors have earned but not been paid (X3, X9).

Each contractor is notified of a deadline for claiming. After it the money stays claimable, but no longer delays
settlement, termination or the end of the cycle.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import Select, select

from micro_projects.community.places import queries as place_queries
from micro_projects.db.query_cache import built_once
from micro_projects.execution.imported.queries import find_paid_before
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.project import queries, rules
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.rules import ASKS
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


def owed(contract: Contract) -> Money:
    """Return what a contractor has earned by verified work and not been paid, including its share of the advance."""
    earned = rules.earned_advance(contract.advance, queries.progress(contract.id))
    advance = max(earned - queries.sum_closed_payments(contract.id, "advance"), ZERO)
    return (
        queries.verified_worth(contract.id) - queries.sum_closed_payments(contract.id, "milestone") + advance
    )


def earned(contract: Contract) -> Money:
    """Return the value of a contract that ended early: verified work plus the earned share of the advance."""
    share = rules.earned_advance(contract.advance, queries.progress(contract.id))
    return queries.verified_worth(contract.id) + share + find_paid_before(contract)


def penalty_taken(contract: Contract, now: datetime) -> settlement_queries.Penalty:
    """Return the late penalty as the final account would deduct it, capped at what is still unpaid."""
    late_penalty = settlement_queries.penalty(contract, now)
    return late_penalty._replace(stands=settlement_queries.within_unpaid(contract, late_penalty.stands))


def claim(project: Project, contract: Contract, now: datetime) -> Money:
    """Return what a contractor can still be paid under a contract: its unpaid verified work less any late penalty."""
    deduction = ZERO
    if contract.ended_at is None and project.state != "terminated":
        settlement = queries.settlement(project.id)
        deduction = settlement.penalty if settlement else penalty_taken(contract, now).stands
    if deduction and settlement_queries.is_ending(project.id):  # No penalty is charged on termination.
        deduction = ZERO
    return max(owed(contract) - deduction, ZERO)


def get_overdue_claims(project: Project, now: datetime) -> dict[int, Money]:
    """Return what contractors are owed but did not request by their deadline, by contract id."""
    deadlines = _get_task_deadlines(project)
    amounts = {}
    for contract in queries.contracts(project.id):
        until = _get_claim_deadline(project, contract, now)
        if (
            until <= now
            and deadlines.get(contract.id, now) <= now
            and (amount := claim(project, contract, now))
        ):
            amounts[contract.id] = amount
    return amounts


def list_claim_deadlines(project: Project, now: datetime) -> list[datetime]:
    """Return the deadlines for requesting payment of the project's contractors that are still owed money."""
    unpaid_contracts = [
        contract for contract in queries.contracts(project.id) if claim(project, contract, now)
    ]
    return [_get_claim_deadline(project, contract, now) for contract in unpaid_contracts] + [
        due
        for contract_id, due in _get_task_deadlines(project).items()
        if contract_id in {contract.id for contract in unpaid_contracts}
    ]


def kept_under_contract(project: Project, owed_: Money) -> Money:
    """Return how much of what is owed the project can reserve.

    The project can reserve at most its unpaid contract balance in the ledger.
    """
    return min(owed_, funds_queries.balance(project.id, "contracted"))


def _get_claim_deadline(project: Project, contract: Contract, now: datetime) -> datetime:
    """The deadline follows a replacement, termination or draft account; else it is a day from `now`."""
    if contract.ended_at is not None:
        return contract.ended_at + timedelta(days=get_ruleset(project).pay_days)
    termination = queries.termination(project.id)
    if (
        termination is not None
        and termination.carried
        and termination.carried_at
        and termination.contract_id is None
    ):
        return asked_until(project, termination.carried_at)
    draft = settlement_queries.draft(project.id)
    return draft.due_at if draft else now + timedelta(days=1)


def asked_until(project: Project, carried_at: datetime) -> datetime:
    """Return the deadline for claiming verified work after a termination motion was carried at `carried_at`."""
    return place_queries.due_after(carried_at, get_ruleset(project).vary_days)


def _get_task_deadlines(project: Project) -> dict[int, datetime]:
    deadlines: dict[int, datetime] = {}
    for task_kind, ref, contract, due in db.session.execute(*_select_task_deadlines(project.id)):
        contract_id = contract if task_kind == "request_again" else ref
        deadlines[contract_id] = max(due, deadlines.get(contract_id, due))
    return deadlines


@built_once
def _select_task_deadlines(project_id: int) -> Select[*tuple[Any, ...]]:
    contract_id = (
        select(PaymentRequest.contract_id).where(PaymentRequest.id == ProjectTask.ref_id).scalar_subquery()
    )
    return select(ProjectTask.what, ProjectTask.ref_id, contract_id, ProjectTask.due_at).where(
        ProjectTask.project_id == project_id,
        ProjectTask.what.in_(ASKS),
        ProjectTask.met_at.is_(None),
        ProjectTask.due_at.is_not(None),
    )


def is_over(project: Project) -> bool:
    """Return whether the project is settled or terminated, so that its unused money has been returned."""
    return project.state in AFTER_SETTLEMENT
