"""Pure rules for ordering an agenda and leaving items out of it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta

from micro_projects.deliberation.council.refusals import LEFT_OUT_WITHOUT_REASON, MAY_NOT_LEAVE_OUT
from micro_projects.kernel.refusal import require

OPTIONAL = frozenset({"cycle.open", "project.vary", "project.terminate"})
"""Purposes that may be left for a later session, with a published reason.

All others have a procedural deadline: a proposal must be heard (P8), an appeal decided (P4, P14) and a result
adopted (P12).
"""


def key_of(purpose: str, code: str) -> str:
    """Return the identifier of a due motion in form fields: ``purpose:code``."""
    return f"{purpose}:{code}"


def order_agenda(
    waiting: Sequence[tuple[str, str]], order: Mapping[str, int], left_out: Mapping[str, str]
) -> tuple[list[int], list[int]]:
    """Order a council agenda: return (indexes of the included entries in agenda order, indexes of those left out)
    for the (purpose, code) pairs in `waiting`.

    `order` (positions) and `left_out` (reasons) are keyed by ``purpose:code``; entries without a position come
    last. Raises `Refused` if an entry is left out without a reason or may not be left out.
    """
    included = []
    omitted = []
    for index, (purpose, code) in enumerate(waiting):
        key = key_of(purpose, code)
        if key in left_out:
            require(purpose in OPTIONAL, MAY_NOT_LEAVE_OUT, code=code)
            require(left_out[key].strip(), LEFT_OUT_WITHOUT_REASON, code=code)
            omitted.append(index)
        else:
            included.append(index)
    last = len(waiting) + 1
    return sorted(included, key=lambda index: (order.get(key_of(*waiting[index]), last), index)), omitted


def suggest_start(earliest: datetime) -> datetime:
    """Return the first 19:00 that leaves an hour to spare after the local time `earliest`."""
    evening = earliest.replace(hour=19, minute=0, second=0, microsecond=0)
    return evening if evening >= earliest + timedelta(hours=1) else evening + timedelta(days=1)
