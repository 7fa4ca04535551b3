"""Parse what a worker types for a paper ballot: ``3 7 12``, ``3*5 7*2``, or a code such as ``0`` for blank. Pure.

The numbers are the projects' positions in the frozen list, which every sheet prints whatever its own order.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass

from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.counting import Ballot
from micro_projects.voting.paper import rules
from micro_projects.voting.rounds import ballot_rules, receipts, record_content
from micro_projects.voting.rounds.ballot_rules import Terms
from micro_projects.voting.rounds.record_content import Content

_SEPARATORS = re.compile(r"[\s+,，、;；]+")
_MARK = re.compile(r"([0-9]{1,4})(?:[*x×:：=/]([0-9]{1,6}))?")
_TO_ASCII = str.maketrans("０１２３４５６７８９＋＊／　", "0123456789+*/ ")
LONGEST = 2000


@dataclass(frozen=True, slots=True)
class Marks:
    """A paper ballot as entered: its serialised `content`, or the `reason` why it is invalid."""

    content: str
    reason: str


def read(typed: str, terms: Terms, by_place: Mapping[int, str]) -> Marks:
    """Parse a ballot or an invalid-ballot code; `by_place` maps project numbers to codes."""
    normalized = typed.translate(_TO_ASCII).strip()[:LONGEST]
    if normalized in rules.BY_KEY:
        return Marks("", rules.BY_KEY[normalized])
    tokens = _split_tokens(normalized)
    require(tokens, rules.NO_MARKS)
    choices = [_parse_mark(token, terms, by_place) for token in tokens]
    duplicate = next(
        (token for index, token in enumerate(tokens) if choices[index][0] in dict(choices[:index])), ""
    )
    require(not duplicate, rules.TWICE, number=duplicate)
    codes = tuple(code for code, _ in choices)
    points = tuple(amount for _, amount in choices)
    try:
        ballot = ballot_rules.require_ballot(terms, Ballot(codes, points if terms.form == "points" else ()))
    except Refused as error:
        raise Refused(rules.reword_for_worker(error.refusal), **error.facts) from error
    return Marks(record_content.record(Content(ballot)), "")


def tokens(typed: str) -> list[str]:
    """Split a worker's input into one token per choice."""
    return _split_tokens(typed.translate(_TO_ASCII).strip()[:LONGEST])


def _split_tokens(normalized: str) -> list[str]:
    return [token for token in _SEPARATORS.split(normalized) if token]


def is_mark(token: str) -> bool:
    """Return whether a token has the syntax of a choice (``3`` or ``3*5``), whether or not that project exists."""
    return _MARK.fullmatch(token) is not None


def _parse_mark(token: str, terms: Terms, codes_by_number: Mapping[int, str]) -> tuple[str, int]:
    """Parse one typed mark into (project code, points); raises `Refused` if it is invalid for this ballot."""
    match = _MARK.fullmatch(token)
    if match is None:
        raise Refused(rules.NOT_A_MARK, typed=token[:20])
    number, points = match.groups()
    code = codes_by_number.get(int(number)) if not number.startswith("0") else None
    if code is None:
        raise Refused(rules.NO_PROJECT, number=number)
    if terms.form == "points":
        require(points is not None, rules.NO_POINTS, number=number)
    else:
        require(points is None, rules.NOT_A_MARK, typed=token[:20])
    return code, int(points or 0)


def format_choices(marks: Marks, places: Mapping[str, int]) -> str:
    """Format a ballot's choices as they would be typed (``3 7 12``, ``3*5``); empty for an invalid ballot."""
    if not marks.content:
        return ""
    ballot = record_content.ballot(marks.content)
    if ballot.points:
        pairs = zip(ballot.projects, ballot.points, strict=True)
        return " ".join(f"{places[code]}*{amount}" for code, amount in pairs)
    return " ".join(str(places[code]) for code in ballot.projects)


def add_dummy_receipt(content: Content, receipts_given: bool) -> Content:
    """Give a paper ballot a dummy receipt hash if the round has receipts, so that its record does not reveal the
    channel.

    Otherwise the few paper voters' records would be the only ones without a receipt.
    """
    return Content(content.ballot, receipts.new("").hash) if receipts_given else content
