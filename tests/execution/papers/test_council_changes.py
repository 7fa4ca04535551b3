"""The council votes on a change to a project on paper, and covers its overspending."""

from datetime import timedelta

import pytest
from deliberation.council.paper_records.test_paper_records import confirm, enter, hold_on_paper

from builders import papers
from builders.council import Council
from builders.money_checks import assert_records_are_sound, take_step
from builders.resolving import carry_first_item
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project import evaluation_actions
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def read_money(works):
    """Return the project's cost and overspending, and the batch's variation reserve, in yuan."""
    project_id = works.project.id
    amounts = (
        load_standing(project_id).cost,
        funds_queries.sum_overspent([project_id]).get(project_id, Money(0)),
        funds_queries.balance(works.cycle_id, "variation_reserve"),
    )
    return tuple(amount.fen / 100 for amount in amounts)


def is_offered(pages, login="worker1"):
    return f'href="/projects/{pages.works.code}/rescope"' in pages.opens(login, "/papers").html


def test_a_paper_meeting_typed_late_counts_from_its_own_day(approved, pages, tmp_path):
    papers.record(approved, *papers.ramp(approved)[:3])
    *_, reserve = read_money(approved)
    assert is_offered(pages)
    assert not is_offered(pages, "finance")
    pages.press("worker1", "/rescope", amount="18000", reason="加长坡道")
    assert not is_offered(pages)
    assert "第1号变更正在办理" in pages.read("worker1", "/papers")

    council = Council(approved.app, approved.clock, approved.founded)
    hold_on_paper(council)
    met_on = council.session.starts_at.astimezone(ZONE).date()
    early, timely = papers.record(
        approved,
        papers.paper(approved, "change", met_on - timedelta(days=1), changes_scope=True),
        papers.paper(approved, "change", met_on, 20_000),
    )
    assert papers.load_marks([approved.project.id]) == {
        early.id: ["no_vote"],
        timely.id: ["over_money", "no_vote"],
    }
    enter(council)
    confirm(council)
    assert papers.load_marks([approved.project.id]) == {early.id: ["no_vote"], timely.id: ["over_money"]}
    assert read_money(approved) == (108_000, 9_200, reserve - 8_800)

    take_step(approved, "officer", "project.vary_officer")
    approved.pass_days(15)
    assert papers.load_marks([approved.project.id]) == {early.id: ["no_vote"]}
    assert read_money(approved) == (108_000, 0, reserve - 18_000)
    assert_records_are_sound(approved, tmp_path)


def test_the_council_covers_overspending_after_the_project_has_closed(approved, pages, tmp_path):
    *_, reserve = read_money(approved)
    papers.record(
        approved,
        papers.paper(approved, "payment", yuan=104_000),
        papers.paper(approved, "account", yuan=104_000),
    )
    with begin_write() as now:
        evaluation_actions.begin_evaluation(approved.project, 1, CLOCK_ACTOR, now)
        evaluation_actions.finish_evaluation(approved.project, 1, True, CLOCK_ACTOR, now)
    assert approved.project.state == "closed"
    assert "超支¥5,000.00" in pages.read("worker1", "/papers")
    assert is_offered(pages)
    pages.press("worker1", "/rescope", 422, amount="1000000", reason="材料涨价")
    pages.press("worker1", "/rescope", reason="材料涨价")  # the amount is filled in
    carry_first_item(Council(approved.app, approved.clock, approved.founded))
    take_step(approved, "officer", "project.vary_officer")
    assert read_money(approved) == (104_000, 5_000, reserve - 9_000)
    approved.pass_days(15)
    assert read_money(approved) == (104_000, 0, reserve - 14_000)
    assert_records_are_sound(approved, tmp_path)
