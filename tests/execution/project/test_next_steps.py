"""A project's steps are those that its actions accept, and nobody is late for time spent waiting."""

from datetime import date

import pytest

from builders.projects import SUPERVISOR, link_to_bidder
from builders.purchases import ProjectForms
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement.rules import count_waiting_days
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops.stuck_records import check_stuck_records
from micro_projects.web.transactions import begin_write
from support import integrity_checks
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def load_steps(works):
    db.session.rollback()
    return {
        step.name: step
        for step in collect_steps(build_area_scope("", works.now), ["projects", "oversight", "evaluations"])
    }


def list_ready(works):
    return {name for name, step in load_steps(works).items() if step.is_ready(works.now)}


def count_days_late(works):
    return settlement_queries.delay(queries.contract(works.project.id), works.now).days


def list_published_as_late(works):
    return [task.what for task in queries.list_open_tasks(works.project.id) if task.overdue_at]


def test_only_days_without_any_work_count_as_waiting():
    periods = [
        (date(2026, 5, first), date(2026, 5, last)) for first, last in ((1, 3), (1, 9), (5, 6), (14, 15))
    ]
    assert count_waiting_days(periods) == 5


@pytest.mark.each_database
def test_steps_lead_from_the_last_milestone_to_the_retention(works, pages):
    works.to_execution().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1)
    assert load_steps(works)["payment.request"].facts["amount"] == Money.yuan(6_200)
    assert "尚可申请¥6,200" in pages.read("contractor1", "/payments/new")
    works.paid("milestone", 6_200, 2)
    assert list_ready(works) == {"project.request_acceptance"}
    number = works.accepted().requested("milestone", 800, 2, "REST")
    assert list_ready(works) == {"payment.verify"}
    with begin_write() as now:
        payment_actions.return_payment(
            works.as_("worker1"), works.project, queries.payment(works.project.id, number), "抬头不对", now
        )
    assert list_ready(works) == {"payment.request"}
    works.paid("milestone", 800, 2, "REST").settled()
    assert (list_ready(works), set(load_steps(works))) == (
        set(),
        {"payment.request_retention", "evaluation.await_start"},
    )
    works.pass_days(366)
    assert list_ready(works) == {"payment.request_retention"}
    assert load_steps(works)["payment.request_retention"].facts["amount"] == Money.yuan(300)


def test_nobody_is_late_while_nobody_may_verify_a_milestone(works, pages):
    forms = ProjectForms(works.to_execution().verified(1))
    for login in ("worker1", "worker2", "worker3"):
        link_to_bidder(works, login)
    works.delivered(2)
    assert "/milestones/2/inspect" in pages.opens(SUPERVISOR, "/milestones/2").html
    works.inspected(2).pass_days(66)
    assert load_steps(works)["project.verify"].is_stuck(works.now)
    assert (list_published_as_late(works), count_days_late(works)) == ([], 0)
    page = pages.opens("officer")
    assert "无人可办" in page.text
    assert "逾期" not in page.text.replace("没有节点逾期", "").partition("详细账目")[0]
    takes_office(works.founded, "resident20", "worker", "FT-LH")
    works.pass_days(0.1)
    assert load_steps(works)["project.verify"].due > works.now
    forms.submit("resident20", "/milestones/2/verify", passed="yes")
    works.pass_days(0.1)
    assert load_steps(works)["project.request_acceptance"].due > works.now
    assert "天完成" not in pages.read("", "/plan")
    assert count_days_late(works) == 0
    assert integrity_checks.findings() == []


def test_returned_milestone_gets_back_the_days_of_its_inspection(works, pages):
    works.to_execution().verified(1).delivered(2).pass_days(70)
    pages.press(SUPERVISOR, "/milestones/2/inspect", passed="no", text="少一张")
    works.pass_days(1)
    assert (list_published_as_late(works), count_days_late(works)) == ([], 0)
    works.pass_days(62)
    assert count_days_late(works) == 3


def test_contractor_is_not_late_before_the_start_is_recorded(works):
    works.born().registered().procuring().quoted().awarded().contracted().pass_days(70)
    assert (list_published_as_late(works), count_days_late(works)) == (["start"], 0)
    works.executing().pass_days(0.01)
    assert load_steps(works)["project.deliver"].due > works.now
    assert count_days_late(works.verified(1, 2)) == 0


def test_pages_show_a_waiver_and_a_deadline_missed_before_an_extension(works, pages):
    works.to_execution().verified(1).pass_days(66)
    missed = load_steps(works)["project.deliver"].due
    assert "逾期6天" in pages.read("")
    pages.press("officer", "/account/waive", penalty="0", reason="台风停电")
    assert "违约金已免除" in pages.read("")
    assert "逾期6天" not in pages.read("", "/account")
    pages.press(
        "worker1",
        "/vary",
        milestone=queries.milestone(works.project.id, 2).id,
        direction="same",
        days="60",
        reason="雨季",
    )
    pages.press("officer", "/variation")
    step = load_steps(works)["project.deliver"]
    assert step.missed == missed < works.now < step.due
    assert "已超过原定期限" in pages.read("")


def test_award_form_offers_only_bidders_that_can_win(works, pages):
    works.born().registered().procuring().quoted(contractor1=16_000, contractor2=15_000, contractor3=19_000)
    works.awarded().contracted().executing().replaced()
    form = pages.read("officer", "/award")
    assert [number for number in (1, 2, 3) if works.firm(number).name in form] == [2]
    assert "选填" not in form
    assert list_ready(works) == {"project.award"}


def test_officer_is_asked_to_invite_again_if_no_quotation_fits(works):
    works.born().registered().procuring().quoted(contractor1=19_000)
    assert list_ready(works) == {"project.reinvite"}


def test_board_offers_what_a_late_contractor_may_claim(works, pages):
    works.to_execution().verified(1).pass_days(66)
    works.verified(2).accepted()
    contract = queries.contract(works.project.id)
    penalty = settlement_queries.kept_for_penalty(works.project, contract, works.now)
    planned = settlement_queries.plan(contract.id).whole
    assert penalty == Money.yuan(48)
    assert settlement_queries.load_accepted_penalties([contract.id], works.now) == {contract.id: penalty}
    assert load_steps(works)["payment.request"].facts["amount"] == planned - penalty
    pages.press("officer", "/account/waive", penalty="0", reason="台风停电")
    assert load_steps(works)["payment.request"].facts["amount"] == planned


def test_doctor_reports_a_payment_or_notice_that_states_no_step(works, monkeypatch):
    works.to_execution().verified(1, 2).accepted().requested("milestone", 800, 2, "REST")
    assert list(check_stuck_records()) == []
    monkeypatch.setattr(next_step_hookspecs.list_next_steps, "functions", {})
    assert {finding.what.split()[0] for finding in check_stuck_records()} >= {"payment", "notice"}
