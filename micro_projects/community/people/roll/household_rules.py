"""Pure rules for normalising household numbers; residents of a roll with the same number form one household.

Door numbers are qualified by their building, and a household already on the roll keeps the roll's spelling.
Existing entries are never respelled.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from micro_projects.community.people.roll.clue_rules import part_of, plain
from micro_projects.community.people.roll.comparison_rules import Standing, may_be_one
from micro_projects.community.people.roll.rules import LONGEST_HOUSEHOLD, RollLine, is_none
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Note
from micro_projects.tables.kinds import compact

MOST_ADULTS = 8
"""More adults than this in one household cause a warning."""
MOST_NAMED = 10
"""Maximum warnings listed per kind."""

APART = N_("“%(household)s”不像一户：网格、楼栋或住址不一样。")
CROWDED = N_("“%(household)s”不像一户：有%(count)d位成年人。")
ALIKE = N_("“%(household)s”和“%(other)s”可能是同一户，现在算作两户。")
RESPELT = N_("“%(household)s”算作“%(other)s”这一户。")
FURTHER = N_("这样的还有%(count)d处，没有列出。")

_BEHIND = ("-", "栋", "单元")  # zh only
"""Suffixes for an estate, building and staircase whose name ends in a digit or letter."""
_BETWEEN = re.compile("(?:号楼|#楼|[栋幢座#-])+")  # zh only
_STAIRCASE = re.compile("(-[0-9A-Z]+)单元-?")  # zh only
_IDLE = re.compile("(?<![0-9])0+(?=[0-9])|(?<=[0-9])[室房]$|-$")  # zh only
_BARE = re.compile("[0-9]+[室房号]?")  # zh only
_FIGURES = re.compile("([0-9]+)")

_Marks = set[tuple[int, object]]
"""Known location details as (position, value): the grid, then each part of `RollLine.home`."""


def folded(household: str) -> str:
    """Return a household's canonical spelling: ``3栋0502室`` and ``3#502`` both give ``3-502``."""  # zh only
    if household.isdigit():  # 0101 may be a serial number while 101 is a door
        return household
    return _IDLE.sub("", _STAIRCASE.sub(r"\1-", _BETWEEN.sub("-", compact(household).upper())))


def door_order(household: str) -> tuple[list[str | int], str]:
    """Return a natural sort key for households: ``1-902`` before ``1-1001`` before ``2-101``."""
    parts = _FIGURES.split(household)
    return [int(part) if place % 2 else part for place, part in enumerate(parts)], household


def with_buildings(lines: Iterable[RollLine]) -> Iterator[RollLine]:
    """Yield the lines with the estate, building and staircase prefixed to their door numbers.

    A repeated door without those columns takes the previous row's, as the cells were probably merged.
    """
    above = ("", "")
    for line in lines:
        door = line.household
        whole = above[1] if door == above[0] and not any(line.home[:3]) else _whole(door, line.home)
        above = (door, whole)
        fits = whole != door and len(whole) <= LONGEST_HOUSEHOLD and not is_none(door)
        if fits:
            yield replace(line, household=whole, door=door)
        else:
            yield replace(line, bare=True) if _BARE.fullmatch(door) else line


def with_grids(
    lines: Sequence[RollLine], roll: Sequence[Standing], names: Mapping[int, str]
) -> Iterator[RollLine]:
    """Yield the lines, prefixing the grid's name to bare door numbers that occur in several grids.

    A bare number that the roll already has in that grid is unchanged. A repeated door without a grid takes the
    previous row's.
    """
    there = {(folded(one.household), one.grid_id) for one in roll}
    said = there | {(folded(one.household), one.grid_id) for one in lines if one.bare}
    grids, written = Counter(door for door, grid_id in said if grid_id), {door for door, _ in there}
    above: tuple[str, int | None] = ("", None)
    for line in lines:
        door = line.household
        grid_id = line.grid_id or (above[1] if door == above[0] else None)
        above = (door, grid_id)
        whole = in_grid(door, names.get(grid_id or 0, "")) if line.bare else door
        apart = folded(whole) in written or (grids[folded(door)] > 1 and (folded(door), grid_id) not in there)
        yield replace(line, household=whole, door=door) if apart and whole != door else line


def in_grid(door: str, grid: str) -> str:
    """Prefix a door number with its grid's name, unless the result would be too long."""
    whole = _whole(door, [compact(grid)])
    return whole if len(whole) <= LONGEST_HOUSEHOLD else door


def _whole(door: str, home: Sequence[str]) -> str:
    """Prefix a door number with the estate, building and staircase that it does not already include."""
    parts = [
        part + behind if part[-1:].isascii() and part[-1:].isalnum() else part
        for part, behind in zip(home, _BEHIND, strict=False)
    ]
    for said in range(len(parts)):  # skip the parts that the door number already includes
        before = folded("".join(parts[said:]))
        if before and re.match(re.escape(before) + "(?:(?<![0-9A-Z])|(?![0-9A-Z])).", folded(door)):
            return "".join(parts[:said]) + door
    return "".join(parts) + door


class Spellings:
    """An index of a roll's household spellings and locations."""

    def __init__(self, there: Iterable[tuple[str, int | None]]) -> None:
        """Index how a resident roll spells its household numbers; `there` holds (household number, grid id) pairs."""
        self._ways: defaultdict[str, list[str]] = defaultdict(list)
        self._marks: dict[str, _Marks] = {}
        for household, grid_id in there:
            self._note(household, _marks(grid_id))

    def written(self, household: str, grid_id: int | None, home: Sequence[str] = ()) -> str:
        """Return the roll's spelling of a household number if exactly one household at a compatible location
        matches, else `household`, and remember it; "" for a placeholder.
        """
        if is_none(household):
            return ""
        marks = _marks(grid_id, home)
        if household not in self._marks:
            fitting = [one for one in self._ways[folded(household)] if _agree(marks, self._marks[one])]
            household = fitting[0] if len(fitting) == 1 else household
        self._note(household, marks)
        return household

    def _note(self, household: str, marks: _Marks) -> None:
        """Remember a household's spelling and location details."""
        if household not in self._marks:
            self._ways[folded(household)].append(household)
        self._marks.setdefault(household, set()).update(marks)


def _marks(grid_id: int | None, home: Sequence[str] = ()) -> _Marks:
    """Return the known location details of a grid and address as (position, value) pairs."""
    said = (grid_id, *(part and folded(part).removesuffix("单元") for part in home))  # zh only
    return {(at, one) for at, one in enumerate(said) if one}


def _agree(some: _Marks, others: _Marks) -> bool:
    """Return whether two households' location details (grid, estate, building, ...) are compatible: `some` has no
    value that contradicts `others`.
    """
    return not {at for at, _ in some - others} & {at for at, _ in others}


def as_on_roll(lines: Sequence[RollLine], roll: Sequence[Standing]) -> tuple[list[RollLine], dict[str, str]]:
    """Return the lines with households spelled as on the roll, and a map of the spellings that changed.

    A resident already stored under a bare door number or placeholder stays so, with their family, unless the roll
    also has the full form.
    """
    there: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    for one in roll:
        there[plain(one.name), one.household].add(one.part)

    def stands(line: RollLine, household: str) -> bool:
        """Return whether the roll already has the imported line's resident (by name and partial ID number) in this
        household.
        """
        parts = there.get((plain(line.name), household), ())
        return any(may_be_one(part, part_of(line.national_id)) for part in parts)

    written = {one.household for one in roll}
    in_full = {folded(one) for one in written}
    bare = {one.household for one in lines if one.door and stands(one, one.door)}
    bare = {one for one in bare if folded(one) not in in_full}
    spellings, kept, respelt = Spellings((one.household, one.grid_id) for one in roll), [], {}
    for line in lines:  # learn the existing households' locations before matching others to them
        if line.household in written:
            spellings.written(line.household, line.grid_id, line.home)
    for line in lines:
        if line.door and line.household in bare:
            household = line.door
        elif is_none(line.household) and stands(line, line.household):
            household = line.household
        else:
            household = spellings.written(line.household, line.grid_id, line.home)
            if household not in ("", line.household):
                respelt[line.household] = household
        kept.append(line if household == line.household else replace(line, household=household))
    return kept, respelt


def doubts(lines: Sequence[RollLine], others: Sequence[Standing], respelt: dict[str, str]) -> list[Note]:
    """Return warnings about households that look merged, split or respelled.

    `others` are the residents not in `lines`.
    """
    marks: defaultdict[str, _Marks] = defaultdict(set)
    for line in lines:
        marks[line.household] |= _marks(line.grid_id, line.home)
    brought = dict.fromkeys(one for one in marks if one)
    for other in others:
        marks[other.household] |= _marks(other.grid_id)
    sizes = Counter([one.household for one in lines] + [one.household for one in others])
    apart = dict.fromkeys(one for one in brought if len(dict(marks[one])) < len(marks[one]))
    crowded = [
        one for one in brought if sizes[one] > (1 if is_none(one) else MOST_ADULTS) and one not in apart
    ]
    unplaced = {one.household for one in others} | {one.household for one in lines if not one.door}
    alike = {one.household: one.door for one in lines if one.door not in ("", one.household)}
    alike = {one: door for one, door in alike.items() if door in unplaced and _agree(marks[one], marks[door])}
    first: dict[str, str] = {}
    for one in marks:
        other_way = first.setdefault(folded(one), one)
        if other_way != one and other_way in brought and _agree(marks[one], marks[other_way]):
            alike[one] = other_way
    return [
        *_some([Note(APART, {"household": one}) for one in apart]),
        *_some([Note(CROWDED, {"household": one, "count": sizes[one]}) for one in crowded]),
        *_some([Note(ALIKE, {"household": one, "other": other}) for one, other in alike.items()]),
        *_some([Note(RESPELT, {"household": one, "other": other}) for one, other in respelt.items()]),
    ]


def _some(notes: list[Note]) -> list[Note]:
    """Truncate warnings to `MOST_NAMED`, adding a count of the rest."""
    further = len(notes) - MOST_NAMED
    return notes[:MOST_NAMED] + ([Note(FURTHER, {"count": further})] if further > 0 else [])
