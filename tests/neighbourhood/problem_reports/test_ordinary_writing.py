"""Routing and search for text as residents write it, and progress updates."""

from types import SimpleNamespace

import pytest

from builders.visitors import Visits
from micro_projects.community.places.queries import due_after
from micro_projects.neighbourhood.duty_lists.rules import find_best_match
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.portal import search_index
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
NEW = "/c/FT-LH/matters/new"


@pytest.fixture
def visits(here):
    return Visits(here.app, here.clock)


def report(visits, who="resident05", **fields):
    return visits.sends(who, NEW, **fields).partition("?")[0]


def load(url):
    return queries.by_code(url.rpartition("/")[2])


def test_partial_duty_name_match_outranks_short_keyword():
    lamp, clutter = (
        SimpleNamespace(name="路灯不亮", said="路灯"),
        SimpleNamespace(name="楼道堆放杂物", said="楼道"),
    )
    assert find_best_match("楼道的灯不亮", [lamp, clutter]) is lamp
    assert find_best_match("樓道有紙箱", [lamp, clutter]) is clutter


def test_report_in_traditional_characters_is_routed_and_shown_unchanged(here, visits):
    assert "井盖缺失，1 个工作日" in visits.browser("").get("/c/FT-LH/matters/category?q=井蓋壞了").text
    url = report(visits, text="井蓋壞了")
    assert load(url).due_at == due_after(here.now, 1)
    page = visits.sees("resident05", url)
    assert "井蓋壞了" in page
    assert "急救 120" in page


@pytest.mark.parametrize("text", ["电线漏电，有危险", "電線漏電，有危險"])
def test_hazard_wording_prompts_reporter_to_confirm_danger(here, visits, text):
    page = visits.sends("resident05", NEW, 422, text=text)
    assert "目前是否有危险？" in page
    assert "火警 119" in page
    assert load(report(visits, text=text, dangerous="yes")).due_at == due_after(here.now, 1)
    assert load(report(visits, text=text, dangerous="no")).topic == "other"


@pytest.mark.each_database
@pytest.mark.parametrize(("who", "duty"), [("resident05", "danger"), ("", "FT-D3")])
def test_only_the_reporter_changes_the_category_and_only_once(here, visits, who, duty):
    url, choice = report(visits, who, text="路燈不亮"), {"category-duty": duty}
    assert "按“路灯不亮”办理" in visits.sees(who, url)
    visits.sends("resident06", f"{url}/category", 403, **choice)
    visits.presses(who, url, "/category", **choice)
    assert (load(url).office, load(url).due_at) == ("worker", due_after(here.now, 1))
    assert here.as_("resident05").name not in visits.sees("", url)
    visits.sends(who, f"{url}/category", 409, **choice)


@pytest.mark.each_database
def test_a_progress_update_keeps_the_task_open(visits):
    url = report(visits, text="路灯不亮")
    deadline = load(url).due_at
    visits.sends("worker1", f"{url}/answer", 403, text="不归我办", progress="1")
    visits.sends("officer", f"{url}/answer", text="电工周三来", progress="1")
    assert (load(url).state, load(url).due_at) == ("dispatched", deadline)
    assert "答复居民反映的事" in visits.sees("officer", "/desk")
    assert "有了新进展" in visits.sees("resident05", "/letters")
    assert "电工周三来" in visits.sees("", url)
    visits.browser("officer").confirms = False
    assert "换了灯泡" in visits.sends("officer", f"{url}/answer", 200, text="换了灯泡")


@pytest.mark.each_database
def test_search_understands_other_spellings_and_questions(here, visits):
    with begin_write() as now:
        for n, title in enumerate(("三号楼加装扶手", "12栋电动自行车棚", "長者飯堂")):
            search_index.put("proposal", f"FT-LH-2026-10{n}", here.founded.place().path, title, "", now)
    for query, title in {
        "3号楼": "三号楼加装扶手",
        "３號樓": "三号楼加装扶手",
        "十二栋": "12栋电动自行车棚",
        "電動車": "12栋电动自行车棚",
        "长者": "長者飯堂",
        "路灯坏了怎么办": "路灯不亮",
        "请问我家门口的路燈不亮了找谁？": "路灯不亮",
    }.items():
        assert title in visits.sees("", f"/search?q={query}"), query
    assert "三号楼" not in visits.sees("", "/search?q=7号楼")


def test_search_finds_community_feature_pages(visits):
    for query, page in {"调解": "mediation", "報修": "matters/new", "投票结果": "votes"}.items():
        html = visits.browser("resident05").get(f"/search?q={query}").text
        assert f'href="/c/FT-LH/{page}"' in html.partition("<main")[2].partition("</main")[0]
