"""Rules of proposals alone, without a database."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from builders.proposals import TEXT
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal import rules
from micro_projects.proposals.proposal.machine import MACHINE, STATES
from micro_projects.proposals.proposal.status_labels import ANSWERS_NOW, GROUPS, STEPS
from micro_projects.proposals.proposal.text_fields import Text


def test_proposal_text_is_incomplete_without_any_required_field() -> None:
    assert rules.complete(TEXT, KINDS)
    for gap in (
        {"title": ""},
        {"problem": ""},
        {"wish": ""},
        {"location": ""},
        {"kind": "party"},
        {"estimate": ZERO},
    ):
        assert not rules.complete(replace(TEXT, **gap), KINDS), gap  # type: ignore[arg-type]


def test_text_hash_changes_with_every_field() -> None:
    changed = [
        replace(TEXT, title="另一个"),
        replace(TEXT, problem="另一个"),
        replace(TEXT, wish="另一个"),
        replace(TEXT, location="另一处"),
        replace(TEXT, beneficiaries="别人"),
        replace(TEXT, kind="works"),
        replace(TEXT, estimate=TEXT.estimate + Money(1)),
    ]
    assert len({one.hash() for one in [TEXT, *changed]}) == 8


def test_survey_is_required_only_for_service_proposed_by_organisation() -> None:
    assert rules.survey_missing("协会", "service", 49)
    assert rules.survey_missing("协会", "service", None)
    assert not rules.survey_missing("协会", "service", 50)
    assert not rules.survey_missing("", "service", None)
    assert not rules.survey_missing("协会", "works", None)


def test_proposal_code_format_and_last_moment_of_window() -> None:
    assert rules.code("FT-LH", 2026, 7) == "FT-LH-2026-007"
    assert rules.code("FT-LH", 2026, 1234) == "FT-LH-2026-1234"
    midnight = datetime(2026, 3, 22, 16, tzinfo=UTC)
    assert rules.window_last(midnight) < midnight


def test_same_text_requires_all_hashes_present_and_equal() -> None:
    assert rules.same_text([b"a", b"a", b"a"])
    assert not rules.same_text([b"a", b"b"])
    assert not rules.same_text([b"a", None])
    assert not rules.same_text([])


@pytest.mark.parametrize(
    ("states", "waits"),
    [
        ([], False),
        (["submitted"], True),
        (["screened_out", "not_seconded"], False),
        (["deliberating"], True),
        (["deferred", "approved"], False),
        (["deferred", "on_ballot"], True),
        (["selected"], True),
        (["refused", "not_funded"], True),
        (["withdrawn", "lapsed"], False),
    ],
)
def test_cycle_is_unfinished_while_any_proposal_is_not_final(states: list[str], waits: bool) -> None:
    said = {"disclosed": True, "appeals_closed": True, "appeal_open": False}
    assert rules.unfinished(states, **said) is waits


def test_cycle_is_unfinished_until_notice_is_posted_and_appeals_close() -> None:
    assert rules.unfinished([], disclosed=False, appeals_closed=True, appeal_open=False)
    assert rules.unfinished([], disclosed=True, appeals_closed=False, appeal_open=False)
    assert rules.unfinished([], disclosed=True, appeals_closed=True, appeal_open=True)


def test_every_proposal_state_and_transition_has_label() -> None:
    assert set(ANSWERS_NOW) == set(STATES) == MACHINE.states
    grouped = [state for _, states in GROUPS.values() for state in states]
    assert sorted(grouped) == sorted(MACHINE.states - {"draft", "pooled"})  # the pool has its own list
    assert {f"proposal.{s.act}" for s in MACHINE.steps} <= set(STEPS)


def test_text_hash_stays_stable_when_new_fields_are_added() -> None:
    """What is hashed holds exactly what its author filled in: a later field is no part of an older text."""
    words = Text("标题", "问题", "希望", "地点", "大家", "works", Money.yuan(5))
    assert sorted(words.facts()) == sorted(
        ["title", "problem", "wish", "location", "beneficiaries", "kind", "estimate"]
    )
    assert words.hash().hex() == "738a4046787242da5839341bb51bfb04f8ff1dca1571d7eb11fd79db9117e989"
    assert Text.of(words) == words
