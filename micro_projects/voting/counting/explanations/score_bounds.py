"""Bound how far missing and surplus ballots could move the scores, and so which rankings are certain. Pure.

A missing ballot may be any valid ballot and a surplus one any counted ballot. The bounds are conservative: what is
reported as certain holds in every assignment, but not everything that holds is reported.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Literal

from micro_projects.voting.counting.round_data import Ballot, Number, Project, RoundData
from micro_projects.voting.counting.scores import points_given, scores
from micro_projects.voting.counting.ties import Ties

MinScoreFunction = Callable[[int], Number | None]
"""A non-decreasing function from the ballot count to the score threshold (None if there is none)."""

CLOSE_LOOKS = 2_000_000
"""Maximum number of ballots examined to tighten the bounds on removing surplus ballots."""

Status = Literal["in", "out", "either"]


@dataclass(frozen=True, slots=True)
class BallotLimits:
    """The limits on a ballot: `most` projects, `points` in total or, if `budgeted`, any set within the budget."""

    most: int
    points: int = 0
    budgeted: bool = False


class ScoreBounds:
    """Bounds on the scores after adding up to `missing` ballots and removing up to `surplus`."""

    def __init__(
        self,
        data: RoundData,
        ties: Ties,
        allowed: BallotLimits,
        least: MinScoreFunction,
        missing: int,
        surplus: int,
    ) -> None:
        """Prepare bounds on a round's scores if up to `missing` ballots were added and up to `surplus` removed.

        `allowed` limits what a ballot can contain; `least` maps a ballot count to the score threshold.
        """
        self.data = data
        self.ties = ties
        self.allowed = allowed
        self.least = least
        self.cast = data.cast
        self.missing = missing
        self.surplus = min(surplus, self.cast)
        self.scores = scores(data)
        self.places = {project.id: index for index, project in enumerate(data.projects)}
        self.choosable = [project for project in data.projects if self._choosable(project)]
        self._may = {project.id for project in self.choosable}
        self._looks = CLOSE_LOOKS // max(1, len(data.ballots))

    def _choosable(self, project: Project) -> bool:
        """A valid ballot can name a project that is not withdrawn and, if budgeted, is affordable."""
        return not project.withdrawn and not (self.allowed.budgeted and project.cost > self.data.budget)

    @cached_property
    def given(self) -> list[tuple[Mapping[str, Number], int, Ballot]]:
        """For each distinct ballot: (score given to each project, times cast, the ballot)."""
        return [(score_ballot(self.data, ballot), times, ballot) for ballot, times in self.data.ballots]

    @cached_property
    def _most_given(self) -> Number:
        """The highest score that any one counted ballot gives a single project."""
        return max((max(ballot_scores.values(), default=0) for ballot_scores, _, _ in self.given), default=0)

    def one_gives(self, project: str) -> Number:
        """Return the highest score that one missing ballot could give to the project."""
        if project not in self._may:
            return 0
        if self.data.form == "points":
            return self.allowed.points
        if self.data.form == "ranked":
            return self.data.borda_top or self.allowed.most
        return 1

    def ahead(self, first: Project, second: Project) -> bool:
        """Return whether `first` provably ranks before `second`, whatever the missing and surplus ballots are."""
        gap = self.scores[first.id] - self.scores[second.id] - self.missing * self.one_gives(second.id)
        if self.surplus and gap <= self.surplus * self._most_given:
            if self._looks <= 0:
                return False
            self._looks -= 1
            gap -= sum(
                self.largest(
                    lambda ballot_scores: ballot_scores.get(first.id, 0) - ballot_scores.get(second.id, 0)
                )
            )
        return gap > 0 or (gap == 0 and self._ahead_when_equal(first, second))

    def _ahead_when_equal(self, first: Project, second: Project) -> bool:
        """Return whether `first` is certain to win a tie on score against `second` under the tie-breaking rule."""
        draw_ranks = self.ties.lot
        if self.ties.rule == "file":
            return self.places[first.id] < self.places[second.id]
        if self.ties.rule == "id":
            return first.id < second.id
        if first.cost != second.cost or self.ties.rule == "cost":
            return first.cost < second.cost
        return (
            first.id in draw_ranks
            and second.id in draw_ranks
            and draw_ranks[first.id] < draw_ranks[second.id]
        )

    def largest(self, worth_of: Callable[[Mapping[str, Number]], Number]) -> Iterator[Number]:
        """Yield the largest positive values of `worth_of` over the counted ballots, at most `surplus` of them."""
        remaining = self.surplus
        values = ((worth_of(ballot_scores), times) for ballot_scores, times, _ in self.given)
        for value, times in sorted((pair for pair in values if pair[0] > 0), reverse=True):
            for _ in range(min(times, remaining)):
                yield value
            remaining -= min(times, remaining)

    def status(self, project: Project) -> Status:
        """Return `in` if it certainly meets the threshold, `out` if it certainly misses, else `either`."""
        score = self.scores[project.id]
        cast = self.cast
        if self.least(cast) is None:
            return "in"
        if self._at_least(project.id, score, cast):
            return "in"
        for added in range(self.missing + 1):
            min_score = self.least(cast + added - self.surplus)
            if min_score is None or score + added * self.one_gives(project.id) >= min_score:
                return "either"
        return "out"

    def _at_least(self, project: str, score: Number, cast: int) -> bool:
        """Return whether the project certainly meets the threshold.

        Test the threshold with no missing ballot supporting the project and its best ones removed.
        """
        losses = [0, *self.largest(lambda ballot_scores: ballot_scores.get(project, 0))]
        for removed in range(self.surplus + 1):
            score -= losses[removed] if removed < len(losses) else 0
            min_score = self.least(cast + self.missing - removed)
            if min_score is not None and score < min_score:
                return False
        return True


def score_ballot(data: RoundData, ballot: Ballot) -> Mapping[str, Number]:
    """Return the score that one ballot gives to each project it names."""
    totals: dict[str, Number] = {}
    for project, points in zip(ballot.projects, points_given(data, ballot), strict=True):
        totals[project] = totals.get(project, 0) + points
    return totals
