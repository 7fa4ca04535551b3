"""Counterfactuals agree with another implementation; pabumeasures.json records how it was run."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from micro_projects.voting.counting import Ballot, Project, RoundData, Rule, Ties, count, distinct, explain

pytestmark = pytest.mark.integration

ROUNDS = json.loads((Path(__file__).parent / "pabumeasures.json").read_text())["rounds"]


@pytest.mark.parametrize("rule", ["greedy", "mes"])
def test_highest_cost_and_votes_needed_match_pabumeasures(rule: str) -> None:
    asked = 0
    for known in ROUNDS:
        projects = tuple(Project(name, cost) for name, cost in known["costs"].items())
        data = RoundData(projects, distinct(Ballot(tuple(vote)) for vote in known["votes"]), known["budget"])
        counted = count(data, Rule(rule), Ties("cost"))
        theirs = known["rules"][rule]
        assert set(counted.winners) == set(theirs["winners"])
        why = explain(counted)
        for project, (cost, published, corrected) in theirs["unfunded"].items():
            assert (why[project].highest_cost or 0) == cost
            assert why[project].more_votes == corrected
            assert published is None or corrected <= published
            asked += 1
    assert asked > 100
