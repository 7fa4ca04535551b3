"""Generate keys and encrypt fields for a roll import, before the write lock is taken."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass, field

from micro_projects.community.people import queries
from micro_projects.community.people.roll.blind_index_rules import part_of
from micro_projects.community.people.roll.comparison_rules import NAME, NUMBER, PHONE, ResidentChange
from micro_projects.community.people.roll.import_comparison import Key, Renewal
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.kernel.text import public_name


@dataclass(frozen=True, slots=True)
class Secret:
    kind: str
    ciphertext: bytes | None
    index: bytes | None


@dataclass(frozen=True, slots=True)
class Newcomer:
    """A new resident, encrypted and ready to insert. `person_id` is set if the person already exists."""

    line: RollLine
    code: str
    """The new roll entry's code."""
    person_id: int | None = None
    leaves: int | None = None
    """Id of their entry on another community's roll, to be removed."""
    token: str = ""
    shown: str = ""
    wrapped: bytes = field(default=b"", repr=False)
    secrets: Sequence[Secret] = ()
    restores: int | None = None
    """Id of their removed entry on this roll, which comes back instead of a new one."""


@dataclass(frozen=True, slots=True)
class EncryptedCorrection:
    """A changed resident; `secrets` replace the stored fields of the same kinds."""

    changed: ResidentChange
    shown: str
    """The new public name, or "" if the name is unchanged."""
    secrets: Sequence[Secret]


@dataclass(frozen=True, slots=True)
class IncomingResident:
    """A resident to add, with their existing person id and their entry on another roll, if any."""

    line: RollLine
    number: bytes
    person_id: int | None
    leaves: int | None
    restores: int | None = None


def list_incoming(renewal: Renewal, arrivals: bool) -> list[IncomingResident]:
    """Return the residents that a roll import adds.

    Residents on another community's roll are included only with `arrivals`.
    """
    incoming = []
    for imported in renewal.comparison.new:
        number = imported.number or b""
        person = renewal.persons.get(imported.key)
        other_entry = renewal.elsewhere.get(person) if person else None
        if other_entry is None or arrivals:
            leaves = other_entry.entry_id if other_entry else None
            removed = renewal.returning.restored.get(imported.key)
            incoming.append(
                IncomingResident(imported.line, number, person, leaves, removed.entry_id if removed else None)
            )
    return incoming


def newcomers(renewal: Renewal, arrivals: bool) -> list[Newcomer]:
    """Return them encrypted for insertion; those on another roll are included only with `arrivals`."""
    return [
        newcomer(resident, renewal.keys.get(resident.person_id or 0))
        for resident in list_incoming(renewal, arrivals)
    ]


def newcomer(one: IncomingResident, key: Key | None = None) -> Newcomer:
    """Encrypt a resident's fields for insertion.

    An existing person's ID and phone numbers are rewritten only if `key` is given.
    """
    line = one.line
    person = one.person_id
    leaves = one.leaves
    code = secrets.token_urlsafe(9)
    if person is not None:
        new_secrets = sealed(key.wrapped, national_id=line.national_id, phone=line.phone) if key else ()
        return Newcomer(line, code, person, leaves, secrets=new_secrets, restores=one.restores)
    wrapped = queries.vault().new_key()
    return Newcomer(
        line,
        code,
        token=secrets.token_urlsafe(12),
        shown=public_name(line.name),
        wrapped=wrapped,
        secrets=sealed(wrapped, name=line.name, national_id=line.national_id, phone=line.phone),
    )


def encrypt_corrections(
    renewal: Renewal, some: Sequence[ResidentChange] | None = None
) -> list[EncryptedCorrection]:
    """Encrypt the new details of all changed residents, or only of `some`, skipping erased people."""
    corrections = []
    for change in (*renewal.comparison.changed, *renewal.comparison.older) if some is None else some:
        if change.was.person_id not in renewal.keys:
            continue
        line = change.now.line
        key = renewal.keys[change.was.person_id]
        in_full = key.shown == change.was.name
        has_longer_number = len(part_of(line.national_id)) > len(change.was.part)
        new_values = {
            "name": line.name if NAME in change.what else "",
            "national_id": line.national_id if NUMBER in change.what or has_longer_number else "",
            "phone": line.phone if PHONE in change.what else "",
        }
        corrections.append(
            EncryptedCorrection(
                change,
                (line.name if in_full else public_name(line.name)) if NAME in change.what else "",
                sealed(key.wrapped, **new_values),
            )
        )
    return corrections


def sealed(wrapped: bytes, *, name: str = "", national_id: str = "", phone: str = "") -> list[Secret]:
    """Encrypt and index non-empty fields. An ID number is indexed in full but encrypted only in part."""
    vault = queries.vault()
    encrypted = []
    seal = vault.sealer(wrapped)
    if name:
        encrypted.append(Secret("name", seal("name", name), None))
    if national_id:
        part = seal("national_id", part_of(national_id))
        encrypted.append(Secret("national_id", part, vault.index("national_id", national_id)))
    if phone:
        encrypted.append(Secret("phone", seal("phone", phone), vault.index("phone", phone)))
    return encrypted


@dataclass(frozen=True, slots=True)
class StagedEntries:
    """Identifies the staged entries that are activated together."""

    mark: str
    """The `removed_reason` that marks them as staged."""
    first_entry: int
    """Lower bound of their ids."""


@dataclass(frozen=True, slots=True)
class PreparedImport:
    """A roll import with all encryption done, ready to apply."""

    renewal: Renewal
    newcomers: Sequence[Newcomer]
    mended: Sequence[EncryptedCorrection]
    leave: bool
    """Whether residents not in the file are removed."""
    ahead: StagedEntries | None = None
    """If set, `newcomers` are already staged, and changed residents are updated afterwards."""


def prepare_import(renewal: Renewal, *, leave: bool, arrivals: bool) -> PreparedImport:
    """Encrypt everything that a roll import will write.

    `leave` removes residents who are not in the file; `arrivals` transfers them from other rolls.
    """
    return PreparedImport(renewal, newcomers(renewal, arrivals), encrypt_corrections(renewal), leave)
