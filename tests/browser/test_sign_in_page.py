"""A newcomer who lands on the sign-in page sees how to join without scrolling."""

import pytest

pytestmark = pytest.mark.founded


def test_joining_is_on_the_first_screen_and_keeps_the_destination(page):
    page.set_viewport_size({"width": 390, "height": 760})
    page.goto("/sign-in?next=/help&unsent=1")
    link = page.get_by_role("link", name="首次使用？注册")
    box = link.bounding_box()
    assert box["y"] + box["height"] < 690  # above the tabs
    assert link.get_attribute("href").endswith("?next=/help")
