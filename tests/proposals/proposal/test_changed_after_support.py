"""Nobody supports a text that they did not see."""

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from sqlalchemy import func, select

from builders import counter
from builders.papers import scan
from builders.proposals import TEXT
from builders.visitors import Visits
from micro_projects.community.files.actions import prepare
from micro_projects.community.inbox.models import Notification
from micro_projects.extensions import db
from micro_projects.proposals.photos import actions as photo_actions
from micro_projects.proposals.proposal import actions, queries
from micro_projects.proposals.proposal.notifications import PHOTOS_CHANGED
from micro_projects.proposals.versions import actions as version_actions
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
BENCHES = replace(TEXT, title="东门添置长椅")


def rewrite(story, proposal):
    story.clock.forward(timedelta(minutes=1))
    with begin_write() as now:
        version_actions.correct(
            story.as_("resident01"), proposal, replace(TEXT, title="拆除西门凉亭改建停车位"), now
        )
    story.clock.forward(timedelta(minutes=1))


def read_standing(code):
    counter.refresh_session()
    proposal = queries.by_code(code)
    return proposal.state, proposal.seconds


@pytest.mark.each_database
def test_supporter_is_told_of_a_change_and_withdrawing_reopens_the_collection(story):
    proposal = story.seconded(BENCHES)
    visits, code = Visits(story.app, story.clock), proposal.code
    url = f"/proposals/{code}"
    rewrite(story, proposal)
    assert "您附议的提案《东门添置长椅》已修改" in visits.sees("resident10", "/letters")
    assert "您附议后提案有修改" in visits.sees("resident10", url)

    assert "您的附议已撤回" in visits.presses("resident10", url, "/revise").text
    assert read_standing(code) == ("submitted", 4)
    assert "附议人数不足" in visits.sees("resident01", "/letters")

    assert "您附议后提案有修改" not in visits.presses("resident10", url, "/revise").text
    assert read_standing(code) == ("seconded", 5)


def test_supporter_compares_the_version_that_they_supported_with_the_newest(story):
    proposal = story.seconded(BENCHES)
    for title in ("西门添置长椅", "西门添置长凳"):
        story.clock.forward(timedelta(minutes=1))
        with begin_write() as now:
            version_actions.correct(story.as_("resident01"), proposal, replace(TEXT, title=title), now)
    visits, url = Visits(story.app, story.clock), f"/proposals/{proposal.code}/versions"
    assert "第 1 版与第 3 版的差异" in visits.sees("resident10", url)
    assert "第 2 版与第 3 版的差异" in visits.sees("", url)


def test_supporter_is_told_of_each_changed_photo_and_withdrawing_reopens_the_collection(story):
    proposal, author = story.seconded(BENCHES), story.as_("resident01")
    visits, upload = Visits(story.app, story.clock), prepare(BytesIO(scan()))
    story.clock.forward(timedelta(minutes=1))
    with begin_write() as now:
        photo = photo_actions.add_photo(author, proposal, upload, "东门", now)
        photo_actions.remove_photo(author, proposal, photo.id, now)
    told = select(func.count()).where(
        Notification.person_id == story.as_("resident10").id, Notification.msgid == PHOTOS_CHANGED
    )
    assert db.session.scalar(told) == 2
    assert "《东门添置长椅》的照片有变动" in visits.sees("resident10", "/letters")

    visits.presses("resident10", f"/proposals/{proposal.code}", "/revise")
    assert read_standing(proposal.code) == ("submitted", 4)


def test_withdrawing_from_an_unchanged_text_cannot_sink_it(story):
    code = story.seconded(BENCHES).code
    Visits(story.app, story.clock).presses("resident10", f"/proposals/{code}", "/revise")
    assert read_standing(code) == ("seconded", 4)


def test_resident_without_a_phone_is_told_and_withdraws_through_staff(story):
    proposal = story.submitted(BENCHES)
    visits, code = Visits(story.app, story.clock), proposal.code
    entry = queries.entry_of(story.as_("resident10").id, proposal.place_id)
    with begin_write() as now:
        actions.second(story.as_("worker1"), proposal, now, entry=entry)
    rewrite(story, proposal)
    assert "1位由工作人员代为附议的居民无法接收消息" in visits.sees("worker1", "/letters")

    visits.sends("worker1", f"/proposals/{code}/second-for", resident=entry.code, supports="no")
    assert read_standing(code) == ("submitted", 0)
    assert "工作人员已代您撤回" in visits.sees("resident10", "/letters")
    assert "并非本人意愿" not in visits.sees("resident10", f"/proposals/{code}")
