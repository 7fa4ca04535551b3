"""A resident who opens a stopped project on a phone learns why, and until when, without scrolling."""

from datetime import timedelta
from io import BytesIO

import pytest

from builders import papers
from builders.pictures import picture
from builders.projects import Works
from micro_projects.community.files.actions import prepare
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.oversight.visits.actions import post_update
from micro_projects.supervision.oversight.visits.update_rules import Progress
from micro_projects.web.formatting import short_day
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.browser, pytest.mark.founded]
REASON = "一楼住户担心坡道挡光，社区正在和住户、施工队协商调整位置，商量好后马上复工。"


def test_reason_and_dates_of_a_pause_are_on_the_first_screen(page, inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.born(Money.yuan(90_000), "works", title="在三号楼门口修一条轮椅和婴儿车都能走的无障碍坡道")
    today = works.today()
    resumes_on, finishes_on = today + timedelta(days=14), today + timedelta(days=60)
    papers.record(works, papers.paper(works, "contract", yuan=88_600, until=today + timedelta(days=30)))
    works.pass_days(7)
    photo = prepare(BytesIO(picture()))
    with begin_write() as now:
        progress = Progress(REASON, today, "paused", resumes_on, finishes_on)
        post_update(works.as_("worker1"), works.project, progress, now, photo=photo)
    db.session.rollback()
    for height in (844, 664):  # the second is what WeChat leaves of the first
        page.set_viewport_size({"width": 390, "height": height})
        page.goto(f"/projects/{works.code}")
        fold = page.locator(".tab-bar").bounding_box()["y"]
        for words in (f"预计{short_day(resumes_on)}恢复", REASON, f"预计{short_day(finishes_on)}完成"):
            box = page.locator(".outcome").get_by_text(words).bounding_box()
            assert box["y"] + box["height"] <= fold <= height, (height, words)
