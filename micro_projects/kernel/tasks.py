"""Items of a user's task list (待办)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

MOST = 100
"""Maximum tasks listed per kind, most urgent first. Apply it after filtering to the user's own tasks."""


@dataclass(frozen=True, slots=True)
class TaskItem:
    """A task: `what` is a Chinese message id filled with `facts`; `endpoint` and `args` give its URL."""

    what: str
    endpoint: str
    args: Mapping[str, Any]
    deadline: datetime | None = None
    facts: Mapping[str, Any] = field(default_factory=dict)
    blocked: tuple[str, ...] = ()
    """Unmet conditions, as message ids."""
    waits: bool = False
    """Whether the task waits for someone else; it is then listed separately and never shown as overdue."""
    begins: bool = False
    """Whether `deadline` is the start of a meeting; the task is then overdue only after that day."""
