"""A line of a role's work list (工作台): what to do, where, until when, and what still blocks it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

MOST = 100
"""Of one kind of work a desk lists so many, the most urgent: cut only after all that is not theirs is left out."""


@dataclass(frozen=True, slots=True)
class DeskItem:
    """`what` is a Chinese message id filled with `facts`; `endpoint` and `args` give the address."""

    what: str
    endpoint: str
    args: Mapping[str, Any]
    deadline: datetime | None = None
    facts: Mapping[str, Any] = field(default_factory=dict)
    blocked: tuple[str, ...] = ()
    """Unmet conditions, as message ids."""
    waits: bool = False
    """Somebody else has to act: told apart from one's own work, and never late here."""
    begins: bool = False
    """`deadline` is when a meeting begins, at which this is done: it is late only once that day is over."""
