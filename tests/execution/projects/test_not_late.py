"""Nobody is said to be late for time in which they could not act."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from execution.funds.test_freezes import frozen, thawed
from execution.projects.test_advance_back import ended
from execution.projects.test_offered import offered

from micro_projects.cycles import hookspecs as cycle_hooks
from micro_projects.execution.payments import actions as payment_actions
from micro_projects.execution.payments import reversal_actions
from micro_projects.execution.project import queries
from micro_projects.execution.settlement import claims
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from makers.project_pages import ProjectPages
    from makers.projects import Works
    from micro_projects.execution.project.models import Wait

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def waited(works: Works, what: str) -> Wait:
    works.pass_days(0)
    (wait,) = (candidate for candidate in queries.waits(works.project.id) if candidate.what == what)
    return wait


def test_no_contract_is_signed_or_waited_for_while_an_end_is_proposed(
    works: Works, pages: ProjectPages
) -> None:
    works.born().registered().procuring().quoted().awarded().put_to_terminate()
    with pytest.raises(Refused, match="termination_open"):
        works.contracted()
    assert "还不能办：已有一项终止提议" in pages.read("officer")
    assert waited(works, "contract").due_at is None
    works.pass_days(40)
    with begin_write() as now:
        cycle_hooks.apply_motion_decision(
            "project.terminate", works.project.id, "lose", works.as_("moderator"), now
        )
    wait = waited(works, "contract")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)
    assert offered(pages, "officer", "", "/contract")
    works.contracted()


def checked(works: Works, number: int = 1) -> None:
    with begin_write() as now:
        request = queries.payment(works.project.id, number)
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)


@pytest.mark.parametrize("days", [29, 45])
def test_finance_has_its_time_though_the_firm_asked_late(works: Works, days: int) -> None:
    works.to_execution().verified(1).pass_days(days)
    request = queries.payment(works.project.id, works.requested("milestone", 3_000, 1))
    assert request.due_at > works.now
    works.pass_days(2)
    checked(works)
    works.pass_days(4)
    assert waited(works, "release_payment").overdue_at is None
    works.pass_days(25)
    assert waited(works, "release_payment").overdue_at is not None


@pytest.mark.each_database
@pytest.mark.parametrize("whose", ["cycle", "project"])
def test_nor_is_it_late_while_the_money_is_frozen(works: Works, whose: str) -> None:
    works.to_execution().requested("advance", 4_000)
    number = frozen(works, getattr(works, whose).subject)
    checked(works)
    assert waited(works, "release_payment").due_at is None
    works.pass_days(40)
    thawed(works, number)
    works.pass_days(4)
    assert waited(works, "release_payment").overdue_at is None
    works.pass_days(15)
    assert waited(works, "release_payment").overdue_at is not None


def test_nor_is_who_cannot_confirm_a_reversal_meanwhile(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    number = frozen(works)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    assert "冻结" in pages.press("officer", "/payments/1/reverse/confirm", 409)
    assert waited(works, "confirm_reversal").due_at is None
    works.pass_days(40)
    thawed(works, number)
    wait = waited(works, "confirm_reversal")
    assert (wait.overdue_at, wait.due_at is None) == (None, False)


@pytest.mark.parametrize(("how", "whose"), [("replaced", "cycle"), ("terminated", "project")])
def test_nor_a_firm_whose_repayment_cannot_be_recorded(
    works: Works, pages: ProjectPages, how: str, whose: str
) -> None:
    ended(works, pages, how, 4_000)
    due = waited(works, "reclaim").due_at
    thawed(works, frozen(works, getattr(works, whose).subject))
    assert waited(works, "reclaim").due_at == due
    number = frozen(works, getattr(works, whose).subject)
    assert "冻结" in pages.press("finance", "/reclaim", 409)
    works.pass_days(40)
    assert (waited(works, "reclaim").due_at, waited(works, "reclaim").overdue_at) == (None, None)
    assert "退回没有挣得的预付款" in pages.read("contractor1")
    thawed(works, number)
    works.pass_days(4)
    assert waited(works, "reclaim").overdue_at is None
    works.pass_days(15)
    assert waited(works, "reclaim").overdue_at is not None


@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_nor_while_a_reversal_of_its_advance_is_open(works: Works, pages: ProjectPages, how: str) -> None:
    ended(works, pages, how, 1_000, 3_000)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    assert "已经在办冲回" in pages.press("finance", "/reclaim", 409)
    works.pass_days(40)
    assert (waited(works, "reclaim").due_at, waited(works, "reclaim").overdue_at) == (None, None)
    assert waited(works, "confirm_reversal").overdue_at is not None
    pages.press("officer", "/payments/1/reverse/confirm")
    works.pass_days(4)
    assert waited(works, "reclaim").overdue_at is None
    works.pass_days(15)
    assert waited(works, "reclaim").overdue_at is not None


def test_a_short_freeze_takes_none_of_the_days_to_pay(works: Works) -> None:
    works.to_execution().requested("advance", 4_000)
    checked(works)
    due = waited(works, "release_payment").due_at
    thawed(works, frozen(works))
    assert waited(works, "release_payment").due_at == due


@pytest.mark.each_database
def test_a_payments_page_names_the_limit_that_the_clock_keeps(works: Works, pages: ProjectPages) -> None:
    works.to_execution().requested("advance", 4_000)
    checked(works)
    assert "付款期限" in pages.read("finance", "/payments/1")
    number = frozen(works)
    assert "付款期限" not in pages.read("finance", "/payments/1")
    works.pass_days(40)
    thawed(works, number)
    due = waited(works, "release_payment").due_at
    assert last_minute(due, lang="zh") in pages.read("finance", "/payments/1")


def test_the_time_to_terminate_begins_when_the_firms_time_to_ask_is_over(works: Works) -> None:
    works.to_execution().verified(1).terminating()
    until = claims.asked_until(works.project, works.now)
    works.pass_days((until - works.now).days + 2)
    wait = waited(works, "terminate_officer")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)


def test_nobody_is_late_to_terminate_while_a_payment_is_with_others(works: Works) -> None:
    works.to_execution().terminating().requested("advance", 4_000)
    checked(works)
    works.pass_days(25)
    assert waited(works, "terminate_officer").due_at is None
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        payment_actions.release_payment(works.as_("finance"), works.project, request, now)
    wait = waited(works, "terminate_officer")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)


@pytest.mark.parametrize("came_back", [False, True])
def test_the_time_to_terminate_runs_again_once_a_reversal_is_decided(works: Works, came_back: bool) -> None:
    works.to_execution().paid("advance", 4_000).terminating()
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        reversal_actions.propose_reversal(
            works.as_("finance"), works.project, request, "mistake", "付错", now
        )
    assert waited(works, "terminate_officer").due_at is None
    with begin_write() as now:
        args = works.as_("officer"), works.project, queries.payment(works.project.id, 1)
        if came_back:
            reversal_actions.confirm_reversal(*args, now)
        else:
            reversal_actions.decline_reversal(*args, "没有到账", now)
    assert waited(works, "terminate_officer").due_at > works.now
