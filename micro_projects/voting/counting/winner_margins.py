"""Find each winner's margin: the fewest ballots whose removal was seen to unseat it. Pure, and shared with the
verifier.

`margin.py` proves that a result is safe, and gives up early under Equal Shares. Putting a winner in doubt needs the
opposite: a recount that it loses. Trying every set of ballots is impossible, so its supporters are taken out in the
two orders that harm it most. The search is part of the published rule (`doubt.RULE`): changing it needs a new name.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from micro_projects.voting.counting.explanations.score_bounds import score_ballot
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.counting.round_data import Ballot, Number, in_order
from micro_projects.voting.counting.rules import count
from micro_projects.voting.counting.scores import scores


def compute_turnout_margin(voted: int, roll: int, min_turnout: int) -> int:
    """Return how many false ballots would leave the turnout below `min_turnout` basis points of the roll."""
    return voted + 1 - max(1, -(-min_turnout * roll // 10_000))


def find_margins(contest: Contest, turnout_margin: int) -> dict[str, int]:
    """Return each winner's margin, at most `turnout_margin`. Known ballot differences count against it."""
    margins = dict.fromkeys(sorted(contest.winners), min(turnout_margin, contest.data.cast))

    def is_unseated(winner: str, supporters: Sequence[Ballot], removed: int) -> bool:
        # Money moves between projects, so one winner's ballots can unseat another.
        unseated = contest.winners - _recount_without(contest, supporters[:removed], winner)
        for code in unseated:
            margins[code] = min(margins[code], removed)
        return winner in unseated

    for winner in margins:
        for supporters in _iter_removal_orders(contest, winner):
            test = partial(is_unseated, winner, supporters)
            most = min(len(supporters), margins[winner] - 1)
            survived = 0
            while survived < most and not test(tried := min(most, 4 * survived or 1)):
                survived = tried
            if survived < most:
                bisect_left(range(survived + 1, tried), True, key=test)
    known = contest.missing + contest.surplus
    return {code: max(1, margin - known) for code, margin in margins.items()}


def _iter_removal_orders(contest: Contest, winner: str) -> Iterator[list[Ballot]]:
    """Yield the winner's ballots, those that give it most first.

    Among equals, the first order spares the projects that could overtake it, and the second takes the voters who
    back the fewest other winners, and so pay most for it under Equal Shares.
    """
    totals = scores(contest.data)
    given = {ballot: score_ballot(contest.data, ballot) for ballot, _ in contest.data.ballots}
    supporters = [
        ballot for ballot, times in contest.data.ballots if winner in ballot.projects for _ in range(times)
    ]

    def weigh_rivals(ballot: Ballot) -> Number:
        return sum(
            points * totals[code]
            for code, points in given[ballot].items()
            if code != winner and (totals[code] <= totals[winner] or code not in contest.winners)
        )

    def count_winners(ballot: Ballot) -> int:
        return len(contest.winners.intersection(ballot.projects))

    first = sorted(supporters, key=lambda ballot: (-given[ballot][winner], weigh_rivals(ballot)))
    yield first
    second = sorted(first, key=lambda ballot: (count_winners(ballot), -given[ballot][winner]))
    if second != first:
        yield second


def _recount_without(contest: Contest, removed: Sequence[Ballot], winner: str) -> frozenset[str]:
    """Return who wins without these ballots. `winner` loses any random draw that was not held."""
    contest.between()
    data = replace(contest.data, ballots=in_order(Counter(dict(contest.data.ballots)) - Counter(removed)))
    rule = contest.rule
    if rule.min_score is not None:
        rule = replace(rule, min_score=contest.least(data.cast))
    others = sorted(project.id for project in data.projects if project.id != winner)
    lot = contest.ties.lot or {code: rank for rank, code in enumerate([*others, winner])}
    return frozenset(count(data, rule, replace(contest.ties, lot=lot, reported=False)).winners)
