"""Commands and workbooks accept areas by their everyday names."""

from __future__ import annotations

import pytest

from micro_projects.community.places import name_matching
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import Refused

KNOWN = {
    ("青禾区",): "QH",
    ("青禾区", "望江街道"): "WJ",
    ("青禾区", "望江街道", "柳荫社区"): "WJ-LY",
    ("青禾区", "望江街道", "柳荫社区", "第1网格"): "WJ-LY-G1",
    ("青禾区", "望江街道", "渡口社区"): "WJ-DK",
    ("青禾区", "望江街道", "渡口社区", "第1网格"): "WJ-DK-G1",
}


@pytest.mark.parametrize(
    ("typed", "codes"),
    [
        ("wj-ly", ["WJ-LY"]),
        ("柳荫社区", ["WJ-LY"]),
        ("望江街道柳荫社区", ["WJ-LY"]),
        ("柳荫", ["WJ-LY"]),
        ("望江街道办事处", ["WJ"]),
        ("第1网格", ["WJ-LY-G1", "WJ-DK-G1"]),
        ("渡口社区第1网格", ["WJ-DK-G1"]),
        ("桃源社区", []),
    ],
)
def test_area_is_matched_by_informal_name(typed: str, codes: list[str]) -> None:
    assert [KNOWN[key] for key in name_matching.match_areas(typed, KNOWN)] == codes


@pytest.mark.founded
def test_a_community_is_found_by_name_and_by_code(inside: object) -> None:
    assert place_queries.named("莲花社区").code == place_queries.named("ft-lh").code == "FT-LH"
    for typed in ("青禾区", "桃源"):
        with pytest.raises(Refused, match="no_place"):
            place_queries.named(typed)
    assert place_queries.named("青禾区", "").code == "QH"
