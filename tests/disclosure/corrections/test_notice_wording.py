"""A notice's text cannot be corrected into contradicting its record."""

import pytest

from micro_projects.disclosure.notices.correction_rules import (
    adds_outcome,
    iter_party_names,
    may_replace_summary,
)

PUBLISHED = "项目FT-LH-2026-001“加装扶手”由青禾公司承接，金额¥16,000.00；报价没有密封。"


def is_allowed(new, current=PUBLISHED):
    return may_replace_summary(published=PUBLISHED, current=current, new=new, names=["青禾公司"])


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("青禾", "清河"),
        ("报价没有密封", "三家密封报价，当众开启"),
        ("。", "。实际由白云公司承接。"),
        ("16,", "15,"),
        ("扶手", "扶守"),
    ],
)
def test_winner_method_amount_and_title_stay(old, new):
    assert not is_allowed(PUBLISHED.replace(old, new))


def test_a_typo_can_be_mended_after_the_title_has_changed():
    current = PUBLISHED.replace("加装扶手", "楼道安全改造")
    assert is_allowed(current.replace("；", "，"), current)


def test_typos_do_not_add_up_to_a_new_word():
    assert not is_allowed(PUBLISHED.replace("承接", "转包承接"), PUBLISHED.replace("承接", "转承接"))


def test_a_contradicting_summary_can_only_be_restored():
    current = PUBLISHED.replace("青禾", "白云")
    assert is_allowed(PUBLISHED, current)
    assert not is_allowed(current.replace("；", "，"), current)


def test_a_reason_may_change_but_not_its_outcome():
    assert not adds_outcome("材料齐全，通过。", "已补交材料，通过。")
    assert adds_outcome("材料齐全，通过。", "材料齐全，不予通过。")


def test_the_winner_is_found_in_a_nested_sentence():
    assert list(iter_party_names({"award": {"facts": {"firm": "青禾公司", "code": "X"}}})) == ["青禾公司"]
