"""How a year's batch (批次) is written in codes and URLs: ``2026`` for the first, ``2026B2`` for the second."""

from __future__ import annotations

import re

Slug = int | str
"""The year for its first batch, otherwise a string such as ``2026B2``."""

LATER_BATCH = r"[1-9][0-9]{3}B(?:[2-9]|[1-9][0-9]{1,3})"
"""The pattern of the slug of every batch but the first."""
PER_YEAR = 10_000


def make_slug(year: int, batch: int) -> Slug:
    return year if batch == 1 else f"{year}B{batch}"


def split_slug(slug: Slug) -> tuple[int, int]:
    """Return (year, batch). Raises `ValueError` if `slug` is not one."""
    year, _, batch = str(slug).partition("B")
    return int(year), int(batch or 1)


def parse_slug(text: str) -> Slug | None:
    if re.fullmatch("[0-9]{1,9}", text):
        return int(text)
    return text if re.fullmatch(LATER_BATCH, text) else None


def slug_to_ordinal(slug: Slug) -> int:
    """Return a number that sorts batches by year, then by batch."""
    year, batch = split_slug(slug)
    return year * PER_YEAR + batch


def ordinal_to_slug(ordinal: int) -> Slug:
    """Reverse `slug_to_ordinal`."""
    return make_slug(*divmod(ordinal, PER_YEAR))


def find_batch(code: str) -> int:
    """Return the batch named in a code such as ``FT-LH-2026B2-001`` or a bundle's scope such as ``FT-LH/2026B2``."""
    match = re.search(f"[-/]({LATER_BATCH})(?:-|$)", code)
    return split_slug(match[1])[1] if match else 1
