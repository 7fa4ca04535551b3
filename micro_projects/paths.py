"""Where config.py, templates/, static/ and migrations/ are: beside the package, or inside it once it is installed."""

from __future__ import annotations

from functools import cache
from pathlib import Path

_PACKAGE = Path(__file__).parent
_INSTALLED = _PACKAGE / "_installed"
"""Made by the wheel only (pyproject.toml, force-include)."""


def is_installed() -> bool:
    """Whether the program runs from a wheel, not from a checkout."""
    return _INSTALLED.is_dir()


@cache
def top() -> Path:
    """The folder they are in."""
    return _INSTALLED if is_installed() else _PACKAGE.parent
