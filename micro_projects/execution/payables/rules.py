"""What a project owes: its balances, less what is already being claimed."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date
from typing import Literal, NamedTuple

from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.case import ROUNDING, find_retention_end
from micro_projects.execution.facts.deal_rules import find_candidates
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.project.rules import add_months
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

type _Part = Literal["price", "retention"]
STEPS = {
    "drafted": N_("已填好申请，尚未交上去"),
    "handed_in": N_("已交上去，等待付款"),
    "returned": N_("被退了回来"),
    "paid": N_("已付款，凭证尚未确认"),
    "requested": N_("待核对"),
    "verified": N_("待财务拨付"),
    "unsent": N_("已拨付，尚未付出"),
}
"""Where a claim is. The last three are steps on screen."""
FOLLOWED = ("drafted", "handed_in", "returned")
"""The steps that staff mark by hand."""
"""By the kind of paper that pays it."""
_USUAL_WARRANTY = 12
"""Months after which retention is brought up if its contract names no warranty, so that it is never forgotten."""


class Claim(NamedTuple):
    """A request for payment. Its fact bears the day since which its payee has waited, as far as it shows."""

    fact: ProjectFact
    step: str
    step_on: date | None = None
    typed_on: date | None = None
    remark: str = ""


class Payable(NamedTuple):
    """One sum that somebody is to receive."""

    kind: str
    """The kind of paper that would pay it."""
    party: str
    """Empty if only the final account shows the sum."""
    amount: Money
    since: date
    """When it fell due, or will."""
    deal: int | None = None
    claim: Claim | None = None
    is_estimated: bool = False
    """Whether no paper gives that day."""

    def is_due(self, today: date) -> bool:
        return self.since <= today and not (self.claim and self.claim.step == "paid")


def list_payables(
    standing: Standing, today: date, claims: Sequence[Claim] = (), *, is_terminated: bool = False
) -> list[Payable]:
    """Return the claims, then what is earned and not claimed, and the retention. Work still to be done is left out."""
    claimed: dict[tuple[_Part, int | None], Money] = defaultdict(lambda: ZERO)
    payables = []
    for claim in claims:
        fact, balance = claim.fact, _find_balance(claim.fact, standing)
        if claim.step in FOLLOWED and _is_met(fact, balance, standing):
            continue
        if claim.step != "unsent":  # the balances count that as paid already
            part: _Part = "retention" if fact.kind == "release" else "price"
            claimed[part, balance.deal if balance else None] += fact.amount
        earned_on = _find_earned_day(balance, standing) if balance and fact.kind == "payment" else None
        payables.append(
            Payable(
                fact.kind, fact.party, fact.amount, min(fact.day, earned_on or date.max), fact.deal, claim
            )
        )
    unsplit = [row for row in standing.in_force if standing.account and row.settled is None]
    for balance in standing.balances.values():
        is_payable = balance not in unsplit and (standing.account or not is_terminated)
        earned = _sum_earned(balance, standing) - claimed["price", balance.deal] if is_payable else ZERO
        payables += _list_unclaimed(
            balance, standing, today, max(earned, ZERO), claimed["retention", balance.deal]
        )
    if standing.account:
        named = Money.sum(row.owed for row in standing.balances.values() if row not in unsplit)
        asked = Money.sum(claimed["price", deal] for deal in {None, *(row.deal for row in unsplit)})
        party = "、".join(row.party for row in unsplit)  # zh only
        payables.append(Payable("payment", party, standing.owed - named - asked, standing.account.day))
    return [payable for payable in payables if payable.claim or payable.amount >= ROUNDING]


def _find_balance(claim: ProjectFact, standing: Standing) -> Balance | None:
    if claim.deal is not None:
        return standing.balances.get(claim.deal)
    candidates, is_sure = find_candidates(claim, standing)
    return candidates[0] if is_sure else None


def _is_met(claim: ProjectFact, balance: Balance | None, standing: Standing) -> bool:
    """Return whether a draft was left behind when its payment was entered as a new paper."""
    if balance is None:
        return False
    if claim.kind == "release":
        return not balance.retained
    is_final = balance.contract is not None or standing.account is not None
    return (
        is_final and not balance.owed and any(payment.amount == claim.amount for payment in balance.payments)
    )


def _find_earned_day(balance: Balance, standing: Standing) -> date | None:
    """Return when a contract's work was accepted or, failing that, settled."""
    accepted_on = standing.find_warranty_start(balance) if balance.contract and standing.accepted_on else None
    return accepted_on or (standing.account.day if standing.account else None)


def _sum_earned(balance: Balance, standing: Standing) -> Money:
    if balance.deal is None:
        return ZERO
    if _find_earned_day(balance, standing):
        return balance.owed
    return min(balance.owed, balance.invoiced - balance.spent)


def _list_unclaimed(
    balance: Balance, standing: Standing, today: date, earned: Money, retention_claimed: Money
) -> Iterator[Payable]:
    earned_on = _find_earned_day(balance, standing)
    ends_on = find_retention_end(standing, balance)
    to_withhold = min(balance.to_withhold, earned) if earned_on and today < (ends_on or date.max) else ZERO
    party = balance.party
    if earned > to_withhold:
        billed_on = max((line.day or fact.day for fact, line in balance.iter_receipts()), default=today)
        since = earned_on if earned_on and (balance.contract or not balance.invoiced) else billed_on
        kind = "reimbursement" if balance.is_claimant else "payment"
        yield Payable(kind, party, earned - to_withhold, min(since, today), balance.deal)
    if retention := balance.retained + to_withhold - retention_claimed:
        is_estimated = ends_on in (None, date.max)
        if ends_on is None or is_estimated:
            ends_on = add_months(earned_on or max(standing.days.values()), _USUAL_WARRANTY)
        yield Payable("release", party, retention, ends_on, balance.deal, is_estimated=is_estimated)
