"""Whether two documents are one invoice or receipt, however its number and seller were typed."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date
from difflib import SequenceMatcher
from functools import lru_cache
from unicodedata import normalize

from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.money import Money

_LOOKALIKES = str.maketrans("OIL", "011")
_NATIONAL = re.compile("[0-9]{18}|[0-9]{20}")
"""A fully digital invoice's number, or an older one with its code: unique whoever issued it."""
_DISTINCTIVE_DIGITS = 5
"""Every receipt book starts at 1, so shorter numbers coincide by chance."""
_TAIL_DIGITS = 6
_LEGAL_FORM = re.compile("(股份)?有限(责任)?公司|个体工商户")  # zh only


@dataclass(frozen=True, slots=True)
class Identity:
    """What identifies a document, as typed or as read."""

    number: str
    seller: str
    issued_on: date | None = None
    total: Money | None = None
    seller_code: str = ""


def normalize_name(name: str) -> str:
    """Return a name without spaces, punctuation, case and traditional characters."""
    return re.sub(r"[\W_]", "", to_simplified(normalize("NFKC", name))).casefold()


@lru_cache(maxsize=4096)
def strip_legal_form(name: str) -> str:
    """Return a normalised name without words such as "Co., Ltd."."""
    return _LEGAL_FORM.sub("", normalize_name(name))


@lru_cache(maxsize=4096)
def split_number(number: str) -> tuple[str, str]:
    """Return a number's letters and digits, reading O, I and L beside a digit as 0 and 1."""
    if number.isascii() and number.isdigit():
        return "", number
    plain = re.sub("[^0-9A-Z]", "", normalize("NFKC", number).upper()).removeprefix("NO")
    plain = re.sub("[OIL]*[0-9][0-9OIL]*", lambda run: run[0].translate(_LOOKALIKES), plain)
    return re.sub("[0-9]", "", plain), re.sub("[A-Z]", "", plain)


def build_search_pattern(number: str) -> str:
    """Return a LIKE pattern that every spelling of this number matches."""
    return "%".join(["", *re.findall("[2-9]", split_number(number)[1][-_TAIL_DIGITS:]), ""])


def list_match_keys(document: Identity) -> list[object]:
    """Return keys of which two entries share one if they can be the same document."""
    digits = split_number(document.number)[1]
    return [(document.issued_on, document.total), *([digits[-_TAIL_DIGITS:].lstrip("0")] if digits else ())]


def is_same_number(one: str, other: str) -> bool:
    """Return whether two numbers agree apart from punctuation and leading zeros, or one is the other's tail."""
    (letters, digits) = split_number(one)
    (other_letters, other_digits) = split_number(other)
    short, long = sorted((digits, other_digits), key=len)
    if not short or letters != other_letters:
        return False
    is_tail = len(short) >= _TAIL_DIGITS and long.endswith(short)
    return is_tail or short.lstrip("0") == long.lstrip("0")


def is_same_document(one: Identity, other: Identity) -> bool:
    """Return whether two entries describe one document. The less a number says, the more else must agree."""
    short, long = sorted((split_number(one.number)[1], split_number(other.number)[1]), key=len)
    is_same_total = one.total is not None and one.total == other.total
    is_same_sale = is_same_total and one.issued_on is not None and one.issued_on == other.issued_on
    if not short:
        return is_same_sale and _is_similar_name(one.seller, other.seller, 0.8)
    if short == long and _NATIONAL.fullmatch(short):
        return True
    if not (is_same_number(one.number, other.number) or (is_same_sale and is_same_number(short, long))):
        return False
    if one.seller_code and other.seller_code:
        return one.seller_code.upper() == other.seller_code.upper()
    if len(short.lstrip("0")) >= _DISTINCTIVE_DIGITS:
        return is_same_total or _is_similar_name(one.seller, other.seller, 0.6)
    if is_same_sale and _NATIONAL.fullmatch(long):
        return True
    return _is_similar_name(one.seller, other.seller, 0.6 if is_same_sale else 0.75)


def _is_similar_name(one: str, other: str, least_ratio: float) -> bool:
    """Return whether one name abbreviates the other, or they share at least this part of their characters."""
    short, long = sorted(map(strip_legal_form, (one, other)), key=len)
    if not short:
        return bool(one) and one == other
    return (len(short) > 2 and short in long) or SequenceMatcher(None, short, long).ratio() >= least_ratio
