"""A problem report from submission through routing and escalation to the reporter's confirmation."""

from __future__ import annotations

from contextlib import contextmanager
from datetime import timedelta

import pytest

from builders.problem_reports import Neighbourhood
from micro_projects.community.inbox.models import Notification
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.problem_reports import actions, clusters, joint_handling_actions
from micro_projects.neighbourhood.problem_reports.rules import Spot
from micro_projects.neighbourhood.service_requests import handler_actions, page_queries, queries
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.web.transactions import begin_write
from support import integrity_checks
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.fast]


@contextmanager
def refused(code: str):
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code
    db.session.rollback()


def history_actions(report: ServiceRequest) -> list[str]:
    return [turn.act for turn in queries.list_history_entries(report.id)]


def was_notified(here: Neighbourhood, login: str, text: str) -> bool:
    query = db.select(Notification.msgid).where(Notification.person_id == here.as_(login).id)
    return any(text in msgid for msgid in db.session.scalars(query))


@pytest.mark.parametrize(
    ("text", "office", "days"),
    [
        ("三号楼下面灯坏了", "officer", 3),  # in a resident's words
        ("楼道口垃圾堆放", "grid", 1),
        ("窨井盖没了，会掉下去", "worker", 1),
        ("我家楼上很怪", "worker", 10),  # no line fits: the community first
    ],
)
def test_duty_list_determines_responsible_office_and_deadline(
    here: Neighbourhood, text: str, office: str, days: int
) -> None:
    report = here.trouble(text)
    assert (report.kind, report.office, report.state) == ("trouble", office, "dispatched")
    assert report.due_at is not None
    weekdays = {1: 2, 3: 4, 10: 15}[days]  # to midnight after that working day, from a Monday
    assert (report.due_at - here.now).days + 1 == weekdays


def test_grid_worker_handles_only_grid_level_reports_in_own_grid(here: Neighbourhood) -> None:
    mine, other = here.trouble("垃圾没人收"), here.trouble("垃圾没人收", "resident06", grid="FT-LH-G2")
    assert (mine.office, other.office) == ("grid", "worker")  # nobody is there for the second grid alone
    above = here.trouble("太吵")
    assert [
        item.args["code"] for item in list_package_tasks("neighbourhood", here.as_("resident40"), here.now)
    ] == [mine.code]
    assert mine.code not in [
        item.args["code"] for item in list_package_tasks("neighbourhood", here.as_("worker1"), here.now)
    ]
    for report in (other, above):
        with refused("matter_not_yours" if report is above else "not_allowed"), begin_write() as now:
            handler_actions.answer(here.as_("resident40"), report, "好了", now)
    assert here.says(here.answer(mine, "resident40"), True).state == "solved"


def test_work_done_in_time_and_typed_late_counts_as_in_time(here: Neighbourhood) -> None:
    report, day = here.trouble("垃圾没人收"), here.now.date()
    here.pass_days(5)
    report = here.read(report)
    assert report.overdue_at is not None
    with refused("real_day_early"), begin_write() as now:
        handler_actions.answer(here.as_("worker1"), report, "已清运", now, done_on=day - timedelta(1))
    with begin_write() as now:
        handler_actions.answer(here.as_("worker1"), report, "已清运", now, done_on=day)
    assert page_queries.total(page_queries.figures(report.place_id)).in_time == 1


@pytest.mark.each_database
def test_overdue_report_escalates_level_by_level_to_district(here: Neighbourhood) -> None:
    report = here.trouble("垃圾没人收")
    for office in ("worker", "officer", "district", "district"):
        here.pass_days(5)
        report = here.read(report)
        assert report.office == office
    assert history_actions(report) == ["report", *["overdue"] * 4]
    assert was_notified(here, "resident05", "到期尚无答复记录")


def test_handler_can_categorise_unmatched_report_once(here: Neighbourhood) -> None:
    report = here.trouble("那个东西又来了")
    with begin_write() as now:
        joint_handling_actions.classify(here.as_("worker1"), report, "FT-D1", now)
    report = here.read(report)
    assert (report.office, report.about_title) == ("officer", "路灯不亮（第1网格）")
    with refused("matter_sorted"), begin_write() as now:
        joint_handling_actions.classify(here.as_("officer"), report, "FT-D2", now)
    with begin_write() as now:  # not ours: once, with the reason
        handler_actions.send_back(here.as_("officer"), report, "是高压线，归区里", now)
    assert here.read(report).office == "district"


def test_categorising_report_to_own_office_does_not_restart_deadline(here: Neighbourhood) -> None:
    unsorted, known = here.trouble("那个东西又来了"), here.trouble("井盖没了", "resident06")
    limit = max(unsorted.due_at, known.due_at)
    here.pass_days((unsorted.due_at - here.now).total_seconds() / 86_400 - 0.5)
    with begin_write() as now:
        joint_handling_actions.classify(here.as_("worker1"), here.read(unsorted), "FT-D3", now)
    assert (here.read(unsorted).office, here.read(unsorted).due_at) == ("worker", limit)


def test_hazard_keeps_one_day_deadline_when_categorised(here: Neighbourhood) -> None:
    report = here.trouble("灯杆要倒了", duty="danger")
    due = report.due_at
    with begin_write() as now:
        joint_handling_actions.classify(here.as_("worker1"), report, "FT-D1", now)
    report = here.read(report)
    assert (report.office, report.due_at) == ("officer", due)


def test_joint_duty_report_involves_assisting_office(here: Neighbourhood) -> None:
    report = here.trouble("井盖没了")
    assert history_actions(report) == ["report", "invite"]
    assert was_notified(here, "officer", "请您协办")
    assert report.code in [
        item.args["code"] for item in list_package_tasks("neighbourhood", here.as_("officer"), here.now)
    ]
    with refused("matter_invited"), begin_write() as now:
        joint_handling_actions.ask_help(here.as_("worker1"), report, "officer", now)
    with refused("matter_not_invited"), begin_write() as now:
        joint_handling_actions.report_assistance(here.as_("district"), report, "看过了", now)
    with begin_write() as now:
        joint_handling_actions.report_assistance(here.as_("officer"), report, "新井盖送到了", now)
    assert report.code not in [
        item.args["code"] for item in list_package_tasks("neighbourhood", here.as_("officer"), here.now)
    ]
    assert here.answer(here.read(report), "worker1").state == "answered"


@pytest.mark.each_database
def test_neighbour_can_join_report_once_and_reject_answer(here: Neighbourhood, client) -> None:
    report = here.trouble()
    with begin_write() as now:
        actions.join_in(here.as_("resident06"), report, now)
    with refused("matter_yours_already"), begin_write() as now:
        actions.join_in(here.as_("resident06"), report, now)
    report = here.answer(here.read(report), "officer")
    assert was_notified(here, "resident06", "问题已答复")
    report = here.says(here.says(report, True), False, "resident06")  # one lamp is lit, the other is not
    assert (report.state, report.reopened) == ("dispatched", 1)
    for _again in range(2):
        report = here.says(
            here.answer(report, "officer" if report.office == "officer" else "district"), False
        )
    assert report.state == "failed"
    assert '<a href="/c/FT-LH">可转为提案' in client.get(f"/matters/{report.code}").text
    with refused("matter_not_open"), begin_write() as now:
        actions.join_in(here.as_("resident07"), report, now)


def test_report_with_invalid_position_grid_or_duty_is_refused(here: Neighbourhood) -> None:
    place = here.founded.place()
    with refused("matter_no_spot"), begin_write() as now:
        actions.report(here.as_("resident05"), place, "灯坏了", now, spot=Spot((1, 1)))
    with refused("matter_no_grid"), begin_write() as now:
        actions.report(here.as_("resident05"), place, "灯坏了", now, spot=Spot(grid="FT-XM"))
    with refused("no_list_line"), begin_write() as now:
        actions.report(here.as_("resident05"), place, "灯坏了", now, duty="FT-D99")


@pytest.mark.each_database
def test_five_reporters_of_same_problem_raise_one_signal(here: Neighbourhood) -> None:
    for n in range(5, 9):
        here.trouble("井盖没了", f"resident{n:02d}", grid="FT-LH-G2")
    early = here.trouble("井盖没了", "resident08")  # the same person again
    assert early.state == "dispatched"
    last = here.read(here.trouble("窨井盖不见了", "resident09"))
    assert last.state == "joined"
    assert integrity_checks.findings() == []
    assert last.signal_id is not None
    signal = queries.by_id(last.signal_id)
    assert (signal.kind, signal.office, signal.about_title) == ("signal", "worker", "井盖缺失（莲花社区）")
    assert was_notified(here, "officer", "请您协办")
    assert len(queries.load_history(signal)) == 6 + 2  # what each reported, what is done
    assert here.as_("worker1").name in clusters.in_charge(signal, here.now)
    signal = here.says(here.answer(signal, "worker1"), False, "resident07")  # any of them
    assert (signal.state, signal.reopened) == ("dispatched", 1)
