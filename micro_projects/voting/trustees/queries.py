"""Queries for key trustees and the rounds that are waiting for them."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from sqlalchemy import ColumnElement, func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person
from micro_projects.extensions import db
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees.mnemonics import NEEDED, SHARES
from micro_projects.voting.trustees.models import KeyShare, KeySplit
from micro_projects.voting.trustees.rules import SEATS


def has_trustees(round_: Round) -> bool:
    """Return whether the round uses key trustees: residents vote and the cycle rules require them."""
    return round_.keepers and round_.public_key is not None


def split_of(round_id: int) -> KeySplit | None:
    return db.session.get(KeySplit, round_id)


def list_taken_shares(round_id: int) -> Sequence[KeyShare]:
    return db.session.scalars(select(KeyShare).where(KeyShare.round_id == round_id)).all()


def filter_valid_shares(round_: Round, taken: Sequence[KeyShare], now: datetime) -> list[KeyShare]:
    """Omit unconfirmed shares whose trustee has left the role; those seats are free again."""
    if round_.state != "frozen" or all(share.confirmed_at for share in taken):
        return list(taken)
    return _filter_confirmed_or_in_office(taken, people_queries.holders(round_.path, now, tuple(SEATS)))


def _filter_confirmed_or_in_office(
    key_shares: Sequence[KeyShare], holders: Sequence[people_queries.Holder]
) -> list[KeyShare]:
    """Return the key shares that count: those confirmed, or whose holder still has the seat's role."""
    offices = {(holder.person_id, holder.role) for holder in holders}
    return [share for share in key_shares if share.confirmed_at or (share.person_id, share.seat) in offices]


def find_barred(round_ids: Collection[int]) -> dict[tuple[int | None, str], set[int | None]]:
    """Return, by round and seat, who has been shown another seat's share, even if it was since reassigned."""
    query = select(AuditEntry.subject_id, AuditEntry.person_id, AuditEntry.facts).where(
        AuditEntry.subject_id.in_(round_ids), AuditEntry.act == "round.take_share"
    )
    barred = defaultdict(set)
    for round_id, person_id, facts in db.session.execute(query):
        for seat in SEATS.keys() - {json.loads(facts)["seat"]}:
            barred[round_id, seat].add(person_id)
    return barred


class Seat(NamedTuple):
    """One of the three trustee seats, with its share and trustee's name once taken."""

    seat: str
    share: KeyShare | None
    name: str
    holders: tuple[str, ...]
    """The names of those who could take the seat while it is free."""


def seats(round_: Round, now: datetime) -> list[Seat]:
    query = select(KeyShare, Person.public_name).join(Person, Person.id == KeyShare.person_id)
    taken_seats = {
        row[0].seat: (row[0], row[1]) for row in db.session.execute(query.filter_by(round_id=round_.id))
    }
    eligible_names: dict[str, list[str]] = {}
    confirmed = sum(share.confirmed_at is not None for share, _name in taken_seats.values())
    holders = people_queries.holders(round_.path, now, tuple(SEATS)) if confirmed < SHARES else ()
    if round_.state == "frozen":
        taken_seats = {
            valid_share.seat: taken_seats[valid_share.seat]
            for valid_share in _filter_confirmed_or_in_office(
                [row[0] for row in taken_seats.values()], holders
            )
        }
    for holder in holders:
        if not holder.acting:
            eligible_names.setdefault(holder.role, []).append(holder.name)
    return [
        Seat(seat, *taken_seats[seat], ())
        if seat in taken_seats
        else Seat(seat, None, "", tuple(eligible_names.get(seat, ())))
        for seat in SEATS
    ]


def list_eligible_people(round_: Round, seat: str, now: datetime) -> list[int]:
    """Return the ids of those who hold the seat's role in the round's community or above it."""
    return [
        holder.person_id for holder in people_queries.holders(round_.path, now, (seat,)) if not holder.acting
    ]


def may_open(round_: Round) -> bool:
    """Return whether the key allows voting to open: the round has no trustees, or the server has given up the key."""
    split = split_of(round_.id) if has_trustees(round_) else None
    return not has_trustees(round_) or (split is not None and split.given_up_at is not None)


def late_days(round_: Round, now: datetime | None = None) -> int:
    """Return the days, rounded up, that trustees delayed opening; with `now`, an ongoing delay too."""
    if not has_trustees(round_):
        return 0
    split = split_of(round_.id)
    until = (split.given_up_at if split else None) or now
    return (
        0 if until is None or until <= round_.opens_at else -((round_.opens_at - until) // timedelta(days=1))
    )


def get_closing_time(round_: Round, now: datetime) -> datetime:
    """Return the round's closing time or, while late trustees delay its opening, the earliest possible one."""
    late = round_.state == "frozen" and now > round_.opens_at
    return round_.closes_at + timedelta(days=late_days(round_, now) if late else 0)


def _match_trustee_rounds(*states: str) -> list[ColumnElement[bool]]:
    return [Round.keepers.is_(True), Round.public_key.is_not(None), Round.state.in_(states)]


def to_give_up() -> Sequence[Round]:
    """Return the frozen rounds with three confirmed shares whose key is not yet recorded as given up."""
    confirmed = (
        select(func.count())
        .where(KeyShare.round_id == Round.id, KeyShare.confirmed_at.is_not(None))
        .correlate(Round)
        .scalar_subquery()
    )
    query = select(Round).join(KeySplit, KeySplit.round_id == Round.id)
    query = query.where(KeySplit.given_up_at.is_(None), Round.state == "frozen", confirmed == SHARES)
    return db.session.scalars(query.order_by(Round.id)).all()


def to_restore() -> Sequence[Round]:
    """Return the closed rounds with at least two returned shares whose key is not yet restored."""
    returned = (
        select(func.count())
        .where(KeyShare.round_id == Round.id, KeyShare.returned_at.is_not(None))
        .correlate(Round)
        .scalar_subquery()
    )
    query = select(Round).join(KeySplit, KeySplit.round_id == Round.id)
    query = query.where(KeySplit.restored_at.is_(None), Round.state.in_(AFTER), returned >= NEEDED)
    return db.session.scalars(query.order_by(Round.id)).all()


AFTER = ("closed", "entering", "reconciled")
"""Round states in which shares can be returned."""


def untaken() -> Sequence[Round]:
    """Return the frozen rounds with trustees whose key the server has not yet given up."""
    given_up = select(KeySplit.round_id).where(KeySplit.given_up_at.is_not(None))
    query = select(Round).where(*_match_trustee_rounds("frozen"), Round.id.not_in(given_up))
    return db.session.scalars(query.order_by(Round.id)).all()


def unreturned() -> Sequence[Round]:
    """Return the closed rounds that await decryption and whose key is not yet restored."""
    query = select(Round).join(KeySplit, KeySplit.round_id == Round.id)
    query = query.where(
        KeySplit.restored_at.is_(None), Round.resolve_by == "residents", Round.opened_at.is_(None)
    )
    return db.session.scalars(query.where(Round.state.in_(AFTER)).order_by(Round.id)).all()
