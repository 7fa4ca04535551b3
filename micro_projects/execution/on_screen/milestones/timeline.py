"""Geometry of the planned-versus-actual milestone timeline (X5), in percent of its length."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime, timedelta
from typing import NamedTuple

from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.web.formatting import ZONE

SUBMITTED = ("delivered", "inspected")


def count_days_late(due_on: date, completed_at: datetime) -> int:
    """Count local days past the due date. A milestone is complete on the day of the delivery that passes."""
    return max(0, (completed_at.astimezone(ZONE).date() - due_on).days)


class TimelineBar(NamedTuple):
    """A segment of the timeline: its start and width in percent."""

    x: float
    width: float


class TimelineRow(NamedTuple):
    milestone: Milestone
    planned: TimelineBar
    """From the previous milestone to this one's due date as signed."""
    moved: TimelineBar | None
    """The extension from variations and pauses."""
    over: TimelineBar | None
    """The overrun, from the due date until delivery or today."""
    done: float | None
    """The position of the delivery, once it is verified."""
    days_late: int

    @property
    def is_late(self) -> bool:
        return self.days_late > 0 and self.milestone.state == "planned"

    @property
    def was_completed_late(self) -> bool:
        return self.days_late > 0 and self.milestone.state == "verified"

    @property
    def awaits_late_check(self) -> bool:
        """Whether the milestone was submitted after its due date and is not yet verified."""
        return self.days_late > 0 and self.milestone.state in SUBMITTED


class Plan(NamedTuple):
    begins: date
    ends: date
    today: float | None
    rows: list[TimelineRow]


def plan(
    contract: Contract, milestones: Sequence[Milestone], now: datetime, held: Collection[int] = ()
) -> Plan:
    """Lay out a contract's milestones on a timeline chart from its start to its latest relevant date, with
    positions in percent.

    For paused work, pass the time of the pause as `now` so that delays do not grow. The milestones numbered in `held`
    cannot be delivered yet, and so are not late.
    """
    today = now.astimezone(ZONE).date()
    delivered_on = {
        milestone.id: milestone.completed_at.astimezone(ZONE).date()
        for milestone in milestones
        if milestone.completed_at and milestone.state in (*SUBMITTED, "verified")
    }
    running = any(milestone.state in ("planned", "delivered", "inspected") for milestone in milestones)
    days = [
        contract.ends_on,
        *(milestone.due_on for milestone in milestones),
        *delivered_on.values(),
        *([today] if running else []),
    ]
    begins = contract.starts_on
    ends = max(contract.starts_on + timedelta(days=1), *days)
    length = (ends - begins).days

    def get_position(day: date) -> float:
        """Return a date's position on the timeline, clamped to 0-100 percent."""
        return round(100 * min(max((day - begins).days, 0), length) / length, 2)

    def build_bar(since: date, until: date) -> TimelineBar | None:
        return (
            TimelineBar(get_position(since), round(get_position(until) - get_position(since), 2))
            if until > since
            else None
        )

    rows = []
    previous_due = begins
    for milestone in milestones:
        original_due = milestone.planned_on or milestone.due_on
        reached = delivered_on.get(milestone.id, today)
        is_active = milestone.state != "dropped" and milestone.number not in held
        rows.append(
            TimelineRow(
                milestone,
                build_bar(min(previous_due, original_due), original_due)
                or TimelineBar(get_position(original_due), 1),
                build_bar(original_due, milestone.due_on),
                build_bar(milestone.due_on, reached) if is_active else None,
                get_position(reached) if milestone.state == "verified" else None,
                max((reached - milestone.due_on).days, 0) if is_active else 0,
            )
        )
        previous_due = original_due
    return Plan(begins, ends, get_position(today) if running and today >= begins else None, rows)


def shortened(rows: Sequence[TimelineRow], most: int) -> list[TimelineRow]:
    """Return at most `most` timeline rows in order, preferring late, then upcoming, then recently finished ones."""
    upcoming = [row for row in rows if not row.is_late and row.milestone.state not in ("verified", "dropped")]
    finished = [row for row in rows if row.milestone.state in ("verified", "dropped")]
    chosen = [*(row for row in rows if row.is_late), *upcoming, *reversed(finished)][:most]
    chosen_ids = {row.milestone.id for row in chosen}
    return [row for row in rows if row.milestone.id in chosen_ids]
