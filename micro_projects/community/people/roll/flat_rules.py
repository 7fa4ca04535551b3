"""The one rule for comparing flats (household numbers) as people write them."""

from __future__ import annotations

import re
from collections.abc import Iterable
from enum import Enum
from functools import lru_cache

from micro_projects.tables.cell_types import compact, says_none

_DIGITS = str.maketrans("零〇一幺二两三四五六七八九", "0011223456789")  # zh only
_UNITS = {"十": 10, "百": 100}  # zh only
_NUMERALS = "[零〇一幺二两三四五六七八九十百]{1,6}"  # zh only
# Numerals count only where a number is expected, so that 三里屯 stays a name.
_CHINESE_NUMBER = re.compile(
    f"{_NUMERALS}(?=[号栋幢座楼层室房门期区#-]|单元)|(?:(?<=[栋幢座楼层元-])|^){_NUMERALS}$"  # zh only
)
_OTHER_CHARS = str.maketrans("棟號樓層單區/_", "栋号楼层单区--")  # zh only
_GAP = re.compile(r"(?<=\d)\s+(?=\d)")
_SEPARATORS = re.compile("(?:号楼|#楼|[栋幢座#-])+")  # zh only
_STAIRCASE = re.compile("(-[0-9A-Z]+)单元-?")  # zh only
_REPEATED_FLOOR = re.compile(r"(?<=-)([0-9]{1,2})[楼层]-?(?=0?\1[0-9]{2}(?![0-9]))")  # zh only
_REDUNDANT_CHARS = re.compile("(?<![0-9])0+(?=[0-9])|(?<=[0-9])[室房]$|-$")  # zh only
_FLOOR_AND_DOOR = re.compile("([0-9]{1,2})[楼层]-?([0-9]{1,2})(?![0-9])")  # zh only
_BUILDING = re.compile("(?<![0-9A-Z])0*([0-9A-Z]+)(?:号楼|#楼|[栋幢座])")  # zh only
_PARTS = re.compile("[0-9]+|[A-Z]+")
_LETTERS_IN_NUMBER = re.compile("(?<=[0-9])[OIL]+|[OIL]+(?=[0-9])")
_LOOKALIKES = str.maketrans("OIL", "011")
_NOT_PLACE_NAME = re.compile(r"[\W0-9A-Z号楼层室房门户梯第]|单元|小区|花园")  # zh only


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
    buildings = [_BUILDING.findall(_normalize(flat)) for flat in (first, second)]
    names = [list(_NOT_PLACE_NAME.sub("", flat)) for flat in (one, other)]
    if _are_nested(*buildings) and _are_nested(*names) and _may_have_same_numbers(one, other):
        return FlatMatch.POSSIBLY_SAME
    if _LETTERS_IN_NUMBER.search(f"{one} {other}"):
        is_alike = (
            compare_flats(_replace_lookalikes(one), _replace_lookalikes(other)) is not FlatMatch.DIFFERENT
        )
        return FlatMatch.POSSIBLY_SAME if is_alike else FlatMatch.DIFFERENT
    return FlatMatch.DIFFERENT


def _replace_lookalikes(flat: str) -> str:
    return _LETTERS_IN_NUMBER.sub(lambda letters: letters[0].translate(_LOOKALIKES), flat)


def read_building(flat: str) -> str:
    """Return a flat's first number or letter if more follow, which is usually its building; else an empty string."""
    parts = _PARTS.findall(folded(flat))
    return parts[0] if len(parts) > 1 else ""


def find_alike_flats(flat: str, others: Iterable[str]) -> list[str]:
    """Return those of many flats that are the same as this one or possibly so."""
    digits = _list_digits(flat)
    # comparing digits first is much cheaper, and rules out nearly all
    near = (other for other in others if _are_nested(digits, _list_digits(other)))
    return [other for other in near if compare_flats(flat, other) is not FlatMatch.DIFFERENT]


@lru_cache(maxsize=16384)
def _list_digits(flat: str) -> list[str]:
    return re.findall("[1-9]", _replace_lookalikes(folded(flat)))


@lru_cache(maxsize=4096)
def folded(household: str) -> str:
    """Return a flat's canonical spelling: ``三栋0502室`` and ``3#502`` both give ``3-502``."""  # zh only
    if household.isascii() and household.isdigit():  # 0101 may be a serial number while 101 is a door
        return household
    flat = _STAIRCASE.sub(r"\1-", _SEPARATORS.sub("-", _normalize(household)))
    return _REDUNDANT_CHARS.sub("", _REPEATED_FLOOR.sub("", flat))


def _normalize(flat: str) -> str:
    """Return a flat in half-width upper case, with Arabic numerals and without spaces."""
    flat = compact(_GAP.sub("-", flat)).upper().translate(_OTHER_CHARS)
    return _CHINESE_NUMBER.sub(lambda number: _convert_numerals(number[0]), flat)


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
        _are_nested(parts, other_parts) or "".join(parts) == "".join(other_parts)
        for parts in _list_readings(one)
        for other_parts in _list_readings(other)
    )


def _list_readings(flat: str) -> list[list[str]]:
    """Return a flat's numbers and letters as written, and with a floor and its door joined into one number."""
    joined = _FLOOR_AND_DOOR.sub(lambda found: found[1] + found[2].zfill(2), flat)
    return [[part.lstrip("0") or "0" for part in _PARTS.findall(reading)] for reading in {flat, joined}]


def _are_nested(parts: list[str], other_parts: list[str]) -> bool:
    """Return whether the longer list contains all of the shorter one, in order."""
    shorter, longer = sorted((parts, other_parts), key=len)
    remaining = iter(longer)
    return all(part in remaining for part in shorter)
