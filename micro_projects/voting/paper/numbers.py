"""Stub numbers and ballot serials, each ending in a check digit so that a typo never matches another sheet. Pure.

The Damm check digit detects every single wrong digit and every swap of adjacent digits. The table is the base-10
one from H. M. Damm, Totally anti-symmetric quasigroups (2004).
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Collection, Iterable

from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.paper.rules import OTHER_ROUND, WRONG_NUMBER, WRONG_SERIAL

_TABLE = (
    "0317598642",
    "7092154863",
    "4206871359",
    "1750983426",
    "6123045978",
    "3674209581",
    "5869720134",
    "8945362017",
    "9438617205",
    "2581436790",
)
_SERIAL = 8
_FILLING = re.compile(r"[\s\-‐–—－]+")


def check_digit(digits: str) -> str:
    """Return the Damm check digit to append to `digits`."""
    at = "0"
    for digit in digits:
        at = _TABLE[int(at)][int(digit)]
    return at


def is_whole(digits: str) -> bool:
    """Return whether the last digit is the correct check digit."""
    return check_digit(digits) == "0"


def stub(number: int) -> str:
    """Format a stub number with its check digit, as printed: ``0012-3``."""
    return f"{number:04d}-{check_digit(f'{number:04d}')}"


def stubs(numbers: Iterable[int]) -> list[str]:
    """Format stub numbers in order, merging consecutive ones into ranges: ``0007-4``, ``0012-3 – 0019-8``."""
    runs: list[list[int]] = []
    for number in sorted(numbers):
        if runs and number == runs[-1][-1] + 1:
            runs[-1] = [runs[-1][0], number]
        else:
            runs.append([number])
    return [" – ".join(map(stub, run)) for run in runs]


def code_of(round_code: str, number: int) -> str:
    """Return the content of a stub's QR code: the round code, a slash and the stub's digits."""
    return f"{round_code}/{stub(number).replace('-', '')}"


def read_stub(typed: str, round_code: str) -> int:
    """Parse a typed or scanned stub number. Raises `Refused` if a digit is wrong or it belongs to another round."""
    plain = _FILLING.sub("", _ascii(typed))
    shown = typed.strip()[:40]
    of_round, slash, digits = _ascii(typed).strip().rpartition("/")
    if slash:
        require(of_round.strip().upper() == round_code, OTHER_ROUND, other=of_round.strip()[:40])
        plain = _FILLING.sub("", digits)
    require(re.fullmatch(r"[0-9]{2,7}", plain), WRONG_NUMBER, typed=shown)
    whole = plain.zfill(5)
    require(is_whole(whole) and int(whole[:-1]) > 0, WRONG_NUMBER, typed=shown)
    return int(whole[:-1])


def serial(digits: str) -> str:
    """Format a ballot serial as printed: ``4711 0815``."""
    return f"{digits[:4]} {digits[4:]}"


def read_serial(typed: str) -> str:
    """Return the eight digits of a typed ballot serial. Raises `Refused` if the length or check digit is wrong."""
    plain = _FILLING.sub("", _ascii(typed))
    if not re.fullmatch(rf"[0-9]{{{_SERIAL}}}", plain) or not is_whole(plain):
        raise Refused(WRONG_SERIAL, typed=typed.strip()[:40])
    return plain


def draw_serials(count: int, taken: Collection[str]) -> list[str]:
    """Return `count` distinct serials not in `taken`, drawn uniformly from nine million."""
    known, drawn = set(taken), list[str]()
    while len(drawn) < count:
        digits = str(1_000_000 + secrets.randbelow(9_000_000))
        one = digits + check_digit(digits)
        if one not in known:
            known.add(one)
            drawn.append(one)
    return drawn


def _ascii(typed: str) -> str:
    """Convert full-width digits and slashes to ASCII."""
    return typed.translate(str.maketrans("０１２３４５６７８９／", "0123456789/"))
