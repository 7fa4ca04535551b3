"""Whoever answers a matter, shows it or says whether it is solved means what they read, and what they ticked."""

from __future__ import annotations

import pytest

from makers.matters import Reported
from makers.visits import Visits
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.service_requests import reply_actions
from micro_projects.neighbourhood.service_requests.actions import Stranger
from micro_projects.web.transactions import begin_write


def test_solved_is_said_of_the_answer_that_was_read(in_use: Reported) -> None:
    service_request, visits = in_use.answer(in_use.report(), "contractor1"), Visits(in_use.app, in_use.clock)
    stale_page = visits.opens("resident05", f"/matters/{service_request.code}")
    service_request = in_use.answer(
        in_use.not_solved(in_use.read(service_request)), "contractor1", "不修了，拆掉"
    )
    conflict_page = visits.presses("resident05", stale_page, "/reply", 409, solved="yes")
    assert "和您看到的不一样了" in conflict_page.text
    assert "不修了，拆掉" in conflict_page.text
    assert in_use.read(service_request).state == "answered"
    visits.presses("resident05", conflict_page, "/reply", solved="yes")
    assert in_use.read(service_request).state == "solved"


def test_a_second_yes_with_thanks_does_not_open_it_again(in_use: Reported) -> None:
    service_request, visits = in_use.answer(in_use.report(), "contractor1"), Visits(in_use.app, in_use.clock)
    stale_page = visits.opens("resident05", f"/matters/{service_request.code}")
    visits.presses("resident05", stale_page, "/reply", solved="yes", text="谢谢")
    visits.presses("resident05", stale_page, "/reply", 409, solved="yes", text="谢谢")
    assert in_use.read(service_request).state == "solved"


@pytest.mark.parametrize("at", ["/matters", "/supervise/matters"])
def test_an_answer_is_to_what_its_page_showed(in_use: Reported, at: str) -> None:
    service_request, visits = in_use.report(), Visits(in_use.app, in_use.clock)
    stale_page = visits.opens("contractor1", f"{at}/{service_request.code}")
    service_request = in_use.not_solved(in_use.answer(service_request, "contractor1"))
    conflict_page = visits.presses("contractor1", stale_page, "/answer", 409, text="昨天已经拧紧")
    assert "还是晃" in conflict_page.text
    assert in_use.read(service_request).state == "dispatched"
    visits.presses("contractor1", conflict_page, "/answer", text="换了一张")
    assert in_use.read(service_request).state == "answered"


def test_words_that_came_since_are_not_shown_unread(in_use: Reported) -> None:
    service_request, visits = in_use.report(who="", stranger=Stranger()), Visits(in_use.app, in_use.clock)
    stale_page = visits.opens("worker1", f"/matters/{service_request.code}")
    service_request = in_use.answer(service_request, "contractor1")
    with begin_write() as now:
        reply_actions.deny(Actor(service_request.reporter_id, ""), service_request, "三楼的王某弄坏的", now)
    conflict_page = visits.presses("worker1", stale_page, "/show", 409)
    assert "三楼的王某" not in visits.sees("", f"/matters/{service_request.code}")
    visits.presses("worker1", conflict_page, "/show")
    assert "三楼的王某" in visits.sees("", f"/matters/{service_request.code}")
