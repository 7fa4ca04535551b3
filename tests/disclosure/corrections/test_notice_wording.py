"""A notice's text cannot be corrected into contradicting its record."""

from micro_projects.disclosure.notices.correction_rules import adds_outcome, iter_party_names


def test_a_reason_may_change_but_not_its_outcome():
    assert not adds_outcome("材料齐全，通过。", "已补交材料，通过。")
    assert adds_outcome("材料齐全，通过。", "材料齐全，不予通过。")


def test_the_winner_is_found_in_a_nested_sentence():
    assert list(iter_party_names({"award": {"facts": {"firm": "青禾公司", "code": "X"}}})) == ["青禾公司"]
