"""The data in an explanation: plain figures, each of which can be recomputed from the ballots."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, fields, is_dataclass
from fractions import Fraction
from typing import Any, Literal

from micro_projects.voting.counting.budget_state import Outcome
from micro_projects.voting.counting.equal_shares.trace import Trace
from micro_projects.voting.counting.round_data import Form, Number
from micro_projects.voting.counting.ties import Tie, TieRule

MoreOf = Literal["voters", "best", "points"]
"""What `more_votes` counts: any voters who did not choose the project, the best placed of them (under Equal Shares,
those with the highest balances at the decisive moment), or points.
"""

Course = Literal["bought", "never", "spent", "excluded"]
"""A project's result under Equal Shares: bought; never affordable for its supporters; affordable until they spent
their money on other projects; or excluded by a purchase from its exclusive group.
"""


@dataclass(frozen=True, slots=True)
class VoterBudget:
    """The per-voter budget (`share`) that each of `voters` started with under Equal Shares.

    Under Add1 it is `base` raised `raises` times by `step`. One more raise would have cost `dearer` in total (None
    if nothing more could have been bought).
    """

    voters: int
    share: Number
    base: Number | None = None
    raises: int | None = None
    step: Number | None = None
    dearer: Number | None = None


def start_of(trace: Trace) -> VoterBudget:
    """Return the count's final per-voter budget and, under Add1, how it was reached."""
    share = plain_number(trace.start)
    if trace.step is None:
        return VoterBudget(trace.voters, share)
    base = plain_number(trace.start - trace.raises * trace.step)
    return VoterBudget(trace.voters, share, base, trace.raises, trace.step, trace.dearer)


def plain_number(value: Fraction) -> Number:
    return value.numerator if value.denominator == 1 else value


@dataclass(frozen=True, slots=True)
class SupporterSpending:
    """The amount that a project's supporters paid towards one bought project."""

    project: str
    amount: Number


@dataclass(frozen=True, slots=True)
class SharesFigures:
    """How a project fared under Equal Shares, before any greedy completion.

    Amounts are rounded to the data's unit so that `money` = `left` + Σ `spent` holds as printed; the exact identity
    is checked first. Effective votes are rounded down to hundredths.

    `start`: the per-voter budget.
    `money`: the combined starting budget of its `supporters`; `needed`: how many supporters would cover its cost.
    `round`: the purchase (from 1, of `rounds`) at which it was bought, or after which it was unaffordable.
    `taken`: the purchase at which another project of its exclusive group was bought.
    `price`: the most a supporter paid, rounded up; `full` voters paid that and `part` their whole balance.
    `effective`: its effective votes when bought.
    `left`, `spent`: its supporters' balance after `round`, and what they had paid for each project by then.
    `own`: its effective votes before purchase 1, 2, …, for as long as it was affordable.
    """

    course: Course
    start: VoterBudget
    supporters: int
    money: Number
    needed: int | None
    rounds: int
    round: int | None = None
    taken: int | None = None
    price: Number | None = None
    full: int | None = None
    part: int | None = None
    effective: Number | None = None
    left: Number | None = None
    spent: tuple[SupporterSpending, ...] = ()
    own: tuple[Number, ...] = ()


@dataclass(frozen=True, slots=True)
class Explanation:
    """Why one project was or was not funded.

    Amounts are in the data's unit; scores are votes (approval) or points. None means not applicable.

    `rank`: its position after tie-breaking, from 1, among `ranked` projects; None if withdrawn.
    `tied_with`: projects with the same score. `tie_decided`: their order affected the winners. `tie_open`: the
    random draw is still pending.
    `ties`: the tie reports in which it comes first, so that each report is stored once.
    `threshold`: the minimum score; `missed_by`: how far it fell short.
    `remaining`: the budget left when it was considered; `shortfall`: what was lacking; `over_by`: what the
    overshoot allowance paid.
    `above`: the funded projects before it, in order.
    `blocked_by`: the project at which a no-skip count stopped.
    `group`, `excluded_by`: its exclusive group and the project funded from it.
    `more_votes`: the fewest extra votes (see `more_of`) that would have funded it, with the ballot count unchanged;
    None if it is funded or withdrawn, or if all voters would not suffice.
    `highest_cost`: the highest cost at which it would have been funded, all else unchanged; None if there is none.
    `beyond`: its cost exceeds the whole budget plus the overshoot allowance.
    `searched`: both counterfactuals were found by recounting (Add1, where more money may buy less). They hold at
    the value and fail one step short, but values further off may go either way.
    `shares`: how it fared under Equal Shares; None under the greedy rules.
    """

    project: str
    name: str
    outcome: Outcome
    funded: bool
    form: Form
    score: Number
    votes: int
    rank: int | None
    ranked: int
    cost: Number
    budget: Number
    tie_rule: TieRule
    tied_with: tuple[str, ...] = ()
    tie_decided: bool = False
    tie_open: bool = False
    ties: tuple[Tie, ...] = ()
    threshold: Number | None = None
    missed_by: Number | None = None
    remaining: Number | None = None
    shortfall: Number | None = None
    over_by: Number | None = None
    above: tuple[str, ...] = ()
    blocked_by: str | None = None
    excluded_by: str | None = None
    group: str | None = None
    more_votes: int | None = None
    more_of: MoreOf = "voters"
    highest_cost: Number | None = None
    beyond: bool = False
    searched: bool = False
    shares: SharesFigures | None = None


def as_plain(value: Any, number: Callable[[Number], Any]) -> Any:
    """Recursively convert dataclasses to dicts and tuples to lists for JSON; `number` converts each Fraction."""
    if isinstance(value, Fraction):
        return number(value)
    if isinstance(value, tuple):
        return [as_plain(item, number) for item in value]
    if is_dataclass(value):
        return {field.name: as_plain(getattr(value, field.name), number) for field in fields(value)}
    return value
