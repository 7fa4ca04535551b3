"""Former definitions of `micro_projects.disclosure`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import or_, select

from micro_projects.cycles.ruleset import display
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log.draw_completion import compute_order
from micro_projects.disclosure.log.models import Log, LogEntry, RandomDraw
from micro_projects.disclosure.notices.page_queries import with_nodes
from micro_projects.disclosure.objections.holds import of_subject, render_holds
from micro_projects.disclosure.printouts.queries import newest
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.random_draw import Draw
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tlog import merkle


def pack_lines(facts: Mapping[str, Any]) -> list[Any]:
    """Return the cycle rules published in a cycle-opening disclosure's facts, as a flat list of display lines;
    empty if it has none.
    """
    pack = facts.get("pack")
    return display.lines(Ruleset.said(pack), frozenset(pack)) if pack else []


# From disclosure.log.drawing


def order(lot: RandomDraw) -> Draw:
    """Return the result of a random draw. Its inputs are frozen, so no lock is needed."""
    return compute_order(lot).draw


# From disclosure.notices.page_queries


def logs() -> Sequence[Log]:
    """Return all public logs, oldest first."""
    return db.session.scalars(select(Log).order_by(Log.id)).all()


def corrections(entry: LogEntry) -> tuple[LogEntry | None, Sequence[LogEntry]]:
    """Return the log entry that `entry` corrects (or None) and the entries that correct it, in one query."""
    either = LogEntry.supersedes == entry.index
    if entry.supersedes is not None:
        either = or_(either, LogEntry.index == entry.supersedes)
    query = select(LogEntry).where(LogEntry.log_id == entry.log_id, either).order_by(LogEntry.index)
    rows = db.session.scalars(query).all()
    before = next((row for row in rows if row.index == entry.supersedes), None)
    return before, [row for row in rows if row.supersedes == entry.index]


def root(log_id: int, size: int) -> bytes:
    """Return the Merkle root of a log's first `size` entries."""
    return with_nodes(log_id, lambda read: merkle.root(size, read))


# From disclosure.objections.holds


def part(proposal: Any, actor: Actor | None, now: datetime) -> str:
    """Render the objections to a proposal for its page; `actor` and `now` are unused."""
    return render_holds(of_subject(proposal.id).objections)


# From disclosure.periods.actions

BEFORE = N_("公示%(notice)s到期时没有登记在张贴，截止时间由%(before)s顺延到%(ends)s，由社区工作者补贴。")
"""Former wording, retained so that stored log entries can still be translated."""


# From disclosure.sheets.queries


def newest_notice() -> int:
    """Return the id of the newest notice, or 0 if there is none."""
    return newest()[0]
