"""What makes every test cheaper: passwords hashed at the lowest cost, and the garbage collected seldom."""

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
"""What the application hashes passwords with; `tests/community/people/test_passwords.py` asks it."""
_TESTS = itertools.count(1)


def passwords() -> None:
    """Hash at the lowest cost from now on; a hash says itself what it costs to check."""
    people._HASHER = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
    people._NOBODY = people._HASHER.hash("nobody")


def templates(folder: Path) -> None:
    """What one application compiles every other one of the run reads, whoever makes it."""
    folder.mkdir(exist_ok=True)
    Flask.jinja_options = {"bytecode_cache": FileSystemBytecodeCache(str(folder))}


def little_garbage() -> None:
    """What was imported and collected stays for good; the rest is looked through seldom."""
    gc.freeze()
    gc.enable()
    gc.set_threshold(100_000, 10, 100)


def sweep() -> None:
    """Between two tests, now and then: what lived long before it became garbage is found no other way."""
    if next(_TESTS) % 200 == 0:
        gc.collect()


def with_deep_stack(work: Callable[..., T], *given: object) -> T:
    """Call it where Python's stack has room.

    Python asks the system for 16 kB whenever a call crosses the end of what it has, and gives them back at the return:
    thousands of times a second under a test. A frame that says it needs over 1 MB makes it ask for 2 MB, once.
    """
    return work(*given)


with_deep_stack.__code__ = with_deep_stack.__code__.replace(co_stacksize=2**17)
