"""Finance is not late with a payment that a supervisor holds."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from execution.project.test_overdue_exemptions import get_pending_step, verify_payment

from builders import projects
from micro_projects.execution.on_screen.payments.actions import release_payment, return_payment
from micro_projects.execution.project import queries
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.findings import actions
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from builders.oversight import SupervisionScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize("by_the_clock", [False, True])
def test_held_payment_has_no_deadline_until_hold_ends(works: SupervisionScenario, by_the_clock: bool) -> None:
    works.born().drawn().registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    verify_payment(works)
    finding, first = works.found(), works.as_(works.seated()[0])
    with begin_write() as now:
        actions.hold_payments(first, finding, now)
    assert get_pending_step(works, "release_payment").due_at is None
    works.pass_days(40)
    works.answered(finding)
    if by_the_clock:
        works.pass_days(20)
    else:
        with begin_write() as now:
            actions.close(first, finding, "好了", now)
    wait = get_pending_step(works, "release_payment")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)


def test_scheduler_clears_deadline_left_running_during_hold(works: SupervisionScenario) -> None:
    works.born().drawn().registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    verify_payment(works)
    due, finding = get_pending_step(works, "release_payment").due_at, works.found()
    with begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    wait = get_pending_step(works, "release_payment")
    with begin_write():
        wait.due_at = due  # as an earlier release left it
    works.pass_days(40)
    wait = get_pending_step(works, "release_payment")
    assert (wait.overdue_at, wait.due_at) == (None, None)


def test_second_hold_on_same_finding_is_refused_after_first_expires(works: SupervisionScenario) -> None:
    finding = works.drawn().found()
    with begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    works.answered(finding)
    works.pass_days(20)
    with pytest.raises(Refused, match="already_held"), begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[1]), finding, now)


@pytest.mark.parametrize("sent_back", [False, True])
@pytest.mark.parametrize("what", ["settle", "terminate_officer"])
def test_project_closing_deadline_is_suspended_while_payment_is_held(
    works: SupervisionScenario, monkeypatch: pytest.MonkeyPatch, what: str, sent_back: bool
) -> None:
    works.drawn().registered().procuring().quoted().awarded().contracted().executing()
    monkeypatch.setattr(projects, "SUPERVISOR", works.seated()[0])
    if what == "settle":
        works.verified(1, 2).accepted().pass_days(14)
        works.requested("advance", 4_000)
    else:  # only earned money is paid after a termination
        works.verified(1).requested("milestone", 3_000, 1)
    verify_payment(works)
    finding = works.found()
    with begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    if what != "settle":
        works.terminating()
    assert get_pending_step(works, what).due_at is None
    works.pass_days(60)
    with begin_write() as now:
        if sent_back:
            return_payment(
                works.as_("finance"), works.project, queries.payment(works.project.id, 1), "先退回", now
            )
        else:
            actions.drop(works.as_(works.seated()[0]), finding, "看错了", now)
            if what != "settle":  # the officer waits for finance
                release_payment(
                    works.as_("finance"), works.project, queries.payment(works.project.id, 1), now
                )
    wait = get_pending_step(works, what)
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)
