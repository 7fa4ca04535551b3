"""A resident seconds once, even after rejoining the roll, and is offered it only when allowed."""

from __future__ import annotations

import pytest

from builders import counter
from builders.cycles import opened
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.proposals.proposal import queries
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = pytest.mark.founded


def remove_and_reenrol(story: Story, login: str) -> RollEntry:
    """Struck off the roll, and put on it again."""
    person = counter.person_of(login)
    counter.remove_resident(Visits(story.app, story.clock), person)
    with begin_write() as now:
        return people_actions.enrol(story.founded.community, None, person, "3-101", now)


@pytest.mark.each_database
def test_reenrolled_resident_cannot_second_same_proposal_again(story: Story) -> None:
    visits, code = Visits(story.app, story.clock), story.submitted().code
    visits.presses("resident10", f"/proposals/{code}", "/second")
    entry = remove_and_reenrol(story, "resident10").code
    assert read_refusal(visits.sends("resident10", f"/proposals/{code}/second", 409)) == "already_seconded"
    assert "您已经附议过" in visits.sees("resident10", f"/proposals/{code}")
    assert "附议：" not in visits.sees("worker1", f"/c/FT-LH/counter/{entry}")
    sheet = f"/c/FT-LH/counter/seconds/{code}"
    assert (
        read_refusal(visits.sends("worker1", sheet, 409, names="", entry=entry, enter="1"))
        == "already_seconded"
    )
    counter.refresh_session()
    assert queries.by_code(code).seconds == 1


def test_support_of_reenrolled_resident_is_carried_over_to_next_cycle(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    remove_and_reenrol(story, "resident10")
    opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    Visits(story.app, story.clock).sends("resident01", f"/proposals/{proposal.code}/carry")
    counter.refresh_session()
    carried = queries.by_code("FT-LH-2027-001")
    assert (carried.seconds, carried.state) == (5, "seconded")


def test_submit_page_offers_seconding_similar_proposal_once_to_author_only(story: Story) -> None:
    visits, similar = Visits(story.app, story.clock), story.submitted().code
    page = f"/proposals/{story.draft(who='resident02').code}/submit"
    helping = visits.sees("worker1", page)
    assert "查看全文并附议" in helping
    assert f"{similar}/second" not in visits.opens("worker1", page).html
    visits.presses("resident02", page, f"{similar}/second")
    assert f"{similar}/second" not in visits.opens("resident02", page).html
