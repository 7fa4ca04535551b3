"""Locate config.py, templates/, static/ and migrations/: beside the package in a checkout, inside it when
installed.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path

_PACKAGE = Path(__file__).parent
_INSTALLED = _PACKAGE / "_installed"
"""Exists only in the wheel (see force-include in pyproject.toml)."""


def is_installed() -> bool:
    """Return whether the application runs from an installed wheel rather than a checkout."""
    return _INSTALLED.is_dir()


@cache
def top() -> Path:
    """Return the directory that contains config.py, templates/, static/ and migrations/."""
    return _INSTALLED if is_installed() else _PACKAGE.parent
