"""Staff linked to a contractor cannot verify its work, and the task goes to someone else."""

from __future__ import annotations

import re
from datetime import date

import pytest

from builders.bank import NUMBERS, name, refused
from builders.project_pages import ProjectPages
from builders.projects import Works, credit, link_to_bidder
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.council.recusals import interest_actions
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.council.seats import member_actions
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import representative_actions
from micro_projects.execution.money.bank import queries as bank_queries
from micro_projects.execution.money.bank.accounts import actions as account_actions
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.on_screen.payments import advance_actions, reversal_actions
from micro_projects.execution.project import award_queries, queries
from micro_projects.execution.project.termination import termination_actions
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings
from support.statements import record_statements
from support.task_lists import find_task_lines, list_project_tasks
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def make_shareholder(works: Works, login: str) -> Works:
    """The first firm says that somebody holds a part of it."""
    with begin_write() as now:
        details = works.firm(1, holders=(people_queries.secret(works.as_(login).id, "name"),))
        contractor_actions.register_contractor(works.as_("contractor1"), details, now)
    return works


def list_tasks(works: Works, login: str) -> list[str]:
    return [row.what for row in list_project_tasks(works.as_(login))]


@pytest.mark.each_database
@pytest.mark.parametrize("tie", [link_to_bidder, make_shareholder])
def test_conflicted_officer_cannot_confirm_payee_account(works: Works, tie) -> None:
    tie(works.to_execution(), "finance")
    with begin_write() as now:
        details = AccountDetails(NUMBERS[1], "建设银行深圳青禾支行")
        account = account_actions.enter_account(works.as_("contractor1"), name(1), details, now)
    with refused("tied_to_firm"), begin_write() as now:
        contractor = bank_queries.contractor_in_finance_area(credit(1), works.as_("finance"))
        account_actions.confirm_account(works.as_("finance"), contractor, account, NUMBERS[1], "0000-1", now)
    visits, at = Visits(works.app, works.clock), f"/contractors/{credit(1)}/account"
    assert visits.sees("finance", at, 403).refusal == "tied_to_firm"
    if tie is link_to_bidder:
        assert not find_task_lines(works.as_("finance"), works.now, "回拨电话")
        (task,) = find_task_lines(works.as_("admin"), works.now, "bank.check_account")
        assert task["stuck"]
    takes_office(works.founded, "officer2", "finance", "FT-LH")
    assert "暂无待核实的变更" in visits.presses("officer2", at, "/account", heard=NUMBERS[1]).text


@pytest.mark.each_database
@pytest.mark.parametrize("replaced", [False, True])
def test_conflicted_officer_cannot_decide_reversal(works: Works, pages: ProjectPages, replaced: bool) -> None:
    link_to_bidder(works.to_execution().paid("advance", 4_000), "officer2")
    if replaced:
        works.replaced()
    pages.press("finance", "/payments/1/reverse", cause="mistake", reason="付错了")
    before = works.project, queries.payment(works.project.id, 1)
    with refused("has_interest"), begin_write() as now:
        reversal_actions.confirm_reversal(works.as_("officer2"), *before, now)
    with refused("has_interest"), begin_write() as now:
        reversal_actions.decline_reversal(works.as_("officer2"), *before, "没有到账", now)
    for login, asked in (("officer", True), ("officer2", False)):
        assert ("confirm_reversal" in list_tasks(works, login)) is asked
        assert bool(re.search(r'class="button[^>]*/payments/1"', pages.opens(login).html)) is asked
        assert ("/reverse/confirm" in pages.opens(login, "/payments/1").html) is asked
        assert ("第1号付款" in pages.letters(login)) is asked
    assert "另行登记一位" not in pages.letters("admin")
    pages.press("officer", "/payments/1/reverse/confirm")


def test_administrator_is_not_offered_reversal_confirmation(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    takes_office(works.founded, "officer2", "admin", "FT")
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    for login, asked in (("officer", True), ("officer2", False)):
        assert ("confirm_reversal" in list_tasks(works, login)) is asked
        assert ("/reverse/confirm" in pages.opens(login, "/payments/1").html) is asked


def test_admin_is_notified_when_nobody_can_confirm_reversal(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    for login in ("officer", "officer2"):
        link_to_bidder(works, login)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    assert "另行登记一位" in pages.letters("admin")
    takes_office(works.founded, "worker2", "finance", "FT-LH")
    pages.press("worker2", "/payments/1/reverse/confirm")


@pytest.mark.parametrize("replaced", [False, True])
def test_conflicted_officer_cannot_record_advance_repayment(
    works: Works, pages: ProjectPages, replaced: bool
) -> None:
    works.to_execution().paid("advance", 4_000)
    takes_office(works.founded, "worker2", "finance", "FT-LH")
    link_to_bidder(works, "worker2")
    if replaced:
        works.replaced()
    else:
        works.terminating()
        pages.press("officer", "/terminate")
    record = advance_actions.record_advance if replaced else termination_actions.record_reclaim
    with refused("tied_to_firm"), begin_write() as now:
        record(works.as_("worker2"), works.project, now)
    assert ["/reclaim" in pages.opens(who).html for who in ("finance", "worker2")] == [True, False]
    pages.press("finance", "/reclaim")


@pytest.mark.each_database
@pytest.mark.parametrize("in_days", [0, 2])
def test_staff_appointed_after_award_are_checked_for_conflicts(
    works: Works, pages: ProjectPages, in_days: int
) -> None:
    make_shareholder(
        works.born().registered(), "resident10"
    ).procuring().quoted().awarded().contracted().executing()
    number = works.requested("advance", 4_000)
    for login, place in (("resident10", "FT-LH"), ("resident10", "FT"), ("resident11", "FT-LH")):
        takes_office(works.founded, login, "worker", place, in_days)
    works.pass_days(in_days)
    assert (list_tasks(works, "resident10"), list_tasks(works, "resident11")) == ([], ["verify_payment"])
    assert pages.read("", "/procurement").count(f"{name(1)}和社区工作者") == 1
    visits, at = Visits(works.app, works.clock), f"/projects/{works.code}/payments/{number}/verify"
    visits.sends("resident10", at, 403)
    visits.sends("resident11", at)


@pytest.mark.each_database
def test_staff_with_future_term_are_checked_for_conflicts(works: Works, pages: ProjectPages) -> None:
    make_shareholder(works.born().registered(), "resident10")
    takes_office(works.founded, "resident10", "worker", "FT-LH", 30)
    works.procuring().quoted().awarded().contracted().executing().pass_days(30)
    number = works.requested("advance", 4_000)
    assert pages.read("", "/procurement").count(f"{name(1)}和社区工作者") == 1
    Visits(works.app, works.clock).sends(
        "resident10", f"/projects/{works.code}/payments/{number}/verify", 403
    )


def test_conflict_check_query_count_does_not_grow_with_requests(works: Works) -> None:
    make_shareholder(
        make_shareholder(works.born().registered(), "resident10"), "resident11"
    ).procuring().quoted().awarded()
    works.contracted().executing()
    asked = []
    for login, requests in (("resident10", range(4)), ("resident11", range(4, 12))):
        for n in requests:
            works.requested("advance", 100, invoice=f"A-{n}")
        with record_statements() as statements:
            takes_office(works.founded, login, "worker", "FT-LH")
        asked.append(len(statements))
        end_staff_role(works.founded, login, "worker")
    assert asked[1] <= asked[0]


@pytest.mark.parametrize("replaced", [False, True])
@pytest.mark.parametrize("alone", [False, True])
def test_admin_is_notified_when_nobody_can_record_repayment(
    works: Works, pages: ProjectPages, replaced: bool, alone: bool
) -> None:
    works.to_execution().paid("advance", 4_000)
    if replaced:
        make_shareholder(works, "finance")
    else:
        link_to_bidder(works, "finance")
    if not alone:
        takes_office(works.founded, "worker2", "finance", "FT-LH")
    if replaced:
        works.replaced()
    else:
        works.terminating()
        pages.press("officer", "/terminate")
    assert ("现任财务均须回避" in pages.letters("admin")) is alone


@pytest.mark.parametrize("login", ["resident10", "resident11"])
def test_admin_is_notified_when_successor_is_conflicted(
    works: Works, pages: ProjectPages, login: str
) -> None:
    make_shareholder(
        works.born().registered(), "resident10"
    ).procuring().quoted().awarded().contracted().executing()
    number = works.requested("advance", 4_000)
    Visits(works.app, works.clock).sends("worker1", f"/projects/{works.code}/payments/{number}/verify")
    end_staff_role(works.founded, "finance", "finance")
    takes_office(works.founded, login, "finance", "FT-LH")
    assert ("现任财务均须回避" in pages.letters("admin")) is (login == "resident10")


@pytest.mark.parametrize("alone", [False, True])
def test_admin_is_notified_when_nobody_can_confirm_representative(
    works: Works, pages: ProjectPages, alone: bool
) -> None:
    link_to_bidder(works.to_execution(), "finance")
    takes_office(works.founded, "resident10", "contractor", "FT")
    if not alone:
        takes_office(works.founded, "worker2", "finance", "FT")
    with begin_write() as now:
        contractor = award_queries.contractor(credit(1))
        representative_actions.propose(works.as_("officer"), contractor, "resident10", "原经办人离职", now)
    assert ["增设一名财务人员" in pages.letters(who) for who in ("admin", "officer")] == [alone, alone]


@pytest.mark.each_database
@pytest.mark.parametrize("stays", ["resident10", "resident11"])
def test_admin_is_notified_when_last_unconflicted_officer_leaves(
    works: Works, pages: ProjectPages, stays: str
) -> None:
    make_shareholder(
        works.born().registered(), "resident10"
    ).procuring().quoted().awarded().contracted().executing()
    number = works.requested("advance", 4_000)
    Visits(works.app, works.clock).sends("worker1", f"/projects/{works.code}/payments/{number}/verify")
    for login in sorted({"resident10", stays}):
        takes_office(works.founded, login, "finance", "FT-LH")
    assert "均须回避" not in pages.letters("admin")
    end_staff_role(works.founded, "finance", "finance")
    assert ("现任财务均须回避" in pages.letters("admin")) is (stays == "resident10")


@pytest.mark.parametrize(
    ("is_late", "firm"),
    [
        (False, {"organisation": name(1)}),
        (True, {"organisation": name(1)}),
        (True, {"credit_code": credit(1)}),
    ],
)
def test_finance_who_declares_the_contractor_cannot_release_its_payment(
    works: Works, pages: ProjectPages, is_late: bool, firm: dict[str, str]
) -> None:
    def declare(**firm: str) -> None:
        with begin_write() as now:
            interest_actions.declare(works.as_("finance"), place, "kin", "弟弟开的店", now, **firm)

    works.born().registered()
    place, admin, since = works.founded.place(), works.as_("admin"), works.now.date()
    with begin_write() as now:
        seat = seat_actions.add_seat(admin, place, 30, "group", "商户", None, since, now)
        term = ("organisation", since, date(2030, 1, 1))
        member_actions.add_member(admin, place, works.as_("finance").id, seat, *term, now)
    declare(**{"organisation": "别家商店"} if is_late else firm)
    works.procuring().quoted().awarded().contracted().executing()
    path = f"/projects/{works.code}/payments/{works.requested('advance', 4_000)}"
    visits = Visits(works.app, works.clock)
    visits.sends("worker1", f"{path}/verify")
    if is_late:
        assert list_tasks(works, "finance") == ["release_payment"]
        declare(**firm)
    page = pages.read("", "/procurement")
    assert page.count(f"{name(1)}和议事会成员{works.as_('finance').name}") == 1
    assert "没有发现关联" not in page
    assert list_tasks(works, "finance") == []
    assert "现任财务均须回避" in pages.letters("admin")
    visits.sends("finance", f"{path}/release", 403)
    takes_office(works.founded, "resident11", "finance", "FT-LH")
    visits.sends("resident11", f"{path}/release")
    assert findings() == []
