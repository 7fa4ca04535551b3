"""The red flag for one project that may have been split to stay under the simplified limit."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.rules import titles_alike


class Part(NamedTuple):
    """A proposal under the simplified procedure, with its price and its cycle's limit."""

    code: str
    title: str
    author_id: int
    location: str
    cost: Money
    limit: Money


class LimitSplit(NamedTuple):
    """Related proposals whose total exceeds the limit. `title` and `url` are those of the one examined."""

    title: str
    url: str
    codes: str
    total: Money
    limit: Money
    parts: Sequence[Part]
    is_corrected: bool = False


def find_split(part: Part, same_year: Sequence[Part]) -> LimitSplit | None:
    """Return `part` with the proposals related to it, if together they exceed its limit."""
    parts = sorted(other for other in same_year if other == part or _are_related(part, other))
    total = Money.sum(related.cost for related in parts)
    if len(parts) < 2 or total <= part.limit:
        return None
    codes = ", ".join(related.code for related in parts)
    return LimitSplit(
        part.title, url=f"/proposals/{part.code}", codes=codes, total=total, limit=part.limit, parts=parts
    )


def _are_related(part: Part, other: Part) -> bool:
    """Return whether two proposals share an author and location, or have similar titles.

    A hidden location counts as the same, or hiding a proposal would also remove the warning.
    """
    is_same_place = part.location == other.location or any(
        map(has_placeholder, (part.location, other.location))
    )
    return (part.author_id == other.author_id and is_same_place) or titles_alike(part.title, other.title)
