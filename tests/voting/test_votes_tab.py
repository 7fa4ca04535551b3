"""The list of a community's votes promises no date that a vote may come before."""

import pytest


@pytest.mark.parametrize(("procedure", "has_date"), [("standard", True), ("simplified", False)])
def test_earliest_date_is_given_only_where_it_binds(story, client, procedure, has_date):
    story.open_cycle(procedure=procedure, simplified_resolve_by="residents")
    story.ask_for_ideas()
    page = client.get("/c/FT-LH/votes").text
    assert "投票尚未开始" in page
    assert ("最早" in page, "没有固定日期" in page) == (has_date, not has_date)
