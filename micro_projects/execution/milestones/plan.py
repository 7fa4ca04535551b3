"""Geometry of the planned-versus-actual milestone timeline (X5), in percent of its length."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import NamedTuple

from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.milestones.models import Milestone
from micro_projects.web.formatting import ZONE

SUBMITTED = ("delivered", "inspected")


def count_days_late(due_on: date, completed_at: datetime) -> int:
    """Count local days past the due date. A milestone is complete when it is verified."""
    return max(0, (completed_at.astimezone(ZONE).date() - due_on).days)


class Stretch(NamedTuple):
    """A segment of the timeline: its start and width in percent."""

    x: float
    width: float


class Row(NamedTuple):
    """One milestone's row in the timeline."""

    milestone: Milestone
    planned: Stretch
    """From the previous milestone to this one's due date as signed."""
    moved: Stretch | None
    """The extension from variations and pauses."""
    over: Stretch | None
    """The overrun, from the due date until verification or today."""
    done: float | None
    """The position of the verification date."""
    days_late: int

    @property
    def is_late(self) -> bool:
        """Whether the milestone is overdue and not yet submitted."""
        return self.days_late > 0 and self.milestone.state == "planned"

    @property
    def was_completed_late(self) -> bool:
        """Whether the milestone was verified after its due date, regardless of when it was submitted."""
        return self.days_late > 0 and self.milestone.state == "verified"

    @property
    def awaits_late_check(self) -> bool:
        """Whether the milestone is past its due date and submitted, but not yet verified."""
        return self.days_late > 0 and self.milestone.state in SUBMITTED

    @property
    def was_submitted_in_time(self) -> bool:
        """Whether the contractor's latest submission met the due date."""
        at = self.milestone.delivered_at
        return at is not None and not count_days_late(self.milestone.due_on, at)


class Plan(NamedTuple):
    """The timeline: its date range, today's position and one row per milestone."""

    begins: date
    ends: date
    today: float | None
    rows: list[Row]


def plan(contract: Contract, milestones: Sequence[Milestone], now: datetime) -> Plan:
    """Lay out a contract's milestones on a timeline chart from its start to its latest relevant date, with
    positions in percent.

    For paused work, pass the time of the pause as `now` so that delays do not grow.
    """
    today = now.astimezone(ZONE).date()
    done = {m.id: m.verified_at.astimezone(ZONE).date() for m in milestones if m.verified_at}
    running = any(m.state in ("planned", "delivered", "inspected") for m in milestones)
    days = [contract.ends_on, *(m.due_on for m in milestones), *done.values(), *([today] if running else [])]
    begins, ends = contract.starts_on, max(contract.starts_on + timedelta(days=1), *days)
    length = (ends - begins).days

    def at(day: date) -> float:
        """Return a date's position on the timeline, clamped to 0-100 percent."""
        return round(100 * min(max((day - begins).days, 0), length) / length, 2)

    def stretch(since: date, until: date) -> Stretch | None:
        """Return the timeline bar between two dates, or None if the period is empty."""
        return Stretch(at(since), round(at(until) - at(since), 2)) if until > since else None

    rows, before = [], begins
    for m in milestones:
        signed = m.planned_on or m.due_on
        reached = done.get(m.id, today)
        counts = m.state != "dropped"
        rows.append(
            Row(
                m,
                stretch(min(before, signed), signed) or Stretch(at(signed), 1),
                stretch(signed, m.due_on),
                stretch(m.due_on, reached) if counts else None,
                at(reached) if m.id in done else None,
                count_days_late(m.due_on, m.verified_at or now) if counts else 0,
            )
        )
        before = signed
    return Plan(begins, ends, at(today) if running and today >= begins else None, rows)


def shortened(rows: Sequence[Row], most: int) -> list[Row]:
    """Return at most `most` timeline rows in order, preferring late, then upcoming, then recently finished ones."""
    ahead = [r for r in rows if not r.is_late and r.milestone.state not in ("verified", "dropped")]
    over = [r for r in rows if r.milestone.state in ("verified", "dropped")]
    chosen = [*(r for r in rows if r.is_late), *ahead, *reversed(over)][:most]
    numbers = {r.milestone.id for r in chosen}
    return [r for r in rows if r.milestone.id in numbers]
