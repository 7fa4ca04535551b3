"""A merge keeps its people: their seconds, their names, their messages and their discussion."""

from __future__ import annotations

from dataclasses import replace

import pytest

from builders.cycles import opened
from builders.objections import Objecting
from builders.proposals import OTHER, TEXT, Story
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.proposals import integrity
from micro_projects.proposals.proposal import actions, queries, seconding_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
JOINT = replace(TEXT, title="座椅和软垫一起做")


@pytest.fixture
def pair(story: Story) -> tuple[Proposal, Proposal]:
    """Proposals by resident01 and resident02, under discussion."""
    other = story.screened(True, OTHER, "resident02")
    return story.deliberating(), queries.by_id(other.id)


def merge(story: Story, survivor: Proposal, other: Proposal) -> None:
    with begin_write() as now:
        offer = amendment_actions.offer_merge(story.as_("resident01"), survivor, [other], JOINT, now)
        amendment_actions.answer_merge(story.as_("resident02"), offer, other, True, now)


def carry(story: Story, proposal: Proposal) -> Proposal:
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    later = opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    with begin_write() as now:
        return actions.carry(story.as_("resident01"), proposal, later, now)


def give_second(story: Story, proposal: Proposal, login: str, state: str) -> None:
    resident = story.as_(login)
    with begin_write() as now:
        if state == "own":
            actions.second(resident, proposal, now)
        elif state:
            entry = queries.entry_of(resident.id, proposal.place_id)
            actions.second(story.as_("worker1"), proposal, now, entry=entry)
        if state == "disowned":
            actions.revise_second(resident, proposal, now, supports=False)


def read_second(story: Story, proposal: Proposal, login: str) -> str:
    person_id = story.as_(login).id
    if assisted := seconding_queries.find_assisted_second(proposal.id, person_id):
        return "disowned" if assisted.disowned_at else "staff"
    return "own" if person_id in seconding_queries.seconders(proposal.id) else ""


def test_merged_seconds_keep_origin_and_state(story: Story, pair: tuple[Proposal, Proposal]) -> None:
    cases = {
        "resident20": ("disowned", "own", "own"),
        "resident21": ("", "staff", "staff"),
        "resident22": ("", "disowned", "disowned"),
        "resident23": ("disowned", "staff", "disowned"),
        "resident24": ("staff", "own", "own"),
        "resident25": ("own", "disowned", "own"),
    }
    for login, (on_survivor, on_other, _) in cases.items():
        give_second(story, pair[0], login, on_survivor)
        give_second(story, pair[1], login, on_other)
    merge(story, *pair)
    assert [read_second(story, pair[0], login) for login in cases] == [case[2] for case in cases.values()]
    assert list(integrity.seconds()) == []
    assert "非本人意愿，取消附议" in Objecting(story).sees("resident21", f"/proposals/{pair[0].code}")


def test_carried_second_can_still_be_disowned(story: Story) -> None:
    proposal = story.deliberating()
    give_second(story, proposal, "resident20", "staff")
    give_second(story, proposal, "resident21", "disowned")
    carried = carry(story, proposal)
    assert read_second(story, carried, "resident21") == "disowned"
    with begin_write() as now:
        actions.revise_second(story.as_("resident20"), carried, now, supports=False)
    assert carried.seconds == story.cycle.pack.seconders
