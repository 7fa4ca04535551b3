"""Figures for the final account page, computed from contracts, verified work and payments."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.payments.advance_actions import unearned
from micro_projects.execution.on_screen.settlement import actions, claims
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement.models import SettlementDraft
from micro_projects.execution.on_screen.settlement.queries import (
    EarlierContractWork,
    PaymentPlanTotals,
    Penalty,
)
from micro_projects.execution.project import queries
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.rules import earned_advance
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.errors import translate_refusal


@dataclass(frozen=True, slots=True)
class ReplacedContractAccount:
    """The financial outcome of a replaced contractor's contract."""

    firm: str
    number: str
    """The contract number."""
    released: Money
    """Payments released, including the retention withheld."""
    unearned: Money
    """The unearned part of the advance, whether or not it has been repaid."""
    owed: Money
    """Verified work not yet paid."""

    @property
    def earned(self) -> Money:
        """Payments released, less the unearned advance, plus unpaid verified work."""
        return self.released - self.unearned + self.owed


@dataclass(frozen=True, slots=True)
class Account:
    """A project's financial position, currently or as settled."""

    variations: list[Variation]
    late: Penalty
    plan: PaymentPlanTotals
    left: Money
    """The balance of the project's `contracted` and `committed` accounts."""
    back: dict[str, Money]
    """Money returned, by destination account kind; before settlement, only that of a reversed advance."""
    unearned: Money | None
    """The unearned part of the advance if the contract ended early, otherwise None."""
    owed: Money
    """Unpaid verified work, if the contract ended early."""
    before: Sequence[ReplacedContractAccount] = ()
    """The contractors that were replaced before this one."""
    not_owed: Money = ZERO
    """Mistaken payments that this contractor returned after settlement."""
    uncapped: Money = ZERO
    """The penalty before it is capped at the unpaid amount."""

    @property
    def earned(self) -> Money:
        """What the contractor is entitled to under a contract that ended early."""
        return self.plan.released - (self.unearned or ZERO) + self.owed

    @property
    def varied(self) -> Money:
        return Money.sum(variation.amount for variation in self.variations)

    @property
    def all_back(self) -> Money:
        """The total that the project has returned to its funding sources so far."""
        return Money.sum(self.back.values())

    @property
    def due(self) -> Money:
        """The total due to the contractor, after the penalty."""
        return self.plan.whole - self.late.stands - self.not_owed

    @property
    def unpaid(self) -> Money:
        return max(self.due - self.plan.released, ZERO)

    @property
    def remainder(self) -> Money:
        """What returns to the funding sources, excluding the penalty and anything owed to contractors."""
        owed = Money.sum(earlier.owed for earlier in self.before)
        return max(self.left - self.unpaid - self.late.stands - owed, ZERO) + self.all_back

    @property
    def all_due(self) -> Money:
        """The total due to the current and earlier contractors."""
        return (self.due if self.unearned is None else self.earned) + Money.sum(
            earlier.earned for earlier in self.before
        )

    @property
    def all_paid(self) -> Money:
        """The total paid to all contractors, including retention and excluding unearned advances."""
        current_paid = self.plan.released - (self.unearned or ZERO)
        return current_paid + Money.sum(earlier.released - earlier.unearned for earlier in self.before)

    @property
    def all_unpaid(self) -> Money:
        return max(self.all_due - self.all_paid, ZERO)


def account_of(whole: ProjectPage, now: datetime) -> Account | None:
    """Return a project's financial position for the account page, or None if it never had a contract."""
    contract = whole.contract
    if contract is None:
        return None
    variations = [
        variation for variation in queries.variations(whole.project.id) if variation.state == "effective"
    ]
    variations = [variation for variation in variations if variation.contract_id == contract.id]
    late_penalty = settlement_queries.penalty(contract, now)
    plan = settlement_queries.plan(contract.id)
    remaining = whole.balances["contracted"] + whole.balances["committed"]
    earlier_work = settlement_queries.worked_before(contract)
    returned = (
        settlement_queries.sum_returned_funds(whole.project.id) if whole.settlement or earlier_work else {}
    )
    ended_early = contract.ended_at is not None or whole.project.state == "terminated"
    has_later_returns = whole.settlement and Money.sum(returned.values()) > whole.settlement.remainder
    reversed_amounts = (
        settlement_queries.sum_reversed_payments(whole.project.id)
        if has_later_returns or (ended_early and earlier_work)
        else {}
    )
    earlier_accounts = [
        _summarize_replaced_contract(earlier, reversed_amounts.get(earlier.contract.id, ZERO))
        for earlier in earlier_work
    ]
    if not ended_early:
        settlement = whole.settlement
        max_penalty = (
            settlement.penalty
            if settlement
            else settlement_queries.within_unpaid(contract, late_penalty.stands)
        )
        deducted = late_penalty._replace(stands=min(late_penalty.stands, max_penalty))
        not_owed = reversed_amounts.get(contract.id, ZERO)
        return Account(
            variations,
            deducted,
            plan,
            remaining,
            returned,
            None,
            ZERO,
            earlier_accounts,
            not_owed,
            late_penalty.stands,
        )
    return Account(
        variations,
        late_penalty,
        plan,
        remaining,
        returned,
        unearned(contract),
        claims.owed(contract),
        earlier_accounts,
    )


def _summarize_replaced_contract(work: EarlierContractWork, not_owed: Money) -> ReplacedContractAccount:
    share = earned_advance(work.contract.advance, work.done)
    owed = work.worth - work.paid + max(share - work.advanced, ZERO)
    return ReplacedContractAccount(
        work.firm,
        work.contract.number,
        released=work.advanced + work.paid,
        unearned=max(work.advanced - share, ZERO),
        owed=claims.owed(work.contract) if not_owed else owed,
    )


def describe_conditions(
    project: Project, account: Account | None, draft: SettlementDraft | None, now: datetime
) -> list[tuple[str, bool]]:
    """Return (translated text, whether met) for each settlement condition; empty without a draft account."""
    if account is None or draft is None:
        return []
    return [
        (
            _(condition.good)
            if condition.met
            else translate_refusal(condition.refusal, dict(condition.facts))[0],
            condition.met,
        )
        for condition in actions.conditions(project, account.late.stands, draft, now)
    ]
