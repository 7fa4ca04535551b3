"""A district with a duty list, a grid worker and, on request, an open cycle."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from conftest import clock, database_url

from builders.problem_reports import Neighbourhood

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

__all__ = ["clock", "database_url"]


@pytest.fixture
def here(inside: Flask, clock: ManualClock, founded: Founded) -> Neighbourhood:
    """The neighbourhood, its lists published."""
    return Neighbourhood(inside, clock, founded).listed()
