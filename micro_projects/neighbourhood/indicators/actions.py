"""Store the turnout of a finished voting round."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.indicators import rules
from micro_projects.neighbourhood.indicators.models import TurnoutCell
from micro_projects.neighbourhood.indicators.rules import Cell
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import permit

Counted = dict[str, dict[str, Cell]]
"""Turnout cells by breakdown (``all``, ``grid``, ``age``) and key."""


def keep_turnout(by: Actor, round_: Round, counted: Counted, now: datetime) -> None:
    """Store a round's turnout permanently, with small cells suppressed."""
    permit(by, "round.keep_turnout", round_.place_id, round_.path)
    db.session.add_all(
        row for part, cells in counted.items() for row in _build_turnout_rows(round_.id, part, cells)
    )
    audit_trail.write_audit_entry(by, "round.keep_turnout", round_.ref, now)


def _build_turnout_rows(round_id: int, part: str, cells: dict[str, Cell]) -> Sequence[TurnoutCell]:
    """Return a round's turnout in one breakdown.

    `part` is `all`, `grid` or `age`; `voted` is None in cells suppressed for privacy.
    """
    hidden = rules.find_suppressed_keys(cells) if part != "all" else ()
    return [
        TurnoutCell(
            round_id=round_id,
            part=part,
            key=key,
            on_roll=cell.on_roll,
            voted=None if key in hidden else cell.voted,
        )
        for key, cell in sorted(cells.items())
    ]
