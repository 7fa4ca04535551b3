"""Queries on forums. Each list takes a fixed number of SQL statements."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, exists, func, select
from sqlalchemy.orm import contains_eager

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import inline_literal, starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.forums.models import (
    Forum,
    ForumCell,
    ForumPart,
    ForumParticipant,
    ForumPoint,
)
from micro_projects.deliberation.forums.refusals import NO_FORUM
from micro_projects.disclosure.log.draw_population import waiting_code
from micro_projects.disclosure.log.models import DrawEntrant, RandomDraw
from micro_projects.disclosure.redactions.redacted_columns import redact_column
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.models import Proposal

COMING = ("called", "drawing", "open")


class Page(NamedTuple):
    forum: Forum
    place: Place
    lot: RandomDraw | None
    about_code: str | None
    about_title: str | None
    cancelled_reason: str = ""
    """The cancellation reason, masked if it has been redacted from the public log."""


def page(code: str) -> Page:
    subject = get_alias(SubjectRow, "subject")
    reason = redact_column(Forum.cancelled_reason, Forum.KIND, Forum.id, "forum.cancelled", "said")
    query = (
        _join_subject(
            select(Forum, Place, RandomDraw, subject.code, Proposal.title, reason).select_from(Forum)
        )
        .join(Place, Place.id == SubjectRow.place_id)
        .outerjoin(RandomDraw, RandomDraw.id == Forum.lot_id)
        .outerjoin(subject, subject.id == Forum.about_id)
        .outerjoin(Proposal, Proposal.id == Forum.about_id)
        .where(SubjectRow.kind == Forum.KIND, SubjectRow.code == code)
    )
    return Page(*require_found(db.session.execute(query).first(), NO_FORUM))


def forum(code: str) -> Forum:
    query = _join_subject(select(Forum)).where(SubjectRow.kind == Forum.KIND, SubjectRow.code == code)
    row: Forum = require_found(db.session.scalar(query), NO_FORUM)
    return row


def _join_subject(query: Any) -> Any:
    return query.join(SubjectRow, SubjectRow.id == Forum.id).options(contains_eager(Forum.subject))


def of_place(place_id: int, before: int, limit: int) -> Sequence[Forum]:
    """Return the forums newest first; `before` is a cursor id, or 0 for the first page."""
    query = _join_subject(select(Forum)).where(SubjectRow.place_id == place_id)
    if before:
        query = query.where(Forum.id < before)
    rows: Sequence[Forum] = db.session.scalars(query.order_by(Forum.id.desc()).limit(limit)).all()
    return rows


def coming(path: str) -> Sequence[Forum]:
    return db.session.scalars(*_select_upcoming(path)).all()


@built_once
def _select_upcoming(path: str) -> Select[Forum]:
    query: Select[Forum] = _join_subject(select(Forum))
    below = starts_with(SubjectRow.path, path)
    return query.where(below, Forum.state.in_(COMING)).order_by(Forum.starts_at)


def list_unopened(proposal_ids: Sequence[int]) -> Sequence[Forum]:
    """Return the forums still to be opened about these proposals, except proposals that were carried over."""
    query: Select[Forum] = _join_subject(select(Forum)).where(
        Forum.about_id.in_(proposal_ids),
        Forum.state.in_(("called", "drawing")),
        ~exists().where(Proposal.carried_from_id == Forum.about_id),
    )
    return db.session.scalars(query.order_by(Forum.id)).all()


def about(subject_id: int) -> Sequence[Forum]:
    return db.session.scalars(*_select_about_subject(subject_id)).all()


@built_once
def _select_about_subject(subject_id: int) -> Select[Forum]:
    query: Select[Forum] = _join_subject(select(Forum))
    return query.where(Forum.about_id == subject_id).order_by(Forum.id)


def hearing_held(proposal_id: int, since: datetime | None = None) -> str | None:
    """Return the code of the latest hearing on a proposal that began after `since` and has published feedback, or
    None.

    A hearing with neither attendees nor points does not count.
    """
    came = exists().where(ForumParticipant.forum_id == Forum.id, ForumParticipant.came_at.is_not(None))
    query = (
        select(SubjectRow.code)
        .join(Forum, Forum.id == SubjectRow.id)
        .where(Forum.about_id == proposal_id, Forum.form == "hearing", Forum.state == "answered")
        .where(came | exists().where(ForumPoint.forum_id == Forum.id))
    )
    if since is not None:
        query = query.where(Forum.starts_at > since)
    return db.session.scalar(query.order_by(Forum.id.desc()).limit(1))


def next_number(code: str, year: int) -> int:
    """Return the sequence number, from 1, for the next forum in a year of the community with this code."""
    query = select(func.count()).where(
        SubjectRow.kind == Forum.KIND, SubjectRow.code.startswith(f"{code}-{year}-T", autoescape=True)
    )
    return (db.session.scalar(query) or 0) + 1


def proposal_of(place_id: int, code: str) -> Proposal | None:
    query = (
        select(Proposal)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.place_id == place_id, SubjectRow.code == code, Proposal.submitted_at.is_not(None))
    )
    return db.session.scalar(query)


def parts(forum_id: int) -> Sequence[ForumPart]:
    """Return a forum's organisers (host, note-taker, experts) in the order entered."""
    query = select(ForumPart).where(ForumPart.forum_id == forum_id)
    return db.session.scalars(query.order_by(ForumPart.id)).all()


class Participant(NamedTuple):
    """A forum participant, with their public name (`public`) and roll code (`entry`)."""

    row: ForumParticipant
    public: str
    entry: str

    @property
    def shown(self) -> str:
        return self.row.name or self.public


class NumberedParticipant(NamedTuple):
    """A forum participant, with the household and list number that distinguish people of the same name."""

    row: ForumParticipant
    public: str
    entry: str
    household: str
    number: int
    """Position in the list, from 1. It does not change when others leave."""

    @property
    def shown(self) -> str:
        return self.row.name or self.public


def participants(forum_id: int) -> list[Participant]:
    """Return all of a forum's participants and invitees in order, including those who dropped out."""
    return [Participant(item.row, item.public, item.entry) for item in numbered(forum_id)]


def numbered(forum_id: int) -> list[NumberedParticipant]:
    """Return all of a forum's participants, including those who dropped out, each with household and list number."""
    place = select(SubjectRow.place_id).where(SubjectRow.id == forum_id).scalar_subquery()
    is_on_roll = (RollEntry.place_id == place) & RollEntry.removed_at.is_(None)
    query = (
        select(
            ForumParticipant,
            func.coalesce(Person.public_name, ""),
            func.coalesce(RollEntry.code, ""),
            func.coalesce(RollEntry.household, ""),
            func.row_number().over(order_by=ForumParticipant.id),
        )
        .outerjoin(Person, Person.id == ForumParticipant.person_id)
        .outerjoin(RollEntry, (RollEntry.person_id == ForumParticipant.person_id) & is_on_roll)
        .where(ForumParticipant.forum_id == forum_id)
        .order_by(ForumParticipant.id)
    )
    return [NumberedParticipant(*row) for row in db.session.execute(query)]


class Invitee(NamedTuple):
    """The fields of a participant that the random draw needs."""

    person_id: int | None
    code: str
    state: str


def list_invitees(forum_id: int) -> list[Invitee]:
    """Return each participant's id, draw code and state.

    Skip names and redaction lookups, so that this is cheap enough for write transactions.
    """
    return [Invitee(*row) for row in db.session.execute(*_select_invitees(forum_id))]


@built_once
def _select_invitees(forum_id: int) -> Select[int | None, str, str]:
    query = select(ForumParticipant.person_id, ForumParticipant.code, ForumParticipant.state)
    return query.where(ForumParticipant.forum_id == forum_id).order_by(ForumParticipant.id)


def count_attendees(rows: Iterable[Participant | NumberedParticipant]) -> int:
    """Count the distinct forum participants who checked in; a person with several rows counts once."""
    return len({item.row.person_id or -item.row.id for item in rows if item.row.came_at is not None})


def participant(forum_id: int, participant_id: int) -> ForumParticipant | None:
    query = select(ForumParticipant).where(
        ForumParticipant.forum_id == forum_id, ForumParticipant.id == participant_id
    )
    return db.session.scalar(query)


def of_person(forum_id: int, person_id: int) -> ForumParticipant | None:
    """Return a person's current participant row in a forum, or None if they have none or dropped out."""
    query = select(ForumParticipant).where(
        ForumParticipant.forum_id == forum_id,
        ForumParticipant.person_id == person_id,
        ForumParticipant.state != inline_literal("out"),
    )
    return db.session.scalar(query.order_by(ForumParticipant.id.desc()).limit(1))


def taking_part(forum_id: int) -> int:
    query = select(func.count()).where(
        ForumParticipant.forum_id == forum_id, ForumParticipant.state == "taking_part"
    )
    return db.session.scalar(query) or 0


def points(forum_id: int) -> Sequence[ForumPoint]:
    query = select(ForumPoint).where(ForumPoint.forum_id == forum_id)
    return db.session.scalars(query.order_by(ForumPoint.number)).all()


class DrawCandidate(NamedTuple):
    """A resident on the roll, with the attributes by which a draw is stratified."""

    person_id: int
    grid: str | None
    age_band: str | None
    sex: str | None


def population(place_id: int) -> list[DrawCandidate]:
    query = (
        select(RollEntry.person_id, Place.code, RollEntry.age_band, RollEntry.sex)
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    )
    return [DrawCandidate(*row) for row in db.session.execute(query.order_by(RollEntry.id))]


def cells(forum_id: int) -> dict[str, tuple[str, ...]]:
    """Map each pseudonymous code to its published stratum, a tuple such as grid and age band."""
    cell_by_code: dict[str, tuple[str, ...]] = {}
    for row in db.session.scalars(select(ForumCell).where(ForumCell.forum_id == forum_id)):
        cell_by_code |= dict.fromkeys([row.code, *row.others.split()], tuple(row.cell.split("|")))
    return cell_by_code


def list_drawn_codes(lot_id: int) -> Sequence[str]:
    query = select(DrawEntrant.code).where(DrawEntrant.lot_id == lot_id).order_by(DrawEntrant.rank)
    return db.session.connection().scalars(query).all()


def drawn_as(lot_id: int, code: str) -> int:
    return db.session.get_one(DrawEntrant, (lot_id, code)).member_id


def list_draw_order(lot_id: int) -> list[tuple[str, int]]:
    """Return a completed random draw's (code, person id) pairs in the order drawn."""
    query = select(DrawEntrant.code, DrawEntrant.member_id).where(DrawEntrant.lot_id == lot_id)
    return [(row[0], row[1]) for row in db.session.connection().execute(query.order_by(DrawEntrant.rank))]


def my_code(lot_id: int, person_id: int) -> str | None:
    """Return a person's code in a random draw, whether or not it has run yet, or None."""
    query = select(DrawEntrant.code).where(DrawEntrant.lot_id == lot_id, DrawEntrant.member_id == person_id)
    return db.session.scalar(query) or waiting_code(lot_id, person_id)


def list_overdue_feedback(now: datetime) -> Sequence[Forum]:
    query = _join_subject(select(Forum)).where(
        Forum.state == "held", Forum.feedback_due_at <= now, Forum.overdue_at.is_(None)
    )
    rows: Sequence[Forum] = db.session.scalars(query.order_by(Forum.feedback_due_at)).all()
    return rows


def list_abandoned(before: datetime) -> Sequence[Forum]:
    """Return the forums due to start at or before `before` that have been neither concluded nor cancelled."""
    query = _join_subject(select(Forum)).where(Forum.state.in_(COMING), Forum.starts_at <= before)
    rows: Sequence[Forum] = db.session.scalars(query.order_by(Forum.id)).all()
    return rows


def list_unresponsive_invitees(now: datetime) -> Sequence[ForumParticipant]:
    """Return the drawn invitees whose reply deadline has passed, for forums that have not yet started."""
    query = (
        select(ForumParticipant)
        .join(Forum, Forum.id == ForumParticipant.forum_id)
        .where(
            ForumParticipant.state == "asked",
            ForumParticipant.reply_until <= now,
            Forum.state == "drawing",
            Forum.starts_at > now,
        )
    )
    return db.session.scalars(query.order_by(ForumParticipant.id)).all()
