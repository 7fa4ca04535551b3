"""Pure matching of a typed name, abbreviation or code to administrative areas."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence

Key = tuple[str, ...]
"""An area identified by its names from the district down."""
LEVELS = ("district", "subdistrict", "community", "grid")
_ENDINGS = {
    "district": r"(新区|区|县|市)$",
    "subdistrict": r"(街道办事处|街道办|街道|镇|乡)$",  # zh only
    "community": r"(社区居委会|社区|居委会|村)$",  # zh only
    "grid": r"$",
}
_STANDARD_SUFFIXES = {"district": "区 县 市", "subdistrict": "街道", "community": "社区"}  # zh only
"""Suffixes implied by a bare name. Towns and villages are excluded, as one of the same name may exist."""
_OFFICES = {"办事处": "subdistrict", "居委会": "community", "居民委员会": "community"}  # zh only
_DIGITS = {numeral: value for value, numeral in enumerate("一二三四五六七八九", 1)}  # zh only
_NUMBER = r"(\d{1,4}|[二三四五六七八九]?十[一二三四五六七八九]?|[一二三四五六七八九])"  # zh only
_NUMBERED_GRID = re.compile(f"第?{_NUMBER}号?网格|网格{_NUMBER}")  # zh only


def strip_level_suffix(level: str, name: str) -> str:
    """Strip the level suffix from an area's name: 临江区 → 临江."""  # zh only
    return re.sub(_ENDINGS[level], "", name) or name


def _strip_office_suffix(name: str) -> str:
    """Strip whitespace and an office suffix such as 居委会 from an area's name."""
    return re.sub(rf"\s|({'|'.join(_OFFICES)})$", "", name)


def standardize_name(level: str, name: str) -> str:
    """Add the level suffix and drop any office suffix: 莲花 and 莲花居委会 become 莲花社区."""
    plain = _strip_office_suffix(name) or name
    if level == "grid" and (match := _NUMBERED_GRID.fullmatch(plain)):
        return f"第{_parse_numeral(match[1] or match[2])}网格"  # zh only
    return (
        plain + _STANDARD_SUFFIXES[level].split()[0]
        if level in _STANDARD_SUFFIXES and plain == strip_level_suffix(level, plain)
        else plain
    )


def shorten_grid(name: str, community: str) -> str:
    """Return a grid's name in standard form, without its community's: 桃源社区2网格, 02 → 第2网格."""  # zh only
    grid_name = (
        re.sub(rf"^{re.escape(strip_level_suffix('community', community))}(?:社区|村)?[-·]?", "", name)
        or name
    )  # zh only
    return standardize_name("grid", grid_name if "网格" in grid_name else f"{grid_name}网格")  # zh only


def _parse_numeral(numeral: str) -> int:
    """Parse digits or a Chinese numeral below 100."""
    if numeral.isdecimal():
        return int(numeral)
    tens, ten, ones = numeral.rpartition("十")  # zh only
    return (_DIGITS.get(tens, 1) * 10 if ten else 0) + _DIGITS.get(ones, 0)


def _list_alternative_names(level: str, name: str) -> set[str]:
    """Return an area's alternative names, with and without its level and office suffixes."""
    plain = _strip_office_suffix(name) or name
    short = strip_level_suffix(level, plain)
    office = re.sub("(?<=街道)办$", "", plain)  # zh only
    return {
        short,
        plain,
        office,
        *(plain + suffix for suffix in _STANDARD_SUFFIXES[level].split() if plain == short),
    }


def match_areas(typed: str, known: Mapping[Key, str]) -> Sequence[Key]:
    """Return the areas that `typed` may mean. Use the strictest rule that matches; `known` maps areas to codes."""
    return Names(known).found(typed, ())


class Names:
    """An index of area codes and names, for repeated lookups."""

    def __init__(self, known: Mapping[Key, str]) -> None:
        """`known` maps each area's path of names to its code."""
        self._ways: tuple[dict[str, list[Key]], ...] = tuple(defaultdict(list) for _ in range(4))
        codes, own_names, joined, short = self._ways
        for key, code in known.items():
            codes[code.upper()].append(key)
            own_names[key[-1]].append(key)
            for name in {"".join(key[start:]) for start in range(len(key))}:
                joined[name].append(key)
            if len(key) < 4:
                for name in _list_alternative_names(LEVELS[len(key) - 1], key[-1]):
                    short[name].append(key)
            else:
                for name in {standardize_name("grid", key[-1]), shorten_grid(key[-1], key[-2])}:
                    short[name].append(key)

    def found(self, typed: str, under: Key = ()) -> Sequence[Key]:
        """Search below `under`, trying the code, own name, joined names and short name in turn."""
        stripped = _strip_office_suffix(typed)
        level = next((level for suffix, level in _OFFICES.items() if typed.endswith(suffix)), "grid")
        standard_name = standardize_name(level, typed)
        for index, name in zip(
            self._ways, (stripped.upper(), stripped, stripped, standard_name), strict=True
        ):
            matches = [key for key in index.get(name, ()) if key[: len(under)] == under]
            if matches:
                return matches
        return []
