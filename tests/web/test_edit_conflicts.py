"""An older form never undoes a newer save."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest

from builders import conditions
from builders.council import Council
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.demo.visitor import Page
from micro_projects.web.optimistic_lock import SHOWN
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
SETTINGS = "/c/FT-LH/settings"


@pytest.fixture
def visits(inside, clock, founded) -> Visits:
    return Visits(inside, clock)


def open_twice(visits: Visits, who: str, path: str) -> tuple[Page, Page]:
    return visits.opens(who, path), visits.opens(who, path)


def read_saved_meanwhile(page: Page) -> list[str]:
    """Return the values that a refused form lists as saved meanwhile."""
    box = page.html.partition("data-saved-meanwhile")[2].partition("</dl>")[0]
    return [re.sub(r"<br>|\s", "", value) for value in re.findall(r"<dd>(.*?)</dd>", box, re.DOTALL)]


def test_refused_form_shows_newer_values_and_then_saves_both_changes(visits) -> None:
    first, second = open_twice(visits, "admin", SETTINGS)
    visits.presses("admin", first, "/settings", phone="0755-83001234")
    refused = visits.presses("admin", second, "/settings", 409, address="新址1号")
    assert read_saved_meanwhile(refused) == ["0755-83001234"]
    saved = visits.presses("admin", refused, "/settings").form("/settings").values
    assert (saved["phone"], saved["address"]) == ("0755-83001234", "新址1号")


def test_field_changed_by_both_keeps_what_was_typed(visits) -> None:
    first, second = open_twice(visits, "admin", SETTINGS)
    visits.presses("admin", first, "/settings", address="东门")
    refused = visits.presses("admin", second, "/settings", 409, address="西门")
    assert read_saved_meanwhile(refused) == ["东门"]
    assert refused.form("/settings").values["address"] == "西门"


def test_correcting_a_mistake_does_not_skip_the_check(visits) -> None:
    first, second = open_twice(visits, "admin", SETTINGS)
    visits.presses("admin", first, "/settings", address="东门")
    mistaken = visits.presses("admin", second, "/settings", 422, address="长" * 101)
    visits.presses("admin", mistaken, "/settings", 409, address="西门")


def test_page_may_replace_its_own_save_but_not_a_later_one(visits) -> None:
    page = visits.opens("admin", SETTINGS)
    for address in ("东门", "东门", "西门"):
        visits.presses("admin", page, "/settings", address=address)
    visits.presses("admin", SETTINGS, "/settings", address="南门")
    visits.presses("admin", page, "/settings", 409, address="北门")


def test_program_without_a_version_saves(visits) -> None:
    first, second = open_twice(visits, "admin", SETTINGS)
    visits.presses("admin", first, "/settings", address="东门")
    values = {name: value for name, value in second.form("/settings").values.items() if name != SHOWN}
    visits.sends("admin", SETTINGS, **{**values, "address": "西门"})
    assert visits.opens("admin", SETTINGS).form("/settings").values["address"] == "西门"


def test_moving_a_meeting_keeps_the_venue_saved_meanwhile(inside, clock, founded, visits) -> None:
    council = Council(inside, clock, founded)
    council.convene("楼道堆物", days=10)
    first, second = open_twice(visits, "moderator", f"/sessions/{council.code}")
    later = f"{council.now + timedelta(days=12):%Y-%m-%d}T19:30"
    visits.presses("moderator", first, "/move", venue="二楼图书室", reason="漏水")
    refused = visits.presses("moderator", second, "/move", 409, starts_at=later, reason="时间冲突")
    assert read_saved_meanwhile(refused) == ["二楼图书室"]
    moved = visits.presses("moderator", refused, "/move").form("/move").values
    assert (moved["venue"], moved["starts_at"]) == ("二楼图书室", later)


def test_screening_notes_reopen_filled_and_are_not_overwritten(inside, clock, founded, visits) -> None:
    path = f"/proposals/{Story(inside, clock, founded).begin().seconded().code}/screening"
    first = visits.opens("worker1", path)
    second = visits.opens("worker2", path)
    visits.presses("worker1", first, "/prepare", note="属于物业职责。")
    assert visits.opens("worker1", path).form("/prepare").values["note"].strip() == "属于物业职责。"
    refused = visits.presses("worker2", second, "/prepare", 409, note="没有问题。")
    assert refused.form("/prepare").values["note"].strip() == "没有问题。"


def test_screening_decision_is_refused_once_after_a_new_note(inside, clock, founded, visits) -> None:
    path = f"/proposals/{Story(inside, clock, founded).begin().seconded().code}/screening"
    page = visits.opens("officer", path)
    visits.presses("worker1", path, "/prepare", note="属于物业职责。")
    refused = visits.presses("officer", page, "/screening", 409, passed="yes")
    assert read_saved_meanwhile(refused) == ["属于物业职责。"]
    visits.presses("officer", refused, "/screening", passed="yes")


def test_worker_adding_an_estimate_keeps_the_authors_new_text(inside, clock, founded, visits) -> None:
    path = f"/proposals/{Story(inside, clock, founded).begin().draft().code}/edit"
    author_page = visits.opens("resident01", path)
    worker_page = visits.opens("worker1", path)
    visits.presses("resident01", author_page, "/edit", wish="改装三张带扶手的长椅。")
    refused = visits.presses("worker1", worker_page, "/edit", 409, estimate="9000")
    assert "可复制备用" not in refused.text
    visits.presses("worker1", refused, "/edit")
    saved = visits.opens("resident01", path).form("/edit").values
    assert (saved["wish"].strip(), float(saved["estimate"].replace(",", ""))) == (
        "改装三张带扶手的长椅。",
        9000,
    )


@pytest.mark.integration
@pytest.mark.parametrize(
    ("who", "path", "name", "newer", "older"),
    [
        ("admin", "/admin/site", "operator", "莲花居委会", "莲花街道办"),
        ("admin", "/words/policy", "word_list", "代办", "刷单"),
        ("resident01", "/proposals/{code}/amend", "title", "座椅和凉亭", "两张座椅"),
        ("officer", "/proposals/{code}/opinion/feasibility", "explanation", "地下有管线", "场地足够"),
    ],
)
def test_other_editing_forms_show_what_was_saved(
    inside, clock, founded, visits, who, path, name, newer, older
):
    if "{code}" in path:
        path = path.format(code=Story(inside, clock, founded).begin().deliberating().code)
    first, second = open_twice(visits, who, path)
    verdict = {"favourable": "yes", "capacity": "officer"} if "opinion" in path else {}
    visits.presses(who, first, "", **{name: newer}, **verdict)
    refused = visits.presses(who, second, "", 409, **{name: older}, **verdict)
    assert newer in read_saved_meanwhile(refused)[0]
    visits.presses(who, refused, "", **{name: older})


@pytest.mark.integration
def test_risk_assessment_takes_over_an_aspect_changed_meanwhile(inside, clock, founded, visits) -> None:
    story = Story(inside, clock, founded).begin()
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now, ["risk"])
    first, second = open_twice(visits, "worker1", f"/proposals/{proposal.code}/risk/assess")
    noise = {
        "likelihood": "1",
        "severity": "1",
        "affected": "一楼住户",
        "harm": "夜间喧哗",
        "measure": "设提示牌",
    }
    visits.presses("worker1", first, "/assess", **{f"noise-{name}": value for name, value in noise.items()})
    refused = visits.presses("worker1", second, "/assess", 409)
    assert refused.form("/assess").values["noise-harm"] == "夜间喧哗"


@pytest.mark.integration
def test_rewording_a_motion_from_an_older_page_is_refused(inside, clock, founded, visits) -> None:
    council = Council(inside, clock, founded)
    council.convene("楼道堆物")
    council.open()
    council.open_item()
    council.move("main", "每月清理一次楼道")
    first, second = open_twice(visits, "moderator", f"/sessions/{council.code}/chair")
    visits.presses("moderator", first, "/reword", text="每周清理一次楼道")
    refused = visits.presses("moderator", second, "/reword", 409, text="每月清理两次楼道")
    assert read_saved_meanwhile(refused) == ["每周清理一次楼道"]
    visits.presses("moderator", refused, "/reword")
