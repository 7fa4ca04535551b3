"""Pure parsing of text typed or scanned at the counter."""

from __future__ import annotations

import re
from typing import NamedTuple
from urllib.parse import urlsplit

from micro_projects.kernel import base32
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.text import clean_line, normalize_width

# Lengths of a voting letter's code and an activation slip's code.
LETTER_CODE = 18
SLIP_CODE = 12
MOST_LINES = 60
"""Maximum number of names per signature sheet."""

NOBODY_TICKED = Refusal(
    "nobody_ticked", N_("尚未勾选居民，未登记任何附议。"), N_("请勾选已签名的居民后再登记。"), 422
)
NAMES_CHANGED = Refusal(
    "names_changed",
    N_("姓名在核对后有改动，未登记任何附议。"),
    N_("系统已重新核对，请确认勾选的居民后再登记。"),
)
ONE_LEFT = Refusal(
    "ticked_left",
    N_("部分所选居民已不在名册中，未登记任何附议。"),
    N_("系统已重新核对，请确认勾选的居民后再登记。"),
)
TOO_MANY_LINES = Refusal(
    "too_many_lines",
    N_("每次最多可核对%(most)d个姓名。"),
    N_("请分次登记，每次登记一张签名表。"),
    422,
)
_SUBJECT_CODE = re.compile(
    r"[A-Z]{2}[A-Z0-9]*(?:-[A-Z0-9]+){1,3}?-2[01]\d\d(?:B\d+)?((?:-[A-Z0-9.]+)*)", re.IGNORECASE
)
"""The code of a proposal, project, round or notice, as it stands on paper: ``FT-LH-2026-001``."""
_WITHOUT_YEAR = re.compile(r"[A-Z]{2}[A-Z0-9]*(?:-[A-Z0-9]+){1,3}-[A-Z]\d+(?:-\d+)?", re.IGNORECASE)
"""A code without a year, as of a service request or need: ``FT-LH-M7``."""


class Scanned(NamedTuple):
    """What was typed or scanned at the counter.

    `kind` is `path`, `letter` (voting code), `slip` (activation code), `subject` or `words`.
    """

    kind: str
    value: str


def classify_input(typed: str) -> Scanned:
    """Classify text typed or scanned at the service counter as a URL path, voting code, activation code, record
    code or search words.

    A QR code yields a URL, whose fragment may hold a voting or activation code.
    """
    cleaned = clean_line(typed)
    if re.match(r"https?://", cleaned, re.IGNORECASE):
        try:
            address = urlsplit(cleaned)
        except ValueError:  # a badly scanned QR code
            return Scanned("words", cleaned)
        fragment_input = classify_input(address.fragment.rpartition("=")[2])
        if fragment_input.kind in ("letter", "slip"):
            return fragment_input
        return Scanned("path", address.path + (f"?{address.query}" if address.query else ""))
    code = base32.normalize_code(cleaned)
    subject = _SUBJECT_CODE.fullmatch(normalize_width(cleaned))
    has_suffix = subject and subject[1]  # a suffix after the year rules out a slip, even if the checksum fits
    if not (has_suffix or code[:-1].isdigit()):  # an identity number may end in X
        if base32.is_valid_code(code, LETTER_CODE):
            return Scanned("letter", cleaned)
        if base32.is_valid_code(code, SLIP_CODE):
            return Scanned("slip", code)
    if subject := subject or _WITHOUT_YEAR.fullmatch(normalize_width(cleaned)):
        return Scanned("subject", subject[0].upper())
    return Scanned("words", cleaned)


def names(typed: str) -> list[str]:
    return [name for name in (clean_line(part) for part in re.split(r"[\n\r;；、]", typed)) if name]
