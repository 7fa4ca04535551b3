"""Membership changes before a session, during it and before its minutes are signed."""

from __future__ import annotations

from datetime import timedelta

import pytest
from deliberation.council.committee.test_committee import carry, draft
from deliberation.council.seats.test_members import leave, run_action, today

from builders.council import Council
from builders.objections import Objecting
from micro_projects.deliberation.council import integrity, next_steps
from micro_projects.deliberation.council.apologies import actions as apology_actions
from micro_projects.deliberation.council.seats import member_actions
from micro_projects.deliberation.council.sessions import queries
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_member_whose_term_ends_mid_session_stays_in_minutes(council: Council) -> None:
    council.convene("楼道堆物")
    council.open()
    council.open_item()
    council.move("main", "请物业每周清理。")
    council.second(1)
    council.clock.forward(timedelta(minutes=10))
    mover = council.member(1)
    run_action(member_actions.resign, mover, council.founded.place(), today(council))
    council.call()
    council.vote(yes=range(2, 17))
    council.declare()
    council.close()
    visits = Objecting(council)
    minutes = visits.sees("", f"/sessions/{council.code}/minutes")
    assert minutes.count(mover.name) >= 2  # as present, and as the mover
    assert f"{mover.name}动议" in visits.sees("", f"/sessions/{council.code}")
    assert [found for check in integrity.CHECKS for found in check()] == []


def test_departed_recused_member_is_not_minuted_as_silent(council: Council) -> None:
    council.convene("楼道堆物")
    council.open(17)
    council.open_item()
    council.recuse(17)
    council.move("main", "请物业每周清理。")
    council.second(1)
    council.call()
    council.vote(yes=range(1, 16))
    council.declare()
    council.clock.forward(timedelta(minutes=5))
    run_action(member_actions.resign, council.member(17), council.founded.place(), today(council))
    council.close()
    minutes = Objecting(council).sees("", f"/sessions/{council.code}/minutes")
    assert f"在场未表态：{council.member(16).name}。" in minutes


def test_term_ending_during_quorum_wait_is_minuted_as_leaving(council: Council) -> None:
    council.convene("楼道堆物")
    council.open(14)
    council.clock.forward(timedelta(minutes=5))
    council.go(14)
    council.clock.forward(timedelta(minutes=1))
    leaves = council.member(13)
    run_action(member_actions.resign, leaves, council.founded.place(), today(council))
    council.clock.forward(timedelta(hours=2))
    council.tick()
    minutes = Objecting(council).sees("", f"/sessions/{council.code}/minutes")
    for expected in ("现场到会14人", f"09:06，{leaves.name}离会", "应到20人，法定人数14人，在场12人"):
        assert expected in minutes
    council.draw()
    council.sign()
    assert council.session.state == "stood"
    assert [found for check in integrity.CHECKS for found in check()] == []


def test_signers_are_drawn_among_those_who_can_still_sign(council: Council) -> None:
    council.convene("楼道堆物")
    council.open()
    council.close()
    for n in range(1, 14):
        leave(council, n)
    council.clock.forward(timedelta(days=1))
    council.draw()
    drawn = {line.person_id for line in queries.sign_lines(council.session.id) if line.part == "member"}
    assert drawn < {council.member(n).id for n in (14, 15, 16)}
    council.sign()
    assert council.session.state == "stood"


def test_a_signer_who_has_left_is_not_asked_to_sign(council: Council) -> None:
    council.convene("楼道堆物")
    council.open()
    council.close()
    council.draw()
    drawn = {line.person_id for line in queries.sign_lines(council.session.id) if line.part == "member"}
    n = next(n for n in range(1, 17) if council.member(n).id in drawn)
    leave(council, n)
    council.clock.forward(timedelta(days=1))
    assert "请您签署" not in Objecting(council).sees(f"council{n:02d}", f"/sessions/{council.code}/minutes")


@pytest.mark.each_database
def test_departed_members_apology_does_not_affect_quorum(council: Council) -> None:
    council.convene("楼道堆物")
    away = [council.member(n).id for n in range(1, 8)]
    run_action(apology_actions.excuse, council.moderator, council.session, away)
    for n in range(1, 4):
        leave(council, n)
    council.clock.forward(timedelta(days=1))
    assert next_steps.TOO_FEW not in [
        item.what for item in list_package_tasks("council", council.moderator, council.now)
    ]


def test_committee_page_lists_only_current_members(council: Council) -> None:
    draft(council)
    council.convene()
    carry(council)
    gone = council.member(1).name
    leave(council, 1)
    council.clock.forward(timedelta(days=1))
    page = Objecting(council).sees("", "/c/FT-LH/council/committee")
    assert ("由6位成员" in page, gone in page) == (True, False)


@pytest.mark.parametrize("form", ["roll_call", "secret"])
def test_vote_is_removed_when_term_ends_during_voting(council: Council, form: str) -> None:
    council.convene("楼道堆物")
    council.open()
    council.open_item()
    council.move("main", "请物业每周清理。")
    council.second(1)
    council.call(form=form)
    council.vote(yes=range(1, 6))
    run_action(member_actions.resign, council.member(3), council.founded.place(), today(council))
    if form == "secret":  # nobody can tell which ballot to take out, so the vote starts again
        assert council.motion().state != "voting"
        council.call(form=form)
        council.vote(yes=[1, 2, 4, 5])
    council.vote(yes=range(6, 17))
    assert council.declare() == "carried"
    assert (council.motion().ayes, council.motion().entitled) == (15, 15)
    council.close()
    assert [found for check in integrity.CHECKS for found in check()] == []
