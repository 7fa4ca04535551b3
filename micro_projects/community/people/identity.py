"""Match incoming people to existing ones, by ID number or else by phone and name, to avoid duplicates."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple, Protocol

from sqlalchemy import exists, select

from micro_projects.community.people import actions, queries
from micro_projects.community.people.activation.queries import administered
from micro_projects.community.people.matching import bare
from micro_projects.community.people.models import PersonSecret
from micro_projects.community.people.roll.blind_index_rules import part_of
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.tables.cell_types import compact, telephone

AT_ONCE = 500


class IdentityDetails(Protocol):
    """A person's identifying details; unknown ones are empty."""

    @property
    def name(self) -> str: ...
    @property
    def national_id(self) -> str: ...
    @property
    def phone(self) -> str: ...


class Newcomer(NamedTuple):
    """A person's details as given in a form or file."""

    name: str
    national_id: str = ""
    phone: str = ""


def match_people(said: Sequence[IdentityDetails]) -> list[int | None]:
    """Return the existing person id for each entry, in order, or None if new. Three queries per 500.

    Different ID numbers are always different people. Without a matching number, phone and name must match exactly
    one person.
    """
    by_number = queries.find_by_national_ids([person.national_id for person in said if person.national_id])
    matches = by_phone([None if person.national_id in by_number else person for person in said])
    return [
        by_number.get(person.national_id, phone_match)
        for person, phone_match in zip(said, matches, strict=True)
    ]


def by_phone(said: Sequence[IdentityDetails | None]) -> list[int | None]:
    """Return, in order, the id of the one person with each entry's phone and name, or None."""
    matches: list[int | None] = [None] * len(said)
    candidates = [
        (position, person) for position, person in enumerate(said) if person and person.phone and person.name
    ]
    for start in range(0, len(candidates), AT_ONCE):
        batch = dict(candidates[start : start + AT_ONCE])
        for position, person_id in zip(batch, _match_batch_by_phone([*batch.values()]), strict=True):
            matches[position] = person_id
    return matches


def _match_batch_by_phone(identities: Sequence[IdentityDetails]) -> list[int | None]:
    vault = queries.vault()
    forms = [{vault.index("phone", form) for form in phone_forms(person.phone)} for person in identities]
    number = get_alias(PersonSecret, "number")
    numbered = exists().where(number.person_id == PersonSecret.person_id, number.kind == "national_id")
    query = select(PersonSecret.blind_index, PersonSecret.person_id, numbered).where(
        PersonSecret.kind == "phone", PersonSecret.blind_index.in_(set().union(*forms))
    )
    if all(
        person.national_id for person in identities
    ):  # thousands of residents may share the community office's number
        query = query.where(~numbered)
    rows = db.session.execute(query).all()
    if not rows:
        return [None] * len(identities)
    names = queries.secrets([row[1] for row in rows], "name")
    by_phone_and_name: defaultdict[tuple[bytes | None, str], list[tuple[int, bool]]] = defaultdict(list)
    for index, person_id, has_number in rows:
        if person_id in names:
            by_phone_and_name[index, bare(names[person_id])].append((person_id, has_number))
    matches: list[int | None] = []
    for position, person in enumerate(identities):
        name = bare(person.name)
        matching_ids = {
            person_id
            for form in forms[position]
            for person_id, has_number in by_phone_and_name[form, name]
            if not (person.national_id and has_number)
        }
        matches.append(matching_ids.pop() if len(matching_ids) == 1 else None)
    return matches


def phone_forms(phone: str) -> set[str]:
    """Return the spellings under which a phone number may be stored: as typed, compact, normalised and digits only."""
    plain = compact(phone)
    return {phone, plain, telephone(plain), "".join(filter(str.isdigit, plain))} - {""}


def person_for(by: Actor, said: IdentityDetails, now: datetime, *, in_full: bool = False) -> int:
    """Return the id of the person with these identifying details, creating one if needed. `in_full` unmasks their
    public name.

    A match without an ID number gets the given one, if `by` is the CLI or their administrator.
    """
    person_id = match_people([said])[0]
    if person_id is None:
        return actions.add_person(
            by, said.name, now, in_full=in_full, national_id=said.national_id, phone=said.phone
        ).id
    if in_full:
        actions.unmask_name(person_id)
    if said.national_id and (not by.person_id or administered(by, person_id)):
        keep_number(person_id, said.national_id)
    return person_id


def keep_number(person_id: int, national_id: str) -> None:
    """Store a first ID number. It can open the account, so the caller checks permission and audits."""
    vault = queries.vault()
    kind = "national_id"
    existing = select(PersonSecret.id).where(PersonSecret.person_id == person_id, PersonSecret.kind == kind)
    if not national_id or db.session.scalar(existing) or (key := queries.key_of(person_id)) is None:
        return
    part = vault.seal(key, kind, part_of(national_id))
    index = vault.index(kind, national_id)
    db.session.add(PersonSecret(person_id=person_id, kind=kind, ciphertext=part, blind_index=index))
    if (entry := queries.entry_of(person_id)) is not None:
        entry.has_clues = None
    db.session.flush()
