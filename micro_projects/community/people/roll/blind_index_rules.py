"""Pure rules for partial search on the encrypted roll.

A clue is a search key such as ``tail:7224``, stored only as a keyed hash (blind index). A query is turned into
clues, plus a test that filters the decrypted candidates.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cache
from unicodedata import normalize

from micro_projects.kernel.pii import RESIDENT_ID
from micro_projects.kernel.rare_characters import is_letter, standardize_characters

_NUMBERS = re.compile(r"[0-9]+")
_HAN = re.compile(r"[㐀-鿿豈-﫿\U00020000-\U0003ffff]")


@dataclass(frozen=True, slots=True)
class SearchableDetails:
    """A resident's decrypted details; unknown ones are empty."""

    name: str
    phone: str
    household: str
    part: str
    """The stored part of the ID number (see `part_of`)."""

    @property
    def born(self) -> str:
        return self.part[:4] if len(self.part) == PART else ""

    @property
    def tail(self) -> str:
        """Return the last four characters of the ID number."""
        return self.part[-4:]


PART = 12


def part_of(national_id: str) -> str:
    """Return the part of an ID number that is stored: the birth date, if it has one, and the last four characters."""
    return national_id[6:14] + national_id[-4:] if RESIDENT_ID.fullmatch(national_id) else national_id[-4:]


def plain(typed: str) -> str:
    """Keep only letters and digits, upper-case and half-width, so `138-00` equals `１３８００`."""
    return "".join(
        char for char in normalize("NFKC", standardize_characters(typed)).upper() if is_letter(char)
    )


def field_of(typed: str) -> tuple[str, str]:
    """Guess which form field (ID number, phone, household or name) a search text belongs in; return (field, text)."""
    bare = plain(typed)
    if bare[:-1].isdigit() and len(bare) >= 7:
        return ("national_id" if len(bare) >= 15 else "phone"), typed
    return ("household" if any(char.isdigit() for char in bare) else "name"), typed


def clues(known: SearchableDetails) -> set[str]:
    """Return the search keys from name, initials, birth date, number fragments and household."""
    name = plain(known.name)
    phone = plain(known.phone)
    keys = {f"name:{name}", f"name:{name[:2]}"} if name else set()
    keys |= {f"read:{letters}" for letters in initials(name)}
    if len(known.part) == PART:
        keys.add(f"born:{known.part[:8]}")
    if known.part:
        keys.add(f"tail:{known.tail}")
    if len(phone) >= LEAST:
        keys |= {f"tail:{phone[-4:]}", f"phone:{phone[:7]}"}
    return keys | set(_build_household_keys(known.household))


def initials(name: str) -> set[str]:
    """Return pinyin initials (杨军 gives YJ), one per reading of the surname; none if not Chinese."""
    if not 1 < len(name) <= 6 or not all(_HAN.match(char) for char in name):
        return set()
    rest = "".join(_get_pinyin_initials(char)[0] for char in name[1:])
    return {letter + rest for letter in _get_pinyin_initials(name[0])}


@cache
def _get_pinyin_initials(character: str) -> tuple[str, ...]:
    """Return the first letters of a Chinese character's pinyin readings, or ("?",) if it has none."""
    from pypinyin import Style, pinyin  # imported lazily to keep startup fast

    readings = pinyin(character, style=Style.NORMAL, heteronym=True, errors="ignore")
    return tuple(dict.fromkeys(reading[:1].upper() for reading in (readings[0] if readings else ()))) or (
        "?",
    )


def _build_household_keys(household: str) -> list[str]:
    """Return a household's search keys: its first and last number, or its text if it has none."""
    numbers = _extract_numbers(household)
    if not numbers:
        return [f"house:{plain(household)}"] if household else []
    return [f"house:{numbers[0]}", f"room:{numbers[-1]}"]


def _extract_numbers(household: str) -> list[str]:
    """Return the numbers in a household without leading zeros, so that ``2栋0102`` matches ``2-102``."""
    return [digits.lstrip("0") or "0" for digits in _NUMBERS.findall(normalize("NFKC", household))]


LEAST = 4
"""Minimum digits for a number search."""


@dataclass(frozen=True, slots=True)
class Interpretation:
    """One interpretation of a search word: clues that must all match, and a test on the decrypted details."""

    clues: tuple[str, ...]
    fits: Callable[[SearchableDetails], bool] = lambda details: True


def interpret_word(word: str) -> list[Interpretation]:
    """Return each reading of a search word with its keys, or none if the word is too short."""
    normalized = plain(word)
    interpretations = (
        list(_interpret_as_digits(normalized))
        if normalized[:-1].isdigit() and normalized[-1] in "0123456789X"
        else []
    )
    if any(char.isdigit() for char in normalized):
        interpretations += _interpret_as_household(word)
    elif len(normalized) >= 2:
        interpretations.append(Interpretation((f"name:{normalized}",)))
        if len(normalized) > 2:
            interpretations.append(
                Interpretation(
                    (f"name:{normalized[:2]}",), lambda details: plain(details.name).startswith(normalized)
                )
            )
        if normalized.isascii():
            interpretations.append(Interpretation((f"read:{normalized}",)))
    return interpretations


def _interpret_as_digits(digits: str) -> Iterable[Interpretation]:
    """Yield the interpretations of digits as part of an ID number, phone number or birth date."""
    if len(digits) < LEAST:
        return
    yield Interpretation(
        (f"tail:{digits[-4:]}",),
        lambda details: details.part.endswith(digits[-PART:]) or plain(details.phone).endswith(digits),
    )
    if 7 <= len(digits) <= 11:
        yield Interpretation(
            (f"phone:{digits[:7]}",), lambda details: plain(details.phone).startswith(digits)
        )
    if len(digits) == 8:
        yield Interpretation((f"born:{digits}",))
    if 14 <= len(digits) <= 18:
        yield Interpretation((f"born:{digits[6:14]}",), lambda details: details.tail.startswith(digits[14:]))


def _interpret_as_household(word: str) -> list[Interpretation]:
    """Return the interpretations of a word as a building, room or full household number."""
    numbers = _extract_numbers(word)
    if len(numbers) == 1:
        return [Interpretation((f"room:{numbers[0]}",)), Interpretation((f"house:{numbers[0]}",))]
    return [
        Interpretation(
            (f"house:{numbers[0]}", f"room:{numbers[-1]}"),
            lambda details: _extract_numbers(details.household) == numbers,
        ),
        Interpretation(
            (f"house:{numbers[0]}",), lambda details: plain(details.household).startswith(plain(word))
        ),
    ]
