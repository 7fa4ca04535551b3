import pytest

from builders.open_discussion import DiscussedBatch
from micro_projects.cycles.presets import build_ruleset


@pytest.fixture
def batch(app, clock, founded, inside):
    return DiscussedBatch(app, clock, founded).begin(build_ruleset())
