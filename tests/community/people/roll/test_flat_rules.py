"""One rule compares flats as people write them."""

import pytest

from micro_projects.community.people.roll.flat_rules import (
    FlatIndex,
    FlatMatch,
    FlatParts,
    compare_flats,
    folded,
    join_flat,
    name_buildings,
    pair_alike_flats,
    split_flat,
)

CASES = {
    FlatMatch.SAME: [
        ("6栋302", "六号楼302室"),
        ("6栋302", "6-302"),
        ("6栋302", "６－３０２"),
        ("6栋302", "6 302"),
        ("6栋302", "六棟三零二"),
        ("6栋302", "6幢3楼302"),
        ("6-1-302", "六栋一单元0302房"),
        ("12#1501", "十二栋1501"),
        ("20-101", "二十号楼101"),
        ("a座302", "A-302"),
        ("101", "１０１室"),
        ("三里屯1栋101", "三里屯一栋101"),
        ("6栋302", "302室6栋"),
        ("3栋201", "201 3栋"),
        ("3栋1单元201", "1单元3栋201"),
        ("3栋1单元201", "201 1单元 3栋"),
        ("3栋1单元201", "3栋201 1单元"),
        ("6栋2单元302", "6栋302（2单元）"),
        ("二期6栋302", "Ⅱ期6栋302"),
        ("东区6栋302", "東區6棟302"),
        ("6栋负一层01", "6栋地下一层01"),
        ("6栋302租户", "6栋302业主"),
        ("6栋302", "6栋302号"),
        ("6栋302", "6.302"),
        ("6栋302", "6栋-302"),
        ("6栋1单元101", "6栋-1单元-101"),
        ("6栋2单元302", "6栋2门302"),
        ("A座1203", "A1203"),
        ("3巷5号201", "三巷5号201"),
        ("128弄6号302室", "128-6-302"),
    ],
    FlatMatch.POSSIBLY_SAME: [
        ("6栋302", "6-1-302"),
        ("五栋101", "101"),
        ("五栋101", "5-1-101"),
        ("6栋302", "6302"),
        ("6栋302", "6-3-02"),
        ("6栋101", "6栋-101"),
        ("6栋302", "6栋3楼2号"),
        ("6栋302", "阳光花园6栋302"),
        ("阳光小区6栋302", "阳光花园6-302"),
        ("6栋302", "6栋"),
        ("0101", "101"),
        ("4栋102", "4栋1O2"),
        ("4栋101", "4-l0I"),
        ("6栋302", ""),
        ("无", "无"),
    ],
    FlatMatch.DIFFERENT: [
        ("6栋302", "6栋303"),
        ("6栋302", "16栋302"),
        ("6-1-302", "6-2-302"),
        ("1栋302", "6栋1单元302"),
        ("A座302", "B座302"),
        ("东区6栋302", "西区6栋302"),
        ("101", "1101"),
        ("1-1101", "11-101"),
        ("3号楼2层东户", "3号楼2层西户"),
        ("村东头", "村西头"),
    ],
}


@pytest.mark.parametrize(("first", "second", "match"), [(*pair, m) for m in CASES for pair in CASES[m]])
def test_flats_compare_alike_in_either_order(first, second, match):
    assert (compare_flats(first, second), compare_flats(second, first)) == (match, match)


def test_index_finds_what_comparing_every_flat_finds():
    flats = [flat for pairs in CASES.values() for pair in pairs for flat in pair]
    numbered = [flat for flat in flats if flat not in ("", "无", "村东头", "村西头")]
    index = FlatIndex(flats)

    for flat in numbered:
        alike = {other for other in numbered if compare_flats(flat, other) is not FlatMatch.DIFFERENT}
        assert set(index.find_alike(flat)) == alike, flat
    assert (index.find_alike("村东"), index.find_alike("")) == (["村东头"], [])


def test_index_lists_the_same_flat_before_possible_ones():
    assert FlatIndex(["6-1-302", "6栋303", "6栋302"]).find_alike("6-302") == ["6栋302", "6-1-302"]


@pytest.mark.parametrize(
    ("flat", "building", "door"),
    [
        ("6栋2单元302室", "6栋2单元", "302室"),
        ("6-2-302", "6-2", "302"),
        ("6-3-02", "6", "3-02"),
        ("6栋3楼302", "6栋", "3楼302"),
        ("6楼302", "6楼", "302"),
        ("3号楼2单元5层东户", "3号楼2单元", "5层东户"),
        ("中山路128弄6号302室", "中山路128弄6号", "302室"),
        ("A1203", "A", "1203"),
        ("A座12B", "A座", "12B"),
        ("302", "", "302"),
        ("村东头", "", "村东头"),
    ],
)
def test_flat_splits_before_its_door_and_joins_again(flat, building, door):
    assert split_flat(flat) == FlatParts(building, door)
    assert compare_flats(join_flat(building, door), flat) is not FlatMatch.DIFFERENT


def test_lettered_floor_belongs_to_the_door():
    assert split_flat("2幢12A01室") == FlatParts("2幢", "12A01室")


def test_one_odd_spelling_does_not_rename_a_staircase():
    assert set(name_buildings(["1-1-301", "1栋1单元101", "1栋1单元102"]).values()) == {"1栋1单元"}


def test_door_that_names_its_building_is_not_prefixed_again():
    assert [join_flat("6栋", door) for door in ("6-302", "602", "6-2")] == ["6-302", "6栋602", "6栋6-2"]


def test_staircase_with_the_number_of_its_building_does_not_replace_it():
    assert [join_flat("3栋", "3单元101"), join_flat("3栋2单元", "3-2-101")] == ["3栋3单元101", "3-2-101"]


def test_stray_spelling_is_paired_but_regular_buildings_are_not():
    regular = [f"{building}{door}" for building in ("1-1-", "11-", "6栋") for door in range(301, 306)]

    assert pair_alike_flats(["6302", *regular, ""]) == [("6栋302", "6302")]


def test_a_vague_flat_is_compared_with_few_and_its_own_spelling_comes_first():
    index = FlatIndex([*(f"{building}栋1单元101" for building in range(2, 300)), "一单元"])
    assert index.find_alike("1单元", 3) == ["一单元", "2栋1单元101", "3栋1单元101"]


def test_overlong_text_is_left_out_of_comparisons():
    long = "1" * 200 + "栋302"
    assert folded(long) == long
    assert compare_flats(long, "302") is FlatMatch.DIFFERENT
    assert FlatIndex([long, "6栋302"]).find_alike("302") == ["6栋302"]
