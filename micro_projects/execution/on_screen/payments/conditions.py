"""Evaluation of payment conditions, shared by the payment page and the commands that enforce them (X7, X11)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NoReturn

from flask_babel import gettext as _

from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.invoices import queries as invoice_queries
from micro_projects.execution.money.invoices.rules import check_buyer
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments import rules as payment_rules
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.payments.rules import Condition
from micro_projects.execution.on_screen.settlement import claims
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project import parties, queries
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refusal, Refused
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import build_message, format_message


def to_request(
    project: Project,
    contract: Contract,
    kind: str,
    milestone: Milestone | None,
    amount: Money,
    now: datetime,
    mending: RepairOrder | None = None,
) -> list[Condition]:
    """Return the conditions, met or not, for making a new payment request."""
    if mending is not None:
        left = warranty_queries.repair_statuses(project.id, now)[mending.id].to_ask
        return [payment_rules.within_plan(amount, left), _check_retention_cover(contract.id, amount)]
    if kind == "retention":
        return _check_retention_release(
            project, amount, warranty_queries.retention_requestable(contract, now), now
        )
    funds_condition = payment_rules.money_there(amount, _get_available_funds(project, contract, now))
    penalty_conditions = _check_penalty_cover(
        project, contract, amount, now, settlement_queries.plan(contract.id).left
    )
    if milestone is None:
        return [
            payment_rules.within_plan(amount, advance_left(contract)),
            funds_condition,
            *penalty_conditions,
        ]
    return [
        *penalty_conditions,
        payment_rules.work_verified(milestone.title, milestone.state),
        payment_rules.within_plan(amount, payable(milestone) - pending_reduction(milestone)),
        funds_condition,
    ]


def to_release(
    project: Project,
    request: PaymentRequest,
    by: Actor | None,
    now: datetime,
    buyer: invoice_queries.Buyer | None = None,
) -> list[Condition]:
    """Return the conditions, met or not, for releasing a payment.

    `by` is the would-be releaser, who must not have handled it. Pass `buyer` if already parsed.
    """
    handler_ids = (request.requested_by, request.verified_by)
    conditions = [payment_rules.checked(request.state)]
    if request.milestone_id is not None:
        milestone = db.session.get_one(Milestone, request.milestone_id)
        conditions.append(payment_rules.work_verified(milestone.title, milestone.state))
    if request.kind == "retention":
        contract = db.session.get_one(Contract, request.contract_id)
        left = warranty_queries.retention_requestable(contract, now, request.id)
        conditions += _check_retention_release(project, request.amount, left, now)
    elif request.kind == "mending":
        conditions.append(_check_retention_cover(request.contract_id, request.amount))
    else:
        contract = db.session.get_one(Contract, request.contract_id)
        left = _get_available_funds(project, contract, now)
        conditions.append(payment_rules.money_there(request.amount, left))
        plan = settlement_queries.plan(contract.id)
        conditions += _check_penalty_cover(project, contract, request.amount, now, plan.whole - plan.released)
        conditions += check_advance(request)
    conditions += _check_buyers(project, request, buyer)
    assert project.cycle_id is not None
    freeze_documents = [
        freeze.document for freeze in freeze_queries.list_in_force(project.id, project.cycle_id)
    ]
    conditions += [
        payment_rules.not_frozen(freeze_documents),
        *payment_rules.not_held(parties.holds(project)),
    ]
    return [*conditions, payment_rules.different_person(by.person_id if by else None, handler_ids)]


def check_advance(request: PaymentRequest) -> list[Condition]:
    """Return an unmet condition for an advance that was claimed before an early end left it unearned."""
    if request.kind != "advance":
        return []
    contract = db.session.get_one(Contract, request.contract_id)
    limit = payment_queries.load_advance_limit(contract)
    if limit == contract.advance:
        return []
    claimed = queries.requested(contract.id, "advance")
    return payment_rules.unmet([payment_rules.check_advance_earned(claimed, limit)])


def _check_buyers(
    project: Project, request: PaymentRequest, buyer: invoice_queries.Buyer | None
) -> list[Condition]:
    """Return the condition that the invoice is made out to the paying body; none if no buyer is known."""
    name = (buyer or invoice_queries.read_buyer(invoice_queries.of_request(request))).name
    return [check_buyer(name, invoice_queries.find_paying_bodies(project.path))] if name else []


def compute_request_limit(project: Project, contract: Contract, now: datetime) -> Money:
    """Return the most that a request for an advance or a milestone may be today, after any late penalty."""
    if claims.is_over(project):
        return min(_get_available_funds(project, contract, now), unrequested_amount(project, contract, now))
    return settlement_queries.plan(contract.id).left - settlement_queries.kept_for_penalty(
        project, contract, now
    )


def _get_available_funds(project: Project, contract: Contract, now: datetime) -> Money:
    """Return the money available to pay under a contract; after the project ends, at most this contract's claim."""
    contracted = funds_queries.balance(project.id, "contracted")
    return min(contracted, claims.claim(project, contract, now)) if claims.is_over(project) else contracted


def _check_penalty_cover(
    project: Project, contract: Contract, amount: Money, now: datetime, left: Money
) -> list[Condition]:
    """Return the payment condition that, after paying `amount` of the `left` still payable under the contract,
    enough remains to cover a possible late penalty.

    The list is empty if there can be no penalty.
    """
    held_back = settlement_queries.kept_for_penalty(project, contract, now)
    return (
        [payment_rules.room_for_penalty(amount, max(left - held_back, ZERO), min(held_back, left))]
        if held_back and left
        else []
    )


def _check_retention_cover(contract_id: int, amount: Money) -> Condition:
    return payment_rules.retention_kept(amount, payment_queries.retention_balance(contract_id))


def _check_retention_release(project: Project, amount: Money, left: Money, now: datetime) -> list[Condition]:
    """Return the conditions for releasing retention: enough left, warranty over, no open defects or findings."""
    defect_titles = [open_defect.defect.title for open_defect in warranty_queries.defects(project, 0)]
    return [
        payment_rules.retention_kept(amount, left),
        payment_rules.retention_over(project.retention_until, now.astimezone(ZONE).date()),
        *(payment_rules.still_open(title) for title in defect_titles),
        payment_rules.no_defect(len(parties.open_findings(project))),
    ]


def advance_left(contract: Contract) -> Money:
    """Return how much of the advance may still be requested; after an early end, only the earned part."""
    limit = payment_queries.load_advance_limit(contract)
    return max(limit - queries.requested(contract.id, "advance"), ZERO)


def is_contract_over(project: Project, contract: Contract) -> bool:
    """Return whether the contract is over: its contractor was replaced, or the project is settled or terminated."""
    return contract.ended_at is not None or claims.is_over(project)


def unrequested_amount(project: Project, contract: Contract, now: datetime) -> Money:
    """Return the part of what a contractor is still owed under a contract for which no payment request is pending."""
    plan = settlement_queries.plan(contract.id)
    return max(claims.claim(project, contract, now) - (plan.asked - plan.released), ZERO)


def payable_now(project: Project, milestone: Milestone, now: datetime) -> Money:
    """Return what may be requested today for a verified milestone, holding back any possible late penalty."""
    contract = db.session.get_one(Contract, milestone.contract_id)
    held_back = settlement_queries.kept_for_penalty(project, contract, now)
    return min(
        payable(milestone) - pending_reduction(milestone),
        settlement_queries.plan(contract.id).left - held_back,
    )


def payable(milestone: Milestone) -> Money:
    """Return a milestone's amount plus effective variations, less what has already been requested."""
    varied = Money.sum(
        variation.amount
        for variation in queries.effective_variations(milestone.contract_id)
        if variation.milestone_id == milestone.id
    )
    return milestone.amount + varied - queries.requested(milestone.contract_id, "milestone", milestone.id)


def pending_reduction(milestone: Milestone) -> Money:
    """Return how much the open variation would cut from a milestone; that part cannot be requested yet."""
    return taken_by(queries.open_variation(milestone.project_id), milestone)


def taken_by(variation: Variation | None, milestone: Milestone) -> Money:
    """Return how much `variation` would cut from `milestone`; zero if it is None or concerns another one."""
    return max(-variation.amount, ZERO) if variation and variation.milestone_id == milestone.id else ZERO


def format_condition(condition: Condition) -> str:
    return format_message(
        _(condition.said), build_message(condition.said, **condition.facts).kept(), language()
    )


class LazyConditionText:
    """A list of conditions that is translated only when converted to a string."""

    def __init__(self, conditions: Sequence[Condition]) -> None:
        self.conditions = tuple(conditions)

    def __str__(self) -> str:
        return "".join(format_condition(condition) for condition in self.conditions)


def refuse(refusal: Refusal, conditions: Sequence[Condition]) -> None:
    unmet = payment_rules.unmet(conditions)
    if unmet:
        _raise_unmet(refusal, unmet)


def _raise_unmet(refusal: Refusal, unmet: Sequence[Condition]) -> NoReturn:
    raise Refused(refusal, conditions=LazyConditionText(unmet))
