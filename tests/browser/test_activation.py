"""Scanning an activation slip fills in the code and removes it from the URL."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.activation import actions
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from flask import Flask
    from playwright.sync_api import Page

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]
OWN = "三只猫坐在旧沙发上看雨停"


def test_activation_by_qr_code_sets_password_and_allows_sign_in(page: Page, app: Flask) -> None:
    with app.app_context(), begin_write() as at:
        person = people_actions.add_person(CLOCK_ACTOR, "何新来", at, in_full=True)
        drawn = actions.generate_codes([person.id])
        actions.put_in_force(CLOCK_ACTOR, place_queries.place("FT-LH").id, drawn, at)
    page.goto(f"/activate#{drawn[person.id]}")
    assert page.input_value("#code") == drawn[person.id]
    assert "#" not in page.url
    page.get_by_role("button", name="下一步").click()
    page.get_by_label("显示密码").check()
    page.fill("#password", OWN)
    assert page.get_attribute("#password", "type") == "text"
    page.get_by_role("button", name="确认密码并继续").click()
    login = page.locator(".big-code").inner_text()
    page.context.clear_cookies()
    page.goto("/sign-in")
    page.fill("#login", login)
    page.fill("#password", OWN)
    page.get_by_role("button", name="登录", exact=True).click()
    page.wait_for_url("**/desk")
