"""Concurrent chairing, voting, leaving and closing, on both databases (invariant 7).

Votes acknowledged before the declaration are counted and later ones refused. In any order, the records are consistent
and match the live view.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any

import pytest
from sqlalchemy import func, select

from builders.council import Council, FakeAgendaSource
from micro_projects.deliberation.ballot_box.queries import count_ballots
from micro_projects.deliberation.council import integrity
from micro_projects.deliberation.council.live import state_updates
from micro_projects.deliberation.council.live.models import SessionLive
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import vote_actions, vote_rules
from micro_projects.deliberation.council.sessions import actions, queries
from micro_projects.deliberation.council.sessions.models import (
    CouncilVote,
    SecretBallot,
    SecretMark,
)
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.concurrency import run_concurrently

pytestmark = [pytest.mark.founded, pytest.mark.each_database]
Work = Callable[[], Any]


@pytest.fixture
def hall(council: tuple[Council, FakeAgendaSource]) -> Council:
    """A free motion, seconded, before 16 members."""
    sitting, waiting = council
    waiting.due = False
    sitting.convene("楼道", "停车")
    sitting.open(16)
    sitting.open_item(1)
    sitting.move("main", "每周清理。")
    sitting.second(1)
    return sitting


def make_motion_action(hall: Council, action: Callable[..., Any], by: str, *args: Any) -> Work:
    """One act on the session's first motion, by somebody, in a thread of its own."""
    code, actor = hall.code, hall.as_(by)

    def work() -> Any:
        session = queries.session(code)
        motion = queries.motion(session.id, 1)
        with begin_write() as now:
            return action(actor, session, motion, *args, now)

    return work


def votes(hall: Council, choices: dict[int, str]) -> list[Work]:
    """Members vote, each by oneself."""
    return [
        make_motion_action(hall, vote_actions.vote, f"council{n:02d}", choice)
        for n, choice in choices.items()
    ]


def refusals(answers: Sequence[Any]) -> Counter[str]:
    """How often each refusal was said; nothing else went wrong."""
    assert not [a for a in answers if isinstance(a, Exception) and not isinstance(a, Refused)], answers
    return Counter(a.refusal.code for a in answers if isinstance(a, Refused))


def assert_session_consistent(hall: Council) -> None:
    """Doctor finds nothing, and what is seen is what is kept."""
    assert [finding for check in integrity.CHECKS for finding in check()] == []
    row = db.session.get_one(SessionLive, hall.session.id, populate_existing=True)
    assert json.loads(row.state) == state_updates.state(hall.session)


@pytest.mark.parametrize("form", ["open", "secret"])
def test_concurrent_declarations_give_one_result_counting_accepted_votes(hall: Council, form: str) -> None:
    hall.call(1, form)
    hall.vote(1, yes=range(1, 7))
    hall.clock.forward(vote_rules.PATIENCE)  # who has not voted was waited for
    late = {n: "yes" if n % 2 else "no" for n in range(7, 17)}
    cast = votes(hall, late)
    chairs = [make_motion_action(hall, vote_actions.declare, who) for who in ("moderator", "moderator2")]
    answers = run_concurrently(hall.app, [*cast[:5], *chairs, *cast[5:]])
    assert refusals(answers).keys() <= {"not_voting"}
    (result,) = [a for a in answers if isinstance(a, str)]
    arrived = [n for n, a in zip(late, answers[:5] + answers[7:], strict=True) if a is None]
    motion = hall.motion(1)
    assert motion.state == result
    ayes = 6 + sum(late[n] == "yes" for n in arrived)
    assert (motion.ayes, motion.noes) == (ayes, sum(late[n] == "no" for n in arrived))
    assert len(hall.hall.voted(motion)) == 6 + len(arrived)
    assert_session_consistent(hall)


@pytest.mark.parametrize("form", ["open", "secret", "roll_call"])
def test_concurrent_votes_by_one_member_count_once(hall: Council, form: str) -> None:
    hall.call(1, form)
    answers = run_concurrently(hall.app, votes(hall, {1: "yes"}) * 4 + votes(hall, {1: "no"}) * 4)
    refused = refusals(answers)
    assert refused == {"roll_call": {"roll_final": 7}, "secret": {"voted_already": 7}}.get(form, {})
    assert (
        db.session.scalar(select(func.count()).select_from(SecretMark if form == "secret" else CouncilVote))
        == 1
    )
    assert count_ballots(hall.session.id) == (form == "secret")
    assert hall.hall.voted(hall.motion(1)) == {hall.member(1).id}
    assert_session_consistent(hall)


def test_closing_session_and_calling_vote_are_mutually_exclusive(hall: Council) -> None:
    """Either the vote was called first and closing is refused, or closed first and nobody votes any more."""
    code, chair = hall.code, hall.as_("moderator2")

    def close() -> bool:
        session = queries.session(code)
        with begin_write() as now:
            return actions.close(chair, session, now)

    answers = run_concurrently(
        hall.app, [make_motion_action(hall, vote_actions.call_vote, "moderator"), close]
    )
    assert sum(refusals(answers).values()) == 1
    if answers[0] == "voting":
        assert refusals(answers) == {"vote_running": 1}
        assert hall.session.state == "open"
    else:
        assert (answers[1], hall.motion(1).state) == (True, "lapsed")
    assert_session_consistent(hall)


@pytest.mark.parametrize("form", ["open", "secret"])
def test_vote_of_member_leaving_concurrently_is_not_counted(hall: Council, form: str) -> None:
    """Never a vote of somebody who is gone: it goes with them, or is refused."""
    hall.call(1, form)
    hall.vote(1, yes=range(1, 8))
    code, who = hall.code, hall.member(8)

    def leave() -> None:
        session = queries.session(code)
        with begin_write() as now:
            actions.leave(who, session, who.id, now)

    answers = run_concurrently(
        hall.app, [*votes(hall, {8: "yes"}), leave, *votes(hall, {9: "yes", 10: "no"})]
    )
    if form == "secret" and not isinstance(answers[0], Refused):
        # A secret ballot cannot be taken out of the box, so the vote is called off and taken again.
        assert (hall.motion(1).state, hall.hall.voted(hall.motion(1))) == ("seconded", set())
        hall.call(1, form)
        hall.vote(1, yes=(*range(1, 8), 9), no=(10,))
    else:
        assert refusals(answers).keys() <= {"not_here"}
    assert hall.hall.voted(hall.motion(1)) == {hall.member(n).id for n in (*range(1, 8), 9, 10)}
    assert hall.declare(1) == "carried"
    assert (hall.motion(1).ayes, hall.motion(1).entitled) == (8, 15)
    if form == "secret":
        assert db.session.scalar(select(func.count()).select_from(SecretBallot)) == 9
    assert_session_consistent(hall)


def test_concurrent_chairs_open_only_one_agenda_item(hall: Council) -> None:
    hall.put_off(1)
    with begin_write() as now:
        motion_actions.move_new_item(hall.member(1), hall.session, "另一件", now)
    code = hall.code

    def opening(by: str, number: int) -> Work:
        actor = hall.as_(by)

        def work() -> int:
            session = queries.session(code)
            item = queries.item(session.id, number)
            with begin_write() as now:
                motion_actions.open_item(actor, session, item, now)
            return number

        return work

    answers = run_concurrently(hall.app, [opening("moderator", 2), opening("moderator2", 3)] * 2)
    (opened,) = [a for a in answers if isinstance(a, int)]
    assert refusals(answers).keys() <= {"other_item_open", "wrong_state"}
    assert [i.number for i in hall.hall.items if i.state == "open"] == [opened]
    assert_session_consistent(hall)


def test_concurrent_roll_call_entries_keep_session_consistent(hall: Council) -> None:
    """Each answer and each silence is taken once, in the order of the seats."""
    hall.call(1, "roll_call")

    def recorded(by: str, n: int) -> Work:
        return make_motion_action(hall, record, by, hall.member(n).id)

    def record(by: Any, session: Any, motion: Any, person_id: int, now: datetime) -> None:
        vote_actions.record_votes(by, session, motion, [person_id], "yes", now)

    passing = make_motion_action(hall, vote_actions.pass_over, "moderator2", hall.member(1).id)
    answers = run_concurrently(
        hall.app, [recorded("moderator", 1), passing, recorded("moderator2", 1), passing]
    )
    assert refusals(answers).keys() <= {"roll_final", "not_your_turn"}
    assert [a for a in answers if a is None]
    assert_session_consistent(hall)
