"""The forms that a problem report's pages offer to staff and reporters."""

from __future__ import annotations

import html
import re
from io import BytesIO

import pytest
from neighbourhood.test_pages import latest_request

from builders.pictures import picture
from builders.problem_reports import Neighbourhood
from builders.visitors import Visits
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.rules import ASK_AGAIN, PER_ADDRESS
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def visits(here: Neighbourhood) -> Visits:
    return Visits(here.app, here.clock)


def test_staff_can_request_help_categorise_and_escalate_report(here: Neighbourhood, visits: Visits) -> None:
    report = here.trouble("那个东西又来了", grid="FT-LH-G2")
    url = f"/matters/{report.code}"
    for nothing_chosen in ("/sort", "/help"):
        assert "请选择一项" in visits.presses("worker1", url, nothing_chosen, 422).text
    assert (
        read_refusal(visits.presses("worker1", url, "/help", 409, **{"help-office": "grid"}))
        == "matter_nobody_there"
    )
    assert "邀请协办" in visits.presses("worker1", url, "/help", **{"help-office": "district"}).text
    assert "请您协办" in visits.sees("district", "/letters")
    visits.presses("district", url, "/part", 422)
    page = visits.presses("district", url, "/part", **{"part-text": "线路查过了"})
    assert "线路查过了" in visits.sees("", url)
    assert "请您协办" not in page.text
    stale = visits.opens("worker1", url)
    page = visits.presses("worker1", url, "/sort", **{"sort-duty": "FT-D1"})
    assert page.heading == "路灯不亮（第2网格）"
    assert "已确定问题类型社区工作者" in page.text  # who sorted it, not whose it is now
    late = visits.presses("worker1", stale, "/return", 403, **{"back-text": "不是我们的灯"})
    assert read_refusal(late) == "matter_not_yours"
    assert "不是我们的灯" in late.text
    visits.presses("officer", url, "/return", **{"back-text": "是高压线"})
    assert here.read(report).office == "district"
    assert "是高压线" in visits.sees("", url)


def test_report_rejected_three_times_via_tracking_code_ends_unsolved(
    here: Neighbourhood, visits: Visits
) -> None:
    page = visits.presses("", "/c/FT-LH/matters/new", "/new", text="太吵")
    url, code = page.path, re.findall(r"查询码：([0-9A-Z-]{14})", page.text)[0]
    typing = visits.presses("", page, "/leave")
    assert code not in visits.sees("", url)
    assert "少输" in visits.presses("", typing, "/follow", 422, code=code[:-1]).text
    assert visits.presses("", typing, "/follow", code=code).path == url
    for office in ("worker1", "worker1", "officer"):
        here.answer(here.read(latest_request()), office)
        page = visits.presses("", url, "/reply", solved="no", text="还是吵")
    assert "已重新办理两次" in page.text
    assert (latest_request().state, latest_request().reopened) == ("failed", 2)


def test_report_keeps_map_position_and_photo_after_map_click(visits: Visits) -> None:
    page = visits.opens("resident05", "/c/FT-LH/matters/new")
    press = html.unescape(re.findall(r'formaction="([^"]+)"', page.html)[0])
    typed = {"text": "灯坏了", "photo": (BytesIO(picture()), "lamp.jpg"), "x": 144, "y": 100}
    marked = visits.browser("resident05").post(press, data={**page.form("/new").values, **typed})
    page = Page(marked.request.url, marked.status_code, marked.text)
    assert "文件已上传" in page.text
    assert "感谢您的反映" in visits.presses("resident05", page, "/new").text
    assert latest_request().lon is not None
    assert queries.list_history_entries(latest_request().id)[0].file_id is not None


def test_photo_uploads_with_map_click_are_rate_limited(visits: Visits) -> None:
    page = visits.opens("", "/c/FT-LH/matters/new")
    press = html.unescape(re.findall(r'formaction="([^"]+)"', page.html)[0])
    typed = {**page.form("/new").values, "text": "灯坏了", "x": 144, "y": 100}
    answers = [
        visits.browser("").post(press, data=typed | {"photo": (BytesIO(picture()), "lamp.jpg")})
        for _ in range(PER_ADDRESS + 1)
    ]
    assert [answer.status_code for answer in answers] == [200] * PER_ADDRESS + [429]
    assert "灯坏了" in answers[-1].text
    assert "文件已上传" not in answers[-1].text
    assert "感谢您的反映" in visits.presses("", page, "/new", text="灯坏了").text


def test_worker_can_publish_new_service_list_version(visits: Visits) -> None:
    upload_url = visits.opens("worker1", "/c/FT-LH/services").link("/bring")
    rows = "服务\t给谁\t怎么办\t在哪里\t责任单位\n磨剪刀\t所有居民\t周六来\t小广场\t莲花物业\n"
    page = visits.presses("worker1", upload_url, "/bring", pasted=rows)
    assert "第 2 版" in page.text
    assert "磨剪刀" in page.text
    assert "长者食堂" not in page.text


def test_report_overdue_at_district_is_not_described_as_escalated(
    here: Neighbourhood, visits: Visits
) -> None:
    report = here.trouble()
    for _ in range(3):
        visits.days(10)
    assert here.read(report).office == "district"
    inbox_text = visits.sees("resident05", "/letters")
    # The second reminder about the district replaces the first.
    assert (inbox_text.count("已转交上一级"), inbox_text.count("仍由区专员办理")) == (1, 1)
    assert "由上一级继续办理" not in visits.sees("district", f"/matters/{report.code}")


def test_worker_who_answered_cannot_join_as_reporter(here: Neighbourhood, visits: Visits) -> None:
    report = here.answer(here.trouble("太吵"), "worker1")
    url = f"/matters/{report.code}"
    assert "我也遇到了" not in visits.sees("worker1", url)
    visits.sends("worker1", f"{url}/also", 403)
    visits.sends("worker1", f"{url}/reply", 403, solved="yes")
    assert here.read(report).state == "answered"


def test_worker_cannot_confirm_own_answer_through_merged_report(here: Neighbourhood, visits: Visits) -> None:
    report, own = here.answer(here.trouble("太吵"), "worker1"), here.trouble("太吵", "worker1")
    url = f"/matters/{report.code}"
    visits.presses("worker2", f"/matters/{own.code}", "/join", other=report.code)
    visits.sends("worker1", f"{url}/reply", 403, solved="yes")
    assert f"{url}/reply" not in visits.opens("worker1", url).html
    assert url not in visits.opens("worker1", "/desk").html
    assert "反映人确认已解决" in visits.presses("resident05", url, "/reply", solved="yes").text


def test_worker_who_answered_gets_no_follow_up_notification(here: Neighbourhood, visits: Visits) -> None:
    report, own = here.answer(here.trouble("太吵"), "worker1"), here.trouble("太吵", "worker1")
    visits.presses("worker2", f"/matters/{own.code}", "/join", other=report.code)
    visits.days(ASK_AGAIN.days + 1)
    assert "是否仍然正常" in visits.sees("resident05", "/letters")
    assert "是否仍然正常" not in visits.sees("worker1", "/letters")


def test_position_outside_community_is_refused_and_cleared_from_form(visits: Visits) -> None:
    page = visits.presses("resident05", "/c/FT-LH/matters/new", "/new", 422, text="灯坏了", lon="1", lat="1")
    assert "不在本社区" in page.text
    assert "感谢您的反映" in visits.presses("resident05", page, "/new", grid="FT-LH-G2").text
    assert (latest_request().lon, latest_request().about_title) == (None, "路灯不亮（第2网格）")


def test_map_click_outside_grids_shows_error_and_is_discarded(visits: Visits) -> None:
    beside = {"text": "灯坏了", "x": 0, "y": 0}
    marked = visits.browser("resident05").post("/c/FT-LH/matters/new?map=1", data=beside)
    page = Page(marked.request.url, marked.status_code, marked.text)
    assert "不在本社区" in page.text
    assert "感谢您的反映" in visits.presses("resident05", page, "/new").text


def test_report_position_is_visible_to_handlers_but_not_neighbours(visits: Visits) -> None:
    fields = {"text": "井盖缺失", "lon": "114503000", "lat": "21906500"}
    url = visits.presses("resident05", "/c/FT-LH/matters/new", "/new", **fields).path
    for holds_or_helps in ("worker1", "officer"):
        page = visits.opens(holds_or_helps, url)
        assert 'class="map-dot"' in page.html
        assert "114.503000" in page.text
    for other in ("", "resident07"):
        assert "反映人标注的位置" not in visits.opens(other, url).html


def test_costly_report_offers_proposal_only_while_proposals_are_accepted(
    here: Neighbourhood, visits: Visits
) -> None:
    url = f"/matters/{here.trouble().code}"
    visits.presses("officer", url, "/price", **{"price-text": "两万多"})
    page = visits.opens("resident05", url)
    assert f"{url}/propose" not in page.html
    assert "当前不在提案征集期" in page.text
    here.begin()
    assert Visits(here.app, here.clock).opens("resident05", url).form("/propose")


@pytest.mark.parametrize("throughout", [True, False])
def test_costly_report_messages_mention_proposal_window_only_if_it_applies(
    here: Neighbourhood, throughout: bool
) -> None:
    if throughout:  # once a cycle has opened, the pool takes proposals after the cut-off too
        here.begin()
        assert cycle_queries.phases(here.cycle_id)["proposing"].ends_at < here.now + ASK_AGAIN
    visits, report = Visits(here.app, here.clock), here.trouble()
    url = f"/matters/{report.code}"
    visits.presses("officer", url, "/price", **{"price-text": "两万多"})
    assert ("在提案征集期内" not in visits.sees("resident05", "/letters")) == throughout
    (entry,) = (
        candidate for candidate in log_queries.entries_of(report.ref) if candidate.kind == "matter.costly"
    )
    assert ("只要在征集提案期间" not in entry.sentence) == throughout
    assert "名册上的居民均可将其转为提案" in visits.sees("", url)
    assert ("当前不在提案征集期" not in visits.sees("resident05", url)) == throughout


def test_urgent_project_form_is_offered_only_during_open_cycle(here: Neighbourhood, visits: Visits) -> None:
    assert "/urgent" not in visits.opens("officer", f"/matters/{here.trouble().code}").html
    here.begin()
    assert Visits(here.app, here.clock).opens("officer", f"/matters/{here.trouble().code}").form("/urgent")


def report_with_help_request(here: Neighbourhood, visits: Visits, reporter: str) -> str:
    url = f"/matters/{here.trouble(who=reporter).code}"
    visits.sends("officer", f"{url}/help", **{"help-office": "worker"})
    return url


def test_reporting_worker_is_not_offered_assistance_form(here: Neighbourhood, visits: Visits) -> None:
    url = report_with_help_request(here, visits, "worker1")
    assert f"{url}/part" in visits.opens("worker2", url).html
    assert f"{url}/part" not in visits.opens("worker1", url).html


def test_mobile_page_links_assisting_worker_to_report(here: Neighbourhood, visits: Visits) -> None:
    url = report_with_help_request(here, visits, "resident05")
    assert f"/supervise{url}" in visits.opens("worker1", "/supervise").html
    page = visits.opens("worker1", f"/supervise{url}")
    assert "不由您办理" not in page.text
    assert f'href="{url}"' in page.html


def test_personal_data_export_includes_report_and_reply_texts(here: Neighbourhood, visits: Visits) -> None:
    report = here.says(here.answer(here.trouble("楼下半夜太吵"), "worker1"), solved=False)
    exported = visits.browser("resident05").get("/account/data.json").json["反映时写的话"]
    assert [(item["code"], item["text"]) for item in exported] == [
        (report.code, "楼下半夜太吵"),
        (report.code, "还是老样子"),
    ]


def test_hazard_cannot_be_merged_into_report_with_later_deadline(here: Neighbourhood, visits: Visits) -> None:
    slow, danger = here.trouble("地上有根线"), here.trouble("电线垂下来了", "resident07", duty="danger")
    url = f"/matters/{danger.code}"
    visits.sends("worker1", f"{url}/join", 422, other=slow.code)
    again = here.trouble("电线掉了", "resident09", duty="danger")
    assert visits.opens("worker1", url).form("/join").choices["other"] == ["", again.code]
    visits.presses("worker1", f"/matters/{slow.code}", "/join", other=danger.code)
    assert here.read(slow).joined_id == danger.id


def test_merging_or_joining_report_is_refused_if_no_handler_remains(
    here: Neighbourhood, visits: Visits
) -> None:
    held = here.trouble("那个东西又来了")
    url = f"/matters/{held.code}"
    for worker in ("worker2", "worker3"):
        visits.sends(worker, f"{url}/also")
    own = here.trouble("那个东西还在", "worker1")
    assert (
        read_refusal(visits.sends("worker2", f"/matters/{own.code}/join", 409, other=held.code))
        == "matter_nobody_left"
    )
    assert read_refusal(visits.sends("worker1", f"{url}/also", 409)) == "matter_nobody_left"
    assert here.answer(held, "worker1").state == "answered"
