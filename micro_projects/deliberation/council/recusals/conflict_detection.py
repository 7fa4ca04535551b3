"""Detect members' conflicts of interest in agenda items.

Five grounds are checked: being a party (author or contractor), sharing a party's household, declared kinship with a
party, a declared tie to a contractor involved, and a home or property near the site. Interests that were not
declared or mapped cannot be detected, and the page says so.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, and_, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import PersonKey, RollEntry
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council import hookspecs as council_hookspecs
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.recusals.rules import Location, ground_of, is_near
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject
from micro_projects.proposals import hookspecs as proposal_hookspecs

Pair = tuple[int, int]


class ConflictSubject(NamedTuple):
    """An item's subject to check for conflicts of interest, with the distance that counts as near."""

    kind: str
    id: int
    place_id: int
    within: int
    """Recusal distance in metres."""


def grounds_of(every: Sequence[ConflictSubject], members: Collection[int], on: date) -> list[dict[int, str]]:
    """Return {person id: first ground that applies} per subject, loading shared data only once."""
    if not every:
        return []
    place_ids = list({subject.place_id for subject in every})
    parties_of = interested_parties.find_by_subject(Subject(subject.kind, subject.id) for subject in every)
    all_parties = set().union(*parties_of.values())
    housemates = _load_housemates(place_ids, all_parties)
    kin = _load_kin(place_ids, all_parties, on)
    homes = _load_home_locations(place_ids, on)
    results = []
    for subject in every:
        parties = parties_of.get(subject.id, set())
        place_id = subject.place_id
        by_ground = {
            # First because it is more exact: a member who declared the contractor is also among the parties.
            "firm": _find_members_tied_to(place_id, _list_contractors(subject), on),
            "author": parties,
            "household": _find_related_people(parties, housemates[place_id]),
            "kin": _find_related_people(parties, kin[place_id]),
            "property": _find_members_living_near(subject, homes[place_id]),
        }
        first_grounds: dict[int, str] = {}
        for ground, person_ids in by_ground.items():
            for person_id in sorted(person_ids.intersection(members)):
                first_grounds.setdefault(person_id, ground_of(subject.kind, ground))
        results.append(first_grounds)
    return results


def close_to(place_id: int, people_: Collection[int], on: date) -> set[int]:
    """Return the ids of others who share a household with, or are declared kin of, any of these people."""
    return _find_related_people(
        people_,
        [*_load_housemates([place_id], people_)[place_id], *_load_kin([place_id], people_, on)[place_id]],
    )


def _find_related_people(parties: Collection[int], pairs: Iterable[Pair]) -> set[int]:
    """Return the ids of the people tied to one of `parties`.

    `pairs` are (person, relative or housemate); the parties themselves are left out.
    """
    return {other for person_id, other in pairs if person_id in parties and other not in parties}


def _list_contractors(subject: ConflictSubject) -> set[str]:
    """Return the credit codes of the companies involved in an agenda item's subject."""
    return (
        set(council_hookspecs.list_involved_firms(subject.kind, subject.id))
        if council_hookspecs.list_involved_firms.is_implemented(subject.kind)
        else set()
    )


def site(kind: str, subject_id: int) -> Location | None:
    """Return a subject's map location, or None if it has none."""
    location = (
        proposal_hookspecs.get_location(kind, subject_id)
        if proposal_hookspecs.get_location.is_implemented(kind)
        else None
    )
    return Location(*location) if location else None


def _group_by_place(rows: Iterable[Sequence[Any]]) -> dict[int, list[tuple[int, Any]]]:
    pairs = defaultdict(list)
    for place_id, person_id, value in rows:
        pairs[place_id].append((person_id, value))
    return pairs


def _load_housemates(place_ids: Sequence[int], parties: Collection[int]) -> dict[int, list[Pair]]:
    """Return (person id, housemate id) pairs; each of `parties` is also paired with themselves."""
    rows = db.session.execute(*_select_housemates(place_ids, [*parties])).all() if parties else []
    return _group_by_place(rows)


@built_once
def _select_housemates(place_ids: Sequence[int], parties: Sequence[int]) -> Executable:
    party = aliased(RollEntry)
    query = select(party.place_id, party.person_id, RollEntry.person_id).join(
        party, and_(party.place_id == RollEntry.place_id, party.household == RollEntry.household)
    )
    return query.where(
        (party.place_id + 0).in_(place_ids),  # "+ 0" forces lookup by person, not a scan of the roll
        party.household != "",
        RollEntry.removed_at.is_(None),
        party.removed_at.is_(None),
        party.person_id.in_(parties),
    )


def _build_in_force_conditions(place_ids: Sequence[int], on: date) -> tuple[ColumnElement[bool], ...]:
    return (
        Interest.place_id.in_(place_ids),
        Interest.since_on <= on,
        or_(Interest.until_on.is_(None), Interest.until_on > on),
    )


def _load_kin(place_ids: Sequence[int], parties: Collection[int], on: date) -> dict[int, list[Pair]]:
    """Return the declared kinships that involve one of `parties`, as person id pairs in both directions."""
    declared = db.session.execute(*_select_declared_kin(place_ids, [*parties], on)).all() if parties else []
    return _group_by_place(
        [*declared, *((place_id, other, person_id) for place_id, person_id, other in declared)]
    )


@built_once
def _select_declared_kin(place_ids: Sequence[int], parties: Sequence[int], on: date) -> Executable:
    return select(Interest.place_id, Interest.person_id, Interest.kin_id).where(
        *_build_in_force_conditions(place_ids, on),
        Interest.kin_id.is_not(None),
        or_(Interest.kin_id.in_(parties), Interest.person_id.in_(parties)),
    )


def _find_members_tied_to(place_id: int, codes: Collection[Any], on: date) -> set[int]:
    """Return the ids of members with a declared interest in any organisation with one of these credit codes."""
    if not codes:
        return set()
    query = select(Interest.person_id).where(
        *_build_in_force_conditions([place_id], on), Interest.credit_code.in_(codes)
    )
    return set(db.session.scalars(query))


def _load_home_locations(place_ids: Sequence[int], on: date) -> dict[int, list[tuple[int, Location]]]:
    """Return (person id, location) for homes and properties. The decrypted points are never shown."""
    return _group_by_place(
        (place_id, owner_id, home)
        for place_id, owner_id, ciphertext, wrapped in db.session.execute(
            *_select_home_locations(place_ids, on)
        )
        if (home := decrypt_location(wrapped, ciphertext))
    )


@built_once
def _select_home_locations(place_ids: Sequence[int], on: date) -> Executable:
    """Build the query for declared property locations in force, each with its owner's wrapped key."""
    return (
        select(Interest.place_id, Interest.person_id, Interest.point, PersonKey.wrapped)
        .join(PersonKey, PersonKey.person_id == Interest.person_id)
        .where(
            *_build_in_force_conditions(place_ids, on),
            Interest.point.is_not(None),
            PersonKey.wrapped.is_not(None),
        )
    )


def _find_members_living_near(subject: ConflictSubject, homes: Sequence[tuple[int, Location]]) -> set[int]:
    """Return the members whose home or property is close enough to the site to require recusal."""
    location = site(subject.kind, subject.id) if homes else None
    return {
        owner_id
        for owner_id, home in homes
        if location is not None and is_near(home, location, subject.within)
    }


POINT = "interest_point"
"""Context label to which the vault binds an encrypted location."""


def encrypt_location(wrapped: bytes, at: Location) -> bytes:
    """Encrypt a location for storage with the member's wrapped data key."""
    return people_queries.vault().seal(wrapped, POINT, f"{at.lon},{at.lat}")


def decrypt_location(wrapped: bytes, kept: bytes) -> Location | None:
    """Decrypt a member's stored property location with their wrapped data key; None if that key is lost."""
    point = people_queries.vault().open(wrapped, POINT, kept)
    return Location(*map(int, point.split(","))) if point else None
