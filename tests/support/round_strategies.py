"""Hypothesis strategies for small voting rounds, and helpers to recount modified ones."""

from __future__ import annotations

from dataclasses import replace
from fractions import Fraction

from hypothesis import strategies as st

from micro_projects.voting.counting import Ballot, Project, RoundData, Rule, Ties, count, distinct
from micro_projects.voting.counting.round_data import Form, Number
from micro_projects.voting.counting.ties import TieRule

NAMES = "abcdef"
FORMS: tuple[Form, ...] = ("approval", "ranked", "points")
TIE_RULES: tuple[TieRule, ...] = ("file", "cost", "id", "lot")
Case = tuple[RoundData, Rule, Ties]

TIED_TWICE = RoundData(
    (Project("a", 2), Project("b", 2), Project("c", 2), Project("d", 2)),
    ((Ballot(("b", "a")), 2), (Ballot(("c", "d")), 1), (Ballot(()), 1)),
    4,
    "ranked",
    2,
)
"""Equal shares buy a or b. After a, the completion funds b; after b, it has a and c with equal points."""


@st.composite
def rounds(draw: st.DrawFn, rules: tuple[str, ...]) -> Case:
    """Draw a small round with many ties, as (data, rule, ties), covering every ballot form and parameter."""
    names = draw(st.permutations(NAMES[: draw(st.integers(2, 6))]))
    unit = draw(st.sampled_from([Fraction(1), Fraction(1, 4)]))
    costs = st.integers(1, 8).map(lambda n: int_if_whole(n * unit))
    projects = tuple(Project(n, draw(costs), withdrawn=draw(st.integers(0, 9)) == 0) for n in names)
    form: Form = draw(st.sampled_from(FORMS))
    chosen = st.lists(st.sampled_from(names), unique=True, max_size=4)
    ballots = [
        Ballot(tuple(picked), tuple(draw(st.integers(0, 3)) for _ in picked) if form == "points" else ())
        for picked in draw(st.lists(chosen, max_size=8))
    ]
    top = draw(st.sampled_from([None, 4])) if form == "ranked" else None
    budget = int_if_whole(draw(st.integers(0, 20)) * unit)
    data = RoundData(projects, distinct(ballots), budget, form, top)
    groups = draw(st.lists(st.sets(st.sampled_from(names), min_size=2).map(frozenset), max_size=2))
    rule = Rule(
        draw(st.sampled_from(rules)),
        draw(st.integers(0, 3)),
        {str(n): group for n, group in enumerate(groups)},
        draw(st.sampled_from([Fraction(0), Fraction(0), Fraction(1, 4)])),
    )
    draw_ranks = {name: rank for rank, name in enumerate(draw(st.permutations(names)))}
    kind: TieRule = draw(st.sampled_from(TIE_RULES))
    return data, rule, Ties(kind, draw_ranks if kind == "lot" else {})


def int_if_whole(value: Fraction) -> Number:
    """Return a fraction as an `int` if it is a whole number."""
    return value.numerator if value.denominator == 1 else value


def expand_ballots(data: RoundData) -> list[Ballot]:
    """Expand a round's grouped ballots into one ballot per voter."""
    return [ballot for ballot, times in data.ballots for _ in range(times)]


def wins_at_cost(case: Case, project: str, cost: Number) -> bool:
    """Return whether `project` wins when the round is recounted with it at `cost`."""
    projects = tuple(replace(p, cost=cost) if p.id == project else p for p in case[0].projects)
    return project in count(replace(case[0], projects=projects), *case[1:]).winners
