"""Queries on speeches: the speaking queue and members' speaking time in the cycle."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.live.refusals import NO_SPEECH
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.deliberation.council.speeches.rules import SpeakingRequest, in_order
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.web.formatting import ZONE


@dataclass(frozen=True, slots=True)
class Floor:
    """A session's speeches, with the seconds each member spoke in the cycle's other sessions (`before`)."""

    speeches: Sequence[Speech]
    before: Mapping[int, int]

    @property
    def now(self) -> Speech | None:
        return next((speech for speech in self.given if speech.paused_at is None), None)

    @property
    def paused(self) -> Speech | None:
        """The speech paused by a point of order, or None."""
        return next((speech for speech in self.given if speech.paused_at is not None), None)

    @property
    def given(self) -> list[Speech]:
        """Speeches granted and not ended: at most one, plus a point of order that interrupts it."""
        return [speech for speech in self.speeches if speech.given_at is not None and speech.ended_at is None]

    @property
    def waiting(self) -> list[Speech]:
        """The pending requests to speak, next speaker first."""
        by_number = {pending.number: pending for pending in waiting(self.speeches)}
        seconds_spoken: Counter[int] = Counter()
        for speech in self.speeches:
            if speech.kind == "speech" and speech.seconds:
                seconds_spoken[speech.person_id] += speech.seconds
        requests = [
            SpeakingRequest(pending.number, pending.person_id, pending.kind, pending.asked_at)
            for pending in by_number.values()
        ]
        return [by_number[request.number] for request in in_order(requests, seconds_spoken, self.before)]


def waiting(speeches: Sequence[Speech]) -> list[Speech]:
    return [speech for speech in speeches if speech.given_at is None and speech.withdrawn_at is None]


def speeches(session_id: int) -> Sequence[Speech]:
    return db.session.scalars(*_select_speeches(session_id)).all()


@built_once
def _select_speeches(session_id: int) -> Select[Speech]:
    return select(Speech).where(Speech.session_id == session_id).order_by(Speech.number)


def floor(session: CouncilSession) -> Floor:
    """Load a session's current speaker and speaking queue. Runs two queries, or one if nobody is waiting."""
    all_speeches = speeches(session.id)
    return Floor(all_speeches, spoken_before(session) if waiting(all_speeches) else {})


def spoken_before(session: CouncilSession) -> dict[int, int]:
    """Return seconds by person id for the cycle's other sessions, or the year's if there is no cycle."""
    query = (
        select(Speech.person_id, func.sum(Speech.seconds))
        .join(CouncilSession, CouncilSession.id == Speech.session_id)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(
            SubjectRow.place_id == session.place_id,
            CouncilSession.id != session.id,
            Speech.kind == "speech",
            Speech.seconds.is_not(None),
        )
        .group_by(Speech.person_id)
    )
    if session.cycle_id is not None:
        query = query.where(SubjectRow.cycle_id == session.cycle_id)
    else:
        year = session.starts_at.astimezone(ZONE).year
        query = query.where(
            CouncilSession.starts_at >= datetime(year, 1, 1, tzinfo=ZONE),
            CouncilSession.starts_at < datetime(year + 1, 1, 1, tzinfo=ZONE),
        )
    return {person: int(seconds or 0) for person, seconds in db.session.execute(query)}


def speech(session_id: int, number: int) -> Speech:
    query = select(Speech).where(Speech.session_id == session_id, Speech.number == number)
    return require_found(db.session.scalar(query), NO_SPEECH)
