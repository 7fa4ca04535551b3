"""The board's rows as one reader may see them, on a page or from ``micro-projects status``."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from flask_babel import gettext as _

from micro_projects.community.next_steps.display import StepLine, build_url, describe_step
from micro_projects.community.next_steps.rules import is_task_of, may_read_title
from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import NextStep
from micro_projects.portal.board import queries
from micro_projects.portal.board.rules import Row
from micro_projects.web.formatting import ZONE, last_minute

_NAMED_ROLES = frozenset({*ROLES, "author", "panel", "trustee"})
"""Objectors, residents who reported something and parties to a dispute are never named."""


@dataclass(frozen=True, slots=True)
class BoardStep:
    line: StepLine
    names: list[str]
    about: str
    """The title of its notice, session or other record, if that is not the row's own."""


@dataclass(frozen=True, slots=True)
class BoardRow:
    """A row in the reader's language."""

    row: Row
    title: str
    url: str
    steps: list[BoardStep]
    folded: list[BoardStep]
    """Less urgent steps, shown on request."""
    companions: tuple[BoardRow, ...] = ()
    """Other records that wait for the very same steps."""


def is_turn_of(step: NextStep, reader: Actor | None, now: datetime) -> bool:
    """Return whether a record needs the reader to take this step now."""
    return not step.optional and step.is_ready(now) and is_task_of(step, reader, now)


def get_named_people(step: NextStep) -> frozenset[int]:
    is_named = step.roles <= _NAMED_ROLES and not (step.record.confidential and "author" in step.roles)
    return step.people if is_named else frozenset()


def describe_rows(rows: Sequence[Row], reader: Actor | None, now: datetime, *, named: bool) -> list[BoardRow]:
    """Translate rows, with people's names if `named` and otherwise only their roles."""
    steps = {id(step): step for row in rows for step in _choose_steps(row, reader, now)}
    names = queries.load_names({person for step in steps.values() for person in step.people}) if named else {}
    # A notice's or session's step appears in many rows, but is translated once.
    described = {key: _describe_step(step, names, reader, now) for key, step in steps.items()}
    return [_describe_row(row, described, reader, now) for row in rows]


def merge_shared_steps(rows: Sequence[BoardRow]) -> list[BoardRow]:
    """Join the rows that wait for the same meeting or notice, so that its step is shown once."""
    groups: dict[tuple[int, ...], list[BoardRow]] = {}
    for row in rows:
        groups.setdefault(tuple(id(entry.line) for entry in row.steps) or (id(row),), []).append(row)
    return [_merge_rows(group) if len(group) > 1 else group[0] for group in groups.values()]


def _merge_rows(rows: Sequence[BoardRow]) -> BoardRow:
    folded = {
        id(entry.line): replace(entry, about=entry.about or row.title) for row in rows for entry in row.folded
    }
    return replace(rows[0], folded=list(folded.values()), companions=tuple(rows[1:]))


def _choose_steps(row: Row, reader: Actor | None, now: datetime) -> list[NextStep]:
    """Leave out other people's optional steps, unless there is nothing else."""
    return [step for step in row.steps if not step.optional or is_task_of(step, reader, now)] or row.steps[:1]


def _describe_step(
    step: NextStep, names: Mapping[int, str], reader: Actor | None, now: datetime
) -> BoardStep:
    """Translate a step, withholding a confidential record's title from those who do not act on it."""
    is_hidden = not may_read_title(step, reader)
    people = [names[person] for person in sorted(get_named_people(step)) if person in names]
    return BoardStep(describe_step(step, reader, now), people, "" if is_hidden else step.record.title)


def _describe_row(
    row: Row, described: Mapping[int, BoardStep], reader: Actor | None, now: datetime
) -> BoardRow:
    """Show a row's first step, its objections and whatever somebody must do now; fold the rest."""
    shown: list[BoardStep] = []
    folded: list[BoardStep] = []
    for step in _choose_steps(row, reader, now):
        entry = described[id(step)]
        if step.record.code == row.record.code or entry.about == row.record.title:
            entry = replace(entry, about="")
        stands_out = (entry.line.ready and not step.optional) or step.record.kind == "objection"
        (shown if not shown or stands_out else folded).append(entry)
    if row.record.confidential and not any(may_read_title(step, reader) for step in row.steps):
        return BoardRow(row, _("不公开的事项"), "", shown, folded)
    return BoardRow(row, row.record.title, build_url(row.record.page), shown, folded)


def export_row(shown: BoardRow) -> dict[str, Any]:
    """Return a row for JSON: its most urgent step at the top level, and all of them under ``steps``."""
    record = shown.row.record
    steps = [_export_step(entry) for entry in (*shown.steps, *shown.folded)]
    first = (
        steps[0] if steps else {"next_step": "", "waits_for": "", "due": None, "stuck": False, "late": False}
    )
    return {
        "code": record.code,
        "kind": record.kind,
        "title": shown.title,
        "stage": _(record.stage),
        **first,
        "steps": steps,
    }


def _export_step(entry: BoardStep) -> dict[str, Any]:
    line = entry.line
    step = entry.line.step
    due = step.due or line.waits_until
    if line.ready:
        waits_for = _("、").join(entry.names) or line.who
    elif line.waits_until:
        waits_for = last_minute(line.waits_until)
    else:
        waits_for = " ".join(line.blocked) or line.what
    return {
        "step": step.name,
        "next_step": line.what,
        "waits_for": waits_for,
        "roles": sorted(step.roles),
        "due": due.astimezone(ZONE).isoformat() if due else None,
        "blocked": line.blocked,
        "late": line.late,
        "stuck": line.stuck,
        "remedy": line.remedy or None,
    }
