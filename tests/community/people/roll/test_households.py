"""Households are matched across spellings, and the preview flags doubtful cases."""

from __future__ import annotations

from io import BytesIO

import pytest
from click.testing import CliRunner

from builders import counter, cycles
from builders.visitors import Visits
from micro_projects.community.people import commands, queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.visitor import Page
from micro_projects.voting.rounds import enrolment

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NAMES = "甲乙丙丁戊己庚辛壬癸"
DOUBT = "可能不是同一户"


def previewed(visits: Visits, headings: str, *homes: str, first: int = 0) -> Page:
    rows = [f"赵{NAMES[n]},NEW000000{n},{home}\n" for n, home in enumerate(homes, first)]
    file = BytesIO(f"姓名,证件号码,{headings}\n{''.join(rows)}".encode()), "roll.csv"
    return visits.presses("worker1", "/c/FT-LH/roll/import", "/import", file=file)


def import_households(visits: Visits, headings: str, *homes: str, first: int = 0) -> str:
    shown = previewed(visits, headings, *homes, first=first)
    visits.presses("worker1", shown, "/confirm")
    return shown.text


def import_csv(visits: Visits, rows: str) -> None:
    file = BytesIO(rows.encode()), "roll.csv"
    visits.presses(
        "worker1", visits.presses("worker1", "/c/FT-LH/roll/import", "/import", file=file), "/confirm"
    )


def household(number: str) -> str:
    counter.refresh_session()
    return queries.entry_of(queries.person_with("national_id", number)).household


def stored(count: int) -> list[str]:
    return [household(f"NEW000000{n}") for n in range(count)]


def count_voting_households(place_id: int) -> int:
    """Where households vote, beside the demo's."""
    counter.refresh_session()
    return enrolment.read("household", place_id).voters - 150


@pytest.mark.each_database
def test_household_key_includes_building(visits, founded):
    homes = ("3,1,101", "3,1,101", "3,2,101", "5号楼,,101", ",,101", "6,1,6-1-101")
    shown = import_households(visits, "楼栋,单元,房号", *homes)
    assert count_voting_households(founded.community) == 4
    assert stored(6) == ["3栋1单元101", "3栋1单元101", "3栋2单元101", "5号楼101", "5号楼101", "6-1-101"]
    assert DOUBT not in shown
    assert "3栋2单元101" in shown.partition("文件前几行的读取结果")[2]
    assert "住址变更或信息更正的居民" not in import_households(visits, "楼栋,单元,房号", *homes)


def test_door_only_household_is_kept_until_import_adds_detail(visits):
    import_households(visits, "房号", "101", "101")
    shown = import_households(visits, "楼栋,房号", "3,101", "5,101", "3,101", "7,101")
    assert stored(4) == ["101", "101", "101", "7栋101"]
    assert DOUBT in shown
    import_households(visits, "楼栋,房号", "3,3栋101", "5,5栋101", "3,3栋101", "7,101")
    assert stored(4) == ["3栋101", "5栋101", "3栋101", "7栋101"]


def test_preview_flags_existing_door_without_building(visits):
    import_households(visits, "房号", "101")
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
def test_suspected_merged_household_is_flagged_and_imported_as_is(visits, headings, homes):
    assert DOUBT in import_households(visits, headings, *homes)
    assert set(stored(len(homes))) == {"101"}


def test_preview_checks_imported_household_against_existing_roll(visits):
    import_households(visits, "户号,网格", "101,第1网格")
    assert DOUBT in previewed(visits, "户号,网格", "101,第2网格", first=1).text
    assert DOUBT not in previewed(visits, "户号,网格", "101,第2网格").text


def test_same_door_number_in_two_grids_is_two_households(visits, founded):
    homes = ("101,第1网格", "101,第2网格", "101,", "102,第1网格")
    assert "请核对这些户号" not in import_households(visits, "房号,网格", *homes)
    assert stored(4) == ["第1网格101", "第2网格101", "第2网格101", "102"]
    assert count_voting_households(founded.community) == 3
    assert "住址变更或信息更正的居民" not in previewed(visits, "房号,网格", *homes).text
    assert "住址变更或信息更正的居民" not in previewed(visits, "房号,网格", homes[0]).text
    counter.add_resident(visits, household="101", grid=str(place_queries.grids(founded.community)[1].id))
    assert household(counter.NUMBER) == "第2网格101"


def test_first_grid_keeps_unqualified_door_number(visits):
    import_households(visits, "房号,网格", "101,第1网格")
    assert "请核对这些户号" not in import_households(
        visits, "房号,网格", "101,第2网格", "101,第1网格", first=1
    )
    assert stored(3) == ["101", "第2网格101", "101"]


def test_household_moving_grid_is_not_split(visits):
    import_households(visits, "房号,网格", "101,第1网格")
    import_households(visits, "房号,网格", "101,第2网格", "101,第2网格")
    assert stored(2) == ["101", "101"]


def test_import_command_gives_same_household_warnings(visits, inside, tmp_path):
    file = tmp_path / "roll.csv"
    file.write_text("姓名,证件号码,户号,网格\n赵甲,NEW0000001,101,第1网格\n赵乙,NEW0000002,101,第2网格\n")
    with inside.test_request_context():
        result = CliRunner().invoke(commands.import_roll, [str(file), "--community", "FT-LH"])
    assert (result.exit_code, DOUBT in result.output) == (0, True)


def test_one_home_written_in_two_ways_has_one_ballot(visits, founded):
    homes = ("3栋0502,第1网格", "3号楼502室,第1网格", "3-502,第2网格", "3单元502,", "35-02,")
    assert "“3号楼502室”与“3栋0502”按同一户计" in import_households(visits, "户号,网格", *homes)
    assert stored(5) == ["3栋0502", "3栋0502", "3-502", "3单元502", "35-02"]
    assert count_voting_households(founded.community) == 4


@pytest.mark.each_database
def test_assisted_registration_normalizes_household_spelling(visits):
    import_households(visits, "户号", "3栋0502", "4栋0101")
    person = counter.add_resident(visits, household="3-502")
    assert household(counter.NUMBER) == "3栋0502"
    at = f"/c/FT-LH/roll/{queries.entry_of(person).code}/mend"
    for typed, kept in (("4#101", "4栋0101"), ("9-909", "9-909"), ("9栋909", "9栋909")):
        visits.sends("worker1", at, grid="", why="", household=typed)
        assert household(counter.NUMBER) == kept


@pytest.mark.parametrize(
    ("typed", "said", "kept"),
    [("3栋502", "归入名册中的“3栋0502”户", "3栋0502"), ("8栋502", "单列一户", "8栋502")],
)
def test_self_registration_normalizes_household_spelling(visits, typed, said, kept):
    import_households(visits, "户号", "3栋0502")
    visits.sends("", "/register", name=counter.NAME, national_id=counter.NUMBER, phone=counter.PHONE)
    visits.sends("", "/register/address", place="FT-LH", household=typed)
    links = visits.opens("worker1", "/c/FT-LH/requests").links
    page = visits.opens("worker1", next(link for link in links if "/requests/" in link))
    visits.presses("worker1", page, "/confirm")
    assert household(counter.NUMBER) == kept
    assert said in page.text


def test_residents_without_household_are_not_grouped(visits, founded):
    homes = ("无", "无", "集体户", "集体户", "-")
    import_households(visits, "户号", *homes)
    counter.add_resident(visits, household="无")
    assert count_voting_households(founded.community) == 6
    assert "住址变更或信息更正的居民" not in previewed(visits, "户号", *homes).text


@pytest.mark.parametrize(("headings", "cells"), [("户号,住址", "101,#N/A"), ("户号,地址,地址", "101,甲,乙")])
def test_unparsable_address_does_not_block_import(visits, headings, cells):
    import_households(visits, headings, cells)
    assert stored(1) == ["101"]


def test_move_without_household_leaves_previous_household(visits, founded):
    import_households(visits, "户号", "3-101", "3-101")
    assert "住址变更或信息更正的居民" in import_households(visits, "户号", "3-101", "集体户")
    assert count_voting_households(founded.community) == 2


def test_address_separates_households_regardless_of_row_order(visits):
    import_households(visits, "户号", "3栋502")
    rows = "赵乙,NEW0000001,3-502,莲花二村\n赵甲,NEW0000000,3栋502,莲花一村"
    import_csv(visits, f"姓名,证件号码,户号,住址\n{rows}")
    assert stored(2) == ["3栋502", "3-502"]


def test_namesake_does_not_pull_resident_into_door_only_household(visits):
    number, other = counter.NUMBER, "999999196903077224"
    import_csv(visits, f"姓名,证件号码,房号\n赵甲,{number},101")
    import_csv(visits, f"姓名,证件号码,楼栋,房号\n赵甲,{number},3,101\n赵甲,{other},7,101")
    assert [household(number), household(other)] == ["101", "7栋101"]


def test_joining_member_does_not_shorten_full_household_address(visits):
    import_households(visits, "房号", "101", "101", "5栋101")
    import_households(visits, "楼栋,房号", "3,101", "5,101", "5,101")
    assert stored(3) == ["101", "5栋101", "5栋101"]


@pytest.mark.each_database
def test_assisted_registration_warns_of_household_in_another_grid(visits, founded):
    import_households(visits, "户号,网格", "3栋0502,第1网格", "4栋0502,第2网格")
    second, warning = str(place_queries.grids(founded.community)[1].id), "第1网格也有居民登记在该户号下"
    typed = {"national_id": counter.NUMBER, "name": counter.NAME, "household": "3栋0502", "grid": second}
    assert warning in visits.presses("worker1", "/c/FT-LH/roll/new", "/new", **typed).text
    counter.refresh_session()
    at = f"/c/FT-LH/roll/{queries.entry_of(queries.person_with('national_id', counter.NUMBER)).code}"
    assert "也有居民登记在" not in visits.presses("worker1", at, "/mend", household="4栋0502").text
    assert warning in visits.presses("worker1", at, "/mend", household="3栋0502").text


def test_move_confirmation_warns_of_household_in_another_grid(visits):
    import_households(visits, "户号,网格", "93栋0502,第2网格")
    visits.sends("resident01", "/account/household", household="93-502")
    links = visits.opens("worker1", "/c/FT-LH/requests").links
    assert "第2网格也有居民登记在该户号下" in visits.sees(
        "worker1", next(link for link in links if "/requests/" in link)
    )


@pytest.mark.parametrize("written", ["第二网格", "网格2", "第 02 网格"])
def test_grid_is_recognized_in_any_numbering_style(visits, founded, written):
    import_households(visits, "户号,网格", f"101,{written}")
    counter.refresh_session()
    entry = queries.entry_of(queries.person_with("national_id", "NEW0000000"))
    assert entry.grid_id == place_queries.grids(founded.community)[1].id


def test_activation_slips_are_sorted_by_door(visits, founded, clock):
    doors = ["1-101", "1-902", "1-1001", "2-101", "10-101"]
    import_households(visits, "户号", *sorted(doors))
    counter.refresh_session()
    waiting = activation_queries.residents(founded.community, clock.now(), None)
    assert [resident.person_id for resident in waiting[:2]] == [
        queries.person_with("national_id", f"NEW000000{sorted(doors).index(door)}") for door in doors[:2]
    ]
    assert activation_queries.residents(founded.community, clock.now(), 1) == waiting[:1]
    assert sorted(set(doors), key=door_order) == doors


@pytest.mark.each_database
def test_namesakes_are_found_before_and_after_indexing(visits, founded):
    import_csv(visits, "姓名,证件号码,户号\n赵甲,NEW0000001,五栋101\n赵甲,NEW0000002,6-302\n")
    counter.refresh_session()
    found = find_namesakes(founded.community, ["赵 甲", "赵乙"])
    assert [namesake.flat for namesake in found["赵 甲"]] == ["五栋101", "6-302"]
    assert found["赵乙"] == []
    blind_index.put(blind_index.prepare([namesake.entry for namesake in found["赵 甲"]]))
    assert find_namesakes(founded.community, ["赵 甲", "赵乙"]) == found


def test_import_that_merges_flats_takes_no_ballot_until_it_is_confirmed(visits, founded, clock):
    import_households(visits, "户号", "9-101", "9-102", "9-103")
    cycles.opened(founded, clock.now(), Ruleset(resolve_by="residents", unit="household"))
    import_households(visits, "户号", "9-101", "9-101", "9-104")
    assert count_voting_households(founded.community) == 3
    visits.presses("affairs", "/c/FT-LH/roll/removals", "/removals", decision="confirm")
    assert count_voting_households(founded.community) == 2
