"""The one rule for comparing flats (household numbers) as people write them."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum
from functools import lru_cache
from itertools import accumulate, combinations

from micro_projects.kernel.chinese import to_simplified
from micro_projects.tables.cell_types import compact, says_none

_DIGITS = str.maketrans("零〇一幺二两三四五六七八九", "0011223456789")  # zh only
_UNITS = {"十": 10, "百": 100}  # zh only
_NUMERALS = "[零〇一幺二两三四五六七八九十百]{1,6}"  # zh only
# Numerals count only where a number is expected, so that 三里屯 stays a name.
_CHINESE_NUMBER = re.compile(
    f"{_NUMERALS}(?=[号栋幢座楼层室房门期区巷弄排组#-]|单元)|(?:(?<=[栋幢座楼层元-])|^){_NUMERALS}$"  # zh only
)
_ROMAN = {ord(numeral): str(value) for value, numeral in enumerate("ⅠⅡⅢⅣⅤⅥⅦⅧⅨⅩ", 1)}
_OTHER_CHARS = str.maketrans("/_", "--")
_GAP = re.compile(r"(?<=\d)(?:\s+|[.．、·])(?=\d)")  # zh only
_REMARK = re.compile(r"(?<=[0-9室房号])\(?(?:业主|户主|[租住]户|租客|自住|出租)\)?$")  # zh only
_DOOR_FIRST = re.compile(r"([0-9]+[室房]|[0-9]{3,4}(?=[-,]))[-,]?(.+(?:[栋幢座]|号楼|单元))")  # zh only
_STAIRCASE_LAST = re.compile(
    r"([0-9]+[室房号]?(?=\()|[0-9]{3,4}[室房]?(?![0-9]))[-,(]?([0-9A-Z]+单元)\)?$"
)  # zh only
_STAIRCASE_FIRST = re.compile("([0-9]+单元)[-,]?([0-9A-Z]+(?:[栋幢座]|号楼))")  # zh only
_BASEMENT = re.compile(
    "地下(?=[0-9])|(?:^([^-]*[栋幢座楼元])|(?<=-))-(?=1(?:[0-9]{2}[室房号]?$|层))"  # zh only
)
_SEPARATORS = re.compile("(?:号楼|#楼|[栋幢座#-]|(?<=[0-9])[弄号](?=[0-9]))+")  # zh only
_STAIRCASE = re.compile("([-楼][0-9A-Z]+)(?:单元|[门梯](?=-?[0-9]))-?")  # zh only
_LETTERED_BUILDING = re.compile("(?<![0-9A-Z负-])([A-Z])(?=[0-9]+[室房号]?$)")  # zh only
_REPEATED_FLOOR = re.compile(r"(?<=-)([0-9]{1,2})[楼层]-?(?=0?\1[0-9]{2}(?![0-9]))")  # zh only
_REDUNDANT_CHARS = re.compile("(?<![0-9])0+(?=[0-9])|(?<=[0-9])[室房号]$|-$")  # zh only
_FLOOR_AND_DOOR = re.compile(
    "(?<![0-9])([0-9]{1,2})[楼层]-?([0-9]{1,2})(?![0-9])|(?<=-)([0-9]{1,2})-([0-9]{1,2})$"  # zh only
)
_DOOR = re.compile(
    r"(?:(?<=[栋幢座楼元门#-])\d{1,2}(?:[楼层F]-?(?:\d+|(?=\D))|[A-Za-z-]\d{1,2})|[A-Za-z]?(?<!\d)\d+)"  # zh only
    r"[A-Za-z]?[^\d栋幢座元]{0,4}$"  # zh only
)
_BUILDING = re.compile("(?<![0-9A-Z])0*([0-9A-Z]+)(?:号楼|#楼|[栋幢座])")  # zh only
_PARTS = re.compile("[0-9]+|[A-Z]+")
_LETTERS_IN_NUMBER = re.compile("(?<=[0-9])[OIL]+|[OIL]+(?=[0-9])")
_LOOKALIKES = str.maketrans("OIL", "011")
_NOT_PLACE_NAME = re.compile(r"[\W0-9A-Z号楼层室房门户梯第]|单元|小区|花园")  # zh only
_MOST_PARTS = 7
_FLATS_IN_BUILDING = 5
_LONGEST = 120
"""Longer text is no address and is left as written: some expressions here take quadratic time."""
_CACHED = 32_768


class FlatMatch(Enum):
    """How two written flats relate. Staff decide what is only `POSSIBLY_SAME`."""

    SAME = "same"
    POSSIBLY_SAME = "possibly_same"
    DIFFERENT = "different"


def compare_flats(first: str, second: str) -> FlatMatch:
    """Return whether two written flats are one; the order of the arguments does not matter.

    They are the same if only the spelling differs, and possibly the same if one says less than the other
    (``6-302`` and ``6-1-302``), says nothing at all, or has letters for digits (``1O2``).
    """
    one = folded(first)
    other = folded(second)
    if not one or not other or says_none(one) or says_none(other):
        return FlatMatch.POSSIBLY_SAME
    if one == other:
        return FlatMatch.SAME
    if max(len(first), len(second)) > _LONGEST:
        return FlatMatch.DIFFERENT
    are_nested = map(_are_nested, _read_place(first), _read_place(second), strict=True)
    if all(are_nested) and _may_have_same_numbers(one, other):
        return FlatMatch.POSSIBLY_SAME
    if _LETTERS_IN_NUMBER.search(f"{one} {other}"):
        is_alike = (
            compare_flats(_replace_lookalikes(one), _replace_lookalikes(other)) is not FlatMatch.DIFFERENT
        )
        return FlatMatch.POSSIBLY_SAME if is_alike else FlatMatch.DIFFERENT
    return FlatMatch.DIFFERENT


@lru_cache(maxsize=4096)
def _read_place(flat: str) -> tuple[list[str], list[str]]:
    """Return the buildings that a flat names, and the characters of its place name."""
    return _BUILDING.findall(_normalize(flat)), list(_NOT_PLACE_NAME.sub("", folded(flat)))


def _replace_lookalikes(flat: str) -> str:
    return _LETTERS_IN_NUMBER.sub(lambda letters: letters[0].translate(_LOOKALIKES), flat)


def read_building(flat: str) -> str:
    """Return a flat's first number or letter if more follow, which is usually its building; else an empty string."""
    parts = _PARTS.findall(folded(flat))
    return parts[0] if len(parts) > 1 else ""


@dataclass(frozen=True, slots=True)
class FlatParts:
    """A flat as written, divided before its floor or door."""

    building: str
    """Everything before the door, such as estate, building and unit; empty if the flat names none."""
    door: str


def split_flat(flat: str) -> FlatParts:
    """Divide ``6栋2单元302`` into ``6栋2单元`` and ``302``, and ``6-2-302`` into ``6-2`` and ``302``."""  # zh only
    door = _DOOR.search(flat) if len(flat) <= _LONGEST else None
    if door is None:
        return FlatParts("", flat)
    start = door.start()
    if door[0][0].isalpha() and not flat[:start].strip():  # A1203
        start += 1
    return FlatParts(flat[:start].rstrip(" -"), flat[start:])


def name_buildings(flats: Iterable[str]) -> dict[str, str]:
    """Return each flat's building, spelled as most of that building's flats spell it."""
    written = {flat: split_flat(flat).building for flat in flats}
    usual: dict[str, str] = {}
    for building, _count in Counter(written.values()).most_common():
        usual.setdefault(folded(building).removesuffix("单元"), building)  # zh only
    return {
        flat: usual[folded(building).removesuffix("单元")] for flat, building in written.items()
    }  # zh only


def begins_with(flat: str, building: str) -> bool:
    """Return whether a flat repeats a building. Its floor or staircase may have the same number, and does not."""
    prefix = folded(building)
    separator = "-" if _PARTS.fullmatch(prefix[-1:]) else ""
    return prefix not in ("", folded(flat)) and folded(flat).startswith(prefix + separator)


def join_flat(building: str, door: str) -> str:
    """Return the flat with this door in this building. A door that already names the building is kept."""
    if not building or (begins_with(door, building) and re.search("[0-9]{3}", door)):
        return door
    return f"{building}-{door}" if _PARTS.fullmatch(building[-1].upper()) else building + door


def find_alike_flats(flat: str, others: Iterable[str]) -> list[str]:
    """Return those of a few flats that are the same as this one or possibly so. For many, use `FlatIndex`."""
    return [other for other in others if compare_flats(flat, other) is not FlatMatch.DIFFERENT]


class FlatIndex:
    """Flats by their numbers, so that a search compares only those that share them.

    A flat without a number is found only by another such flat, and an empty one never.
    """

    def __init__(self, flats: Iterable[str]) -> None:
        self._order = {flat: position for position, flat in enumerate(dict.fromkeys(flats))}
        self._by_part: defaultdict[str, set[str]] = defaultdict(set)
        self._by_whole: defaultdict[str, set[str]] = defaultdict(set)
        self._by_spelling: defaultdict[str, set[str]] = defaultdict(set)
        for flat in self._order:
            self._by_spelling[folded(flat)].add(flat)
            for parts in _list_index_readings(flat):
                self._by_whole["".join(parts)].add(flat)
                for part in parts:
                    self._by_part[part].add(flat)

    def find_near(self, flat: str) -> set[str]:
        """Return the flats that share this one's numbers, without comparing them."""
        near: set[str] = set()
        for parts in _list_index_readings(flat):
            near |= set.intersection(*sorted((self._by_part.get(part, set()) for part in parts), key=len))
            for count in range(1, len(parts) + 1):
                for fewer in combinations(parts, count):
                    near.update(self._by_whole.get("".join(fewer), ()))
        return near

    def find_alike(self, flat: str, most: int | None = None) -> list[str]:
        """List equal flats, then possible ones; only `most` are compared, as a vague flat matches many."""
        same = self._by_spelling.get(folded(flat), set())
        near = self.find_near(flat)
        ordered = [
            other
            for some in (near & same, near - same)
            for other in sorted(some, key=self._order.__getitem__)
        ]
        return find_alike_flats(flat, ordered[:most])


@lru_cache(maxsize=2)
def index_roll(flats: tuple[str, ...]) -> FlatIndex:
    """Return the index of a roll's flats, built once for as long as they stay the same."""
    return FlatIndex(flats)


def _list_index_readings(flat: str) -> list[list[str]]:
    """Return a flat's `_list_readings`, also with digits for letters that look like them, or else its characters."""
    spelling = "" if len(flat) > _LONGEST or says_none(flat) else folded(flat)
    readings = [
        parts for written in {spelling, _replace_lookalikes(spelling)} for parts in _list_readings(written)
    ]
    return [parts[-_MOST_PARTS:] for reading in readings if (parts := reading or list(spelling))]


def pair_alike_flats(flats: Iterable[str]) -> list[tuple[str, str]]:
    """Return the pairs among a roll's flats that may be one flat, the more usual spelling first.

    Two flats of well-filled buildings are paired only if they begin and end alike: ``1-1-101`` is not ``11-101``.
    Serial numbers such as ``0101`` are no doors.
    """
    numbered = (flat for flat in flats if _PARTS.search(folded(flat)) and not re.fullmatch(r"0\d+", flat))
    buildings = {flat: folded(split_flat(flat).building) for flat in numbered}
    sizes = Counter(buildings.values())
    index = FlatIndex(buildings)
    rank = {flat: (-sizes[building], place) for place, (flat, building) in enumerate(buildings.items())}
    return [
        (other, flat)
        for flat in buildings
        for other in index.find_alike(flat)
        if rank[other] < rank[flat]
        and (sizes[buildings[flat]] < _FLATS_IN_BUILDING or _read_ends(flat) == _read_ends(other))
    ]


def _read_ends(flat: str) -> tuple[str, str]:
    parts = _PARTS.findall(folded(flat))
    return parts[0], parts[-1]


@lru_cache(maxsize=_CACHED)
def folded(household: str) -> str:
    """Return a flat's canonical spelling: ``三栋0502室`` and ``3#502`` both give ``3-502``."""  # zh only
    if len(household) > _LONGEST:
        return household
    if household.isascii() and household.isdigit():  # 0101 may be a serial number while 101 is a door
        return household
    flat = _STAIRCASE.sub(r"\1-", _SEPARATORS.sub("-", _normalize(household)))
    return _REDUNDANT_CHARS.sub("", _REPEATED_FLOOR.sub("", _LETTERED_BUILDING.sub(r"\1-", flat)))


@lru_cache(maxsize=_CACHED)
def _normalize(flat: str) -> str:
    """Return a flat in simplified half-width upper case, with Arabic numerals, from the building down to the door."""
    flat = compact(_GAP.sub("-", to_simplified(flat).translate(_ROMAN))).upper().translate(_OTHER_CHARS)
    flat = _CHINESE_NUMBER.sub(lambda number: _convert_numerals(number[0]), flat)
    flat = _REMARK.sub("", flat)
    if reversed_flat := _DOOR_FIRST.fullmatch(flat):
        flat = reversed_flat[2] + reversed_flat[1]
    flat = _STAIRCASE_FIRST.sub(r"\2\1", _STAIRCASE_LAST.sub(r"\2\1", flat))
    return _BASEMENT.sub(r"\1负", flat)  # zh only


def _convert_numerals(numerals: str) -> str:
    """Return the digits of a Chinese number that is read out digit by digit, or with tens and hundreds."""
    digits = numerals.translate(_DIGITS)
    if digits.isdigit():
        return digits
    terms = re.findall("([0-9]?)([十百]|$)", digits)  # zh only
    return str(sum(int(digit or bool(unit)) * _UNITS.get(unit, 1) for digit, unit in terms))


def _may_have_same_numbers(one: str, other: str) -> bool:
    """Return whether two canonical flats differ only by omitted parts or separators."""
    return any(
        _are_nested(parts, other_parts) or _are_run_together(parts, other_parts)
        for parts in _list_readings(one)
        for other_parts in _list_readings(other)
    )


def _are_run_together(parts: list[str], other_parts: list[str]) -> bool:
    """Return whether one flat is the other without some separators, which ``1-1101`` and ``11-101`` are not."""
    ends, other_ends = (set(accumulate(map(len, each))) for each in (parts, other_parts))
    return "".join(parts) == "".join(other_parts) and (ends <= other_ends or other_ends <= ends)


@lru_cache(maxsize=4096)
def _list_readings(flat: str) -> list[list[str]]:
    """Return a flat's numbers and letters as written, and with a floor and its door joined into one number."""
    joined = _FLOOR_AND_DOOR.sub(lambda found: (found[1] or found[3]) + (found[2] or found[4]).zfill(2), flat)
    return [[part.lstrip("0") or "0" for part in _PARTS.findall(reading)] for reading in {flat, joined}]


def _are_nested(parts: list[str], other_parts: list[str]) -> bool:
    """Return whether the longer list contains all of the shorter one, in order."""
    shorter, longer = sorted((parts, other_parts), key=len)
    remaining = iter(longer)
    return all(part in remaining for part in shorter)
