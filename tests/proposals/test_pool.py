"""Residents propose all year, and the next batch takes what waits in the project pool."""

from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.batches import open_batch, propose
from builders.cycles import dates
from builders.projects import Works
from builders.proposals import OTHER, TEXT
from builders.visitors import Visits
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.real_days import FIRST_ENTERED_AT, find_first_entry
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = [pytest.mark.integration, pytest.mark.founded]


@pytest.fixture
def story(inside, clock, founded):
    """The first batch's cut-off has passed."""
    story = Works(inside, clock, founded).begin()
    story.pass_days(10)
    return story


@pytest.fixture
def visits(story):
    return Visits(story.app, story.clock)


@pytest.mark.fast
@pytest.mark.each_database
def test_late_proposal_is_public_in_pool_and_joins_next_batch(story, visits):
    form = visits.browser("resident01").get("/c/FT-LH/propose").location
    receipt = visits.sends("resident01", form, **TEXT.columns() | {"estimate": "18000"}, send="1")
    assert "预计纳入2026年第2批办理" in visits.sees("resident01", receipt)
    assert TEXT.title in visits.sees("", "/c/FT-LH/pool")
    assert "收到新提案1件" in visits.sees("", "/pass-on/week/FT-LH")
    visits.sees("", "/evidence/FT-LH-K1.zip", 404)
    for n in range(10, 16):
        visits.presses(f"resident{n}", "/proposals/FT-LH-K1", "/second")
    visits.presses(
        "resident10", "/proposals/FT-LH-K1/discussion", "/comments", stance="for", text="早该办了。"
    )
    assert "项目库中有1件提案待办理" in visits.sees("moderator", "/desk")

    assert visits.presses("moderator", "/c/FT-LH/2026/batches/new", "/new").path == "/c/FT-LH/2026B2"
    assert "件提案待办理" not in visits.sees("moderator", "/desk")
    story.pass_days(1)
    assert "将纳入2026年第2批办理，该批次征集于" in visits.sees("", "/proposals/FT-LH-K1")

    story.pass_days(16)
    proposal = queries.by_code("FT-LH-2026B2-001")
    assert (proposal.state, proposal.seconds) == ("seconded", 6)
    entered_at = db.session.scalar(select(FIRST_ENTERED_AT).where(Proposal.id == proposal.id))
    assert entered_at == find_first_entry(proposal) < proposal.submitted_at - timedelta(days=1)
    assert "早该办了" in visits.browser("").get("/proposals/FT-LH-K1/discussion", follow_redirects=True).text
    assert TEXT.title in visits.sees("", "/c/FT-LH/2026B2/proposals")
    assert TEXT.title not in visits.sees("", "/c/FT-LH/pool")
    assert "新编号FT-LH-2026B2-001" in visits.sees("resident01", "/letters")
    found = visits.browser("").get("/search?q=休息座椅").text
    assert (proposal.code in found, "FT-LH-K1" in found) == (True, False)
    assert findings() == []


def test_earlier_batch_form_submits_to_currently_open_batch(story):
    open_batch(story)
    story.pass_days(17)
    assert propose(story).code == "FT-LH-2026B2-001"


def test_pool_limits_each_resident_until_they_withdraw_one(story, visits):
    first, *_ = [propose(story) for _ in range(3)]
    with pytest.raises(Refused, match="pool_limit_reached"):
        propose(story)
    visits.sends("resident01", f"/proposals/{first.code}/withdraw")
    assert propose(story).code == "FT-LH-K4"


@pytest.mark.parametrize(
    "rule", [{"proposals_per_resident": 1}, {"caps": {**Ruleset().caps, "works": 30_000_00}}]
)
def test_proposal_ineligible_for_batch_stays_in_pool(story, visits, rule):
    fits, excluded = propose(story), propose(story, OTHER)
    with begin_write() as now:
        pack = replace(story.cycle.pack, **rule)
        cycle = cycle_actions.plan(
            story.as_("moderator"),
            story.founded.place(),
            2026,
            pack,
            dates(now + timedelta(days=7)),
            now,
            batch=2,
        )
        cycle_actions.apply_council_decision(cycle.id, True, story.as_("moderator"), now)
        cycle_actions.open_cycle(story.as_("officer"), cycle, now)
    story.pass_days(17)
    assert (fits.state, excluded.state) == ("submitted", "pooled")
    assert "预计纳入2026年第3批办理" in visits.sees("", f"/proposals/{excluded.code}")
    assert "留在项目库等待下一批" in visits.sees("resident01", "/letters")


def test_pooled_proposal_survives_year_end_and_lapses_after_twelve_months(story, visits):
    proposal = propose(story)
    story.pass_days(364)
    assert "预计纳入2027年第1批办理" in visits.sees("", "/proposals/FT-LH-K1")
    story.pass_days(1)
    assert proposal.state == "lapsed"
    assert "存入项目库满一年" in visits.sees("", "/proposals/FT-LH-K1")


def test_propose_link_shows_explanation_before_first_cycle(client):
    assert "首次启动" in client.get("/c/FT-LH/propose", follow_redirects=True).text
