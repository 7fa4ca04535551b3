"""What an office has is understood, and every bad row is named as the spreadsheet counts it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any

import pytest

from micro_projects.founding import reading, sheets, words
from micro_projects.founding.plan import Plan
from micro_projects.founding.template import template, typed
from micro_projects.kernel.refusal import Refused
from micro_projects.tables import read_workbook
from support.first_day import PLACES, council, identity, office_workbook, staff, workbook

TODAY = date(2026, 3, 2)
WRONG = identity(3)[:-1] + ("1" if identity(3)[-1] == "0" else "0")


def plan(data: bytes, known: Mapping[tuple[str, ...], str] | None = None, **options: str) -> Plan:
    return reading.read(sheets.rows(read_workbook(data)), known or {}, TODAY, **options)


def of(places: Sequence[Any] = PLACES, people: Sequence[Any] = (), members: Sequence[Any] = ()) -> Plan:
    given = {"辖区": places, "工作人员": people or staff(), "议事会成员": members}
    return plan(workbook({name: rows for name, rows in given.items() if rows}))


def test_an_offices_workbook_is_understood() -> None:
    result = plan(office_workbook())
    assert not result.faults
    codes = {place.name: place.code for place in result.places if place.level != "grid"}
    assert codes == {
        "青禾区": "QH",
        "福田坊街道": "FTF",
        "莲花社区": "FTF-LH",
        "香梅社区": "FTF-XM",
        "河湾街道": "HW",
        "柳荫社区": "HW-LY",
    }
    assert [place.code for place in result.of_level("grid")] == [
        "FTF-LH-G1",
        "FTF-LH-G2",
        "FTF-XM-G1",
        "HW-LY-G1",
    ]
    roles = {office.title: office.role for office in result.offices}
    assert roles["社工"] == "worker"
    assert roles["区民政局审核员"] == "district"
    assert roles["居务监督委员会主任"] == "affairs"
    assert [member.number for member in result.members] == [*range(1, 10)]
    assert {member.until_on for member in result.members} == {date(2029, 1, 1)}
    assert len(result.administrators(TODAY)) == 1
    assert any("常务委员" in remark.why for remark in result.left_out)


def faults(result: Plan) -> list[tuple[str, int, str]]:
    return [(fault.sheet, fault.line, fault.why) for fault in result.faults]


def test_a_place_twice_and_a_community_in_two_streets() -> None:
    rows = [*PLACES[:-1], ("河湾街道", "柳荫社区", "第1网格", 1), ("", "莲花社区", "第9网格", 1)]
    result = faults(of(rows))
    assert [(sheet, line) for sheet, line, _ in result] == [("辖区", 7), ("辖区", 8)]
    assert "重复" in result[0][2]
    assert "两个街道" in result[1][2]


@pytest.mark.parametrize(
    ("column", "typed_in", "said"),
    [
        (4, "科长", "没有认出"),
        (4, "议事会成员", "不是社区"),
        (4, "居民监督员", "抽签"),
        (5, "桃源社区", "没有“"),
        (6, "2028.1.1-2026.1.1", "早于"),
        (6, "三年", "没有认出任期"),
        (6, "2026.13.1-2028.1.1", "没有认出任期"),
        (2, 999999198001010001, "丢失"),
        (2, WRONG, "校验"),
        (2, identity(0), "另一个姓名"),
    ],
)
def test_a_bad_row_is_named(column: int, typed_in: object, said: str) -> None:
    rows = staff()
    rows[4][column] = typed_in
    [(sheet, line, why)] = faults(of(people=rows))
    assert (sheet, line) == ("工作人员", 5)
    assert said in why


def test_a_seat_taken_twice() -> None:
    rows = council()
    rows[3][4] = "第1席"
    assert [(fault.sheet, fault.line, fault.facts["other"]) for fault in of(members=rows).faults] == [
        ("议事会成员", 4, 2)
    ]


def test_names_of_places_as_people_write_them() -> None:
    rows = staff(
        [
            ("管理员", "青禾区"),
            ("社工", "莲花"),
            ("社工", "福田坊街道莲花社区"),
            ("街道专员", "福田坊街道办事处"),
        ]
    )
    result = of(people=rows)
    assert not result.faults
    assert [office.place[-1] for office in result.offices] == ["青禾区", "莲花社区", "莲花社区", "福田坊街道"]


def test_what_is_there_is_not_founded_again() -> None:
    first = plan(office_workbook())
    known = {place.key: place.code for place in first.places}
    assert not plan(office_workbook(), known).places
    more = [("街道", "社区", "网格"), ("福田坊街道", "莲花社区", "第3网格"), ("河湾街道", "芦苇社区", "")]
    added = plan(workbook({"辖区": more}), known)
    assert [place.code for place in added.places] == ["FTF-LH-G3", "HW-LW"]


def test_a_later_administrator_begins_today() -> None:
    rows = staff()
    for row in rows[1:]:
        row[6] = "2027年1月1日至2029年12月31日"
    result = of(people=rows)
    assert result.administrators(TODAY)[0].from_on == TODAY
    assert result.offices[1].from_on == date(2027, 1, 1)
    assert any("管理员" in remark.why for remark in result.taken_as)


def test_the_form_is_read_back_and_says_when_it_is_empty() -> None:
    with pytest.raises(Refused) as refused:
        plan(template())
    assert refused.value.refusal.code == "not_filled"
    small = plan(typed(["青禾区", "河湾街道", "柳荫社区"], ["第1网格", "东区"], "张莲", "13800000001"))
    assert not small.faults
    assert [place.name for place in small.places] == ["青禾区", "河湾街道", "柳荫社区", "第1网格", "东区"]
    assert len(small.administrators(TODAY)) == 1


@pytest.mark.parametrize(
    ("first", "last", "expected"),
    [
        ("2027.1.1-2029.12.31", "", (date(2027, 1, 1), date(2030, 1, 1))),
        ("2027年1月至2029年12月", "", (date(2027, 1, 1), date(2030, 1, 1))),
        ("2027.01-2029.12", "", (date(2027, 1, 1), date(2030, 1, 1))),
        ("2027.1-2029.12.31", "", (date(2027, 1, 1), date(2030, 1, 1))),
        ("2027-01-01", "2029-12-31", (date(2027, 1, 1), date(2030, 1, 1))),
        ("2027/3/5起", "", (date(2027, 3, 5), None)),
        ("2027-01-01", "长期", (date(2027, 1, 1), None)),
        ("2027.1.1至今", "", (date(2027, 1, 1), None)),
        ("2027.1.1-", "", (date(2027, 1, 1), None)),
        ("2027.1.1-9999.12.31", "", (date(2027, 1, 1), None)),
        ("2027-01-01", "9999-12", (date(2027, 1, 1), None)),
        ("9999-12-31", "", None),
        ("至2029.12.31", "", None),
        ("-2029.12.31", "", None),
        ("2029.12.31到期", "", None),
        ("三年", "", None),
        ("2027-02-30", "", None),
        ("0001.1.1-2029.12.31", "", None),
        ("1027.1.1至今", "", None),
        ("2027-01-01", "2929-12-31", None),
    ],
)
def test_terms(first: str, last: str, expected: object) -> None:
    assert words.term(first, last) == expected


@pytest.mark.parametrize(
    ("cell", "number", "name"),
    [
        ("第1席", 1, ""),
        ("12", 12, ""),
        ("第二十一席", 21, ""),
        ("第3席（老年人）", 3, "老年人"),
        ("3号楼", None, "3号楼"),
    ],
)
def test_seats(cell: str, number: int | None, name: str) -> None:
    assert (words.seat_number(cell), words.seat_name(cell)) == (number, name)


def test_a_code_of_their_own_must_fit_addresses_and_belong_to_nobody() -> None:
    heads = ("街道", "社区", "网格", "辖区编号")
    result = of([heads, ("河湾街道", "", "", "hwj"), ("", "柳荫社区", "", "440304001")])
    assert {place.name: place.code for place in result.places} == {
        "青禾区": "QH",
        "河湾街道": "HWJ",
        "柳荫社区": "HWJ-LY",
    }
    assert [remark.line for remark in result.left_out if "没有采用" in remark.why] == [3]
    twice = of([heads, ("河湾街道", "", "", "HW"), ("福田坊街道", "", "", "HW")])
    assert ("辖区", 3) in [fault[:2] for fault in faults(twice)]


def test_who_has_a_number_on_one_sheet_and_only_the_telephone_on_another_is_one_person() -> None:
    people, members = staff(), council(seats=2)
    _, name, number, phone, *_ = people[-1]
    members[1][1:4] = name, "", phone
    members[2][2:4] = "", phone  # another name at that telephone is somebody else
    result = of(people=people, members=members)
    assert [member.who.national_id for member in result.members] == [number, ""]
    assert len(result.humans()) == len(people[1:]) + 1


@pytest.mark.parametrize(
    ("title", "role"),
    [
        ("系统管理员", "admin"),
        ("社区管理员", "admin"),
        ("区民政局管理员", "admin"),
        ("总管理员", "admin"),
        ("后台管理员", "admin"),
        ("信息中心管理员", "admin"),
        ("青禾县管理员", "admin"),
        ("网格管理员兼系统管理员", "admin"),
        ("片区管理员", None),
        ("网格管理员", "worker"),
        ("社区网格管理员", "worker"),
        ("档案管理员", None),
        ("居委会图书管理员", None),
    ],
)
def test_not_everybody_who_looks_after_something_administers_accounts(title: str, role: str | None) -> None:
    assert words.role(title, "community") == role


def test_a_place_that_is_there_is_known_by_its_short_name_and_by_its_offices() -> None:
    known = {place.key: place.code for place in of().places}
    rows = [
        ("街道", "社区", "网格"),
        ("福田坊街道办事处", "莲花", "第2网格"),
        ("", "", "第3网格"),
        ("河湾", "柳荫村", ""),
        ("", "香梅", ""),
        ("福田坊", "莲花北", ""),
        ("", "莲花二社区", ""),
    ]
    again = plan(workbook({"辖区": rows}), known)
    assert not again.faults
    assert [place.key[1:] for place in again.places] == [
        ("福田坊街道", "莲花社区", "第3网格"),
        ("河湾街道", "柳荫村"),
        ("河湾街道", "香梅"),
        ("福田坊街道", "莲花北"),
        ("福田坊街道", "莲花二社区"),
    ]


def test_a_community_has_the_address_and_telephone_that_its_grids_rows_agree_on() -> None:
    rows = [
        ("街道", "社区", "网格", "地址", "电话", "网格员"),
        ("福田坊街道", "莲花社区", "第1网格", "莲花路6号", "13800000001", ""),
        ("", "", "第2网格", "", "", ""),
        ("", "香梅社区", "第1网格", "香梅路1号", "13800000002", ""),
        ("", "", "第2网格", "香梅路1号", "13800000003", ""),
        ("河湾街道", "柳荫社区", "第1网格", "", "13800000004", "王秀兰"),
    ]
    assert [(place.address, place.phone) for place in of(rows).of_level("community")] == [
        ("莲花路6号", "13800000001"),
        ("香梅路1号", ""),
        ("", ""),
    ]


@pytest.mark.parametrize(("last", "count"), [("2026.3.1", 0), ("2026.3.2", 1), ("9999.12.31", 1)])
def test_an_administrator_whose_term_has_ended_founds_nothing(last: str, count: int) -> None:
    rows = staff()
    rows[1][6] = f"2023.1.1-{last}"
    assert len(of(people=rows).administrators(TODAY)) == count


@pytest.mark.parametrize("founded_as", [("福田坊", "莲花"), ("福田坊街道办事处", "莲花社区居委会")])
def test_a_place_that_is_there_is_known_by_its_usual_name(founded_as: tuple[str, str]) -> None:
    street, community = ("青禾区", founded_as[0]), ("青禾区", *founded_as)
    known = {("青禾区",): "QH", street: "FTF", community: "FTF-LH"}
    rows = [("街道", "社区", "网格"), ("福田坊街道", "莲花社区", "第3网格")]
    workers = [("姓名", "手机", "职务", "所在单位", "任期")] + [
        ("王秀兰", f"1380013800{n}", "社工", name, "长期")
        for n, name in enumerate(("莲花社区", founded_as[1]))
    ]
    again = plan(workbook({"辖区": rows, "工作人员": workers}), known)
    assert not again.faults
    assert [place.key for place in again.places] == [(*community, "第3网格")]
    assert [office.place for office in again.offices] == [community] * 2


@pytest.mark.parametrize("typed", ["福田坊", "福田坊办事处", "福田坊街道办事处"])
def test_a_sub_district_founded_under_its_offices_short_name_is_not_made_again(typed: str) -> None:
    street = ("青禾区", "福田坊街道办")
    rows = [("街道", "社区"), (typed, "莲花社区")]
    again = plan(workbook({"辖区": rows}), {street[:1]: "QH", street: "FTF"})
    assert [place.key for place in again.places] == [(*street, "莲花社区")]


def _places(rows: Sequence[Any], *existing: str) -> list[tuple[str, ...]]:
    """What a list of places adds to a sub-district that has these communities."""
    street = ("青禾区", "莲花街道")
    known = {street[:1]: "QH", street: "LH"} | {(*street, name): f"LH-{n}" for n, name in enumerate(existing)}
    result = plan(workbook({"辖区": [("街道", "社区", "网格"), *rows]}), known)
    assert not result.faults
    return [place.key[1:] for place in result.places]


@pytest.mark.parametrize(
    ("there", "other"),
    [("莲花", "莲花村"), ("莲花社区", "莲花村"), ("莲花居委会", "莲花村"), ("莲花村", "莲花居委会")],
)
def test_a_village_is_not_the_community_of_the_same_name(there: str, other: str) -> None:
    rows = [("莲花街道", there, "第1网格"), ("莲花街道", other, "第2网格")]
    assert _places(rows, there) == [
        ("莲花街道", there, "第1网格"),
        ("莲花街道", other),
        ("莲花街道", other, "第2网格"),
    ]


@pytest.mark.parametrize(
    ("first", "then"), [("香梅", "香梅社区"), ("香梅社区", "香梅"), ("香梅居委会", "香梅社区")]
)
def test_a_new_place_written_in_two_ways_is_made_once(first: str, then: str) -> None:
    assert _places([("河湾", first, "第1网格"), ("河湾街道", then, "第2网格")]) == [
        ("河湾",),
        ("河湾", first),
        ("河湾", first, "第1网格"),
        ("河湾", first, "第2网格"),
    ]


def test_a_sub_district_is_not_made_again_for_a_community_of_its_short_name() -> None:
    assert _places([("莲花", "莲花社区", "第1网格")], "莲花") == [("莲花街道", "莲花", "第1网格")]


@pytest.mark.parametrize("told", [{}, {"姓 名": "", "职务": ""}])
def test_a_list_of_people_gives_no_community_its_public_address_or_telephone(told: dict[str, str]) -> None:
    rows = [
        ("街道", "社区", "姓 名", "职务", "联系电话", "地址"),
        ("河湾街道", "柳荫社区", "王秀兰", "书记", "13800000004", "柳荫苑3栋201"),
    ]
    result = reading.read(
        sheets.rows(read_workbook(workbook({"通讯录": rows})), told), {("青禾区",): "QH"}, TODAY
    )
    assert [(place.address, place.phone) for place in result.of_level("community")] == [("", "")]
    assert any("像是人员名单" in remark.why for remark in result.left_out) == bool(told)  # else read as staff


@pytest.mark.parametrize(
    ("named", "said"), [("临江区", ["临江区"]), ("青禾", []), ("海州市青禾区", []), ("QH", [])]
)
def test_rows_of_another_district_are_pointed_out(named: str, said: list[str]) -> None:
    rows = [("区", "街道", "社区"), (named, "望江街道", "柳荫社区"), (named, "望江街道", "芦苇社区")]
    result = plan(workbook({"辖区": rows}), {("青禾区",): "QH"})
    assert not result.faults
    assert [remark.facts["other"] for remark in result.taken_as if "“区”一列" in remark.why] == said


@pytest.mark.parametrize(("until", "said"), [(2028.10, ["2028.1"]), (2028.11, []), ("2028.1.31", [])])
def test_a_month_that_may_have_lost_its_nought_is_pointed_out(until: object, said: list[str]) -> None:
    rows = [
        ("姓名", "手机", "职务", "所在单位", "任期开始", "任期结束"),
        ("王秀兰", "13800138000", "管理员", "青禾区", "2026.1.1", until),
    ]
    result = of(people=rows)
    assert not result.faults
    assert [remark.facts["day"] for remark in result.taken_as if "算作1月" in remark.why] == said


@pytest.mark.parametrize(("last", "said"), [("2026.3.1", [1]), ("2026.3.2", [])])
def test_a_term_that_has_ended_is_pointed_out(last: str, said: list[int]) -> None:
    rows = staff()
    rows[4][6] = f"2023.1.1-{last}"
    assert [remark.facts["count"] for remark in of(people=rows).taken_as if "已经结束" in remark.why] == said


def test_a_grid_numbered_on_a_chinese_keyboard_has_a_plain_code() -> None:
    (grid,) = of([*PLACES[:2], ("福田坊街道", "莲花社区", "第０１网格")]).of_level("grid")
    assert (grid.code, grid.name_en) == ("FTF-LH-G1", "Grid 01")


@pytest.mark.parametrize(("name", "number"), [("第一网格", 1), ("网格十", 10), ("二十三号网格", 23)])
def test_a_grid_counted_in_chinese_has_its_number(name: str, number: int) -> None:
    (grid,) = of([*PLACES[:2], ("福田坊街道", "莲花社区", name)]).of_level("grid")
    assert (grid.name, grid.code, grid.name_en) == (name, f"FTF-LH-G{number}", f"Grid {number}")


def twins(*codes: str) -> list[tuple[str, ...]]:
    return [
        ("街道", "社区", "网格", "辖区编号"),
        ("福田坊街道", "莲花社区", "", ""),
        ("福田坊街道", "中心社区", "", codes[0]),
        ("河湾街道", "中心社区", "", codes[1]),
        ("", "", "第1网格", ""),
    ]


def test_two_communities_of_one_name_are_told_apart_by_their_codes() -> None:
    admin = staff()[:3]
    assert ["各填一个辖区编号" in fault.why for fault in of(twins("", ""), admin).faults] == [True, True]
    result = of(twins("FTF-ZX", "HW-ZX"), admin)
    assert not result.faults
    assert [grid.code for grid in result.of_level("grid")] == ["HW-ZX-G1"]


@pytest.mark.parametrize("codes", [("无", "无"), ("440304001", "440304001"), ("2", "3"), ("FTF-ZX", "待定")])
def test_what_cannot_be_a_code_tells_none_apart(codes: tuple[str, str]) -> None:
    first = of(twins(*codes), staff()[:3]).faults[0]
    assert (first.line, "各填一个辖区编号" in first.why, "WJ-LY" in first.why) == (4, True, True)


def test_two_of_one_name_that_are_there_may_stand_in_one_file() -> None:
    known = {place.key: place.code for place in of(twins("FTF-ZX", "HW-ZX")).places}
    assert ("青禾区", "河湾街道", "中心社区") in known
    again = plan(workbook({"辖区": twins("", "")}), known)
    assert (list(again.faults), list(again.places)) == ([], [])
