"""Proposal triggers, scheduler queries and pages on PostgreSQL."""

from dataclasses import replace

import pytest

from builders.proposals import TEXT, Story
from micro_projects.proposals.proposal.outstanding_queries import load_outstanding
from micro_projects.proposals.screening import decision_actions
from micro_projects.proposals.screening.decision_actions import Ruling
from micro_projects.web.transactions import begin_write
from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.postgres]


def test_proposal_runs_from_draft_to_overdue_approval_on_postgresql(story: Story, client: Client) -> None:
    proposal = story.selected()
    for part in ("", "/discussion", "/versions/1"):
        assert client.get(f"/proposals/{proposal.code}{part}").status_code == 200
    assert client.get("/c/FT-LH/2026/proposals?q=x").status_code == 200
    story.pass_days(20)
    assert len(load_outstanding("QH/", story.now).approvals) == 1
    ruling = Ruling(True, "12号", None, "")
    with begin_write() as now:
        decision_actions.decide(story.as_("district"), proposal, ruling, now)
    assert proposal.state == "approved"


def test_title_search_is_case_insensitive_on_postgresql(story: Story, client: Client) -> None:
    story.submitted(replace(TEXT, title="楼道换LED灯"))
    assert "楼道换LED灯" in client.get("/c/FT-LH/2026/proposals?q=led").text
