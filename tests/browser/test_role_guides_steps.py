"""The steps in the moderator's and staff's guides work in a browser.

Set GUIDE_PICTURES=docs/guides/pictures to also run them in English and retake the guides' screenshots.
"""

import os
from datetime import timedelta
from io import BytesIO

import pytest
from PIL import Image

from makers import conditions
from makers.council import Council
from makers.pictures import picture
from makers.proposals import OTHER, Story
from micro_projects.cycles.pack import Pack
from micro_projects.extensions import db
from micro_projects.proposals.conditions.queries import unmet
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import COOKIE
from micro_projects.web.transactions import begin_write
from support import axe
from support.founded import PASSWORD

FOLDER = os.environ.get("GUIDE_PICTURES")
pytestmark = [pytest.mark.founded, pytest.mark.browser]


class Reader:
    def __init__(self, page, server, language):
        self.page, self.server, self.language = page, server, language

    def open_as(self, login, path):
        db.session.rollback()
        self.page.context.clear_cookies()
        self.page.context.add_cookies([{"name": COOKIE, "value": self.language, "url": self.server}])
        self.page.goto(f"/sign-in?next={path}")
        self.page.fill("[name=login]", login)
        self.page.fill("[name=password]", PASSWORD)
        with self.page.expect_navigation():
            self.page.press("[name=password]", "Enter")

    def submit(self):
        with self.page.expect_navigation():
            self.page.click("main button.act")
        db.session.rollback()

    def inspect(self, name, selector, width=700):
        """Check accessibility at phone width, and take the screenshot `name` if asked to."""
        self.page.set_viewport_size({"width": 390, "height": 800})
        assert axe.violations(self.page) == []
        assert self.page.evaluate("document.documentElement.scrollWidth") <= 390
        if FOLDER:
            self.page.set_viewport_size({"width": width, "height": 1200})
            image = Image.open(BytesIO(self.page.locator(selector).first.screenshot())).convert("RGB")
            suffix = ".png" if self.language == "en" else ".zh-CN.png"
            image.quantize(32, Image.Quantize.FASTOCTREE).save(f"{FOLDER}/{name}{suffix}", optimize=True)


@pytest.mark.parametrize("language", ["zh", "en"] if FOLDER else ["zh"])
def test_conditions_table_joint_vote_and_paper_record(page, live_server, inside, clock, founded, language):
    story, council = Story(inside, clock, founded).begin(Pack(by_kind=True)), Council(inside, clock, founded)
    both = story.screened(), story.screened(True, OTHER, "resident02")
    story.pass_until(both[1], "deliberating")
    with begin_write() as now:
        for proposal in both:
            conditions.opine(story.as_("officer"), proposal, proposal.estimate, now)
    reader = Reader(page, live_server, language)

    reader.open_as("worker1", "/bulk/FT-LH-2026/conditions")
    page.fill("[name=risk-who]", "社区工作站")
    for likelihood in page.locator("[name$=likelihood]").all():
        likelihood.select_option("0")
    page.select_option("[name=FT-LH-2026-002-consent]", "signed")
    reader.inspect("bulk-conditions", ".bulk table", 960)
    reader.submit()
    reader.inspect("bulk-error", ".errors")
    page.uncheck("[name=rows][value=FT-LH-2026-002]")
    reader.submit()
    reader.submit()
    assert unmet(both[0]) == ["legality"]

    council.convene()
    council.open()
    reader.open_as("moderator", f"/sessions/{council.code}/chair")
    page.click("[data-key=joint] summary")
    reader.inspect("joint-vote", "[data-key=joint]")
    page.click("[data-key=joint] button")
    page.wait_for_selector("[data-key=joined]")
    page.goto("about:blank")
    council.pass_days(1)  # left undeclared, so both items return

    start = council.convene().starts_at.astimezone(ZONE)
    clock.move_to(start + timedelta(days=1))
    reader.open_as("moderator", f"/sessions/{council.code}/paper")
    page.fill("[name=ended_at]", f"{start + timedelta(hours=1):%Y-%m-%dT%H:%M}")
    for member in page.locator("[name=present]").all()[:15]:
        member.check()
    page.locator(".paper-exceptions summary").first.click()
    page.locator("[name=item-1-no]").nth(2).check()
    page.set_input_files("[name=scan]", {"name": "scan.jpg", "mimeType": "image/jpeg", "buffer": picture()})
    reader.inspect("paper-vote", ".paper-vote")
    reader.submit()
    reader.open_as("council02", f"/sessions/{council.code}/paper/review")
    reader.inspect("paper-review", "#results")
    reader.submit()
    reader.submit()
    assert [motion.ayes for motion in council.hall.motions] == [14, 15]
    db.session.expire_all()
    assert [proposal.state for proposal in both] == ["advanced"] * 2
