"""Holidays added during a contractor's period to respond or quote do not shorten it."""

from __future__ import annotations

from datetime import timedelta

import pytest
from execution.on_screen.settlement.test_settlement import advance_to_settling, refused, settle

from builders import holidays
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement import reply_actions
from micro_projects.execution.project import queries
from micro_projects.execution.project.termination import replacement_actions, termination_actions
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def declare_holiday_and_pass_deadline(works: Works, until) -> None:
    """It becomes a holiday, and is over."""
    holidays.last_day_off(until)
    works.pass_days((until - works.now) / timedelta(days=1) + 0.1)


def is_overdue(works: Works, what: str) -> bool:
    return any(wait.what == what and wait.overdue_at for wait in queries.list_open_tasks(works.project.id))


@pytest.mark.each_database
def test_new_holiday_extends_replacement_hearing(works: Works) -> None:
    works.to_execution()
    with begin_write() as now:
        replacement = replacement_actions.propose_replacement(
            works.as_("officer"), works.project, "停工", "contractor", now
        )
    declare_holiday_and_pass_deadline(works, replacement.hear_until)
    refused(
        "still_hearing", lambda now: replacement_actions.replace(works.as_("finance"), works.project, now)
    )
    assert not is_overdue(works, "hear_firm")
    assert "因放假安排调整" in Visits(works.app, works.clock).sees("contractor1", "/letters")
    works.pass_days(5)
    assert is_overdue(works, "hear_firm")
    with begin_write() as now:
        replacement_actions.replace(works.as_("finance"), works.project, now)


def test_new_holiday_delays_termination_motion(works: Works) -> None:
    works.to_execution()
    with begin_write() as now:
        termination = termination_actions.propose_termination(
            works.as_("worker1"), works.project, "停工", "contractor", now
        )
    declare_holiday_and_pass_deadline(works, termination.hear_until)
    assert cycle_hookspecs.list_due_motions("project.terminate", works.founded.community, works.now) == []
    with begin_write() as now:
        termination_actions.record_contractor_response(
            works.as_("contractor1"), works.project, "下周复工", now
        )
    [due] = cycle_hookspecs.list_due_motions("project.terminate", works.founded.community, works.now)
    assert "说明见项目页" in due.text.chinese()


def test_new_holiday_extends_final_account_reply_deadline(works: Works) -> None:
    declare_holiday_and_pass_deadline(
        works, settlement_queries.draft(advance_to_settling(works).project.id).due_at
    )
    refused("account_not_replied", settle(works))
    assert not is_overdue(works, "reply_account")
    with begin_write() as now:
        reply_actions.agree(works.as_("contractor1"), works.project, now)


@pytest.mark.parametrize("step", ["replace_finance", "terminate_council", "settle"])
def test_new_holidays_extend_dependent_staff_deadlines(works: Works, step: str) -> None:
    (advance_to_settling if step == "settle" else Works.to_execution)(works)
    with begin_write() as now:
        if step == "replace_finance":
            replacement_actions.propose_replacement(
                works.as_("officer"), works.project, "停工", "nobody", now
            )
        elif step == "terminate_council":
            termination_actions.propose_termination(
                works.as_("officer"), works.project, "停工", "nobody", now
            )
    [due] = [wait.due_at for wait in queries.list_open_tasks(works.project.id) if wait.what == step]
    today, days = works.now.astimezone(ZONE).date(), (due - works.now).days + 1
    holidays.enter({today + timedelta(days=n): False for n in range(1, days + 1)})
    works.pass_days(days)
    assert not is_overdue(works, step)
    works.pass_days(60)
    assert is_overdue(works, step)


def test_reinvite_page_says_invitation_shortened_by_holidays_does_not_count(works: Works) -> None:
    works.born(Money.yuan(80_000)).registered().procuring().opened()
    visits, page = Visits(works.app, works.clock), f"/projects/{works.project.code}/reinvite"
    assert "不计入邀请次数" not in visits.sees("officer", page)
    invitation = queries.procurement(works.project.id)
    holidays.enter(
        {(invitation.invited_at + timedelta(days=n)).astimezone(ZONE).date(): False for n in range(7)}
    )
    assert "不计入邀请次数" in visits.sees("officer", page)


@pytest.mark.parametrize("holiday", [True, False])
def test_invitation_shortened_by_holiday_must_be_repeated(works: Works, holiday: bool) -> None:
    works.born(Money.yuan(80_000)).registered().procuring().opened()

    def invite(now) -> None:
        opens = procurement_actions.usual_opening(works.project, now)
        procurement_actions.reinvite(works.as_("officer"), works.project, "座椅四张", opens, now)

    def award(now) -> None:
        contractor = queries.contractor_of(works.as_("contractor1").id)
        award_actions.award(works.as_("officer"), works.project, contractor.id, "只有一家", now)

    with begin_write() as now:
        invite(now)
        first = procurement_actions.get_earliest_opening(works.project, now)
    holidays.last_day_off(first if holiday else first + timedelta(days=30))
    works.quoted(contractor1=70_000)
    if holiday:
        refused("quoting_cut_short", award)
        with begin_write() as now:
            invite(now)
        works.quoted(contractor1=70_000)
    refused("already_reinvited", invite)
    with begin_write() as now:
        award(now)
