"""The suggested action depends on the cycle's stage and the user's permissions."""

from __future__ import annotations

import pytest

from micro_projects.cycles.stage_rules import (
    AFTER,
    BEFORE,
    D1,
    DELIBERATE,
    EXECUTE,
    PROPOSE,
    RESOLVE,
    CycleProgress,
)
from micro_projects.portal import rules
from micro_projects.portal.rules import Visitor, offers

ALL_PAGES = {
    "plan",
    "convene",
    "open",
    "propose",
    "proposals",
    "notice",
    "ballot",
    "vote",
    "projects",
    "session",
}


def first_offer(who, at, why):
    found = offers(who, CycleProgress(at, why), ALL_PAGES)
    return found[0] if found else None


@pytest.mark.parametrize(
    ("who", "at", "why", "expected"),
    [
        (Visitor(), PROPOSE, "proposing", rules.PROPOSE_NOW),
        (Visitor(), PROPOSE, "screening", rules.SECOND),
        (Visitor(), D1, "shown", rules.OBJECT),
        (Visitor(), DELIBERATE, "deliberating", rules.DISCUSS),
        (Visitor(on_roll=True), RESOLVE, "voting", rules.CAST),
        (Visitor(), RESOLVE, "voting", rules.VOTE),
        (Visitor(signed_in=True), RESOLVE, "voting", rules.NOT_A_VOTER),
        (Visitor(on_roll=True, voted=True), RESOLVE, "voting", rules.VOTED),
        (Visitor(), RESOLVE, "counting", rules.RESULT),
        (Visitor(), EXECUTE, "executing", rules.PROJECTS),
        (Visitor(), AFTER, "ended", rules.PAST),
        (Visitor(), BEFORE, "pack", rules.READ_RULES),
        (Visitor(), BEFORE, "planned", None),
        (Visitor(frozenset({"moderator"})), BEFORE, "planned", rules.CONVENE),
        (Visitor(frozenset({"officer"})), BEFORE, "moved", rules.OPEN),
        (Visitor(frozenset({"worker"})), AFTER, "ended", rules.PLAN),
        (Visitor(frozenset({"council_member"})), DELIBERATE, "deliberating", rules.SESSION),
    ],
)
def test_first_suggested_action_depends_on_visitor_and_cycle_stage(who, at, why, expected):
    assert first_offer(who, at, why) == expected


def test_action_without_page_is_not_suggested():
    assert offers(Visitor(), CycleProgress(PROPOSE, "proposing"), {"proposals"}) == [rules.SECOND]
    assert offers(Visitor(), CycleProgress(PROPOSE, "proposing"), set()) == []


def test_without_cycle_only_staff_are_offered_planning():
    assert offers(Visitor(), None, ALL_PAGES) == []
    assert offers(Visitor(frozenset({"worker"})), None, ALL_PAGES) == [rules.PLAN]


def test_voter_is_offered_round_page_when_ballot_page_is_missing() -> None:
    assert offers(Visitor(on_roll=True), CycleProgress(RESOLVE, "voting"), ALL_PAGES - {"ballot"}) == [
        rules.VOTE
    ]
