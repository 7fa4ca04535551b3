"""Serialise explanations to exact JSON for storage, and parse them back. Pure."""

from __future__ import annotations

import json
from fractions import Fraction
from typing import Any

from micro_projects.voting.counting import Explanation, Number, Tie
from micro_projects.voting.counting.explanations.explanation_data import (
    SharesFigures,
    SupporterSpending,
    VoterBudget,
    as_plain,
)

_FIGURES = frozenset(
    {
        *("score", "cost", "budget", "threshold", "missed_by", "remaining", "shortfall", "over_by"),
        *("highest_cost", "share", "money", "price", "effective", "left", "amount", "base", "step", "dearer"),
    }
)
"""Names of the fields that hold an exact number, at any depth."""


def serialize(explanation: Explanation) -> str:
    """Write JSON with sorted keys; fractions become `p/q` strings."""
    value = as_plain(explanation, _serialize_number)
    return json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))


def read(text: str) -> Explanation:
    value = _restore_types(json.loads(text))
    value["ties"] = tuple(Tie(**_restore_types(tie)) for tie in value.get("ties", ()))
    if value.get("shares") is not None:
        shares = _restore_types(value["shares"])
        shares["spent"] = tuple(SupporterSpending(**_restore_types(part)) for part in shares["spent"])
        shares["start"] = VoterBudget(**_restore_types(shares["start"]))
        shares["own"] = tuple(figure(str(votes)) for votes in shares["own"])
        value["shares"] = SharesFigures(**shares)
    return Explanation(**value)


def figure(text: str) -> Number:
    """Parse a stored exact number such as ``"12"`` or ``"25/2"``."""
    value = Fraction(text)
    return value.numerator if value.denominator == 1 else value


def _serialize_number(value: Number) -> int | str:
    return value.numerator if value.denominator == 1 else str(value)


def _restore_types(value: dict[str, Any]) -> dict[str, Any]:
    """Convert a parsed JSON object's lists back to tuples and its fraction strings to exact numbers."""
    restored: dict[str, Any] = {}
    for name, item in value.items():
        if name in _FIGURES and isinstance(item, str):
            item = figure(item)
        restored[name] = tuple(item) if isinstance(item, list) else item
    return restored
