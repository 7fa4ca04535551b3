"""Generation of an area's short URL code and English name from its Chinese name."""

from __future__ import annotations

import re
from collections.abc import Container

from micro_projects.community.places.naming import bare, usual
from micro_projects.kernel.text import normalize_width

_ENGLISH = {
    "district": "%s District",
    "subdistrict": "%s Sub-district",
    "community": "%s Community",
    "grid": "Grid %s",
}


def code(level: str, name: str, above: str, taken: Container[str]) -> str:
    """Return a pinyin-based area code not in `taken`, such as LJ, WJ-LY or WJ-LY-G1 by level."""
    if level == "grid":
        number = re.search(r"\d+", usual(level, name))
        first = f"{above}-G{int(number[0])}" if number else f"{above}-G{_letters(name)}"
    else:
        first = _letters(bare(level, name))
        first = f"{above}-{first}" if level == "community" else first
    n, free = 1, first
    while free in taken:
        n += 1
        free = f"{first}-{n}" if level == "grid" else f"{first}{n}"
    return free


def _syllables(name: str) -> list[str]:
    """Return the name's pinyin syllables."""
    from pypinyin import lazy_pinyin  # imported lazily to keep start-up fast

    return lazy_pinyin(name)


def _letters(name: str) -> str:
    """Return the name's upper-case pinyin initials, at least two letters long."""
    syllables = [re.sub("[^A-Z0-9]", "", s.upper()) for s in _syllables(name)]
    syllables = [s for s in syllables if s] or ["XX"]
    letters = "".join(s[0] for s in syllables) if len(syllables) > 1 else syllables[0][:2]
    return letters if re.match("[A-Z]{2}", letters) else f"XX{letters}"


def english(level: str, name: str) -> str:
    """Return an area's English name, such as "Linjiang District" or "Grid 1"."""
    own = bare(level, name)
    number = re.search(r"\d+", own) or re.search(r"\d+", usual(level, own))
    if level == "grid" and number:
        return _ENGLISH[level] % normalize_width(number[0])
    return _ENGLISH[level] % "".join(_syllables(own)).capitalize()
