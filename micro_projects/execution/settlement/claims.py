"""What firms earned and were not paid; and what of it stays open by itself, so that nobody's silence stops anything.

Each firm is told by letter until when to ask. After that its money is still there for it, whenever it asks, but
neither the final account nor an end of the project or of the year waits for it any more (X3, X9).
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import Select, select

from micro_projects.community.places import queries as places
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.project import queries, rules
from micro_projects.execution.project.actions import pack_of
from micro_projects.execution.project.models import Project, Wait
from micro_projects.execution.project.waiting import ASKS
from micro_projects.execution.settlement import queries as settlement_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


def owed(contract: Contract) -> Money:
    """What a firm earned by verified work and was not paid: its milestones, and their share of the advance."""
    earned = rules.earned_advance(contract.advance, queries.progress(contract.id))
    advance = max(earned - queries.done_with(contract.id, "advance"), ZERO)
    return queries.verified_worth(contract.id) - queries.done_with(contract.id, "milestone") + advance


def earned(contract: Contract) -> Money:
    """What a contract that ended before its end came to: its verified work, with that share of the advance."""
    share = rules.earned_advance(contract.advance, queries.progress(contract.id))
    return queries.verified_worth(contract.id) + share


def penalty_taken(contract: Contract, now: datetime) -> settlement_queries.Penalty:
    """The penalty as a final account would take it."""
    late = settlement_queries.penalty(contract, now)
    return late._replace(stands=settlement_queries.within_unpaid(contract, late.stands))


def claim(project: Project, contract: Contract, now: datetime) -> Money:
    """The same less what the contract in force lost by delay: what the firm still gets when it asks."""
    lost = ZERO
    if contract.ended_at is None and project.state != "terminated":
        settled = queries.settlement(project.id)
        lost = settled.penalty if settled else penalty_taken(contract, now).stands
    if lost and settlement_queries.is_ending(project.id):  # no penalty is taken from what is terminated
        lost = ZERO
    return max(owed(contract) - lost, ZERO)


def staying_open(project: Project, now: datetime) -> dict[int, Money]:
    """By contract, what nobody asked for although the firm's time to do so is over."""
    limits = _limits(project)
    found = {}
    for contract in queries.contracts(project.id):
        until = _until(project, contract, now)
        if until <= now and limits.get(contract.id, now) <= now and (sum_ := claim(project, contract, now)):
            found[contract.id] = sum_
    return found


def times_to_ask(project: Project, now: datetime) -> list[datetime]:
    """Until when firms that have something left to ask for are waited for."""
    owed_ = [one for one in queries.contracts(project.id) if claim(project, one, now)]
    return [_until(project, one, now) for one in owed_] + [
        due for contract_id, due in _limits(project).items() if contract_id in {one.id for one in owed_}
    ]


def kept_under_contract(project: Project, owed_: Money) -> Money:
    """What stays under contract for firms that are owed so much: all of it, as far as it is there."""
    return min(owed_, ledger.balance(project.id, "contracted"))


def _until(project: Project, contract: Contract, now: datetime) -> datetime:
    """Until when a firm was told to ask: replaced, at the end of the project, or with the draft of its account."""
    if contract.ended_at is not None:
        return contract.ended_at + timedelta(days=pack_of(project).pay_days)
    ending = queries.termination(project.id)
    if ending is not None and ending.carried and ending.carried_at and ending.contract_id is None:
        return asked_until(project, ending.carried_at)
    draft = settlement_queries.draft(project.id)
    return draft.due_at if draft else now + timedelta(days=1)


def asked_until(project: Project, carried_at: datetime) -> datetime:
    """Until when the firm of a project that is to end asks for its verified work."""
    return places.due_after(carried_at, pack_of(project).vary_days)


def _limits(project: Project) -> dict[int, datetime]:
    """By contract, until when something that came back may be asked for again."""
    found: dict[int, datetime] = {}
    for what, ref, contract, due in db.session.execute(*_select_limits(project.id)):
        which = contract if what == "request_again" else ref
        found[which] = max(due, found.get(which, due))
    return found


@built_once
def _select_limits(project_id: int) -> Select[*tuple[Any, ...]]:
    of = select(PaymentRequest.contract_id).where(PaymentRequest.id == Wait.ref_id).scalar_subquery()
    return select(Wait.what, Wait.ref_id, of, Wait.due_at).where(
        Wait.project_id == project_id, Wait.what.in_(ASKS), Wait.met_at.is_(None), Wait.due_at.is_not(None)
    )


def is_over(project: Project) -> bool:
    """Whether the project's own money was given back already: what is left is owed to somebody."""
    return project.state in AFTER_SETTLEMENT
