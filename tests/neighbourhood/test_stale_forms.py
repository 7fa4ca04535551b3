"""Answering, publishing or confirming a service request applies only to what the form showed."""

from __future__ import annotations

import pytest

from builders.service_requests import ServiceRequestScenario
from builders.visitors import Visits
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.service_requests import reply_actions
from micro_projects.neighbourhood.service_requests.actions import GuestReporter
from micro_projects.web.transactions import begin_write
from support.client import read_refusal


def test_confirming_solved_from_stale_page_is_refused(in_use: ServiceRequestScenario) -> None:
    service_request, visits = in_use.answer(in_use.report(), "contractor1"), Visits(in_use.app, in_use.clock)
    stale_page = visits.opens("resident05", f"/matters/{service_request.code}")
    service_request = in_use.answer(
        in_use.not_solved(in_use.read(service_request)), "contractor1", "不修了，拆掉"
    )
    conflict_page = visits.presses("resident05", stale_page, "/reply", 409, solved="yes")
    assert read_refusal(conflict_page) == "changed_since_shown"
    assert "不修了，拆掉" in conflict_page.text
    assert in_use.read(service_request).state == "answered"
    visits.presses("resident05", conflict_page, "/reply", solved="yes")
    assert in_use.read(service_request).state == "solved"


def test_repeated_solved_reply_with_comment_does_not_reopen_request(in_use: ServiceRequestScenario) -> None:
    service_request, visits = in_use.answer(in_use.report(), "contractor1"), Visits(in_use.app, in_use.clock)
    stale_page = visits.opens("resident05", f"/matters/{service_request.code}")
    visits.presses("resident05", stale_page, "/reply", solved="yes", text="谢谢")
    visits.presses("resident05", stale_page, "/reply", 409, solved="yes", text="谢谢")
    assert in_use.read(service_request).state == "solved"


@pytest.mark.parametrize("at", ["/matters", "/supervise/matters"])
def test_answering_request_from_stale_page_is_refused(in_use: ServiceRequestScenario, at: str) -> None:
    service_request, visits = in_use.report(), Visits(in_use.app, in_use.clock)
    stale_page = visits.opens("contractor1", f"{at}/{service_request.code}")
    service_request = in_use.not_solved(in_use.answer(service_request, "contractor1"))
    conflict_page = visits.presses("contractor1", stale_page, "/answer", 409, text="昨天已经拧紧")
    assert "还是晃" in conflict_page.text
    assert in_use.read(service_request).state == "dispatched"
    visits.presses("contractor1", conflict_page, "/answer", text="换了一张")
    assert in_use.read(service_request).state == "answered"


def test_publishing_from_stale_page_does_not_reveal_unread_text(in_use: ServiceRequestScenario) -> None:
    service_request, visits = (
        in_use.report(who="", stranger=GuestReporter()),
        Visits(in_use.app, in_use.clock),
    )
    stale_page = visits.opens("worker1", f"/matters/{service_request.code}")
    service_request = in_use.answer(service_request, "contractor1")
    with begin_write() as now:
        reply_actions.deny(Actor(service_request.reporter_id, ""), service_request, "三楼的王某弄坏的", now)
    conflict_page = visits.presses("worker1", stale_page, "/show", 409)
    assert "三楼的王某" not in visits.sees("", f"/matters/{service_request.code}")
    visits.presses("worker1", conflict_page, "/show")
    assert "三楼的王某" in visits.sees("", f"/matters/{service_request.code}")
