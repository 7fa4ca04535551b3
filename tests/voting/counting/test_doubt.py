"""The doubt that a vote check's answers raise, and the margins with which it is compared."""

from dataclasses import replace
from itertools import combinations
from random import Random

import pytest
from voting.counting.test_margin import TIES, find_winners, least, make_contest

from micro_projects.voting.counting import RULES, Ballot, Project, RoundData, Rule, distinct
from micro_projects.voting.counting.doubt import compute_doubt
from micro_projects.voting.counting.explanations.score_bounds import BallotLimits
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.counting.winner_margins import compute_turnout_margin, find_margins


@pytest.mark.parametrize(
    ("population", "asked", "upheld", "unreached", "others", "doubt"),
    [
        (200, 20, 0, 10, 0, 0),
        (200, 20, 1, 10, 0, 1),
        (1250, 20, 1, 0, 0, 4),
        (1250, 20, 2, 0, 0, 23),
        (200, 30, 3, 6, 0, 7),  # the manual's example
        (200, 30, 3, 6, 5, 8),
        (200, 20, 0, 11, 0, 110),
        (22, 22, 0, 16, 0, 16),
        (22, 22, 8, 8, 0, 16),
        (3, 0, 0, 0, 2, 2),
    ],
)
def test_doubt(population, asked, upheld, unreached, others, doubt):
    assert compute_doubt(population, asked, upheld, unreached, others) == doubt


@pytest.mark.parametrize("name", RULES)
def test_so_many_ballots_really_unseat_the_winner(name):
    random = Random(name)
    for _ in range(15):
        contest, ballots, _added = make_contest(random, name)
        rule = replace(contest.rule, min_score=least(len(ballots)))
        for code, margin in find_margins(replace(contest, rule=rule, missing=0), len(ballots)).items():
            remainders = combinations(ballots, len(ballots) - margin)
            assert margin == len(ballots) or any(
                code not in find_winners(contest.data, rule, kept) for kept in remainders
            )


def test_margin_is_the_lead_but_at_most_the_excess_turnout_less_known_differences():
    ballots = [Ballot(("a",))] * 90 + [Ballot(("b",))] * 10
    data = RoundData((Project("a", 600), Project("b", 600)), distinct(ballots), 1000)
    contest = Contest(data, Rule("greedy"), TIES, BallotLimits(1), frozenset("a"), least)
    assert find_margins(contest, 100) == {"a": 81}
    assert find_margins(contest, compute_turnout_margin(100, 1900, 500)) == {"a": 6}
    assert find_margins(replace(contest, missing=2, surplus=1), 100) == {"a": 78}
