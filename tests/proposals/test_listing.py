"""A cycle's list and its counts follow every step of a proposal, and doctor sees when they do not."""

import pytest
import sqlalchemy as sa

from builders.objections import Objecting, latest_notice
from builders.problem_reports import Neighbourhood
from micro_projects.extensions import db
from micro_projects.proposals import integrity
from micro_projects.proposals.listing.card_queries import ProposalFilter, list_cards
from micro_projects.proposals.listing.queries import counts_and_stopped
from micro_projects.proposals.proposal import queries
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def listed_codes(story, states=(), after=0, limit=10):
    return [line.code for line in list_cards(story.cycle_id, ProposalFilter(states), after, limit)]


def test_listing_and_counts_track_state_of_submitted_proposals(story):
    story.draft(who="resident03")
    assert (listed_codes(story), counts_and_stopped(story.cycle_id)[0]) == ([], {})
    first = story.seconded().code
    assert counts_and_stopped(story.cycle_id)[0] == {"seconded": 1}
    second = story.submitted(who="resident02").code
    assert counts_and_stopped(story.cycle_id)[0] == {"seconded": 1, "submitted": 1}
    assert listed_codes(story) == [first, second]
    assert listed_codes(story, limit=1) == [first]
    assert listed_codes(story, after=1) == listed_codes(story, ["submitted"]) == [second]
    assert list(integrity.listed()) == []


@pytest.mark.parametrize(
    "forged",
    [
        "DELETE FROM proposal_number",
        "UPDATE proposal_count SET proposals = 0",
        "UPDATE proposal_count SET proposals = 2",
    ],
)
def test_doctor_reports_tampered_proposal_listing(story, forged):
    story.submitted()
    with begin_write():
        db.session.execute(sa.text(forged))
    assert [finding.check for finding in integrity.listed()] == [integrity.LISTED]


def test_cancelled_urgent_order_is_listed_as_neither_received_nor_withdrawn(inside, clock, founded):
    neighbourhood = Neighbourhood(inside, clock, founded).listed()
    neighbourhood.begin()
    report, visits = neighbourhood.trouble("井盖没了"), Objecting(neighbourhood)
    why = {"why": "会有人摔倒", "wish": "换一个井盖", "kind": "works", "estimate": "1200"}
    visits.sends("officer", f"/matters/{report.code}/urgent", **{f"urgent-{k}": v for k, v in why.items()})
    order = queries.by_id(neighbourhood.read(report).proposal_id)
    visits.decides(visits.takes_up(visits.objects("resident02", latest_notice(order, "E8"), order.code)))
    page = visits.sees("", "/c/FT-LH/2026/proposals")
    assert "共收到 0 件提案" in page
    assert "异议成立，应急立项作废" in page
    assert "已撤回" not in page
