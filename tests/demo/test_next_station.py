"""Skipping a demo community to its next stage leaves consistent data."""

from __future__ import annotations

import threading
from dataclasses import replace

import pytest
from flask import Flask

from micro_projects.community.people import queries as people_queries
from micro_projects.demo import moving, positions
from micro_projects.demo.browsing import browser
from micro_projects.demo.visitor import Visitor
from micro_projects.kernel.clock import SystemClock
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import doctor
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.rounds.rules import GROUNDS
from micro_projects.web.transactions import begin_write


@pytest.mark.slow
def test_demo_advances_from_council_to_voting_and_answers_visitor_objection(app: Flask) -> None:
    home = app.extensions["settings"].home
    assert moving.begin(app, "FT-ML")
    assert not moving.begin(app, "FT-LH"), "one at a time"
    playing = next(thread for thread in threading.enumerate() if thread.name == "demo FT-ML")
    playing.join(600)
    assert not (home / moving.STUCK).exists(), (home / moving.STUCK).read_text(encoding="utf-8")
    assert moving.played(home) is None
    (stand,) = (position for position in positions.stands(home) if position.place == "FT-ML")
    assert stand.station == "council_notice"
    with browser(app) as client:
        visitor = Visitor(client, "")
        notice = visitor.submit("/demo", "/demo/FT-ML/try")
        objection = visitor.submit(
            f"{notice.path}/object", "/object", about="procedure", text="会议通知得太晚。"
        )
        assert moving.begin(app, "FT-ML")
        next(thread for thread in threading.enumerate() if thread.name == "demo FT-ML").join(600)
        assert not (home / moving.STUCK).exists(), (home / moving.STUCK).read_text(encoding="utf-8")
        assert "演示系统自动答复" in visitor.get(objection.path).text
    assert {position.place: position.station for position in positions.stands(home)}["FT-ML"] == "voting"
    with app.app_context():
        assert [str(finding) for finding in doctor.examine(app)] == []


@pytest.mark.slow
def test_demo_advances_to_repeat_vote_after_void_round(app: Flask) -> None:
    home = app.extensions["settings"].home
    code = next(position.url for position in positions.stands(home) if position.place == "FT-GY").split("/")[
        2
    ]
    with app.app_context(), begin_write() as now:
        account = people_queries.account("gy-moderator")
        assert account is not None
        result_actions.void(
            people_queries.actor(account.person_id, now),
            round_queries.round_or_404(code),
            next(iter(GROUNDS)),
            now,
        )
    assert moving.begin(app, "FT-GY")
    next(thread for thread in threading.enumerate() if thread.name == "demo FT-GY").join(600)
    assert not (home / moving.STUCK).exists()
    (stand,) = (position for position in positions.stands(home) if position.place == "FT-GY")
    assert (stand.station, stand.url) == ("voting", f"/rounds/{code.removesuffix('1')}2/vote")


def test_next_stage_is_not_offered_with_overridden_clock(app: Flask) -> None:
    visitor = Visitor(browser(app), "")
    page = visitor.get("/demo")
    assert "/demo/FT-ML/next" in page.html
    app.extensions["clock"] = SystemClock(app.extensions["clock"].offset)
    assert "/demo/FT-ML/next" not in visitor.get("/demo").html
    with pytest.raises(Refused, match="demo_clock_set"):
        moving.begin(app, "FT-ML")
    assert moving.played(app.extensions["settings"].home) is None


def test_demo_script_gets_chinese_pages_when_default_locale_is_english(app: Flask) -> None:
    app.extensions["settings"] = replace(app.extensions["settings"], locale="en")
    with browser(app) as client:
        assert Visitor(client, "").get("/open-data").heading == "开放数据"
