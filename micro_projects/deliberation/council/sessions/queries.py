"""Reading the council: members in office, sessions, what waits for it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people import queries as people
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.minutes.models import Minutes, Suggestion
from micro_projects.deliberation.council.refusals import NO_ITEM, NO_SESSION
from micro_projects.deliberation.council.sessions import statements
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    Attendance,
    CouncilSession,
    Motion,
    QuorumCheck,
)
from micro_projects.deliberation.council.sessions.requirement_queries import has_signed as has_signed
from micro_projects.deliberation.council.sessions.requirement_queries import is_unmet as is_unmet
from micro_projects.deliberation.council.sessions.requirement_queries import requirement as requirement
from micro_projects.deliberation.council.sessions.requirement_queries import requirements as requirements
from micro_projects.deliberation.council.sessions.requirement_queries import (
    requirements_open as requirements_open,
)
from micro_projects.deliberation.council.sessions.requirement_queries import (
    requirements_overdue as requirements_overdue,
)
from micro_projects.deliberation.council.sessions.requirement_queries import signatures as signatures
from micro_projects.deliberation.council.sessions.requirement_queries import signed_by as signed_by
from micro_projects.deliberation.council.sessions.requirement_queries import unmet as unmet
from micro_projects.disclosure.log.models import Lot
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.text import told_apart
from micro_projects.web.formatting import ZONE

LIVE = ("convened", "checking_in", "open")


class Member(NamedTuple):
    """A member in office: the role's term, and what the seat's row says."""

    person_id: int
    token: str
    name: str
    """With the seat, where another member has the same."""
    from_on: date
    until_on: date | None
    seat: str
    """What the seat speaks for; empty for a role given without a seat."""
    chosen: str
    number: int
    """The seat's; 0 without one."""


def chairs(by: Actor, session: CouncilSession) -> bool:
    """Whether this is a moderator of the place."""
    return by.holds(frozenset({"moderator"}), session.path)


def members(place_id: int, on: date) -> list[Member]:
    """The council's members in office on a day, by seat: whoever holds the role, once each."""
    once: dict[int, Member] = {}
    for row in db.session.execute(*statements.members(place_id, on)):
        once.setdefault(row[0], Member(*row))
    sitting = list(once.values())
    marks = [f"第{m.number}席" if m.number else f"第{n}位" for n, m in enumerate(sitting, 1)]  # zh only
    names = told_apart([m.name for m in sitting], marks)
    return [m if m.name == name else m._replace(name=name) for m, name in zip(sitting, names, strict=True)]


def day_of(session: CouncilSession) -> date:
    """The local day whose members make the session's base."""
    return session.starts_at.astimezone(ZONE).date()


def session(code: str) -> CouncilSession:
    """The session of that code; refused (404) when there is none."""
    return session_and_place(code)[0]


def session_and_place(code: str) -> tuple[CouncilSession, Place]:
    """The session with its community, in one statement."""
    row = require_found(db.session.execute(*statements.session_and_place(code)).first(), NO_SESSION)
    return row[0], row[1]


def sessions(place_id: int, before: int, limit: int) -> Sequence[CouncilSession]:
    """A community's sessions, newest first, before an id (0: from the newest)."""
    query = select(CouncilSession).join(SubjectRow, SubjectRow.id == CouncilSession.id)
    query = query.where(SubjectRow.place_id == place_id)
    if before:
        query = query.where(CouncilSession.id < before)
    return db.session.scalars(query.order_by(CouncilSession.id.desc()).limit(limit)).all()


def next_number(code: str, year: int) -> int:
    """The number of a community's next session in a year, from 1."""
    query = select(func.count()).where(
        SubjectRow.kind == "session", SubjectRow.code.startswith(f"{code}-{year}-S", autoescape=True)
    )
    return (db.session.scalar(query) or 0) + 1


def without_quorum(place_id: int, form: str = "council") -> list[bool]:
    """Of the two newest sessions of a form that were to be held: whether each was without quorum, newest first."""
    query = (
        select(CouncilSession.without_quorum)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(
            SubjectRow.place_id == place_id,
            CouncilSession.form == form,
            CouncilSession.state.in_(("adjourned", "minutes_drafted", "stood")),
        )
    )
    return list(db.session.scalars(query.order_by(CouncilSession.id.desc()).limit(2)))


def on_live_agendas(place_id: int, now: datetime | None = None) -> set[tuple[str, int | None]]:
    """(purpose, subject) of every item that a session still to be held has on its agenda.

    With `now`, also of those on which the sub-district still has time to decide.
    """
    return set(live_items(place_id, now))


def live_items(
    place_id: int, now: datetime | None = None
) -> dict[tuple[str, int | None], tuple[str, datetime]]:
    """The same, each with that session's code and when it begins."""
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
    """An item of a session; refused (404) when there is none."""
    query = select(AgendaItem).where(AgendaItem.session_id == session_id, AgendaItem.number == number)
    return require_found(db.session.scalar(query), NO_ITEM)


def motion(session_id: int, number: int) -> Motion:
    """A motion of a session; refused (404) when there is none."""
    row: Motion | None = db.session.scalar(*_motion(session_id, number))
    return require_found(row, NO_ITEM)


@built_once
def _motion(session_id: int, number: int) -> Select[Motion]:
    return select(Motion).where(Motion.session_id == session_id, Motion.number == number)


def named(tokens: Collection[str]) -> dict[str, tuple[int, str]]:
    """The same, each with the name that the page shows beside the token."""
    rows = db.session.execute(
        select(Person.token, Person.id, Person.public_name).where(Person.token.in_(tokens))
    )
    return {token: (person, name) for token, person, name in rows}


def person_id(token: str) -> int | None:
    """The person behind a token of the page's own choices."""
    return db.session.scalar(select(Person.id).where(Person.token == token))


def attendance(session_id: int) -> Sequence[Attendance]:
    """Who came and left, in order."""
    return db.session.scalars(*statements.attendance(session_id)).all()


def checks(session_id: int) -> Sequence[QuorumCheck]:
    """Every head count of a session, in order."""
    query = select(QuorumCheck).where(QuorumCheck.session_id == session_id)
    return db.session.scalars(query.order_by(QuorumCheck.id)).all()


def minutes(session_id: int) -> Minutes | None:
    """A session's minutes, once drafted."""
    return db.session.get(Minutes, session_id)


class Correction(NamedTuple):
    """A suggestion with who made it."""

    row: Suggestion
    name: str


def suggestions(session_id: int) -> list[Correction]:
    """Every correction asked for, in order."""
    rows = db.session.execute(*_select_suggestions(session_id))
    return [Correction(row, row.by_name or name) for row, name in rows]


@built_once
def _select_suggestions(session_id: int) -> Select[Suggestion, str]:
    query = select(Suggestion, Person.public_name).join(Person, Person.id == Suggestion.by_id)
    return query.where(Suggestion.session_id == session_id).order_by(Suggestion.number)


class SignLine(NamedTuple):
    """Who is to sign, and when they did (the hash they signed)."""

    person_id: int
    name: str
    part: str
    round: int
    at: datetime | None
    text_hash: bytes | None


def sign_lines(session_id: int) -> list[SignLine]:
    """Every signer of every round, with their newest signature: one statement."""
    return [SignLine(*row) for row in db.session.execute(*statements.sign_lines(session_id))]


def decided_about_each(subject_ids: Sequence[int], purpose: str = "") -> dict[int | None, list[Motion]]:
    """The same by subject, of those that have any; of one purpose, or of all."""
    query = select(AgendaItem.subject_id, Motion).join(Motion, AgendaItem.id == Motion.item_id)
    query = query.where(
        AgendaItem.subject_id.in_(subject_ids),
        Motion.kind.in_(("main", "defer", "refer")),
        Motion.state.in_(("carried", "lost", "to_residents")),
    )
    if purpose:
        query = query.where(AgendaItem.purpose == purpose)
    found: dict[int | None, list[Motion]] = {}
    for subject_id, one in db.session.execute(query.order_by(Motion.id.desc())):
        found.setdefault(subject_id, []).append(one)
    return found


def name(person_id: int | None) -> str:
    """The public name of a person."""
    return people.names([person_id])[person_id] if person_id is not None else ""


def holding(place_id: int, person_id: int, on: date) -> RoleHolding | None:
    """The role that makes a person a member on a day."""
    query = select(RoleHolding).where(
        RoleHolding.role == "council_member",
        RoleHolding.place_id == place_id,
        RoleHolding.person_id == person_id,
        in_force(on),
    )
    return db.session.scalar(query.order_by(RoleHolding.id).limit(1))


def live_since(before: datetime) -> Sequence[CouncilSession]:
    """Sessions whose time (or whose opening) lies before an instant and that have not ended."""
    since = func.coalesce(CouncilSession.opened_at, CouncilSession.starts_at)
    query = select(CouncilSession).where(CouncilSession.state.in_(LIVE), since <= before)
    return db.session.scalars(query.order_by(CouncilSession.id)).all()


def minutes_due(now: datetime) -> Sequence[Minutes]:
    """Minutes not standing whose deadline has passed."""
    query = select(Minutes).where(Minutes.stood_at.is_(None), Minutes.due_at <= now)
    return db.session.scalars(query.order_by(Minutes.due_at)).all()


def lot(lot_id: int | None) -> Lot | None:
    """The lot of a session's signers, if one is named."""
    return db.session.get(Lot, lot_id) if lot_id is not None else None
