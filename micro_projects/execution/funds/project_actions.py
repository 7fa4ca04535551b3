"""The ledger's acts for one project, in the order of its life (X1–X11). `projects` permits and calls them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.journal.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.execution.funds import queries, rules
from micro_projects.execution.funds.actions import Move, post
from micro_projects.execution.funds.pledges import actions as pledge_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.i18n.messages import Sentence, build_message

LATE = N_("%(year)d年度已经结束，项目%(code)s后来退回的%(amount)s交还财政。")
OVER = N_("项目%(code)s超出投票预算的%(amount)s，按冻结的规则由应急预备金支付。")

Facts = Mapping[str, Any] | None


def commit(
    by: Actor, project: SubjectRow, cost: Money, words: Sentence, now: datetime, *, urgent: bool = False
) -> None:
    """X1: an approved cost is kept for its project, out of the round's budget (or the pool, without a round).

    What could not wait for a round is paid out of the urgent reserve.

    Where the round froze an overshoot allowance, what its budget lacks comes from the urgent reserve.
    """
    assert project.cycle_id is not None
    if urgent:
        post(by, "commit", project, [("urgent_reserve", "committed", cost)], words, now)
        return
    reserved = queries.balance(project.cycle_id, "reserved")
    over = rules.beyond(cost, reserved, queries.allowance_left(project.cycle_id))
    if over:
        words_over = build_message(OVER, code=project.code, amount=over)
        post(by, "overshoot", project, [("urgent_reserve", "reserved", over)], words_over, now)
    source = "reserved" if reserved or over else "pool"
    post(by, "commit", project, [(source, "committed", cost)], words, now)


def contract(
    by: Actor, project: SubjectRow, amount: Money, words: Sentence, facts: Facts, now: datetime
) -> None:
    """X4: the contract's amount is bound; what the project does not need returns to its sources."""
    committed = queries.balance(project.id, "committed")
    require(
        amount <= committed,
        rules.NOT_ENOUGH,
        account=rules.ACCOUNTS["committed"],
        balance=committed,
        amount=amount,
    )
    moves, more = pledge_actions.back(project, "contract", [("committed", committed - amount)], now)
    moves.insert(0, Move("committed", "contracted", amount))
    post(by, "contract", project, moves, words, now, facts={**(facts or {}), **more})


def vary(by: Actor, project: SubjectRow, delta: Money, words: Sentence, facts: Facts, now: datetime) -> None:
    """X6: a supplement from the variation reserve, or what a reduction sets free back to the sources."""
    if delta > ZERO:
        moves = [Move("variation_reserve", "contracted", delta)]
        post(by, "supplement", project, moves, words, now, facts=facts)
    else:
        _give_back(by, "reduce", project, [("contracted", -delta)], words, facts, now)


def add(by: Actor, project: SubjectRow, amount: Money, words: Sentence, facts: Facts, now: datetime) -> None:
    """X3, X6: more money for a project before its contract, from the variation reserve."""
    post(by, "supplement", project, [("variation_reserve", "committed", amount)], words, now, facts=facts)


def replace(by: Actor, project: SubjectRow, owed: Money, words: Sentence, now: datetime) -> None:
    """A contractor is replaced: what it is `owed` stays under contract, the rest with the project for the next."""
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
    """X7: `amount` leaves the contract: `withheld` to the retention account, the rest to the contractor."""
    moves = [("contracted", "paid", amount - withheld), ("contracted", "retention", withheld)]
    post(by, "pay", project, moves, words, now, facts=facts, voucher_id=voucher_id)


def settle(
    by: Actor, project: SubjectRow, words: Sentence, facts: Facts, now: datetime, owed: Money = ZERO
) -> Money:
    """X9: whatever the project does not owe any more returns to its sources; how much that was.

    What is `owed` to firms that did not ask for it stays under contract.
    """
    return _give_back(by, "settle", project, _rest(project, owed), words, facts, now)


def terminate(
    by: Actor, project: SubjectRow, words: Sentence, facts: Facts, now: datetime, owed: Money = ZERO
) -> Money:
    """The remainder of a terminated project returns to its sources; how much that was."""
    return _give_back(by, "terminate", project, _rest(project, owed), words, facts, now)


def _rest(project: SubjectRow, owed: Money) -> list[tuple[str, Money]]:
    balances = queries.balances(project.id)
    left = balances | {"contracted": balances.get("contracted", ZERO) - owed}
    return [(kind, left[kind]) for kind in ("contracted", "committed") if kind in left]


def penalize(
    by: Actor, project: SubjectRow, amount: Money, words: Sentence, facts: Facts, now: datetime
) -> None:
    """A penalty for delay is kept from what the contract still owes."""
    post(by, "penalty", project, [("contracted", "pool", amount)], words, now, facts=facts)


def reclaim(
    by: Actor, project: SubjectRow, amount: Money, words: Sentence, now: datetime, facts: Facts = None
) -> None:
    """An unearned advance came back."""
    _give_back(by, "reclaim", project, [("paid", amount)], words, facts, now)


def _give_back(
    by: Actor,
    act: str,
    project: SubjectRow,
    amounts: Sequence[tuple[str, Money]],
    words: Sentence,
    facts: Facts,
    now: datetime,
) -> Money:
    """To the public pool and to everybody else who paid, in proportion to what each has in the project."""
    moves, more = pledge_actions.back(project, act, amounts, now)
    post(by, act, project, moves, words, now, facts={**(facts or {}), **more})
    _hand_on(by, project, Money.sum(move.amount for move in moves if move.receives == "pool"), now)
    return Money.sum(amount for _, amount in amounts)


def _hand_on(by: Actor, project: SubjectRow, amount: Money, now: datetime) -> None:
    """What comes back once the cycle is over does not stay in its pool: nobody could use it there."""
    cycle = db.session.get_one(Cycle, project.cycle_id)
    if cycle.state == "ended":
        words = build_message(LATE, year=cycle.year, code=project.code, amount=amount)
        post(by, "return", cycle.subject, [("pool", "returned", amount)], words, now)


def release_retention(
    by: Actor,
    project: SubjectRow,
    amount: Money,
    voucher_id: int,
    words: Sentence,
    facts: Facts,
    now: datetime,
) -> None:
    """X11: the retention goes to the contractor."""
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
    """X7: a payment came back: it is taken back whole, by new postings of the same voucher, to where it came from.

    `kept`: it was paid out of the retention.
    """
    source = "retention" if kept else "contracted"
    moves = [("paid", source, amount - withheld), ("retention", source, withheld)]
    post(by, "reverse", project, moves, words, now, facts=facts, voucher_id=voucher_id)


def give_back(by: Actor, project: SubjectRow, amount: Money, words: Sentence, now: datetime) -> None:
    """What came back once its contract was over and is not owed to anybody goes on to where it came from."""
    _give_back(by, "settle", project, [("contracted", amount)], words, None, now)
