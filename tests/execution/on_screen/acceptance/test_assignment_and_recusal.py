"""Task assignment and recusal during acceptance and settlement."""

from __future__ import annotations

import json
import re
from datetime import datetime, timedelta

import pytest

from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works, link_to_bidder
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.on_screen.acceptance import feedback_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.project import queries
from micro_projects.execution.project.models import ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import ZONE, last_minute
from micro_projects.web.transactions import begin_write
from support.task_lists import list_project_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def paid_and_accepted(works: Works) -> Works:
    works.to_execution().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1)
    return works.accepted().paid("milestone", 7_000, 2)


def dispute_final_account(works: Works, pages: ProjectPages) -> None:
    paid_and_accepted(works).pass_days(14)
    pages.press("contractor1", "/account/dispute", work="少算了一项")


def escalate_dispute(pages: ProjectPages, answers: str) -> None:
    pages.press(answers, "/account/answer", work="没有少算")
    pages.press("contractor1", "/account/insist", text="有签证单")


def get_decision_prompts(pages: ProjectPages, login: str) -> tuple[bool, bool, bool]:
    """To decide: on the desk, by letter, by a button."""
    tasks = [row.what for row in list_project_tasks(pages.works.as_(login))]
    button = "/account/decide" in pages.opens(login, "/account").html
    return "decide_account" in tasks, "请您在" in pages.letters(login), button


def test_account_dispute_is_assigned_to_uninvolved_officer(works: Works, pages: ProjectPages) -> None:
    dispute_final_account(works, pages)
    escalate_dispute(pages, "officer")
    assert get_decision_prompts(pages, "officer") == (False, False, False)
    assert get_decision_prompts(pages, "officer2") == (True, True, True)
    assert get_decision_prompts(pages, "district") == (False, False, True)


@pytest.mark.each_database
def test_officer_who_granted_extension_cannot_decide_dispute(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    last = queries.milestone(works.project.id, 2)
    pages.press("contractor1", "/vary", milestone=last.id, direction="same", days="7", reason="管线改道")
    pages.press("officer2", "/variation")
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted().pass_days(14)
    pages.press("contractor1", "/account/dispute", work="少算了一项")
    escalate_dispute(pages, "officer")
    assert get_decision_prompts(pages, "officer2") == (False, False, False)
    assert get_decision_prompts(pages, "district") == (True, True, True)
    pages.press("officer2", "/account/decide", 403, how="decision", text="照旧")


def test_dispute_goes_to_district_when_all_officers_are_involved(works: Works, pages: ProjectPages) -> None:
    dispute_final_account(works, pages)
    escalate_dispute(pages, "officer2")
    assert get_decision_prompts(pages, "officer2") == (False, False, False)
    assert get_decision_prompts(pages, "district") == (True, True, True)
    assert "裁定决算分歧由区专员办理" in pages.read("")
    works.pass_days(30)
    assert "裁定决算分歧由区专员办理 已逾期" in pages.read("")


def test_overdue_dispute_answer_becomes_district_task(works: Works, pages: ProjectPages) -> None:
    dispute_final_account(works, pages)
    assert list_project_tasks(works.as_("district")) == []
    works.pass_days(30)
    assert [row.what for row in list_project_tasks(works.as_("district"))] == ["answer_account"]


def test_conflicted_officer_cannot_answer_or_decide_dispute(works: Works, pages: ProjectPages) -> None:
    dispute_final_account(works, pages)
    link_to_bidder(works, "officer2")
    pages.press("officer2", "/account/answer", 403, work="少算了")
    escalate_dispute(pages, "officer")
    pages.press("officer2", "/account/decide", 403, how="decision", text="少算了")
    assert get_decision_prompts(pages, "officer2") == (False, False, False)
    assert get_decision_prompts(pages, "district") == (True, True, True)


def test_admin_is_notified_when_nobody_can_decide_dispute(works: Works, pages: ProjectPages) -> None:
    dispute_final_account(works, pages)
    link_to_bidder(works, "officer2")
    escalate_dispute(pages, "district")
    for login in ("officer", "district", "admin"):
        assert "请管理员另行登记一位" in pages.letters(login)
    assert "请联系管理员增设" in pages.read("officer", "/account")
    with begin_write() as now:
        new = (works.as_("resident10").id, "officer", now.astimezone(ZONE).date(), None)
        people_actions.give_role(works.as_("admin"), works.founded.place(), *new, now)
    pages.press("resident10", "/account/decide", how="decision", text="没有少算")
    assert "decide_account" not in pages.waits()


def test_conflicted_officer_cannot_refuse_variation_or_reject_acceptance(
    works: Works, pages: ProjectPages
) -> None:
    link_to_bidder(works.to_execution(), "officer2")
    pages.vary(-500)
    assert pages.press("officer2", "/variation/refuse", 403, reason="不该核减").refusal == "has_interest"
    pages.press("officer", "/variation/refuse", reason="不该核减")
    works.pass_days(1)
    works.verified(1, 2).asked_to_accept()
    pages.press("officer2", "/acceptance/reject", 403, number="0", text="还有毛病")


def test_stale_checklist_failure_of_already_passed_item_reports_conflict(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().verified(1, 2).asked_to_accept()
    people, at = Visits(works.app, works.clock), f"/projects/{works.code}/acceptance"
    tab, rest = people.opens(SUPERVISOR, f"{at}/cosign"), works.items("waiting")[1:]
    works.looked_at(*rest)
    page = people.presses(
        SUPERVISOR, tab, "/cosign", 409, item1="failed", **{f"item{n}": "passed" for n in rest}
    )
    assert "第1项" in page.text
    assert f"{at}/items/1/fail" in page.html
    assert page.form("/cosign", frozenset()).values[f"item{rest[0]}"] == "passed"
    assert works.failed(1).looked_at().project.state == "rectifying"


def test_resident_fault_report_task_survives_settlement(works: Works, pages: ProjectPages) -> None:
    paid_and_accepted(works)
    with begin_write() as now:
        feedback_actions.say_impression(works.as_("resident10"), works.project, "夜里不亮", True, None, now)
    works.settled()
    assert pages.waits() == ["answer_impression"]
    [tail] = re.findall(r'/impressions/[^"]+/answer', pages.opens("worker1", "/acceptance").html)
    pages.press("worker1", tail, text="本周装灯")
    assert pages.waits() == []


def test_conflicted_officer_cannot_sign_contract(works: Works, pages: ProjectPages) -> None:
    link_to_bidder(works.born().registered().procuring().quoted().awarded(), "officer2")
    assert pages.press("officer2", "/contract", 403).refusal == "has_interest"
    pages.press("officer", "/contract")
    assert works.project.state == "contracted"


@pytest.mark.each_database
def test_task_list_omits_steps_barred_by_conflict_of_interest(works: Works) -> None:
    def list_tasks(login: str) -> set[str]:
        return {row.what for row in list_project_tasks(works.as_(login))}

    works.born().registered().procuring().quoted().awarded()
    for login in ("officer2", "worker2"):
        link_to_bidder(works, login)
    assert (list_tasks("officer"), list_tasks("officer2")) == ({"contract"}, set())
    works.contracted().requested("advance", 4_000)
    assert (list_tasks("worker1"), list_tasks("worker2")) == ({"start", "verify_payment"}, {"start"})
    works.executing().verified(1, 2).asked_to_accept().looked_at()
    assert (list_tasks("officer"), list_tasks("officer2")) == ({"accept"}, set())


def test_project_page_omits_actions_barred_by_conflict_of_interest(works: Works, pages: ProjectPages) -> None:
    def offered(login: str, *tails: str) -> list[bool]:
        return [pages.offers(login, tail) for tail in tails]

    works.born().registered().procuring().quoted().awarded()
    for login in ("officer2", "worker2"):
        link_to_bidder(works, login)
    assert offered("officer", "/contract") + offered("officer2", "/contract") == [True, False]
    works.contracted().requested("advance", 4_000)
    assert offered("worker1", "/start", "/payments/1") == [True, True]
    assert offered("worker2", "/start", "/payments/1") == [True, False]
    works.executing().delivered(1)
    assert offered("officer", "/suspend") + offered("officer2", "/suspend") == [True, False]
    assert "查验节点“第1步”</a>" in pages.opens(SUPERVISOR).html
    link_to_bidder(works, SUPERVISOR)
    assert "查验节点“第1步”</a>" not in pages.opens(SUPERVISOR).html


def test_conflicted_officer_cannot_pause_work_but_can_resume(works: Works, pages: ProjectPages) -> None:
    link_to_bidder(works.to_execution(), "officer2")
    fields = {"reason": "连日下雨", "until_on": (works.today() + timedelta(days=9)).isoformat()}
    assert pages.press("officer2", "/suspend", 403, **fields).refusal == "has_interest"
    pages.press("officer", "/suspend", **fields)
    pages.press("officer2", "/resume", reason="雨停了")


def test_staff_tied_to_replaced_contractor_cannot_verify_or_release_payment(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().verified(1)
    link_to_bidder(works, "worker2")
    works.replaced().requested("advance", 1_200)
    request = queries.payment(works.project.id, 1)
    with pytest.raises(Refused, match="has_interest"), begin_write() as now:
        payment_actions.verify_payment(works.as_("worker2"), works.project, request, now)
    link_to_bidder(works, "finance")
    with begin_write() as now:
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)
    with pytest.raises(Refused, match="has_interest"), begin_write() as now:
        payment_actions.release_payment(works.as_("finance"), works.project, request, now)


@pytest.mark.each_database
def test_staff_tied_to_replaced_contractor_get_no_task_and_admin_is_notified(
    works: Works, pages: ProjectPages
) -> None:
    def is_asked(login: str) -> tuple[bool, bool]:
        has_task = any(row.what.endswith("_payment") for row in list_project_tasks(works.as_(login)))
        return has_task, pages.offers(login, "/payments/1")

    link_to_bidder(works.to_execution().verified(1), "worker2")
    works.replaced().requested("advance", 1_200)
    assert (is_asked("worker1"), is_asked("worker2")) == ((True, True), (False, False))
    for holder in people_queries.holders(works.project.path, works.now, ("finance",)):
        link_to_bidder(
            works, db.session.scalars(db.select(Account.login).filter_by(person_id=holder.person_id)).one()
        )
    assert "另行登记一位" not in pages.letters("admin")
    with begin_write() as now:
        payment_actions.verify_payment(
            works.as_("worker1"), works.project, queries.payment(works.project.id, 1), now
        )
    assert is_asked("finance") == (False, False)
    assert "另行登记一位" in pages.letters("admin")


@pytest.mark.each_database
def test_admin_is_notified_when_all_workers_are_conflicted(works: Works, pages: ProjectPages) -> None:
    link_to_bidder(works.to_execution(), "worker2")
    works.verified(1)
    assert "另行登记一位" not in pages.letters("admin")
    for holder in people_queries.holders(works.project.path, works.now, ("worker",)):
        link_to_bidder(
            works, db.session.scalars(db.select(Account.login).filter_by(person_id=holder.person_id)).one()
        )
    works.delivered(2).inspected(2)
    for login in ("worker1", "officer", "admin"):
        assert "社区工作者均须回避" in pages.letters(login)


def test_settlement_is_not_overdue_while_account_is_disputed(works: Works, pages: ProjectPages) -> None:
    def is_late() -> bool:
        return any(
            wait.what == "settle" and wait.overdue_at for wait in queries.list_open_tasks(works.project.id)
        )

    dispute_final_account(works, pages)
    works.pass_days(40)
    assert not is_late()
    pages.press("officer", "/account/answer", work="没有少算")
    works.pass_days(90)
    assert is_late()


def test_settlement_is_not_overdue_while_payment_awaits_verification(
    works: Works, pages: ProjectPages
) -> None:
    def wait() -> ProjectTask:
        db.session.rollback()
        return next(step for step in queries.list_open_tasks(works.project.id) if step.what == "settle")

    works.to_execution().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1)
    works.accepted().pass_days(14)
    request = queries.payment(works.project.id, works.requested("milestone", 7_000, 2))
    works.pass_days(45)
    assert (wait().due_at, wait().overdue_at) == (None, None)
    with begin_write() as now:
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)
    assert wait().due_at == place_queries.due_after(works.now, works.cycle.pack.settle_days)


def test_displayed_settlement_deadline_matches_enforced_deadline(works: Works, pages: ProjectPages) -> None:
    def limit() -> datetime | None:
        db.session.rollback()
        return next(
            wait.due_at for wait in queries.list_open_tasks(works.project.id) if wait.what == "settle"
        )

    dispute_final_account(works, pages)
    assert limit() is None
    pages.press("officer", "/account/answer", work="没有少算")
    shown = limit()
    assert shown is not None
    assert last_minute(shown) in pages.read("")
    works.pass_days(60)
    assert limit() == shown


def test_restarted_deadline_is_audited_and_used_in_overdue_disclosure(
    works: Works, pages: ProjectPages
) -> None:
    paid_and_accepted(works).pass_days(14)
    (first,) = (wait.due_at for wait in queries.list_open_tasks(works.project.id) if wait.what == "settle")
    pages.press("contractor1", "/account/dispute", work="少算了一项")
    pages.press("officer", "/account/answer", work="没有少算")
    works.pass_days(120)
    (wait,) = (wait for wait in queries.list_open_tasks(works.project.id) if wait.what == "settle")
    assert wait.due_at > first
    late = [entry for entry in log_queries.entries_of(works.project.ref) if entry.kind == "project.overdue"]
    overdue_facts = [
        json.loads(part.body) for entry in late for part in log_queries.parts(entry) if part.name == "facts"
    ]
    assert [facts["due_at"] for facts in overdue_facts if facts["what"] == "settle"] == [
        wait.due_at.isoformat()
    ]
    assert len(db.session.scalars(db.select(AuditEntry).filter_by(act="project.limit_anew")).all()) == 1
