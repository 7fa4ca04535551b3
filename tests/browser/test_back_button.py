"""Back keeps what somebody was typing, and shows the browser's next user nothing of theirs."""

from __future__ import annotations

import json
import time
from contextlib import suppress

import pytest
from playwright.sync_api import Error as PlaywrightError

from builders.objections import latest_notice
from builders.phones import admit_phone, move_in_together, read_cookie
from builders.proposals import Story
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.log import queries as log_queries
from support.browser import ARGUMENTS, chromium
from support.founded import PASSWORD
from support.voting import VotingScenario

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]

TEXT = "长椅挡住了我家的窗。"
WITH_AND_WITHOUT_SCRIPTS = pytest.mark.parametrize("has_scripts", [True, False])


class Phone:
    """A tab driven through Chromium's own protocol, because Playwright loses track of restored pages."""

    def __init__(self, context, base_url, has_scripts):
        self.context, self.base_url, self.has_scripts = context, base_url, has_scripts
        self.page = context.new_page()
        self.protocol = context.new_cdp_session(self.page)

    def run(self, script):
        answer = self.protocol.send("Runtime.evaluate", {"expression": script, "returnByValue": True})
        return answer["result"].get("value")

    def wait_for(self, condition):
        for _ in range(1200):
            with suppress(PlaywrightError):  # between two pages
                if self.run(
                    f"document.readyState === 'complete' && !!document.querySelector('main') && {condition}"
                ):
                    return
            time.sleep(0.05)
        raise AssertionError(f"never true: {condition}")

    def _leave(self, move):
        visit = json.dumps(str(time.monotonic_ns()))
        self.run(f"window.leftAt = {visit}")
        move()
        self.wait_for(f"window.leftAt !== {visit}")

    def open(self, path):
        self._leave(lambda: self.protocol.send("Page.navigate", {"url": self.base_url + path}))

    def press(self, label):
        controls = "[...document.querySelectorAll('main a, main button')]"
        self._leave(
            lambda: self.run(
                f"{controls}.find((control) => control.textContent.trim() === '{label}').click()"
            )
        )

    def type(self, selector, text):
        self.run(f"document.querySelector('{selector}').focus()")
        self.protocol.send("Input.insertText", {"text": text})

    def read(self):
        """Return the page's address, text and typed values, once the browser has had its chance to refill them."""
        self.protocol.send("Page.captureScreenshot", {"format": "jpeg", "quality": 0})
        self.wait_for("true")
        values = "[...document.querySelectorAll('input, textarea')].map((input) => input.value)"
        return self.run(f"[location.pathname, document.body.innerText, ...{values}].join(' ')")

    def go_back(self):
        """Press Back; return False at the site's first page."""
        history = self.protocol.send("Page.getNavigationHistory")
        earlier = history["entries"][history["currentIndex"] - 1]
        if earlier["url"] == "about:blank":
            return False
        self._leave(lambda: self.protocol.send("Page.navigateToHistoryEntry", {"entryId": earlier["id"]}))
        return True

    def read_history(self):
        """Return everything that pressing Back again and again shows."""
        pages = []
        while self.go_back():
            pages.append(self.read())
        assert pages
        return " ".join(pages)

    def remember(self, app, *logins):
        """Put these residents of one flat on the phone, and return their names. The last is its current user."""
        ids = move_in_together(*logins)
        cookie = read_cookie(admit_phone(app, *ids))
        self.context.add_cookies([{"name": "remembered", "value": cookie, "url": self.base_url}])
        return [people_queries.secret(person_id, "name") for person_id in ids]

    def sign_in(self, login):
        self.open("/sign-in?next=/me")
        self.type("[name=login]", login)
        self.type("[name=password]", PASSWORD)
        self.run("document.querySelector('[name=remember]').checked = false")
        self.press("登录")


@pytest.fixture(scope="module")
def caching_browser(browser):
    """Chromium with its back-forward cache on, as on phones."""
    started = browser.browser_type.launch(
        executable_path=chromium(),
        args=[*ARGUMENTS, "--enable-bfcache"],  # the headless shell needs to be asked
        ignore_default_args=["--disable-back-forward-cache"],
    )
    yield started
    started.close()


@pytest.fixture
def has_scripts():
    return True


@pytest.fixture
def phone(caching_browser, live_server, has_scripts):
    context = caching_browser.new_context(
        viewport={"width": 390, "height": 800}, java_script_enabled=has_scripts
    )
    yield Phone(context, live_server, has_scripts)
    context.close()


@pytest.fixture
def story(inside, clock, founded, live_server):
    return Story(inside, clock, founded).begin()


def test_cache_is_on_and_a_page_restored_from_it_is_left_after_signing_out(inside, phone):
    """A visitor's page stands for those that some browsers keep in spite of `no-store`."""
    phone.open("/")
    phone.open("/help/residents")
    phone.run("window.isKept = true")
    phone.open("/library")
    phone.go_back()
    assert phone.run("window.isKept")

    phone.sign_in("resident01")
    phone.press("退出登录")
    assert "/help/residents" not in phone.read_history()


@WITH_AND_WITHOUT_SCRIPTS
def test_signing_out_leaves_no_page(story, phone):
    story.submitted()
    phone.sign_in("resident01")
    phone.open("/letters")
    assert "已收到，编号" in phone.read()
    phone.open("/me")
    phone.press("退出登录")
    history = phone.read_history()
    assert "已收到，编号" not in history
    assert "退出登录" not in history


@WITH_AND_WITHOUT_SCRIPTS
def test_closed_objection_leaves_neither_its_page_nor_its_form(story, phone):
    proposal = story.screened()
    while log_queries.newest(proposal.id, "D1") is None:
        story.pass_days(1)
    phone.remember(story.app, "resident02", "resident01")
    phone.open(f"/notices/{latest_notice(proposal, 'D1').code}/object")
    phone.run("document.querySelector('[name=about]').value = 'procedure'")
    phone.type("[name=text]", TEXT)
    phone.type("[name=reading_code]", "246810")
    phone.press("提出异议")
    assert TEXT in phone.read()
    phone.press("看完了，收起")
    history = phone.read_history()
    assert TEXT not in history
    assert "246810" not in history
    assert "/objections/" not in history or not phone.has_scripts


@WITH_AND_WITHOUT_SCRIPTS
def test_typed_comment_comes_back_until_the_phone_is_switched(story, phone):
    proposal = story.submitted()
    husband, _wife = phone.remember(story.app, "resident03", "resident02")
    phone.open(f"/proposals/{proposal.code}")
    phone.type("#say [name=text]", TEXT)
    phone.run("sessionStorage.clear()")  # as on a form that saves no draft
    phone.open("/me")
    phone.go_back()
    assert TEXT in phone.read()

    phone.open("/me")
    phone.press(f"换成{husband}")
    assert TEXT not in phone.read_history()


def test_next_person_to_sign_in_gets_no_refilled_form(story, phone):
    proposal = story.submitted()
    phone.sign_in("resident02")
    phone.open(f"/proposals/{proposal.code}")
    phone.type("#say [name=text]", TEXT)
    phone.sign_in("resident03")
    assert TEXT not in phone.read_history()


def test_done_leaves_no_receipt_and_a_denial_asks_first(inside, clock, founded, phone):
    voting = VotingScenario(inside, clock, founded)
    voting.open_cycle()
    voting.advance({"长者饭堂": 30_000, "夜间照明": 40_000})
    voting.freeze()
    voting.to(voting.round.opens_at)
    phone.remember(inside, "resident02", "resident01")
    phone.open(f"/rounds/{voting.round.code}/vote")
    phone.run("document.querySelector('[name=choices]').click()")
    phone.press("下一步：核对")
    phone.press(phone.run("document.querySelector('[data-cast] button:not([name])').textContent.trim()"))
    receipt = phone.run("document.querySelector('.receipt-code').textContent")
    assert receipt in phone.read()
    phone.press("完成")
    page = phone.read()
    assert receipt not in phone.read_history()
    assert ("我没有投过票" in page, "确定，我没有投过票" in page) == (True, False)
    phone.open(f"/rounds/{voting.round.code}/vote")
    phone.run("document.querySelector('main summary').click()")
    phone.press("确定，我没有投过票")
    assert "已记下“没有投过票”的声明" in phone.read()
