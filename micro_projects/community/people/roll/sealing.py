"""Everything slow about putting people on a roll, done before the act: keys made, fields sealed."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass, field

from micro_projects.community.people import queries
from micro_projects.community.people.roll.clue_rules import part_of
from micro_projects.community.people.roll.comparing import Key, Renewal
from micro_projects.community.people.roll.comparison_rules import NAME, NUMBER, PHONE, Changed
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.kernel.text import public_name


@dataclass(frozen=True, slots=True)
class Secret:
    """One field as `person_secret` keeps it."""

    kind: str
    ciphertext: bytes | None
    index: bytes | None


@dataclass(frozen=True, slots=True)
class Newcomer:
    """Somebody new on a roll, ready to be written. `person_id` when they are known already."""

    line: RollLine
    code: str
    """Their entry's."""
    person_id: int | None = None
    leaves: int | None = None
    """Their entry on another community's roll."""
    token: str = ""
    shown: str = ""
    wrapped: bytes = field(default=b"", repr=False)
    secrets: Sequence[Secret] = ()


@dataclass(frozen=True, slots=True)
class Mended:
    """Somebody whose details change; `secrets` take the place of those of their kinds."""

    changed: Changed
    shown: str
    """The public name, when the name was mended; else empty."""
    secrets: Sequence[Secret]


@dataclass(frozen=True, slots=True)
class Coming:
    """Somebody who will be on the roll: known already or not, on another roll still or not."""

    line: RollLine
    number: bytes
    person_id: int | None
    leaves: int | None


def coming(renewal: Renewal, arrivals: bool) -> list[Coming]:
    """The new of a comparison; those on another roll only with `arrivals`."""
    found = []
    for one in renewal.comparison.new:
        number = one.number or b""
        person = renewal.persons.get(number)
        there = renewal.elsewhere.get(person) if person else None
        if there is None or arrivals:
            found.append(Coming(one.line, number, person, there.entry_id if there else None))
    return found


def newcomers(renewal: Renewal, arrivals: bool) -> list[Newcomer]:
    """The same, ready to be written."""
    return [newcomer(one, renewal.keys.get(one.person_id or 0)) for one in coming(renewal, arrivals)]


def newcomer(one: Coming, key: Key | None = None) -> Newcomer:
    """Somebody ready to be written; with their `key`, what is known of them is written anew."""
    line, person, leaves = one.line, one.person_id, one.leaves
    code = secrets.token_urlsafe(9)
    if person is not None:
        new = sealed(key.wrapped, national_id=line.national_id, phone=line.phone) if key else ()
        return Newcomer(line, code, person, leaves, secrets=new)
    wrapped = queries.vault().new_key()
    return Newcomer(
        line,
        code,
        token=secrets.token_urlsafe(12),
        shown=public_name(line.name),
        wrapped=wrapped,
        secrets=sealed(wrapped, name=line.name, national_id=line.national_id, phone=line.phone),
    )


def mended(renewal: Renewal, some: Sequence[Changed] | None = None) -> list[Mended]:
    """Those (or `some`) whose details change, their new ones sealed; nobody who was erased meanwhile."""
    found = []
    for one in (*renewal.comparison.changed, *renewal.comparison.older) if some is None else some:
        if one.was.person_id not in renewal.keys:
            continue
        line, key = one.now.line, renewal.keys[one.was.person_id]
        in_full = key.shown == one.was.name
        new = {
            "name": line.name if NAME in one.what else "",
            "national_id": line.national_id if NUMBER in one.what or not one.was.part else "",
            "phone": line.phone if PHONE in one.what else "",
        }
        found.append(
            Mended(
                one,
                (line.name if in_full else public_name(line.name)) if NAME in one.what else "",
                sealed(key.wrapped, **new),
            )
        )
    return found


def sealed(wrapped: bytes, *, name: str = "", national_id: str = "", phone: str = "") -> list[Secret]:
    """Fields as they are kept; empty ones are left out. Of an identity number a part is, and the keyed hash of all."""
    vault, found = queries.vault(), []
    seal = vault.sealer(wrapped)
    if name:
        found.append(Secret("name", seal("name", name), None))
    if national_id:
        part = seal("national_id", part_of(national_id))
        found.append(Secret("national_id", part, vault.index("national_id", national_id)))
    if phone:
        found.append(Secret("phone", seal("phone", phone), vault.index("phone", phone)))
    return found


@dataclass(frozen=True, slots=True)
class Ahead:
    """People who are written already and come in force together."""

    mark: str
    """Why their entries are not in force yet."""
    first_entry: int
    """No entry of theirs has a smaller id."""


@dataclass(frozen=True, slots=True)
class Ready:
    """A comparison with all that is slow about it done."""

    renewal: Renewal
    newcomers: Sequence[Newcomer]
    mended: Sequence[Mended]
    leave: bool
    """Whether who is not in the file leaves the roll."""
    ahead: Ahead | None = None
    """With it, `newcomers` are written already, and those who changed are mended afterwards."""


def ready(renewal: Renewal, *, leave: bool, arrivals: bool) -> Ready:
    """Seal; `arrivals`: who stands on another community's roll comes over."""
    return Ready(renewal, newcomers(renewal, arrivals), mended(renewal), leave)
