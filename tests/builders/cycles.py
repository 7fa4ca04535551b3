"""Builders for cycles, using real actions."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.cycles import actions
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.founding import Founded
from micro_projects.web.transactions import begin_write


def dates(start: datetime) -> dict[str, tuple[datetime, datetime | None]]:
    """Phases of a year that begins at `start`."""
    return {
        "proposing": (start, start + timedelta(days=21)),
        "deliberating": (start + timedelta(days=30), None),
        "voting": (start + timedelta(days=60), None),
        "executing": (start + timedelta(days=90), None),
    }


def opened(founded: Founded, now: datetime, pack: Ruleset | None = None, year: int = 2026) -> Cycle:
    """Plan, carry and open a cycle at `now`, leaving its rules on notice. Needs an app context."""
    moderator = founded.actor("moderator", now)
    with begin_write() as at:
        cycle = actions.plan(moderator, founded.place(), year, pack or Ruleset(), dates(at), at)
    with begin_write() as at:
        actions.apply_council_decision(cycle.id, True, moderator, at)
    with begin_write() as at:
        actions.open_cycle(founded.actor("officer", now), cycle, at)
    return cycle
