"""Decorators that let two demo steps accept the arguments they had in release 0.1.0."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from micro_projects.kernel.arguments import F, accept_old_call


def accept_single_claim(pay: F) -> F:
    """Decorate `demo.executing.pay` to also accept its old ``work, what, amount`` arguments instead of a list of
    them.
    """

    def is_old(*args: Any, **named: Any) -> bool:
        """Return whether the call has the four arguments of the old signature."""
        return len(args) + len(named) == 4

    def call(current: Callable[..., Any], stage: Any, work: Any, what: str, amount: Any) -> Any:
        """Call the demo's current payment step with the old single claim wrapped in a list."""
        return current(stage, [(work, what, amount)])

    return accept_old_call(is_old, call)(pay)


def accept_code_keyword(see_through: F) -> F:
    """Decorate `demo.proposing.see_through` to also accept its old ``code=`` keyword."""

    def call(current: Callable[..., Any], stage: Any, code: str, **named: Any) -> Any:
        """Call the current demo function with the old ``code=`` keyword passed by position."""
        return current(stage, code, **named)

    return accept_old_call(lambda *args, **named: "code" in named, call)(see_through)
