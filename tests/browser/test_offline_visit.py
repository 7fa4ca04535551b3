"""A supervisor's offline visit in Chromium at 390 px: closing, reopening or resending loses and duplicates nothing."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from socket import SHUT_RDWR
from typing import TYPE_CHECKING, Any

import pytest

from builders.oversight import SupervisionScenario
from builders.pictures import picture
from micro_projects.community.files.models import File
from micro_projects.demo.founding import again
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.milestones.models import MilestoneCheck
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.web.transactions import begin_write
from support import axe
from support.browser import OLDER
from support.founded import PASSWORD

if TYPE_CHECKING:
    from flask import Flask
    from playwright.sync_api import Browser, BrowserContext, Page

    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.founded, pytest.mark.browser, pytest.mark.slow]


@dataclass
class Connection:
    """The connection between the phone and the application."""

    phone: BrowserContext
    up: bool = True
    answers: bool = True
    """False: what is sent arrives, but nothing comes back."""

    def cut(self) -> None:
        """No bars."""
        self.up = False
        self.phone.set_offline(True)

    def restore(self) -> None:
        """Back in the street."""
        self.up = self.answers = True
        self.phone.set_offline(False)


@pytest.fixture
def works(app: Flask, clock: ManualClock) -> Iterator[SupervisionScenario]:
    """A project with its supervisors, its first milestone shown."""
    with app.app_context():
        scenario = SupervisionScenario(app, clock, again())
        scenario.begin()
        scenario.drawn().registered().procuring().quoted().awarded().contracted().executing().delivered(1)
        yield scenario


@pytest.fixture
def line(app: Flask, page: Page) -> Connection:
    """It can be cut between the two, and so that only answers are lost."""
    connection, served = Connection(page.context), app.wsgi_app

    def unreliable_app(environ: Any, start: Any) -> Any:
        answer = served(environ, start) if connection.up else None
        if answer is None or (not connection.answers and environ["REQUEST_METHOD"] == "POST"):
            environ["werkzeug.socket"].shutdown(SHUT_RDWR)
            raise ConnectionResetError
        return answer

    app.wsgi_app = unreliable_app  # type: ignore[method-assign]
    return connection


@pytest.fixture
def phone(works: SupervisionScenario, page: Page, line: Connection) -> Page:
    """A supervisor's phone with today's tasks open, kept for where there is no connection."""
    page.set_viewport_size({"width": 390, "height": 844})
    page.goto("/sign-in?next=/supervise")
    page.fill("[name=login]", works.seated()[0])
    page.fill("[name=password]", PASSWORD)
    page.click("main button[type=submit]")
    page.wait_for_url("**/supervise")
    page.get_by_text("没有网络也可办理").first.wait_for()
    return page


def attach_photo(page: Page, name: str, alt: str, description: str) -> None:
    page.set_input_files(f"[name={name}]", {"name": "a.jpg", "mimeType": "image/jpeg", "buffer": picture()})
    page.fill(f"[name={alt}]", description)
    page.wait_for_function(f"() => document.querySelector('[name={name}]').hidden")


def fill_in_a_visit(page: Page) -> None:
    page.locator("fieldset", has_text=rules.CHECKS["safety"]).get_by_label("不符合", exact=True).check()
    page.fill("[name=text]", "围挡倒了一段")
    attach_photo(page, "photo1", "alt1", "倒下的围挡")
    attach_photo(page, "photo2", "alt2", "旁边的通道")


def send(page: Page) -> None:
    page.get_by_role("button", name="下一步：预览将公开的内容").click()
    page.get_by_role("button", name="发送并公开").click()


def wait_for_status(page: Page, text: str) -> None:
    page.wait_for_selector(f"[data-waiting] :text('{text}')")


def saved_visits(works: SupervisionScenario) -> list[tuple[str, int, int]]:
    db.session.rollback()
    return [(visit.inspection.text, visit.wrong, visit.photos) for visit in queries.visits(works.project.id)]


def test_offline_visit_is_synced_once(works: SupervisionScenario, phone: Page, line: Connection) -> None:
    phone.get_by_role("link", name="到现场查看").click()
    phone.wait_for_url("**/visit")
    line.cut()
    fill_in_a_visit(phone)
    phone.get_by_role("button", name="下一步：预览将公开的内容").click()
    phone.wait_for_selector("[data-shown] img")
    shown = phone.locator("[data-shown]").inner_text()
    assert "1项看过，1项不符合，照片2张" in shown
    assert "围挡倒了一段" in shown
    phone.get_by_role("button", name="发送并公开").click()
    wait_for_status(phone, "联网后自动发送")
    assert phone.locator("[data-offline]").is_visible()
    phone.close()
    tabs = [phone.context.new_page() for _ in range(2)]
    for tab in tabs:
        tab.goto("/supervise")
        wait_for_status(tab, "联网后自动发送")
    assert saved_visits(works) == []
    line.restore()  # both tabs hear of it and send at once
    for tab in tabs:
        wait_for_status(tab, "已经收到")
    assert saved_visits(works) == [("围挡倒了一段", 1, 2)]
    assert db.session.scalar(db.select(db.func.count()).select_from(File)) == 2
    tabs[0].get_by_role("link", name="查看", exact=True).click()
    tabs[0].wait_for_load_state()
    assert "发现1项不符合" in tabs[0].inner_text("main")


def test_inspection_retry_after_lost_response_is_saved_once(
    works: SupervisionScenario, phone: Page, line: Connection
) -> None:
    line.cut()
    phone.get_by_role("link", name="查验节点").click()
    phone.get_by_label("合格", exact=True).check()
    phone.fill("[name=text]", "四张都装好了")
    attach_photo(phone, "photo", "alt", "装好的座椅")
    phone.wait_for_selector("[data-saved]")
    phone.reload()  # the phone was put away and taken out again: what was filled in is there
    phone.wait_for_selector(".photo img")
    assert phone.input_value("[name=text]") == "四张都装好了"
    line.restore()
    line.answers = False
    send(phone)
    wait_for_status(phone, "联网后自动发送")
    line.restore()
    phone.reload()
    wait_for_status(phone, "已经收到")
    db.session.rollback()
    [check] = db.session.scalars(db.select(MilestoneCheck)).all()
    assert (check.passed, check.text, check.file_id is not None) == (True, "四张都装好了", True)


def test_late_offline_inspection_is_kept_as_visit(
    works: SupervisionScenario, phone: Page, line: Connection
) -> None:
    line.cut()
    phone.get_by_role("link", name="查验节点").click()
    phone.get_by_label("合格", exact=True).check()
    phone.fill("[name=text]", "看过了")
    attach_photo(phone, "photo", "alt", "装好的座椅")
    send(phone)
    wait_for_status(phone, "联网后自动发送")
    with begin_write() as now:
        other, milestone = works.as_(works.seated()[1]), project_queries.milestone(works.project.id, 1)
        milestone_actions.inspect(other, works.project, milestone, True, "", now)
    line.restore()
    wait_for_status(phone, "提交失败")
    phone.get_by_role("button", name="改为现场查看记录").click()
    phone.wait_for_url("**/visit#*")
    phone.wait_for_selector(".photo img")
    assert phone.input_value("[name=text]") == "看过了"
    send(phone)
    wait_for_status(phone, "已经收到")
    assert saved_visits(works) == [("看过了", 0, 1)]


def test_sign_out_clears_cache_but_keeps_unsent_records(
    works: SupervisionScenario, phone: Page, line: Connection
) -> None:
    phone.goto(f"/supervise/{works.code}/visit")
    phone.fill("[name=text]", "写到一半")
    phone.wait_for_selector("[data-saved]")
    phone.goto("/account")
    phone.get_by_role("button", name="退出登录").click()
    phone.wait_for_selector(":text('未发送的监督记录')")
    phone.get_by_role("button", name="退出登录").click()
    phone.wait_for_url("**/")
    assert phone.evaluate("caches.keys()") == []
    phone.goto("/sign-in?next=/supervise")
    phone.fill("[name=login]", works.seated()[1])
    phone.fill("[name=password]", PASSWORD)
    phone.click("main button[type=submit]")
    phone.wait_for_url("**/supervise")
    assert not phone.locator("[data-waiting]").is_visible()  # another's


def test_an_older_phone_sends_a_visit_and_signs_out(
    works: SupervisionScenario, phone: Page, line: Connection
) -> None:
    phone.add_init_script(OLDER)
    phone.goto(f"/supervise/{works.code}/visit")
    fill_in_a_visit(phone)
    send(phone)
    wait_for_status(phone, "已经收到")
    assert saved_visits(works) == [("围挡倒了一段", 1, 2)]
    phone.goto("/account")
    phone.get_by_role("button", name="退出登录").click()
    phone.wait_for_url("**/")


def test_slowly_processed_photo_is_previewed_before_sending(works: SupervisionScenario, phone: Page) -> None:
    phone.goto(f"/supervise/{works.code}/visit")
    phone.evaluate("""() => {
      const whole = createImageBitmap;
      window.createImageBitmap = (file) => new Promise((made) => (window.done = () => made(whole(file))));
    }""")
    phone.fill("[name=text]", "围挡倒了一段")
    phone.set_input_files("[name=photo1]", {"name": "a.jpg", "mimeType": "image/jpeg", "buffer": picture()})
    phone.fill("[name=alt1]", "倒下的围挡")
    phone.get_by_role("button", name="下一步：预览将公开的内容").click()
    phone.wait_for_function("() => window.done")
    phone.evaluate("done()")
    phone.get_by_role("button", name="发送并公开").wait_for()
    assert phone.locator("[data-pictures] img").count() == 1
    phone.get_by_role("button", name="发送并公开").click()
    wait_for_status(phone, "已经收到")
    assert saved_visits(works) == [("围挡倒了一段", 0, 1)]


def test_visit_date_uses_server_time_zone(browser: Browser, live_server: str) -> None:
    elsewhere = browser.new_context(timezone_id="America/Los_Angeles")
    try:
        page = elsewhere.new_page()
        page.goto(f"{live_server}/sign-in")
        ask = """async (now) => {
          const { dayOf, keepTime } = await import("/supervise/day.js");
          keepTime(Date.parse(now));
          return dayOf(Date.now());
        }"""
        assert page.evaluate(ask, "2027-01-01T00:30:00+08:00") == "2027-01-01"
    finally:
        elsewhere.close()


def test_back_button_does_not_offer_resubmission(works: SupervisionScenario, phone: Page) -> None:
    phone.goto(f"/supervise/{works.code}/visit")
    phone.fill("[name=text]", "围挡倒了一段")
    send(phone)
    wait_for_status(phone, "已经收到")
    phone.go_back()
    assert phone.url.endswith("/supervise")


def test_removed_supervisor_sees_refusal_reason(
    works: SupervisionScenario, phone: Page, line: Connection
) -> None:
    line.cut()
    phone.goto(f"/supervise/{works.code}/visit")
    phone.fill("[name=text]", "最后一次")
    send(phone)
    wait_for_status(phone, "联网后自动发送")
    with begin_write() as now:
        seat_actions.leave(works.as_(works.seated()[0]), works.project, now)
    line.restore()
    wait_for_status(phone, "提交失败")
    assert "您的角色无权进行此操作" in phone.inner_text("[data-waiting]")
    phone.get_by_role("button", name="删除").click()
    phone.get_by_role("button", name="确定永久删除").click()
    phone.wait_for_function("() => document.querySelector('[data-waiting]').hidden")


def test_supervisor_pages_are_accessible_and_fit_narrow_screen(
    works: SupervisionScenario, phone: Page, line: Connection
) -> None:
    phone.set_viewport_size({"width": 320, "height": 700})
    here = f"/supervise/{works.code}"
    for address in (
        "/supervise",
        f"{here}/visit",
        f"{here}/milestones/1",
        f"/projects{here[10:]}/supervise/guide",
    ):
        phone.goto(address)
        assert axe.violations(phone) == [], address
        assert phone.evaluate("document.documentElement.scrollWidth") <= 320, address
    phone.goto(f"{here}/visit")
    fill_in_a_visit(phone)
    phone.get_by_role("button", name="下一步：预览将公开的内容").click()
    phone.wait_for_selector("[data-shown] img")
    assert axe.violations(phone) == []
    line.cut()
    phone.get_by_role("button", name="发送并公开").click()
    wait_for_status(phone, "联网后自动发送")
    assert axe.violations(phone) == []
