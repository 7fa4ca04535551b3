"""What makes every test cheaper: passwords hashed at the lowest cost, and the garbage collected seldom."""

from __future__ import annotations

import gc
from pathlib import Path

from argon2 import PasswordHasher
from flask import Flask
from jinja2 import FileSystemBytecodeCache

from micro_projects.community.people import actions as people

REAL = people._HASHER
"""What the application hashes passwords with; `tests/community/people/test_passwords.py` asks it."""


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
