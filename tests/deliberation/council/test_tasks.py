"""Council tasks are limited to the role's area, and sessions appear as appointments, not deadlines."""

from dataclasses import replace
from datetime import timedelta

import pytest

from micro_projects.deliberation.council import next_steps
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.kernel.actor import Holding
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.task_lists import find_task_lines, list_package_tasks

pytestmark = pytest.mark.founded


@pytest.mark.parametrize(("role", "login"), [("moderator", "moderator"), ("council_member", "council01")])
def test_seat_in_another_community_creates_no_tasks(council, waiting, clock, role, login):
    council.convene("楼道")
    here, worker = council.as_(login), council.as_("worker1")
    elsewhere = replace(worker, holdings=(*worker.holdings, Holding(role, 10**6, "/elsewhere/")))

    def sessions(actor):
        return [
            item.args["code"]
            for item in list_package_tasks("council", actor, clock.now())
            if "code" in item.args
        ]

    assert sessions(here) == [council.code]
    assert sessions(elsewhere) == []


@pytest.mark.parametrize("login", ["moderator", "council01"])
def test_a_session_is_not_overdue_on_its_own_day(council, waiting, clock, client, login):
    starts_at = council.convene("楼道").starts_at

    def line():
        (found,) = (
            task for task in find_task_lines(council.as_(login), clock.now(), council.code) if task["begins"]
        )
        return found["late"], found["today"]

    assert line() == (False, False)
    clock.move_to(starts_at)
    assert line() == (False, True)
    council.begin()
    clock.forward(timedelta(minutes=10))
    assert line() == (False, True)
    client.post("/sign-in", data={"login": login, "password": PASSWORD})
    page = client.get("/desk").text
    assert "就在今天" in page
    assert "逾期" not in page
    clock.forward(timedelta(days=1))
    tasks = [
        (task["url"], task["late"]) for task in find_task_lines(council.as_(login), clock.now(), council.code)
    ]
    assert tasks == ([(f"/sessions/{council.code}/paper", False)] if login == "moderator" else [])


@pytest.mark.each_database
def test_correction_of_signed_minutes_requires_new_signature(council, waiting, clock):
    council.convene()
    council.open()
    council.close()

    def asked():
        return next_steps.SIGN in [
            item.what for item in list_package_tasks("council", council.moderator, clock.now())
        ]

    for correction in (1, 2):
        assert asked()
        with begin_write() as now:
            minutes_actions.sign(council.moderator, council.session, now)
        assert not asked()
        clock.forward(timedelta(minutes=1))
        with begin_write() as now:
            minutes_actions.suggest(council.member(1), council.session, correction, "另有记录。", now)
            minutes_actions.decide_suggestion(council.moderator, council.session, correction, True, "", now)
