"""A round's normal path: freeze, open, cast, close, decrypt, count, adopt and post D3."""

from __future__ import annotations

from collections import Counter

import pytest

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds import queries, record_content
from support.lookups import find_result_notice
from support.voting import VotingScenario

pytestmark = pytest.mark.fast


@pytest.mark.each_database
def test_round_runs_from_casting_through_count_to_result_notice(voting: VotingScenario) -> None:
    a, b, c = voting.codes
    ballots = [[a, b]] * 9 + [[b]] * 4 + [[c]] * 3
    voting.cast_many(ballots)
    assert queries.turnout(voting.round.id) == {"web": 16}
    round_ = voting.close()
    assert round_.state == "counted"
    assert round_.ballots == 16
    assert not queries.sealed(round_.id)
    plain: Counter[str] = Counter()
    for _, content in queries.records(round_.id):
        plain.update(record_content.ballot(content).projects)
    assert plain == {a: 9, b: 13, c: 3}
    lines = {line.project.code: line for line in queries.result(round_.id)}
    assert {code: line.tally.votes for code, line in lines.items() if line.tally} == plain
    funded = {code for code, line in lines.items() if line.allocation and line.allocation.funded}
    assert funded == {a, b}  # c has 3 votes, the threshold is 5
    states = {p.code: p.state for p in db.session.query(Proposal)}
    assert states == {a: "selected", b: "selected", c: "not_funded"}
    assert round_.key_destroyed_at is not None
    round_ = voting.adopt()
    assert round_.state == "adopted"
    notice = find_result_notice(round_.id)
    assert notice is not None
    assert notice.kind == "D3"
    assert {s.code for s in log_queries.subjects(notice.id)} == {a, b, c, round_.code}
