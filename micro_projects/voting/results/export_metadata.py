"""Descriptive metadata for a round's export files: place, dates and ballot limits."""

from __future__ import annotations

import json
import re
from datetime import timedelta
from typing import Any

from micro_projects.voting.counting.pabulib.format import DATES, META_KEYS, WHOLE, dates_of
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.formatting import ZONE

_DATE_FORMAT = "%d.%m.%Y"
_PRESERVED_KEYS = frozenset(
    """description country unit district subunit instance min_length max_length min_sum_cost
    max_sum_cost min_points max_points min_sum_points max_sum_points edition language currency""".split()
)
"""The META keys of an imported file that its export repeats; the others are derived or specific to the source city.
"""
_MONEY = re.compile(r"\d{1,15}(\.\d{1,2})?")


def meta(round_: Round) -> dict[str, str]:
    """Return the original META of an imported round's file."""
    value: dict[str, Any] = json.loads(round_.frozen_json)
    metadata: dict[str, str] = value["meta"]
    return metadata


def build_metadata(round_: Round) -> dict[str, str]:
    return _build_imported_metadata(round_) if round_.imported else _build_local_metadata(round_)


def _build_base_metadata(round_: Round) -> dict[str, str]:
    place = queries.place_of(round_)
    return {
        "description": f"{place.name} {round_.code}" + (f" {round_.title}" if round_.title else ""),
        "country": "China",
        "unit": place.name,
        "instance": round_.code,
        "date_begin": round_.opens_at.astimezone(ZONE).strftime(_DATE_FORMAT),
        "date_end": (round_.closes_at - timedelta(minutes=1)).astimezone(ZONE).strftime(_DATE_FORMAT),
        "currency": round_.currency,
    }


def _build_local_metadata(round_: Round) -> dict[str, str]:
    metadata = _build_base_metadata(round_) | {"language": "zh", "min_length": "1"}
    if round_.form in ("approval", "ranked"):
        metadata["max_length"] = str(round_.most)
    if round_.form == "budgeted":
        metadata["max_sum_cost"] = round_.budget.plain()
    if round_.form == "points":
        metadata["max_sum_points"] = str(round_.points)
    return metadata


def _build_imported_metadata(round_: Round) -> dict[str, str]:
    """Return an imported round's metadata: its file's valid values, with defaults for the rest."""
    declared = {
        key: value
        for key, value in meta(round_).items()
        if key in _PRESERVED_KEYS and key in META_KEYS and value
    }
    declared = {
        key: value for key, value in declared.items() if key not in WHOLE or re.fullmatch(r"-?\d{1,9}", value)
    }
    for key in ("min_sum_cost", "max_sum_cost"):
        if not _MONEY.fullmatch(declared.get(key, "0")):
            del declared[key]
    if meta(round_).get("vote_type") == "choose-1":
        declared |= {"min_length": "1", "max_length": "1"}
    defaults = {key: value for key, value in _build_base_metadata(round_).items() if key not in DATES}
    return defaults | declared | dates_of(meta(round_))
