"""Time in which someone could not act does not count towards being overdue."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from execution.money.funds.test_freezes import freeze_funds, lift_freeze
from execution.on_screen.payments.test_returned_advance import end_contract_after_advance
from execution.project.test_offered_actions import list_offered_links

from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import reversal_actions
from micro_projects.execution.on_screen.settlement import claims
from micro_projects.execution.project import queries
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works
    from micro_projects.execution.project.models import ProjectTask

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def get_pending_step(works: Works, what: str) -> ProjectTask:
    works.pass_days(0)
    (wait,) = (candidate for candidate in queries.list_open_tasks(works.project.id) if candidate.what == what)
    return wait


def test_proposed_termination_blocks_signing_and_pauses_its_deadline(
    works: Works, pages: ProjectPages
) -> None:
    works.born().registered().procuring().quoted().awarded().put_to_terminate()
    with pytest.raises(Refused, match="termination_open"):
        works.contracted()
    assert "已有一项终止提议" in pages.read("officer")
    assert get_pending_step(works, "contract").due_at is None
    works.pass_days(40)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.terminate", works.project.id, "lose", works.as_("moderator"), now
        )
    wait = get_pending_step(works, "contract")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)
    assert list_offered_links(pages, "officer", "", "/contract")
    works.contracted()


def verify_payment(works: Works, number: int = 1) -> None:
    with begin_write() as now:
        request = queries.payment(works.project.id, number)
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)


@pytest.mark.parametrize("days", [29, 45])
def test_late_payment_request_does_not_make_finance_overdue(works: Works, days: int) -> None:
    works.to_execution().verified(1).pass_days(days)
    request = queries.payment(works.project.id, works.requested("milestone", 3_000, 1))
    assert request.due_at > works.now
    works.pass_days(2)
    verify_payment(works)
    works.pass_days(4)
    assert get_pending_step(works, "release_payment").overdue_at is None
    works.pass_days(25)
    assert get_pending_step(works, "release_payment").overdue_at is not None


@pytest.mark.each_database
@pytest.mark.parametrize("whose", ["cycle", "project"])
def test_payment_release_is_not_overdue_during_freeze(works: Works, whose: str) -> None:
    works.to_execution().requested("advance", 4_000)
    number = freeze_funds(works, getattr(works, whose).subject)
    verify_payment(works)
    assert get_pending_step(works, "release_payment").due_at is None
    works.pass_days(40)
    lift_freeze(works, number)
    works.pass_days(4)
    assert get_pending_step(works, "release_payment").overdue_at is None
    works.pass_days(15)
    assert get_pending_step(works, "release_payment").overdue_at is not None


def test_reversal_confirmation_is_not_overdue_during_freeze(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    number = freeze_funds(works)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    assert "冻结" in pages.press("officer", "/payments/1/reverse/confirm", 409)
    assert get_pending_step(works, "confirm_reversal").due_at is None
    works.pass_days(40)
    lift_freeze(works, number)
    wait = get_pending_step(works, "confirm_reversal")
    assert (wait.overdue_at, wait.due_at is None) == (None, False)


@pytest.mark.parametrize(("how", "whose"), [("replaced", "cycle"), ("terminated", "project")])
def test_advance_repayment_is_not_overdue_during_freeze(
    works: Works, pages: ProjectPages, how: str, whose: str
) -> None:
    end_contract_after_advance(works, pages, how, 4_000)
    due = get_pending_step(works, "reclaim").due_at
    lift_freeze(works, freeze_funds(works, getattr(works, whose).subject))
    assert get_pending_step(works, "reclaim").due_at == due
    number = freeze_funds(works, getattr(works, whose).subject)
    assert "冻结" in pages.press("finance", "/reclaim", 409)
    works.pass_days(40)
    assert (get_pending_step(works, "reclaim").due_at, get_pending_step(works, "reclaim").overdue_at) == (
        None,
        None,
    )
    assert "退回未抵扣的预付款" in pages.read("contractor1")
    lift_freeze(works, number)
    works.pass_days(4)
    assert get_pending_step(works, "reclaim").overdue_at is None
    works.pass_days(15)
    assert get_pending_step(works, "reclaim").overdue_at is not None


@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_advance_repayment_is_not_overdue_during_open_reversal(
    works: Works, pages: ProjectPages, how: str
) -> None:
    end_contract_after_advance(works, pages, how, 1_000, 3_000)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    assert pages.press("finance", "/reclaim", 409).refusal == "reversal_open"
    works.pass_days(40)
    assert (get_pending_step(works, "reclaim").due_at, get_pending_step(works, "reclaim").overdue_at) == (
        None,
        None,
    )
    assert get_pending_step(works, "confirm_reversal").overdue_at is not None
    pages.press("officer", "/payments/1/reverse/confirm")
    works.pass_days(4)
    assert get_pending_step(works, "reclaim").overdue_at is None
    works.pass_days(15)
    assert get_pending_step(works, "reclaim").overdue_at is not None


def test_short_freeze_leaves_payment_deadline_unchanged(works: Works) -> None:
    works.to_execution().requested("advance", 4_000)
    verify_payment(works)
    due = get_pending_step(works, "release_payment").due_at
    lift_freeze(works, freeze_funds(works))
    assert get_pending_step(works, "release_payment").due_at == due


@pytest.mark.each_database
def test_payment_page_shows_current_deadline(works: Works, pages: ProjectPages) -> None:
    works.to_execution().requested("advance", 4_000)
    verify_payment(works)
    assert "付款期限" in pages.read("finance", "/payments/1")
    number = freeze_funds(works)
    assert "付款期限" not in pages.read("finance", "/payments/1")
    works.pass_days(40)
    lift_freeze(works, number)
    due = get_pending_step(works, "release_payment").due_at
    assert last_minute(due, lang="zh") in pages.read("finance", "/payments/1")


def test_termination_deadline_starts_after_claim_period(works: Works) -> None:
    works.to_execution().verified(1).terminating()
    until = claims.asked_until(works.project, works.now)
    works.pass_days((until - works.now).days + 2)
    wait = get_pending_step(works, "terminate_officer")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)


def test_termination_deadline_pauses_while_payment_is_pending(works: Works) -> None:
    works.to_execution().verified(1).terminating().requested("milestone", 3_000, 1)
    verify_payment(works)
    works.pass_days(25)
    assert get_pending_step(works, "terminate_officer").due_at is None
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        payment_actions.release_payment(works.as_("finance"), works.project, request, now)
    wait = get_pending_step(works, "terminate_officer")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)


@pytest.mark.parametrize("came_back", [False, True])
def test_termination_deadline_resumes_after_reversal_is_decided(works: Works, came_back: bool) -> None:
    works.to_execution().paid("advance", 4_000).terminating()
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        reversal_actions.propose_reversal(
            works.as_("finance"), works.project, request, "mistake", "付错", now
        )
    assert get_pending_step(works, "terminate_officer").due_at is None
    with begin_write() as now:
        args = works.as_("officer"), works.project, queries.payment(works.project.id, 1)
        if came_back:
            reversal_actions.confirm_reversal(*args, now)
        else:
            reversal_actions.decline_reversal(*args, "没有到账", now)
    assert get_pending_step(works, "terminate_officer").due_at > works.now
