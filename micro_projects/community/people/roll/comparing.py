"""A file's lines beside the roll as it stands: read in a few statements, outside any act."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.people import queries
from micro_projects.community.people.activation.queries import in_office_beyond
from micro_projects.community.people.identity import by_phone, phone_forms
from micro_projects.community.people.models import FORMER_PHONE, Person, PersonKey, PersonSecret, RollEntry
from micro_projects.community.people.roll import household_rules, seen
from micro_projects.community.people.roll.comparison_rules import (
    NUMBER,
    NUMBER_OF_ANOTHER,
    PHONE,
    Brought,
    Comparison,
    Standing,
    compare,
)
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Note
from micro_projects.tables.rows import Fault
from micro_projects.web.context import now

BY_PHONE = N_("第%(line)d行的%(name)s只凭姓名和电话认作已经登记过的人；是另一个人的，请空着这一行的电话。")


class Key(NamedTuple):
    """What it takes to mend somebody's details."""

    wrapped: bytes
    shown: str
    """The public name now: masked, or in full for who holds an office."""


class There(NamedTuple):
    """Where somebody stands who is not on this roll."""

    entry_id: int
    place: Place


@dataclass(frozen=True, slots=True)
class Renewal:
    """What a file would do to a community's roll, and what is known of those who are new on it."""

    place: Place
    comparison: Comparison
    persons: Mapping[bytes, int]
    """By hashed identity number: those known already, from an office or an earlier year."""
    elsewhere: Mapping[int, There]
    """By person: those of them who stand on another community's roll."""
    seen: int
    """The journal's last number when all this was read."""
    keys: Mapping[int, Key] = field(repr=False)
    """Of each person whose details change, or who is known already and new here, if they may be written."""
    outdated: int = 0
    """How many lines have a telephone that was replaced by hand: they are read as if they had none."""
    in_office: int = 0
    """How many would change number or telephone of somebody in office, which whoever brings the file may not.

    A line is counted once: here only where more of it is passed over than an outdated telephone.
    """
    lines: Sequence[RollLine] = field(default=(), repr=False)
    """With their households as they would be kept."""
    respelt: dict[str, str] = field(default_factory=dict)
    numberless: Container[bytes | None] = field(default=(), repr=False)
    """Those of `persons` who are known by name and telephone alone."""

    def guesses(self) -> list[Note]:
        """The new lines that are taken for somebody without an identity number."""
        lines = (one.line for one in self.comparison.new if one.number in self.numberless)
        return [Note(BY_PHONE, {"line": one.line, "name": one.name}) for one in lines]

    def doubts(self) -> list[Note]:
        """Households that look like several, or like one."""
        return household_rules.doubts(self.lines, self.comparison.gone, self.respelt)

    @property
    def arrivals(self) -> list[tuple[Brought, There]]:
        """New here, and on another roll still."""
        told = ((one, self.persons.get(one.number or b"", 0)) for one in self.comparison.new)
        return [(one, self.elsewhere[person]) for one, person in told if person in self.elsewhere]

    def digest(self) -> str:
        """What was shown, so that what is done is just that."""
        found = self.comparison
        parts = (
            [one.line.line for one in found.new],
            sorted(one.entry_id for one in found.gone),
            sorted((one.was.entry_id, sorted(one.what)) for one in found.changed),
            sorted(self.elsewhere),
        )
        return hashlib.sha256(repr(parts).encode()).hexdigest()[:32]


def renewal(place: Place, lines: Sequence[RollLine], by: Actor = CLOCK_ACTOR) -> Renewal:
    """Compare a file that `by` brings with a roll; six statements, and a few for each 500 who are new or changed."""
    since = seen.get_last_audit_id()
    vault, on_roll = queries.vault(), standing(place.id)
    if any(line.bare for line in lines):
        grids = {grid.id: grid.name for grid in places.grids(place.id)}
        lines = [*household_rules.with_grids(lines, on_roll, grids)]
    lines, respelt = household_rules.as_on_roll(lines, on_roll)
    brought = [
        Brought(
            line,
            vault.index("national_id", line.national_id) if line.national_id else None,
            vault.index("phone", line.phone) if line.phone else None,
        )
        for line in lines
    ]
    found = compare(brought, on_roll)
    persons = known([one.number for one in found.new if one.number])
    numberless = _numberless(found, persons, on_roll)
    persons |= numberless
    stay_so = in_office_beyond(by, place.path, [*numberless.values()], now()) if by.person_id else set()
    outdated = {one: _without_phone(one) for one in _outdated(found, persons)}
    in_office = _in_office(by, place, found, persons) if by.person_id else {}
    in_office = {one: read for one, read in in_office.items() if read.line != outdated.get(one, one).line}
    if without := outdated | in_office:
        found = compare([without.get(one, one) for one in brought], on_roll)
    found.faults.extend(_numbers_of_others(found))
    there = _elsewhere(list(persons.values()))
    coming = [person for person in persons.values() if person not in stay_so]
    keys = _keys([*coming, *(one.was.person_id for one in (*found.changed, *found.older))])
    passed = len(without) - len(in_office), len(in_office) + len(stay_so)
    return Renewal(place, found, persons, there, since, keys, *passed, lines, respelt, numberless)


def _numberless(
    found: Comparison, persons: Mapping[bytes, int], on_roll: Sequence[Standing]
) -> dict[bytes, int]:
    """By the number that the file brings: the new who are known by name and telephone, where only one line fits."""
    fitting = by_phone([None if one.number in persons else one.line for one in found.new])
    meant = Counter([*fitting, *(one.person_id for one in on_roll)])
    return {
        one.number: person
        for one, person in zip(found.new, fitting, strict=True)
        if one.number and person and meant[person] == 1
    }


def _numbers_of_others(found: Comparison) -> list[Fault]:
    """The lines that would give somebody, known by their name, an identity number that leads to another."""
    lines = {one.now.number: one.now.line.line for one in found.of(NUMBER) if one.now.number}
    return [Fault(line, NUMBER_OF_ANOTHER) for line in sorted(lines[one] for one in known([*lines]))]


def _without_phone(one: Brought) -> Brought:
    return Brought(replace(one.line, phone=""), one.number, None)


def _in_office(
    by: Actor, place: Place, found: Comparison, persons: Mapping[bytes, int]
) -> dict[Brought, Brought]:
    """The lines that would lead into the account of somebody whom `by` may not help, and how each is read instead."""
    stay = {one.was.person_id: one for one in found.changed if one.what & {NUMBER, PHONE}}
    come = {
        persons[one.number]: one for one in found.new if one.phone and one.number and one.number in persons
    }
    beyond, instead = in_office_beyond(by, place.path, [*stay, *come], now()), {}
    for person in beyond & stay.keys():
        one = stay[person]
        line = replace(one.now.line, phone="")
        if NUMBER in one.what:  # nor what is read from the number
            line = replace(line, national_id="", age_band=None, sex=None)
        instead[one.now] = Brought(line, one.was.number, None if one.was.number else one.was.phone)
    for person in beyond & come.keys():
        if not phone_forms(queries.secret(person, "phone") or "") & phone_forms(come[person].line.phone):
            instead[come[person]] = _without_phone(come[person])
    return instead


def _outdated(found: Comparison, persons: Mapping[bytes, int]) -> list[Brought]:
    """The lines that would bring back a telephone which its owner, or the counter, has replaced."""
    lines = {one.was.person_id: one.now for one in found.of(PHONE)}
    lines |= {persons[one.number]: one for one in found.new if one.number and one.number in persons}
    ids, back = list(lines), []
    for start in range(0, len(ids), 500):
        query = select(PersonSecret.person_id, PersonSecret.blind_index).where(
            PersonSecret.person_id.in_(ids[start : start + 500]), PersonSecret.kind.startswith(FORMER_PHONE)
        )
        back += [lines[person] for person, index in db.session.execute(query) if index == lines[person].phone]
    return back


def standing(place_id: int) -> list[Standing]:
    """Everybody on a roll, as a file is compared with them; two statements."""
    clear, hashed = _secrets_of(place_id)
    query = select(
        RollEntry.id,
        RollEntry.person_id,
        RollEntry.household,
        RollEntry.grid_id,
        RollEntry.age_band,
        RollEntry.sex,
    ).where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    found = []
    for entry_id, person_id, household, grid_id, age_band, sex in db.session.execute(query):
        known, hashes = clear.get(person_id, {}), hashed.get(person_id, {})
        found.append(
            Standing(
                entry_id,
                person_id,
                known.get("name", ""),
                hashes.get("national_id"),
                hashes.get("phone"),
                known.get("national_id", ""),
                household,
                grid_id,
                age_band,
                sex,
            )
        )
    return found


def _secrets_of(place_id: int) -> tuple[dict[int, dict[str, str]], dict[int, dict[str, bytes]]]:
    """By person: name and part of the number in clear, number and telephone as keyed hashes."""
    query = (
        select(
            PersonSecret.person_id,
            PersonSecret.kind,
            PersonSecret.ciphertext,
            PersonSecret.blind_index,
            PersonKey.wrapped,
        )
        .join(RollEntry, RollEntry.person_id == PersonSecret.person_id)
        .join(PersonKey, PersonKey.person_id == PersonSecret.person_id)
        .where(
            RollEntry.place_id == place_id,
            RollEntry.removed_at.is_(None),
            PersonSecret.kind.in_(("name", "national_id", "phone")),
        )
    )
    vault = queries.vault()
    clear: dict[int, dict[str, str]] = defaultdict(dict)
    hashed: dict[int, dict[str, bytes]] = defaultdict(dict)
    for person, kind, sealed, index, wrapped in db.session.execute(query):
        if index is not None:
            hashed[person][kind] = index
        if kind != "phone" and sealed is not None and wrapped is not None:
            clear[person][kind] = vault.open(wrapped, kind, sealed)
    return clear, hashed


def known(numbers: Sequence[bytes]) -> dict[bytes, int]:
    """Who has these identity numbers, by their hash."""
    found: dict[bytes, int] = {}
    for start in range(0, len(numbers), 500):
        query = select(PersonSecret.blind_index, PersonSecret.person_id).where(
            PersonSecret.kind == "national_id", PersonSecret.blind_index.in_(numbers[start : start + 500])
        )
        found |= {index: person for index, person in db.session.execute(query) if index}
    return found


def _elsewhere(persons: Sequence[int]) -> dict[int, There]:
    found: dict[int, There] = {}
    for start in range(0, len(persons), 500):
        query = (
            select(RollEntry.person_id, RollEntry.id, Place)
            .join(Place, Place.id == RollEntry.place_id)
            .where(RollEntry.person_id.in_(persons[start : start + 500]), RollEntry.removed_at.is_(None))
        )
        found |= {row[0]: There(row[1], row[2]) for row in db.session.execute(query)}
    return found


def _keys(persons: Sequence[int]) -> dict[int, Key]:
    found: dict[int, Key] = {}
    for start in range(0, len(persons), 500):
        query = (
            select(PersonKey.person_id, PersonKey.wrapped, Person.public_name)
            .join(Person, Person.id == PersonKey.person_id)
            .where(PersonKey.person_id.in_(persons[start : start + 500]))
        )
        found |= {row[0]: Key(row[1], row[2]) for row in db.session.execute(query) if row[1]}
    return found
