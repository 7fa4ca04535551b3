"""The final account as the page shows it: computed from what was signed, verified and paid, never typed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.execution.contracts.models import Variation
from micro_projects.execution.payments.advance_actions import unearned
from micro_projects.execution.project import queries
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.rules import earned_advance
from micro_projects.execution.settlement import actions as settlement_actions
from micro_projects.execution.settlement import claims
from micro_projects.execution.settlement import queries as settlement_queries
from micro_projects.execution.settlement.models import SettlementDraft
from micro_projects.execution.settlement.queries import Penalty, Plan, Worked
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.errors import translate_refusal


@dataclass(frozen=True, slots=True)
class Replaced:
    """What became of the money of a contract whose firm another one followed."""

    firm: str
    number: str
    """Of the contract."""
    released: Money
    """Paid, with what was kept back."""
    unearned: Money
    """Of its advance: to be paid back, or paid back already."""
    owed: Money
    """Verified, and not asked for yet."""

    @property
    def earned(self) -> Money:
        """All that the firm gets."""
        return self.released - self.unearned + self.owed


@dataclass(frozen=True, slots=True)
class Account:
    """How a project's money stands, now or when it was settled."""

    variations: list[Variation]
    late: Penalty
    plan: Plan
    left: Money
    """What the contract and the project's own account still hold."""
    back: dict[str, Money]
    """Where the remainder went, by kind of account; before the account is closed, that of a reversed advance."""
    unearned: Money | None
    """Of a contract that ended before its end: the part of the advance that no verified work earned."""
    owed: Money
    """Of such a contract: what verified work earned and was not paid."""
    before: Sequence[Replaced] = ()
    """Firms that worked before this one."""
    not_owed: Money = ZERO
    """What this one was paid by mistake and gave back after the account was closed."""
    uncapped: Money = ZERO
    """What the penalty would be, had the firm that much still to get."""

    @property
    def earned(self) -> Money:
        """What the firm keeps of a contract that ended before its end."""
        return self.plan.released - (self.unearned or ZERO) + self.owed

    @property
    def varied(self) -> Money:
        """All variations in effect together."""
        return Money.sum(v.amount for v in self.variations)

    @property
    def all_back(self) -> Money:
        """The remainder, with what came back as not owed since."""
        return Money.sum(self.back.values())

    @property
    def due(self) -> Money:
        """What the contractor gets in all."""
        return self.plan.whole - self.late.stands - self.not_owed

    @property
    def unpaid(self) -> Money:
        """What of that is not paid yet."""
        return max(self.due - self.plan.released, ZERO)

    @property
    def remainder(self) -> Money:
        """What will be back when the account is closed, the penalty apart; what is owed to anybody does not."""
        owed = Money.sum(one.owed for one in self.before)
        return max(self.left - self.unpaid - self.late.stands - owed, ZERO) + self.all_back

    @property
    def all_due(self) -> Money:
        """What all firms get together."""
        return (self.due if self.unearned is None else self.earned) + Money.sum(o.earned for o in self.before)

    @property
    def all_paid(self) -> Money:
        """What all firms were paid and keep, the retention with it."""
        own = self.plan.released - (self.unearned or ZERO)
        return own + Money.sum(one.released - one.unearned for one in self.before)

    @property
    def all_unpaid(self) -> Money:
        """What is left of that."""
        return max(self.all_due - self.all_paid, ZERO)


def account_of(whole: ProjectPage, now: datetime) -> Account | None:
    """Of a project under contract; a settled one stands as it was settled: six statements."""
    contract = whole.contract
    if contract is None:
        return None
    varied = [v for v in queries.variations(whole.project.id) if v.state == "effective"]
    varied = [v for v in varied if v.contract_id == contract.id]
    late, plan = settlement_queries.penalty(contract, now), settlement_queries.plan(contract.id)
    left = whole.balances["contracted"] + whole.balances["committed"]
    worked = settlement_queries.worked_before(contract)
    back = settlement_queries.given_back(whole.project.id) if whole.settlement or worked else {}
    early = contract.ended_at is not None or whole.project.state == "terminated"
    since = whole.settlement and Money.sum(back.values()) > whole.settlement.remainder
    gone = settlement_queries.came_back(whole.project.id) if since or (early and worked) else {}
    before = [_replaced(one, gone.get(one.contract.id, ZERO)) for one in worked]
    if not early:
        done = whole.settlement
        most = done.penalty if done else settlement_queries.within_unpaid(contract, late.stands)
        taken, not_owed = late._replace(stands=min(late.stands, most)), gone.get(contract.id, ZERO)
        return Account(varied, taken, plan, left, back, None, ZERO, before, not_owed, late.stands)
    return Account(varied, late, plan, left, back, unearned(contract), claims.owed(contract), before)


def _replaced(one: Worked, not_owed: Money) -> Replaced:
    share = earned_advance(one.contract.advance, one.done)
    owed = one.worth - one.paid + max(share - one.advanced, ZERO)
    return Replaced(
        one.firm,
        one.contract.number,
        released=one.advanced + one.paid,
        unearned=max(one.advanced - share, ZERO),
        owed=claims.owed(one.contract) if not_owed else owed,
    )


def standing(
    project: Project, account: Account | None, draft: SettlementDraft | None, now: datetime
) -> list[tuple[str, bool]]:
    """What must hold to settle, in words, and whether it does."""
    if account is None or draft is None:
        return []
    return [
        (_(one.good) if one.met else translate_refusal(one.refusal, dict(one.facts))[0], one.met)
        for one in settlement_actions.conditions(project, account.late.stands, draft, now)
    ]
