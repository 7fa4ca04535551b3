"""Pure voting rules: forms of vote, order of motions, roll-call order and dividing a motion."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from datetime import timedelta
from itertools import pairwise
from typing import NamedTuple

from micro_projects.deliberation.council.sessions.rules import FREE
from micro_projects.kernel.refusal import N_

FORMS = {"open": N_("公开表决"), "roll_call": N_("唱名表决"), "secret": N_("无记名表决")}
SMALLEST_SECRET = 5
"""Minimum number of ballots in a secret vote; with fewer, voters are too easily identified."""
CALLS = 2
"""Number of times a member who does not answer is called in a roll call."""
REDUCIBLE = "proposal.resolve"
"""The purpose whose motion can be put for a smaller amount."""
PATIENCE = timedelta(minutes=2)
"""How long to wait for members who have not voted, unless their votes cannot change the result."""
_PROCEDURAL_PRIORITY = {"recuse": 0, "table": 1, "defer": 2, "refer": 2}


class Reduction(NamedTuple):
    """Fewer of the same things: their cost, what they are, and why."""

    fen: int
    scope: str
    reason: str


def may_be_secret(kind: str, purpose: str) -> bool:
    """Return whether a motion may be voted on secretly: only recusal motions and members' free topics may.

    All other decisions are voted by name, because the D2 notice and the minutes publish the votes.
    """
    return kind == "recuse" or purpose == FREE


def is_settled(yes: int, cast: int, entitled: int, needed: int) -> bool:
    """Return whether the outstanding votes can no longer change the result. Not usable for a secret vote."""
    return yes >= needed or yes + entitled - cast < needed


def part_key(part: str) -> tuple[int, ...]:
    """Return the sort key of a motion's part number, giving the order 1, 2, 2.1, 2.2, 3, 10."""
    return tuple(int(number) for number in part.split(".")) if part else ()


def rank(kind: str, part: str) -> tuple[int, tuple[int, ...], int]:
    """Return a motion's sort key in voting order: recuse, table, defer or refer, then main motions, each after its
    amendments. `part` numbers the pieces of a divided motion, such as ``2.1``.
    """
    if kind in _PROCEDURAL_PRIORITY:
        return _PROCEDURAL_PRIORITY[kind], (), 0
    return 3, part_key(part), 0 if kind == "amendment" else 1


def next_in_roll_call(
    order: Sequence[int], answered: Collection[int], passes: Mapping[int, int]
) -> int | None:
    """Return the id of the member to call next, or None.

    `passes` counts unanswered calls; those members are called once more at the end.
    """
    silent = [
        person_id for person_id in order if person_id not in answered and passes.get(person_id, 0) < CALLS
    ]
    return min(silent, key=lambda person_id: (passes.get(person_id, 0), order.index(person_id)), default=None)


_BOUNDARY = re.compile(r"[。；;！!？?，,、\n]+\s*")


def find_split_points(text: str) -> list[int]:
    """Return the offsets at which a motion's text may be divided: after each inner clause-ending punctuation mark."""
    inner = (match.end() for match in _BOUNDARY.finditer(text))
    return [offset for offset in inner if text[:offset].strip() and text[offset:].strip()]


def cut(text: str, places: Collection[int]) -> list[str]:
    """Split `text` at the offsets `places` and return the stripped pieces."""
    edges = [0, *sorted(set(places)), len(text)]
    return [text[start:end].strip() for start, end in pairwise(edges)]


def divides(text: str, parts: Sequence[str]) -> bool:
    """Return whether `parts` are two or more pieces that join to exactly `text`, ignoring whitespace between them."""
    rest = text
    for part in parts:
        rest = rest.lstrip()
        piece = part.strip()
        if not piece or not rest.startswith(piece):
            return False
        rest = rest[len(piece) :]
    return len(parts) > 1 and not rest.strip()
