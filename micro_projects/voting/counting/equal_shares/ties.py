"""Find the Equal Shares ties that mattered: those where another tie-breaking order funds different projects.

A tie is a choice among projects with exactly the lowest ρ. Each alternative is tried by recounting in an order that
preserves the earlier choices and changes this one; ties that arise in the recount are tried in turn. This covers
every order that changes what is bought when. A project that shares no supporter or exclusive group with those it is
tied with is skipped: they do not affect each other's ρ, and all are bought before any other (`Run` omits further
harmless ties itself).

In a round, lower cost wins before the random draw applies, so the draw decides only among equal costs; those ties
are tried first. Different purchases leave different projects to the greedy completion, where the draw may decide
too.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from fractions import Fraction
from itertools import groupby
from typing import Protocol

from micro_projects.voting.counting.equal_shares.course import Choice
from micro_projects.voting.counting.equal_shares.levels import Raised
from micro_projects.voting.counting.equal_shares.trace import Completion
from micro_projects.voting.counting.standing import ScoredRound
from micro_projects.voting.counting.tied import ties_that_mattered
from micro_projects.voting.counting.ties import Tie, TieRule

MOST_TRIALS = 60
"""Maximum recounts spent on one count's ties. If they cannot rule out a difference, a random draw is required."""


class Outcome(Protocol):
    """The result of a count under one tie-breaking order."""

    @property
    def found(self) -> Raised: ...

    @property
    def winners(self) -> tuple[str, ...]: ...

    @property
    def completion(self) -> Completion | None: ...


@dataclass(frozen=True, slots=True)
class Trial:
    """A recount under another tie-breaking order: each project's rank, the ties deliberately changed, and the
    outcome.
    """

    rank: Sequence[int]
    choices: tuple[Choice, ...]
    outcome: Outcome


@dataclass(slots=True)
class Trials:
    """Recounts under alternative tie-breaking orders.

    `rank` is the order actually used and `used` its winners. `among` says whether a tie between two projects is to
    be tried. `completing` returns tie choices, if any, under which an outcome's greedy completion funds other
    projects.
    """

    rank: Sequence[int]
    used: frozenset[str]
    count: Callable[[Sequence[int]], Outcome]
    related: Callable[[int, int], bool]
    among: Callable[[int, int], bool]
    cautious: bool
    left: int = MOST_TRIALS
    completing: Callable[[Outcome], Sequence[Choice]] = lambda outcome: ()

    def differing(
        self, choice: Choice, kept: Sequence[Choice], made: tuple[Choice, ...] = ()
    ) -> Trial | None:
        """Search for an Equal Shares recount that preserves the tie decisions `kept`, decides the tie `choice`
        differently and funds other projects. Return it, or None.

        Once the recount limit is used up, a tie that a random draw would decide is assumed to matter.
        """
        for instead in self._worth_trying(choice):
            rest = tuple(place for place in (choice.first, *choice.rest) if place != instead)
            now = Choice(instead, rest, choice.rho)
            rank = self._order([*kept, now])
            if rank is None:
                continue  # The preserved choices already decide this tie.
            if not self.left:
                return Trial(rank, (*made, now), self.count(self.rank)) if self.cautious else None
            self.left -= 1
            outcome = self.count(rank)
            if frozenset(outcome.winners) != self.used:
                return Trial(rank, (*made, now), outcome)
            ahead = [*kept, now]
            for later in outcome.found.ties:
                if found := self.differing(later, ahead, (*made, now)):
                    return found
                ahead.append(later)
            if last := self.completing(outcome):
                # On a contradiction, require a draw anyway; at worst it is unnecessary.
                rank = self._order([*ahead, *last]) or rank
                return Trial(rank, (*made, now, *last), self.count(rank))
        return None

    def _worth_trying(self, choice: Choice) -> Iterator[int]:
        """Yield the tied alternatives to the chosen project that could lead to different winners."""
        tied = (choice.first, *choice.rest)
        free = {one for one in tied if not any(self.related(one, two) for two in tied if two != one)}
        if choice.first not in free:
            yield from (one for one in choice.rest if one not in free and self.among(choice.first, one))

    def _order(self, choices: Sequence[Choice]) -> list[int] | None:
        """Return the used ranking changed as little as needed to satisfy `choices`, or None if they contradict each
        other.
        """
        before: dict[int, set[int]] = {}
        for choice in choices:
            for place in choice.rest:
                before.setdefault(place, set()).add(choice.first)
        waiting = sorted(range(len(self.rank)), key=self.rank.__getitem__)
        placed: set[int] = set()
        rank = [0] * len(waiting)
        while waiting:
            free = next((place for place in waiting if before.get(place, placed) <= placed), None)
            if free is None:
                return None
            rank[free] = len(placed)
            waiting.remove(free)
            placed.add(free)
        return rank


def decided_ties(
    standing: ScoredRound,
    outcome: Outcome,
    rank: Sequence[int],
    count: Callable[[Sequence[int]], Outcome],
    related: Callable[[int, int], bool],
) -> list[Tie]:
    """Return a report for each tie among Equal Shares purchases that affected the winners.

    Ties that the random draw could decide are reported separately from those decided by cost.
    """
    costs = [project.cost for project in standing.data.projects]
    kinds: list[tuple[TieRule, Callable[[int, int], bool]]] = [(standing.ties.rule, lambda one, two: True)]
    if standing.ties.rule == "lot":
        kinds = [
            ("lot", lambda one, two: costs[one] == costs[two]),
            ("cost", lambda one, two: costs[one] != costs[two]),
        ]
    used = frozenset(outcome.winners)
    found: list[Tie] = []
    for kind, among in kinds:
        trials = Trials(rank, used, count, related, among, cautious=kind == "lot")
        if kind == "lot" and standing.ties.joint:
            trials.completing = lambda other: _completing(standing, outcome, other)
        kept: list[Choice] = []
        for choice in outcome.found.ties:
            if other := trials.differing(choice, kept):
                places = _equals(standing, kind, other)
                if kind == "lot":
                    places |= _passed(standing, trials, other, places)
                found.append(_report(standing, kind, outcome, rank, other, places))
            kept.append(choice)
    return found


def completion_ties(standing: ScoredRound, completion: Completion) -> list[Tie]:
    """Return the ties in the greedy completion that affected the winners."""
    found: list[Tie] = []
    at = 0
    for _, equal in groupby(completion.contest, key=lambda p: standing.scores[p.id]):
        group = list(equal)
        found += ties_that_mattered(standing, completion.purses[at], completion.terms, group)
        at += len(group)
    return found


def _completing(standing: ScoredRound, used: Outcome, other: Outcome) -> list[Choice]:
    """Return tie decisions under which a random draw changes what the Equal Shares recount `other` funds from its
    leftover budget.

    Empty if there are none, or if `other` has the same purchases as the actual count `used`, which is reported
    separately.
    """
    if other.completion is None or set(other.found.course.projects) == set(used.found.course.projects):
        return []
    for tie in completion_ties(standing, other.completion):
        if tie.decided_by == "lot":
            order = [standing.places[name] for name in tie.other_order]
            return [Choice(first, tuple(order[at:])) for at, first in enumerate(order[:-1], start=1)]
    return []


def _equals(standing: ScoredRound, kind: TieRule, other: Trial) -> set[int]:
    """Return the indexes of the projects in the ties that the recount `other` decided differently; for a random
    draw, only those of equal cost.
    """
    projects = standing.data.projects
    costs = {projects[choice.first].cost for choice in other.choices}
    tied = {place for choice in other.choices for place in (choice.first, *choice.rest)}
    return {place for place in tied if kind != "lot" or projects[place].cost in costs}


def _passed(standing: ScoredRound, trials: Trials, other: Trial, equals: set[int]) -> set[int]:
    """Return the indexes of further projects whose tie-breaking order must change to get the winners of the recount
    `other`; empty if reordering the tied projects `equals` is enough.
    """
    winners = frozenset(other.outcome.winners)
    tied = equals | _tied(standing, other.outcome)
    used, instead = sorted(tied, key=trials.rank.__getitem__), sorted(tied, key=other.rank.__getitem__)
    moved = {one for one, two in zip(used, instead, strict=True) if one != two}
    if moved <= equals or winners == trials.used:
        return set()
    ranks = sorted(trials.rank[place] for place in equals)
    changed = dict(zip(sorted(equals, key=other.rank.__getitem__), ranks, strict=True))
    alone = trials.count([changed.get(place, rank) for place, rank in enumerate(trials.rank)])
    return set() if frozenset(alone.winners) == winners else moved


def _tied(standing: ScoredRound, outcome: Outcome) -> set[int]:
    """Return the indexes of all projects tied anywhere in an Equal Shares outcome: in price per unit of cost at a
    purchase, or in score and cost in the greedy completion.
    """
    found = {place for choice in outcome.found.ties for place in (choice.first, *choice.rest)}
    contest = outcome.completion.contest if outcome.completion else ()
    alike = Counter((standing.scores[p.id], p.cost) for p in contest)
    return found | {standing.places[p.id] for p in contest if alike[standing.scores[p.id], p.cost] > 1}


def _report(
    standing: ScoredRound,
    kind: TieRule,
    outcome: Outcome,
    rank: Sequence[int],
    other: Trial,
    places: set[int],
) -> Tie:
    """Build the report of a tie that mattered: the projects `places` in the order used and in that of the recount
    `other`, with what each order funds.
    """
    projects, lot = standing.data.projects, standing.ties.lot
    names = {projects[place].id for place in places}
    told = names | (set(outcome.winners) ^ set(other.outcome.winners))
    rho = other.choices[0].rho
    return Tie(
        score=1 / rho if rho else Fraction(0),
        decided_by=kind,
        order=tuple(projects[place].id for place in sorted(places, key=rank.__getitem__)),
        funded=tuple(name for name in outcome.winners if name in told),
        other_order=tuple(projects[place].id for place in sorted(places, key=other.rank.__getitem__)),
        other_funded=tuple(name for name in other.outcome.winners if name in told),
        undrawn=kind == "lot" and not names.issubset(lot),
    )
