"""A test as one more package: it answers for kinds of its own and listens after the others; it silences nobody."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from micro_projects.kernel.hooks import calls

if TYPE_CHECKING:
    import pytest

Named = Mapping[tuple[str, str], Callable[..., Any]]


def beside(
    monkeypatch: pytest.MonkeyPatch, answers: Named | None = None, listens: Named | None = None
) -> None:
    """Register these until the test is over; the register itself refuses what a package answers already."""
    monkeypatch.setattr(calls, "_answers", dict(calls._answers))
    monkeypatch.setattr(calls, "_listeners", {key: [*heard] for key, heard in calls._listeners.items()})
    for (name, kind), function in (answers or {}).items():
        calls.answer(name, kind, function)
    for (name, kind), function in (listens or {}).items():
        calls.listen(name, kind, function)
