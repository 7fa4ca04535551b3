"""A terminated project allows no award, variation or pause."""

from __future__ import annotations

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.page_navigation import published_facts
from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.contracts.pause_models import Pause
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.project import queries, task_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.upgrades import run_upgrade_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure"])
def test_upheld_award_objection_does_not_restart_terminated_project(
    works: Works, pages: ProjectPages, outcome: str
) -> None:
    works.born().registered().procuring().quoted()
    contractor = queries.contractor_of(works.as_("contractor1").id)
    assert contractor is not None
    with begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor.id, "报价合理", now)
    works.terminating()
    pages.press("officer", "/terminate")
    newest = log_queries.newest(works.project.id, "E1")
    assert newest is not None
    with begin_write() as now:
        disclosure_hookspecs.apply_upheld_objection(
            "project", works.project.id, newest[0], outcome, works.as_("officer2"), now
        )
    assert pages.waits() == []
    assert len(published_facts("notice.E1")) == 1
    query = select(LogEntry.sentence).where(LogEntry.kind == "project.award_cancelled")
    assert list(db.session.scalars(query)) == (
        [] if outcome == "fact" else [award_actions.CANCELLED_FOR_GOOD]
    )


@pytest.mark.parametrize("state", ["small", "proposed", "moved", "noticed"])
def test_open_variation_lapses_on_termination(works: Works, pages: ProjectPages, state: str) -> None:
    works.to_execution()
    pages.vary(1_000 if state == "small" else 5_000)
    if state in ("moved", "noticed"):
        pages.carried()
    if state == "noticed":
        pages.press("officer", "/variation")
    works.terminating()
    assert "确认变更" not in pages.press("officer", "/terminate")
    assert not cycle_hookspecs.list_due_motions("project.vary", works.founded.community, works.now)
    pages.carried()  # it was being voted on
    works.pass_days(14)
    assert [variation.state for variation in queries.variations(works.project.id)] == ["lapsed"]
    assert "已无法生效：项目已经终止。" in pages.letters("worker1")
    assert pages.waits() == []
    assert funds_queries.balance(works.project.id, "contracted") == Money(0)


def paused(works: Works, pages: ProjectPages) -> None:
    until = works.today() + timedelta(days=30)
    pages.press("officer", "/suspend", reason="冬季停工", until_on=until.isoformat())


def test_work_pause_ends_on_termination(works: Works, pages: ProjectPages) -> None:
    paused(works.to_execution(), pages)
    works.terminating()
    pages.press("officer", "/terminate")
    assert "未恢复，合同已提前结束" in pages.read("", "/plan")


def insert_legacy_open_rows(works: Works) -> None:
    """The rows an earlier release left in a terminated project: a pause, a variation, a wait for an award."""
    project, milestone = works.project, queries.milestone(works.project.id, 2)
    with begin_write() as now:
        until = works.today() + timedelta(days=30)
        officer, worker = works.as_("officer").id, works.as_("worker1").id
        pause = Pause(project_id=project.id, reason="冬季停工", by_id=officer, at=now, until_on=until)
        variation = Variation(
            project_id=project.id,
            contract_id=milestone.contract_id,
            milestone_id=milestone.id,
            number=1,
            amount=Money.yuan(1_000),
            days=0,
            scope=False,
            council=False,
            reason="现场变化",
            proposed_by=worker,
            proposed_at=now,
            state="proposed",
            state_since=now,
        )
        db.session.add_all([pause, variation])
        task_actions.open_task(project, "award", "officer", now, due=now + timedelta(days=1))


@pytest.mark.each_database
def test_upgrade_closes_legacy_open_items_of_terminated_project(works: Works, pages: ProjectPages) -> None:
    works.to_execution().terminating()
    pages.press("officer", "/terminate")
    insert_legacy_open_rows(works)
    assert "确认变更" not in pages.read("officer")
    assert "不能确认：项目已经终止" in pages.read("officer", "/variation")
    run_upgrade_steps()
    works.pass_days(2)
    assert queries.open_variation(works.project.id) is None
    assert "未恢复，合同已提前结束" in pages.read("", "/plan")
    assert pages.waits() == []
    assert not published_facts("project.overdue")
