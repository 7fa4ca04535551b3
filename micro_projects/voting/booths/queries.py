"""Queries for booth shifts, their check-ins, and codes typed on a tablet."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import and_, func, or_, select

from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.voting.codes import keys as code_keys
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.codes.models import BoothCheckin, BoothShift


def shifts(round_id: int) -> Sequence[BoothShift]:
    query = select(BoothShift).where(BoothShift.round_id == round_id)
    return db.session.scalars(query.order_by(BoothShift.starts_at, BoothShift.number)).all()


def shift_or_404(round_id: int, number: int) -> BoothShift:
    query = select(BoothShift).where(BoothShift.round_id == round_id, BoothShift.number == number)
    return require_found(db.session.scalar(query), code_rules.NO_SHIFT)


def tablet_or_404(token: str) -> BoothShift:
    return require_found(
        db.session.scalar(select(BoothShift).where(BoothShift.token == token)), code_rules.NO_SHIFT
    )


class ShiftCounts(NamedTuple):
    """A shift's counts: check-ins, and codes used, lapsed or still waiting to be used."""

    checkins: int
    used: int
    lapsed: int
    waiting: int


def count_checkins(shift_id: int, now: datetime) -> ShiftCounts:
    has_lapsed = or_(BoothCheckin.cancelled_at.is_not(None), BoothCheckin.expires_at <= now)
    query = select(
        func.count(),
        code_queries.number_of(BoothCheckin.used),
        code_queries.number_of(and_(~BoothCheckin.used, has_lapsed)),
    ).where(BoothCheckin.shift_id == shift_id)
    issued, used, lapsed = db.session.execute(query).one()
    return ShiftCounts(issued, used, lapsed, issued - used - lapsed)


def find_checkin_by_code(shift: BoothShift, code: str) -> BoothCheckin | None:
    mac = code_keys.booth(shift.token, code)
    query = select(BoothCheckin).where(BoothCheckin.mac == mac, BoothCheckin.shift_id == shift.id)
    return None if mac is None else db.session.scalar(query)
