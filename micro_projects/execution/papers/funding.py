"""Where the money of a project on paper comes from, and on which day. The order of entry never matters."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date
from typing import NamedTuple

from micro_projects.execution.facts import rules
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.money.funds.rules import split, take
from micro_projects.kernel.money import ZERO, Money


class Need(NamedTuple):
    """What a project lacks at the end of a day; negative if it has ended with money left."""

    day: date
    amount: Money


class Step(NamedTuple):
    """A posting that is still to be written."""

    act: str
    gives: str
    receives: str
    amount: Money
    day: date
    voucher_id: int | None = None


def list_needs(
    facts: Collection[ProjectFact],
    held: Sequence[tuple[date, Money]],
    approved_on: date,
    terminated_on: date | None,
) -> list[Need]:
    """Compare a project's cost with `held`, the dated changes of the money that no paper gave or took."""
    days = {fact.day for fact in facts if fact.paper_id} | {day for day, _ in held}
    days |= {max((fact.day for fact in facts), default=date.min), terminated_on or date.min}
    needs = []
    for day in sorted({max(day, approved_on) for day in days}):
        standing = rules.add_up(facts, day)
        is_terminated = terminated_on is not None and terminated_on <= day
        has_ended = standing.final is not None or is_terminated
        cost = standing.spent if is_terminated and standing.final is None else standing.cost
        lacking = cost - Money.sum(amount for since, amount in held if since <= day)
        needs.append(Need(day, lacking if has_ended else max(lacking, ZERO)))
    return needs


def _list_remainders(needs: Sequence[Need]) -> Iterator[tuple[date, Money]]:
    """Yield the total that is returned by each day: only what no later fact needs."""
    for index, need in enumerate(needs):
        yield need.day, max(ZERO, -max(later.amount for later in needs[index:]))


def plan_refunds(needs: Sequence[Need], shares: Sequence[Money]) -> list[dict[date, Money]]:
    """Return each source's part of the remainder by day, in proportion to its share."""
    plans: list[dict[date, Money]] = [{} for _ in shares]
    returned = ZERO
    for day, remainder in _list_remainders(needs):
        parts = split(remainder - returned, shares)
        for plan, part in zip(plans, parts, strict=True):
            plan[day] = part
        shares = [share - part for share, part in zip(shares, parts, strict=True)]
        returned = remainder
    return plans


def plan_funding(
    needs: Sequence[Need], limits: Mapping[str, Money], may_return: Money | None
) -> dict[tuple[str, date], Money]:
    """Return what each account gives, or takes back, on each day. What exceeds `limits` comes from `grant`."""
    plan: dict[tuple[str, date], Money] = {}
    before: dict[str, Money] = {}
    for need, (_, remainder) in zip(needs, _list_remainders(needs), strict=True):
        lacking = max(need.amount, ZERO)
        given = take(lacking, {**limits, "grant": lacking})
        given["pool"] -= remainder if may_return is None else min(remainder, may_return)
        plan |= {(kind, need.day): amount - before.get(kind, ZERO) for kind, amount in given.items()}
        before = given
    return plan


def order_steps(steps: Sequence[Step], balances: Mapping[str, Money], today: date) -> list[Step]:
    """Return the steps so that none overdraws an account in `balances`.

    Spent money cannot be mirrored and posted again in any order, so `redate` lends it until the last step.
    """
    left, waiting = dict(balances), list(steps)
    ordered, repayments = list[Step](), list[Step]()
    while waiting:
        step = next((step for step in waiting if left.get(step.gives, step.amount) >= step.amount), None)
        if step is None:
            short = next(step for step in waiting if step.gives in ("committed", "paid", "retention"))
            step = Step("redate", "grant", short.gives, short.amount - left[short.gives], today)
            repayments.append(step._replace(gives=step.receives, receives="grant"))
        else:
            waiting.remove(step)
        for kind, change in ((step.gives, -step.amount), (step.receives, step.amount)):
            if kind in left:
                left[kind] += change
        ordered.append(step)
    return ordered + repayments
