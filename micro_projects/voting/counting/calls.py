"""How many voters the vote check asks, and what their answers rule out. Pure, and shared with the verifier.

Voters are drawn evenly from `population` ballots. One who denies or is not reached is *unconfirmed*, may hide a false
ballot, and lengthens the list. The check ends once the list is answered, so there is one way to end for each number
of unconfirmed voters. The risk is summed over these endings: a fresh one in twenty for each would add up to more.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from fractions import Fraction
from functools import lru_cache
from math import perm
from typing import NamedTuple

RISK = Fraction(1, 20)
MOST_CALLS = 30
FALLBACK_CALLS = 20
"""Made when proving the whole result would take more than `MOST_CALLS`."""


class _Ending(NamedTuple):
    calls: int
    orders: int
    """How many sequences of confirmed and unconfirmed answers end here."""


def count_calls(population: int, margin: int, unconfirmed: int = 0) -> int:
    """Return the length of the list, given the `margin` of false ballots that could change the winners."""
    return _list_endings(population, margin, unconfirmed)[-1].calls


def bound_false_ballots(population: int, margin: int, unconfirmed: int) -> int:
    """Return the most false ballots that a finished check leaves possible. It is too low at most one time in twenty."""
    endings = _list_endings(population, margin, unconfirmed)
    counts = range(population + 1)
    return bisect_left(counts, True, key=lambda false: _compute_risk(population, false, endings) <= RISK) - 1


def judge(population: int, margin: int, asked: int, upheld: int, most_false: int) -> str:
    """Return the outcome of a check that release 2.0.0 drew: ``repeat`` if two or more denials hold and the same share
    of all ballots could change the winners; else whether the result is ``proven`` or ``unproven``.
    """
    if upheld >= 2 and upheld * population >= margin * asked:
        return "repeat"
    return "proven" if most_false < margin else "unproven"


@lru_cache(maxsize=256)
def _list_endings(population: int, margin: int, unconfirmed: int) -> tuple[_Ending, ...]:
    """Return the endings with 0 to `unconfirmed` unconfirmed voters, each as early as the risk allows."""
    margin = max(margin, 1)
    if population < margin:
        return (_Ending(0, 1),)
    longest = min(population, MOST_CALLS)
    endings: tuple[_Ending, ...] = ()
    orders = [1]  # of the answers so far that ended nothing, by their number of unconfirmed voters
    for found in range(unconfirmed + 1):
        made = len(orders) - 1
        options = ((*endings, _Ending(calls, orders[found])) for calls in range(made, longest + 1))
        fallback = (*endings, _Ending(min(longest, max(FALLBACK_CALLS, made + 1)), orders[found]))
        endings = next(
            (each for each in options if _compute_risk(population, margin, each) <= RISK), fallback
        )
        for _ in range(made, endings[-1].calls):
            orders = [left + right for left, right in zip([*orders, 0], [0, *orders], strict=True)]
        orders[found] = 0
    return endings


def _compute_risk(population: int, false: int, endings: Sequence[_Ending]) -> Fraction:
    """Return the chance of one of these endings, if exactly the voters of `false` ballots stay unconfirmed."""
    chances = (
        Fraction(
            orders * perm(false, found) * perm(population - false, calls - found), perm(population, calls)
        )
        for found, (calls, orders) in enumerate(endings)
    )
    return sum(chances, Fraction(0))
