"""Tests know the holidays up to 2026 only, whatever release of the library is installed, so their dates are stable."""

from __future__ import annotations

import pytest

from micro_projects.community.places import calendar_source

LAST = 2026
"""Every test begins in this year."""

_is_announced = calendar_source.is_announced


def forget_later_years() -> None:
    """Hide the holidays of years after `LAST`. Tests that need them use `builders/holidays.py`."""
    calendar_source.is_announced = lambda year: year <= LAST and _is_announced(year)


def learn_later_years(monkeypatch: pytest.MonkeyPatch) -> None:
    """Restore all years that the holiday library knows, for the rest of one test."""
    monkeypatch.setattr(calendar_source, "is_announced", _is_announced)
