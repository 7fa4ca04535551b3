"""What owes a new version does not shed that by going into the next cycle."""

from __future__ import annotations

from dataclasses import replace

import pytest
from proposals.test_consequences import BETTER, refused, upheld

from makers.cycles import opened
from makers.proposals import TEXT, Story
from makers.visits import Visits
from micro_projects.deliberation.discussion.texts import actions as text_actions
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import actions, queries, showing
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.moving import take
from micro_projects.proposals.proposal.page_queries import sheet
from micro_projects.web.acting import act

pytestmark = pytest.mark.founded


def deferred_owing(story: Story) -> Proposal:
    proposal = story.deliberating()
    upheld(story, proposal, "D1", "substance")
    with act() as now:
        take(proposal, "defer", by=CLOCK_ACTOR, at=now, counted=True)
    return proposal


def test_it_is_carried_once_it_is_rewritten(story: Story, app, clock) -> None:
    proposal, author = deferred_owing(story), story.as_("resident01")
    cycle, at = opened(story.founded, story.now, year=2027), f"/proposals/{proposal.code}"
    story.pass_days(14)
    refused("rerun_pending", lambda now: actions.carry(author, proposal, cycle, now))
    page = Visits(app, clock).opens("resident01", at)
    assert ("本周期结束以前改好" in page.text, f"{at}/carry" in page.html) == (True, False)
    with act() as now:
        text_actions.amend(author, proposal, BETTER, now)
    Visits(app, clock).presses("resident01", at, "/carry")
    with act():
        assert queries.text_hash(queries.carried_to(proposal.id).id, 1) == BETTER.hash()


def test_if_it_lapses_unrewritten_nobody_is_promised_its_seconds(story: Story, app, clock) -> None:
    proposal, visits = deferred_owing(story), Visits(app, clock)
    with act() as now:
        actions.lapse(CLOCK_ACTOR, proposal, now)
    assert not queries.waits_to_be_carried(proposal)
    assert "带着附议" not in visits.sees("resident01", f"/proposals/{proposal.code}")


def test_the_next_cycles_reminder_asks_for_the_text_until_it_is_too_late(story: Story, app, clock) -> None:
    proposal, visits = deferred_owing(story), Visits(app, clock)
    assert "才能连同附议" in entries_of(proposal.ref)[-1].sentence
    opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    told = visits.sees("resident01", "/letters")
    assert ("原周期结束以前改好" in told, "到提案页按一下" in told) == (True, False)
    late = sheet(proposal.code)._replace(counted=True, carry_until=story.now)
    with app.test_request_context():
        assert "期限也过了" in showing.first_sentence(late, None, story.now)


@pytest.mark.parametrize(
    "way",
    ["missed the vote", "objected to when deferred", pytest.param("chosen", marks=pytest.mark.postgres)],
)
def test_its_author_is_warned_and_led_to_the_text(story: Story, app, clock, way: str) -> None:
    proposal = story.selected(over=False) if way == "chosen" else story.screened()
    if way != "chosen":
        story.selected(replace(TEXT, title="夜间照明"), "resident20", over=False)
    if way == "objected to when deferred":
        with act() as now:
            take(proposal, "defer", by=CLOCK_ACTOR, at=now)
    upheld(story, proposal, "D1", "substance")
    if way == "chosen":
        upheld(story, proposal, "D3", "substance")
    while queries.by_id(proposal.id).state == "deliberating":
        story.pass_days(1)
    visits, at = Visits(app, clock), f"/proposals/{proposal.code}"
    told = visits.sees("resident01", "/letters")
    assert (told.count("本周期结束以前改好"), "附议保留" in told) == (1, False)
    assert "去修改文本" in visits.sees("resident01", at)
    assert "异议成立，请修改文本" in visits.sees("resident01", "/desk")
    with act() as now:
        text_actions.amend(story.as_("worker1"), proposal, BETTER, now)
    assert "异议成立，请修改文本" not in visits.sees("resident01", "/desk")
    assert "可以带着附议再提" in visits.sees("resident01", at)
