"""A scheme has one card and one conclusion."""

import re
from html import unescape

import pytest
from sqlalchemy import func, select

from builders.old_purchases import receipt, store_purchase
from builders.projects import SUPERVISOR, Works
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.neighbourhood.problem_reports import actions as report_actions
from micro_projects.neighbourhood.problem_reports import urgent_actions
from micro_projects.supervision.audits.flags.examination_actions import record_examination
from micro_projects.supervision.audits.flags.examination_models import FlagExamination
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def works(inside, clock, founded, client):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True, urgent_start=True, urgent_reserve=1_000))
    client.post("/sign-in", data={"login": "auditor", "password": PASSWORD, "next": ""})
    return works


def order_urgently(works, title, yuan=6_000):
    officer = works.as_("officer")
    with begin_write() as now:
        report = report_actions.report(officer, place_queries.place("FT-LH"), f"需要{title}", now)
        works.code = urgent_actions.order(
            officer, report, "等不及", title, "goods", Money.yuan(yuan), now, title=title
        ).code


def open_conclusion(client):
    (link,) = re.findall(r'href="([^"]+)"\s*data-conclude', client.get("/audit").text)
    url = unescape(link)
    return url, re.search(r'name="shown" value="([^"]+)"', client.get(url).text)[1]


@pytest.mark.each_database
def test_one_form_concludes_a_scheme_but_not_a_lead_that_it_did_not_show(works, client):
    for title in ("更换长椅", "添置书架", "购买音响"):
        order_urgently(works, title)
    queue = client.get("/audit").text
    assert queue.count('data-case="FT-LH-2026-0') == 1
    assert queue.count("同一人反映并批准") == 1
    assert queue.count("data-conclude") == 1

    url, shown = open_conclusion(client)
    assert client.post(url, data={"note": " ", "shown": shown}).status_code == 422
    assert client.post(url, data={"note": "已到现场", "shown": "other"}).refusal == "flag_changed"
    works.seat(SUPERVISOR)
    store_purchase(works, receipt(title="香烟"))
    assert client.post(url, data={"note": "已到现场", "shown": shown}).status_code == 303
    assert db.session.scalar(select(func.count(FlagExamination.id))) == len(shown.split()) == 9
    queue = client.get("/audit").text
    assert 'data-lead="doubtful_urgency"' not in queue
    assert 'data-lead="barred_item"' in queue


def test_a_conclusion_on_a_lead_that_is_no_longer_raised_still_opens(works, client):
    with begin_write() as now:
        place = place_queries.place("FT-LH")
        record_examination(works.as_("auditor"), place, "doubtful_seller", "former", "确实卖象棋", now)
    assert "确实卖象棋" in client.get("/audit/flags/doubtful_seller?lead=former").text
    assert "确实卖象棋" in client.get("/audit/flags/doubtful_seller").text
    assert "确实卖象棋" not in client.get("/audit/flags/doubtful_seller?place=FT-XM").text
    assert client.get("/audit/flags/doubtful_seller?lead=unknown").refusal == "flag_changed"
