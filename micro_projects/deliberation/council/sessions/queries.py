"""Queries on council members, sessions, agendas and minutes."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places.models import Place
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.minutes.models import Minutes, Suggestion
from micro_projects.deliberation.council.refusals import NO_ITEM, NO_SESSION
from micro_projects.deliberation.council.sessions import cached_queries
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    Attendance,
    CouncilSession,
    Motion,
    QuorumCheck,
)
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.text import disambiguate_names
from micro_projects.web.formatting import ZONE

LIVE = ("convened", "checking_in", "open")
COUNTS_TOWARDS_THIRD = CouncilSession.state.in_(("adjourned", "minutes_drafted", "stood")) & (
    CouncilSession.announced_on.is_(None) | ~CouncilSession.without_quorum
)
"""Ended sessions. Failed ones that were not announced here are left out, or inventing two would lower the quorum."""


class Member(NamedTuple):
    person_id: int
    token: str
    name: str
    """Public name, with the seat appended if another member has the same name."""
    from_on: date
    until_on: date | None
    seat: str
    """Name of the seat's constituency; empty if the member has no seat."""
    chosen: str
    number: int
    """Seat number; 0 if the member has no seat."""


def chairs(by: Actor, session: CouncilSession) -> bool:
    """Return whether `by` is a moderator of the session's community and so may chair it."""
    return by.holds(frozenset({"moderator"}), session.path)


def members(place_id: int, on: date) -> list[Member]:
    """Return a community's council members in office on a date, in seat order, with identical names disambiguated."""
    by_person: dict[int, Member] = {}
    for row in db.session.execute(*cached_queries.members(place_id, on)):
        by_person.setdefault(row[0], Member(*row))
    sitting = list(by_person.values())
    marks = [
        f"第{member.number}席" if member.number else f"第{position}位"
        for position, member in enumerate(sitting, 1)
    ]  # zh only
    names = disambiguate_names([member.name for member in sitting], marks)
    return [
        member if member.name == name else member._replace(name=name)
        for member, name in zip(sitting, names, strict=True)
    ]


def day_of(session: CouncilSession) -> date:
    """Return the session's local date, which determines who counts as a member."""
    return session.starts_at.astimezone(ZONE).date()


def is_over(session: CouncilSession, now: datetime) -> bool:
    """Return whether its day has passed, or it had been held before it was typed."""
    return session.announced_on is not None or now.astimezone(ZONE).date() > day_of(session)


def rotates_signers(session: CouncilSession) -> bool:
    """Return whether members sign the minutes in turn; False in a batch that promised a draw."""
    return session.ruleset_json is not None and Ruleset.thawed(session.ruleset_json.encode()).streamlined


def session(code: str) -> CouncilSession:
    return session_and_place(code)[0]


def session_and_place(code: str) -> tuple[CouncilSession, Place]:
    row = require_found(db.session.execute(*cached_queries.session_and_place(code)).first(), NO_SESSION)
    return row[0], row[1]


def sessions(place_id: int, before: int, limit: int) -> Sequence[CouncilSession]:
    """Return a page of a community's meetings.

    Return them newest first; `before` is a cursor id, or 0 for the first page.
    """
    query = select(CouncilSession).join(SubjectRow, SubjectRow.id == CouncilSession.id)
    query = query.where(SubjectRow.place_id == place_id)
    if before:
        query = query.where(CouncilSession.id < before)
    return db.session.scalars(query.order_by(CouncilSession.id.desc()).limit(limit)).all()


def list_unopened(place_id: int) -> Sequence[CouncilSession]:
    """Return the sessions that could still take a paper record, earliest first."""
    query = select(CouncilSession).join(SubjectRow, SubjectRow.id == CouncilSession.id)
    query = query.where(
        SubjectRow.place_id == place_id, CouncilSession.state.in_(("convened", "checking_in"))
    )
    return db.session.scalars(query.order_by(CouncilSession.starts_at)).all()


def find_code_on(place_id: int, day: date) -> str | None:
    """Return the code of a session on that day that was not cancelled."""
    query = select(SubjectRow.code).join(CouncilSession, CouncilSession.id == SubjectRow.id)
    query = query.where(
        SubjectRow.place_id == place_id,
        CouncilSession.state != "cancelled",
        CouncilSession.starts_at >= midnight(day, ZONE),
        CouncilSession.starts_at < midnight(day, ZONE, 1),
    )
    return db.session.scalar(query.order_by(SubjectRow.id).limit(1))


def next_number(code: str, year: int) -> int:
    """Return the sequence number, from 1, for the next session in a year of the community with this code."""
    query = select(func.count()).where(
        SubjectRow.kind == "session", SubjectRow.code.startswith(f"{code}-{year}-S", autoescape=True)
    )
    return (db.session.scalar(query) or 0) + 1


def without_quorum(place_id: int, form: str = "council") -> list[bool]:
    """Return whether each of a community's last two ended, uncancelled sessions lacked a quorum, newest first.

    `form` is ``council`` or ``committee``.
    """
    query = (
        select(CouncilSession.without_quorum)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(
            SubjectRow.place_id == place_id,
            CouncilSession.form == form,
            COUNTS_TOWARDS_THIRD,
        )
    )
    return list(db.session.scalars(query.order_by(CouncilSession.id.desc()).limit(2)))


def on_live_agendas(place_id: int, now: datetime | None = None) -> set[tuple[str, int | None]]:
    """Return undecided (purpose, subject id) pairs; `now` adds referrals still within their deadline."""
    return set(live_items(place_id, now))


def live_items(
    place_id: int, now: datetime | None = None
) -> dict[tuple[str, int | None], tuple[str, datetime]]:
    """Map (purpose, subject id) of each undecided item on a live agenda to its session's (code, start time).

    With `now`, also includes items referred to the sub-district whose deadline has not passed.
    """
    query = (
        select(AgendaItem.purpose, AgendaItem.subject_id, SubjectRow.code, CouncilSession.starts_at)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(SubjectRow.place_id == place_id, AgendaItem.subject_id.is_not(None))
    )
    live = query.where(CouncilSession.state.in_(LIVE), AgendaItem.state.in_(("waiting", "open")))
    passed = query.join(Motion, Motion.item_id == AgendaItem.id)
    passed = passed.where(Motion.state == "to_office", Motion.kind == "main")
    rows = db.session.execute(passed.where(Motion.due_at > now).union_all(live) if now else live)
    return {(row[0], row[1]): (row[2], row[3]) for row in rows}


def item(session_id: int, number: int) -> AgendaItem:
    query = select(AgendaItem).where(AgendaItem.session_id == session_id, AgendaItem.number == number)
    return require_found(db.session.scalar(query), NO_ITEM)


def motion(session_id: int, number: int) -> Motion:
    row: Motion | None = db.session.scalar(*_select_motion(session_id, number))
    return require_found(row, NO_ITEM)


@built_once
def _select_motion(session_id: int, number: int) -> Select[Motion]:
    return select(Motion).where(Motion.session_id == session_id, Motion.number == number)


def find_people_by_tokens(tokens: Collection[str]) -> dict[str, tuple[int, str]]:
    rows = db.session.execute(
        select(Person.token, Person.id, Person.public_name).where(Person.token.in_(tokens))
    )
    return {token: (person, name) for token, person, name in rows}


def person_id(token: str) -> int | None:
    return db.session.scalar(select(Person.id).where(Person.token == token))


def attendance(session_id: int) -> Sequence[Attendance]:
    return db.session.scalars(*cached_queries.attendance(session_id)).all()


def checks(session_id: int) -> Sequence[QuorumCheck]:
    query = select(QuorumCheck).where(QuorumCheck.session_id == session_id)
    return db.session.scalars(query.order_by(QuorumCheck.id)).all()


def minutes(session_id: int) -> Minutes | None:
    return db.session.get(Minutes, session_id)


class Correction(NamedTuple):
    row: Suggestion
    name: str


def suggestions(session_id: int) -> list[Correction]:
    rows = db.session.execute(*_select_suggestions(session_id))
    return [Correction(row, row.by_name or name) for row, name in rows]


@built_once
def _select_suggestions(session_id: int) -> Select[Suggestion, str]:
    query = select(Suggestion, Person.public_name).join(Person, Person.id == Suggestion.by_id)
    return query.where(Suggestion.session_id == session_id).order_by(Suggestion.number)


class SignLine(NamedTuple):
    """A signer of the minutes, with the time and text hash of their latest signature, if any."""

    person_id: int
    name: str
    part: str
    round: int
    at: datetime | None
    text_hash: bytes | None


def sign_lines(session_id: int) -> list[SignLine]:
    return [SignLine(*row) for row in db.session.execute(*cached_queries.sign_lines(session_id))]


def decided_about_each(subject_ids: Sequence[int], purpose: str = "") -> dict[int | None, list[Motion]]:
    """Return the decided motions by subject id, newest first, omitting subjects that have none."""
    query = select(AgendaItem.subject_id, Motion).join(Motion, AgendaItem.id == Motion.item_id)
    query = query.where(
        AgendaItem.subject_id.in_(subject_ids),
        Motion.kind.in_(("main", "defer", "refer")),
        Motion.state.in_(("carried", "lost", "to_residents")),
    )
    if purpose:
        query = query.where(AgendaItem.purpose == purpose)
    by_subject: dict[int | None, list[Motion]] = {}
    for subject_id, decided in db.session.execute(query.order_by(Motion.id.desc())):
        by_subject.setdefault(subject_id, []).append(decided)
    return by_subject


def name(person_id: int | None) -> str:
    return people_queries.names([person_id])[person_id] if person_id is not None else ""


def holding(place_id: int, person_id: int, on: date) -> RoleHolding | None:
    query = select(RoleHolding).where(
        RoleHolding.role == "council_member",
        RoleHolding.place_id == place_id,
        RoleHolding.person_id == person_id,
        in_force(on),
    )
    return db.session.scalar(query.order_by(RoleHolding.id).limit(1))


def live_since(before: datetime) -> Sequence[CouncilSession]:
    """Return the unfinished sessions that opened (or, if never opened, were due to start) at or before `before`."""
    since = func.coalesce(CouncilSession.opened_at, CouncilSession.starts_at)
    query = select(CouncilSession).where(CouncilSession.state.in_(LIVE), since <= before)
    return db.session.scalars(query.order_by(CouncilSession.id)).all()


def minutes_due(now: datetime) -> Sequence[Minutes]:
    """Return the minutes that are not yet final and whose signing deadline has passed."""
    query = select(Minutes).where(Minutes.stood_at.is_(None), Minutes.due_at <= now)
    return db.session.scalars(query.order_by(Minutes.due_at)).all()


def find_draw(lot_id: int | None) -> RandomDraw | None:
    return db.session.get(RandomDraw, lot_id) if lot_id is not None else None
