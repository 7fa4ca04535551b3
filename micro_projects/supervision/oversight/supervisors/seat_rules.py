"""Pure rules for seating supervisors from a draw's order (X2).

The independent verifier reruns them on public codes.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

TIERS = ("resident", "council", "neighbour")
"""Tiers in priority order: volunteers, the community's council members, then neighbouring councils' members."""


class SeatCandidate(NamedTuple):
    """A candidate in a draw. `who` is a person id in the application and a public code in the verifier."""

    who: str | int
    tier: str
    near: bool
    """Whether they live in the project's grid."""
    household: str
    """An opaque token shared by members of one household."""


def population(by_tier: Mapping[str, Sequence[int]], taken: set[int], size: int) -> dict[int, str]:
    """Return the candidates for a supervisor draw, with their tiers.

    Add whole tiers (volunteers, council, neighbours), skipping `taken`, until there are `size`.
    """
    drawn: dict[int, str] = {}
    for tier in TIERS:
        if len(drawn) >= size:
            break
        for person in by_tier.get(tier, ()):
            if person not in taken:
                drawn.setdefault(person, tier)
    return drawn


def ranked(order: Sequence[int], tier_of: Mapping[int, str]) -> list[int]:
    """Put volunteers first, then the council, then neighbouring councils, each in drawn order."""
    # stable sort keeps the draw order within a tier
    return sorted(order, key=lambda person: TIERS.index(tier_of[person]))


def seated(
    waiting: Sequence[SeatCandidate], serving: Sequence[SeatCandidate], free: int
) -> list[SeatCandidate]:
    """Return the candidates in `waiting` (in draw order) who fill a project's `free` supervisor seats beside those
    `serving`.

    Each tier is exhausted before the next. Within a tier the first are seated, swapping the last if needed to
    include someone from the project's grid and then a second household. The grid takes priority.
    """
    taken: list[SeatCandidate] = []
    for tier in TIERS:
        in_tier = [candidate for candidate in waiting if candidate.tier == tier]
        left = free - len(taken)
        taken += in_tier if len(in_tier) <= left else _choose_diverse_group(in_tier, [*serving, *taken], left)
    return taken


def _choose_diverse_group(
    in_tier: Sequence[SeatCandidate], beside: Sequence[SeatCandidate], free: int
) -> list[SeatCandidate]:
    """Return the first `free` candidates of a tier.

    Swap if needed to include the project's grid and a second household; `beside` are seated.
    """
    chosen = list(in_tier[:free])
    others = in_tier[free:]
    for criterion in (_has_grid_resident, _spans_households):
        if not criterion([*beside, *chosen]):
            chosen = _swap_candidate(chosen, others, beside, criterion)
            others = [candidate for candidate in in_tier if candidate not in chosen]
    return chosen


def _swap_candidate(
    chosen: list[SeatCandidate],
    others: Sequence[SeatCandidate],
    beside: Sequence[SeatCandidate],
    criterion: Callable[[Sequence[SeatCandidate]], bool],
) -> list[SeatCandidate]:
    """Return the `chosen` supervisor candidates with one, as late as possible, swapped for the first of `others`
    who makes the group satisfy `criterion`.

    `beside` are already seated. The swap never loses the only resident of the project's grid; without a suitable
    one, `chosen` is returned unchanged.
    """
    had = _has_grid_resident([*beside, *chosen])
    for candidate in (candidate for candidate in others if criterion([*beside, *chosen, candidate])):
        for spared in reversed(chosen):
            tried = [*(kept for kept in chosen if kept != spared), candidate]
            group = [*beside, *tried]
            if criterion(group) and _has_grid_resident(group) >= had:
                return tried
    return chosen


def _has_grid_resident(group: Sequence[SeatCandidate]) -> bool:
    return any(candidate.near for candidate in group)


def _spans_households(group: Sequence[SeatCandidate]) -> bool:
    return len({candidate.household for candidate in group}) > 1
