"""A year's figures say what happened to projects that did not go smoothly."""

from __future__ import annotations

import pytest

from builders.projects import SUPERVISOR, Works
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.neighbourhood.indicators.queries import of_years
from micro_projects.neighbourhood.indicators.rules import Figures
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def figures(works: Works) -> Figures:
    (year,) = of_years(Cycle.id == works.cycle_id)
    return year.figures


def count_on_time_milestones(works: Works) -> tuple[int, int]:
    counts = figures(works).counts
    return counts["milestones_in_time"], counts["of_milestones_in_time"]


def test_milestone_dropped_by_replacement_is_not_counted_as_on_time(works: Works) -> None:
    assert count_on_time_milestones(works.to_execution().verified(1).replaced()) == (1, 1)


@pytest.mark.each_database
def test_resubmitted_milestone_is_counted_once(works: Works) -> None:
    works.to_execution().delivered(1)
    with begin_write() as now:
        first = queries.milestone(works.project.id, 1)
        milestone_actions.inspect(works.as_(SUPERVISOR), works.project, first, False, "扶手松动", now)
    assert count_on_time_milestones(works.verified(1)) == (1, 1)


def test_overturned_acceptance_is_excluded_from_days_to_use(works: Works) -> None:
    works.to_execution().verified(1, 2).accepted()
    with begin_write() as now:
        db.session.get_one(Proposal, works.project.proposal_id).submitted_at = now
    assert len(figures(works).days) == 1
    with begin_write() as now:
        found = log_queries.newest(works.project.id, "E3")
        assert found is not None
        disclosure_hookspecs.apply_upheld_objection(
            "project", works.project.id, found[0], "substance", works.as_("officer2"), now
        )
    assert not figures(works).days


def test_milestone_is_late_by_its_delivery_on_page_and_in_indicator(works: Works, client) -> None:
    works.to_execution().delivered(1).pass_days(11)
    assert count_on_time_milestones(works) == (1, 1)
    assert "没有节点逾期" in client.get(f"/projects/{works.code}/plan").text
    works.pass_days(10)
    assert count_on_time_milestones(works.delivered(2)) == (1, 2)
    page = client.get(f"/projects/{works.code}/plan").text
    assert "有1个节点逾期提交，尚未核实" in page
    assert "没有节点逾期" not in page
