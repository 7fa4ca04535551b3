"""Review before publication covers problem reports, without delaying their handler."""

import io
from urllib.parse import urlsplit

import pytest
from PIL import Image
from sqlalchemy import select

from builders.visitors import Visits
from micro_projects.community.files.models import File
from micro_projects.deliberation.moderation.models import HiddenReading
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests.actions import GuestReporter
from micro_projects.neighbourhood.service_requests.dispatching import handles

pytestmark = [pytest.mark.founded, pytest.mark.integration]
TEXT = "三栋王某门口很吵"
PAGE = "/matters/FT-LH-M1"


@pytest.fixture
def pages(here):
    visits = Visits(here.app, here.clock)
    visits.sends("admin", "/words/policy", mode="all")
    return visits


def is_public(pages):
    report = pages.browser("").get("/api/v1/reports/FT-LH-M1").json
    return TEXT in pages.sees("", PAGE) + pages.sees("", "/c/FT-LH/matters") + str(report)


def find_review(pages):
    return urlsplit(pages.opens("", PAGE).link("/words/reviews/")).path


def test_handler_reads_a_held_or_hidden_report_and_its_photo(pages):
    photo = io.BytesIO()
    Image.new("RGB", (64, 48)).save(photo, "JPEG")
    pages.sends(
        "resident05", "/c/FT-LH/matters/new", text=TEXT, photo=(io.BytesIO(photo.getvalue()), "a.jpg")
    )
    assert not is_public(pages)
    token = db.session.scalars(select(File.token)).one()
    assert pages.browser("").get(f"/files/{token}/480").status_code in (404, 410)
    assert PAGE in pages.opens("worker1", "/desk").html
    reading = pages.presses("worker1", PAGE, "/words")
    assert TEXT in reading.text
    assert "data:image" in reading.html
    review = find_review(pages)
    pages.sends("finance", f"{review}/words", 403, reason="想看看。")
    pages.sends("moderator", f"{review}/decide", outcome="hide", ground="personal", reason="点了邻居的名。")
    assert TEXT in pages.presses("worker1", PAGE, "/words").text
    db.session.rollback()
    assert db.session.query(HiddenReading).count() == 2


def test_visitors_report_needs_one_review_and_still_recuses_whom_it_names(here, pages):
    request = here.trouble(
        f"{TEXT}，{here.as_('worker1').name}不管", who="", grid="", stranger=GuestReporter()
    )
    assert [handles(here.as_(login), request) for login in ("worker1", "worker2")] == [False, True]
    assert not is_public(pages)
    pages.sends("moderator", f"{find_review(pages)}/decide", outcome="keep", reason="可以公开。")
    assert is_public(pages)


def test_reply_with_a_listed_word_is_held_and_reopens_the_request(here, pages):
    pages.sends("admin", "/words/policy", mode="words", word_list="王某")
    request = here.answer(here.trouble("晚上有怪声", grid=""), "worker1")
    pages.presses("resident05", PAGE, "/reply", solved="no", text=TEXT)
    assert "晚上有怪声" in pages.sees("", PAGE)
    assert not is_public(pages)
    assert here.read(request).state == "dispatched"
