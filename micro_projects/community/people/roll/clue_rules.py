"""By what somebody is found half typed, and what tells two people apart who look alike: pure.

A clue is a short text such as ``tail:7224``; the database holds keyed hashes of them. What is typed leads to clues
too, and to a test for what the clues leave open.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cache
from unicodedata import normalize

from micro_projects.kernel.pii import RESIDENT_ID

_NUMBERS = re.compile(r"[0-9]+")
_HAN = re.compile(r"[㐀-鿿豈-﫿\U00020000-\U0003ffff]")


@dataclass(frozen=True, slots=True)
class Known:
    """What is known of somebody on the roll, in clear; empty where it is not."""

    name: str
    phone: str
    household: str
    part: str
    """`part_of` their identity number."""

    @property
    def born(self) -> str:
        """The year of birth."""
        return self.part[:4] if len(self.part) == PART else ""

    @property
    def tail(self) -> str:
        """The last four of the identity number."""
        return self.part[-4:]


PART = 12


def part_of(national_id: str) -> str:
    """What is kept sealed of an identity number, to tell people apart: date of birth and the last four."""
    return national_id[6:14] + national_id[-4:] if RESIDENT_ID.fullmatch(national_id) else national_id[-4:]


def plain(typed: str) -> str:
    """Without width, case and what stands between: ``138-0000 0051`` and ``１３８００００００５１`` are the same."""
    return "".join(c for c in normalize("NFKC", typed).upper() if c.isalnum())


def field_of(typed: str) -> tuple[str, str]:
    """In which field of a form belongs what somebody was looked for by."""
    bare = plain(typed)
    if bare[:-1].isdigit() and len(bare) >= 7:
        return ("national_id" if len(bare) >= 15 else "phone"), typed
    return ("household" if any(c.isdigit() for c in bare) else "name"), typed


def clues(known: Known) -> set[str]:
    """Everything by which this person is found, beside their whole identity number and telephone."""
    name, phone = plain(known.name), plain(known.phone)
    found = {f"name:{name}", f"name:{name[:2]}"} if name else set()
    found |= {f"read:{letters}" for letters in initials(name)}
    if len(known.part) == PART:
        found.add(f"born:{known.part[:8]}")
    if known.part:
        found.add(f"tail:{known.tail}")
    if len(phone) >= LEAST:
        found |= {f"tail:{phone[-4:]}", f"phone:{phone[:7]}"}
    return found | set(_of_household(known.household))


def initials(name: str) -> set[str]:
    """The first letters of a Chinese name as it is read: ``杨军`` gives ``YJ``; a surname (单, 曾) may have several."""
    if not 1 < len(name) <= 6 or not all(_HAN.match(c) for c in name):
        return set()
    rest = "".join(_first_letters(c)[0] for c in name[1:])
    return {letter + rest for letter in _first_letters(name[0])}


@cache
def _first_letters(character: str) -> tuple[str, ...]:
    from pypinyin import Style, pinyin  # read when somebody is put on a roll, not when the program starts

    readings = pinyin(character, style=Style.NORMAL, heteronym=True, errors="ignore")
    return tuple(dict.fromkeys(one[:1].upper() for one in (readings[0] if readings else ()))) or ("?",)


def _of_household(household: str) -> list[str]:
    numbers = _numbers(household)
    if not numbers:
        return [f"house:{plain(household)}"] if household else []
    return [f"house:{numbers[0]}", f"room:{numbers[-1]}"]


def _numbers(household: str) -> list[str]:
    """``2栋0102`` and ``2-102`` are the same household: 2, 102."""
    return [digits.lstrip("0") or "0" for digits in _NUMBERS.findall(normalize("NFKC", household))]


LEAST = 4
"""Digits that say something."""


@dataclass(frozen=True, slots=True)
class Way:
    """One meaning of what was typed: all of these clues, and then this test."""

    clues: tuple[str, ...]
    fits: Callable[[Known], bool] = lambda known: True


def ways(word: str) -> list[Way]:
    """What one typed word may mean; nothing when it is too short to say anything."""
    typed = plain(word)
    found = list(_as_digits(typed)) if typed[:-1].isdigit() and typed[-1] in "0123456789X" else []
    if any(c.isdigit() for c in typed):
        found += _as_household(word)
    elif len(typed) >= 2:
        found.append(Way((f"name:{typed}",)))
        if len(typed) > 2:
            found.append(Way((f"name:{typed[:2]}",), lambda known: plain(known.name).startswith(typed)))
        if typed.isascii():
            found.append(Way((f"read:{typed}",)))
    return found


def _as_digits(typed: str) -> Iterable[Way]:
    if len(typed) < LEAST:
        return
    yield Way(
        (f"tail:{typed[-4:]}",),
        lambda known: known.part.endswith(typed[-PART:]) or plain(known.phone).endswith(typed),
    )
    if 7 <= len(typed) <= 11:
        yield Way((f"phone:{typed[:7]}",), lambda known: plain(known.phone).startswith(typed))
    if len(typed) == 8:
        yield Way((f"born:{typed}",))
    if 14 <= len(typed) <= 18:
        yield Way((f"born:{typed[6:14]}",), lambda known: known.tail.startswith(typed[14:]))


def _as_household(typed: str) -> list[Way]:
    numbers = _numbers(typed)
    if len(numbers) == 1:
        return [Way((f"room:{numbers[0]}",)), Way((f"house:{numbers[0]}",))]
    return [
        Way(
            (f"house:{numbers[0]}", f"room:{numbers[-1]}"), lambda known: _numbers(known.household) == numbers
        ),
        Way((f"house:{numbers[0]}",), lambda known: plain(known.household).startswith(plain(typed))),
    ]
