"""Pure rules for normalising household numbers; residents of a roll with the same number form one household.

Door numbers are qualified by their building, and a household already on the roll keeps the roll's spelling.
Existing entries are never respelled.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from micro_projects.community.people.roll.blind_index_rules import part_of, plain
from micro_projects.community.people.roll.comparison_rules import CurrentResident, may_be_one
from micro_projects.community.people.roll.flat_rules import (
    begins_with,
    folded,
    name_buildings,
    pair_alike_flats,
)
from micro_projects.community.people.roll.rules import LONGEST_HOUSEHOLD, RollLine, is_none
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Note
from micro_projects.tables.cell_types import compact

MOST_ADULTS = 8
"""More adults than this in one household cause a warning."""
MOST_NAMED = 10
"""Maximum warnings listed per kind."""

APART = N_("“%(household)s”可能不是同一户：网格、楼栋或住址不一致。")
CROWDED = N_("“%(household)s”可能不是同一户：共有%(count)d位成年人。")
ALIKE = N_("“%(household)s”和“%(other)s”可能是同一户，目前按两户计。")
RESPELT = N_("“%(household)s”与“%(other)s”按同一户计。")
FURTHER = N_("另有%(count)d处同类情况未列出。")

_PART_SUFFIXES = ("-", "栋", "单元")  # zh only
"""Suffixes for an estate, building and staircase whose name ends in a digit or letter."""
_FIGURES = re.compile("([0-9]+)")

_Location = set[tuple[int, object]]
"""Known location details as (position, value): the grid, then each part of `RollLine.home`."""


def door_order(household: str) -> tuple[list[str | int], str]:
    """Return a natural sort key for households: ``1-902`` before ``1-1001`` before ``2-101``."""
    parts = _FIGURES.split(household)
    return [int(part) if place % 2 else part for place, part in enumerate(parts)], household


def group_by_building(lines: Iterable[RollLine]) -> dict[str, dict[str, list[str]]]:
    """Return the lines' names by building and then by flat, both in door order."""
    names = defaultdict(list)
    for line in lines:
        names[line.household].append(line.name)
    buildings: defaultdict[str, dict[str, list[str]]] = defaultdict(dict)
    for flat, building in name_buildings(sorted(names, key=lambda flat: door_order(folded(flat)))).items():
        buildings[building][flat] = names[flat]
    return dict(buildings)


def with_grids(
    lines: Sequence[RollLine], roll: Sequence[CurrentResident], names: Mapping[int, str]
) -> Iterator[RollLine]:
    """Yield the lines, prefixing the grid's name to bare door numbers that occur in several grids.

    A bare number that the roll already has in that grid is unchanged. A repeated door without a grid takes the
    previous row's.
    """
    on_roll = {(folded(resident.household), resident.grid_id) for resident in roll}
    all_doors = on_roll | {
        (folded(imported.household), imported.grid_id) for imported in lines if imported.bare
    }
    grids = Counter(door for door, grid_id in all_doors if grid_id)
    roll_doors = {door for door, _ in on_roll}
    previous: tuple[str, int | None] = ("", None)
    for line in lines:
        door = line.household
        grid_id = line.grid_id or (previous[1] if door == previous[0] else None)
        previous = (door, grid_id)
        full_number = in_grid(door, names.get(grid_id or 0, "")) if line.bare else door
        needs_grid = folded(full_number) in roll_doors or (
            grids[folded(door)] > 1 and (folded(door), grid_id) not in on_roll
        )
        yield replace(line, household=full_number, door=door) if needs_grid and full_number != door else line


def in_grid(door: str, grid: str) -> str:
    """Prefix a door number with its grid's name, unless the result would be too long."""
    full_number = prefix_door_number(door, [compact(grid)])
    return full_number if len(full_number) <= LONGEST_HOUSEHOLD else door


def prefix_door_number(door: str, home: Sequence[str]) -> str:
    """Prefix a door number with the estate, building and staircase that it does not already include."""
    parts = [
        part + suffix if part[-1:].isascii() and part[-1:].isalnum() else part
        for part, suffix in zip(home, _PART_SUFFIXES, strict=False)
    ]
    for index in range(len(parts)):  # skip the parts that the door number already includes
        if begins_with(door, "".join(parts[index:])):
            return "".join(parts[:index]) + door
    return "".join(parts) + door


class Spellings:
    """An index of a roll's household spellings and locations."""

    def __init__(self, there: Iterable[tuple[str, int | None]]) -> None:
        self._ways: defaultdict[str, list[str]] = defaultdict(list)
        self._marks: dict[str, _Location] = {}
        for household, grid_id in there:
            self._note(household, _build_location(grid_id))

    def written(self, household: str, grid_id: int | None, home: Sequence[str] = ()) -> str:
        """Return the roll's spelling of a household number if exactly one household at a compatible location
        matches, else `household`, and remember it; "" for a placeholder.
        """
        if is_none(household):
            return ""
        marks = _build_location(grid_id, home)
        if household not in self._marks:
            matches = [
                spelling
                for spelling in self._ways[folded(household)]
                if _are_locations_compatible(marks, self._marks[spelling])
            ]
            household = matches[0] if len(matches) == 1 else household
        self._note(household, marks)
        return household

    def _note(self, household: str, marks: _Location) -> None:
        if household not in self._marks:
            self._ways[folded(household)].append(household)
        self._marks.setdefault(household, set()).update(marks)


def _build_location(grid_id: int | None, home: Sequence[str] = ()) -> _Location:
    """Return the known location details of a grid and address as (position, value) pairs."""
    parts = (grid_id, *(part and folded(part).removesuffix("单元") for part in home))  # zh only
    return {(position, value) for position, value in enumerate(parts) if value}


def _are_locations_compatible(location: _Location, other: _Location) -> bool:
    """Return whether `location` has no value (grid, estate, building) that contradicts `other`."""
    return not {position for position, _ in location - other} & {position for position, _ in other}


def as_on_roll(
    lines: Sequence[RollLine], roll: Sequence[CurrentResident]
) -> tuple[list[RollLine], dict[str, str]]:
    """Return the lines with households spelled as on the roll, and a map of the spellings that changed.

    A resident already stored under a bare door number or placeholder stays so, with their family, unless the roll
    also has the full form.
    """
    partial_ids: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    for resident in roll:
        partial_ids[plain(resident.name), resident.household].add(resident.part)

    def is_in_household(line: RollLine, household: str) -> bool:
        """The resident is recognized by name and partial ID number."""
        parts = partial_ids.get((plain(line.name), household), ())
        return any(may_be_one(part, part_of(line.national_id)) for part in parts)

    roll_spellings = {resident.household for resident in roll}
    in_full = {folded(spelling) for spelling in roll_spellings}
    bare = {
        imported.household for imported in lines if imported.door and is_in_household(imported, imported.door)
    }
    bare = {spelling for spelling in bare if folded(spelling) not in in_full}
    spellings = Spellings((resident.household, resident.grid_id) for resident in roll)
    result = []
    respelt = {}
    for line in lines:  # learn the existing households' locations before matching others to them
        if line.household in roll_spellings:
            spellings.written(line.household, line.grid_id, line.home)
    for line in lines:
        if line.door and line.household in bare:
            household = line.door
        elif is_none(line.household) and is_in_household(line, line.household):
            household = line.household
        else:
            household = spellings.written(line.household, line.grid_id, line.home)
            if household not in ("", line.household):
                respelt[line.household] = household
        result.append(line if household == line.household else replace(line, household=household))
    return result, respelt


def list_household_warnings(
    lines: Sequence[RollLine], others: Sequence[CurrentResident], respelt: dict[str, str]
) -> list[Note]:
    """Warn of merged, split or respelled households; `others` are the residents not in `lines`."""
    marks: defaultdict[str, _Location] = defaultdict(set)
    for line in lines:
        marks[line.household] |= _build_location(line.grid_id, line.home)
    imported_households = dict.fromkeys(household for household in marks if household)
    for other in others:
        marks[other.household] |= _build_location(other.grid_id)
    sizes = Counter([imported.household for imported in lines] + [resident.household for resident in others])
    apart = dict.fromkeys(
        household for household in imported_households if len(dict(marks[household])) < len(marks[household])
    )
    crowded = [
        household
        for household in imported_households
        if sizes[household] > (1 if is_none(household) else MOST_ADULTS) and household not in apart
    ]
    unplaced = {resident.household for resident in others} | {
        imported.household for imported in lines if not imported.door
    }
    alike = {
        imported.household: imported.door
        for imported in lines
        if imported.door not in ("", imported.household)
    }
    alike = {
        household: door
        for household, door in alike.items()
        if door in unplaced and _are_locations_compatible(marks[household], marks[door])
    }
    for other_spelling, household in pair_alike_flats(marks):
        is_imported = household in imported_households or other_spelling in imported_households
        is_new = household not in alike and alike.get(other_spelling) != household
        if is_imported and is_new and _are_locations_compatible(marks[household], marks[other_spelling]):
            alike[household] = other_spelling
    return [
        *_truncate_notes([Note(APART, {"household": household}) for household in apart]),
        *_truncate_notes(
            [Note(CROWDED, {"household": household, "count": sizes[household]}) for household in crowded]
        ),
        *_truncate_notes(
            [Note(ALIKE, {"household": household, "other": other}) for household, other in alike.items()]
        ),
        *_truncate_notes(
            [Note(RESPELT, {"household": household, "other": other}) for household, other in respelt.items()]
        ),
    ]


def _truncate_notes(notes: list[Note]) -> list[Note]:
    omitted = len(notes) - MOST_NAMED
    return notes[:MOST_NAMED] + ([Note(FURTHER, {"count": omitted})] if omitted > 0 else [])
