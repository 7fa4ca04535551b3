"""Queries for paper ballots: sheet totals, entry totals and the settled ballot contents."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, and_, case, func, select
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.voting.paper.models import PaperEntry, PaperFinish, PaperPass, PaperSettlement, PaperStub
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.record_content import Content

# Queries used by other packages


@dataclass(frozen=True, slots=True)
class PaperAccount:
    """Sheet totals: `handed_out` = `used` + `spoiled` + `returned` + `missing`; the rest of `printed` is in stock."""

    printed: int
    handed_out: int
    used: int
    spoiled: int
    returned: int
    missing: int
    """Sheets handed out and not yet accounted for."""


class EntryTotals(NamedTuple):
    """Entry totals. `valid` and `invalid` count settled ballots: both entries agree, or a third person ruled."""

    valid: int
    invalid: int
    differing: int
    """Ballots entered differently and not yet settled."""
    unentered: int
    """Used stubs minus ballots entered twice; negative if the box held more ballots than stubs were used."""


def account(round_id: int) -> PaperAccount:
    return PaperAccount(*map(int, db.session.execute(*_select_sheet_totals(round_id)).one()))


@built_once
def _select_sheet_totals(round_id: int) -> Select[*tuple[int, ...]]:
    return select(*sums()).where(PaperStub.round_id == round_id)


@cache
def sums() -> tuple[ColumnElement[int], ...]:
    is_handed_out = PaperStub.issue_id.is_not(None)
    conditions = [PaperStub.ended == outcome for outcome in ("used", "spoiled", "returned")]
    return (
        func.count(),
        *(
            _count_where(condition)
            for condition in (is_handed_out, *conditions, and_(is_handed_out, PaperStub.ended == ""))
        ),
    )


def _count_where(condition: ColumnElement[bool]) -> ColumnElement[int]:
    return func.coalesce(func.sum(case((condition, 1), else_=0)), 0)


def entered(round_id: int, *, shown: bool = False) -> EntryTotals:
    """Return the counts of the round's twice-entered paper ballots (valid, invalid, disputed) and of those still to
    be entered.

    With `shown` (for display), unfinished entry sessions are excluded, so that a worker cannot adjust entries to
    match the other's.
    """
    entered_twice, valid, invalid = map(
        int, db.session.execute(*_select_entry_totals(round_id, shown=shown)).one()
    )
    return EntryTotals(
        valid, invalid, entered_twice - valid - invalid, account(round_id).used - entered_twice
    )


@built_once
def _select_entry_totals(round_id: int, *, shown: bool) -> Select[int, int, int]:
    """Count all, valid and invalid twice-entered ballots; with `shown`, only from finished passes."""
    query = _select_final_readings(round_id)
    if shown:
        query = query.join(PaperPass, PaperPass.id == PaperEntry.pass_id)
        query = query.where(PaperPass.finished_at.is_not(None))
    readings = query.subquery()
    return select(func.count(), _count_where(readings.c.content != ""), _count_where(readings.c.reason != ""))


def contents(round_id: int) -> list[Content]:
    """Return the settled content of every valid paper ballot. Call only after entry is finished."""
    return [record_content.read(reading.content) for reading in settled(round_id) if reading.content]


def ready(round_: Round) -> bool:
    """Return whether paper no longer blocks reconciliation: none was handed in, or entry was declared complete."""
    return finish(round_.id) is not None or not queries.turnout(round_.id).get("paper")


def finish(round_id: int) -> PaperFinish | None:
    return db.session.get(PaperFinish, round_id)


# Entry


class Reading(NamedTuple):
    """The final reading of a ballot entered twice. `content` and `reason` are both empty while it is disputed."""

    serial: str
    content: str
    reason: str


def settled(round_id: int) -> list[Reading]:
    """Return the final reading of every ballot entered twice, sorted by serial. One query."""
    return [Reading(*row) for row in db.session.execute(_select_final_readings(round_id).order_by("serial"))]


def _select_final_readings(round_id: int) -> Select[str, str, str]:
    content = func.min(PaperEntry.content)
    reason = func.min(PaperEntry.reason)
    agree = and_(content == func.max(PaperEntry.content), reason == func.max(PaperEntry.reason))

    def select_ruling(column: InstrumentedAttribute[str]) -> ColumnElement[str]:
        """Return `column` from the ruling on the ballot's differing readings, or "" if there is none."""
        query = select(column).where(
            PaperSettlement.round_id == round_id, PaperSettlement.serial == PaperEntry.serial
        )
        return func.coalesce(query.scalar_subquery(), "")

    return (
        select(
            PaperEntry.serial,
            case((agree, content), else_=select_ruling(PaperSettlement.content)).label("content"),
            case((agree, reason), else_=select_ruling(PaperSettlement.reason)).label("reason"),
        )
        .where(PaperEntry.round_id == round_id, PaperEntry.undone_at.is_(None))
        .group_by(PaperEntry.serial)
        .having(func.count() == 2)
    )
