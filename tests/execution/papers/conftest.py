import pytest

from micro_projects.kernel.money import Money


@pytest.fixture
def approved(works):
    """A ¥90,000 ramp, approved 75 days ago."""
    works.born(Money.yuan(90_000), "works", title="小区无障碍坡道")
    works.pass_days(75)
    return works
