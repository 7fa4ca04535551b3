"""Corrections are shown newest first, with the corrected entry and a word diff."""

from __future__ import annotations

import pytest

from micro_projects.disclosure.log import queries, writer
from micro_projects.disclosure.notices import actions, correction_history, page_queries
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


@pytest.fixture
def said(inside, founded):
    """Disclose a sentence with its facts, correcting an earlier one or none; the entry's index."""

    def disclose(text: str, year: int, supersedes: int | None = None) -> int:
        place = founded.place()
        with begin_write() as now:
            return writer.disclose(
                "cycle.ended",
                build_message(text),
                place_id=place.id,
                path=place.path,
                at=now,
                facts={"cycle": "FT-LH-2026", "year": year},
                supersedes=supersedes,
            ).index

    return disclose


def test_correction_chain_is_complete_from_any_entry(said):
    first = said("年度结束，剩余一万元。", 2025)
    other = said("另一件事。", 2026)
    second = said("年度结束，剩余两万元。", 2026, first)
    third = said("年度结束，剩余三万元。", 2026, second)
    branch = said("年度结束，另有补充。", 2026, first)
    for index in (first, second, third, branch):
        chain = correction_history.chain(queries.entry("QH", index))
        assert [entry.index for entry in chain] == [branch, third, second, first]
    assert [entry.index for entry in correction_history.chain(queries.entry("QH", other))] == [other]


def test_correction_diff_lists_changes(said):
    first = said("年度结束，剩余一万元。", 2025)
    second = said("年度结束，剩余两万元。", 2026, first)
    old, new = (page_queries.parts(queries.entry("QH", index)) for index in (first, second))
    sentence, year = correction_history.changes(old, new)
    assert sentence.parts == [
        ("same", "年度结束，剩余"),
        ("gone", "一万元"),
        ("new", "两万元"),
        ("same", "。"),
    ]
    assert [kind for kind, _ in year.parts] == ["gone", "new"]
    assert correction_history.changes(old, old) == []


def test_corrected_entry_links_to_newest_version_with_diff(said, client):
    first = said("年度结束，剩余一万元。", 2025)
    second = said("年度结束，剩余两万元。", 2026, first)
    page = client.get(f"/disclosures/QH/{first}").text
    assert "以后者为准" in page
    assert f"/disclosures/QH/{second}" in page
    page = client.get(f"/disclosures/QH/{second}").text
    assert "<del>" in page
    assert "<ins>" in page
    assert f"/disclosures/QH/{first}" in page


def test_correction_does_not_reference_entry_index_in_previous_log(story):
    subjects = story.subjects(1)
    first = story.notice(story.post("D1", subjects))
    with begin_write() as now:
        writer.begin_log("QH-2", "projects.example", now)
    with begin_write() as now:
        second = actions.post_notice(
            story.actor("worker1"),
            "D1",
            story.cycle.subject,
            subjects,
            build_message("更正"),
            now,
            facts={},
            supersedes=first,
        )
    assert first.log_id != second.log_id
    assert queries.entry_of(second).supersedes is None
    with begin_write() as now:
        third = actions.post_notice(
            story.actor("worker1"),
            "D1",
            story.cycle.subject,
            subjects,
            build_message("再更正"),
            now,
            facts={},
            supersedes=second,
        )
    assert queries.entry_of(third).supersedes == second.log_index
