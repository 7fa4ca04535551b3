"""Telephone and identity numbers in words that everybody would read."""

from __future__ import annotations

import re
from unicodedata import normalize

from micro_projects.kernel.refusal import N_, Refusal, require

HAS_CONTACT = Refusal(
    "public_contact",
    N_("这段话会公开，里面有手机号码或者证件号码：%(number)s。"),
    N_("请删除后再提交；已填写的内容仍然保留。"),
    422,
)
RESIDENT_ID = re.compile(r"[0-9]{17}[0-9X]")
"""A resident identity number as it is kept: narrow, unparted, its letter a capital."""
_FIGURE = re.compile(r"\d+[XxＸｘ]?")
_SPACES = re.compile(r"[\s\-‑–—]")
_NUMBERS = re.compile(
    r"(?<!\d)(?:(?:00)?86)?("
    r"1[3-9]\d[ -]?\d{4}[ -]?\d{4}"  # a mobile
    r"|\d{6}(?:19|20)\d\d(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])\d{3}[\dXx]"  # an identity card
    r")(?!\d)",
    re.ASCII,
)


def bare(text: str) -> str:
    """A text with narrow digits, and without what is put between those of a number."""
    return _SPACES.sub("", normalize("NFKC", text))


def numbers(text: str) -> list[str]:
    """The mobile and identity numbers in a text, however their digits are parted and whatever figure stands beside."""
    found = _NUMBERS.findall(normalize("NFKC", text)) + _NUMBERS.findall(bare(text))
    return list(dict.fromkeys(map(bare, found)))


def without_identity(text: str) -> str:
    """A text with dots for each identity number in it; longer figures, of an account or an invoice, stay."""
    return _FIGURE.sub(lambda one: "……" if RESIDENT_ID.fullmatch(bare(one[0]).upper()) else one[0], text)


def require_no_personal_numbers(*texts: str) -> None:
    """Refused, naming it, when one of these public texts holds such a number."""
    for text in texts:
        found = numbers(text)
        require(not found, HAS_CONTACT, number=f"{found[0][:3]}…{found[0][-2:]}" if found else "")
