"""Detection of mobile, national ID and bank card numbers in text that will be published."""

from __future__ import annotations

import re
from collections.abc import Iterator
from unicodedata import normalize

from micro_projects.kernel.refusal import N_, Refusal, require

HAS_CONTACT = Refusal(
    "public_contact",
    N_("此内容将公开，但其中含有银行卡号、手机号码或证件号码：%(number)s。"),
    N_("请删除后再提交；已填写的内容仍然保留。"),
    422,
)
RESIDENT_ID = re.compile(r"[0-9]{17}[0-9X]")
"""A national ID number in stored form: ASCII, without separators, with a capital X."""
_FIGURE = re.compile(r"\d+[XxＸｘ]?")
_SPACES = re.compile(r"[\s\-‐‑–—−]")
_LINK = re.compile(r"(?:https?://|www\.)[\w./?=&%#:+~-]+", re.ASCII | re.IGNORECASE)
_GAP = r"[\s\-‐–—−]"
_BREAK = r"[\s\-‐–—−./,·_()、~]"  # zh only
_MOBILE_DIGITS = re.compile(r"1[3-9]\d{9}")
_MOBILE = re.compile(
    # Without a gap, a leading 0 starts an invoice code.
    rf"(?<!\d)(?:(?:00)?86|0(?=\d{{3}}{_GAP}))?("
    r"1[3-9]\d(?P<gap> *[ \-‐–—−] *)?\d{4}(?(gap)(?P=gap)?|[ -]?)\d{4}"  # whole, or grouped as usual
    r"|1[3-9]\d[.·]\d{4}[.·]\d{4}"
    r"|(?:1[3-9]\d{9}){2,3}"
    rf"|1{_GAP}[3-9](?:{_GAP}\d){{9}}"  # digit by digit
    r")(?!\d| ?元)",  # zh only
    re.ASCII,
)
# In other groups, digits are prices or flats unless the text calls them a phone number.
_CALLED_MOBILE = re.compile(
    rf"(?:电话|手机|微信|联系|致电|打|找|tel|phone|mobile|call)[^\d\n]{{0,4}}(?:86{_GAP}?|0)?"  # zh only
    rf"(1[3-9]\d(?:{_GAP}{{0,3}}\d){{8}})(?!\d| ?元)",  # zh only
    re.ASCII | re.IGNORECASE,
)
_COUNTY = r"(?:1[1-5]|2[1-3]|3[1-7]|4[1-6]|5[0-4]|6[1-5]|71|8[1-3])\d{4}"
_BIRTHDAY = r"(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])"
_ID_NUMBER = re.compile(
    rf"(?<!\d){_COUNTY}(?:(?:19|20)\d\d{_BIRTHDAY}\d{{3}}[\dXx]"
    # The rest gives the last character, an X that people also type as another sign or leave out.
    rf"|(?:19\d|20[01])\d{_BIRTHDAY}\d{{3}})(?!\d)",
    re.ASCII,
)
_OLD_ID_NUMBER = re.compile(rf"(?<![\dA-Za-z]){_COUNTY}[2-9]\d{_BIRTHDAY}\d{{3}}(?![\dA-Za-z])", re.ASCII)
# A mistyped card still gives most of the real one away, so the usual kinds need no valid check digit.
_UNIONPAY = re.compile(r"(?:62\d\d|955[89])\d{12}(?:\d{3})?")
_OTHER_CARD = re.compile(r"(?:4\d|5[1-5]|35)\d{14}|(?:6[02]\d|955)\d{13,16}|(?:436742|456351)\d{13}")
_CALLED_CARD_OR_ID = re.compile(
    rf"(?:卡号|银行卡|储蓄卡|借记卡|信用卡|身份证|证件号|\bcard)[^\d\n]{{0,4}}"  # zh only
    rf"(\d(?:{_GAP}{{0,3}}\d){{14,29}}X?)(?!\d)",
    re.ASCII | re.IGNORECASE,
)
_GROUPS = re.compile(rf"\d+(?:{_BREAK}{{1,3}}\d+)*(?:{_GAP}?[Xx])?", re.ASCII)
_FLAT_OR_PRICE = re.compile(r"[1-9]\d{0,2}[01]\d|[1-9]\d{0,4}0")
_DIGITAL_INVOICE = re.compile(r"[012]\d{19}")
_LONGEST = 19


def bare(text: str) -> str:
    """Return the text with half-width digits and without whitespace or dashes."""
    return _SPACES.sub("", normalize("NFKC", text))


def numbers(text: str) -> list[str]:
    """Return the distinct mobile, ID and card numbers in the text. Digits in a link count only as an ID number."""
    prose = normalize("NFKC", _LINK.sub("/", text))
    patterns = (_MOBILE, _CALLED_MOBILE, _CALLED_CARD_OR_ID)
    matches = [match[1] for pattern in patterns for match in pattern.finditer(prose)]
    matches += _ID_NUMBER.findall(f"{normalize('NFKC', text)}/{bare(text)}")
    matches += _OLD_ID_NUMBER.findall(prose)
    for run in _GROUPS.findall(prose):
        groups = re.findall(r"[\dXx]+", run)
        matches += ["".join(groups)] if _is_grouped_mobile(groups) else _find_in_groups(groups)
    return list(dict.fromkeys(re.sub("[.·]", "", bare(match)) for match in matches))


def _is_grouped_mobile(groups: list[str]) -> bool:
    is_mobile = len(groups) > 1 and _MOBILE_DIGITS.fullmatch("".join(groups))
    return bool(is_mobile) and min(map(len, groups)) >= 3 and not _is_plain_list(groups)


def _is_plain_list(groups: list[str]) -> bool:
    return all(map(_FLAT_OR_PRICE.fullmatch, groups))


def _find_in_groups(groups: list[str]) -> Iterator[str]:
    """Yield the card and ID numbers among groups of digits, where a flat or a sum may stand before or after one."""
    is_invoice = _DIGITAL_INVOICE.fullmatch("".join(groups))
    start = 0
    while start < len(groups):
        ends = range(start + 1 if is_invoice else min(start + _LONGEST, len(groups)), start, -1)
        end = next((end for end in ends if _is_card_or_id(groups[start:end])), None)
        if end:
            yield "".join(groups[start:end])
        start = end or start + 1


def _is_card_or_id(groups: list[str]) -> bool:
    number = "".join(groups)
    if _ID_NUMBER.fullmatch(number):
        return True
    # Shorter groups are flats or prices, unless the number is spelt digit by digit.
    if len(groups) < len(number) and any(len(group) < 4 for group in groups[:-1]):
        return False
    if _UNIONPAY.fullmatch(number) and not _is_plain_list(groups):
        return True
    return bool(_OTHER_CARD.fullmatch(number)) and _passes_luhn(number)


def _passes_luhn(number: str) -> bool:
    digits = [int(digit) for digit in reversed(number)]
    return (sum(digits[::2]) + sum(sum(divmod(2 * digit, 10)) for digit in digits[1::2])) % 10 == 0


def list_as_written(text: str) -> list[str]:
    """Return the passages that hold `numbers`, with their own digits and separators."""
    folded = "".join(normalize("NFKC", character)[0] for character in text)
    patterns = (f"{_BREAK}*".join(number) for number in numbers(text))
    found = (re.finditer(rf"(?<!\d)(?:(?:00)?86|0)?{pattern}(?!\d)", folded) for pattern in patterns)
    return list(dict.fromkeys(text[match.start() : match.end()] for matches in found for match in matches))


def shorten(number: str) -> str:
    """Return enough of a number for its typist to find it."""
    return f"{number[:3]}…{number[-2:]}"


def without_identity(text: str) -> str:
    """Replace each national ID number with an ellipsis, but not longer numbers such as accounts."""
    return _FIGURE.sub(
        lambda match: "……" if RESIDENT_ID.fullmatch(bare(match[0]).upper()) else match[0], text
    )


def require_no_personal_numbers(*texts: str) -> None:
    """Raise `Refused` (422) if any of the texts contains a mobile, national ID or bank card number."""
    for text in texts:
        matches = numbers(text)
        require(not matches, HAS_CONTACT, number=shorten(matches[0]) if matches else "")
