"""Last year's vote stays visible and correctly labelled when the next cycle opens."""

from __future__ import annotations

import pytest

from builders.cycles import opened
from micro_projects.voting import hooks
from micro_projects.web.transactions import begin_write
from support import voids
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


def test_community_page_links_to_last_years_vote_proposals_and_projects(
    voting: VotingScenario, client
) -> None:
    opened(voting.founded, voting.clock.now(), year=2027)
    page = client.get("/c/FT-LH").text
    assert f'href="/rounds/{voting.round.code}"' in page
    assert f'href="/c/FT-LH/2026/proposals">{len(voting.codes)}件提案在议' in page
    voting.to(voids.adopted(voting, [voting.codes[:1]] * 20).gate_unconfirmed_at)
    voids.approve(voting, voting.codes[0])
    page = client.get("/c/FT-LH").text
    assert f'href="/rounds/{voting.round.code}"' not in page
    assert 'href="/c/FT-LH/2026/projects"' in page


def test_voided_council_round_is_not_described_as_residents_vote(story: VotingScenario, sees) -> None:
    story.open_cycle(resolve_by="council")
    proposal, _other = story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.freeze()
    with begin_write() as now:
        hooks.proposal_decided(proposal.id, "carry", story.actor("moderator"), now)
    voids.void(story)
    page = sees("resident02", f"/proposals/{proposal.code}")
    assert ("表决作废" in page, "投票作废" in page) == (True, False)
    assert "表决作废，预算" in sees("resident02", "/log/QH/entries")


@pytest.mark.each_database
def test_home_page_links_to_last_years_ballot_while_it_is_open(
    voting: VotingScenario, client, sign_in
) -> None:
    opened(voting.founded, voting.clock.now(), year=2027)
    sign_in("resident01")
    assert f'href="/rounds/{voting.round.code}/vote"' in client.get("/").text
    voting.cast("resident01", voting.codes[0])
    assert "您的选票已经收到" in client.get("/").text
    voting.close()  # too few have voted: it is extended
    voting.close()
    assert f"/rounds/{voting.round.code}" not in client.get("/").text
