import pytest

from builders.office_tables import TablePages
from builders.projects import Works


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder


@pytest.fixture
def staff(works):
    return TablePages(works)
