"""Compute each project's votes and score, exactly and independently of ballot order."""

from __future__ import annotations

from collections import Counter
from itertools import chain

from micro_projects.voting.counting.round_data import Ballot, Number, RoundData


def votes(data: RoundData) -> dict[str, int]:
    """Return how many ballots name each project.

    A ballot that names a project twice counts twice, as in the 22 published files that do so.
    """
    totals = dict.fromkeys((project.id for project in data.projects), 0)
    single_ballots = (ballot.projects for ballot, times in data.ballots if times == 1)
    totals.update(Counter(chain.from_iterable(single_ballots)))
    for ballot, times in data.ballots:
        if times > 1:
            for project in ballot.projects:
                totals[project] += times
    return totals


def scores(data: RoundData) -> dict[str, Number]:
    """Return each project's ranking score: approvals, Borda points or points, depending on the ballot form."""
    if data.form == "approval":
        return dict(votes(data))
    totals: dict[str, Number] = dict.fromkeys((project.id for project in data.projects), 0)
    for ballot, times in data.ballots:
        for project, points in zip(ballot.projects, points_given(data, ballot), strict=True):
            totals[project] += points * times
    return totals


def points_given(data: RoundData, ballot: Ballot) -> tuple[Number, ...]:
    """Return the score that a ballot gives to each project it names, in the ballot's order."""
    if data.form == "approval":
        return (1,) * len(ballot.projects)
    if data.form == "points":
        return ballot.points
    length = len(ballot.projects)
    top = length if data.borda_top is None else data.borda_top
    return tuple(range(top, top - length, -1))
