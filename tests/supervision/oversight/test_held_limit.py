"""Finance is not late with a payment that a supervisor holds."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from execution.projects.test_not_late import checked, waited

from makers import projects
from micro_projects.execution.payments.actions import release_payment, return_payment
from micro_projects.execution.project import queries
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.findings import actions
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from makers.oversight import Watched

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize("by_the_clock", [False, True])
def test_a_held_payment_has_no_limit_until_the_hold_ends(works: Watched, by_the_clock: bool) -> None:
    works.born().drawn().registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    checked(works)
    finding, first = works.found(), works.as_(works.seated()[0])
    with begin_write() as now:
        actions.hold_payments(first, finding, now)
    assert waited(works, "release_payment").due_at is None
    works.pass_days(40)
    works.answered(finding)
    if by_the_clock:
        works.pass_days(20)
    else:
        with begin_write() as now:
            actions.close(first, finding, "好了", now)
    wait = waited(works, "release_payment")
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)


def test_the_clock_takes_away_a_limit_that_ran_on_under_a_hold(works: Watched) -> None:
    works.born().drawn().registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    checked(works)
    due, finding = waited(works, "release_payment").due_at, works.found()
    with begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    wait = waited(works, "release_payment")
    with begin_write():
        wait.due_at = due  # as an earlier release left it
    works.pass_days(40)
    wait = waited(works, "release_payment")
    assert (wait.overdue_at, wait.due_at) == (None, None)


def test_nobody_is_promised_a_second_hold_after_the_review(works: Watched) -> None:
    finding = works.drawn().found()
    with begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    works.answered(finding)
    works.pass_days(20)
    with pytest.raises(Refused, match="already_held"), begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[1]), finding, now)


@pytest.mark.parametrize("sent_back", [False, True])
@pytest.mark.parametrize("what", ["settle", "terminate_officer"])
def test_nobody_is_late_to_end_a_project_whose_payment_is_held(
    works: Watched, monkeypatch: pytest.MonkeyPatch, what: str, sent_back: bool
) -> None:
    works.drawn().registered().procuring().quoted().awarded().contracted().executing()
    if what == "settle":
        monkeypatch.setattr(projects, "SUPERVISOR", works.seated()[0])
        works.verified(1, 2).accepted().pass_days(14)
    works.requested("advance", 4_000)
    checked(works)
    finding = works.found()
    with begin_write() as now:
        actions.hold_payments(works.as_(works.seated()[0]), finding, now)
    if what != "settle":
        works.terminating()
    assert waited(works, what).due_at is None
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
    wait = waited(works, what)
    assert (wait.overdue_at, wait.due_at > works.now) == (None, True)
