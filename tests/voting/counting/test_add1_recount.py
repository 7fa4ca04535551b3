"""The incremental Add1 recount agrees with a full recount from every starting budget."""

from __future__ import annotations

import tracemalloc
from dataclasses import replace
from fractions import Fraction
from random import Random

import numpy as np
import pytest
from hypothesis import given, settings

from micro_projects.voting.counting import Ballot, Project, RoundData, Rule, Ties, count, distinct, explain
from micro_projects.voting.counting.equal_shares.add1 import run_add1
from micro_projects.voting.counting.equal_shares.engine import shares_of
from micro_projects.voting.counting.equal_shares.method import Method
from micro_projects.voting.counting.equal_shares.numpy import Shares
from micro_projects.voting.counting.equal_shares.parallel_runs import ParallelRuns, RunPurchases
from micro_projects.voting.counting.explanations.add1_recount import Add1Recounter, replace_project
from micro_projects.voting.counting.explanations.counterfactuals_money import Supporters
from micro_projects.voting.counting.explanations.supporter_index import SupporterIndex
from micro_projects.voting.counting.rule_types import ScoredRound
from micro_projects.voting.counting.scores import scores, votes
from support.round_strategies import Case, rounds
from support.work_counter import count_calls

pytestmark = pytest.mark.integration

RAISED = ("mes_add1", "mes_add1+greedy")


def assert_recounts_agree(levels: Add1Recounter, standing: ScoredRound, project: Project, more: int) -> None:
    """Both ways of counting this round."""
    method = Method(standing, shares_of(standing.data, standing.rule), rising=True, completed=False)
    every, quick = method.outcome(method.ranks()).found, levels.count(method, project, more)
    assert (list(quick.bought), quick.raises) == (every.course.projects, every.raises)
    first, step = method.starts()
    assert first + quick.raises * step == every.course.start
    assert (quick.beyond and list(quick.beyond)) == (every.beyond and every.beyond.projects)


def check_all_recounts(case: Case, costs: int, voters: int) -> None:
    """Every project at other costs, and with more supporters."""
    counted = count(*case)
    standing = counted.standing
    supporters = Supporters(case[0])
    levels = Add1Recounter(SupporterIndex(standing, supporters), supporters, counted.winners)
    for project in standing.data.projects:
        if project.withdrawn:
            continue
        top = int(standing.data.budget / standing.data.step) + 2
        for steps in range(1, top + 1, max(1, top // costs)):
            for cost in (steps, steps + 1):
                instead = replace(project, cost=cost * standing.data.step)
                assert_recounts_agree(levels, replace_project(standing, project, instead), instead, 0)
        if project.id in counted.winners or standing.data.form != "approval":
            continue
        others = [n for n, (b, _) in enumerate(standing.data.ballots) if project.id not in b.projects]
        for more in range(1, len(others) + 1, max(1, len(others) // voters)):
            data = also_chosen(standing.data, project.id, others[:more])
            now = replace(standing, data=data, votes=votes(data), scores=scores(data))
            assert_recounts_agree(levels, now, project, more)


def also_chosen(data: RoundData, project: str, rows: list[int]) -> RoundData:
    """One voter more of each of these ballots chose it too."""
    ballots = [ballot for ballot, times in data.ballots for _ in range(times)]
    for row in rows:
        ballot = data.ballots[row][0]
        ballots.remove(ballot)
        ballots.append(Ballot((*ballot.projects, project)))
    return replace(data, ballots=distinct(ballots))


@settings(max_examples=10, deadline=None)
@given(rounds(RAISED))
def test_incremental_recount_matches_full_count_for_small_tied_rounds(case: Case) -> None:
    if not count(*case).needs_lot:
        check_all_recounts(case, costs=3, voters=2)


def random_case(seed: int) -> Case:
    """Some liked, some dear, a few in an exclusive group."""
    chance = Random(seed)
    names = [str(n) for n in range(6)]
    lines = tuple(Project(name, chance.randint(200, 4_000)) for name in names)
    liked = [chance.random() + 0.1 for _ in names]
    ballots = [
        Ballot(tuple(sorted(set(chance.choices(names, liked, k=chance.randint(1, 4)))))) for _ in range(90)
    ]
    rule = Rule(
        "mes_add1",
        step=3,
        exclusive={"g": frozenset(names[:2])} if seed % 2 else {},
        overshoot=Fraction(seed % 3, 20),
    )
    return RoundData(lines, distinct(ballots), 9_000), rule, Ties("cost")


def test_custom_add1_stop_condition_sees_all_purchases() -> None:
    standing = count(*random_case(0)).standing
    method = Method(standing, shares_of(standing.data, standing.rule), rising=True, completed=False)
    found = run_add1(method.runs(method.ranks()), *method.starts(), lambda course: len(course.bought) < 6)
    assert found.beyond is not None
    assert len(found.course.bought) < len(found.beyond.bought) == 6


@pytest.mark.parametrize("seed", range(2))
def test_incremental_recount_matches_full_count_for_larger_rounds(seed: int) -> None:
    check_all_recounts(random_case(seed), costs=1, voters=1)


@pytest.mark.parametrize("seed", range(2))
def test_parallel_runs_match_individual_runs(seed: int) -> None:
    data, rule, ties = random_case(seed)
    standing = count(data, rule, ties).standing
    shares = shares_of(data, rule)
    method = Method(standing, shares, rising=True, completed=False)
    assert isinstance(shares, Shares)
    starts = [Fraction(n) for n in range(60, 260, 5)]
    found = ParallelRuns(shares, method.ranks()).bought(starts)
    assert sum(result is None for result in found) < len(starts) // 4
    for start, buys in zip(starts, found, strict=True):
        course = shares.run(start, method.ranks())
        assert course is not None
        assert buys is None or (buys.projects, buys.short) == (tuple(course.projects), bool(course.short))


@pytest.mark.parametrize("seed", range(2))
def test_runs_resumed_from_known_purchases_match_within_error_bounds(seed: int) -> None:
    data, rule, ties = random_case(seed)
    shares = shares_of(data, rule)
    rank = Method(count(data, rule, ties).standing, shares, rising=True, completed=False).ranks()
    assert isinstance(shares, Shares)
    lanes, starts = ParallelRuns(shares, rank), [Fraction(n) for n in range(60, 260, 5)]
    begun = [buys.first(n % 6) if buys else RunPurchases() for n, buys in enumerate(lanes.bought(starts))]
    found = lanes.bought(starts, begun)
    assert sum(result is None for result in found) < len(starts) // 4
    for start, buys in zip(starts, found, strict=True):
        course = shares.run(start, rank)
        assert course is not None
        if buys:
            assert (buys.projects, buys.short) == (tuple(course.projects), bool(course.short))
            for price, error, exact in zip(buys.prices, buys.errors, course.bought, strict=True):
                assert abs(Fraction(price) - exact.price) <= error < 1e-6


@pytest.mark.parametrize("seed", range(2))
def test_budget_limited_parallel_runs_stop_early_and_find_same_cutoff(seed: int) -> None:
    data, rule, ties = random_case(seed)
    shares = shares_of(data, rule)
    rank = Method(count(data, rule, ties).standing, shares, rising=True, completed=False).ranks()
    assert isinstance(shares, Shares)
    lanes, starts, budget = ParallelRuns(shares, rank), [Fraction(n) for n in range(30, 260, 5)], 7_000
    every, found = lanes.bought(starts), lanes.bought(starts, budget=(budget, budget))
    spent = [sum(data.projects[place].cost for place in buys.projects) for buys in every if buys]
    over = next(n for n, amount in enumerate(spent) if amount > budget)
    assert found[over - 1 : over + 1] == every[over - 1 : over + 1]
    for truncated, full in zip(found[:over], every, strict=False):
        assert truncated is not None
        assert full is not None
        assert truncated.projects == full.projects[: len(truncated.projects)]
    assert sum(len(buys.projects) for buys in found[:over] if buys) < sum(
        len(b.projects) for b in every[:over] if b
    )


def test_explaining_needs_exact_run_for_under_half_of_recounts() -> None:
    counted = count(*random_case(0))
    with count_calls() as calls:
        explain(counted)
    assert 2 * calls[Shares.run.__code__] < calls[Add1Recounter.count.__code__]


def test_incremental_recount_handles_fractional_starting_shares() -> None:
    data, rule, ties = random_case(1)
    check_all_recounts(
        (data, replace(rule, step=Fraction(22, 3), whole=Fraction(3, 7)), ties), costs=1, voters=1
    )


@pytest.mark.parametrize("cost", [29, 30])
def test_incremental_recount_handles_cost_change_that_reorders_a_tie(cost: int) -> None:
    lines = Project("a", 20), Project("b", 30), Project("c", 30), Project("d", 90)
    data = RoundData(lines, ((Ballot(("a", "b", "c")), 3), (Ballot(("d",)), 2)), 100)
    counted = count(data, Rule("mes_add1", exclusive={"g": frozenset("bc")}), Ties("cost"))
    supporters = Supporters(data)
    levels = Add1Recounter(SupporterIndex(counted.standing, supporters), supporters, counted.winners)
    for project in lines[1:3]:
        for instead in (replace(project, cost=cost), replace(project, cost=cost + 1)):
            assert_recounts_agree(levels, replace_project(counted.standing, project, instead), instead, 0)


@pytest.mark.parametrize("group", ["", "ab"])
@pytest.mark.parametrize("cost", [150, 900])
def test_recount_skips_steps_while_only_single_supporter_project_remains(cost: int, group: str) -> None:
    """Everything fits, or all but the last: the count ends some 20,000 raises up."""
    lines = Project("a", 100), Project("b", 300), Project("lone", 20_000)
    ballots = (Ballot(("a", "b")), 150), (Ballot(("a",)), 49), (Ballot(("a", "lone")), 1)
    data = RoundData(lines, ballots, 20_500)
    counted = count(
        data, Rule("mes_add1+greedy", exclusive={"g": frozenset(group)} if group else {}), Ties("cost")
    )
    supporters, instead = Supporters(data), replace(lines[0], cost=cost)
    levels = Add1Recounter(SupporterIndex(counted.standing, supporters), supporters, counted.winners)
    with count_calls() as calls:
        assert_recounts_agree(levels, replace_project(counted.standing, lines[0], instead), instead, 0)
    assert calls[ParallelRuns.bought.__code__] + calls[Shares.run.__code__] < 150


def test_parallel_runs_use_about_one_float_per_project_and_ballot() -> None:
    chance, names = Random(1), [str(n) for n in range(100)]
    ballots = distinct(Ballot(tuple(sorted(chance.sample(names, 3)))) for _ in range(4_000))
    shares = shares_of(RoundData(tuple(Project(name, 130) for name in names), ballots, 4_000), Rule("mes"))
    assert isinstance(shares, Shares)
    tracemalloc.start()
    try:
        ParallelRuns(shares, range(len(names))).bought([Fraction(1)])
        _, most = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert most < 12 * len(names) * len(ballots)


@pytest.mark.parametrize("times", [1, 2**53])
def test_adding_supporters_matches_recount_of_changed_ballots(times: int) -> None:
    """Ballots that support the same are taken whole, in part or not at all; also more voters than floats count."""
    lines = tuple(Project(name, cost * times) for name, cost in zip("abc", (9, 14, 17), strict=True))

    def a_round_of(**cast: int) -> RoundData:
        ballots = tuple((Ballot(tuple(names)), n * times) for names, n in cast.items())
        return RoundData(lines, ballots, 30 * times)

    data, rule = a_round_of(ab=3, ba=2, a=1, b=4, c=2), Rule("mes")
    backing = SupporterIndex(count(data, rule, Ties("cost")).standing, Supporters(data))
    quick = backing.also_chosen("c", np.array([0, 2, 3]), np.array([3, 1, 1]) * times)
    read = shares_of(a_round_of(abc=3, ba=2, ac=1, b=3, bc=1, c=2), rule)
    assert [quick.votes(place) for place in range(3)] == [6 * times, 9 * times, 7 * times]
    for start in map(Fraction, range(1, 7)):
        result, other = quick.run(start, range(3)), read.run(start, range(3))
        assert result is not None
        assert other is not None
        assert [(b.project, b.price) for b in result.bought] == [(b.project, b.price) for b in other.bought]
