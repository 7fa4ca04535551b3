"""Advances on ended contracts: how much is owed back, and which contract an old reclaim entry refers to."""

from __future__ import annotations

from typing import Protocol

from micro_projects.disclosure.open_data.tables.history_records import Contract, Payment, Transaction
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.versions import Version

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
    version: Version

    @property
    def contract(self) -> Contract | None:
        """The latest contract."""


def owing(life: ContractHistory, told: Disclosure, back: int) -> Contract | None:
    """Return the contract that a reclaimed advance of `back` fen belongs to, for an old log entry that does not
    state it.

    Use the one named in the summary, else the ended one whose debt is closest, else the latest; None without a
    contract.
    """
    if life.version == Version.V0_1:
        return life.contract
    ended = [contract for contract in life.contracts if contract.ended is not None]
    mentioned = [
        contract for contract in ended if f"{REPLACED}（合同{contract.seen.facts['number']}）" in told.text
    ]
    # Break ties by how the summary says the contract ended.
    ended.sort(key=lambda contract: _was_replaced(contract) != (REPLACED in told.text))
    return min(
        mentioned or ended,
        key=lambda contract: abs(_compute_unearned_advance(life, contract) - back),
        default=life.contract,
    )


def owed_back(life: ContractHistory) -> int:
    """Return the unearned advances owed on ended contracts, in fen; 0 if the facts needed are redacted."""
    needed_kinds = ("project.milestone", "money.reclaim", "money.reverse")
    if not all(entry.facts for entry in life.seen if entry.kind in needed_kinds):
        return 0
    return sum(
        max(_compute_unearned_advance(life, contract), 0)
        for contract in life.contracts
        if contract.ended is not None
    )


def split_debts(history: ContractHistory) -> tuple[int, int]:
    """Return the unearned advances that are (still demanded, written off), in fen. Unsent ones are neither."""
    owed = written_off = 0
    for contract in history.contracts if owed_back(history) else ():
        remaining = max(_compute_unearned_advance(history, contract), 0) if contract.ended else 0
        decided = sum(
            entry.facts["fen"]
            for entry in history.seen
            if entry.kind == "project.debt_written_off" and entry.facts.get("contract") == contract.number
        )
        unsent = sum(
            payment.paid
            for payment in history.payments
            if payment.contract is contract
            and (payment.kind, payment.sending) == ("advance", "unsent")
            and not payment.reversed
        )
        written_off += min(decided, remaining)
        owed += max(remaining - decided - unsent, 0)
    return owed, written_off


def _was_replaced(contract: Contract) -> bool:
    return contract.ended is not None and contract.ended.kind == "money.replace"


def _compute_unearned_advance(history: ContractHistory, contract: Contract) -> int:
    """Return how much of a contract's advance the contractor holds beyond its verified work, in fen."""
    paid = sum(
        payment.paid
        for payment in history.payments
        if payment.contract is contract and payment.kind == "advance" and not payment.reversed
    )
    kinds = ("money.reclaim", "money.strike")
    repaid = (
        transaction
        for transaction in history.transactions
        if transaction.contract is contract and transaction.seen.kind in kinds
    )
    repaid_fen = sum(transaction.fen for transaction in repaid if "finding" not in transaction.seen.facts)
    done_percent = sum(milestone.plan["weight"] for milestone in contract.milestones if milestone.verified)
    earned: int = contract.seen.facts["advance"] * done_percent // 100
    return paid + repaid_fen - earned
