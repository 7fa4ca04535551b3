"""Paper ballots: printing, issuing, returning, double entry, rulings and counting."""

from __future__ import annotations

import pytest
from sqlalchemy import select
from voting.test_tasks import voting_tasks

from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.double_entry.next_steps import RULE
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import RollMark
from support import papers
from support.voting import VotingScenario

pytestmark = pytest.mark.fast


@pytest.mark.each_database
def test_paper_ballots_are_double_entered_and_counted_with_web_ballots(voting: VotingScenario) -> None:
    a, b, c = voting.codes
    voting.cast_many([[a]] * 20, first=1)
    serials = papers.handed_in(voting, ["resident21", "resident22", "resident23", "resident24"])
    papers.to_entering(voting)
    read = {serials[0]: "1 2", serials[1]: "3", serials[2]: "0", serials[3]: "2"}
    papers.enter_full_pass(voting, "worker1", read)
    assert paper_queries.entered(voting.round.id) == (0, 0, 0, 4)
    papers.enter_full_pass(voting, "worker2", read | {serials[3]: "3"})
    assert paper_queries.entered(voting.round.id) == (2, 1, 1, 0)
    rules = {login: RULE in voting_tasks(voting, login) for login in ("worker1", "worker2", "worker3")}
    assert rules == {"worker1": False, "worker2": False, "worker3": True}  # who read it does not rule on it
    papers.settle(voting, "worker3", serials[3], "2")
    assert paper_queries.entered(voting.round.id) == (3, 1, 0, 0)
    assert not paper_queries.ready(voting.round)
    papers.take_back(voting, 5, 6)
    papers.finish(voting, 4)
    assert paper_queries.ready(voting.round)
    voting.to(voting.clock.now())
    round_ = voting.round
    assert (round_.state, round_.ballots, round_.invalid) == ("counted", 23, 1)
    votes = {line.project.code: line.tally.votes for line in queries.result(round_.id) if line.tally}
    assert votes == {a: 21, b: 2, c: 1}


def test_paper_records_have_receipts_like_web_records(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 20, first=1)
    serials = papers.handed_in(voting, ["resident21"], spare=0)
    papers.to_entering(voting)
    for worker in ("worker1", "worker2"):
        papers.enter_full_pass(voting, worker, {serials[0]: "1"})
    papers.finish(voting, 1)
    voting.to(voting.clock.now())
    receipts = [record_content.read(text).receipt for _id, text in queries.records(voting.round.id)]
    assert {len(receipt) for receipt in receipts} == {64}
    assert len(set(receipts)) == 21


def test_paper_ballot_neither_replaces_nor_is_replaced(voting: VotingScenario) -> None:
    a = voting.codes[0]
    papers.print_sheets(voting, 3)
    papers.hand_out(voting, 1, 3)
    voting.cast("resident01", a)
    papers.hand_in(voting, "resident02", 2)
    for login in ("resident01", "resident02"):
        with pytest.raises(Refused, match="already_voted"):
            voting.cast(login, a)
        with pytest.raises(Refused, match="paper_is_in_already"):
            papers.hand_in(voting, login, 1)
    assert sorted(db.session.scalars(select(RollMark.channel))) == ["paper", "web"]
    assert (queries.sealed_count(voting.round.id), paper_queries.account(voting.round.id).used) == (1, 1)
    with pytest.raises(Refused) as no:
        papers.hand_in(voting, "resident03", 2)
    assert no.value.refusal.code == "stub_ended"


def test_hand_in_submitted_twice_is_recorded_once(voting: VotingScenario) -> None:
    papers.print_sheets(voting, 2)
    papers.hand_out(voting, 1, 2)
    papers.hand_in(voting, "resident01", 1, "the form's token")
    papers.hand_in(voting, "resident01", 1, "the form's token")
    assert paper_queries.account(voting.round.id).used == 1
    assert sheet_queries.handed_in(voting.round.id) == 1
