"""Clients for the users of a district that is already set up."""

from __future__ import annotations

import pytest
from flask import Flask

from builders.visitors import Visits
from micro_projects.demo.founding import Founded
from micro_projects.kernel.clock import ManualClock


@pytest.fixture
def visits(inside: Flask, clock: ManualClock, founded: Founded) -> Visits:
    """Everybody's browsers."""
    return Visits(inside, clock)
