"""Pure rules for the speaking order: points of order first, then whoever has spoken least, then first to ask."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import NamedTuple

from micro_projects.kernel.refusal import N_

KINDS = {"speech": N_("发言"), "point_of_order": N_("程序问题")}
RULINGS = {"sustained": N_("成立"), "not_sustained": N_("不成立")}
"""Possible rulings on a point of order, with labels."""


class SpeakingRequest(NamedTuple):
    number: int
    person_id: int
    kind: str
    asked_at: datetime


def in_order(
    waiting: Iterable[SpeakingRequest], here: Mapping[int, int], before: Mapping[int, int]
) -> list[SpeakingRequest]:
    """Sort pending requests into speaking order.

    Points of order come first, in the order raised. Speeches are ordered by seconds spoken in this session
    (`here`), then in the cycle's other sessions (`before`), then by time of request.
    """

    def sort_key(request: SpeakingRequest) -> tuple[bool, int, int, datetime, int]:
        """Return the sort key of a request to speak: points of order, then least speaking so far, then earliest."""
        if request.kind == "point_of_order":
            return (False, 0, 0, request.asked_at, request.number)
        person_id = request.person_id
        return (True, here.get(person_id, 0), before.get(person_id, 0), request.asked_at, request.number)

    return sorted(waiting, key=sort_key)


def seconds(given_at: datetime, ended_at: datetime, paused: int = 0) -> int:
    """Return a speech's length in whole seconds, less the `paused` seconds taken by points of order."""
    return max(0, int((ended_at - given_at).total_seconds()) - paused)
