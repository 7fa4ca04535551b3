"""Find and list an area's residents and office holders by name, for staff who choose a person."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, exists, select, union

from micro_projects.community.people import queries
from micro_projects.community.people.deaths.queries import is_deceased
from micro_projects.community.people.encrypted_field_queries import sealed_fields
from micro_projects.community.people.identity import phone_forms
from micro_projects.community.people.matching import bare
from micro_projects.community.people.models import Account, Person, RoleHolding, RollEntry
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats
from micro_projects.community.people.rules import NO_ENTRY, UNNAMED
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.kernel.text import public_name
from micro_projects.web.access import may
from micro_projects.web.formatting import ZONE

_LONGEST_ROLL = 200
"""Residents of a longer roll are found by typing their name."""

AMBIGUOUS_NAME = Refusal(
    "ambiguous_name",
    N_("有多人名为“%(name)s”。"),
    N_("请在姓名后加注手机号或房号，以空格分隔。"),
    422,
)
_LOGIN_OR_NAME = Refusal(
    "login_or_name",
    N_("“%(name)s”既是一人的账号，又是另一人的姓名。"),
    N_("请填写姓名，并在姓名后加注手机号或房号，以空格分隔。"),
    422,
)
NAME_IN_USE = Refusal(
    "name_in_use",
    N_("%(name)s已有登记记录。"),
    N_("如为同一人，请选择已登记的人员；如仅为同名，请填写电话。"),
    422,
)


class KnownPerson(NamedTuple):
    """A person with their full name and what tells them from a namesake. Unknown values are empty."""

    id: int
    token: str
    name: str
    phone: str
    household: str
    login: str
    is_registered: bool
    """Whether they are on a roll or ever held a role."""

    @property
    def label(self) -> str:
        return " · ".join(filter(None, (self.name, self.household or self.login)))


def load_people(person_ids: Sequence[int]) -> dict[int, KnownPerson]:
    return {person.id: person for person in _load_matching(Person.id.in_(person_ids))}


def list_choices(place: Place) -> list[KnownPerson]:
    """Return an area's past and present office holders and, where a small roll goes by name, its residents."""
    is_listed = Person.id.in_(_select_holders([place.path]))
    if not place.needs_id_number and queries.roll_size(place.id) <= _LONGEST_ROLL:
        is_listed = Person.id.in_(union(_select_holders([place.path]), _select_residents(place)))
    return _load_matching(is_listed, _is_active())


def list_unlisted_holders(place: Place) -> list[KnownPerson]:
    """Return the people on no roll who were ever in office in or above an area."""
    holders = _select_holders(queries.list_ancestor_paths(place.path))
    return _load_matching(Person.id.in_(holders), RollEntry.id.is_(None), _is_active())


def list_namesakes(place: Place, name: str, *, with_former: bool = False) -> list[KnownPerson]:
    """Return the people of this name.

    Search the roll and all who ever held office in or above it; `with_former` adds those who left.
    """
    ever_listed = select(RollEntry.person_id).filter_by(place_id=place.id).correlate(None)
    residents = ever_listed if with_former else _select_residents(place)
    local = union(_select_holders(queries.list_ancestor_paths(place.path)), residents)
    people = _load_matching(
        Person.id.in_(local), Person.public_name.in_({name, public_name(name)}), _is_active()
    )
    return [person for person in people if bare(person.name) == bare(name)]


def find_person(
    place: Place, name: str, *, phone: str = "", household: str = "", with_former: bool = False
) -> KnownPerson | None:
    """Return the namesake whom the details confirm, or else the only one, unless they contradict."""
    people = list_namesakes(place, name, with_former=with_former)
    if not (phone or household):
        return _require_unambiguous(people, name)
    if confirmed := _filter_confirmed(people, phone, household):
        return _require_unambiguous(confirmed, name)
    # among namesakes, a mistyped detail must not select the one of whom nothing is known
    if len(people) != 1 or (phone and people[0].phone) or (household and people[0].household):
        return None
    return people[0]


def find_typed(place: Place, typed: str, *, with_former: bool = False) -> KnownPerson | None:
    """Return the person meant by a full name. A phone number or household that follows it must be theirs."""
    if person := find_person(place, typed, with_former=with_former):
        return person
    name, _space, detail = typed.rpartition(" ")
    people = list_namesakes(place, name, with_former=with_former) if name else []
    return _require_unambiguous(_filter_confirmed(people, detail, detail), name)


def find_by_login_or_name(place: Place, typed: str, *, with_former: bool = False) -> KnownPerson | None:
    """People choose their own logins, so a login must not outrank a neighbour's name."""
    account = queries.account(typed)
    if account is None:
        return find_typed(place, typed, with_former=with_former)
    namesakes = list_namesakes(place, typed, with_former=with_former)
    require(all(person.id == account.person_id for person in namesakes), _LOGIN_OR_NAME, name=typed)
    return load_people([account.person_id])[account.person_id]


def _filter_confirmed(people: Sequence[KnownPerson], phone: str, household: str) -> list[KnownPerson]:
    return [
        person
        for person in people
        if phone_forms(phone) & phone_forms(person.phone)
        or compare_flats(household, person.household) is FlatMatch.SAME
    ]


def _require_unambiguous(people: Sequence[KnownPerson], name: str) -> KnownPerson | None:
    require(len(people) < 2, AMBIGUOUS_NAME, name=name)
    return people[0] if people else None


def resolve_roll_code(by: Actor, place_id: int, typed: str) -> str:
    """Turn a typed name into its roll code, and leave any other text as it is.

    Only those who may read the roll can use names, so that nobody else learns who is on it.
    """
    typed = typed.strip()
    place = db.session.get_one(Place, place_id)
    person = find_typed(place, typed) if may(by, "people.roll", place.id, place.path) else None
    entry = queries.entry_of(person.id) if person else None
    return entry.code if entry else typed


def get_typed_entry(by: Actor, place_id: int, typed: str) -> RollEntry:
    """Return the entry whose name or code was typed in a form. An unknown one is wrong input, not a missing page."""
    code = resolve_roll_code(by, place_id, typed)
    query = select(RollEntry).filter_by(code=code, place_id=place_id, removed_at=None)
    return require_found(db.session.scalar(query), replace(NO_ENTRY, status=422))


def list_role_accounts(role: str, now: datetime, *conditions: ColumnElement[bool]) -> list[KnownPerson]:
    """Return the people with an account who hold a role today in any area, and meet `conditions`."""
    today = now.astimezone(ZONE).date()
    holders = select(RoleHolding.person_id).where(
        RoleHolding.role == role,
        RoleHolding.from_on <= today,
        RoleHolding.until_on.is_(None) | (RoleHolding.until_on > today),
    )
    return _load_matching(
        Person.id.in_(holders), Account.login.is_not(None), Account.closed_at.is_(None), *conditions
    )


def _is_active() -> ColumnElement[bool]:
    return Account.closed_at.is_(None) & ~is_deceased(Person.id)


def _select_holders(paths: Sequence[str]) -> Select[int]:
    query = select(RoleHolding.person_id).join(Place, Place.id == RoleHolding.place_id)
    return query.where(Place.path.in_(paths), RoleHolding.role.not_in(UNNAMED))


def _select_residents(place: Place) -> Select[int]:
    return select(RollEntry.person_id).filter_by(place_id=place.id, removed_at=None).correlate(None)


def _load_matching(*conditions: ColumnElement[bool]) -> list[KnownPerson]:
    query = (
        select(Person, RollEntry.household, Account.login, exists().where(RoleHolding.person_id == Person.id))
        .outerjoin(RollEntry, (RollEntry.person_id == Person.id) & RollEntry.removed_at.is_(None))
        .outerjoin(Account, Account.person_id == Person.id)
        .where(*conditions)
        .order_by(Person.id)
    )
    rows = db.session.execute(query).all()
    vault = queries.vault()
    details = {
        (person_id, kind): vault.open(wrapped, kind, ciphertext)
        for person_id, kind, ciphertext, wrapped in sealed_fields(
            [row[0].id for row in rows], ("name", "phone", "address")
        )
    }
    return [
        KnownPerson(
            id=person.id,
            token=person.token,
            name=details.get((person.id, "name")) or person.public_name,
            phone=details.get((person.id, "phone"), ""),
            household=household or ("" if held_role else details.get((person.id, "address"), "")),
            login=login or "",
            is_registered=bool(household or held_role),
        )
        for person, household, login, held_role in rows
    ]
