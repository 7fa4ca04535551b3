"""Supervisors' acknowledgement of their guide, and their final reports."""

from __future__ import annotations

import re
from datetime import datetime, timedelta

import pytest

from builders.oversight import SupervisionScenario
from micro_projects.community.inbox.models import Notification
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.server import scheduler
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.supervision.oversight.visits import report_actions, report_queries
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.lookups import count_unread, list_done_work

pytestmark = [pytest.mark.founded, pytest.mark.integration]
REPORT_FIELDS = {"looked": "每周看一次座椅。", "good": "装得很稳。", "wrong": "有一张晚了三天。"}


def text(answer) -> str:
    return answer.get_data(as_text=True)


def signed_in(client, login: str):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    return client


@pytest.mark.parametrize("login", ["", "resident20"])
def test_supervisor_guide_is_public_as_page_and_pdf(works: SupervisionScenario, client, login: str) -> None:
    works.drawn()
    if login:
        signed_in(client, login)
    here = f"/projects/{works.code}/supervise/guide"
    page = text(client.get(here))
    assert "暂缓下一笔付款" in page
    assert "已阅读，查看今日任务" not in page
    assert client.get(f"{here}.pdf").data.startswith(b"%PDF")


def test_guide_pdf_is_one_page_and_large_print_is_longer(works: SupervisionScenario, client) -> None:
    from micro_projects.web.pdf.render import pages

    works.born()
    here = f"/projects/{works.code}/supervise/guide"
    assert pages(client.get(f"{here}.pdf").data) == 1
    assert pages(client.get(f"{here}-large.pdf").data) > 1


def test_supervisors_confirm_reading_guide_and_status_is_shown(works: SupervisionScenario, client) -> None:
    works.drawn()
    first, second = works.seated()
    signed_in(client, first)
    here = f"/projects/{works.code}/supervise/guide"
    notified_urls = db.session.scalars(
        db.select(Notification.url).where(Notification.person_id == works.person(first))
    )
    assert here in set(notified_urls)
    assert "请先阅读监督员须知" in text(client.get("/supervise"))
    assert client.post(here).headers["Location"].endswith("/supervise")
    assert "您已阅读" in text(client.get(here))
    assert "请先阅读监督员须知" not in text(client.get("/supervise"))
    assert "阅读监督员须知" not in text(client.get(f"/projects/{works.code}/oversight"))
    signed_in(client, second).post(here)
    assert "均已阅读监督员须知" in text(client.get(f"/projects/{works.code}/oversight"))
    assert signed_in(client, works.standing_by()[0]).post(here).status_code == 403


@pytest.mark.each_database
def test_supervisor_who_left_early_is_invited_to_report_but_never_shown_as_owing_it(
    works: SupervisionScenario, client
) -> None:
    works.drawn()
    first, second = works.seated()
    with begin_write() as now:
        seat_actions.leave(works.as_(first), works.project, now)
    before = count_unread(works.person(first))
    works.pass_days(0.1)
    assert count_unread(works.person(first)) == before + 1
    for _ in range(3):
        works.pass_days(rules.REPORT_DAYS)
    assert count_unread(works.person(first)) == before + 1
    assert "oversight.report" not in [job.name for job in scheduler.list_candidate_jobs()]
    assert report_queries.list_reports(works.project.id) == []
    with pytest.raises(Refused) as caught, begin_write() as now:
        report_actions.report(works.as_(second), works.project, "a", "b", "c", now)
    assert caught.value.refusal.code == "report_early"


def test_supervisor_who_still_serves_is_reminded_but_never_shown_as_owing_a_report(
    works: SupervisionScenario, client
) -> None:
    first = works.drawn().seated()[0]
    before = count_unread(works.person(first))
    with begin_write() as now:
        report_actions.ask_report(
            CLOCK_ACTOR, report_queries.seat(works.project.id, works.person(first)), now
        )
    for _ in range(2):
        works.pass_days(rules.REPORT_DAYS)
    assert count_unread(works.person(first)) >= before + 2
    assert "监督员小结" not in text(client.get(f"/projects/{works.code}/oversight"))


@pytest.mark.each_database
@pytest.mark.parametrize("down", [timedelta(), timedelta(days=2)], ids=["at once", "after an outage"])
def test_report_request_and_reminder_are_sent_on_first_due_tick(
    works: SupervisionScenario, down: timedelta
) -> None:
    def done_at(at: datetime) -> int:
        works.clock.move_to(at)
        works.pass_days(0)
        return len(list_done_work("oversight.report"))

    def leaves(login: str) -> None:
        with begin_write() as now:
            seat_actions.leave(works.as_(login), works.project, now)

    first, second = works.drawn().seated()
    week, minute = timedelta(days=rules.REPORT_DAYS), timedelta(minutes=1)
    start = works.now.replace(minute=10) + timedelta(hours=1)
    assert done_at(start) == 0
    leaves(first)
    assert done_at(start) == 1
    with begin_write() as now:
        report_actions.report(works.as_(first), works.project, "a", "b", "c", now)
    start += week
    assert done_at(start) == 1  # whoever wrote is not reminded, but keeps the clock looking
    leaves(second)
    assert done_at(start + minute) == 2
    assert done_at(start + week) == 2
    assert done_at(start + week + minute + down) == 3


def name(works: SupervisionScenario, login: str) -> str:
    from micro_projects.community.people.queries import names

    return names([works.person(login)])[works.person(login)]


def test_discharged_reserve_is_not_listed_as_having_served(works: SupervisionScenario, client) -> None:
    served, stood_by = works.drawn().seated()[0], works.standing_by()[-1]
    with begin_write() as now:
        for seat in queries.seats(works.project.id):
            if seat.person_id in (works.person(served), works.person(stood_by)):
                seat_actions.discharge(CLOCK_ACTOR, seat, now)
    page = text(client.get(f"/projects/{works.code}/oversight"))
    listed = dict(re.findall(r"<dt>(.*?)</dt>\s*<dd>(.*?)</dd>", page))
    assert listed["已卸任"] == name(works, served)
    assert listed["曾为候补，未上任"] == name(works, stood_by)


def test_final_report_is_previewed_then_published_and_immutable(works: SupervisionScenario, client) -> None:
    works.drawn()
    first = works.seated()[0]
    with begin_write() as now:
        seat_actions.leave(works.as_(first), works.project, now)
    signed_in(client, first)
    here = f"/projects/{works.code}/supervise/report"
    empty = client.post(here, data={**REPORT_FIELDS, "wrong": " "})
    assert empty.status_code == 422
    assert REPORT_FIELDS["good"] in text(empty)
    client.confirms = False
    shown = text(client.post(here, data=REPORT_FIELDS))
    assert all(sentence in shown for sentence in REPORT_FIELDS.values())
    assert not report_queries.list_reports(works.project.id)
    client.confirms = True
    assert client.post(here, data=REPORT_FIELDS).status_code == 303
    page = text(client.get(f"/projects/{works.code}/oversight"))
    assert all(sentence in page for sentence in REPORT_FIELDS.values())
    assert "supervision.report" in [entry.kind for entry in log_queries.entries_of(works.project.ref)]
    again = client.post(here, data=REPORT_FIELDS)
    assert read_refusal(text(again)) == "reported_already"
    assert signed_in(client, "resident20").get(here).status_code == 403


@pytest.mark.each_database
@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE supervisor_report SET good = 'x'",
        "DELETE FROM supervisor_report",
        "INSERT INTO supervisor_report (supervisor_id, looked, good, wrong, at) "
        "SELECT id, 'a', 'b', 'c', state_since FROM supervisor WHERE state = 'reserve' LIMIT 1",
    ],
)
def test_database_rejects_tampering_with_final_reports(works: SupervisionScenario, statement: str) -> None:
    works.drawn()
    first = works.seated()[0]
    with begin_write() as now:
        seat_actions.leave(works.as_(first), works.project, now)
    with begin_write() as now:
        report_actions.report(works.as_(first), works.project, *REPORT_FIELDS.values(), now)
    with pytest.raises(Exception, match="refused"), begin_write():
        db.session.execute(db.text(statement))
