"""The lines of an import that would bring back somebody who was removed."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field

from micro_projects.community.people import queries
from micro_projects.community.people.roll.comparison_rules import ImportedLine
from micro_projects.community.people.roll.namesake_rules import SOMEBODY_ELSE, Candidate
from micro_projects.community.people.roll.removed_queries import (
    RemovedResident,
    find_removed,
    find_removed_people,
)
from micro_projects.community.people.roll.resident_rules import MOVED_AWAY, NOT_IN_FILE


@dataclass(frozen=True, slots=True)
class ReturningLines:
    """Removed residents by the key of the line that names them."""

    restored: dict[bytes, RemovedResident] = field(default_factory=dict)
    undecided: dict[bytes, list[Candidate]] = field(default_factory=dict)
    by_entry: dict[int, RemovedResident] = field(default_factory=dict)
    """The same people by entry id, for showing why they were removed."""
    identified: set[str] = field(default_factory=set)
    """The labels of the lines that an ID number or phone ties to them, and that cannot be somebody else."""


def find_returning_lines(
    place_id: int, new: Sequence[ImportedLine], persons: Mapping[bytes, int], unproven: Container[bytes]
) -> ReturningLines:
    """Match new lines to removed residents. `persons` are the people already matched, `unproven` not by ID number.

    Staff decide, unless an ID number proves who it is and only an earlier import removed them.
    """
    known = find_removed_people(place_id, persons.values())
    claims = {
        (imported.line.name, imported.line.household) for imported in new if imported.key not in persons
    }
    alike = find_removed(place_id, claims)
    numbered = {
        resident.person_id
        for residents in alike.values()
        for resident in residents
        if queries.secret(resident.person_id, "national_id")
    }
    returning = ReturningLines()
    taken = set()
    for imported in new:
        line = imported.line
        if imported.key in persons:
            residents = [known[person_id]] if (person_id := persons[imported.key]) in known else []
            returning.identified.add(line.label)
        else:
            residents = [] if line.same_as == SOMEBODY_ELSE else alike[line.name, line.household]
            residents = [
                resident for resident in residents if not (imported.number and resident.person_id in numbered)
            ]
        residents = [resident for resident in residents if resident.entry_id not in taken]
        is_proven = imported.key in persons and imported.key not in unproven and imported.number
        for resident in residents:
            candidate = Candidate("removed", resident.entry_id, resident.flat)
            returning.by_entry[resident.entry_id] = resident
            if line.same_as == candidate.answer or (
                is_proven and resident.reason in (NOT_IN_FILE, MOVED_AWAY)
            ):
                returning.restored[imported.key] = resident
                returning.undecided.pop(imported.key, None)
                taken.add(resident.entry_id)
                break
            returning.undecided.setdefault(imported.key, []).append(candidate)
    return returning
