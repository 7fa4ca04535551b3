"""A settled project whose evaluators are not yet drawn."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.projects import Works, settled

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock


@pytest.fixture
def works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """A settled project."""
    return settled(inside, clock, founded)
