"""Tests know the holidays up to 2026 only, whatever release of the library is installed, so their dates are stable."""

from __future__ import annotations

import pytest

from micro_projects.community.places import calendar_source

LAST = 2026
"""Every test begins in this year."""

_is_announced = calendar_source.is_announced


def forget_later_years() -> None:
    """A test that needs a later year's holidays enters them itself (`makers/holidays.py`)."""
    calendar_source.is_announced = lambda year: year <= LAST and _is_announced(year)


def learn_later_years(monkeypatch: pytest.MonkeyPatch) -> None:
    """For the rest of one test, know every year that the library has: as after an upgrade."""
    monkeypatch.setattr(calendar_source, "is_announced", _is_announced)
