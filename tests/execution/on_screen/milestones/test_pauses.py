"""Pauses (X5, X6) have a reason and an end, and move deadlines while preserving the contract's dates."""

from __future__ import annotations

from datetime import timedelta

import pytest
import sqlalchemy as sa

from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def pause_work(works: Works, days: int = 20) -> Works:
    with begin_write() as now:
        until = works.today() + timedelta(days=days)
        pause_actions.suspend(works.as_("officer"), works.project, "雨季，边坡不能开挖", until, now)
    return works


def list_overdue_disclosures(works: Works) -> list[str]:
    """What was disclosed as overdue about the project, in order."""
    query = sa.select(LogEntry.sentence_facts).where(LogEntry.subject_code == works.code)
    return list(db.session.scalars(query.where(LogEntry.kind == "project.overdue").order_by(LogEntry.index)))


def test_suspension_extends_open_deadlines(works: Works) -> None:
    works.to_execution().verified(1)
    contract, second = queries.contract(works.project.id), queries.milestone(works.project.id, 2)
    assert contract is not None
    ends, due, first_due = contract.ends_on, second.due_on, queries.milestone(works.project.id, 1).due_on
    pause_work(works).pass_days(15)
    works.pass_days(1)
    assert list_overdue_disclosures(works) == []  # the second milestone's own day has passed meanwhile
    with begin_write() as now:
        pause_actions.resume(works.as_("officer"), works.project, "天晴", now)
    second = queries.milestone(works.project.id, 2)
    assert (second.due_on, second.planned_on) == (due + timedelta(days=16), due)
    assert queries.milestone(works.project.id, 1).due_on == first_due
    contract = queries.contract(works.project.id)
    assert contract is not None
    assert (contract.ends_on, contract.planned_on) == (ends + timedelta(days=16), ends)
    works.pass_days(19)
    assert list_overdue_disclosures(works) == []
    works.pass_days(2)
    assert len(list_overdue_disclosures(works)) == 1


def test_overrun_suspension_is_disclosed_as_overdue(works: Works) -> None:
    pause_work(works.to_execution(), 5).pass_days(7)
    (facts,) = list_overdue_disclosures(works)
    assert "恢复实施" in facts
    with pytest.raises(Refused, match="resumes_too_soon"):
        pause_work(works, 0)


@pytest.mark.parametrize(("scope", "holder"), [(False, "街道专员"), (True, "居民议事会")])
def test_undecided_variation_is_disclosed_as_overdue(works: Works, scope: bool, holder: str) -> None:
    works.to_execution()
    with begin_write() as now:
        milestone = queries.milestone(works.project.id, 2)
        variation_args = (Money.yuan(100), 0, scope, "多一把椅子")
        variation_actions.propose_variation(
            works.as_("worker1"), works.project, milestone, *variation_args, now
        )
    works.pass_days(25)
    assert any(holder in facts and "变更" in facts for facts in list_overdue_disclosures(works))


@pytest.mark.parametrize(("worked", "said"), [(5, "未逾期"), (70, "逾期10天")])
def test_delay_does_not_accrue_during_suspension(
    works: Works, pages: ProjectPages, worked: int, said: str
) -> None:
    works.to_execution().pass_days(worked)
    pause_work(works, 120).pass_days(100)
    account = pages.read("", "/account")
    assert said in account
    assert "项目暂停实施，天数计至暂停之日" in account
    pages.press("officer", "/resume", reason="天晴")
    assert said in pages.read("", "/account")
