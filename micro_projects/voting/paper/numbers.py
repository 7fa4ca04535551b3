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

_DAMM_TABLE = (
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
_SERIAL_LENGTH = 8
_SEPARATORS = re.compile(r"[\s\-‐–—－]+")


def check_digit(digits: str) -> str:
    """Return the Damm check digit to append to `digits`."""
    interim = "0"
    for digit in digits:
        interim = _DAMM_TABLE[int(interim)][int(digit)]
    return interim


def has_valid_check_digit(digits: str) -> bool:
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
    normalized = _SEPARATORS.sub("", _to_ascii(typed))
    excerpt = typed.strip()[:40]
    scanned_round, slash, digits = _to_ascii(typed).strip().rpartition("/")
    if slash:
        require(scanned_round.strip().upper() == round_code, OTHER_ROUND, other=scanned_round.strip()[:40])
        normalized = _SEPARATORS.sub("", digits)
    require(re.fullmatch(r"[0-9]{2,7}", normalized), WRONG_NUMBER, typed=excerpt)
    padded = normalized.zfill(5)
    require(has_valid_check_digit(padded) and int(padded[:-1]) > 0, WRONG_NUMBER, typed=excerpt)
    return int(padded[:-1])


def serial(digits: str) -> str:
    """Format a ballot serial as printed: ``4711 0815``."""
    return f"{digits[:4]} {digits[4:]}"


def read_serial(typed: str) -> str:
    """Return the eight digits of a typed ballot serial. Raises `Refused` if the length or check digit is wrong."""
    normalized = _SEPARATORS.sub("", _to_ascii(typed))
    if not re.fullmatch(rf"[0-9]{{{_SERIAL_LENGTH}}}", normalized) or not has_valid_check_digit(normalized):
        raise Refused(WRONG_SERIAL, typed=typed.strip()[:40])
    return normalized


def draw_serials(count: int, taken: Collection[str]) -> list[str]:
    """Return `count` distinct serials not in `taken`, drawn uniformly from nine million."""
    used = set(taken)
    serials = list[str]()
    while len(serials) < count:
        digits = str(1_000_000 + secrets.randbelow(9_000_000))
        candidate = digits + check_digit(digits)
        if candidate not in used:
            used.add(candidate)
            serials.append(candidate)
    return serials


def _to_ascii(text: str) -> str:
    return text.translate(str.maketrans("０１２３４５６７８９／", "0123456789/"))
