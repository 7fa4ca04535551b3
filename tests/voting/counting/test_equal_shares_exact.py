"""Equal shares is exact: adversarial rounding, irrelevant changes and ties in every order."""

from __future__ import annotations

from dataclasses import replace
from fractions import Fraction
from itertools import permutations

import pytest
from hypothesis import assume, example, given, settings
from hypothesis import strategies as st
from voting.counting.positions import trace_project_positions

from micro_projects.voting.counting import Ballot, Count, Project, RoundData, Rule, Ties, count, distinct
from micro_projects.voting.counting.equal_shares import numpy as equal_share_numpy
from micro_projects.voting.counting.equal_shares.flows import flows
from support.plain_shares import RULES, near_tie_round, reference_winners, supported
from support.round_strategies import TIED_TWICE, Case, expand_ballots, rounds

pytestmark = pytest.mark.integration

MANY = settings(max_examples=120, deadline=None)
CLOSE = range(520)
BY_ID = Ties("id")


def test_near_ties_match_exact_arithmetic() -> None:
    for seed in CLOSE:
        data = near_tie_round(seed)
        assert list(count(data, Rule("mes"), BY_ID).winners) == reference_winners(data, Rule("mes"), BY_ID), (
            seed
        )


def test_near_tie_cases_go_wrong_without_float_error_margin(monkeypatch: pytest.MonkeyPatch) -> None:
    """The rounds above are hard enough: with no room for error some of them come out otherwise."""
    monkeypatch.setattr(equal_share_numpy, "ULP", 0.0)
    monkeypatch.setattr(equal_share_numpy, "NEAR", 1.0)
    winners = [list(count(near_tie_round(seed), Rule("mes"), BY_ID).winners) for seed in CLOSE]
    assert winners != [reference_winners(near_tie_round(seed), Rule("mes"), BY_ID) for seed in CLOSE]


def test_forcing_exact_arithmetic_gives_same_allocation(monkeypatch: pytest.MonkeyPatch) -> None:
    counted = [count(near_tie_round(seed), Rule("mes"), BY_ID).allocation for seed in range(60)]
    monkeypatch.setattr(equal_share_numpy, "ULP", 1e-3)
    assert counted == [count(near_tie_round(seed), Rule("mes"), BY_ID).allocation for seed in range(60)]


def test_project_one_fen_above_supporters_money_is_not_funded() -> None:
    """10⁹ voters have 10¹² together: the project is bought at that and not at one more, whatever they paid before."""
    ballots = ((Ballot(("a", "b")), 10**9 - 7), (Ballot(("a", "b", "c")), 7))
    for more in (0, 1):
        costs = {"a": 10**11 + 1, "b": 10**12 - 10**11 - 1 + more, "c": 10**12}
        data = RoundData(tuple(Project(name, cost) for name, cost in costs.items()), ballots, 10**12)
        assert count(data, Rule("mes"), Ties("file")).winners == (("a",) if more else ("a", "b"))


def test_voter_counts_beyond_float_precision_are_compared_exactly() -> None:
    ballots = ((Ballot(("a",)), 2**53), (Ballot(("b",)), 2**53 + 1))
    data = RoundData((Project("a", 5), Project("b", 5)), ballots, 100)
    assert count(data, Rule("mes"), BY_ID).winners == ("b", "a")


# What cannot change the winners


@MANY
@given(rounds(RULES), st.randoms())
def test_the_order_of_ballots_does_not_matter(case: Case, chance: object) -> None:
    data, rule, ties = case
    ballots = expand_ballots(data)
    chance.shuffle(ballots)  # type: ignore[attr-defined]
    apart = replace(data, ballots=tuple((ballot, 1) for ballot in ballots))
    assert count(apart, rule, ties).allocation == count(data, rule, ties).allocation


@MANY
@given(rounds((*RULES, "greedy", "greedy_no_skip")), st.randoms())
def test_the_order_of_projects_matters_only_where_the_tie_rule_says_so(case: Case, chance: object) -> None:
    data, rule, ties = case
    assume(ties.rule != "file")
    projects = list(data.projects)
    chance.shuffle(projects)  # type: ignore[attr-defined]
    other = count(replace(data, projects=tuple(projects)), rule, ties)
    original = count(data, rule, ties)
    assert (other.winners, set(other.ties)) == (original.winners, set(original.ties))


@MANY
@given(rounds(("mes", "mes+greedy", "greedy", "greedy_no_skip")))
def test_doubling_all_ballots_keeps_winners(case: Case) -> None:
    data, rule, ties = case
    rule = replace(rule, min_score=0)
    twice = replace(data, ballots=tuple((ballot, 2 * times) for ballot, times in data.ballots))
    assert count(twice, rule, ties).winners == count(data, rule, ties).winners


@MANY
@given(rounds((*RULES, "greedy")), st.integers(0, 8))
def test_splitting_and_rejoining_ballots_keeps_allocation(case: Case, at: int) -> None:
    data, rule, ties = case
    ballots = expand_ballots(data)
    parts = [distinct(ballots[at:]), distinct(ballots[:at])]
    joined = replace(
        data, ballots=distinct(ballot for part in parts for ballot, times in part for _ in range(times))
    )
    assert count(joined, rule, ties).allocation == count(data, rule, ties).allocation


@MANY
@given(rounds(("greedy", "greedy_no_skip", "greedy_threshold")), st.data())
def test_greedy_winner_stays_funded_with_an_extra_vote(case: Case, chosen: st.DataObject) -> None:
    data, rule, ties = case
    data = replace(data, form="approval", borda_top=None)
    for winner in count(data, rule, ties).winners:
        ballots = expand_ballots(data)
        without = [n for n, ballot in enumerate(ballots) if winner not in ballot.projects]
        if without:
            at = chosen.draw(st.sampled_from(without))
            ballots[at] = Ballot((*ballots[at].projects, winner))
            assert winner in count(replace(data, ballots=distinct(ballots)), rule, ties).winners


@MANY
@given(rounds(RULES))
def test_count_respects_budget_exclusive_groups_and_withdrawals(case: Case) -> None:
    data, rule, ties = case
    counted = count(data, rule, ties)
    over = [t for t in counted.allocation.turns if t.outcome.endswith("_over")]
    assert counted.spent <= data.budget * (1 + rule.overshoot)
    assert len(over) == (counted.spent > data.budget)
    assert all(len(group & set(counted.winners)) <= 1 for group in rule.exclusive.values())
    assert not any(p.withdrawn and p.id in counted.winners for p in data.projects)
    assert sorted(counted.order) == sorted(p.id for p in data.projects)
    assert list(counted.winners) == [p for p in counted.order if p in counted.winners]


# The trace


@MANY
@given(rounds(RULES))
def test_supporters_starting_money_equals_paid_plus_remaining(case: Case) -> None:
    """Against every voter's purse, emptied by hand along the trace."""
    data, rule, ties = case
    counted = count(data, rule, ties)
    trace = counted.allocation.trace
    assert trace is not None
    project_flows = flows(counted)
    voters = [set(supported(data, ballot)) for ballot in expand_ballots(data)]
    left = [trace.start] * len(voters)
    payments = []
    for purchase in trace.purchases:
        paid = [
            min(m, purchase.price) if purchase.project in names else Fraction(0)
            for m, names in zip(left, voters, strict=True)
        ]
        assert sum(paid) == purchase.cost
        assert purchase.rho * purchase.cost == purchase.price
        backers = [m for m, names in zip(left, voters, strict=True) if purchase.project in names]
        assert purchase.full == sum(m >= purchase.price for m in backers)
        assert purchase.part == sum(0 < m < purchase.price for m in backers)
        left = [m - p for m, p in zip(left, paid, strict=True)]
        payments.append(paid)
    for project in data.projects:
        mine = [n for n, names in enumerate(voters) if project.id in names]
        flow = project_flows[project.id]
        assert flow.votes == len(mine)
        assert flow.paid == tuple(sum((paid[n] for n in mine), Fraction(0)) for paid in payments)
        assert flow.left == sum((left[n] for n in mine), Fraction(0))
        assert flow.start == flow.left + sum(flow.paid) == len(mine) * trace.start
        check_balances_per_round(counted, project, flow.start, flow.paid)


def check_balances_per_round(
    counted: Count, project: Project, start: Fraction, paid: tuple[Fraction, ...]
) -> None:
    """Its money before each purchase, and ρ as long as it could be bought."""
    trace = counted.allocation.trace
    assert trace is not None
    bought = {p.project: p for p in trace.purchases}
    balances = trace_project_positions(counted, project.id)
    assert [stand.round for stand in balances] == list(range(len(balances)))
    for stand in balances:
        assert stand.money == start - sum(paid[: stand.round])
        assert (stand.rho is None) == (stand.money < project.cost)
    if project.id in bought:
        assert balances[-1].rho == bought[project.id].rho


# Ties


@settings(max_examples=150, deadline=None)
@given(rounds(RULES))
@example((TIED_TWICE, Rule("mes+greedy"), Ties()))
@example((TIED_TWICE, Rule("mes_add1+greedy", step=2), Ties()))
def test_draw_is_required_exactly_when_tie_order_changes_winners(case: Case) -> None:
    """Against every draw of the lot."""
    data, rule, _ = case
    assume(len(data.projects) <= 4)
    names = [project.id for project in data.projects]
    draws = [
        count(data, rule, Ties("lot", {name: rank for rank, name in enumerate(order)}))
        for order in permutations(names)
    ]
    assert not any(drawn.needs_lot for drawn in draws)
    differ = len({frozenset(drawn.winners) for drawn in draws}) > 1
    assert bool(count(data, rule, Ties("lot")).needs_lot) == differ


PASSED = RoundData(
    (Project("c", 1), Project("d", 4), Project("e", 4), Project("f", 4)),
    distinct(Ballot(tuple(chosen)) for chosen in ("", "ce", "f", "c", "d", "fde")),
    9,
)
"""d and f are equal at one start, and e too at a higher: e is funded by e, f, d, and not by f, e, d."""


@MANY
@given(rounds(RULES))
@example((TIED_TWICE, Rule("mes+greedy"), Ties()))
@example((PASSED, Rule("mes_add1"), Ties()))
def test_tie_report_matches_recount_in_both_orders(case: Case) -> None:
    """Counted with the other order, the funded are those told."""
    data, rule, _ = case
    names = [project.id for project in sorted(data.projects, key=lambda p: (p.cost, p.id))]
    ties = Ties("lot", {name: rank for rank, name in enumerate(names)})
    counted = count(data, rule, ties)
    for tie in counted.ties:
        assert sorted(tie.order) == sorted(tie.other_order)
        assert set(tie.funded) != set(tie.other_funded)
        if tie.decided_by == "lot":
            moved = iter(tie.other_order)
            order = [next(moved) if name in tie.order else name for name in names]
            other = count(data, rule, Ties("lot", {name: rank for rank, name in enumerate(order)}))
            reported = set(tie.funded) | set(tie.other_funded)
            assert set(counted.winners) & reported == set(tie.funded)
            assert set(other.winners) & reported == set(tie.other_funded)
