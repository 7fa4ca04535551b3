"""Plan against actual: where each milestone's dates lie on one line of time (X5), in shares of its length."""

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
    """A piece of the line: where it begins and how long it is, in per cent."""

    x: float
    width: float


class Row(NamedTuple):
    """One milestone on the line."""

    milestone: Milestone
    planned: Stretch
    """From the milestone before it to its own date as signed."""
    moved: Stretch | None
    """What variations and suspensions added."""
    over: Stretch | None
    """Past its date: until it was verified, or until today."""
    done: float | None
    """When it was verified."""
    days_late: int

    @property
    def is_late(self) -> bool:
        """Past its date and still to be done by the contractor."""
        return self.days_late > 0 and self.milestone.state == "planned"

    @property
    def was_completed_late(self) -> bool:
        """Verified after its date, whenever the contractor submitted it."""
        return self.days_late > 0 and self.milestone.state == "verified"

    @property
    def awaits_late_check(self) -> bool:
        """Past its date, submitted, and not verified yet."""
        return self.days_late > 0 and self.milestone.state in SUBMITTED

    @property
    def was_submitted_in_time(self) -> bool:
        """The contractor's latest submission came by its date."""
        at = self.milestone.delivered_at
        return at is not None and not count_days_late(self.milestone.due_on, at)


class Plan(NamedTuple):
    """All rows, and the ends of the line."""

    begins: date
    ends: date
    today: float | None
    rows: list[Row]


def plan(contract: Contract, milestones: Sequence[Milestone], now: datetime) -> Plan:
    """The contract's line: from its first day to its last, or to whatever came later. Work that stands still grows no
    later: then `now` is when it stopped.
    """
    today = now.astimezone(ZONE).date()
    done = {m.id: m.verified_at.astimezone(ZONE).date() for m in milestones if m.verified_at}
    running = any(m.state in ("planned", "delivered", "inspected") for m in milestones)
    days = [contract.ends_on, *(m.due_on for m in milestones), *done.values(), *([today] if running else [])]
    begins, ends = contract.starts_on, max(contract.starts_on + timedelta(days=1), *days)
    length = (ends - begins).days

    def at(day: date) -> float:
        return round(100 * min(max((day - begins).days, 0), length) / length, 2)

    def stretch(since: date, until: date) -> Stretch | None:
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
    """The few that matter now, in their order: what is late, then what comes next, then what was done last."""
    ahead = [r for r in rows if not r.is_late and r.milestone.state not in ("verified", "dropped")]
    over = [r for r in rows if r.milestone.state in ("verified", "dropped")]
    chosen = [*(r for r in rows if r.is_late), *ahead, *reversed(over)][:most]
    numbers = {r.milestone.id for r in chosen}
    return [r for r in rows if r.milestone.id in numbers]
