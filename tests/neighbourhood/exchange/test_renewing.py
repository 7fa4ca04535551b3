"""A renewal has the resources of the agreement before it, whenever it is signed."""

from __future__ import annotations

from datetime import timedelta

import pytest

from makers.visits import Visits

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def drawn_up(visits: Visits, start: int, end: int) -> str:
    today = visits.clock.now().date()
    return visits.sends(
        "committee",
        "/c/FT-LH/partners/new",
        name="福田理发店",
        login="contractor1",
        contact="莲花路 8 号",
        terms="每月上门理发两次",
        from_on=(today + timedelta(days=start)).isoformat(),
        until_on=(today + timedelta(days=end)).isoformat(),
    )


def offering(visits: Visits, end: int) -> str:
    at = drawn_up(visits, 0, end)
    visits.sends("contractor1", f"{at}/sign")
    visits.sends("contractor1", f"{at}/offers", category="care", text="免费磨刀")
    return at


@pytest.mark.parametrize(("start", "offered"), [(10, 1), (13, 0)])
def test_signed_after_the_old_one_ran_out(visits: Visits, start: int, offered: int) -> None:
    offering(visits, end=10)
    renewal = drawn_up(visits, start, 375)
    visits.days(14)
    visits.sends("contractor1", f"{renewal}/sign")
    assert visits.sees("", "/c/FT-LH/exchange").count("免费磨刀") == offered


def test_shorter_than_the_one_that_was_ended_for_it(visits: Visits) -> None:
    old = offering(visits, end=375)
    visits.sends("contractor1", f"{drawn_up(visits, 0, 100)}/sign")
    visits.sends("committee", f"{old}/end", reason="换了新协议")
    assert "免费磨刀" in visits.sees("", "/c/FT-LH/exchange")
