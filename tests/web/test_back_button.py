"""Resubmitting after "back" adds nothing, but a removed item can be added again."""

from __future__ import annotations

from datetime import timedelta
from io import BytesIO
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa

from builders.pictures import picture
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.deliberation.forums.models import Forum
from micro_projects.demo.visitor import Page
from micro_projects.extensions import db
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.web.preview import BACK, SEEN

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = pytest.mark.founded


def test_resubmitted_photo_is_stored_once_and_can_be_readded_after_removal(
    inside: Flask, clock: ManualClock, founded: Founded
) -> None:
    proposal, visits = Story(inside, clock, founded).begin().submitted(), Visits(inside, clock)
    at = f"/proposals/{proposal.code}/photos"

    def put() -> int:
        visits.presses("resident01", at, "/photos", photo=(BytesIO(picture()), "a.jpg"))
        return len(photo_queries.list_photos(proposal.id))

    assert [put(), put()] == [1, 1]
    visits.presses("resident01", at, "/remove")
    assert not photo_queries.list_photos(proposal.id)
    assert put() == 1


def forum_fields(story: Story) -> dict[str, str]:
    return {
        "form": "talk",
        "topic": "夜间施工吵不吵",
        "starts_at": f"{story.now + timedelta(days=9):%Y-%m-%d}T10:00",
        "venue": "二楼会议室",
        "method": "轮流说。",
        "host": "主持人",
        "notes": "记录人",
        "chosen": "open",
        "places": "20",
        "responsible": "officer",
    }


def test_resubmitting_published_form_redirects_to_existing_record(
    inside: Flask, clock: ManualClock, founded: Founded
) -> None:
    story, visits = Story(inside, clock, founded).begin(), Visits(inside, clock)
    typed = forum_fields(story)
    first, again, other = (
        visits.sends("worker1", "/c/FT-LH/forums/new", once=page, **typed) for page in "aab"
    )
    assert first == again != other
    assert db.session.scalar(sa.select(sa.func.count()).select_from(Forum)) == 2


def test_different_text_from_same_form_creates_one_new_record(
    inside: Flask, clock: ManualClock, founded: Founded
) -> None:
    typed = forum_fields(Story(inside, clock, founded).begin()) | {"once": "a"}
    browser, at = Visits(inside, clock).browser("worker1"), "/c/FT-LH/forums/new"
    browser.confirms = False

    def shown(sent: dict[str, str]) -> dict[str, str]:
        forms = Page(at, 200, browser.post(at, data=sent).text).forms
        return next(form.values for form in forms if SEEN in form.offered)

    assert browser.post(at, data=shown(typed) | {BACK: "1"}).refusal == "not_published_yet"
    for topic in ("白天施工", typed["topic"]):
        first = typed | {"topic": topic}
        led = browser.post(at, data=shown(shown(first) | {SEEN: "changed"})).location
        assert browser.post(at, data=first).location == led
    assert db.session.scalars(sa.select(Forum.topic).order_by(Forum.id)).all() == ["白天施工", typed["topic"]]
