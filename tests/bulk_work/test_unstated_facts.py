"""A table states nothing that nobody chose, and says what it did not save."""

from dataclasses import replace

import pytest

from builders.open_discussion import DiscussedBatch
from builders.page_navigation import Person
from builders.proposals import TEXT
from builders.simplified import TEA
from micro_projects.cycles.presets import build_ruleset
from micro_projects.proposals.conditions.queries import promises, unmet
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
URL = "/bulk/FT-LH-2026/"
SUBMIT = "预览并提交"


@pytest.fixture
def batch(inside, clock, founded):
    return DiscussedBatch(inside, clock, founded).begin(build_ruleset("standalone"))


def test_unchanged_screening_claims_nothing_and_names_what_is_missing(batch):
    slide = batch.seconded(replace(TEXT, title="儿童滑梯", kind="goods"))
    tea = batch.seconded(TEA, "resident02")
    page = Person(batch.app, "officer").press(URL + "screening", SUBMIT)
    assert promises(slide.id) == []
    assert [row.conditions for row in promises(tea.id)] == ["按实施细则，小额活动无须管养承诺。"]
    assert "已办理" not in page.text
    assert "儿童滑梯：风险评估、场地产权方书面同意、后续维护承诺" in page.text
    assert f'href="/proposals/{slide.code}/conditions"' in page.html


def test_a_missed_tick_loses_neither_the_risk_assessment_nor_the_other_answers(batch):
    slide = batch.seconded(replace(TEXT, kind="goods"))
    officer = Person(batch.app, "officer")
    typed = {f"{slide.code}-consent": "none", f"{slide.code}-maintainer": "none"}
    page = officer.press(URL + "screening", SUBMIT, 422, **typed)
    assert read_refusal(page) == "bulk_risk_blank"
    officer.press(page, SUBMIT, **{"risk-none_else": "y"})
    assert unmet(slide) == []


def test_the_preview_names_a_proposal_that_goes_on_without_an_assessment(batch):
    slide = batch.seconded(replace(TEXT, kind="goods"))
    officer = Person(batch.app, "officer")
    officer.client.confirms = False
    assert f"“{slide.title}”的风险评估尚未填写" in officer.press(URL + "screening", SUBMIT).text


def test_the_conditions_table_says_done_only_once_the_row_is_complete(batch):
    goods = batch.review(replace(TEA, kind="goods"))
    worker = Person(batch.app, "worker1")
    page = worker.press(URL + "conditions", SUBMIT, **{"risk-none_else": "y"})
    assert "未保存：" + goods.title + "：场地产权方书面同意、后续维护承诺" in page.text
    chosen = {f"{goods.code}-consent": "none", f"{goods.code}-maintainer": "none"}
    assert "已办理1件" in worker.press(URL + "conditions", SUBMIT, **chosen).text
    assert unmet(goods) == []
