"""A community with an open cycle and a drawn supervisor, whose projects are paid through a bank."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.bank import Bank

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock


@pytest.fixture
def bank(inside: Flask, clock: ManualClock, founded: Founded) -> Bank:
    """The community, its cycle open, a supervisor drawn for every project."""
    builder = Bank(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder
