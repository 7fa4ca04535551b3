"""The rules of the open discussion, and its main path to notice D2."""

import pytest

from builders.objections import latest_notice
from builders.open_discussion import SUMMARY
from builders.proposals import TEXT
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.summaries import next_steps, rules
from support.client import read_refusal


@pytest.mark.parametrize(("members", "needed"), [(0, 1), (6, 2), (7, 3), (9, 3), (21, 7)])
def test_a_third_of_the_members_is_rounded_up(members, needed):
    assert rules.count_requests_needed(members) == needed


@pytest.mark.parametrize(
    ("moderator_ids", "needed"), [({1}, True), ({2}, False), ({1, 2}, False), (set(), True)]
)
def test_members_stand_in_only_without_an_impartial_moderator(moderator_ids, needed):
    assert rules.needs_stand_in(moderator_ids, {10: set(), 11: {1}}) == needed


def test_earlier_simplified_rules_keep_their_deliberation_session():
    frozen = Ruleset(procedure="simplified", by_kind=True).frozen()
    assert b"open_discussion" not in frozen
    assert not Ruleset.thawed(frozen).open_discussion


@pytest.mark.founded
def test_the_summary_is_d2_and_leaves_only_the_deciding_motions(batch, client):
    tea = batch.review()
    seats = batch.review(TEXT, "resident02")
    batch.close_window()
    assert batch.list_motions() == []
    assert "请在小结公开前提出" in batch.read("council01", "/letters")
    assert SUMMARY in batch.summarise(status=409)  # too early, and the text is kept
    batch.clear_notice(tea, "D1")
    assert (batch.list_tasks("moderator"), batch.list_tasks("council01")) == (
        [next_steps.WRITE],
        [next_steps.FOLLOW],
    )
    for login in ("council01", "worker1", "moderator9"):
        batch.summarise(login, 403)
    batch.summarise(status=422, text=" ")
    batch.summarise(text=f"{SUMMARY}<b>")
    assert (tea.state, seats.state) == ("advanced", "advanced")
    assert f"{SUMMARY}&lt;b&gt;" in client.get(f"/notices/{latest_notice(tea, 'D2').code}").text
    assert batch.list_motions() == ["proposal.resolve"] * 2
    assert batch.list_tasks("moderator") == []
    assert read_refusal(batch.request_session("moderator", 409)) == "no_open_discussion"
