"""A mask covers its record's words, and neither another record's nor the system's."""

import json

import pytest

from micro_projects.disclosure.masks.quotations import Quotation, Source
from micro_projects.disclosure.masks.rules import HIDDEN

OWN = "FT-LH-2026-001"
OTHER = "FT-LH-2026-002"
TITLE = "三号楼前加装扶手"
MOTION = "同意提案{}《{}》（第1版，价格¥72,500.00）于2026年3月9日交付居民表决。"


def quote(table, text, **more):
    source = Source(
        table, "1", table == "proposal", frozenset({OWN}), frozenset({OTHER}), frozenset({text}), **more
    )
    return Quotation(source, text, HIDDEN)


@pytest.mark.parametrize("title", [TITLE, OWN, "72,500.00", "2026年3月9日", "交付居民表决", "同意"])
def test_title_covers_no_code_amount_outcome_or_date(title):
    quotation = quote("proposal", title)
    assert quotation.mask_text(MOTION.format(OWN, title)) == MOTION.format(OWN, HIDDEN)
    assert json.loads(quotation.mask_json(json.dumps({"code": OWN, "title": title}, ensure_ascii=False))) == {
        "code": OWN,
        "title": HIDDEN,
    }


@pytest.mark.parametrize(("table", "code"), [("proposal", OTHER), ("comment", OWN), ("finding", OWN)])
def test_same_words_leave_another_title_alone(table, code):
    facts = json.dumps({"code": code, "title": TITLE}, ensure_ascii=False)
    assert quote(table, TITLE).mask_json(facts) == facts
    assert quote(table, TITLE).mask_text(MOTION.format(code, TITLE)) == MOTION.format(code, TITLE)


@pytest.mark.parametrize("ending", ["", "。", "...", "；"])
def test_speech_is_found_in_minutes_that_name_no_source(ending):
    assert quote("speech", f"无赖{ending}").mask_json('{"said":"无赖"}') == f'{{"said":"{HIDDEN}"}}'


def test_activity_is_told_from_another_at_the_same_venue():
    facts = {"activities": [{"number": number, "venue": {"part": f"said-{number}"}} for number in (1, 2)]}
    source = quote("activity", TITLE, number=2).source
    assert source.list_foreign_parts(facts, OWN) == {"": False, "said-1": True, "said-2": False}
