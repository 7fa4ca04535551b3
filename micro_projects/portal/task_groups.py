"""One row for each thing to do: the same step of several records is one job."""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterable, Sequence
from datetime import datetime

from flask_babel import format_date
from flask_babel import gettext as _

from micro_projects.community.next_steps.rules import is_late, rank_step
from micro_projects.kernel.next_steps import NextStep
from micro_projects.web.formatting import ZONE, short_day

_DAYS_IN_WEEK = 7
_PROPOSAL_CODE = re.compile(r"-\d{4}(B\d+)?-\d+$")
"""Tells a proposal from a batch or a voting round, which can be on an agenda too."""


def group_steps(steps: Iterable[NextStep], now: datetime) -> list[list[NextStep]]:
    """Return the steps that read alike together, most urgent first. Late ones never hide among the others."""
    groups: dict[Hashable, list[NextStep]] = {}
    for step in sorted(steps, key=lambda step: rank_step(step, now, ZONE)):
        groups.setdefault(_build_key(step, now), []).append(step)
    return list(groups.values())


def _build_key(step: NextStep, now: datetime) -> Hashable:
    if step.begins or step.is_stuck(now):  # each has its own time, or its own remedy
        return id(step)
    shown_facts = tuple(
        repr(value) for name, value in step.facts.items() if name != "code" and f"%({name})" in step.what
    )
    state = (step.optional, step.is_ready(now), is_late(step, now, ZONE))
    return step.name, step.what, shown_facts, step.roles, state


def name_group(steps: Sequence[NextStep], what: str, now: datetime) -> str:
    """Return a group's heading; empty if `what`, its first step's wording, needs none."""
    first = steps[0]
    if len(steps) > 1:
        return str(_("%(what)s（%(n)d项）", what=what, n=len(steps)))
    if first.name != "session.hold" or first.due is None or first.is_stuck(now):
        return ""
    meeting = _name_meeting(first.due, now)
    proposals = {code for code in first.record.concerns if _PROPOSAL_CODE.search(code)}
    return str(_("%(task)s（%(n)d件提案）", task=meeting, n=len(proposals))) if proposals else meeting


def _name_meeting(starts_at: datetime, now: datetime) -> str:
    day = starts_at.astimezone(ZONE).date()
    days_ahead = (day - now.astimezone(ZONE).date()).days
    if days_ahead == 0:
        return str(_("主持今天的会议"))
    if 0 < days_ahead < _DAYS_IN_WEEK:
        return str(_("主持%(weekday)s的会议", weekday=format_date(day, "EEEE")))
    return str(_("主持%(day)s的会议", day=short_day(day)))


def remove_codes(title: str, place_code: str) -> str:
    """Return a title without the codes of an area's records, unless it says nothing else."""
    return re.sub(rf" ?{re.escape(place_code)}(-[A-Z0-9]+)+", "", title).strip(" ·") or title
