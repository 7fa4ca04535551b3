"""One home is one household, however it is written; two homes are two, or the preview says that it doubts."""

from __future__ import annotations

from io import BytesIO

import pytest
from click.testing import CliRunner

from makers import counter
from makers.visits import Visits
from micro_projects.community.people import commands, queries
from micro_projects.community.people.activation import queries as activation
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.community.places import queries as places
from micro_projects.demo.visitor import Page
from micro_projects.extensions import db
from micro_projects.voting.freezing.facts import voters

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NAMES = "甲乙丙丁戊己庚辛壬癸"
DOUBT = "不像一户"


def previewed(visits: Visits, headings: str, *homes: str, first: int = 0) -> Page:
    rows = [f"赵{NAMES[n]},NEW000000{n},{home}\n" for n, home in enumerate(homes, first)]
    file = BytesIO(f"姓名,证件号码,{headings}\n{''.join(rows)}".encode()), "roll.csv"
    return visits.presses("worker1", "/c/FT-LH/roll/import", "/import", file=file)


def brought(visits: Visits, headings: str, *homes: str, first: int = 0) -> str:
    shown = previewed(visits, headings, *homes, first=first)
    visits.presses("worker1", shown, "/confirm")
    return shown.text


def taken(visits: Visits, rows: str) -> None:
    file = BytesIO(rows.encode()), "roll.csv"
    visits.presses(
        "worker1", visits.presses("worker1", "/c/FT-LH/roll/import", "/import", file=file), "/confirm"
    )


def household(number: str) -> str:
    counter.fresh()
    return queries.entry_of(queries.person_with("national_id", number)).household


def stored(count: int) -> list[str]:
    return [household(f"NEW000000{n}") for n in range(count)]


def ballots(place_id: int) -> int:
    """Where households vote, beside the demo's."""
    counter.fresh()
    return len(db.session.execute(voters("household", place_id)).all()) - 150


@pytest.mark.each_database
def test_a_door_is_known_with_its_building(visits, founded):
    homes = ("3,1,101", "3,1,101", "3,2,101", "5号楼,,101", ",,101", "6,1,6-1-101")
    shown = brought(visits, "楼栋,单元,房号", *homes)
    assert ballots(founded.community) == 4
    assert stored(6) == ["3栋1单元101", "3栋1单元101", "3栋2单元101", "5号楼101", "5号楼101", "6-1-101"]
    assert DOUBT not in shown
    assert "3栋2单元101" in shown.partition("读成这样")[2]
    assert "搬了家和有更正的" not in brought(visits, "楼栋,单元,房号", *homes)


def test_who_stands_under_a_bare_door_keeps_it_until_the_file_says_more(visits):
    brought(visits, "房号", "101", "101")
    shown = brought(visits, "楼栋,房号", "3,101", "5,101", "3,101", "7,101")
    assert stored(4) == ["101", "101", "101", "7栋101"]
    assert DOUBT in shown
    brought(visits, "楼栋,房号", "3,3栋101", "5,5栋101", "3,3栋101", "7,101")
    assert stored(4) == ["3栋101", "5栋101", "3栋101", "7栋101"]


def test_a_door_that_the_roll_has_without_its_building_is_named(visits):
    brought(visits, "房号", "101")
    assert "“3栋101”和“101”" in previewed(visits, "楼栋,房号", "3,101", first=1).text


@pytest.mark.parametrize(
    ("headings", "homes"),
    [
        ("户号,网格", ["101,第1网格", "101,第2网格"]),
        ("户号,楼栋", ["101,3", "101,5"]),
        ("户号,住址", ["101,莲花一村3栋", "101,莲花二村3栋"]),
        ("户号", ["101"] * 9),
    ],
)
def test_a_household_that_looks_like_several_is_named_and_taken_as_written(visits, headings, homes):
    assert DOUBT in brought(visits, headings, *homes)
    assert set(stored(len(homes))) == {"101"}


def test_a_files_household_is_compared_with_those_on_the_roll(visits):
    brought(visits, "户号,网格", "101,第1网格")
    assert DOUBT in previewed(visits, "户号,网格", "101,第2网格", first=1).text
    assert DOUBT not in previewed(visits, "户号,网格", "101,第2网格").text


def test_a_bare_door_in_two_grids_is_two_homes_and_stays_so(visits, founded):
    homes = ("101,第1网格", "101,第2网格", "101,", "102,第1网格")
    assert "请核对这些户号" not in brought(visits, "房号,网格", *homes)
    assert stored(4) == ["第1网格101", "第2网格101", "第2网格101", "102"]
    assert ballots(founded.community) == 3
    assert "搬了家和有更正的" not in previewed(visits, "房号,网格", *homes).text
    assert "搬了家和有更正的" not in previewed(visits, "房号,网格", homes[0]).text
    counter.add(visits, household="101", grid=str(places.grids(founded.community)[1].id))
    assert household(counter.NUMBER) == "第2网格101"


def test_the_grid_that_had_the_door_first_keeps_it_bare(visits):
    brought(visits, "房号,网格", "101,第1网格")
    assert "请核对这些户号" not in brought(visits, "房号,网格", "101,第2网格", "101,第1网格", first=1)
    assert stored(3) == ["101", "第2网格101", "101"]


def test_a_home_that_comes_to_another_grid_is_not_parted(visits):
    brought(visits, "房号,网格", "101,第1网格")
    brought(visits, "房号,网格", "101,第2网格", "101,第2网格")
    assert stored(2) == ["101", "101"]


def test_the_command_line_says_the_same(visits, inside, tmp_path):
    file = tmp_path / "roll.csv"
    file.write_text("姓名,证件号码,户号,网格\n赵甲,NEW0000001,101,第1网格\n赵乙,NEW0000002,101,第2网格\n")
    with inside.test_request_context():
        result = CliRunner().invoke(commands.import_roll, [str(file), "--community", "FT-LH"])
    assert (result.exit_code, DOUBT in result.output) == (0, True)


def test_one_home_written_in_two_ways_has_one_ballot(visits, founded):
    homes = ("3栋0502,第1网格", "3号楼502室,第1网格", "3-502,第2网格", "3单元502,", "35-02,")
    assert "“3号楼502室”算作“3栋0502”" in brought(visits, "户号,网格", *homes)
    assert stored(5) == ["3栋0502", "3栋0502", "3-502", "3单元502", "35-02"]
    assert ballots(founded.community) == 4


@pytest.mark.each_database
def test_so_it_has_at_the_counter(visits):
    brought(visits, "户号", "3栋0502", "4栋0101")
    person = counter.add(visits, household="3-502")
    assert household(counter.NUMBER) == "3栋0502"
    at = f"/c/FT-LH/roll/{queries.entry_of(person).code}/mend"
    for typed, kept in (("4#101", "4栋0101"), ("9-909", "9-909"), ("9栋909", "9栋909")):
        visits.sends("worker1", at, grid="", why="", household=typed)
        assert household(counter.NUMBER) == kept


@pytest.mark.parametrize(
    ("typed", "said", "kept"), [("3栋502", "“3栋0502”是一户", "3栋0502"), ("8栋502", "新的一户", "8栋502")]
)
def test_and_for_who_registers_alone(visits, typed, said, kept):
    brought(visits, "户号", "3栋0502")
    visits.sends("", "/register", name=counter.NAME, national_id=counter.NUMBER, phone=counter.PHONE)
    visits.sends("", "/register/address", place="FT-LH", household=typed)
    links = visits.opens("worker1", "/c/FT-LH/requests").links
    page = visits.opens("worker1", next(link for link in links if "/requests/" in link))
    visits.presses("worker1", page, "/confirm")
    assert household(counter.NUMBER) == kept
    assert said in page.text


def test_those_without_a_household_share_none(visits, founded):
    homes = ("无", "无", "集体户", "集体户", "-")
    brought(visits, "户号", *homes)
    counter.add(visits, household="无")
    assert ballots(founded.community) == 6
    assert "搬了家和有更正的" not in previewed(visits, "户号", *homes).text


@pytest.mark.parametrize(("headings", "cells"), [("户号,住址", "101,#N/A"), ("户号,地址,地址", "101,甲,乙")])
def test_an_address_that_cannot_be_read_holds_no_file_up(visits, headings, cells):
    assert "没有读这些列" in brought(visits, headings, cells)


def test_who_moves_to_no_household_shares_the_earlier_one_no_more(visits, founded):
    brought(visits, "户号", "3-101", "3-101")
    assert "搬了家和有更正的" in brought(visits, "户号", "3-101", "集体户")
    assert ballots(founded.community) == 2


def test_an_address_keeps_two_homes_apart_whichever_comes_first(visits):
    brought(visits, "户号", "3栋502")
    rows = "赵乙,NEW0000001,3-502,莲花二村\n赵甲,NEW0000000,3栋502,莲花一村"
    taken(visits, f"姓名,证件号码,户号,住址\n{rows}")
    assert stored(2) == ["3栋502", "3-502"]


def test_nobody_is_put_under_a_bare_door_for_a_namesake_who_stands_there(visits):
    number, other = counter.NUMBER, "999999196903077224"
    taken(visits, f"姓名,证件号码,房号\n赵甲,{number},101")
    taken(visits, f"姓名,证件号码,楼栋,房号\n赵甲,{number},3,101\n赵甲,{other},7,101")
    assert [household(number), household(other)] == ["101", "7栋101"]


def test_nor_a_family_that_is_written_in_full_for_one_who_joins_it(visits):
    brought(visits, "房号", "101", "101", "5栋101")
    brought(visits, "楼栋,房号", "3,101", "5,101", "5,101")
    assert stored(3) == ["101", "5栋101", "5栋101"]


@pytest.mark.each_database
def test_the_counter_says_that_a_household_lives_in_another_grid(visits, founded):
    brought(visits, "户号,网格", "3栋0502,第1网格", "4栋0502,第2网格")
    second, warning = str(places.grids(founded.community)[1].id), "还有人登记在第1网格"
    typed = {"national_id": counter.NUMBER, "name": counter.NAME, "household": "3栋0502", "grid": second}
    assert warning in visits.presses("worker1", "/c/FT-LH/roll/new", "/new", **typed).text
    counter.fresh()
    at = f"/c/FT-LH/roll/{queries.entry_of(queries.person_with('national_id', counter.NUMBER)).code}"
    assert "还有人登记在" not in visits.presses("worker1", at, "/mend", household="4栋0502").text
    assert warning in visits.presses("worker1", at, "/mend", household="3栋0502").text


def test_and_so_it_does_before_a_move_is_confirmed(visits):
    brought(visits, "户号,网格", "93栋0502,第2网格")
    visits.sends("resident01", "/account/household", household="93-502")
    links = visits.opens("worker1", "/c/FT-LH/requests").links
    assert "还有人登记在第2网格" in visits.sees(
        "worker1", next(link for link in links if "/requests/" in link)
    )


@pytest.mark.parametrize("written", ["第二网格", "网格2", "第 02 网格"])
def test_a_grid_is_known_however_it_is_counted(visits, founded, written):
    brought(visits, "户号,网格", f"101,{written}")
    counter.fresh()
    entry = queries.entry_of(queries.person_with("national_id", "NEW0000000"))
    assert entry.grid_id == places.grids(founded.community)[1].id


def test_activation_slips_go_from_door_to_door(visits, founded, clock):
    doors = ["1-101", "1-902", "1-1001", "2-101", "10-101"]
    brought(visits, "户号", *sorted(doors))
    counter.fresh()
    waiting = activation.residents(founded.community, clock.now(), None)
    assert [resident.person_id for resident in waiting[:2]] == [
        queries.person_with("national_id", f"NEW000000{sorted(doors).index(door)}") for door in doors[:2]
    ]
    assert activation.residents(founded.community, clock.now(), 1) == waiting[:1]
    assert sorted(set(doors), key=door_order) == doors
