"""A code ends when what it was given for is over: its owner is in or takes office, or it went astray."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, select, update

from micro_projects.community.people import queries
from micro_projects.community.people.activation import queries as codes
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.models import PersonSecret
from micro_projects.community.places.models import Place
from micro_projects.extensions import db

_AT_ONCE = 500


def end_codes(person_ids: Sequence[int], now: datetime, *only: ColumnElement[bool]) -> None:
    """The unused codes of these people serve no more. The caller's act is journalled."""
    for start in range(0, len(person_ids), _AT_ONCE):
        db.session.execute(
            update(Activation)
            .where(
                Activation.person_id.in_(person_ids[start : start + _AT_ONCE]),
                Activation.used_at.is_(None),
                Activation.ended_at.is_(None),
                *only,
            )
            .values(ended_at=now)
            .execution_options(synchronize_session=False)
        )


def end_sent(person_ids: Sequence[int], kinds: Sequence[str], now: datetime) -> None:
    """The same for codes that went to an address of one of these kinds; a slip stays."""
    channels = [channel for channel, kind in ADDRESSES.items() if kind in kinds]
    end_codes(person_ids, now, Activation.channel.in_(channels))


def after_new_role(person_id: int, now: datetime) -> None:
    """Somebody's code ends unless whoever issued it could do so now, too. The caller's act is journalled."""
    code = codes.last_code(person_id)
    if code is None or code.used_at or code.ended_at or not codes.ties([person_id], now)[person_id].roles:
        return
    if code.issued_by is None:
        stays = not code.channel  # the operator's slip; a message was asked for at /register
    else:
        issuer, place = queries.actor(code.issued_by, now), db.session.get_one(Place, code.place_id)
        stays = bool(issuer and codes.helped_by(issuer, place.path, [person_id], now))
    if not stays:
        end_codes([person_id], now)


def before_new_phones(indexes: Mapping[int, bytes | None], now: datetime) -> list[int]:
    """Telephones are about to be written, by person and keyed hash: codes sent to others end. Whose is another."""
    ids = list(indexes)
    same: set[int] = set()
    for start in range(0, len(ids), _AT_ONCE):
        query = select(PersonSecret.person_id, PersonSecret.blind_index).where(
            PersonSecret.person_id.in_(ids[start : start + _AT_ONCE]), PersonSecret.kind == "phone"
        )
        same |= {person_id for person_id, index in db.session.execute(query) if index == indexes[person_id]}
    other = [person_id for person_id in ids if person_id not in same]
    end_sent(other, ["phone"], now)
    return other
