"""Detections and false alarms for twelve frauds among a year of honest projects."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

from builders import frauds
from builders.frauds import FraudScenario
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.founded, pytest.mark.not_posted, pytest.mark.integration]


@pytest.fixture
def town(inside: Flask, clock: ManualClock, founded: Founded) -> FraudScenario:
    """The year, played by the acts people take."""
    builder = FraudScenario(inside, clock, founded)
    builder.oversee()
    return builder.year()


def project_codes(town: FraudScenario, *jobs: frauds.Job) -> set[str]:
    return {town.codes[job.title] for job in jobs}


def test_all_twelve_frauds_and_no_honest_projects_are_flagged(town: FraudScenario) -> None:
    rows: dict[str, list[Any]] = {
        flag.check.code: list(flag.rows) for flag in evaluate_flags([town.place.path], town.now).flags
    }

    def codes(flag: str) -> set[str]:
        return {code for row in rows[flag] for code in row.codes.split("、")}

    detected = {
        "one work in three contracts": codes("split") == project_codes(town, *frauds.SPLIT),
        "a friend always 4 % above": codes("same_ratio") == project_codes(town, *frauds.RATIO),
        "three firms in turn": codes("in_turn") == project_codes(town, *frauds.RING),
        "paid unread": {row.code for row in rows["hasty"]} == project_codes(town, frauds.UNREAD),
        "money out that the ledger does not know": any(row.amount.fen == -3_000_00 for row in rows["bank"]),
        "a payment said to be none": any(row.names for row in rows["bank"]),
        "a notice nobody could read": {row.owner for row in rows["hung"]}
        == project_codes(town, frauds.NOT_POSTED),
        "dearer just below the council's limit": [row.title for row in rows["varied"]]
        == [frauds.CREEPING.title],
        "more than twice the price": [row.title for row in rows["dear"]] == [frauds.DEAR.title],
        "one work over the cap as two": len(rows["near_cap"]) == 2,
        "everybody sent in the last hour": [row.steps for row in rows["last_minute"]] == [24],
        "residents' accounts taken": [row.accounts for row in rows["same_origin"]] == [10],
    }
    assert len(detected) == 12
    assert [fraud for fraud, is_detected in detected.items() if not is_detected] == []

    honest = project_codes(town, *frauds.HONEST)
    flagged_text = " ".join(str(row) for found in rows.values() for row in found)
    assert len(honest) == 12
    assert {code for code in honest if code in flagged_text} == set()
    assert len(rows["bank"]) == 2
    assert [row.total.fen for row in rows["explained"]] == [2_600_00]
