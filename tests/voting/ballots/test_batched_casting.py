"""Concurrent ballots are written in one batch, and each voter gets their own result."""

from __future__ import annotations

import os
import threading
from functools import partial
from typing import Any

import pytest
from sqlalchemy import event

from builders.phones import copy_browser
from micro_projects.community.people import queries as people_queries
from micro_projects.extensions import db
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.actions import BallotSubmission, cast_all
from micro_projects.web.group_commit import get_queue, write_in_group
from micro_projects.web.transactions import begin_write
from support.concurrency import TIMEOUT, outcome_codes, run_concurrently
from support.voting import VotingScenario

pytestmark = pytest.mark.each_database


def sent(story: VotingScenario, login: str, *chosen: str) -> BallotSubmission:
    return BallotSubmission(story.actor(login), story.round.code, lambda form: Ballot(chosen), "", "")


def cast_in_one_batch(story: VotingScenario, ballots: list[BallotSubmission]) -> tuple[list[Any], int]:
    """What each came to after all had waited for the same turn, and how often was written."""
    held, commits = threading.Event(), []
    note = commits.append

    def hold() -> None:
        with get_queue(cast_all).turn:
            held.set()
            while len(get_queue(cast_all).wishes) < len(ballots):
                os.sched_yield()
            event.listen(db.engine, "commit", note)

    def ask(ballot: BallotSubmission) -> Any:
        assert held.wait(TIMEOUT)
        return write_in_group(ballot, cast_all)[0]

    answers = run_concurrently(story.app, [hold, *(partial(ask, ballot) for ballot in ballots)])
    event.remove(db.engine, "commit", note)
    return answers[1:], len(commits)


def test_simultaneous_ballots_are_written_in_one_commit(voting: VotingScenario) -> None:
    a, b, _ = voting.codes
    ballots = [sent(voting, f"resident{n:02d}", (a, b)[n % 2]) for n in range(1, 9)]
    answers, commits = cast_in_one_batch(voting, ballots)
    assert len({answer.code for answer in answers}) == 8  # each with a receipt of their own
    assert queries.turnout(voting.round.id) == {"web": 8}
    assert commits == 1


def test_refused_ballot_does_not_block_rest_of_batch(voting: VotingScenario) -> None:
    a = voting.codes[0]
    ballots = [sent(voting, f"resident{n:02d}", a) for n in range(1, 6)]
    answers, _ = cast_in_one_batch(
        voting, [*ballots, sent(voting, "neighbour01", a), sent(voting, "resident06")]
    )
    assert outcome_codes(answers) == ["done"] * 5 + ["not_voter", "nothing_chosen"]
    assert queries.turnout(voting.round.id) == {"web": 5}


def test_unreadable_ballot_does_not_block_rest_of_batch(voting: VotingScenario) -> None:
    def broken(form: str) -> Ballot:
        raise LookupError

    ballots = [sent(voting, f"resident{n:02d}", voting.codes[0]) for n in range(1, 4)]
    answers, _ = cast_in_one_batch(voting, [ballots[0]._replace(read=broken), *ballots[1:]])
    assert isinstance(answers[0], LookupError)
    assert not any(isinstance(answer, Exception) for answer in answers[1:])
    assert queries.turnout(voting.round.id) == {"web": 2}


def test_two_ballots_of_one_voter_in_a_batch_store_one(voting: VotingScenario) -> None:
    a, b, _ = voting.codes
    first = sent(voting, "resident01", a)._replace(sheet="one page")
    with begin_write(shared=True) as now:
        receipt, resent, second = cast_all([first, first, sent(voting, "resident01", b)], now)
    assert (resent, second.refusal.code) == (receipt, "already_voted")
    assert queries.turnout(voting.round.id) == {"web": 1}
    assert len(queries.sealed(voting.round.id)) == 1


def test_finished_batch_returns_without_waiting_for_next_batch(voting: VotingScenario) -> None:
    """Each would keep a thread from the voters at the door."""
    begun, back = threading.Event(), [threading.Event() for _ in range(4)]

    def process_batch(all_sent, now):
        if all_sent == ["later"]:
            return [all(returned.wait(TIMEOUT) for returned in back)]
        begun.set()
        while not get_queue(process_batch).wishes:
            os.sched_yield()
        return all_sent

    def hold() -> None:
        with get_queue(process_batch).turn:
            held.set()
            while len(get_queue(process_batch).wishes) < len(back):
                os.sched_yield()
        assert begun.wait(TIMEOUT)
        return write_in_group("later", process_batch)[0]

    def ask(n: int) -> Any:
        assert held.wait(TIMEOUT)
        answer = write_in_group(n, process_batch)[0]
        back[n].set()
        return answer

    held = threading.Event()
    assert run_concurrently(voting.app, [hold, *(partial(ask, n) for n in range(4))]) == [True, 0, 1, 2, 3]


def test_ballot_from_revoked_session_is_not_counted(voting: VotingScenario, client, sign_in) -> None:
    def cast(login: str, **changed: Any) -> str:
        sign_in(login)
        with begin_write():
            account = people_queries.account(login)
            for name, value in changed.items():
                setattr(account, name, value)
        answer = client.post(f"/rounds/{voting.round.code}/ballot", data={"choices": voting.codes[0]})
        return answer.location.partition("?")[0]

    assert cast("resident01", epoch=7) == "/sign-in"  # another password since
    assert cast("resident02", closed_at=voting.clock.now()) == "/sign-in"
    sign_in("resident04")
    copy = copy_browser(client)
    client.post("/sign-out")
    answer = copy.post(f"/rounds/{voting.round.code}/ballot", data={"choices": voting.codes[0]})
    assert answer.location.startswith("/sign-in")
    assert queries.turnout(voting.round.id) == {}
    assert cast("resident03") == f"/rounds/{voting.round.code}/ballot"
    assert queries.turnout(voting.round.id) == {"web": 1}
