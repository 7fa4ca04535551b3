"""Ballots that wait at the same moment are written together, and each voter is answered for their own alone."""

from __future__ import annotations

import os
import threading
from functools import partial
from typing import Any

import pytest
from sqlalchemy import event

from micro_projects.community.people import queries as people
from micro_projects.extensions import db
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.actions import Sent, cast_all
from micro_projects.web.group_commit import together, waiting
from micro_projects.web.transactions import begin_write
from support.crowd import PATIENCE, at_once, codes
from support.voting import Story

pytestmark = [pytest.mark.each_database, pytest.mark.database_specific]


def sent(story: Story, login: str, *chosen: str) -> Sent:
    return Sent(story.actor(login), story.round.code, lambda form: Ballot(chosen), "", "")


def all_wait(story: Story, ballots: list[Sent]) -> tuple[list[Any], int]:
    """What each came to after all had waited for the same turn, and how often was written."""
    held, commits = threading.Event(), []
    note = commits.append

    def hold() -> None:
        with waiting(cast_all).turn:
            held.set()
            while len(waiting(cast_all).wishes) < len(ballots):
                os.sched_yield()
            event.listen(db.engine, "commit", note)

    def ask(ballot: Sent) -> Any:
        assert held.wait(PATIENCE)
        return together(ballot, cast_all)[0]

    answers = at_once(story.app, [hold, *(partial(ask, ballot) for ballot in ballots)])
    event.remove(db.engine, "commit", note)
    return answers[1:], len(commits)


def test_who_waits_together_is_written_together(voting: Story) -> None:
    a, b, _ = voting.codes
    ballots = [sent(voting, f"resident{n:02d}", (a, b)[n % 2]) for n in range(1, 9)]
    answers, commits = all_wait(voting, ballots)
    assert len({answer.code for answer in answers}) == 8  # each with a receipt of their own
    assert queries.turnout(voting.round.id) == {"web": 8}
    assert commits == 1


def test_one_who_is_refused_keeps_nobody_else_from_voting(voting: Story) -> None:
    a = voting.codes[0]
    ballots = [sent(voting, f"resident{n:02d}", a) for n in range(1, 6)]
    answers, _ = all_wait(voting, [*ballots, sent(voting, "neighbour01", a), sent(voting, "resident06")])
    assert codes(answers) == ["done"] * 5 + ["not_voter", "nothing_chosen"]
    assert queries.turnout(voting.round.id) == {"web": 5}


def test_one_whose_ballot_cannot_be_read_harms_nobody_else(voting: Story) -> None:
    def broken(form: str) -> Ballot:
        raise LookupError

    ballots = [sent(voting, f"resident{n:02d}", voting.codes[0]) for n in range(1, 4)]
    answers, _ = all_wait(voting, [ballots[0]._replace(read=broken), *ballots[1:]])
    assert isinstance(answers[0], LookupError)
    assert not any(isinstance(answer, Exception) for answer in answers[1:])
    assert queries.turnout(voting.round.id) == {"web": 2}


def test_of_two_ballots_of_one_voter_one_stays(voting: Story) -> None:
    a, b, _ = voting.codes
    answers, _ = all_wait(voting, [sent(voting, "resident01", a), sent(voting, "resident01", b)])
    assert len({answer.code for answer in answers}) == 2
    assert queries.turnout(voting.round.id) == {"web": 1}
    assert len(queries.sealed(voting.round.id)) == 1


def test_who_is_answered_does_not_wait_for_those_who_came_later(voting: Story) -> None:
    """Each would keep a thread from the voters at the door."""
    begun, back = threading.Event(), [threading.Event() for _ in range(4)]

    def process_batch(all_sent, now):
        if all_sent == ["later"]:
            return [all(returned.wait(PATIENCE) for returned in back)]
        begun.set()
        while not waiting(process_batch).wishes:
            os.sched_yield()
        return all_sent

    def hold() -> None:
        with waiting(process_batch).turn:
            held.set()
            while len(waiting(process_batch).wishes) < len(back):
                os.sched_yield()
        assert begun.wait(PATIENCE)
        return together("later", process_batch)[0]

    def ask(n: int) -> Any:
        assert held.wait(PATIENCE)
        answer = together(n, process_batch)[0]
        back[n].set()
        return answer

    held = threading.Event()
    assert at_once(voting.app, [hold, *(partial(ask, n) for n in range(4))]) == [True, 0, 1, 2, 3]


def test_a_ballot_counts_only_while_its_sign_in_holds(voting: Story, client, sign_in) -> None:
    def cast(login: str, **changed: Any) -> str:
        sign_in(login)
        with begin_write():
            account = people.account(login)
            for name, value in changed.items():
                setattr(account, name, value)
        answer = client.post(f"/rounds/{voting.round.code}/ballot", data={"choices": voting.codes[0]})
        return answer.location.partition("?")[0]

    assert cast("resident01", epoch=7) == "/sign-in"  # another password since
    assert cast("resident02", closed_at=voting.clock.now()) == "/sign-in"
    assert queries.turnout(voting.round.id) == {}
    assert cast("resident03") == f"/rounds/{voting.round.code}/ballot"
    assert queries.turnout(voting.round.id) == {"web": 1}
