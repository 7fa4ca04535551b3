"""Lazy initialisation is safe while a worker's other threads are running."""

from __future__ import annotations

import ast
import gc
from collections.abc import Iterator
from contextlib import contextmanager

from micro_projects.verification.verifying import source_export


@contextmanager
def parsing_during_gc(every: int) -> Iterator[None]:
    """Parse during each garbage collection, as another thread might. One runs after `every` allocations."""

    def parse(phase: str, info: object) -> None:
        ast.parse("1")

    usual = gc.get_threshold()
    gc.callbacks.append(parse)
    gc.set_threshold(every, 10**6, 10**6)
    try:
        yield
    finally:
        gc.set_threshold(*usual)
        gc.callbacks.remove(parse)
    assert gc.isenabled()


def test_collecting_verifier_sources_survives_concurrent_ast_parsing() -> None:
    with parsing_during_gc(2000):
        assert (
            "micro_projects/verification/verifying/command.py" in source_export._collect_sources.__wrapped__()
        )
