"""What a paper is judged against: the project's other facts, its batch's rules and what went on around it."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date, timedelta
from functools import cached_property
from typing import NamedTuple

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.project.rules import add_months, needs_council_approval
from micro_projects.execution.project.size_rules import PETTY
from micro_projects.kernel.money import ZERO, Money

SMALL_FEE = Money.yuan(500)
"""Somebody who is paid up to this in all, such as a helper's fee, need not issue an invoice."""
ROUNDING = Money.yuan(1)
"""A smaller gap between receipts and payments is rounding."""


class Period(NamedTuple):
    """The day on which something began, and the first day on which it no longer applied."""

    since: date
    until: date = date.max


@dataclass(frozen=True, slots=True)
class Contents:
    """What is known of a paper beyond its fact."""

    signers: int = 0
    has_only_outsiders: bool = False
    has_supervisor: bool = False
    found: frozenset[str] = frozenset()
    """The outcomes that come from other records, such as the supplier's suspension."""
    absent: frozenset[str] = frozenset()
    """The rules for which staff said that no explaining paper exists."""


@dataclass(slots=True)
class Setting:
    """The rules of a project's batch, and what went on around its papers."""

    ruleset: Ruleset
    approved: Money
    approved_on: date
    quotations: int = 1
    is_small: bool = False
    """Whether staff may buy or run it themselves, without comparison, notice or contract."""
    is_urgent: bool = False
    """Whether its payments wait for the notices, instead of its contract."""
    is_imported: bool = False
    is_terminated: bool = False
    overspent: Money = ZERO
    votes: list[date] = field(default_factory=list)
    """The days on which the council agreed to a change."""
    periods: dict[str, list[Period]] = field(default_factory=dict)
    """By `award_notice`, `objection`, `hold` and `defect`."""

    @property
    def needs_acceptance(self) -> bool:
        """Whether a record of delivery is too little to settle on."""
        return self.approved > PETTY

    def count_quotations(self, price: Money) -> int:
        """Return how many quotations a purchase needs. A minor one beside the main contract needs no rivals."""
        is_main = price.fen >= self.ruleset.quotations_from or price * 2 > self.approved
        return self.quotations if is_main else 1

    def compute_advance(self, balance: Balance | None) -> Money:
        """Return how much may be paid before anything is delivered."""
        price = balance.agreed if balance and balance.contract else self.approved
        return self.ruleset.share(self.ruleset.advance, price)

    def is_during(self, what: str, day: date) -> bool:
        # A paper has no hour, so one of the day on which a hold began gets the benefit of the doubt.
        return any(since < day < until for since, until in self.periods.get(what, ()))


def find_notice_end(facts: Sequence[ProjectFact], setting: Setting, day: date) -> date | None:
    """Return the first day after an award notice that had begun by `day`.

    Any on the board will do, since each supplier may have its own. Here, a later one replaces the earlier.
    """
    here = sorted(period for period in setting.periods.get("award_notice", ()) if period.since <= day)
    on_board = (fact.until for fact in facts if fact.kind == "award_notice" and fact.day <= day)
    ends = [*(period.until for period in here[-1:]), *(last + timedelta(1) for last in on_board if last)]
    return min(ends, default=None)


def find_retention_end(standing: Standing, balance: Balance) -> date | None:
    """Return the first day on which a contract's retention may be released; None if it names no period."""
    if not (balance.contract and (months := balance.contract.months_held)):
        return None
    start = standing.find_warranty_start(balance)
    return add_months(start, months) if start else date.max


def find_last_retention_end(standing: Standing) -> date | None:
    """Return the first day on which all retention that is held may be released; None if no paper gives it."""
    ends = [
        find_retention_end(standing, balance) or date.max
        for balance in standing.contracts
        if balance.retained
    ]
    last = max(ends, default=date.max)
    return None if last == date.max else last


def _spread_back(excess: Money, payments: Sequence[ProjectFact]) -> dict[int | None, Money]:
    """Return each payment's part of an excess, by paper id. The latest caused it."""
    parts = {}
    for payment in reversed(payments):
        if excess > ZERO:
            parts[payment.paper_id] = min(excess, payment.gross)
        excess -= payment.gross
    return parts


@dataclass
class Case:
    """A project whose facts are being judged in order. Sums that depend on all of them are found once."""

    facts: Sequence[ProjectFact]
    setting: Setting
    final: Standing
    """After all the facts."""
    so_far: Standing = field(default_factory=Standing)
    """Up to and including the fact being judged."""

    def list_facts(self, kind: str) -> list[ProjectFact]:
        return self._by_kind.get(kind, [])

    @cached_property
    def _by_kind(self) -> dict[str, list[ProjectFact]]:
        by_kind = defaultdict(list)
        for fact in self.facts:
            by_kind[fact.kind].append(fact)
        return by_kind

    @cached_property
    def above_contract(self) -> dict[int | None, Money]:
        """By paper id, what a payment put above its contract."""
        return {
            paper_id: part
            for balance in self.final.contracts
            for paper_id, part in _spread_back(balance.spent - balance.payable, balance.payments).items()
        }

    @cached_property
    def above_account(self) -> dict[int | None, Money]:
        """By paper id, what later payments put above the final account. What they do not explain is the account's."""
        if not (account := self.final.account):
            return {}
        later = [
            fact for row in self.final.balances.values() for fact in row.payments if fact.day > account.day
        ]
        excess = self.final.spent - account.amount
        parts = _spread_back(excess, sorted(later, key=lambda fact: fact.day))
        return parts | {account.paper_id: max(excess - Money.sum(parts.values()), ZERO)}

    @cached_property
    def uninvoiced(self) -> dict[int | None, Money]:
        """By paper id, the part of a payment that no invoice or receipt of its balance covers."""
        parts: dict[int | None, Money] = {}
        for balance in self.final.balances.values():
            is_fee = not (balance.contract or balance.is_claimant or balance.invoiced)
            if balance.deal is None or (is_fee and balance.spent <= SMALL_FEE):
                continue
            lacking = {payment.paper_id: payment.gross for payment in balance.payments if payment.paper_id}
            spare = balance.refunded
            for fact, line in balance.iter_receipts():
                own = min(line.charged, lacking.get(fact.paper_id or 0, ZERO))
                if fact.paper_id and own:
                    lacking[fact.paper_id] -= own
                spare += line.charged - own
            if balance.is_in_force and not (self.final.done_on or self.final.account):
                spare += self.setting.compute_advance(balance)  # it is invoiced with the work
            for paper_id, amount in lacking.items():
                if amount - spare >= ROUNDING:
                    parts[paper_id] = amount - spare
                spare = max(spare - amount, ZERO)
        return parts

    @cached_property
    def unvoted(self) -> set[int | None]:
        """The papers that changed enough to need a vote, and had none of their own by their day.

        Paying above a contract changes it too, so leaving out the change spares no vote.
        """
        base = Money.sum(balance.signed for balance in self.final.contracts) or self.setting.approved
        votes, earlier, unvoted = sorted(self.setting.votes), list[Money](), set()
        share = self.setting.ruleset.variation
        for fact in self.facts:
            amount = (
                fact.amount if fact.kind == "change" else self.above_contract.get(fact.paper_id or 0, ZERO)
            )
            if not (amount or fact.changes_scope):
                continue
            if needs_council_approval(earlier, amount, base, share, fact.changes_scope):
                if votes and votes[0] <= fact.day:
                    votes.pop(0)
                else:
                    unvoted.add(fact.paper_id)
            earlier.append(amount)
        return unvoted
