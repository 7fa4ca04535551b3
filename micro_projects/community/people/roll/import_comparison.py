"""Compare an imported roll with the current one, outside any write transaction."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.people import directory, queries
from micro_projects.community.people.activation.queries import in_office_beyond
from micro_projects.community.people.identity import by_phone, phone_forms
from micro_projects.community.people.models import FORMER_PHONE, Person, PersonKey, PersonSecret, RollEntry
from micro_projects.community.people.roll import change_detection, household_rules, namesake_rules
from micro_projects.community.people.roll.comparison_rules import (
    NUMBER,
    NUMBER_OF_ANOTHER,
    PHONE,
    Comparison,
    CurrentResident,
    ImportedLine,
    compare,
    simplify_name,
)
from micro_projects.community.people.roll.namesake_rules import Candidate, Doubt
from micro_projects.community.people.roll.removed_queries import RemovedResident
from micro_projects.community.people.roll.returning_lines import ReturningLines, find_returning_lines
from micro_projects.community.people.roll.rules import DoubtfulRow, RollLine
from micro_projects.community.people.roll.set_aside_rules import SetAside, set_aside_faults
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.id_numbers import list_id_forms
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Note
from micro_projects.tables.rows import Fault
from micro_projects.web.context import now

BY_PHONE = N_("系统仅凭姓名和电话，将第%(line)d行的%(name)s识别为已登记人员。如非同一人，请将该行电话留空。")


class Key(NamedTuple):
    """A person's wrapped data key and public name, needed to update their details."""

    wrapped: bytes
    shown: str
    """The current public name: masked, or in full for a role holder."""


class OtherRollEntry(NamedTuple):
    entry_id: int
    place: Place


@dataclass(frozen=True, slots=True)
class Renewal:
    """The changes that an import would make to a community's roll, with the data needed to apply them."""

    place: Place
    comparison: Comparison
    persons: Mapping[bytes, int]
    """Ids of newcomers who already exist (through a role or an earlier roll), by `ImportedLine.key`."""
    elsewhere: Mapping[int, OtherRollEntry]
    """The entries of those newcomers who are on another community's roll, by person id."""
    seen: int
    """The latest audit entry id when the roll was read."""
    keys: Mapping[int, Key] = field(repr=False)
    """By person id, the keys of changed residents and known newcomers whose details may be written."""
    outdated: int = 0
    """Number of lines whose phone number is ignored because it was since replaced by hand."""
    in_office: int = 0
    """Number of lines whose change to a role holder's ID or phone number is ignored because the importer may not
    make it.

    A line that only has an outdated phone number is counted in `outdated` instead.
    """
    lines: Sequence[RollLine] = field(default=(), repr=False)
    """The file's lines, with households spelled as they would be stored."""
    respelt: dict[str, str] = field(default_factory=dict)
    numberless: Container[bytes | None] = field(default=(), repr=False)
    """The keys of `persons` that were matched only by name and phone."""
    undecided: Sequence[Doubt] = field(default=(), repr=False)
    """The new lines that may be somebody already listed or removed; each is also a fault, or set aside."""
    returning: ReturningLines = field(default_factory=ReturningLines, repr=False)
    set_aside: SetAside = field(default_factory=SetAside, repr=False)
    unused: Container[str] = field(default=(), repr=False)
    """The labels of the lines that are not imported."""

    def list_restored(self) -> list[RemovedResident]:
        restored = self.returning.restored
        return [restored[imported.key] for imported in self.comparison.new if imported.key in restored]

    def guesses(self) -> list[Note]:
        """Warn of each new line that was matched to an existing person only by name and phone."""
        lines = (imported.line for imported in self.comparison.new if imported.key in self.numberless)
        return [Note(BY_PHONE, {"line": line.line, "name": line.name}) for line in lines]

    def doubts(self) -> list[Note]:
        """Return warnings about households that may be wrongly merged or split."""
        return household_rules.list_household_warnings(self.lines, self.comparison.gone, self.respelt)

    @property
    def arrivals(self) -> list[tuple[ImportedLine, OtherRollEntry]]:
        """Return the newcomers who are still on another community's roll, with their entries there."""
        pairs = ((imported, self.persons.get(imported.key, 0)) for imported in self.comparison.new)
        return [(imported, self.elsewhere[person]) for imported, person in pairs if person in self.elsewhere]

    def digest(self) -> str:
        """Return a hash of the changes, to ensure that the confirmed import is the one that was previewed."""
        comparison = self.comparison
        parts = (
            [imported.line.line for imported in comparison.new],
            sorted(resident.entry_id for resident in comparison.gone),
            sorted((change.was.entry_id, sorted(change.what)) for change in comparison.changed),
            sorted(self.elsewhere),
            *(resident.entry_id for resident in self.list_restored()),
        )
        return hashlib.sha256(repr(parts).encode()).hexdigest()[:32]


def compare_with_roll(
    place: Place,
    lines: Sequence[RollLine],
    by: Actor = CLOCK_ACTOR,
    doubtful: Sequence[DoubtfulRow] | None = None,
) -> Renewal:
    """Compare the lines that `by` imports with a community's roll, and return the changes (new, gone, changed)
    without writing anything.

    Given the file's `doubtful` rows, lines with faults are set aside as well, and nobody is gone whom any may mean.
    Seven queries, plus a few per 500 new or changed residents.
    """
    renewal = _compare_lines(place, lines, by, doubtful)
    vault = queries.vault()
    answers = {
        doubt.line.label: namesake_rules.answer_for_all(
            doubt, vault.index("phone", doubt.line.phone) if doubt.line.phone else None
        )
        for doubt in renewal.undecided
    }
    if not any(answers.values()):
        return renewal
    lines = [replace(line, same_as=answers.get(line.label) or line.same_as) for line in lines]
    return _compare_lines(place, lines, by, doubtful)


def _compare_lines(
    place: Place, lines: Sequence[RollLine], by: Actor, doubtful: Sequence[DoubtfulRow] | None
) -> Renewal:
    since = change_detection.get_last_audit_id()
    on_roll = load_current_residents(place.id)
    if any(line.bare for line in lines):
        grids = {grid.id: grid.name for grid in place_queries.grids(place.id)}
        lines = [*household_rules.with_grids(lines, on_roll, grids)]
    lines, respelt = household_rules.as_on_roll(lines, on_roll)
    if not place.needs_id_number:
        lines = namesake_rules.drop_repeated_lines(lines)
    imported_lines = _hash_lines(lines, on_roll)
    comparison = compare(imported_lines, on_roll, needs_id_number=place.needs_id_number)
    persons = _find_number_owners(comparison.new)
    numberless = _match_by_name_and_phone(comparison, persons, on_roll)
    persons |= numberless
    officials = {} if place.needs_id_number else _load_unlisted_officials(place, set(persons.values()))
    recognized = namesake_rules.link_officials(
        [imported for imported in comparison.new if imported.key not in persons], officials
    )
    returning = find_returning_lines(place.id, comparison.new, persons | recognized, numberless)
    recognized |= {
        key: resident.person_id for key, resident in returning.restored.items() if key not in persons
    }
    persons |= recognized
    unproven_ids = [*numberless.values(), *recognized.values()]
    protected_ids = in_office_beyond(by, place.path, unproven_ids, now()) if by.person_id else set()
    outdated = {imported: _strip_phone(imported) for imported in _find_outdated_phones(comparison, persons)}
    in_office = _protect_role_holders(by, place, comparison, persons) if by.person_id else {}
    in_office = {
        imported: replacement
        for imported, replacement in in_office.items()
        if replacement.line != outdated.get(imported, imported).line
    }
    if replacements := outdated | in_office:
        imported_lines = [replacements.get(imported, imported) for imported in imported_lines]
        comparison = compare(imported_lines, on_roll, needs_id_number=place.needs_id_number)
    unmatched = {imported.line.label for imported in comparison.new}
    namesakes = [] if place.needs_id_number else on_roll
    comparison, undecided = namesake_rules.settle_namesakes(
        comparison, namesakes, officials, persons, returning.undecided
    )
    comparison.faults.extend(_find_id_number_clashes(comparison))
    set_aside = SetAside()
    if doubtful is not None:
        comparison, set_aside = set_aside_faults(comparison, lines, undecided, doubtful)
    other_entries = _load_current_entries(list(persons.values()))
    incoming_ids = [person for person in persons.values() if person not in protected_ids]
    keys = _load_person_keys(
        [*incoming_ids, *(change.was.person_id for change in (*comparison.changed, *comparison.older))]
    )
    skipped_counts = len(replacements) - len(in_office), len(in_office) + len(protected_ids)
    return Renewal(
        place,
        comparison,
        persons,
        other_entries,
        since,
        keys,
        *skipped_counts,
        lines,
        respelt,
        numberless,
        undecided,
        returning,
        set_aside,
        (unmatched - {imported.line.label for imported in comparison.new}) | set_aside.labels,
    )


def _hash_lines(lines: Sequence[RollLine], on_roll: Sequence[CurrentResident]) -> list[ImportedLine]:
    """Return the lines with their hashes; an ID number is hashed in the form in which the roll has it."""
    vault = queries.vault()
    stored = {resident.number for resident in on_roll}

    def hash_number(number: str) -> bytes:
        hashes = [vault.index("national_id", form) for form in list_id_forms(number)]
        return next((index for index in hashes if index in stored), hashes[0])

    return [
        ImportedLine(
            line,
            hash_number(line.national_id) if line.national_id else None,
            vault.index("phone", line.phone) if line.phone else None,
        )
        for line in lines
    ]


def _find_number_owners(lines: Sequence[ImportedLine]) -> dict[bytes, int]:
    """Return, by line key, the ids of the people who have the lines' ID numbers."""
    keys = {imported.line.national_id: imported.key for imported in lines if imported.line.national_id}
    return {keys[number]: owner for number, owner in queries.find_by_national_ids([*keys]).items()}


def _load_unlisted_officials(place: Place, matched_ids: Container[int]) -> dict[str, list[Candidate]]:
    """Return by name the office holders who are on no roll, other than those that the file already matches."""
    by_name = defaultdict(list)
    for official in directory.list_unlisted_holders(place):
        if official.id not in matched_ids:
            by_name[simplify_name(official.name)].append(Candidate("person", official.id))
    return by_name


def _match_by_name_and_phone(
    comparison: Comparison, persons: Mapping[bytes, int], on_roll: Sequence[CurrentResident]
) -> dict[bytes, int]:
    """Return person ids, by line key, for the new lines that match exactly one person."""
    matches = by_phone([None if imported.key in persons else imported.line for imported in comparison.new])
    match_counts = Counter([*matches, *(resident.person_id for resident in on_roll)])
    return {
        imported.key: person
        for imported, person in zip(comparison.new, matches, strict=True)
        if person and match_counts[person] == 1
    }


def _find_id_number_clashes(comparison: Comparison) -> list[Fault]:
    """Return a fault for each line that would give a resident another person's ID number."""
    lines = [change.now for change in comparison.of(NUMBER)]
    owners = _find_number_owners(lines)
    faults = [imported.line.build_fault(NUMBER_OF_ANOTHER) for imported in lines if imported.key in owners]
    return sorted(faults, key=lambda fault: fault.line)


def _strip_phone(imported: ImportedLine) -> ImportedLine:
    return ImportedLine(replace(imported.line, phone=""), imported.number, None)


def _protect_role_holders(
    by: Actor, place: Place, comparison: Comparison, persons: Mapping[bytes, int]
) -> dict[ImportedLine, ImportedLine]:
    """Map lines to versions that keep the ID and phone of role holders beyond the authority of `by`."""
    changes = {change.was.person_id: change for change in comparison.changed if change.what & {NUMBER, PHONE}}
    arrivals = {
        persons[imported.key]: imported
        for imported in comparison.new
        if imported.phone and imported.key in persons
    }
    protected_ids = in_office_beyond(by, place.path, [*changes, *arrivals], now())
    replacements = {}
    for person in protected_ids & changes.keys():
        change = changes[person]
        line = replace(change.now.line, phone="")
        if NUMBER in change.what:  # also drop the values derived from the number
            line = replace(line, national_id="", age_band=None, sex=None)
        replacements[change.now] = ImportedLine(
            line, change.was.number, None if change.was.number else change.was.phone
        )
    for person in protected_ids & arrivals.keys():
        if not phone_forms(queries.secret(person, "phone") or "") & phone_forms(arrivals[person].line.phone):
            replacements[arrivals[person]] = _strip_phone(arrivals[person])
    return replacements


def _find_outdated_phones(comparison: Comparison, persons: Mapping[bytes, int]) -> list[ImportedLine]:
    """Return the lines that would restore a phone number that its owner or staff have replaced."""
    lines = {change.was.person_id: change.now for change in comparison.of(PHONE)}
    lines |= {persons[imported.key]: imported for imported in comparison.new if imported.key in persons}
    ids = list(lines)
    outdated = []
    for start in range(0, len(ids), 500):
        query = select(PersonSecret.person_id, PersonSecret.blind_index).where(
            PersonSecret.person_id.in_(ids[start : start + 500]), PersonSecret.kind.startswith(FORMER_PHONE)
        )
        outdated += [
            lines[person] for person, index in db.session.execute(query) if index == lines[person].phone
        ]
    return outdated


def load_current_residents(place_id: int) -> list[CurrentResident]:
    decrypted, hashed = _load_roll_secrets(place_id)
    query = select(
        RollEntry.id,
        RollEntry.person_id,
        RollEntry.household,
        RollEntry.grid_id,
        RollEntry.age_band,
        RollEntry.sex,
    ).where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    residents = []
    for entry_id, person_id, household, grid_id, age_band, sex in db.session.execute(query):
        details = decrypted.get(person_id, {})
        hashes = hashed.get(person_id, {})
        residents.append(
            CurrentResident(
                entry_id,
                person_id,
                details.get("name", ""),
                hashes.get("national_id"),
                hashes.get("phone"),
                details.get("national_id", ""),
                household,
                grid_id,
                age_band,
                sex,
            )
        )
    return residents


def _load_roll_secrets(place_id: int) -> tuple[dict[int, dict[str, str]], dict[int, dict[str, bytes]]]:
    """Return two maps by person id: decrypted name and partial ID number, and ID and phone hashes."""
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
    decrypted: dict[int, dict[str, str]] = defaultdict(dict)
    hashed: dict[int, dict[str, bytes]] = defaultdict(dict)
    for person, kind, sealed, index, wrapped in db.session.execute(query):
        if index is not None:
            hashed[person][kind] = index
        if (
            kind != "phone"
            and sealed is not None
            and wrapped is not None
            and (value := vault.open(wrapped, kind, sealed))
        ):
            decrypted[person][kind] = value
    return decrypted, hashed


def find_by_number_hashes(numbers: Sequence[bytes]) -> dict[bytes, int]:
    person_ids: dict[bytes, int] = {}
    for start in range(0, len(numbers), 500):
        query = select(PersonSecret.blind_index, PersonSecret.person_id).where(
            PersonSecret.kind == "national_id", PersonSecret.blind_index.in_(numbers[start : start + 500])
        )
        person_ids |= {index: person for index, person in db.session.execute(query) if index}
    return person_ids


def _load_current_entries(persons: Sequence[int]) -> dict[int, OtherRollEntry]:
    entries: dict[int, OtherRollEntry] = {}
    for start in range(0, len(persons), 500):
        query = (
            select(RollEntry.person_id, RollEntry.id, Place)
            .join(Place, Place.id == RollEntry.place_id)
            .where(RollEntry.person_id.in_(persons[start : start + 500]), RollEntry.removed_at.is_(None))
        )
        entries |= {row[0]: OtherRollEntry(row[1], row[2]) for row in db.session.execute(query)}
    return entries


def _load_person_keys(persons: Sequence[int]) -> dict[int, Key]:
    """Return the data key and public name by person id, omitting erased people."""
    keys: dict[int, Key] = {}
    for start in range(0, len(persons), 500):
        query = (
            select(PersonKey.person_id, PersonKey.wrapped, Person.public_name)
            .join(Person, Person.id == PersonKey.person_id)
            .where(PersonKey.person_id.in_(persons[start : start + 500]))
        )
        keys |= {row[0]: Key(row[1], row[2]) for row in db.session.execute(query) if row[1]}
    return keys
