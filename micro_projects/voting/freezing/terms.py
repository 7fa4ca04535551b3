"""Convert a round's frozen terms to counting parameters. Pure, and shared with the independent verifier."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from fractions import Fraction
from types import MappingProxyType

from micro_projects.voting.counting import Rule
from micro_projects.voting.counting.round_data import Form, Number

COUNTED_AS: Mapping[str, Form] = MappingProxyType(
    {"approval": "approval", "budgeted": "approval", "ranked": "ranked", "points": "points"}
)
"""Ballot form → the form by which it is scored."""
FEN_IN_YUAN = 100
"""Add1's first per-voter budget is a whole number of yuan, so that a file in yuan gives the same count."""


def min_score(floor: int, share: int, ballots: int) -> int:
    """Return the score threshold: the greater of `floor` and `share` basis points of `ballots`, rounded up."""
    return max(floor, -(-share * ballots // 10_000))


def compute_threshold(rule: str, floor: int | None, share: int | None, ballots: int) -> int | None:
    """Return the score threshold for this many ballots, or None if the rule has no threshold."""
    if rule != "greedy_threshold" or floor is None:
        return None
    return min_score(floor, share or 0, ballots)


def borda_top(form: str, most: int) -> int | None:
    """Return the Borda score of a first preference (`most`) for ranked ballots, else None."""
    return most if form == "ranked" else None


def counting_rule(
    name: str, least: Number | None, groups: Iterable[tuple[str, str]], overshoot: int, add_step: int
) -> Rule:
    """Build a counting `Rule` from a round's frozen terms.

    `groups` pairs projects with group labels; `overshoot` is in basis points, `add_step` in fen.
    """
    exclusive: dict[str, frozenset[str]] = {}
    for project, group in groups:
        if group:
            exclusive[group] = exclusive.get(group, frozenset()) | {project}
    return Rule(name, least, exclusive, Fraction(overshoot, 10_000), add_step or None, FEN_IN_YUAN)
