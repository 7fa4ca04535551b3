"""Advances on ended contracts: how much is owed back, and which contract an old reclaim entry refers to."""

from __future__ import annotations

from typing import Protocol

from micro_projects.disclosure.open_data.tables.disclosed import Disclosure
from micro_projects.disclosure.open_data.tables.life_parts import Contract, Payment, Transaction

REPLACED = "换下的承接单位"  # zh only
"""The term for a replaced contractor in `money.reclaim` summaries.

Except in the oldest, a contract number follows.
"""


class ContractHistory(Protocol):
    """The part of a `ProjectHistory` that determines its advances."""

    contracts: list[Contract]
    payments: list[Payment]
    transactions: list[Transaction]
    seen: list[Disclosure]
    earlier: bool
    firms_mixed: bool

    @property
    def contract(self) -> Contract | None:
        """The latest contract."""


def owing(life: ContractHistory, told: Disclosure, back: int) -> Contract | None:
    """Return the contract that a reclaimed advance of `back` fen belongs to, for an old log entry that does not
    state it.

    Use the one named in the summary, else the ended one whose debt is closest, else the latest; None without a
    contract.
    """
    ended = [one for one in life.contracts if one.ended is not None and not life.earlier]
    named = [one for one in ended if f"{REPLACED}（合同{one.seen.facts['number']}）" in told.text]
    if not life.firms_mixed:  # break ties by how the summary says the contract ended
        ended.sort(key=lambda one: _was_replaced(one) != (REPLACED in told.text))
    return min(named or ended, key=lambda one: abs(_unearned(life, one) - back), default=life.contract)


def owed_back(life: ContractHistory) -> int:
    """Return the unearned advances owed on ended contracts, in fen; 0 if the facts needed are redacted."""
    telling = ("project.milestone", "money.reclaim", "money.reverse")
    if not all(one.facts for one in life.seen if one.kind in telling):
        return 0
    return sum(max(_unearned(life, one), 0) for one in life.contracts if one.ended is not None)


def _was_replaced(contract: Contract) -> bool:
    """Return whether a contract ended because its contractor was replaced."""
    return contract.ended is not None and contract.ended.kind == "money.replace"


def _unearned(life: ContractHistory, contract: Contract) -> int:
    """Return how much of a contract's advance the contractor holds beyond its verified work, in fen."""
    paid = sum(
        p.paid for p in life.payments if p.contract is contract and p.kind == "advance" and not p.reversed
    )
    kinds = ("money.reclaim", "money.strike")
    repaid = (t for t in life.transactions if t.contract is contract and t.seen.kind in kinds)
    back = sum(t.fen for t in repaid if "finding" not in t.seen.facts)
    done = sum(m.plan["weight"] for m in contract.milestones if m.verified)
    earned: int = contract.seen.facts["advance"] * done // 100
    return paid + back - earned
