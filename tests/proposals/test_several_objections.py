"""Objections that come beside each other, or late: each is answered, and nothing is left waiting."""

from __future__ import annotations

from datetime import timedelta

import pytest

from makers.objecting import Objecting, newest
from makers.proposals import Story
from micro_projects.disclosure.log import queries as notices
from micro_projects.proposals import desk_queries
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.show import last_minute

pytestmark = pytest.mark.founded


@pytest.fixture
def visits(story: Story) -> Objecting:
    return Objecting(story)


def two_to_d1(story: Story, visits: Objecting) -> tuple[Proposal, str, str]:
    proposal = story.screened()
    while notices.newest(proposal.id, "D1") is None:
        story.pass_days(1)
    made = (
        visits.objects(who, newest(proposal, "D1"), proposal.code) for who in ("resident02", "resident03")
    )
    first, second = map(visits.takes_up, made)
    return proposal, first, second


def test_who_upheld_one_objection_answers_the_next_but_none_to_the_correction(
    story: Story, visits: Objecting
) -> None:
    proposal, first, second = two_to_d1(story, visits)
    who = visits.handler(first)
    visits.decides(first, "fact")
    assert second.rpartition("/")[2] in visits.sees(who, "/desk")
    visits.presses(who, second, "/decide", outcome="rejected", answer="不成立。")
    third = visits.objects("resident04", newest(proposal, "D1"), proposal.code)
    assert third.rpartition("/")[2] not in visits.sees(who, "/desk")


def test_of_two_deadlines_for_a_new_version_the_later_holds(story: Story, visits: Objecting) -> None:
    proposal, first, second = two_to_d1(story, visits)
    visits.decides(first)
    story.pass_days(7)
    visits.decides(second)
    early, late = map(queries.rerun_until, queries.pending_reruns(proposal.id))
    assert f"等提案人最迟{last_minute(late)}修改文本" in visits.sees("", f"/proposals/{proposal.code}")
    assert [one.deadline for one in desk_queries.desk(story.as_("resident01"), story.now)] == [late]
    story.pass_days((late - story.now - timedelta(seconds=1)).days)
    assert early < story.now < late
    assert queries.by_id(proposal.id).state == "screened_in"
    story.pass_days(1)
    assert queries.by_id(proposal.id).state == "lapsed"
