"""A newcomer finishes each role's story in a browser by following the guide strip."""

from __future__ import annotations

import re
from collections.abc import Callable
from io import BytesIO

import pytest
from flask import Flask
from openpyxl import load_workbook
from playwright.sync_api import Page, expect

from micro_projects.demo.showcase_ideas import AWAITING_ACCOUNT
from micro_projects.execution.project import queries as project_queries
from micro_projects.ops import doctor
from micro_projects.reports.dossier.gaps import list_gaps
from micro_projects.reports.dossier.records import load_records
from micro_projects.supervision.evaluations import queries as evaluation_queries
from micro_projects.web.preview import SEEN
from support.overdue import list_overdue_steps

pytestmark = [pytest.mark.browser, pytest.mark.slow]
CHINESE_SENTENCE = re.compile("[\u4e00-\u9fff，]{6,}|[\u4e00-\u9fff]+。")
"""Anything longer than a name."""


class Newcomer:
    """Reads English at 1280 px or Chinese at 390 px, and notes what is wrong with each page."""

    def __init__(self, page: Page, finish_skip: Callable[[], None], language: str) -> None:
        self.page = page
        self.finish_skip = finish_skip
        self.language = language
        self.faults: set[tuple[str, str]] = set()
        self.strip = page.locator(".demo-story")
        self.main = page.locator("main")
        page.set_viewport_size({"width": 1280 if language == "en" else 390, "height": 844})
        page.context.add_cookies([{"name": "lang", "value": language, "domain": "127.0.0.1", "path": "/"}])
        page.goto("/")
        self.read()

    def read(self) -> None:
        page = self.page
        if self.language == "en":
            self.faults |= {(page.url, text) for text in CHINESE_SENTENCE.findall(page.inner_text("body"))}
        if page.evaluate("document.documentElement.scrollWidth > innerWidth"):
            self.faults.add((page.url, "scrolls sideways"))

    def press(self, selector: str) -> None:
        with self.page.expect_navigation():
            self.page.locator(selector).first.click()
        self.read()

    def enter(self, role: str) -> None:
        self.press(f".demo [value={role}]")
        expect(self.page.locator(".demo [aria-current=true]")).to_have_attribute("value", role)

    def submit(self, form: str) -> None:
        self.press(f"main form{form} button[type=submit]:visible")
        if self.page.locator(f"[name={SEEN}]").count():
            self.press(f"main form:has([name={SEEN}]) button[type=submit]")

    def let_others_act(self) -> None:
        with self.page.expect_navigation():
            self.strip.get_by_role("button").click()
        self.finish_skip()
        self.strip.wait_for()
        self.page.wait_for_load_state()
        self.read()

    def expect_step(self, number: int) -> None:
        expect(self.strip).to_have_attribute("data-story-step", str(number))
        expect(self.strip).to_be_in_viewport()


def play_resident(visitor: Newcomer) -> str:
    """Propose a party with only the required fields, see it held and return its code."""
    page = visitor.page
    visitor.enter("resident")
    visitor.press(".demo-next")
    for name, text in {
        "title": "Mooncake party in the garden",
        "problem": "New neighbours know nobody.",
        "wish": "Spend an evening together.",
        "location": "East gate",
    }.items():
        page.fill(f"[name={name}]", text)
    visitor.press("[name=send]")
    own_url = page.url.removesuffix("/receipt")
    for step, sentence, offer in (
        (3, "simplified procedure", "Read your neighbour"),
        (4, "second public notice", "Read the answer"),
        (5, "third public notice", "object"),
        (6, "approved and funded", "progress"),
        (7, "Your activity has taken place", "Rate this project"),
        (8, "Walkthrough complete", "See how residents rated it"),
    ):
        visitor.let_others_act()
        visitor.expect_step(step)
        assert page.url == own_url
        expect(visitor.strip).to_contain_text(sentence)
        visitor.press(f".demo-story a:has-text('{offer}')")
        if step == 3:
            expect(visitor.main).to_contain_text("I will bring my family")
            page.check("[name=stance][value=ask-worker]")
            page.fill("main form:has([name=stance]) [name=text]", "What if it rains?")
            visitor.submit(":has([name=stance])")
        elif step == 4:
            expect(visitor.main).to_contain_text("automatic reply")
        elif step == 7:
            page.check("[name=solved][value=yes]")
            visitor.press("[name=satisfaction][value='5']")
    visitor.press(".demo-story a:has-text('progress')")
    visitor.faults |= {
        (page.url, word) for word in re.findall("(?i)warranty|retention", visitor.main.inner_text())
    }
    page.goto(own_url)
    expect(page.locator("#ending")).to_contain_text("Your project is complete")
    expect(page.locator("#ending")).to_contain_text(re.compile(r"Actual cost\s*¥\d"))
    expect(page.locator("#ending img")).to_have_count(0)  # the scans of papers are private
    expect(visitor.strip.get_by_role("button")).to_have_count(0)
    return own_url.rpartition("/")[2]


def play_worker(visitor: Newcomer) -> None:
    """Print the final account, enter its signed sheet, confirm it, and get the dossier and the filled table."""
    page = visitor.page
    visitor.enter("worker")
    visitor.expect_step(1)
    visitor.press("main [name=button][value=print]:visible")
    visitor.expect_step(2)
    assert (
        page.request.get(visitor.main.locator("a[href*='/file?']").get_attribute("href") or "").body()[:2]
        == b"PK"
    )
    visitor.let_others_act()
    visitor.expect_step(3)
    expect(page.locator(".paper-card img")).to_have_count(1)
    page.fill(".paper-card [name$='-day']", "2026-05-17")
    page.locator(".paper-card [name$='-signers']").first.check()
    visitor.press("main [name=button][value=enter]")
    visitor.expect_step(4)
    visitor.press(".demo-next")
    visitor.expect_step(5)
    visitor.submit("[action$='/confirm']")
    visitor.expect_step(6)
    visitor.press(".demo-story a[href$='/payables']")
    expect(visitor.main).to_contain_text("¥1,299.45")
    visitor.press(".demo-next")
    visitor.expect_step(7)
    link = visitor.strip.locator("a[href*='dossier.pdf']").get_attribute("href")
    assert page.request.get(link or "").body().startswith(b"%PDF")
    if visitor.strip.get_by_role("button").count():  # the demo lacks the table
        visitor.let_others_act()
    else:
        visitor.press(".demo-next")
    visitor.expect_step(8)
    with page.expect_download() as download:
        visitor.strip.locator("a[href*='/tables/']").click()
    sheet = load_workbook(BytesIO(download.value.path().read_bytes()), data_only=True).active
    (roof,) = (row for row in sheet.values if AWAITING_ACCOUNT.title in row)
    assert roof[5:10] == (40_000, 37_200, 37_200, 37_200, "已办结")
    page.goto("/projects/FT-LH-2026-002")
    visitor.expect_step(8)


def play_moderator(visitor: Newcomer) -> None:
    """From an open meeting, decide four proposals and see their notice."""
    page = visitor.page
    main_button = "form[action$='{}']:not([data-new]) .button:is([data-main-action] *)"
    visitor.expect_step(1)
    for _item in range(4):
        for action in ("/open", "/call"):
            page.click(main_button.format(action))
        page.click("form:not([data-new]) button[name=choice][value=others]")
        page.locator(".voter.is-yes").first.wait_for()
        visitor.read()
        page.click(main_button.format("/declare"))
    visitor.press(main_button.format("/close"))
    visitor.expect_step(2)
    visitor.submit("[action$='/sign']")
    visitor.expect_step(3)
    visitor.let_others_act()
    visitor.expect_step(4)
    assert page.url.endswith("/notices/FT-ML-2026-D2")


def play_auditor(visitor: Newcomer) -> None:
    """Raise the hasty payment, read the answer and close the finding."""
    visitor.enter("auditor")
    visitor.expect_step(1)
    visitor.press(".demo-next")
    visitor.expect_step(2)
    visitor.press("#payment-2 a[data-raise]")
    visitor.expect_step(3)
    visitor.submit(":has([name=severity])")
    visitor.expect_step(4)
    visitor.let_others_act()
    visitor.expect_step(5)
    expect(visitor.main).to_contain_text(re.compile("without reading its papers|均未查看材料"))
    visitor.page.check("[name=outcome][value=close]")
    visitor.submit(":has([name=outcome])")
    visitor.expect_step(6)
    visitor.page.goto("/audit/projects/FT-LH-2025-003")
    visitor.expect_step(6)
    visitor.page.goto("/audit?year=2025")
    expect(visitor.main).to_contain_text(re.compile("1 finding raised|已登记1个问题"))
    row = visitor.page.locator("#glance tbody tr:has(a[href*='FT-LH-2025-003'])")
    expect(row.locator(".verdict-finding")).to_have_count(1)
    expect(visitor.page.locator(".glance-totals li:has(.sign-finding) strong")).not_to_have_text("0")


def test_a_worker_takes_a_form_to_a_complete_dossier_and_the_offices_table(
    app: Flask, page: Page, finish_skip: Callable[[], None]
) -> None:
    visitor = Newcomer(page, finish_skip, "zh")
    play_worker(visitor)
    assert visitor.faults == set()
    with app.test_request_context():
        settled = project_queries.project("FT-LH-2026-001")
        assert list_gaps(load_records(settled)) == []
        assert project_queries.project("FT-LH-2026-002").state == "settled"


def test_a_moderator_chairs_a_meeting_and_sees_its_notice(
    page: Page, finish_skip: Callable[[], None]
) -> None:
    visitor = Newcomer(page, finish_skip, "zh")
    visitor.enter("moderator")
    play_moderator(visitor)
    assert visitor.faults == set()


def test_an_auditor_follows_a_lead_to_an_answer(page: Page, finish_skip: Callable[[], None]) -> None:
    visitor = Newcomer(page, finish_skip, "zh")
    play_auditor(visitor)
    assert visitor.faults == set()


def test_a_resident_sees_a_party_held_and_the_other_stories_still_work_in_english(
    app: Flask, page: Page, finish_skip: Callable[[], None]
) -> None:
    visitor = Newcomer(page, finish_skip, "en")
    code = play_resident(visitor)
    visitor.enter("moderator")
    visitor.let_others_act()
    play_moderator(visitor)
    play_auditor(visitor)
    play_worker(visitor)

    with app.app_context():
        project = project_queries.project(code)
        evaluation = evaluation_queries.newest(project.id)
        assert (project.state, project.kind, project.simplified) == ("closed", "service", True)
        assert evaluation is not None
        assert evaluation_queries.count_by_channel(evaluation.id)["web"] == 1
        assert [str(finding) for finding in doctor.examine(app)] == []
    assert list_overdue_steps(app) == []
    assert visitor.faults == set()
