"""Who still lacks a signed paper hears of it again before the ballot's list is fixed."""

from __future__ import annotations

from datetime import timedelta

import pytest

from makers import conditions
from makers.proposals import Story
from micro_projects.community.letters.models import Letter
from micro_projects.community.places.calendar_rules import take_working_days
from micro_projects.community.places.queries import calendar
from micro_projects.extensions import db
from micro_projects.proposals.conditions import reminding
from micro_projects.proposals.conditions.queries import freeze_by
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def heard(story: Story) -> list[str]:
    """What each reminder says."""
    query = db.select(Letter.facts).where(Letter.msgid == reminding.REMIND).order_by(Letter.id)
    return [*db.session.scalars(query)]


def left(story: Story, days: int) -> None:
    """Go to where so many working days are left until the list may be fixed."""
    until = freeze_by(story.cycle)
    assert until
    story.clock.move_to(take_working_days(until, days + 1, calendar()))
    tick(story.app)
    db.session.rollback()


@pytest.mark.each_database
def test_an_author_hears_twice_before_the_day_and_never_after_it(story: Story) -> None:
    story.advanced()
    found = []
    for days in (11, 10, 9, 4, 3, 2):
        left(story, days)
        found.append(len(heard(story)))
    assert found == [0, 1, 1, 1, 2, 2]
    for said in heard(story):
        assert "还缺场地权利人的书面同意" in said
        assert "还没有单位承诺管养" in said
        assert "风险评估" not in said, "offices see to that"


def test_what_was_given_is_not_asked_for_again(story: Story) -> None:
    proposal = story.advanced()
    left(story, 10)
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now, ("consent", "maintainer"))
    left(story, 3)
    assert len(heard(story)) == 1


def test_after_a_long_stop_only_the_last_call_comes(story: Story) -> None:
    story.advanced()
    left(story, 1)
    assert len(heard(story)) == 1
    story.clock.forward(timedelta(days=3))
    tick(story.app)
    db.session.rollback()
    assert len(heard(story)) == 1, "the day is over"
