"""Searching, pricing, annotating and copying settled projects; a copy names its source."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from builders.projects import Works
from builders.proposals import TEXT
from builders.visitors import Visits
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.supervision.library import actions, queries
from micro_projects.supervision.library.models import PastProject
from micro_projects.supervision.library.rules import Measure
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.plain_sql import sql
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def text(client: Client, path: str) -> str:
    answer = client.get(path)
    assert answer.status_code == 200, path
    return str(answer.get_data(as_text=True))


def test_library_filters_by_text_kind_and_area_and_shows_actual_cost(works: Works, client: Client) -> None:
    past_project = queries.past(works.code).past
    assert (past_project.cost, past_project.resolved) == (Money.yuan(14_000), Money.yuan(18_000))
    for path, found in (
        ("/library", True),
        ("/library?q=休息座椅", True),
        ("/library?q=休息座椅&kind=works", False),
        ("/library?kind=goods&place=FT-LH", True),
        ("/library?q=路灯", False),
    ):
        assert (f'/library/{works.code}"' in text(client, path)) is found, path
        with record_statements() as asked:
            client.get(path)
        assert len(asked) <= 8
    assert "实际支出¥14,000.00" in text(client, f"/library/{works.code}")


def test_home_and_projects_pages_show_recently_finished_project(works: Works, client: Client) -> None:
    for path in ("/", "/c/FT-LH/projects"):
        page = text(client, path)
        assert f'/projects/{works.code}"' in page, path
        assert "支出¥14,000" in page, path


def test_worker_is_asked_for_lesson_learned_and_it_is_published(works: Works, client: Client) -> None:
    sign_in(client, "worker1")
    assert "简要总结经验" not in text(client, "/desk")
    works.evaluating().answered(10)
    works.pass_days(16)
    assert "简要总结经验" in text(client, "/desk")
    base = f"/library/{works.code}/lesson"
    fields = {"lesson": "先量好再下单。", "what": "带靠背座椅", "quantity": "4"}
    half = client.post(base, data=fields)
    assert half.status_code == 422
    assert "须同时填写或同时留空" in half.get_data(as_text=True)
    assert client.post(base, data=fields | {"unit": "张"}).status_code == 303
    page = text(client, f"/library/{works.code}")
    assert "4张带靠背座椅，实际支出¥14,000.00，每张¥3,500.00" in page
    assert "先量好再下单" in page
    assert "已解决" in page


def test_price_guidance_without_javascript_keeps_form_input(works: Works, client: Client) -> None:
    sql("UPDATE phase SET ends_at = NULL WHERE name = 'proposing'")  # residents may still propose
    sign_in(client, "resident05")
    year = works.now.year
    typed = {"title": "五号楼前装休息座椅", "wish": "装两张座椅", "kind": "goods", "prices": "1"}
    page = client.post(f"/c/FT-LH/{year}/proposals/new", data=typed).get_data(as_text=True)
    assert "只找到1个类似项目，实际支出¥14,000，" in page
    assert "五号楼前装休息座椅" in page
    with record_statements() as asked:
        piece = text(client, "/c/FT-LH/costs?title=五号楼前装休息座椅&wish=两张&kind=goods")
    assert "只找到1个类似项目" in piece
    assert len(asked) <= 12
    assert text(client, "/c/FT-LH/costs?title=书法班&wish=&kind=service") == ""


def test_proposal_copied_from_library_links_to_its_source(works: Works, client: Client) -> None:
    sign_in(client, "resident05")
    answer = client.post(f"/library/{works.code}/copy")
    assert answer.status_code == 303
    assert "本草稿参考了以往项目" in text(client, answer.headers["Location"])
    proposal = proposal_queries.by_code(answer.headers["Location"].split("/")[-2])
    draft = proposal_queries.draft(proposal.id)
    assert (draft.title, draft.estimate) == (TEXT.title, Money.yuan(14_000))
    assert (draft.location, draft.beneficiaries) == ("", "")
    content = replace(
        proposal_queries.text_of(draft),
        location="五号楼",
        beneficiaries="住户",
        problem="没地方坐",
        wish="装座椅",
    )
    data = {
        name: getattr(content, name)
        for name in ("title", "problem", "wish", "location", "beneficiaries", "kind")
    }
    page = client.post(f"/proposals/{proposal.code}/edit", data=data | {"estimate": "14000", "go_on": "1"})
    assert page.status_code == 303
    code = client.post(f"/proposals/{proposal.code}/submit").headers["Location"].split("/")[-2]
    client.post("/sign-out")
    assert f'href="/library/{works.code}"' in text(client, f"/proposals/{code}")


@pytest.mark.each_database
def test_database_rejects_changing_past_project_cost(works: Works) -> None:
    db.session.rollback()
    with pytest.raises(DBAPIError, match="past_project_cost_update"):
        db.session.execute(sa.update(PastProject).values(cost=Money(1)))
    db.session.rollback()


def test_price_guidance_repeats_quantity_as_typed(works: Works, client: Client) -> None:
    with begin_write() as now:
        actions.write_lesson(works.as_("worker1"), works.project, "先量好", Measure("座椅", "米", 4_000), now)
    typed = {"title": TEXT.title, "wish": f"{TEXT.wish}每张长2.05米。", "kind": "goods"}
    assert "按您填写的2.05米" in client.get("/c/FT-LH/costs", query_string=typed).get_data(as_text=True)


def test_signed_in_non_resident_is_not_offered_copy_link(works: Works, client: Client) -> None:
    assert "登录后以此为模板起草" in text(client, f"/library/{works.code}")
    sign_in(client, "finance")
    assert "以此为模板起草" not in text(client, f"/library/{works.code}")


def test_duration_is_hidden_when_work_finished_before_planned_start(works: Works, client: Client) -> None:
    past_project = queries.past(works.code).past
    assert past_project.in_use_on < past_project.started_on
    page = text(client, f"/library/{works.code}")
    assert [label in page for label in ("从开始到启用", "<dt>启用</dt>")] == [False, True]


def test_stale_lesson_form_does_not_overwrite_newer_lesson(works: Works) -> None:
    visits, at = Visits(works.app, works.clock), f"/library/{works.code}/lesson"
    old = visits.opens("worker1", at)
    visits.presses("worker1", at, "/lesson", lesson="先量好再下单。")
    conflict_page = visits.presses("worker1", old, "/lesson", 409, lesson="雨季不要开工。")
    assert "先量好再下单" in conflict_page.text
    assert "先量好再下单" in visits.sees("", f"/library/{works.code}")
    assert "雨季不要开工" in visits.presses("worker1", conflict_page, "/lesson", lesson="雨季不要开工。").text


def test_hidden_lesson_cannot_be_rewritten(works: Works) -> None:
    visits, url = Visits(works.app, works.clock), f"/library/{works.code}/lesson"
    visits.presses("worker1", url, "/lesson", lesson="王某是个无赖。")
    with begin_write() as now:
        mask_actions.hide("review", queries.past(works.code).past, works.project.place_id, now)
    assert (
        "已被隐藏，无法修改" in visits.presses("worker1", url, "/lesson", 409, lesson="王某真是无赖。").text
    )
    assert "无赖" not in visits.sees("", f"/library/{works.code}")
