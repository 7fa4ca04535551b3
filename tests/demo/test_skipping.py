"""Skipping copes with what a visitor has done, and "Resident" keeps who they are."""

from __future__ import annotations

import re
import threading
from collections.abc import Callable, Iterator
from datetime import datetime

import pytest
from flask import Flask

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import hash_password
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.demo import filling, meeting, moving, positions, snapshot
from micro_projects.demo.browsing import browser
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Page, Visitor
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.money import Money
from micro_projects.ops import doctor
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.reports.idle_batches import list_idle_batches
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.overdue import list_overdue_steps
from support.statements import record_statements

pytestmark = pytest.mark.slow
Skip = Callable[..., Page]


@pytest.fixture
def visitor(app: Flask) -> Iterator[Visitor]:
    with browser(app) as client:
        yield Visitor(client)


@pytest.fixture
def skip(visitor: Visitor, finish_skip: Callable[..., None]) -> Skip:
    """A function that skips a community and returns the page on which the skip ends."""

    def press(place: str, *, may_fail: bool = False) -> Page:
        progress = visitor.submit("/demo", f"/demo/{place}/next")
        finish_skip(may_fail=may_fail)
        return visitor.get(progress.url)

    return press


def get_stand(app: Flask, place: str) -> positions.Stand:
    return next(stand for stand in positions.stands(app.extensions["settings"].home) if stand.place == place)


def propose(visitor: Visitor, url: str, title: str, button: str = "send", **fields: str) -> str:
    """Fill in the proposal form, and return the proposal's code."""
    fields |= {"title": title, "problem": "很不方便。", "wish": title, "location": "东门", button: "1"}
    page = visitor.submit(url, "", None, **fields)
    if page.path.endswith("/submit"):  # a similar proposal is shown first
        page = visitor.send(page, "/submit")
    return page.path.split("/")[2]


def test_resident_keeps_the_destination_and_the_identity(app: Flask, visitor: Visitor) -> None:
    url = get_stand(app, "FT-LH").url
    assert visitor.get(url).path == "/sign-in"
    assert visitor.submit(url, "/demo/enter", demo_role="resident").path == url
    draft = f"/proposals/{propose(visitor, url, '修鱼池', 'save')}/edit"
    assert "仍为草稿" in visitor.get("/demo").text

    assert visitor.submit("/c/FT-GY", "/demo/enter", demo_role="resident").path == "/c/FT-GY"
    assert "修鱼池" in visitor.get(draft).html
    report = visitor.submit("/", "/demo/enter", demo_role="auditor")
    assert "修鱼池" not in visitor.get("/demo").html
    assert "修鱼池" in visitor.send(report, "/demo/enter", demo_role="resident").html


def test_unusual_proposals_in_the_pool_get_a_batch_a_category_and_a_price(
    app: Flask, visitor: Visitor, skip: Skip
) -> None:
    visitor.submit("/demo", "/demo/FT-ZY/try")
    url = "/c/FT-ZY/2026/proposals/new"
    visitor.submit(f"/proposals/{propose(visitor, url, '修凉亭')}/withdraw", "/withdraw")
    propose(visitor, url, "修围墙", "save")
    expected = {
        propose(visitor, url, "买扫帚", estimate="0.01"): ("goods", Money(1_000_00)),
        propose(visitor, url, "书法课", estimate="8.5万"): (
            "works",
            Money(85_000_00),
        ),  # over the services' cap
        propose(visitor, url, "书法课", kind="service"): ("service", Money(30_000_00)),
    }
    for sentence in ("第一次公开", "进入商议", "第二次公开", "已列入选票"):
        page = skip("FT-ZY")
        assert page.path.startswith("/proposals/FT-ZY-2026B2-")
        assert sentence in page.html
    for pool_code, assessment in expected.items():
        code = visitor.get(f"/proposals/{pool_code}").path.rpartition("/")[2]
        with app.app_context():
            proposal = proposal_queries.by_code(code)
            assert (proposal.kind, opinion_queries.price(proposal.id)) == assessment


def test_a_skip_follows_the_proposal_on_whose_page_it_was_asked_for(
    app: Flask, visitor: Visitor, monkeypatch: pytest.MonkeyPatch
) -> None:
    followed = []
    monkeypatch.setattr(moving, "begin", lambda *args: followed.append(args[-1]) or True)
    visitor.submit("/", "/demo/enter", demo_role="resident")
    older, _newer = (propose(visitor, get_stand(app, "FT-LH").url, title) for title in ("修鱼池", "买扫帚"))
    assert visitor.submit(f"/proposals/{older}", "/next").path == f"/proposals/{older}"
    assert followed == [older]


def test_a_session_that_the_visitor_left_in_a_roll_call_is_finished(
    app: Flask, visitor: Visitor, skip: Skip
) -> None:
    page = visitor.submit("/", "/demo/enter", demo_role="moderator")
    page = visitor.send(visitor.send(page, "/items/1/open"), "/call")
    page = visitor.send(
        visitor.send(page, "/votes", member=meeting.list_unrecorded(page), choice="yes"), "/declare"
    )
    page = visitor.send(visitor.send(page, "/items/4/put-off"), "/items/2/open")
    visitor.send(page, "/call", form="roll_call")

    assert "梅林社区已进入下一阶段" in skip("FT-ML").text
    with app.app_context():
        assert {proposal_queries.by_code(f"FT-ML-2026-00{number}").state for number in range(1, 5)} == {
            "advanced"
        }


def test_a_supervising_visitor_who_holds_a_payment_and_falls_silent_does_not_stop_the_project(
    app: Flask, visitor: Visitor, skip: Skip
) -> None:
    code = "FT-GY-2026-001"
    ballot = visitor.submit("/demo", "/demo/FT-GY/try")
    visitor.send(visitor.send(ballot, "/vote", choices=[code]), "/ballot")
    skip("FT-GY")
    skip("FT-GY")
    with app.app_context():
        code = proposal_queries.of_cycle(
            proposal_queries.cycle_of(proposal_queries.by_code(code)).id, ["approved"]
        )[0].code
    visitor.submit(f"/projects/{code}/supervise", "/supervise", declared="y")
    skip("FT-GY")
    assert get_stand(app, "FT-GY").station == "building"
    finding = visitor.submit(f"/findings/new/project/{code}", severity="serious", text="没有围挡。", hold="y")
    skip("FT-GY")

    assert "演示系统自动答复" in visitor.get(finding.path).text
    with app.app_context():
        assert project_queries.project(code).state == "evaluating"
        assert [str(problem) for problem in doctor.examine(app)] == []


@pytest.mark.logs_errors
def test_a_failed_skip_says_why_blocks_no_other_community_and_can_be_resumed(app: Flask, skip: Skip) -> None:
    def set_password(password: str) -> None:
        with app.app_context(), begin_write():
            account = people_queries.account("ml-moderator")
            assert account is not None
            account.password_hash = hash_password(password)

    set_password("changed by a visitor")
    text = skip("FT-ML", may_fail=True).text
    assert "梅林社区有一个步骤未能完成" in text
    assert "密码" in text
    assert "竹园社区已进入下一阶段" in skip("FT-ZY", may_fail=True).text
    set_password(app.extensions["settings"].demo_password)
    assert "梅林社区已进入下一阶段：正在公示商议结果" in skip("FT-ML", may_fail=True).text


def test_a_proposal_made_after_the_budget_year_gets_a_new_year(
    app: Flask, visitor: Visitor, skip: Skip
) -> None:
    filling.skip_to(app, datetime.fromisoformat("2027-01-04T09:00+08:00"))
    tick(app)
    visitor.submit("/demo", "/demo/FT-ZY/try")
    propose(visitor, "/c/FT-ZY/2026/proposals/new", "修鱼池")
    assert skip("FT-ZY").path == "/proposals/FT-ZY-2027-001"


@pytest.mark.parametrize(("language", "name"), [("zh", "议事会确定结果"), ("en", "The council decides")])
def test_the_waiting_page_names_the_current_step(
    app: Flask, visitor: Visitor, finish_skip: Callable[..., None], language: str, name: str
) -> None:
    shown, seen = threading.Event(), threading.Event()

    def work(stage: Stage) -> None:
        for current in ("council_notice", "counted"):
            stage.show_steps(["council_notice", "counted", "result_notice"], current)
            stage.step("P8", "议事会逐项表决", "/sessions/FT-LH-2026-S07")
        shown.set()
        seen.wait()

    moving.start_simulation(app, "FT-LH", work)
    shown.wait()
    html = visitor.client.get("/demo", headers={"Accept-Language": language}).text
    seen.set()
    finish_skip()
    assert f'aria-current="step">{name}</li>' in html
    assert html.count('class="stage-next"') == 1


def test_the_resident_story_takes_few_statements_and_leaves_no_lead_or_overdue_step(
    app: Flask, visitor: Visitor, skip: Skip
) -> None:
    def list_leads() -> list[str]:
        queue = visitor.submit("/", "/demo/enter", demo_role="auditor")
        return re.findall(r'data-(?:case|lead)="([^"]*)"', queue.html)

    leads = list_leads()
    visitor.submit("/", "/demo/enter", demo_role="resident")
    code = propose(visitor, get_stand(app, "FT-LH").url, "中秋邻里聚会")
    with record_statements() as statements:
        for _ in range(6):
            page = skip("FT-LH")
            assert list_overdue_steps(app) == []
            with app.app_context():
                idle = list_idle_batches(place_queries.place("QH").path, app.extensions["clock"].now())
            assert [batch for batch in idle if batch.awaits_people] == []
    with app.app_context():
        assert project_queries.project(code).state == "closed"
    assert len(statements) < 33_000
    assert "/notices/FT-LH-2026B2-D3" in visitor.get(page.link("/rounds/FT-LH-2026B2-R1/result")).html
    home = visitor.get("/c/FT-LH").text
    assert not re.search(r"最早\d", home)
    assert "入选提案待审定" in home
    assert "含追加¥10,000" in home
    assert "第3批 · 一般程序" in home
    assert "第3批 · 简易程序" in visitor.get("/notices/FT-LH-2026B3-D3").text
    assert "本批征集已截止" in visitor.get("/c/FT-LH/2026B3/proposals/new").html
    assert visitor.get("/").text.count("中秋邻里聚会") == 1
    projects = visitor.get("/c/FT-LH/projects")
    assert "青禾百货商店" in projects.text
    assert projects.html.count('class="map-dot"') == 11
    visitor.client.cookies.clear()
    Visitor(visitor.client, "officer").sign_in(snapshot.PASSWORD)
    assert "审定提案" in visitor.get("/desk").text
    assert not re.search("停滞|已超过原定期限", visitor.get("/board/FT-LH").text)
    assert list_leads() == leads
    assert leads[:2] == ["FT-LH-2025-003", "hasty"]


def test_changing_role_after_a_skip_derails_neither_story(
    app: Flask, visitor: Visitor, skip: Skip, finish_skip: Callable[..., None]
) -> None:
    visitor.submit("/", "/demo/enter", demo_role="resident")
    propose(visitor, get_stand(app, "FT-LH").url, "中秋邻里聚会")
    skip("FT-LH")
    tasks = visitor.submit("/", "/demo/enter", demo_role="moderator")
    assert 'data-story-step="1"' in tasks.html
    waiting = visitor.send(tasks, "/simulate/meeting")
    finish_skip()
    console = visitor.get(waiting.url)
    assert 'data-story-step="1"' in console.html
    assert console.form("/items/4/open")

    own = visitor.submit("/", "/demo/enter", demo_role="resident")
    assert "正在进行第一次公开" in own.html
    filling.skip_to(app, datetime.fromisoformat("2026-05-27T00:30+08:00"))
    assert "公示期已满，您的提案可以" in visitor.get(own.path).html
    assert "正在进行第二次公开" in skip("FT-LH").html


def test_the_auditor_starts_in_the_community_of_the_leads_after_chairing_in_another(visitor: Visitor) -> None:
    meeting_page = visitor.submit("/", "/demo/enter", demo_role="moderator")
    queue = visitor.send(meeting_page, "/demo/enter", demo_role="auditor")
    assert "莲花社区" in queue.html.partition("<main")[0]
    assert "梅林社区" not in queue.html.partition("<main")[0]


def test_a_skip_that_the_server_interrupted_is_reported(app: Flask, visitor: Visitor) -> None:
    home = app.extensions["settings"].home
    (home / moving.PROGRESS).touch()
    moving.forget(home)
    assert "程序在模拟过程中停止运行" in visitor.get("/demo").text
