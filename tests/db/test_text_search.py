"""A list's search box reads a query as the site's search does."""

from __future__ import annotations

import pytest
from sqlalchemy import literal, select

from micro_projects.db.text_search import match_words
from micro_projects.extensions import db

CASES = {
    "充电棚 喷淋": True,
    "003": True,
    "圖書角": True,
    "长者": True,
    "电瓶车": True,
    "3栋": True,
    "led": True,
    "ＦＴ－ＬＨ－２０２６Ｂ３－００３": True,
    "ft-lh-2026": True,
    "充电棚 电梯": False,
    "026": False,
    "FT-LH-2026B3-026": False,
    "12号": True,
    "2 号": False,
    "%": False,
}


@pytest.mark.each_database
@pytest.mark.usefixtures("inside")
def test_query_matches_whatever_its_spacing_script_and_width() -> None:
    title = literal("给１２号三栋电动自行车充电棚加装喷淋，图书角为長者装ＬＥＤ灯")
    code = literal("FT-LH-2026B3-003")
    assert {
        typed: bool(db.session.scalar(select(match_words(typed, title, code)))) for typed in CASES
    } == CASES
