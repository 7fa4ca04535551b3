"""Last year's vote stays in sight when the next cycle opens; and is called what it is."""

from __future__ import annotations

from makers.cycles import opened
from support import voids
from support.voting import Story


def test_the_communitys_page_leads_to_last_years_vote_proposals_and_projects(voting: Story, client) -> None:
    opened(voting.founded, voting.clock.now(), year=2027)
    page = client.get("/c/FT-LH").text
    assert f'href="/rounds/{voting.round.code}"' in page
    assert f'href="/c/FT-LH/2026/proposals">{len(voting.codes)}件提案在议' in page
    voids.adopted(voting, [voting.codes[:1]] * 20)
    page = client.get("/c/FT-LH").text
    assert f'href="/rounds/{voting.round.code}"' not in page
    assert 'href="/c/FT-LH/2026/projects"' in page
