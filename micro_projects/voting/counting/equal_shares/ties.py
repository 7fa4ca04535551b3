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

from micro_projects.voting.counting.equal_shares.add1 import Add1Result
from micro_projects.voting.counting.equal_shares.purchase_loop import TieBreak
from micro_projects.voting.counting.equal_shares.trace import Completion
from micro_projects.voting.counting.greedy_ties import ties_that_mattered
from micro_projects.voting.counting.rule_types import ScoredRound
from micro_projects.voting.counting.ties import Tie, TieRule

MOST_TRIALS = 60
"""Maximum recounts spent on one count's ties. If they cannot rule out a difference, a random draw is required."""


class Outcome(Protocol):
    """The result of a count under one tie-breaking order."""

    @property
    def found(self) -> Add1Result: ...

    @property
    def winners(self) -> tuple[str, ...]: ...

    @property
    def completion(self) -> Completion | None: ...


@dataclass(frozen=True, slots=True)
class Trial:
    """A recount under another tie-breaking order, with the ties deliberately changed and the outcome."""

    rank: Sequence[int]
    choices: tuple[TieBreak, ...]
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
    completing: Callable[[Outcome], Sequence[TieBreak]] = lambda outcome: ()

    def differing(
        self, choice: TieBreak, kept: Sequence[TieBreak], made: tuple[TieBreak, ...] = ()
    ) -> Trial | None:
        """Search for an Equal Shares recount that preserves the tie decisions `kept`, decides the tie `choice`
        differently and funds other projects. Return it, or None.

        Once the recount limit is used up, a tie that a random draw would decide is assumed to matter.
        """
        for alternative in self._worth_trying(choice):
            rest = tuple(index for index in (choice.first, *choice.rest) if index != alternative)
            new_choice = TieBreak(alternative, rest, choice.rho)
            rank = self._order([*kept, new_choice])
            if rank is None:
                continue  # The preserved choices already decide this tie.
            if not self.left:
                return Trial(rank, (*made, new_choice), self.count(self.rank)) if self.cautious else None
            self.left -= 1
            outcome = self.count(rank)
            if frozenset(outcome.winners) != self.used:
                return Trial(rank, (*made, new_choice), outcome)
            fixed_choices = [*kept, new_choice]
            for later_choice in outcome.found.ties:
                if trial := self.differing(later_choice, fixed_choices, (*made, new_choice)):
                    return trial
                fixed_choices.append(later_choice)
            if completion_choices := self.completing(outcome):
                # On a contradiction, require a draw anyway; at worst it is unnecessary.
                rank = self._order([*fixed_choices, *completion_choices]) or rank
                return Trial(rank, (*made, new_choice, *completion_choices), self.count(rank))
        return None

    def _worth_trying(self, choice: TieBreak) -> Iterator[int]:
        """Yield the tied alternatives to the chosen project that could lead to different winners."""
        tied = (choice.first, *choice.rest)
        independent = {
            project
            for project in tied
            if not any(self.related(project, other) for other in tied if other != project)
        }
        if choice.first not in independent:
            yield from (
                project
                for project in choice.rest
                if project not in independent and self.among(choice.first, project)
            )

    def _order(self, choices: Sequence[TieBreak]) -> list[int] | None:
        """Change the used ranking as little as satisfies `choices`; None if they contradict each other."""
        predecessors: dict[int, set[int]] = {}
        for choice in choices:
            for index in choice.rest:
                predecessors.setdefault(index, set()).add(choice.first)
        waiting = sorted(range(len(self.rank)), key=self.rank.__getitem__)
        placed: set[int] = set()
        rank = [0] * len(waiting)
        while waiting:
            next_index = next((index for index in waiting if predecessors.get(index, placed) <= placed), None)
            if next_index is None:
                return None
            rank[next_index] = len(placed)
            waiting.remove(next_index)
            placed.add(next_index)
        return rank


def decided_ties(
    standing: ScoredRound,
    outcome: Outcome,
    rank: Sequence[int],
    count: Callable[[Sequence[int]], Outcome],
    related: Callable[[int, int], bool],
) -> list[Tie]:
    """Report the ties that affected the winners, separating those for a draw from those cost decides."""
    costs = [project.cost for project in standing.data.projects]
    kinds: list[tuple[TieRule, Callable[[int, int], bool]]] = [(standing.ties.rule, lambda left, right: True)]
    if standing.ties.rule == "lot":
        kinds = [
            ("lot", lambda left, right: costs[left] == costs[right]),
            ("cost", lambda left, right: costs[left] != costs[right]),
        ]
    winners = frozenset(outcome.winners)
    ties: list[Tie] = []
    for kind, is_comparable in kinds:
        trials = Trials(rank, winners, count, related, is_comparable, cautious=kind == "lot")
        if kind == "lot" and standing.ties.joint:
            trials.completing = lambda other_outcome: _find_completion_choices(
                standing, outcome, other_outcome
            )
        fixed_choices: list[TieBreak] = []
        for choice in outcome.found.ties:
            if trial := trials.differing(choice, fixed_choices):
                indexes = _find_reordered_ties(standing, kind, trial)
                if kind == "lot":
                    indexes |= _find_displaced_projects(standing, trials, trial, indexes)
                ties.append(_build_tie_report(standing, kind, outcome, rank, trial, indexes))
            fixed_choices.append(choice)
    return ties


def completion_ties(standing: ScoredRound, completion: Completion) -> list[Tie]:
    """Return the ties in the greedy completion that affected the winners."""
    ties: list[Tie] = []
    position = 0
    for _, same_score in groupby(completion.contest, key=lambda project: standing.scores[project.id]):
        group = list(same_score)
        ties += ties_that_mattered(standing, completion.purses[position], completion.terms, group)
        position += len(group)
    return ties


def _find_completion_choices(scored: ScoredRound, used: Outcome, other: Outcome) -> list[TieBreak]:
    """Return tie decisions under which a random draw changes what the Equal Shares recount `other` funds from its
    leftover budget.

    Empty if there are none, or if `other` has the same purchases as the actual count `used`, which is reported
    separately.
    """
    if other.completion is None or set(other.found.course.projects) == set(used.found.course.projects):
        return []
    for tie in completion_ties(scored, other.completion):
        if tie.decided_by == "lot":
            order = [scored.places[name] for name in tie.other_order]
            return [
                TieBreak(first, tuple(order[position:])) for position, first in enumerate(order[:-1], start=1)
            ]
    return []


def _find_reordered_ties(scored: ScoredRound, kind: TieRule, trial: Trial) -> set[int]:
    """Return the projects in ties that `trial` decided differently; for a draw, only at equal cost."""
    projects = scored.data.projects
    costs = {projects[choice.first].cost for choice in trial.choices}
    tied = {index for choice in trial.choices for index in (choice.first, *choice.rest)}
    return {index for index in tied if kind != "lot" or projects[index].cost in costs}


def _find_displaced_projects(
    scored: ScoredRound, trials: Trials, trial: Trial, reordered: set[int]
) -> set[int]:
    """Return the projects besides `reordered` whose order must change to get the winners of `trial`."""
    winners = frozenset(trial.outcome.winners)
    tied = reordered | _find_tied_projects(scored, trial.outcome)
    used_order = sorted(tied, key=trials.rank.__getitem__)
    trial_order = sorted(tied, key=trial.rank.__getitem__)
    moved = {left for left, right in zip(used_order, trial_order, strict=True) if left != right}
    if moved <= reordered or winners == trials.used:
        return set()
    ranks = sorted(trials.rank[index] for index in reordered)
    new_ranks = dict(zip(sorted(reordered, key=trial.rank.__getitem__), ranks, strict=True))
    recount = trials.count([new_ranks.get(index, rank) for index, rank in enumerate(trials.rank)])
    return set() if frozenset(recount.winners) == winners else moved


def _find_tied_projects(scored: ScoredRound, outcome: Outcome) -> set[int]:
    """Return the indexes of all projects that were tied.

    Include ties in price at a purchase, and in score and cost in the greedy completion.
    """
    tied = {index for choice in outcome.found.ties for index in (choice.first, *choice.rest)}
    contest = outcome.completion.contest if outcome.completion else ()
    counts = Counter((scored.scores[project.id], project.cost) for project in contest)
    return tied | {
        scored.places[project.id]
        for project in contest
        if counts[scored.scores[project.id], project.cost] > 1
    }


def _build_tie_report(
    scored: ScoredRound,
    kind: TieRule,
    outcome: Outcome,
    rank: Sequence[int],
    trial: Trial,
    indexes: set[int],
) -> Tie:
    """Give the projects in the order used and in that of `trial`, with what each order funds."""
    projects = scored.data.projects
    draw_ranks = scored.ties.lot
    names = {projects[index].id for index in indexes}
    affected = names | (set(outcome.winners) ^ set(trial.outcome.winners))
    rho = trial.choices[0].rho
    return Tie(
        score=1 / rho if rho else Fraction(0),
        decided_by=kind,
        order=tuple(projects[index].id for index in sorted(indexes, key=rank.__getitem__)),
        funded=tuple(name for name in outcome.winners if name in affected),
        other_order=tuple(projects[index].id for index in sorted(indexes, key=trial.rank.__getitem__)),
        other_funded=tuple(name for name in trial.outcome.winners if name in affected),
        undrawn=kind == "lot" and not names.issubset(draw_ranks),
    )
