"""Test speed-ups: cheap password hashing, shared template bytecode and infrequent garbage collection."""

from __future__ import annotations

import gc
import itertools
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

from argon2 import PasswordHasher
from flask import Flask
from jinja2 import FileSystemBytecodeCache

from micro_projects.community.people import actions as people

T = TypeVar("T")
REAL = people._HASHER
"""The application's real password hasher, for `tests/community/people/test_passwords.py`."""
_TESTS = itertools.count(1)


def passwords() -> None:
    """Switch password hashing to the lowest cost."""
    people._HASHER = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
    people._NOBODY = people._HASHER.hash("nobody")


def templates(folder: Path) -> None:
    """Share compiled Jinja templates between all applications of the run through `folder`."""
    folder.mkdir(exist_ok=True)
    Flask.jinja_options = {"bytecode_cache": FileSystemBytecodeCache(str(folder))}


def little_garbage() -> None:
    """Freeze existing objects and enable garbage collection at a high threshold."""
    gc.freeze()
    gc.enable()
    gc.set_threshold(100_000, 10, 100)


def sweep() -> None:
    """Run a full garbage collection on every 200th call."""
    if next(_TESTS) % 200 == 0:
        gc.collect()


def with_deep_stack(work: Callable[..., T], *given: object) -> T:
    """Call `work` from a frame that makes Python preallocate 2 MB of stack.

    Otherwise Python allocates and frees 16 kB chunks thousands of times a second during a test.
    """
    return work(*given)


with_deep_stack.__code__ = with_deep_stack.__code__.replace(co_stacksize=2**17)
