"""Declarations of upgrade steps. Each package lists its own in ``upgrade_steps.STEPS``; `ops.upgrades` runs them."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class UpgradeStep:
    """A repair of what an earlier release left, which needs the application and so cannot be a migration.

    `run(now)` executes in one write transaction after every upgrade, and must find for itself what is left to do.

    With `list_keys()`, it is `run(key, now)` instead, with a transaction for each key. A key is done once, whatever
    upgrades follow: it is recorded in `due_work` under `name`, which therefore never changes.
    """

    name: str
    run: Callable[..., object]
    list_keys: Callable[[], Iterable[str]] | None = None
