"""A community with an open cycle, a supervisor and project builders."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.projects import Works

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock


@pytest.fixture
def works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """The community, its cycle open, a supervisor drawn for every project."""
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder
