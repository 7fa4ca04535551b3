"""A renewal has the resources of the agreement before it, whenever it is signed."""

from __future__ import annotations

from datetime import timedelta

import pytest

from builders.visitors import Visits

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def draft_agreement(visits: Visits, start: int, end: int) -> str:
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


def create_partner_with_offer(visits: Visits, end: int) -> str:
    at = draft_agreement(visits, 0, end)
    visits.sends("contractor1", f"{at}/sign")
    visits.sends("contractor1", f"{at}/offers", category="care", text="免费磨刀")
    return at


@pytest.mark.parametrize(("start", "offered"), [(10, 1), (13, 0)])
def test_renewal_signed_after_expiry_inherits_offers_if_terms_are_contiguous(
    visits: Visits, start: int, offered: int
) -> None:
    create_partner_with_offer(visits, end=10)
    renewal = draft_agreement(visits, start, 375)
    visits.days(14)
    visits.sends("contractor1", f"{renewal}/sign")
    assert visits.sees("", "/c/FT-LH/exchange").count("免费磨刀") == offered


def test_shorter_replacement_agreement_inherits_offers(visits: Visits) -> None:
    old = create_partner_with_offer(visits, end=375)
    visits.sends("contractor1", f"{draft_agreement(visits, 0, 100)}/sign")
    visits.sends("committee", f"{old}/end", reason="换了新协议")
    assert "免费磨刀" in visits.sees("", "/c/FT-LH/exchange")
