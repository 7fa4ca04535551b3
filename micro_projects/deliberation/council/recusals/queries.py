"""Queries on recusals and recusal challenges."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import NotNullable, Select, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.recusals.models import Challenge, Recusal
from micro_projects.deliberation.council.recusals.rules import NO_CHALLENGE
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found


class OpenChallenge(NamedTuple):
    """A recusal challenge, in any state, with the names needed to display it."""

    id: int
    item_id: int
    number: int
    """The agenda item's number."""
    person_id: int
    name: str
    by_id: int
    by_name: str
    reason: str
    state: str
    at: datetime


@cache
def _select_challenges() -> Select[*tuple[Any, ...]]:
    target = aliased(Person)
    challenger = aliased(Person)
    return (
        select(
            Challenge.id,
            Challenge.item_id,
            AgendaItem.number,
            Challenge.person_id,
            target.public_name,
            Challenge.by_id,
            challenger.public_name,
            Challenge.reason,
            Challenge.state,
            Challenge.at,
        )
        .join(AgendaItem, AgendaItem.id == Challenge.item_id)
        .join(target, target.id == Challenge.person_id)
        .join(challenger, challenger.id == Challenge.by_id)
        .order_by(AgendaItem.number, Challenge.id)
    )


def open_challenges(item_id: int) -> list[OpenChallenge]:
    """Return the earliest open request against each member; these are voted on when the item opens."""
    first_by_member: dict[int, OpenChallenge] = {}
    for row in db.session.execute(*_select_open_challenges(item_id)):
        first_by_member.setdefault(row[3], OpenChallenge(*row))
    return list(first_by_member.values())


@built_once
def _select_open_challenges(item_id: int) -> Select[*tuple[Any, ...]]:
    return _select_challenges().where(Challenge.item_id == item_id, Challenge.state == "open")


def challenges_in(session_id: int) -> list[OpenChallenge]:
    rows = db.session.execute(_select_challenges().where(AgendaItem.session_id == session_id))
    return [OpenChallenge(*row) for row in rows]


class RecusedMember(NamedTuple):
    name: str
    source: str
    reason: str
    person_id: int = 0


def list_recused_from(subject_ids: Sequence[int]) -> set[int]:
    query = select(Recusal.person_id).join(AgendaItem, AgendaItem.id == Recusal.item_id)
    return set(db.session.scalars(query.where(AgendaItem.subject_id.in_(subject_ids))))


def list_recused_by_item(session_id: int) -> dict[int, list[RecusedMember]]:
    query = (
        select(Recusal.item_id, Person.public_name, Recusal.source, Recusal.reason, Person.id)
        .join(AgendaItem, AgendaItem.id == Recusal.item_id)
        .join(Person, Person.id == Recusal.person_id)
        .where(AgendaItem.session_id == session_id)
    )
    by_item: dict[int, list[RecusedMember]] = {}
    for row in db.session.execute(query.order_by(Recusal.id)):
        by_item.setdefault(row[0], []).append(RecusedMember(*row[1:]))
    return by_item


def items(session_id: int) -> Sequence[AgendaItem]:
    query = select(AgendaItem).where(AgendaItem.session_id == session_id)
    return db.session.scalars(query.order_by(AgendaItem.number)).all()


def challenge(challenge_id: int) -> Challenge:
    return require_found(db.session.get(Challenge, challenge_id), NO_CHALLENGE)


def still_open(item_id: int, person_id: int) -> list[Challenge]:
    query = select(Challenge).where(
        Challenge.item_id == item_id, Challenge.person_id == person_id, Challenge.state == "open"
    )
    return list(db.session.scalars(query.order_by(Challenge.id)))


def has_challenged(item_id: int, person_id: int, by_id: int) -> bool:
    """Return whether `by_id` has already requested the recusal of `person_id` from this item."""
    query = select(Challenge.id).where(
        Challenge.item_id == item_id, Challenge.person_id == person_id, Challenge.by_id == by_id
    )
    return db.session.scalar(query) is not None


def is_recused(item_id: int, person_id: int) -> bool:
    query = select(Recusal.id).where(Recusal.item_id == item_id, Recusal.person_id == person_id)
    return db.session.scalar(query) is not None


def left_open() -> list[tuple[int, datetime]]:
    """Return (id, item's last change) for requests still open after their item or session ended."""
    query = (
        select(Challenge.id, AgendaItem.state_since)
        .join(AgendaItem, AgendaItem.id == Challenge.item_id)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .where(
            Challenge.state == "open",
            or_(
                AgendaItem.state.in_(("decided", "put_off")),
                CouncilSession.state.not_in(("convened", "checking_in", "open")),
            ),
        )
    )
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(Challenge.id))]


def list_ordered_recusals(item_ids: Sequence[int]) -> list[tuple[int, int]]:
    """Return (item id, person id) for the sub-district's orders from earlier agendas on the matter."""
    return [(row[0], row[1]) for row in db.session.execute(*_select_ordered_recusals(item_ids))]


@built_once
def _select_ordered_recusals(item_ids: Sequence[int]) -> Select[int, int]:
    earlier_item = aliased(AgendaItem)
    return (
        select(AgendaItem.id, NotNullable(Motion.target_id))
        .join(
            earlier_item,
            (earlier_item.subject_id == AgendaItem.subject_id) & (earlier_item.purpose == AgendaItem.purpose),
        )
        .join(Motion, Motion.item_id == earlier_item.id)
        .where(AgendaItem.id.in_(item_ids), Motion.kind == "recuse", Motion.state == "granted")
    )
