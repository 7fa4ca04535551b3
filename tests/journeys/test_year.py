"""The year simulated by `support/year.py` runs to completion."""

from __future__ import annotations

import pytest
from flask import Flask
from sqlalchemy import select

from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo.founding import COMMUNITY
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db

pytestmark = [pytest.mark.played, pytest.mark.slow, pytest.mark.essential]


def test_simulated_year_ends_with_cycle_and_all_projects_closed(inside: Flask) -> None:
    assert cycle_queries.cycle(COMMUNITY, 2026).state == "ended"
    states = set(db.session.scalars(select(Project.state)))
    assert states
    assert states <= {"closed", "closed_with_reservations"}
