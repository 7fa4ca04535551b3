import pytest

from builders.local_rules import RULESET, LocalBatch


@pytest.fixture
def batch(app, clock, founded, inside):
    return LocalBatch(app, clock, founded).begin(RULESET)
