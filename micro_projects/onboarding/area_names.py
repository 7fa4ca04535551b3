"""Generation of an area's short URL code and English name from its Chinese name."""

from __future__ import annotations

import re
from collections.abc import Container

from micro_projects.community.places.name_matching import standardize_name, strip_level_suffix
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
        number = re.search(r"\d+", standardize_name(level, name))
        base_code = f"{above}-G{int(number[0])}" if number else f"{above}-G{_get_initials(name)}"
    else:
        base_code = _get_initials(strip_level_suffix(level, name))
        base_code = f"{above}-{base_code}" if level == "community" else base_code
    suffix = 1
    candidate = base_code
    while candidate in taken:
        suffix += 1
        candidate = f"{base_code}-{suffix}" if level == "grid" else f"{base_code}{suffix}"
    return candidate


def _to_pinyin(name: str) -> list[str]:
    from pypinyin import lazy_pinyin  # imported lazily to keep start-up fast

    return lazy_pinyin(name)


def _get_initials(name: str) -> str:
    syllables = [re.sub("[^A-Z0-9]", "", syllable.upper()) for syllable in _to_pinyin(name)]
    syllables = [syllable for syllable in syllables if syllable] or ["XX"]
    letters = "".join(syllable[0] for syllable in syllables) if len(syllables) > 1 else syllables[0][:2]
    return letters if re.match("[A-Z]{2}", letters) else f"XX{letters}"


def english(level: str, name: str) -> str:
    bare_name = strip_level_suffix(level, name)
    number = re.search(r"\d+", bare_name) or re.search(r"\d+", standardize_name(level, bare_name))
    if level == "grid" and number:
        return _ENGLISH[level] % normalize_width(number[0])
    return _ENGLISH[level] % "".join(_to_pinyin(bare_name)).capitalize()
