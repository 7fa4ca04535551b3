"""One rule compares flats as people write them."""

import pytest

from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats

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
    ],
    FlatMatch.POSSIBLY_SAME: [
        ("6栋302", "6-1-302"),
        ("五栋101", "101"),
        ("五栋101", "5-1-101"),
        ("6栋302", "6302"),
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
        ("村东头", "村西头"),
    ],
}


@pytest.mark.parametrize(("first", "second", "match"), [(*pair, m) for m in CASES for pair in CASES[m]])
def test_flats_compare_alike_in_either_order(first, second, match):
    assert (compare_flats(first, second), compare_flats(second, first)) == (match, match)
