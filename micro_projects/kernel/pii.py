"""Detection of mobile and national ID numbers in text that will be published."""

from __future__ import annotations

import re
from unicodedata import normalize

from micro_projects.kernel.refusal import N_, Refusal, require

HAS_CONTACT = Refusal(
    "public_contact",
    N_("此内容将公开，但其中含有手机号码或证件号码：%(number)s。"),
    N_("请删除后再提交；已填写的内容仍然保留。"),
    422,
)
RESIDENT_ID = re.compile(r"[0-9]{17}[0-9X]")
"""A national ID number in stored form: ASCII, without separators, with a capital X."""
_FIGURE = re.compile(r"\d+[XxＸｘ]?")
_SPACES = re.compile(r"[\s\-‐‑–—]")
_LINK = re.compile(r"(?:https?://|www\.)[\w./?=&%#:+~-]+", re.ASCII | re.IGNORECASE)
_GAP = r"[\s\-‐–—]"
_MOBILE = re.compile(
    r"(?<!\d)(?:(?:00)?86)?("
    r"1[3-9]\d(?P<gap> *[ \-‐–—] *)?\d{4}(?(gap)(?P=gap)?|[ -]?)\d{4}"  # whole, or grouped as usual
    rf"|1{_GAP}[3-9](?:{_GAP}\d){{9}}"  # digit by digit
    r")(?!\d| ?元)",  # zh only
    re.ASCII,
)
# In other groups, digits are prices or flats unless the text calls them a phone number.
_CALLED_MOBILE = re.compile(
    rf"(?:电话|手机|微信|联系|致电|打|找|tel|phone|mobile|call)[^\d\n]{{0,4}}(?:86{_GAP}?)?"  # zh only
    rf"(1[3-9]\d(?:{_GAP}{{0,3}}\d){{8}})(?!\d| ?元)",  # zh only
    re.ASCII | re.IGNORECASE,
)
_ID_NUMBER = re.compile(
    r"(?<!\d)\d{6}(?:19|20)\d\d(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])\d{3}[\dXx](?!\d)", re.ASCII
)


def bare(text: str) -> str:
    """Return the text with half-width digits and without whitespace or dashes."""
    return _SPACES.sub("", normalize("NFKC", text))


def numbers(text: str) -> list[str]:
    """Return the distinct mobile and national ID numbers in the text. Digits in a link are no mobile number."""
    prose = normalize("NFKC", _LINK.sub("/", text))
    matches = [match[1] for pattern in (_MOBILE, _CALLED_MOBILE) for match in pattern.finditer(prose)]
    matches += _ID_NUMBER.findall(f"{normalize('NFKC', text)}/{bare(text)}")
    return list(dict.fromkeys(map(bare, matches)))


def without_identity(text: str) -> str:
    """Replace each national ID number with an ellipsis, but not longer numbers such as accounts."""
    return _FIGURE.sub(
        lambda match: "……" if RESIDENT_ID.fullmatch(bare(match[0]).upper()) else match[0], text
    )


def require_no_personal_numbers(*texts: str) -> None:
    """Raise `Refused` (422) if any of the texts contains a mobile or national ID number."""
    for text in texts:
        matches = numbers(text)
        require(not matches, HAS_CONTACT, number=f"{matches[0][:3]}…{matches[0][-2:]}" if matches else "")
