"""Use the memory budget as the server does, and play its other jobs."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from micro_projects.kernel import memory_budget
from micro_projects.kernel.refusal import Refused


@contextmanager
def use_budget(home: Path) -> Iterator[None]:
    """Within the block, a request that would have to wait is refused at once."""
    memory_budget.init(home)
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(memory_budget, "REQUEST_SECONDS", 0)
            yield
    finally:
        memory_budget.init(None)


@contextmanager
def taken_elsewhere(size: int) -> Iterator[None]:
    with ThreadPoolExecutor(1) as thread:
        held = ExitStack()
        thread.submit(held.enter_context, memory_budget.reserve(size)).result()
        try:
            yield
        finally:
            thread.submit(held.close).result()


def is_free(size: int) -> bool:
    """Return whether another request could start a job of this size now."""

    def start() -> bool:
        try:
            with memory_budget.run_task(is_request=True), memory_budget.reserve(size):
                return True
        except Refused:
            return False

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(start).result()
