"""The vote check's mathematics: the margin is a true lower bound, and the calls miss it at most one time in twenty."""

from collections import Counter
from dataclasses import replace
from fractions import Fraction
from itertools import combinations
from random import Random

import pytest

from micro_projects.voting.counting import RULES, Ballot, Project, RoundData, Rule, Ties, count, distinct
from micro_projects.voting.counting.calls import bound_false_ballots, count_calls, judge
from micro_projects.voting.counting.explanations.score_bounds import BallotLimits
from micro_projects.voting.counting.margin import Contest

TIES = Ties("id", reported=False)


def least(cast):
    return max(1, -(-cast // 4))


def find_winners(data, rule, ballots):
    rule = replace(rule, min_score=least(len(ballots)))
    return frozenset(count(replace(data, ballots=distinct(ballots)), rule, TIES).winners)


def make_ballot(random, codes, form):
    chosen = tuple(random.sample(codes, random.randint(1, 2)))
    if form == "points":
        return Ballot(chosen, (2, 1)[: len(chosen)])
    return Ballot(chosen if form == "ranked" else tuple(sorted(chosen)))


def make_contest(random, name):
    codes = list("abcd"[: random.randint(2, 4)])
    form = random.choice(("approval", "approval", "ranked", "points"))
    kinds = [make_ballot(random, codes, form) for _ in range(3)]
    ballots = random.choices(kinds, (6, 3, 1), k=random.randint(3, 10))
    projects = tuple(Project(code, random.randint(0, 12), withdrawn=random.random() < 0.05) for code in codes)
    data = RoundData(
        projects, distinct(ballots), random.randint(5, 24), form, 2 if form == "ranked" else None
    )
    groups = {"g": frozenset("ab")} if random.random() < 0.2 else {}
    rule = Rule(name, None, groups, Fraction(random.choice((0, 0, 1)), 4), random.choice((1, 2)))
    winners = find_winners(data, rule, ballots)
    missing = random.choice((0, 0, 1))
    added = [[], *([make_ballot(random, codes, form)] for _ in range(4 * missing))]
    return Contest(data, rule, TIES, BallotLimits(2, 3), winners, least, missing), ballots, added


@pytest.mark.parametrize("name", RULES)
def test_no_smaller_set_of_false_ballots_changes_the_winners_or_unseats_a_safe_one(name):
    random = Random(name)
    seen = Counter()
    for _ in range(40):
        contest, ballots, added = make_contest(random, name)
        margin = contest.prove_margin()
        for false in range(len(ballots)):
            safe = set(contest.list_safe_winners(false))
            if false >= margin and not safe:
                break
            seen["all" if false < margin else "some"] += false > 0
            for kept in set(combinations(sorted(ballots), len(ballots) - false)):
                for extra in added:
                    winners = find_winners(contest.data, contest.rule, [*kept, *extra])
                    assert safe <= winners, contest
                    assert false >= margin or winners == contest.winners, contest
    assert seen["all"] > 20
    assert seen["some"] > 0


@pytest.mark.parametrize("name", RULES)
def test_clear_result_has_a_wide_margin_under_every_rule(name):
    ballots = [Ballot(("a",))] * 90 + [Ballot(("b",))] * 10
    data = RoundData((Project("a", 600), Project("b", 600)), distinct(ballots), 1000)
    contest = Contest(data, Rule(name), TIES, BallotLimits(1), frozenset("a"), least)
    assert 15 <= contest.prove_margin() <= 81
    assert replace(contest, missing=5).prove_margin() < contest.prove_margin()
    assert replace(contest, missing=85).prove_margin() == 0


@pytest.mark.parametrize(
    ("population", "margin", "calls"),
    [(30, 15, 4), (100, 25, 10), (3000, 750, 11), (3000, 300, 29), (3000, 150, 20), (30, 1, 29), (5, 6, 0)],
)
def test_calls_follow_the_margin(population, margin, calls):
    assert count_calls(population, margin) == calls


def test_each_unconfirmed_voter_lengthens_the_list_up_to_thirty():
    assert [count_calls(3000, 10, unconfirmed) for unconfirmed in (0, 1, 10, 30)] == [20, 21, 30, 30]
    assert count_calls(100, 50, 0) < count_calls(100, 50, 1) < count_calls(100, 50, 2)
    assert bound_false_ballots(3000, 10, 0) == 416
    assert bound_false_ballots(3000, 10, 30) == 3000


@pytest.mark.parametrize(
    ("population", "margin", "false", "away"),
    [
        (31, 16, 16, 0),
        (100, 25, 25, 0),
        (100, 50, 50, 0),
        (100, 25, 25, 0.1),
        (3000, 300, 300, 0),
        (900, 9, 200, 0),
    ],
)
def test_simulated_checks_understate_the_false_ballots_at_most_one_time_in_twenty(
    population, margin, false, away
):
    """The worst case: no false ballot is ever denied, since its voter is never reached."""
    random = Random(118)
    trials = 4000
    endings = Counter()
    for _ in range(trials):
        drawn = [voter < false or random.random() < away for voter in random.sample(range(population), 30)]
        calls = 0
        while calls < (needed := count_calls(population, margin, sum(drawn[:calls]))):
            calls = needed
        endings[sum(drawn[:calls])] += 1
    missed = sum(
        times for found, times in endings.items() if bound_false_ballots(population, margin, found) < false
    )
    assert 0 < missed / trials <= 0.05 + 0.007  # two standard errors


def test_repeat_needs_two_denials_whose_share_reaches_the_margin():
    assert judge(100, 10, asked=20, upheld=2, most_false=25) == "repeat"
    assert judge(100, 11, asked=20, upheld=2, most_false=25) == "unproven"
    assert judge(100, 1, asked=20, upheld=1, most_false=20) == "unproven"
    assert judge(100, 50, asked=9, upheld=1, most_false=49) == "proven"
