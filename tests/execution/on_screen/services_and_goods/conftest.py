"""A community whose rules have the simplified procedure and go by kind."""

import pytest

from builders.projects import Works
from builders.purchases import ProjectForms
from micro_projects.cycles.ruleset.definition import Ruleset


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified", by_kind=True))
    builder.oversee()
    return builder


@pytest.fixture
def forms(works):
    return ProjectForms(works)
