"""Neighbours without an account who use one phone, one after the other."""

from __future__ import annotations

import re

import pytest

from builders.visitors import Visits
from micro_projects.demo.visitor import Page

pytestmark = pytest.mark.founded
NEW = "/c/FT-LH/matters/new"


def test_visitors_sharing_phone_get_separate_tracking_codes(inside, clock, founded) -> None:
    visits = Visits(inside, clock)
    at = visits.sends("resident01", NEW, text="路灯不亮").partition("?")[0]

    def read_code_and_leave(page: Page) -> list[str]:
        visits.presses("", page, "/leave")
        return re.findall(r"查询码：(\S+)", page.text)

    first = read_code_and_leave(visits.presses("", at, "/also"))
    second = visits.presses("", at, "/also")
    assert "提交成功，感谢您的反映" in second.text
    assert read_code_and_leave(second) != first


def test_clearing_tracking_code_keeps_worker_signed_in(inside, clock, founded) -> None:
    visits = Visits(inside, clock)
    at = visits.sends("worker1", NEW, text="路灯不亮", helping="y")
    visits.presses("worker1", at, "/leave")
    assert "查询码：" not in visits.sees("worker1", at)
    visits.sees("worker1", "/desk")
