"""A high share of paper ballots is flagged only if voters had another channel."""

from __future__ import annotations

import pytest

from micro_projects.voting.results import actions as result_actions
from micro_projects.web.transactions import begin_write
from support import papers
from support.leads import count_channels
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize(
    ("channels", "compared"),
    [("web paper", True), ("web booth", True), ("paper", False), ("web letter_code", False)],
)
def test_paper_share_is_compared_only_for_rounds_with_web_and_paper(
    inside, clock, founded, channels: str, compared: bool
) -> None:
    story = VotingScenario(inside, clock, founded)
    story.open_cycle(channels=channels, receipts=False, min_turnout=0)
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    if story.round.on_web:
        story.cast("resident01", *story.codes)
    else:
        papers.handed_in(story, ["resident01"])
    round_ = story.close()
    assert list(count_channels([round_.path])) == [round_.code] * compared


def test_void_round_is_excluded_from_paper_share_comparison(inside, clock, founded) -> None:
    story = VotingScenario(inside, clock, founded)
    story.open_cycle(channels="web paper", receipts=False, min_turnout=0)
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    story.cast("resident01", *story.codes)
    with begin_write() as now:
        result_actions.void(story.actor("moderator"), story.round, "channel", now)
    assert count_channels([story.round.path]) == {}
