"""A second is a resident's, however often they came onto the roll; and it is offered where it is taken."""

from __future__ import annotations

import pytest

from makers import counter
from makers.cycles import opened
from makers.proposals import Story
from makers.visits import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles import hookspecs as cycle_hooks
from micro_projects.proposals.proposal import queries
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def comes_back(story: Story, login: str) -> RollEntry:
    """Struck off the roll, and put on it again."""
    person = counter.person_of(login)
    counter.remove(Visits(story.app, story.clock), person)
    with begin_write() as now:
        return people_actions.enrol(story.founded.community, None, person, "3-101", now)


@pytest.mark.each_database
def test_who_left_the_roll_and_came_back_does_not_second_again(story: Story) -> None:
    visits, code = Visits(story.app, story.clock), story.submitted().code
    visits.presses("resident10", f"/proposals/{code}", "/second")
    entry = comes_back(story, "resident10").code
    assert "已经附议过" in visits.sends("resident10", f"/proposals/{code}/second", 409)
    assert "您已经附议过" in visits.sees("resident10", f"/proposals/{code}")
    assert "附议：" not in visits.sees("worker1", f"/c/FT-LH/counter/{entry}")
    sheet = f"/c/FT-LH/counter/seconds/{code}"
    assert "已经附议过" in visits.sends("worker1", sheet, 409, names="", entry=entry, enter="1")
    counter.fresh()
    assert queries.by_code(code).seconds == 1


def test_their_second_is_carried_into_the_next_cycle(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hooks.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    comes_back(story, "resident10")
    opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    Visits(story.app, story.clock).sends("resident01", f"/proposals/{proposal.code}/carry")
    counter.fresh()
    carried = queries.by_code("FT-LH-2027-001")
    assert (carried.seconds, carried.state) == (5, "seconded")


def test_a_similar_one_is_seconded_at_once_only_by_the_drafts_author_and_once(story: Story) -> None:
    visits, similar = Visits(story.app, story.clock), story.submitted().code
    page = f"/proposals/{story.draft(who='resident02').code}/submit"
    helping = visits.sees("worker1", page)
    assert "看全文、附议" in helping
    assert f"{similar}/second" not in visits.opens("worker1", page).html
    visits.presses("resident02", page, f"{similar}/second")
    assert f"{similar}/second" not in visits.opens("resident02", page).html
