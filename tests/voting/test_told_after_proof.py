"""Nobody is told of a win or a loss in a round that can only be voided."""

from __future__ import annotations

import pytest
from sqlalchemy import select
from voting.test_reconcile import explain, voted

from micro_projects.community.letters.models import Letter
from micro_projects.extensions import db
from micro_projects.voting.rounds import notifications
from support.voting import Story

pytestmark = pytest.mark.integration


def outcomes_told() -> list[str]:
    query = select(Letter.msgid).where(Letter.msgid.in_((notifications.SELECTED, notifications.NOT_FUNDED)))
    return list(db.session.scalars(query))


@pytest.mark.parametrize(("rule", "typed"), [("greedy", "0"), ("greedy_threshold", "1")])
def test_not_where_the_difference_could_change_the_result(
    story: Story, client, rule: str, typed: str
) -> None:
    story.open_cycle(min_turnout=0, rule=rule, min_score_floor=1)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.to(story.freeze().opens_at)
    voted(story, [], 3, typed, 1)
    explain(story, paper="票箱里少了两张，没有找到。")
    story.to(story.clock.now())
    assert (story.round.state, outcomes_told()) == ("counted", [])
    for code in story.codes:
        page = client.get(f"/proposals/{code}").text
        assert ("只能作废重投" in page, "等待决议公开期满" in page) == (True, False)


def test_once_where_it_is_proven_harmless(voting: Story) -> None:
    a, b, _c = voting.codes
    voted(voting, [[a], [a, b]] * 10, 4, "1", 3)
    explain(voting, paper="票箱里少了一张，没有找到。")
    voting.to(voting.clock.now())
    sent = outcomes_told()
    assert (len(sent), set(sent)) == (3, {notifications.SELECTED, notifications.NOT_FUNDED})
