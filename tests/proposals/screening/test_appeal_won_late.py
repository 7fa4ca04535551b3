"""An appeal against screening that is won after the count: the proposal waits for the next cycle."""

from __future__ import annotations

from dataclasses import replace

import pytest

from builders.cycles import opened
from builders.proposals import TEXT, Story
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.proposals.proposal import actions, queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def create_appealed_proposal(story: Story) -> Proposal:
    late = story.screened(False, replace(TEXT, title="夜间照明"), "resident20")
    with begin_write() as now:
        screening_actions.appeal(story.as_("resident20"), late, "物业合同里没有这一项。", now)
    return late


def readmit(story: Story, late: Proposal) -> Proposal:
    """Until its supplement is over."""
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.readmit", late.id, "carry", story.as_("moderator"), now
        )
    story.pass_days(14)
    return queries.by_id(late.id)


@pytest.mark.each_database
def test_appeal_won_after_count_defers_proposal_and_notifies_author(story: Story, client: Client) -> None:
    late = create_appealed_proposal(story)
    story.selected()
    late = readmit(story, late)
    assert late.state == "deferred"
    assert [entry.kind for entry in entries_of(late.ref)].count("proposal.moved") == 2  # begun, deferred
    page = client.get(f"/proposals/{late.code}").text
    assert ("计票时，提案尚未列入投票，因此顺延" in page, "尚缺：" in page) == (True, False)
    client.post("/sign-in", data={"login": "resident20", "password": PASSWORD})
    inbox_text = client.get("/letters").text
    assert ("已完成计票，因此顺延" in inbox_text, "开始商议，请留意" in inbox_text) == (True, False)
    following = opened(story.founded, story.now, year=2027).id
    story.pass_days(14)
    with begin_write() as now:
        carried = actions.carry(story.as_("resident20"), late, cycle_queries.by_id(following), now)
    assert (carried.state, carried.seconds) == ("seconded", late.seconds)


def test_appeal_won_before_count_sends_proposal_to_deliberation(story: Story) -> None:
    late = create_appealed_proposal(story)
    story.advanced()
    assert readmit(story, late).state == "deliberating"
