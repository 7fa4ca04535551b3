"""Reimporting a workbook does not undo later changes."""

from __future__ import annotations

import re
from io import BytesIO

import pytest
from deliberation.council.seats.test_members import announce
from openpyxl import Workbook

from builders import counter
from builders.council import Council
from builders.cycles import opened
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import term_queries
from micro_projects.community.people.actions import add_person
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support.setup_workbooks import staff, workbook

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def import_staff_member(visits: Visits, term: str, role: str = "财务", place: str = "福田坊街道") -> str:
    """A workbook with one person in office, confirmed where that is offered; what its preview said."""
    book, file = Workbook(), BytesIO()
    book.active.title = "工作人员"
    book.active.append(["姓名", "证件号码", "手机", "职务", "所在单位", "任期"])
    book.active.append([counter.NAME, counter.NUMBER, counter.PHONE, role, place, term])
    book.save(file)
    page = visits.sends("admin", "/people/add", 200, file=(BytesIO(file.getvalue()), "a.xlsx"))
    if "/people/add/confirm" in page:
        visits.sends(
            "admin", "/people/add/confirm", token=re.search(r'name="token"[^>]*value="([^"]+)"', page)[1]
        )
    counter.refresh_session()
    return page


@pytest.mark.parametrize(("term", "ends"), [("长期", "2026-03-12"), ("2026.3.15至今", "2026-03-15")])
def test_reimport_does_not_reappoint_dismissed_staff(inside, clock, founded, term, ends):
    visits = Visits(inside, clock)
    import_staff_member(visits, term)
    person = people_queries.person_with("national_id", counter.NUMBER)
    visits.days(10)
    assert "1 项任职和席位已登记" in import_staff_member(visits, term)
    held = next(
        holding
        for holding in term_queries.terms_in(founded.subdistrict, clock.now())
        if holding.name == counter.NAME
    )
    visits.sends("admin", "/people/FT/end", **{"ending-holding": held.id, "ending-on": ends})
    visits.days(10)
    assert "王秀兰在福田坊街道担任“财务”的任期已结束" in import_staff_member(visits, term)
    assert not people_queries.holdings(person, clock.now())
    import_staff_member(visits, "2026.3.22至今")
    assert people_queries.holdings(person, clock.now())


@pytest.mark.parametrize("longer", ["2026.1.1-2029.12.31", "长期"])
def test_reimport_with_longer_term_warns_that_term_is_not_extended(inside, clock, founded, longer):
    visits = Visits(inside, clock)
    import_staff_member(visits, "2026.1.1-2026.12.31")
    assert "不会按本表格延长" not in import_staff_member(visits, "2026.1.1-2026.12.31")
    page = import_staff_member(visits, longer)
    assert "任期已登记至2026-12-31，不会按本表格延长" in page
    assert "项任职和席位已登记" not in page
    assert "/people/add/confirm" in import_staff_member(visits, "2027.1.1-2029.12.31")


@pytest.mark.parametrize(("row", "taken"), [("its own", True), ("every grid", True), ("a new grid", False)])
def test_reimport_updates_community_address_only_from_applicable_rows(inside, clock, founded, row, taken):
    visits, phone = Visits(inside, clock), place_queries.place("FT-LH").phone
    grid_names = [grid.name for grid in place_queries.grids(founded.community)]
    grids = {"its own": [""], "every grid": grid_names, "a new grid": ["第99网格"]}[row]
    rows = [("福田坊街道", "莲花社区", grid, "新洲路 99 号") for grid in grids]
    file = workbook({"辖区": [("街道", "社区", "网格", "地址"), *rows]})

    def preview_import() -> str:
        return visits.sends("admin", "/people/add", 200, file=(BytesIO(file), "a.xlsx"))

    page = preview_import()
    assert ("莲花社区：新洲路 99 号" in page) == taken  # a new grid's own address is not its community's
    visits.sends(
        "admin", "/people/add/confirm", token=re.search(r'name="token"[^>]*value="([^"]+)"', page)[1]
    )
    home = visits.sees("", "/c/FT-LH")
    assert ("新洲路 99 号" in home, phone in home) == (taken, True)
    assert "没有需要添加的" in preview_import()


def test_later_administrator_does_not_start_early_and_can_be_renewed(inside, clock, founded):
    visits = Visits(inside, clock)
    assert "为确保有人能登录" not in import_staff_member(visits, "2027.1.1-2027.12.31", "管理员", "青禾区")
    person = people_queries.person_with("national_id", counter.NUMBER)
    assert people_queries.actor(person, clock.now()).roles == set()
    assert "/people/add/confirm" in import_staff_member(visits, "2028.1.1-2029.12.31", "管理员", "青禾区")


def test_reimport_does_not_reappoint_administrator_who_started_early_and_left(inside, clock, founded):
    visits = Visits(inside, clock)
    import_staff_member(visits, "2026.3.2-2026.3.5", "管理员", "青禾区")
    visits.days(10)
    assert "的任期已结束，不会按本表格重新登记" in import_staff_member(
        visits, "2027.1.1-2029.12.31", "管理员", "青禾区"
    )


def import_council_member(
    visits: Visits, seat: str, term: str, status: int = 200, n: int = 1, **more: str
) -> str:
    """A council's list with one member, confirmed where that is offered; what its preview said."""
    row = {"社区": "莲花社区", "姓名": "周明", "手机": f"1350000000{n}", "席位": seat, "任期": term, **more}
    file = workbook({"议事会成员": [list(row), list(row.values())]})
    page = visits.sends("admin", "/people/add", status, file=(BytesIO(file), "a.xlsx"))
    if "/people/add/confirm" in page:
        visits.sends(
            "admin", "/people/add/confirm", token=re.search(r'name="token"[^>]*value="([^"]+)"', page)[1]
        )
    return page


def test_import_refuses_occupied_council_seat(inside, clock, founded):
    page = import_council_member(Visits(inside, clock), "第3席", "2026.1.1-2028.12.31", 422)
    assert "莲花社区第3席（周明）：该席位在此期间已有成员。" in page


def test_import_refuses_seat_with_announced_by_election(inside, clock, founded):
    visits = Visits(inside, clock)
    import_council_member(visits, "第30席", "2026.1.1-2026.3.5")
    visits.days(10)
    announce(Council(inside, clock, founded), 30, "resident05")
    assert "该席位已发布补选公告" in import_council_member(visits, "第30席", "2026.3.6-2028.12.31", 422, 2)


@pytest.mark.parametrize("other", ["2026.1.1-2029.12.31", "2027.1.1-2027.12.31"])
def test_reimport_with_earlier_start_or_end_warns_that_term_is_unchanged(inside, clock, founded, other):
    visits = Visits(inside, clock)
    import_staff_member(visits, "2027.1.1-2029.12.31")
    page = import_staff_member(visits, other)
    assert "不会按本表格提前开始或结束" in page
    assert "项任职和席位已登记" not in page
    assert "/people/add/confirm" in import_staff_member(visits, "2026.1.1-2026.12.31")
    assert "1 项任职和席位已登记" in import_staff_member(visits, "2026.1.1-2026.12.31")


def test_reimport_preview_says_seat_keeps_its_constituency(inside, clock, founded):
    visits = Visits(inside, clock)
    import_council_member(visits, "第30席（商户）", "2026.1.1-2026.12.31")
    assert "第30席仍代表“商户”" in import_council_member(visits, "第30席（老年人）", "2027.1.1-2027.12.31")
    assert "仍代表" not in import_council_member(visits, "第30席", "2028.1.1-2028.12.31")


def test_import_warns_of_id_number_registered_under_similar_name(inside, clock, founded):
    visits, warning = Visits(inside, clock), "王秀蘭的证件号码已登记在另一姓名下"
    import_staff_member(visits, "长期")
    assert "另一姓名" not in import_staff_member(visits, "长期")
    assert warning in import_council_member(visits, "第30席", "长期", 证件号码=counter.NUMBER, 姓名="王秀蘭")


def test_import_refuses_id_number_registered_under_different_name(inside, clock, founded):
    visits = Visits(inside, clock)
    person = counter.add_resident(visits)
    page = import_council_member(visits, "第30席", "长期", 422, 证件号码=counter.NUMBER)
    assert "周明的证件号码已登记在另一姓名下" in page
    counter.refresh_session()
    assert not people_queries.holdings(person, clock.now())
    assert people_queries.names([person])[person] == "王**"


@pytest.mark.parametrize(
    ("term", "said"), [("2029.1.1-2027.12.31", "早于开始日期"), ("三年", "无法识别默认任期“三年”")]
)
def test_invalid_default_term_is_reported_and_can_be_corrected(inside, clock, founded, term, said):
    visits = Visits(inside, clock)
    file = workbook({"人员": [row[:6] for row in staff([("财务", "福田坊街道")])]})
    page = visits.sends("admin", "/people/add", 422, file=(BytesIO(file), "a.xlsx"), term=term)
    assert said in page
    assert "默认任期（用于未填任期的人员）" in page
    token = re.search(r'name="token"[^>]*value="([^"]+)"', page)[1]
    assert "/people/add/confirm" in visits.sends("admin", "/people/add", 200, token=token, term="长期")


def test_current_administrator_can_be_renewed_with_gap_between_terms(inside, clock, founded):
    visits = Visits(inside, clock)
    import_staff_member(visits, "2026.1.1-2026.12.30", "管理员", "青禾区")
    assert "/people/add/confirm" in import_staff_member(visits, "2027.1.1-2029.12.31", "管理员", "青禾区")


@pytest.mark.parametrize("written", ["第一网格", "第01网格", "网格1", "1号网格", "第１网格"])
def test_grid_written_with_other_numerals_is_not_duplicated(inside, clock, founded, written):
    rows = [["街道", "社区", "网格"], ["福田坊街道", "莲花社区", written], ["", "", "第十一网格"]]
    before, visits = len(place_queries.grids(founded.community)), Visits(inside, clock)
    page = visits.sends("admin", "/people/add", 200, file=(BytesIO(workbook({"辖区": rows}, {})), "a.xlsx"))
    visits.sends(
        "admin", "/people/add/confirm", token=re.search(r'name="token"[^>]*value="([^"]+)"', page)[1]
    )
    counter.refresh_session()
    assert len(place_queries.grids(founded.community)) == before + 1


def test_import_adds_id_number_to_existing_person(inside, clock, founded):
    with begin_write() as at:
        person_id = add_person(CLOCK_ACTOR, counter.NAME, at, phone=counter.PHONE).id
    import_staff_member(Visits(inside, clock), "长期")
    assert people_queries.person_with("national_id", counter.NUMBER) == person_id


def test_imported_grids_keep_workbook_order(inside, clock, founded):
    names = [f"第{n}网格" for n in range(1, 24)]
    rows, visits = (
        [["街道", "社区", "网格"], *(["东湖街道", "新村社区", n] for n in names)],
        Visits(inside, clock),
    )
    page = visits.sends("admin", "/people/add", 200, file=(BytesIO(workbook({"辖区": rows}, {})), "a.xlsx"))
    visits.sends(
        "admin", "/people/add/confirm", token=re.search(r'name="token"[^>]*value="([^"]+)"', page)[1]
    )
    counter.refresh_session()
    assert [grid.name for grid in place_queries.grids(place_queries.place("DH-XC").id)] == names


def test_workbook_cannot_give_a_money_role_alone_once_a_batch_has_opened(inside, clock, founded):
    opened(founded, clock.now())
    visits = Visits(inside, clock)
    import_staff_member(visits, "2026.1.1-2029.12.31")
    person_id = people_queries.person_with("national_id", counter.NUMBER)
    assert not people_queries.holdings(person_id, clock.now())
    assert "任职等待确认" in visits.sees("admin", "/people")
    visits.presses("officer", "/appointments", "/appointments")
    counter.refresh_session()
    assert len(people_queries.holdings(person_id, clock.now())) == 1
