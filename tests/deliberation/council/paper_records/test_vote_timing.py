"""When a vote on paper stands, waits or falls."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from micro_projects.deliberation.council.paper_records.timing_rules import (
    MeetingTimes,
    Readiness,
    find_refusal,
)

START = datetime(2027, 2, 15, 11, tzinfo=UTC)
BEFORE = START - timedelta(hours=7)
AFTER = START + timedelta(days=2)
UNTICKED = Readiness(
    notice="FT-LH-2027-D2",
    ends_at=BEFORE,
    effective_at=AFTER,
    is_released=True,
    is_box_unchecked=True,
    objected_until=None,
    complete_at=BEFORE,
    listed_at=AFTER,
)


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({}, None),
        ({"ends_at": START}, None),
        ({"ends_at": START + timedelta(minutes=1)}, "paper_notice_running"),
        ({"objected_until": BEFORE}, None),
        ({"objected_until": AFTER}, "paper_objected"),
        ({"complete_at": AFTER}, "paper_incomplete"),
        ({"effective_at": BEFORE}, "paper_voted_too_early"),
        ({"is_released": False, "listed_at": None}, "paper_awaits_box"),
        ({"is_released": False, "listed_at": None, "is_box_unchecked": False}, "paper_awaits_effect"),
        ({"effective_at": BEFORE, "listed_at": BEFORE}, None),
    ],
)
def test_vote_stands_only_if_nothing_but_the_notice_taking_effect_was_missing(changes, code):
    times = MeetingTimes(announced_at=START, started_at=START, ended_at=START + timedelta(hours=1))
    refusal = find_refusal(replace(UNTICKED, **changes), times, AFTER)
    assert (refusal and refusal.code) == code
