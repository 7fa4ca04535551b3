"""Ledger transactions for a project, in life-cycle order (X1-X11). Callers check permissions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds import queries, rules
from micro_projects.execution.money.funds.actions import LATE, Move, post
from micro_projects.execution.money.funds.income_reversals.filter_queries import pending_reversal_number
from micro_projects.execution.money.funds.income_reversals.rules import OPEN
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.money.funds.year.queries import is_closed
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.i18n.messages import Sentence, build_message

OVER = N_("项目%(code)s超出投票预算的%(amount)s，按冻结的规则由应急预备金支付。")

Facts = Mapping[str, Any] | None


def commit(
    by: Actor, project: SubjectRow, cost: Money, words: Sentence, now: datetime, *, urgent: bool = False
) -> None:
    """Commit an approved cost to a project from the round's budget, or from the pool without a round (X1).

    Urgent projects draw on the urgent reserve, as does a shortfall within the round's overshoot allowance.
    """
    assert project.cycle_id is not None
    if urgent:
        post(by, "commit", project, [("urgent_reserve", "committed", cost)], words, now)
        return
    reserved = queries.balance(project.cycle_id, "reserved")
    overshoot = rules.allowed_shortfall(cost, reserved, queries.allowance_left(project.cycle_id))
    if overshoot:
        overshoot_message = build_message(OVER, code=project.code, amount=overshoot)
        post(by, "overshoot", project, [("urgent_reserve", "reserved", overshoot)], overshoot_message, now)
    source = "reserved" if reserved or overshoot else "pool"
    post(by, "commit", project, [(source, "committed", cost)], words, now)


def contract(
    by: Actor, project: SubjectRow, amount: Money, words: Sentence, facts: Facts, now: datetime
) -> None:
    """Move the contract amount from `committed` to `contracted` and return the rest to its sources (X4)."""
    doubted_number = pending_reversal_number(project, "reclaim")  # that money may never have arrived
    require(doubted_number is None, OPEN, number=doubted_number)
    committed = queries.balance(project.id, "committed")
    require(
        amount <= committed,
        rules.NOT_ENOUGH,
        account=rules.ACCOUNTS["committed"],
        balance=committed,
        amount=amount,
    )
    moves, refund_facts = pledge_actions.split_refund(
        project, "contract", [("committed", committed - amount)], now
    )
    moves.insert(0, Move("committed", "contracted", amount))
    post(by, "contract", project, moves, words, now, facts={**(facts or {}), **refund_facts})


def sum_contract_savings(project: SubjectRow) -> Money:
    """Return the public money that a project gave back because its contract was entered below its budget."""
    query = (
        select(Posting.act, LedgerAccount.kind, Posting.amount)
        .join(LedgerAccount, LedgerAccount.id == Posting.debit_id)
        .where(Posting.subject_id == project.id, Posting.act.in_(("contract", "correct")))
    )
    postings = db.session.execute(query).all()
    taken_back = Money.sum(
        amount for act, kind, amount in postings if (act, kind) == ("correct", "contracted")
    )
    savings = Money.sum(amount for _act, kind, amount in postings if kind == "pool") - taken_back
    return min(savings, queries.sum_given_back(project.id))  # a reversed repayment may have used them


def correct_contract(
    by: Actor, project: SubjectRow, old: Money, new: Money, message: Sentence, now: datetime
) -> None:
    """Post the difference of a corrected contract amount, which comes from or goes where the contract's savings did."""
    moves = [Move("pool", "contracted", new - old)]
    facts = dict[str, Any]()
    if new < old:
        moves, facts = pledge_actions.split_refund(project, "reduce", [("contracted", old - new)], now)
    post(by, "correct", project, moves, message, now, facts={"amount": new.fen, **facts})
    _set_aside_if_closed(
        by, project, Money.sum(move.amount for move in moves if move.receives == "pool"), now
    )


def vary(by: Actor, project: SubjectRow, delta: Money, words: Sentence, facts: Facts, now: datetime) -> None:
    """Post a variation (X6): an increase comes from the variation reserve, a reduction returns to its sources."""
    if delta > ZERO:
        moves = [Move("variation_reserve", "contracted", delta)]
        post(by, "supplement", project, moves, words, now, facts=facts)
    else:
        _refund_to_sources(by, "reduce", project, [("contracted", -delta)], words, facts, now)


def add(
    by: Actor,
    project: SubjectRow,
    amount: Money,
    words: Sentence,
    facts: Facts,
    now: datetime,
    from_pool: Money = ZERO,
) -> None:
    """Add money to a project without a contract (X3, X6): `from_pool`, and the rest from the variation reserve."""
    moves = [("pool", "committed", from_pool), ("variation_reserve", "committed", amount - from_pool)]
    post(by, "supplement", project, moves, words, now, facts=facts)


def replace(by: Actor, project: SubjectRow, owed: Money, words: Sentence, now: datetime) -> None:
    """Move a replaced contract's balance back to `committed`, except what is still `owed` to its contractor."""
    rest = queries.balance(project.id, "contracted") - owed
    post(by, "replace", project, [("contracted", "committed", rest)], words, now)


def pay(
    by: Actor,
    project: SubjectRow,
    amount: Money,
    withheld: Money,
    voucher_id: int,
    words: Sentence,
    facts: Facts,
    now: datetime,
) -> None:
    """Post a payment under the contract (X7): `withheld` goes to retention and the rest to the contractor."""
    moves = [("contracted", "paid", amount - withheld), ("contracted", "retention", withheld)]
    post(by, "pay", project, moves, words, now, facts=facts, voucher_id=voucher_id)


def settle(
    by: Actor, project: SubjectRow, words: Sentence, facts: Facts, now: datetime, owed: Money = ZERO
) -> Money:
    """Give unused money back (X9) and return the total; what is `owed` stays in `contracted`."""
    return _refund_to_sources(by, "settle", project, _get_unused_balances(project, owed), words, facts, now)


def terminate(
    by: Actor, project: SubjectRow, words: Sentence, facts: Facts, now: datetime, owed: Money = ZERO
) -> Money:
    """Return a terminated project's unused money, less what is `owed`, to its sources and return the total."""
    return _refund_to_sources(
        by, "terminate", project, _get_unused_balances(project, owed), words, facts, now
    )


def _get_unused_balances(project: SubjectRow, owed: Money) -> list[tuple[str, Money]]:
    """Return the balances of the project's contracted and committed accounts, holding `owed` back from the first."""
    balances = queries.balances(project.id)
    remaining = balances | {"contracted": balances.get("contracted", ZERO) - owed}
    return [(kind, remaining[kind]) for kind in ("contracted", "committed") if kind in remaining]


def penalize(
    by: Actor, project: SubjectRow, amount: Money, words: Sentence, facts: Facts, now: datetime
) -> None:
    """Move a late-completion penalty from the contract's balance to the pool."""
    post(by, "penalty", project, [("contracted", "pool", amount)], words, now, facts=facts)


def reclaim(
    by: Actor,
    project: SubjectRow,
    amount: Money,
    words: Sentence,
    now: datetime,
    facts: Facts = None,
    *,
    to_project: bool = False,
) -> None:
    """Post a repaid advance or money recovered on a finding, returning it to the project or to its sources."""
    if to_project:
        post(by, "reclaim", project, [("paid", "committed", amount)], words, now, facts=facts)
    else:
        _refund_to_sources(by, "reclaim", project, [("paid", amount)], words, facts, now)


def _refund_to_sources(
    by: Actor,
    act: str,
    project: SubjectRow,
    amounts: Sequence[tuple[str, Money]],
    message: Sentence,
    facts: Facts,
    now: datetime,
) -> Money:
    """Post a proportional refund to the pool and the contributors, and return the total."""
    moves, refund_facts = pledge_actions.split_refund(project, act, amounts, now)
    post(by, act, project, moves, message, now, facts={**(facts or {}), **refund_facts})
    _set_aside_if_closed(
        by, project, Money.sum(move.amount for move in moves if move.receives == "pool"), now
    )
    return Money.sum(amount for _, amount in amounts)


def _set_aside_if_closed(by: Actor, project: SubjectRow, amount: Money, now: datetime) -> None:
    """Set refunded money aside as unspent if the year is closed, since its pool can no longer be used."""
    cycle = db.session.get_one(Cycle, project.cycle_id)
    if cycle.state == "ended" and is_closed(cycle.id):
        message = build_message(LATE, year=cycle.year, code=project.code, amount=amount)
        post(by, "unspent", cycle.subject, [("pool", "unspent", amount)], message, now)


def release_retention(
    by: Actor,
    project: SubjectRow,
    amount: Money,
    voucher_id: int,
    words: Sentence,
    facts: Facts,
    now: datetime,
) -> None:
    """Post the payment of retention money to the contractor (X11)."""
    moves = [("retention", "paid", amount)]
    post(by, "release_retention", project, moves, words, now, facts=facts, voucher_id=voucher_id)


def reverse(
    by: Actor,
    project: SubjectRow,
    amount: Money,
    withheld: Money,
    voucher_id: int,
    words: Sentence,
    facts: Facts,
    now: datetime,
    *,
    kept: bool,
) -> None:
    """Reverse in full under the same voucher (X7); `kept` means it was paid from the retention."""
    source = "retention" if kept else "contracted"
    moves = [("paid", source, amount - withheld), ("retention", source, withheld)]
    post(by, "reverse", project, moves, words, now, facts=facts, voucher_id=voucher_id)


def give_back(by: Actor, project: SubjectRow, amount: Money, words: Sentence, now: datetime) -> None:
    """Return to the project's sources money that came back after the contract ended and is no longer owed."""
    _refund_to_sources(by, "settle", project, [("contracted", amount)], words, facts=None, now=now)


def free_for_successor(
    by: Actor, project: SubjectRow, amount: Money, contract_position: int, words: Sentence, now: datetime
) -> None:
    """Return a replaced contract's reversed advance to the running project."""
    post(
        by,
        "replace",
        project,
        [("contracted", "committed", amount)],
        words,
        now,
        facts={"contract": contract_position},
    )
