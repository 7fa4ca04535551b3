"""The journey of `tour --simplified`, with each kind of form filled in and submitted in a real browser."""

from collections import defaultdict
from urllib.parse import urlsplit

import pytest

from micro_projects.demo.simplified_tour import play_journey
from micro_projects.demo.small_batch import START
from micro_projects.demo.tour import open_stage
from micro_projects.demo.visitor import Page, Visitor
from micro_projects.web.preview import SEEN
from support.browser import expect_new_page

pytestmark = [pytest.mark.browser, pytest.mark.slow]

OVER_HTTP = {f"resident{n:02d}" for n in (*range(2, 12), 13, 14, 15)}
"""They only repeat the forms that resident01 and resident12 fill in the browser."""


class BrowserVisitor(Visitor):
    """A user who types and clicks. All share one tab, and each keeps their own cookies."""

    def __init__(self, client, name, tab, posts):
        super().__init__(client, name)
        self.tab, self.posts, self.cookies = tab, posts, []

    def get(self, path):
        self.tab.context.clear_cookies()
        self.tab.context.add_cookies(self.cookies)
        return self.read(self.tab.goto(str(self.client.base_url.join(path))))

    def send(self, page, action="", files=None, **fields):
        if page.url != self.tab.url:
            page = self.get(page.url)
        wanted = page.form(action, frozenset(fields) | frozenset(dict(files or ())))
        form = self.tab.locator("form").nth(page.forms.index(wanted))
        button = form.locator("button[type=submit]:visible").first
        if "remember" in wanted.offered:
            form.locator('[name="remember"]').set_checked("remember" in wanted.values)
        for name, value in fields.items():
            control = form.locator(f'[name="{name}"]')
            if control.first.get_attribute("type") == "submit":
                button = control.and_(form.locator(f'[value="{value}"]:visible')).last
            else:
                fill(control, value)
        uploads = defaultdict(list)
        for name, (filename, content, media_type) in (
            files.items() if isinstance(files, dict) else files or ()
        ):
            uploads[name].append({"name": filename, "mimeType": media_type, "buffer": content})
        for name, chosen in uploads.items():
            form.locator(f'[name="{name}"]').set_input_files(chosen)
        if form.get_attribute("data-in-place") is not None:
            button.click()
            self.tab.locator("[data-news]").wait_for()
            self.posts.append((self.name, urlsplit(wanted.action).path))
            return Page(self.tab.url, 200, self.tab.content())
        page = self.click(button)
        confirm = self.tab.locator(f'form:has([name="{SEEN}"]) button[type=submit]')
        return self.click(confirm.first) if confirm.count() else page

    def click(self, button):
        def record(request):
            if request.method == "POST":
                self.posts.append((self.name, urlsplit(request.url).path))

        self.tab.on("request", record)
        # An upload's preview is shown without a navigation response; its redirect has the status 204.
        with self.tab.expect_response(is_page) as response, expect_new_page(self.tab):
            button.click()
        self.tab.remove_listener("request", record)
        return self.read(response.value)

    def read(self, response):
        self.cookies = self.tab.context.cookies()
        page = Page(self.tab.url, response.status, self.tab.content())
        assert response.ok, page.text
        return page


def is_page(response):
    return response.request.resource_type in ("document", "xhr") and response.status not in (204, 302, 303)


def fill(control, value):
    folded = control.first.locator("xpath=ancestor::details[not(@open)]/summary")
    while folded.count():
        folded.first.click()
    kind = control.first.evaluate("element => element.type")
    if kind in ("checkbox", "radio"):
        for option in value if isinstance(value, list) else [value]:
            control.and_(control.page.locator(f'[value="{option}"]')).check()
    elif kind == "select-one":
        control.select_option(value)
    else:
        control.fill(value)


def test_ten_small_proposals_are_approved_and_the_tea_party_and_repair_are_settled(page, tmp_path):
    server, stage = open_stage(tmp_path, print, start=START)
    create_plain = stage.create_visitor
    stage.create_visitor = lambda login: (
        create_plain(login)
        if login in OVER_HTTP
        else BrowserVisitor(stage.connect(), login, page, stage.posts)
    )
    try:
        result = play_journey(stage, tmp_path)
    finally:
        stage.close()
        server.shutdown()
    assert result.ok, result
    assert result.days_to_approval <= 19
    assert 0 < result.staff_submissions_to_approval <= 18
    assert 0 < result.staff_submissions_to_settlement <= 4
    assert 0 < result.repair_submissions_to_settlement <= 4
