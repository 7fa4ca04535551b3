"""Marks and advice, from real papers."""

from datetime import timedelta

import pytest

from builders import papers
from builders.council import Council
from builders.resolving import carry_first_item
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.money.funds.queries import sum_overspent
from micro_projects.execution.on_screen.contracts.variation_actions import confirm_variation
from micro_projects.execution.papers.advice import advise
from micro_projects.web import formatting
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def list_marks(works, recorded):
    found = papers.load_marks([works.project.id])
    return {paper.kind: found[paper.id] for paper in recorded if paper.id in found}


def test_an_honest_ramp_typed_late_has_no_mark(approved):
    assert list_marks(approved, papers.record(approved, *papers.ramp(approved))) == {}


def test_a_later_paper_clears_the_mark_that_its_absence_caused(approved):
    *earlier, account = papers.ramp(approved)
    papers.record(approved, account)
    assert list_marks(approved, [account]) == {"account": ["no_acceptance", "unexplained_total"]}
    papers.record(approved, *earlier)
    assert list_marks(approved, [account]) == {}


def test_a_contract_waits_for_the_day_that_the_advice_names(approved, app):
    bids = [papers.line("南山建设", 89_500), papers.line("北岭市政", 91_000)]
    papers.record(approved, papers.paper(approved, "comparison", yuan=88_000, lines=bids))
    with app.test_request_context():
        advice = "".join(advise(approved.project, load_project_facts(approved.project.id)))
        days = (approved.today() + timedelta(days=days) for days in range(15))
        (first,) = (day for day in days if f"{formatting.day(day)}起才能签订合同" in advice)
    approved.pass_days(15)
    early, timely = (papers.paper(approved, "contract", first - timedelta(days=n), 44_000) for n in (1, 0))
    papers.record(approved, early, timely)
    assert papers.load_marks([approved.project.id]) == {early.id: ["no_award_notice"]}


def test_a_short_notice_too_few_bids_and_overspending_are_marked(approved):
    day = approved.today() - timedelta(days=20)
    recorded = papers.record(
        approved,
        papers.paper(approved, "comparison", day, 120_000, lines=[papers.line("南山建设", 89_500)]),
        papers.paper(approved, "award_notice", day, until=day),
        papers.paper(approved, "contract", yuan=120_000),
        papers.paper(approved, "acceptance", signers=("worker1", "officer")),
    )
    assert list_marks(approved, recorded) == {
        "comparison": ["few_quotations", "dearer_winner"],
        "award_notice": ["short_notice"],
        "contract": ["over_money"],
        "acceptance": ["no_supervisor"],
    }


def test_a_change_that_the_council_voted_for_and_funded_has_no_mark(approved, pages):
    papers.record(approved, *papers.ramp(approved)[:3])
    assert pages.offers("worker1", "/rescope")
    pages.press("worker1", "/rescope", 200, amount="18000", reason="加长坡道")
    early = papers.paper(approved, "change", yuan=20_000)
    papers.record(approved, early)
    assert list_marks(approved, [early]) == {"change": ["over_money", "no_vote"]}
    carry_first_item(Council(approved.app, approved.clock, approved.founded))
    timely = papers.paper(approved, "change", yuan=20_000)
    papers.withdraw(approved, early, timely)
    assert pages.offers("officer", "/variation")
    with begin_write() as now:
        confirm_variation(approved.as_("officer"), approved.project, now)
    approved.pass_days(15)
    assert papers.load_marks([approved.project.id]) == sum_overspent([approved.project.id]) == {}
